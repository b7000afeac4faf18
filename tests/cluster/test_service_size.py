"""cluster service --size with wrong input, and with nodes that are down or crash.  DRBD is a stand-in."""
import pytest
from drbd_lab import SPACE, STATE, clean_up, set_up_drbd, traces
from service_tools import attempt, sh, until

pytestmark = pytest.mark.long

APP = "cluster service add app -n node1,node2 --run 'exec sleep 9999 3>>/srv/a/open'"
ADD = f"{APP} --data /srv/a --size 64M"
SET = "cluster service set app --keep"
GROUPS = "cluster export --text | sed -n '/^r[gs]/p'"
SIZE = "cluster export --text | sed -n 's/.*ext.Size = //p'"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    new = make_cluster(nodes=3)
    set_up_drbd(new.lab)
    return new


@pytest.fixture(autouse=True)
def files(cluster):
    sh(cluster, "mkdir /srv/a /srv/b; echo a >/srv/a/file; echo b >/srv/b/file")
    sh(cluster, "mkdir /srv/a", "node2")
    yield
    mend(cluster)
    clean_up(cluster.lab)


def mend(cluster):
    cluster.mend(60)
    for node in ("node1", "node2"):
        cluster.lab.sh(node, "modprobe drbd")


def check_refusals(cluster, *rows):
    """Nothing changes, and the service is not restarted."""
    def state():
        return traces(cluster.lab), sh(cluster, f"{GROUPS}; pgrep sleep || :")

    before = state()
    for line, text in rows:
        for option in ("", "--dry-run"):
            code, said = attempt(cluster, f"{line} {option}")
            assert code and text in said and state() == before, (line, option, said)


def crash_at(cluster, line, verb, victim, held="node"):
    """Returns what the operation says, after the node is back.  held: the node that must have got to verb."""
    sh(cluster, f"touch {STATE}/hold.{verb}")
    cluster.lab.spawn("node1", "sh", "-c", line)
    until(cluster, f"cat {STATE}/held", held)
    cluster.lab.crash(victim)
    said = attempt(cluster, f"rm {STATE}/hold.*; cluster operation wait app", "node3")[1]
    mend(cluster)
    return said


def cure_in(said):
    return said.split("To destroy its data: ")[1].splitlines()[0].rstrip(".")


def test_a_wrong_addition_changes_nothing(cluster):
    sh(cluster, "fallocate -l 40M /srv/b/large")
    add = "cluster service add app --run /bin/cat --data /srv/a --size 64M"
    check_refusals(cluster, *((f"{APP} --data /srv/a --size {n}", "such as 20G") for n in (0, -1, "1X")),
                   (f"{APP} --data /srv/a --size 1G", "can spare only"),
                   (f"{APP} --data /srv/b --size 32M", "do not fit on the volume"),
                   (add, "name them with -n"), (f"{add} -n node1,node1", "name them with -n"),
                   (f"{add} -n node1,node3", "is not on ext4 or XFS"))
    sh(cluster, "fallocate -l 140M /srv/b/large")
    before = traces(cluster.lab)
    assert "give a larger --size" in attempt(cluster, f"{APP} --data /srv/a,/srv/b --size 32M")[1]
    assert traces(cluster.lab) == before


def test_a_wrong_size_does_not_stop_the_service(cluster):
    sh(cluster, f"{APP}; fallocate -l 40M /srv/a/large")
    check_refusals(cluster, (f"{SET} --data /srv/a --size 1G", "can spare only"),
                   (f"{SET} --data /srv/a --size 32M", "do not fit on the volume"))
    sh(cluster, f"{SET} --data /srv/a --size 64M")
    check_refusals(cluster, (f"{SET} --size 32M", "cannot shrink; give at least --size 64M"),
                   (f"{SET} --size 1G", "can spare only"), (f"{SET} --size 0", "such as 20G"),
                   (f"{SET} -n node1,node2,node3", "node3 has no copy"))
    sh(cluster, f"{SET} --size 64M")
    sh(cluster, "clresourcegroup offline app-rg; cldevicegroup offline app-data")
    check_refusals(cluster, (f"{SET} --size 96M", "must be online"))


def test_the_files_are_those_of_the_node_of_the_command(cluster):
    sh(cluster, "echo second >/srv/a/file", "node2")
    assert sh(cluster, ADD, "node2").count("the files that node1 has in /srv/a are not copied") == 1
    sh(cluster, "cluster service move app -n node2")
    assert sh(cluster, "cat /srv/a/file", "node2") == "second\n"
    sh(cluster, f"{SET} --size 80M")
    sh(cluster, f"{SET} --size 96M", "node3")
    assert sh(cluster, f"{SIZE}; cat {STATE}/size").split() == ["96", str(96 << 20)]


def test_while_a_node_is_down(cluster):
    def crash():
        cluster.lab.crash("node2")
        cluster.wait_members(["node1", "node3"])

    crash()
    assert "node2 is down" in attempt(cluster, ADD)[1]
    mend(cluster)
    sh(cluster, ADD)
    crash()
    assert "node2 is down, so its copy cannot grow" in attempt(cluster, f"{SET} --size 96M")[1]
    assert sh(cluster, f"{SIZE}; stat -c %s {SPACE}/*.img").split() == ["64", str(64 << 20)]
    sh(cluster, f"{SET} --data /srv/b")
    mend(cluster)
    sh(cluster, "cluster service move app -n node2")
    assert sh(cluster, "cat /srv/?/file", "node2") == "a\nb\n"


@pytest.mark.parametrize("before, line", [(":", ADD), (APP, f"{SET} --data /srv/a --size 64M")],
                         ids=["add", "set"])
@pytest.mark.parametrize("verb, victim", [("primary", "node1"), ("attach", "node2")])
def test_a_crash_undoes_the_creation(cluster, before, line, verb, victim):
    """The node that was down keeps its volume, and the repeated command names one cure for all of it."""
    sh(cluster, before)
    assert "Failed to" in crash_at(cluster, line, verb, victim, held=victim)
    assert sh(cluster, f"{SIZE}; cat /srv/a/file") == "a\n"
    if before == APP:
        sh(cluster, "pgrep -f '^sleep 9999' || cluster service move app -n node1")
    said = attempt(cluster, line)[1]
    assert f"on {victim}: a volume is left" in said, said
    sh(cluster, cure_in(said), victim)
    sh(cluster, f"{line}; cluster service move app -n node2")
    assert sh(cluster, "cat /srv/a/file", "node2") == "a\n"


def test_the_cure_is_whole_after_a_crash_before_the_file_of_drbd(cluster):
    crash_at(cluster, ADD, "attach", "node2", held="node2")
    sh(cluster, "rm /etc/drbd.d/app-data.res", "node2")
    sh(cluster, cure_in(attempt(cluster, ADD)[1]), "node2")
    sh(cluster, ADD)


@pytest.mark.parametrize("victim", ["node1", "node2"])
@pytest.mark.parametrize("verb", ["--set-capacity", "resize"])
def test_a_growth_that_a_crash_cuts_short_can_be_repeated(cluster, verb, victim):
    sh(cluster, f"{ADD}; echo new >/srv/a/file; sync /srv/a/file")
    said = crash_at(cluster, f"{SET} --size 96M", verb, victim)
    until(cluster, "cldevicegroup status app-data", "Online")
    if "is done" not in said:
        assert sh(cluster, SIZE) == "64\n" and ("boot it" in said or "must be online" in said), said
        if verb == "resize":
            assert "give at least --size 96M" in attempt(cluster, f"{SET} --size 80M")[1]
    sh(cluster, f"{SET} --size 96M; pgrep -f '^sleep 9999' || cluster service move app -n node1")
    assert sh(cluster, f"{SIZE}; cat {STATE}/size /srv/a/file").split() == ["96", str(96 << 20), "new"]

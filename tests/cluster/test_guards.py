"""failfastd, clusterd and pmfd guard a node.  The last one that works ends it.  There is no watchdog here."""
import time

import pytest

from conftest import do

pytestmark = pytest.mark.long
SECOND_DEADLINE_S = 10


@pytest.fixture(scope="module")
def made(make_cluster):
    return make_cluster(nodes=3)


@pytest.fixture
def cluster(made):
    made.mend()
    made.lab.sh("node3", ": >/var/cluster/logs/failfast.log")
    return made


def panics(cluster):
    with open(cluster.lab.disk_path("node3", "/var/cluster/logs/failfast.log")) as log:
        return log.read()


def send(cluster, steps):
    """steps: "STOP clusterd, KILL failfastd".  Returns when the last signal was sent."""
    pids = {name: do(cluster, f"pgrep -o -x {name}", node="node3").strip()
            for name in ("failfastd", "clusterd", "pmfd")}
    lines = [f"kill -{step.split()[0]} {pids[step.split()[1]]}" for step in steps.split(", ")]
    cluster.cmd("node3", "sh", "-c", "; ".join(lines))      # the panic may end the shell
    return time.monotonic()


# A process that is stopped first cannot react to the death of the other one.  So both die "together".
@pytest.mark.parametrize("steps, reason", [
    ("STOP failfastd, STOP clusterd, KILL clusterd, KILL failfastd", '"failfastd" died'),
    ("STOP failfastd, STOP clusterd, KILL failfastd, KILL clusterd", '"failfastd" died'),
    ("STOP clusterd, KILL failfastd", '"failfastd" died'),
    ("STOP failfastd, KILL clusterd", '"failfastd" hangs, and clusterd'),
    ("STOP failfastd, STOP clusterd", '"failfastd" hangs, and clusterd'),
    ("STOP clusterd, STOP failfastd, HUP pmfd", '"failfastd" hangs, and clusterd'),
    ("STOP clusterd, STOP failfastd, TERM pmfd", '"failfastd" hangs, and clusterd'),
    ("STOP pmfd, KILL failfastd, KILL pmfd", '"failfastd" died'),
    ("STOP failfastd, KILL pmfd", '"failfastd"'),
    ("STOP failfastd, KILL pmfd, KILL clusterd, CONT failfastd", "died 0 seconds ago"),
    ("STOP pmfd, STOP clusterd", "did not renew its lease"),
])
def test_the_last_guard_ends_the_node(cluster, steps, reason):
    began = send(cluster, steps)
    assert cluster.lab.wait_end("node3", SECOND_DEADLINE_S).state == "panicked"
    print(f"ended after {time.monotonic() - began:.2f} s")
    assert reason in panics(cluster)


def test_a_short_hang_of_both_is_no_reason(cluster):
    """The lease lasts longer."""
    cluster.lab.sh("node3", "both=$(pgrep -x 'failfastd|clusterd'); "
                   "kill -STOP $both; sleep 1.3; kill -CONT $both")
    do(cluster, "pmfadm -L", node="node3")
    assert panics(cluster) == ""


def test_a_node_that_has_left_in_order_does_not_panic(cluster):
    cluster.lab.sh("node3", "pkill -x clusterd; while pgrep -x clusterd; do sleep 0.05; done; "
                   "pkill -KILL -x failfastd; while pgrep -x pmfd; do sleep 0.05; done", timeout=30)
    assert "so it does not panic" in cluster.log("node3", "pmfd")
    assert cluster.lab.status("node3").state == "up" and panics(cluster) == ""


# Each fork of pmfd takes 0.3 s, and all requests arrive in one turn of its loop.
SLOW_FORKS = """pmfd=$(pgrep -o -x pmfd)
strace -o /run/forks -p $pmfd -e trace=clone3 -e inject=clone3:delay_exit=300ms 2>/dev/null &
until grep -q 'TracerPid:.[1-9]' /proc/$pmfd/status; do sleep 0.1; done
{command}
kill $!; wait; grep -c DELAYED /run/forks
"""
RUN_ALL = """/usr/bin/python3 -c 'import json, socket
call = {"method": "org.parhelion.Pmf.Run",
        "parameters": {"argv": ["/bin/sleep", "1"], "env": [], "timeout_ms": 60000}}
links = [socket.socket(socket.AF_UNIX) for _ in range(40)]
for link in links: link.connect("/run/cluster/pmfd.sock.root")
for link in links: link.sendall(json.dumps(call).encode() + bytes(1))
for link in links: link.recv(4096)'"""
START_ALL = "(for n in $(seq 40); do pmfadm -c slow$n /bin/sleep 1 & done; wait)"


@pytest.mark.parametrize("command", [RUN_ALL, START_ALL], ids=["methods", "tags"])
def test_a_slow_pmfd_with_many_requests_is_no_reason(cluster, command):
    done = cluster.lab.exec("node3", "sh", "-c", SLOW_FORKS.format(command=command), check=False)
    assert not panics(cluster)
    assert int(done.stdout) >= 20


def test_pmfd_runs_before_its_services(cluster):
    """Also after a signal, for which it changes its policy."""
    said = cluster.lab.sh("node3", """pmfadm -c one /bin/sleep 99; pmfadm -s one -w 10 TERM
        pmfadm -c two /bin/sleep 99; pmfd=$(pgrep -o -x pmfd); ps -o ni= -p $pmfd; ps -o ni= --ppid $pmfd
        pmfadm -s two KILL""").split()
    assert said[0] == "-20" and set(said[1:]) == {"0"}

"""Several directories of a service on one disk.  tests/vm/test_free_space.py has --size."""
import pytest
from service_tools import UNSEAL, attempt, each, refused, sh, until

pytestmark = pytest.mark.long

ADD = "cluster service add app -n node1,node2 --run 'sleep 9999'"
EMPTY = "wipefs -aq /dev/did/dsk/d1; dd if=/dev/zero of=/dev/did/dsk/d1 bs=1M count=1 conv=fsync"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    new = make_cluster(nodes=2)
    new.lab.disk_add("one", "32M", kind="scsi")
    until(new, "cldevice list -v d1 | grep -c node | sed s/2/ready/", "ready")
    each(new, "useradd --uid 800 app")
    return new


@pytest.fixture(autouse=True)
def files(cluster):
    sh(cluster, "for d in a b c; do install -d -m 750 -o app /srv/$d; echo $d >/srv/$d/file; done", "node2")
    yield
    attempt(cluster, "cluster service remove app")
    attempt(cluster, "cldevicegroup delete app-data")
    each(cluster, f"! grep /srv/ /proc/mounts /etc/fstab || exit 1; {UNSEAL}; rm -rf /srv/?")
    sh(cluster, EMPTY)


def test_two_directories_move_and_outlive_the_service(cluster):
    sh(cluster, f"{ADD} --data /srv/a --data /srv/b --disk d1", "node2")
    sh(cluster, "cluster service move app -n node1")
    assert sh(cluster, "cat /srv/a/file /srv/b/file; stat -c '%U %a' /srv/b") == "a\nb\napp 750\n"
    assert "--data /srv/a,/srv/b" in sh(cluster, "cluster export --short")
    sh(cluster, "echo new >/srv/b/file; chown -R nobody /srv/a; find /srv/a -type f -delete")
    sh(cluster, "cluster service move app; cluster service remove app")
    sh(cluster, f"{ADD} --data /srv/b,/srv/a")
    assert sh(cluster, "cat /srv/b/file; stat -c %U /srv/b") == "new\napp\n"


def test_another_order_of_the_nodes_names_that_of_the_disks(cluster):
    sh(cluster, f"{ADD} --data /srv/a --disk d1", "node2")
    first, second = sh(cluster, "cldg show app-data | sed -n 's/.*Node List: *//p' | tr , ' '").split()
    assert "cldevicegroup set -n" in sh(cluster, f"cluster service set app -n {second},{first}")
    assert "cldevicegroup set -n" not in sh(cluster, f"cluster service set app -n {first},{second}")


def test_set_adds_directories_to_the_volume_of_one(cluster):
    sh(cluster, f"{ADD} --data /srv/a --disk d1", "node2")
    assert sh(cluster, "ls -A /srv/a", "node2") == "file\n"
    assert "run the command there" in refused(cluster, "cluster service set app --data /srv/b")
    for options, text in [("--data /srv/a/in", "inside the other"), ("--data /srv/b --disk d1", "leave out"),
                          ("--size 1G", "a whole disk")]:
        assert text in refused(cluster, f"cluster service set app {options}", "node2")
    before = sh(cluster, "pgrep -f '^sleep 9999'", "node2")
    assert "the system needs" in attempt(cluster, "cluster service set app --data /var/log", "node2")[1]
    assert "already" in sh(cluster, "cluster service set app --data /srv/a", "node2")
    assert sh(cluster, "pgrep -f '^sleep 9999'", "node2") == before

    sh(cluster, "yes | head -c 40M >/srv/b/large", "node2")
    code, said = attempt(cluster, "cluster service set app --data /srv/b", "node2")
    assert code and "No space left" in said, said
    sh(cluster, "pgrep -f '^sleep 9999'; rm /srv/b/large", "node2")

    sh(cluster, "cluster service set app --keep --data /srv/b", "node2")
    sh(cluster, "cluster service set app --keep --data /srv/c,/srv/d; echo d >/srv/d/file; sync", "node2")
    assert sh(cluster, "find /srv/a -type f", "node2") == "/srv/a/file\n"
    sh(cluster, "cluster service move app")
    assert sh(cluster, "cat /srv/?/file") == "a\nb\nc\nd\n"


def test_an_owner_with_another_id_is_refused_before_the_disk_is_formatted(cluster):
    sh(cluster, "useradd --uid 801 mail2")
    sh(cluster, "useradd --uid 802 mail2; chown mail2 /srv/a/file", "node2")
    code, said = attempt(cluster, f"{ADD} --data /srv/a --disk d1", "node2")
    assert code and "on node1: user mail2 has the id 801" in said and "usermod -u 802" in said, said
    sh(cluster, "usermod -u 802 mail2")
    sh(cluster, f"{ADD} --data /srv/a --disk d1; cluster service move app -n node1", "node2")
    assert sh(cluster, "stat -c %U /srv/a/file") == "mail2\n"


def test_the_cure_of_the_status_ends_the_binding(cluster):
    run = "echo | tee -a /srv/a/file /srv/b/file; exec sleep 9999"
    sh(cluster, f"cluster service add app --run '{run}' --data /srv/a --disk d1 -p Thorough_probe_interval=1",
       "node2")
    cure = "cluster service set app --data /srv/b"
    until(cluster, "cluster status --short | tr -s ' \\n' ' '", f"{cure};")
    sh(cluster, cure, "node2")
    until(cluster, "cluster status --short | grep -c 'is bound'", "0")

"""Early attributes of new files outlast their server, whichever release the next one has."""
import select
import subprocess

from published import LAST

GROUP, TOP = "global-web-rg", "/global/web"
UNPACK = f"mkdir {TOP}/$0; tar cf - -C /etc/pam.d . | tar xf - -C {TOP}/$0"
COMPARE = f"tar cf - -C /etc/pam.d . | tar df - -C {TOP}/$0"
CHANGE = """import os, sys
fd = os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT | os.O_EXCL)
os.write(fd, b"data")
os.utime(fd, (1000, 1000))
print(flush=True)
input()
os.fchmod(fd, 0o640)
print(flush=True)
input()
"""


def wait_for_mount(cluster, node):
    cluster.wait_for(lambda _: f" {TOP} " in cluster.lab.sh(node, "cat /proc/mounts"), node, why="the mount")


def upgrade(cluster, node):
    cluster.power_off(node)
    cluster.boot(node, "new")
    wait_for_mount(cluster, node)


def chmod_while_the_primary_dies(cluster, name):
    """On node2.  The server moves from node3 to node1.  Returns whether the chmod was early."""
    cluster.do("node2", f"clrg switch -n node3 {GROUP}")
    program = cluster.lab.popen("node2", "/usr/bin/python3", "-c", CHANGE, f"{TOP}/{name}",
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
    program.stdout.readline()
    cluster.lab.sh("node3", "kill -STOP $(pgrep -x cfs_serve)")
    print(file=program.stdin, flush=True)
    is_early = bool(select.select([program.stdout], [], [], 1)[0])
    cluster.lab.crash("node3")
    assert cluster.lab.sh("node1", f"cat {TOP}/{name}", timeout=120) == "data"
    program.communicate("\n", timeout=60)
    assert program.returncode == 0 and cluster.wait_online(GROUP) == "node1"
    assert cluster.lab.sh("node1", f"stat -c '%a %Y' {TOP}/{name}") == "640 1000\n"
    cluster.boot("node3", "new")
    wait_for_mount(cluster, "node3")
    return is_early


def test_attributes_are_early_before_and_after_the_commit(start):
    cluster = start(LAST.commit, 3)
    cluster.lab.disk_add("files", "200M", kind="scsi")
    cluster.lab.sh("node1", f"""set -e; cldevice populate; mkfs.ext4 -q -b 4096 /dev/did/dsk/d1
        cluster mount d1 {TOP}""")
    upgrade(cluster, "node3")
    upgrade(cluster, "node2")
    for server in ("node1", "node3"):
        cluster.do("node2", f"clrg switch -n {server} {GROUP}")
        for writer, reader in (("node1", "node2"), ("node2", "node1")):
            cluster.lab.sh(writer, UNPACK.replace("$0", server + writer))
            cluster.lab.sh(reader, COMPARE.replace("$0", server + writer))
    assert chmod_while_the_primary_dies(cluster, "before")
    upgrade(cluster, "node1")
    cluster.do("node1", "scversions -c")
    assert chmod_while_the_primary_dies(cluster, "after")

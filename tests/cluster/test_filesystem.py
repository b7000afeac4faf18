"""A cluster file system on three real nodes: all see it at the same path, and programs go on when its server dies."""
import contextlib

import pytest

from conftest import BUILD, do
from writer import Writer

from clusterlab_lib import Lab, LabError
from cluster_lab import SHORT_HEARTBEAT_MS, Cluster


@pytest.fixture(scope="module")
def cluster(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    lab = cluster.lab
    try:
        cluster.up(nodes=3, heartbeat_ms=SHORT_HEARTBEAT_MS)
        lab.disk_add("shared", "64M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
        lab.disk_add("second", "16M", kind="scsi", wwid="naa.6001405bbbbbbbbb")
        do(cluster, "cldevice populate")
        lab.exec("node1", "mkfs.ext4", "-q", "-b", "4096", lab.disk_device("node1", "shared"))
        print(do(cluster, "cluster mount d1 /global/web"))
        yield cluster
    finally:
        lab.down()


def mounted(cluster):
    return [n for n in cluster.nodes() if " /global/web " in cluster.cmd(n, "cat", "/proc/mounts").stdout]


def may_write(cluster, node):
    return cluster.cmd(node, "sh", "-c", "touch /global/web/astray && rm /global/web/astray").returncode == 0


def test_all_members_see_it(cluster):
    cluster.wait_for(lambda _: mounted(cluster) == cluster.nodes(), why="the mounts")
    cluster.lab.sh("node3", "echo one >/global/web/file")
    assert cluster.lab.sh("node2", "cat /global/web/file") == "one\n"


def test_switch(cluster):
    do(cluster, "clrg switch -n node2 global-web-rg")
    assert cluster.lab.sh("node1", "cat /global/web/file") == "one\n"


def test_a_lazy_unmount_is_repaired_while_a_file_is_open(cluster):
    cluster.lab.sh("node3", """exec 3>/global/web/open; umount -l /global/web
        until mountpoint -q /global/web; do sleep 0.1; done; echo still >&3""", timeout=30)
    assert cluster.lab.sh("node3", "cat /global/web/open") == "still\n"


def server(cluster, node="node1"):
    return cluster.wait_online("global-web-rg", node=node)


def test_a_program_goes_on_when_the_server_dies(cluster):
    node = server(cluster)
    others = [n for n in cluster.nodes() if n != node]
    writer = Writer(cluster, others[0])
    cluster.lab.crash(node)
    cluster.wait_for(lambda s: cluster.group_state(s, "global-web-rg", node) == "OFFLINE", node=others[0], why="the death of the node")
    writer.wait_for_more()
    writer.check()
    cluster.lab.boot(node)
    cluster.wait_members(node=others[0])
    cluster.wait_for(lambda _: mounted(cluster) == cluster.nodes(), node=others[0], why="the mount on the node that is back")
    assert cluster.lab.sh(node, "cat /global/web/file") == "one\n"


@pytest.mark.long
def test_the_server_is_restarted(cluster):
    node = server(cluster)
    writer = Writer(cluster, node)
    cluster.lab.sh(node, "pkill -9 cfs_serve")
    writer.wait_for_more()
    do(cluster, "clrg switch -n node3 global-web-rg")
    writer.wait_for_more()
    writer.check()


def test_cfsd_dies(cluster):
    """Programs with open files get errors, and the file system comes back.  Locks of the dead cfsd are free."""
    do(cluster, "clrg switch -n node1 global-web-rg")
    cluster.lab.sh("node2", "setsid flock /global/web/lock sleep 1000 >/dev/null 2>&1 </dev/null &")
    cluster.wait_for(lambda _: cluster.lab.exec("node3", "flock", "-n", "/global/web/lock", "true", check=False).returncode == 1, why="the lock")
    cluster.lab.sh("node2", "pkill -9 -x cfsd")
    cluster.lab.exec("node3", "timeout", "30", "flock", "/global/web/lock", "true")
    cluster.wait_for(lambda _: cluster.lab.exec("node2", "cat", "/global/web/file", check=False).stdout == "one\n", why="the mount")


@pytest.mark.long
@pytest.mark.parametrize("daemon, node", [("cfs_serve", "node1"), ("cfsd", "node2"), ("cfsd", "node1")])
def test_a_daemon_that_hangs_is_replaced(cluster, daemon, node):
    do(cluster, "clrg switch -n node1 global-web-rg")
    cluster.lab.sh("node3", "echo old >/global/web/shared")
    cluster.lab.sh(node, f"cat /global/web/shared; pkill -STOP -x {daemon}")
    cluster.lab.exec("node3", "timeout", "-s", "KILL", "30", "sh", "-c", "echo new >/global/web/shared")
    cluster.wait_for(lambda _: cluster.lab.exec(node, "cat", "/global/web/shared", check=False).stdout == "new\n", why="the mount")


def test_services_wait_for_it(cluster):
    """With SUNW.HAStoragePlus.  Its group may run on any node."""
    do(cluster, "clrt register SUNW.HAStoragePlus")
    do(cluster, "clrg create web-rg")
    do(cluster, "clrs create -g web-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/global/web web-files")
    primary = server(cluster)
    other = "node3" if primary != "node3" else "node2"
    do(cluster, f"clrg online -eM -n {other} web-rg")
    assert (cluster.wait_online("web-rg"), server(cluster)) == (other, primary)
    do(cluster, "clrg offline web-rg")
    do(cluster, "clrg delete -F web-rg")


def test_disable(cluster):
    do(cluster, "clrs disable global-web")
    cluster.wait_for(lambda _: not mounted(cluster), why="the end of the mounts")
    assert not any(may_write(cluster, node) for node in cluster.nodes())
    do(cluster, "clrs enable global-web")
    cluster.wait_for(lambda _: mounted(cluster) == cluster.nodes(), why="the mounts")
    assert cluster.lab.sh("node2", "cat /global/web/file") == "one\n"


def test_what_is_not_a_file_system_stays(cluster):
    """cluster umount compares mount points, not names of groups."""
    do(cluster, "clrg create web-rg")
    for path in ("/web", "/global-web"):
        done = cluster.cmd("node1", "cluster", "umount", path)
        assert done.returncode != 0 and "the cluster has not mounted a file system there" in done.stderr
    done = cluster.cmd("node1", "cluster", "mount", "d1", "/web")
    assert done.returncode != 0 and "there is a resource group with the name" in done.stderr
    do(cluster, "clrg delete web-rg")


def test_setuid_bits_go_with_a_write(cluster):
    lab = cluster.lab
    lab.sh("node2", "cd /global/web; cp /bin/true program; chmod 4777 program")
    lab.exec("node2", "su", "-s", "/bin/sh", "nobody", "-c", "echo x >>/global/web/program")
    assert lab.sh("node2", "stat -c %a /global/web/program") == "777\n"


@pytest.mark.long
@pytest.mark.parametrize("script", ["echo two >two; sync two", "grep cold deep/down/file"])
def test_the_primary_loses_the_disk(cluster, script):
    """A new server has nothing in its caches, so its first failure is a read."""
    do(cluster, "clrg switch -n node3 global-web-rg")
    cluster.lab.sh("node3", "mkdir -p /global/web/deep/down; echo cold >/global/web/deep/down/file")
    do(cluster, "clrg switch -n node1 global-web-rg")
    cluster.lab.disk_cable("node1", "shared", "pulled")
    try:
        cluster.lab.exec("node2", "timeout", "60", "sh", "-ec", f"cd /global/web; {script}")
        assert cluster.wait_online("global-web-rg") != "node1"
    finally:
        cluster.lab.disk_cable("node1", "shared", "ok")


def test_wrong_places(cluster):
    do(cluster, "cldevicegroup create -t rawdisk -n node1,node2 -d d2 other")
    done = cluster.cmd("node1", "cluster", "mount", "-g", "other", "d1", "/y")
    assert done.returncode != 0 and "/dev/did/dsk/d1 is on the device group disk-d1" in done.stderr, done.stderr
    rows = [("/global/web/sub", "cannot be inside another one"), ("/etc", "has files on this node"), ("/etc/passwd", "cannot be a mount point")]
    for path, why in rows:
        done = cluster.cmd("node1", "cluster", "mount", "-t", "nfs", "filer:/x", path)
        assert done.returncode != 0 and why in done.stderr, done.stderr
    done = cluster.cmd("node1", "cldevice", "remove", "d1")
    assert done.returncode != 0 and "device group disk-d1 has it" in done.stderr


@pytest.mark.long
def test_the_mount_point_refuses_writes_without_the_cluster(cluster):
    """Also below a directory that was written there by mistake.  A node that missed the umount ends the protection later."""
    lab = cluster.lab
    lab.sh("node3", "touch /etc/cluster/off")
    cluster.boot_again("node3")
    assert not may_write(cluster, "node3")
    lab.sh("node3", "chattr -i /global/web; mkdir /global/web/old; /usr/cluster/lib/sc/node-service start")
    cluster.wait_for(lambda _: mounted(cluster) == cluster.nodes(), why="the mounts")
    lab.sh("node3", "touch /etc/cluster/off")
    cluster.boot_again("node3")
    assert cluster.cmd("node3", "touch", "/global/web/old/astray").returncode != 0
    cluster.wait_online("global-web-rg")
    do(cluster, "cluster umount /global/web")
    lab.sh("node3", "/usr/cluster/lib/sc/node-service start")
    cluster.wait_members()
    cluster.wait_for(lambda _: all(may_write(cluster, node) for node in cluster.nodes()), why="the end of the protection")
    lab.sh("node3", "rmdir /global/web/old")
    do(cluster, "cluster mount d1 /global/web")


def test_umount(cluster):
    done = cluster.cmd("node1", "cluster", "mount", "d1", "/global/other")
    assert done.returncode != 0 and "/dev/did/dsk/d1 is mounted on /global/web already, by resource global-web" in done.stderr, done.stderr
    assert "clresourcegroup delete -F" in do(cluster, "cluster umount --dry-run /global/web")
    said = do(cluster, "cluster mount --dry-run -t xfs -o noexec -g disk-d1 d1 /other")
    assert "-p FilesystemType=xfs -p MountOptions=noexec other" in said
    lab = cluster.lab
    lab.sh("node2", "cd /global/web; sleep 1000 </dev/null >/dev/null 2>&1 & echo $! >/tmp/user")
    do(cluster, "cluster umount /global/web/")
    cluster.wait_for(lambda _: not mounted(cluster), why="the end of the mounts, also where a program uses it")
    lab.sh("node2", "kill $(cat /tmp/user); timeout 5 ls /global/web")
    do(cluster, "cluster mount d1 /global/web")             # a server of another file system must not keep old mounts in use
    cluster.wait_for(lambda _: mounted(cluster) == cluster.nodes(), why="the mounts")
    assert lab.sh("node2", "cat /global/web/file") == "one\n"
    do(cluster, "cluster umount /global/web")
    cluster.wait_for(lambda _: not mounted(cluster), why="the end of the mounts")
    done = cluster.cmd("node1", "cluster", "umount", "/global/web")
    assert done.returncode != 0 and "the cluster has not mounted a file system there" in done.stderr
    for device, path, why in [("d9", "/x", "d9 is no disk of this cluster"), ("/dev/vg1/lv", "/x", "there is no device group vg1"), ("d1", "x", "full path")]:
        done = cluster.cmd("node1", "cluster", "mount", device, path)
        assert done.returncode != 0 and why in done.stderr, done.stderr


@pytest.mark.long
def test_native(cluster):
    """A file system that needs no server: each member mounts it.  Here a directory that all machines can reach; with NFS it is the same."""
    lab = cluster.lab
    lab.sh("node1", "mkdir -p /shared/export; echo one >/shared/export/file")
    do(cluster, "cluster mount -t none -o bind /shared/export /export")
    for node in cluster.nodes():
        cluster.wait_for(lambda _, n=node: lab.exec(n, "cat", "/export/file", check=False).stdout == "one\n", why=f"the mount on {node}")
    lab.sh("node1", "mkdir /shared/other; echo two >/shared/other/file")
    do(cluster, "cluster umount /export")
    do(cluster, "cluster mount -t none -o bind /shared/other /export")
    for node in cluster.nodes():
        cluster.wait_for(lambda _, n=node: lab.exec(n, "cat", "/export/file", check=False).stdout == "two\n", why=f"the other mount on {node}")
    do(cluster, "cluster umount /export")
    cluster.wait_for(lambda _: not any(lab.sh(n, "ls /export") for n in cluster.nodes()), why="the end of the mounts")


def read_everywhere(cluster, path, text):
    for node in cluster.nodes():
        cluster.wait_for(lambda _, n=node: cluster.cmd(n, "timeout", "5", "cat", path).stdout == text, why=f"{path} on {node}")


def mount_new(cluster, path, options=""):
    cluster.lab.exec("node1", "mkfs.ext4", "-qF", "-b", "4096", "/dev/did/dsk/d1")
    do(cluster, f"cluster mount {options} d1 {path}")
    for node in cluster.nodes():
        cluster.wait_for(lambda _, n=node: f" {path} " in cluster.lab.sh(n, "cat /proc/mounts"), why=f"the mount on {node}")


@pytest.fixture
def free_disk(cluster):
    """For tests that are run alone, too."""
    cluster.cmd("node1", "cluster", "umount", "/global/web")


@pytest.mark.long
def test_a_new_file_system_under_an_old_name(cluster, free_disk):
    """Both are served in epoch 1.  The nodes must not continue with the second one where they stopped with the first."""
    for name in "first", "second":
        mount_new(cluster, "/again")
        assert cluster.lab.sh("node2", f"echo {name} >/again/{name}; ls /again").split() == sorted([name, "lost+found"])
        read_everywhere(cluster, f"/again/{name}", f"{name}\n")
        do(cluster, "cluster umount /again")


def test_cfsd_has_no_real_time_priority(cluster):
    assert set(cluster.lab.sh("node2", "ps -L -o cls= -C cfsd").split()) == {"TS"}


@pytest.mark.long
@pytest.mark.parametrize("words, why", [
    ("-t xfs d1", "/dev/did/dsk/d1 contains ext4, not xfs"), ("-t ext3 /dev/did/dsk/d1", 'cannot have the type "ext3"'),
    ("-o nodev,data=fast d1", "ext4 does not accept the option data=fast"), ("d2", "d2 has no file system")])
def test_what_cannot_be_mounted(cluster, free_disk, words, why):
    done = cluster.cmd("node2", "cluster", "mount", *words.split(), "/wrong")
    assert done.returncode != 0 and why in done.stderr, done.stderr
    assert "wrong" not in do(cluster, "clrg list")


@pytest.mark.long
@pytest.mark.parametrize("feature, why", [("^has_journal", "has no journal"), ("fast_commit", "tune2fs -O ^fast_commit")])
def test_an_ext4_that_is_not_safe(cluster, free_disk, feature, why):
    cluster.lab.exec("node1", "mkfs.ext4", "-qF", "-b", "4096", "-O", feature, "/dev/did/dsk/d1")
    done = cluster.cmd("node2", "cluster", "mount", "d1", "/wrong")
    assert done.returncode != 0 and why in done.stderr, done.stderr


ABILITIES = """cd /options; cp /usr/bin/id .; chmod 4755 id; mknod null c 1 3; echo data >file
./id >/dev/null && echo exec
[ "$(setpriv --reuid=nobody ./id -u)" = 0 ] && echo suid
cat null && echo dev
cat file >/dev/null; [ $(fincore -n -o PAGES file) = 1 ] && echo cache
true"""


@pytest.mark.long
@pytest.mark.parametrize("options, works", [("rw", "exec suid dev cache"), ("nosuid,nodev", "exec cache"), ("noexec,forcedirectio", "dev")])
def test_options_are_in_force_on_the_members(cluster, free_disk, options, works):
    mount_new(cluster, "/options", f"-o {options}")
    found = cluster.lab.sh("node3", ABILITIES)
    do(cluster, "cluster umount /options")
    assert found.split() == works.split()


@pytest.mark.long
def test_it_can_be_mounted_on_global_itself(cluster, free_disk):
    for node in cluster.nodes():
        cluster.wait_for(lambda _, n=node: cluster.cmd(n, "sh", "-c", "rm -rf /global/*; test -L /global/.devices -a ! -e /global/web").returncode == 0,
                         why="a directory with nothing but our link")
    mount_new(cluster, "/global")
    do(cluster, "cluster umount /global")


def test_names_of_devices(cluster):
    for words, device in ("/dev/did/rdsk/d2s3", "d2s3"), ("-t gfs2 d2", "d2"):
        assert f" Device=/dev/did/dsk/{device} " in do(cluster, f"cluster mount --dry-run {words} /x")


@pytest.mark.long
def test_one_member_cannot_mount_it(cluster):
    for node in "node1", "node2":
        cluster.lab.sh(node, "mkdir /tmp/source")
    done = cluster.cmd("node1", *"cluster mount -t none -o bind /tmp/source /partly".split())
    assert done.returncode != 0 and "on node3" in done.stderr and "/tmp/source does not exist" in done.stderr, done.stderr
    cluster.wait_for(lambda _: " /partly " not in cluster.lab.sh("node2", "cat /proc/mounts"), why="the end of the mount")


@pytest.mark.long
def test_glusterfs(cluster):
    """A node joins while the volume is stopped.  It says so, and starts the service when it has the files."""
    lab, gluster = cluster.lab, "gluster --mode=script volume"
    lab.sh("node1", "for d in /var/lib/glusterd /var/log/glusterfs /brick; do mkdir -p $d; mount -t tmpfs x $d; done; glusterd")
    cluster.wait_for(lambda _: cluster.cmd("node1", *gluster.split(), "list").returncode == 0, timeout=60, why="glusterd")
    lab.sh("node1", f"{gluster} create v 10.88.1.1:/brick/v force && {gluster} start v")
    do(cluster, "cluster mount -t glusterfs 10.88.1.1:/v /gluster")
    lab.sh("node2", "echo one >/gluster/file")
    assert lab.sh("node3", "cat /gluster/file") == "one\n"
    cluster.cmd("node1", "clrt", "register", "SUNW.HAStoragePlus")
    do(cluster, "clrt register SUNW.HAStorage")
    for group, words in ("new", "SUNW.HAStoragePlus -p FilesystemMountPoints"), ("old", "SUNW.HAStorage -p ServicePaths"):
        do(cluster, f"clrg create -n node3 {group}")
        do(cluster, f"clrs create -g {group} -t {words}=/gluster {group}-files")
        do(cluster, f"clrg online -M {group}")
    lab.crash("node3")
    lab.sh("node1", f"{gluster} stop v")
    lab.boot("node3")
    cluster.wait_for(lambda _: "Faulted - Not mounted: Mount" in do(cluster, "clrs status -n node3 gluster"), timeout=60, why="the words of mount")
    cluster.wait_for(lambda s: {cluster.group_state(s, g, "node3") for g in ("new", "old")} == {"PENDING_ONLINE"}, why="groups that wait")
    lab.sh("node1", f"{gluster} start v")
    lab.sh("node2", "umount -l /gluster")
    for group in "new", "old":
        cluster.wait_online(group, on="node3", timeout=60)
    read_everywhere(cluster, "/gluster/file", "one\n")
    cluster.wait_for(lambda _: "Faulted" not in do(cluster, "clrs status gluster"), why="the new status")
    assert "Waiting until" not in do(cluster, "clrs status new-files old-files")
    do(cluster, "clrg delete -F new old")
    do(cluster, "cluster umount /gluster")


FSTAB = """/dev/did/dsk/d1 /typed cfs noauto,fstype=ext4,nosuid 0 0
/dev/did/dsk/d1 /marked xfs global,noauto 0 0
/dev/did/dsk/d1 /early cfs defaults 0 0
"""


@pytest.mark.long
def test_the_command_mount(cluster, free_disk):
    cluster.lab.exec("node1", "mkfs.ext4", "-qF", "-b", "4096", "/dev/did/dsk/d1")
    cluster.lab.exec("node2", "sh", "-c", "cat >/etc/fstab", input=FSTAB)
    for words, code, said in [
            ("-gfv /dev/did/dsk/d1 /x", 0, "MountPoint=/x -p Device=/dev/did/dsk/d1 "), ("-fv -o global,logging d1 /x", 0, "MountOptions=logging x"),
            ("-fv /marked", 0, "FilesystemType=xfs marked"), ("/early", 1, "add the option noauto"), ("-g /x", 1, "has no line for /x"),
            ("-g --move /a /b", 1, "usage"), ("-o remount /typed", 1, "cannot be remounted"), ("-g d9 /x", 32, "d9 is no disk"),
            ("--version", 0, "util-linux"), ("-t proc", 0, "on /proc type proc")]:
        assert said in do(cluster, f"/usr/cluster/bin/mount {words}", code, "node2")
    assert "nosuid" in cluster.lab.sh("node2", "/bin/mount /typed && echo one >/typed/file && findmnt /typed")
    read_everywhere(cluster, "/typed/file", "one\n")
    do(cluster, "cluster umount /typed")
    cluster.lab.sh("node2", ": >/etc/fstab")


@pytest.mark.long
def test_what_belongs_to_others(cluster, free_disk):
    create = "clrs create -g local -t SUNW.HAStoragePlus -p FilesystemMountPoints=/local -p GlobalDevicePaths=disk-d1 local"
    for node in cluster.nodes():
        cluster.lab.sh(node, "echo /dev/did/dsk/d1 /local ext4 noauto 0 0 >/etc/fstab")
    cluster.cmd("node1", "clrt", "register", "SUNW.HAStoragePlus")
    do(cluster, "clrg create local")
    do(cluster, "cluster mount d1 /twice")
    assert "belongs to the cluster file system /twice" in do(cluster, create, 10)
    do(cluster, "cluster umount /twice")
    do(cluster, create)
    assert "belongs to resource local" in do(cluster, "cluster mount d1 /twice", 10)
    do(cluster, "clrg delete -F local")
    assert "another file system is mounted on /run" in do(cluster, "cluster mount -t none -o bind /shared /run", 10)


@pytest.mark.long
def test_changes_by_hand(cluster, free_disk):
    """mkfs while the group is offline, and umount on one node."""
    mount_new(cluster, "/hand")
    cluster.lab.sh("node2", "touch /hand/old")
    cluster.lab.sh("node1", "clrg offline hand-rg && mkfs.ext4 -qF -b 4096 /dev/did/dsk/d1 && clrg online hand-rg")
    for step in "true", "umount /hand":
        cluster.lab.sh("node2", step)
        cluster.wait_for(lambda _: cluster.cmd("node2", "ls", "/hand").stdout == "lost+found\n", why="the new file system")
    do(cluster, "cluster umount /hand")


@pytest.mark.long
def test_no_node_reboots_when_the_array_comes_back(cluster, free_disk):
    """The other nodes pass their check at that moment, but the disk of the primary works, too."""
    lab = cluster.lab
    mount_new(cluster, "/array")
    do(cluster, "clrg switch -n node1 array-rg")
    for words in "unmonitor", "set -p IOTimeout=10 -p Thorough_probe_interval=1", "monitor":
        do(cluster, f"clrs {words} array")
    try:
        for node in "node3", "node2", "node1":
            lab.disk_cable(node, "shared", "hung")
        cluster.wait_for(lambda _: any(cluster.cmd(node, "pgrep", "-f", "filesystem_monitor_[c]heck").stdout for node in ("node2", "node3")),
                         why="the check")
        assert "does not answer within 10 s" in do(cluster, "clrs status array")
    finally:
        for node in cluster.nodes():
            lab.disk_cable(node, "shared", "ok")
    cluster.wait_for(lambda _: "answers again" in cluster.log("node1"), why="the last read")
    assert cluster.wait_online("array-rg") == "node1"
    do(cluster, "cluster umount /array")


@pytest.mark.long
def test_the_disk_hangs(cluster, free_disk):
    """As long as it hangs on all nodes, a reboot gains nothing."""
    lab = cluster.lab
    mount_new(cluster, "/global/web")
    do(cluster, "clrg switch -n node1 global-web-rg")
    for words in "unmonitor", "set -p IOTimeout=3 -p Thorough_probe_interval=1", "monitor":
        do(cluster, f"clrs {words} global-web")
    writer = Writer(cluster, "node3")
    try:
        for node in "node3", "node2", "node1":
            lab.disk_cable(node, "shared", "hung")
        cluster.wait_for(lambda _: "does not answer within 3 s; no other node" in do(cluster, "clrs status global-web"), timeout=60, why="the status")
        lab.disk_cable("node2", "shared", "ok")
        cluster.wait_online("global-web-rg", on="node2", node="node2", timeout=60)
        writer.wait_for_more()
    finally:
        for node in "node3", "node2", "node1":
            with contextlib.suppress(LabError):         # node1 is down if all went well
                lab.disk_cable(node, "shared", "ok")
    writer.check()

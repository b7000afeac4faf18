"""Global lines of /etc/fstab and /etc/vfstab, and the mount options of Solaris."""
import subprocess

import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab
from conftest import BUILD, do

pytestmark = pytest.mark.long
VFSTAB = """#device to mount, to fsck, mount point, type, pass, at boot, options
/proc - /proc proc - no -
#/dev/did/dsk/d1 - /global/old ext4 - yes global
/dev/did/dsk/d9 - /global/later ext4 - no global
/dev/global/dsk/d1s1\t/dev/global/rdsk/d1s1 /global/web ext4 2 yes global,logging,largefiles,nosetuid\r
"""
FSTAB = """UUID=1 none swap sw 0 0
/dev/did/dsk/d9 /global/never cfs noauto 0 0
/dev/did/dsk/d1s2 /global/mail cfs fstype=ext4,nofail,noexec,x-systemd.device-timeout=1 0 0"""


@pytest.fixture(scope="module")
def cluster(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3)
        cluster.lab.disk_add("shared", "100M", kind="scsi")
        cluster.lab.exec("node1", "sfdisk", "--no-reread", "--no-tell-kernel",
                         cluster.lab.disk_device("node1", "shared"), input=",48M\n,\n")
        cluster.lab.disk_rescan("shared")
        do(cluster, "cldevice populate")
        for part in "d1s1", "d1s2":
            do(cluster, f"mkfs.ext4 -q -b 4096 /dev/did/dsk/{part}")
        yield cluster
    finally:
        cluster.lab.down()


@pytest.fixture(autouse=True)
def clean(cluster):
    yield
    write_tables(cluster, cluster.nodes(), "", "")
    for words in ("cluster umount /global/web", "cluster umount /global/mail", "cldg offline disk-d1",
                  "cldg delete disk-d1"):
        cluster.cmd("node1", *words.split())


def write_tables(cluster, nodes, fstab, vfstab):
    for node in nodes:
        for file, text in ("/etc/fstab", fstab), ("/etc/vfstab", vfstab):
            cluster.lab.exec(node, "sh", "-c", f"cat >{file}; sync {file}", input=text)


def wait_mounted(cluster):
    def mounts(node):
        text = cluster.cmd(node, "findmnt", "-rnt", "fuse.cfs", "-o", "TARGET,VFS-OPTIONS").stdout
        return sorted(text.replace(",relatime", "").splitlines())
    cluster.wait_for(lambda _: all(mounts(node) == ["/global/mail rw,noexec", "/global/web rw,nosuid"]
                                   for node in cluster.nodes()), why="the mounts")


def test_all_nodes_boot_with_the_lines(cluster):
    write_tables(cluster, cluster.nodes(), FSTAB, VFSTAB)
    for step in cluster.lab.crash, cluster.lab.boot:
        for node in cluster.nodes():
            step(node)
    wait_mounted(cluster)
    cluster.lab.sh("node2", "echo one >/global/web/file")
    assert cluster.lab.sh("node3", "cat /global/web/file") == "one\n"
    assert not any("not all global lines" in cluster.log(node) for node in cluster.nodes())


def test_one_node_boots_with_a_wrong_line_among_them(cluster):
    write_tables(cluster, ["node3"], FSTAB, "/dev/did/dsk/d7 - /global/lost ext4 - yes global\n" + VFSTAB)
    cluster.boot_again("node3")
    wait_mounted(cluster)
    cluster.wait_for(lambda _: "then run cluster mount --all" in cluster.log("node3"), why="the error")
    assert "Failed to mount /global/lost" in cluster.log("node3")


@pytest.mark.parametrize("attempt", range(3))
def test_all_nodes_at_the_same_time(cluster, attempt):
    write_tables(cluster, cluster.nodes(), FSTAB, VFSTAB)
    commands = [cluster.lab.popen(node, "cluster", "mount", "--all", stdout=subprocess.PIPE,
                                  stderr=subprocess.STDOUT) for node in cluster.nodes()]
    said = [command.communicate()[0] for command in commands]
    assert [command.returncode for command in commands] == [0, 0, 0], said
    wait_mounted(cluster)
    assert do(cluster, "cluster mount --all") == ""


def test_a_line_that_does_not_start_is_removed_again(cluster):
    """The other line of the change stays, and so does the device group that both need.  Only the mount
    itself finds that this option does not go with data=ordered."""
    write_tables(cluster, ["node1"], FSTAB.replace("noexec", "journal_async_commit"), VFSTAB)
    done = cluster.cmd("node1", "cluster", "mount", "-a")
    assert done.returncode and done.stdout.count("The new groups were removed again") == 1, done
    assert done.stdout.index("global-web-rg") < done.stdout.index("undone")
    assert do(cluster, "clrg list") == "global-web-rg\n"
    do(cluster, "cluster umount /global/web")
    do(cluster, "cldg delete disk-d1")
    done = cluster.cmd("node1", "cluster", "mount", "-o", "journal_async_commit", "d1s2", "/global/mail")
    assert done.returncode and "cldevicegroup delete disk-d1" in done.stdout, done
    assert do(cluster, "clrg list") == "" and "disk-d1" not in do(cluster, "cldg list")


def test_the_command_mount(cluster):
    write_tables(cluster, ["node1"], FSTAB, VFSTAB)
    mount = "/usr/cluster/bin/mount"
    assert "MountOptions=logging,nosuid global-web" in do(cluster, f"{mount} -fv /global/web/")
    assert "no global one" in do(cluster, f"{mount} -g /global/old", 1)
    assert "usage" in do(cluster, f"{mount} -ga /global/web", 1)
    assert do(cluster, f"{mount} -gafv").count("cluster mount") == 2
    assert do(cluster, "clrg list") == ""
    assert do(cluster, f"{mount} -g -a") == ""
    wait_mounted(cluster)


@pytest.mark.parametrize("fstab, vfstab, why", [
    ("/dev/did/dsk/d1s1 /global/web ext4 global 0 0", "", "line 1 of /etc/fstab - add the option nofail"),
    ("\n/dev/did/dsk/d1s1 /global/web cfs nofail 0 2", "", "line 2 of /etc/fstab - set its last column to 0"),
    ("", "/dev/did/dsk/d1s1 - global/web ext4 - yes global", "is not a full path"),
    ("", "/dev/did/dsk/d1s1 - /global/web ufs - yes global", "use ext4, xfs or btrfs"),
    ("", "/dev/did/dsk/d1s1 /global/web ext4 2 yes global", "a line of vfstab has 7"),
    ("", "/dev/did/dsk/d1s1 - /global/web ext4 - yes global,nologging", "needs its journal"),
    ("", "/dev/did/dsk/d1s1 - /global/web xfs - yes global,onerror=panic", "leave out the option onerror")])
def test_wrong_lines(cluster, fstab, vfstab, why):
    write_tables(cluster, ["node1"], fstab, vfstab)
    done = cluster.cmd("node1", "cluster", "mount", "-a")
    assert done.returncode != 0 and why in done.stderr, done


def test_options_of_solaris(cluster):
    options = "rw,intr,largefiles,log,xattr,onerror=panic,nodevices,nodfratime"
    said = do(cluster, f"cluster mount -o {options} d1s1 /global/web")
    assert " MountOptions=rw,logging,errors=panic,nodev " in said
    assert "MountOptions=intr " in do(cluster, "cluster mount --dry-run -t nfs -o intr filer:/x /x")

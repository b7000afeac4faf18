"""SUNW.HAStoragePlus and SUNW.HAStorage with real daemons.  Each node mounts a disk image through its own loop device.  The tests of SUNW.HAStoragePlus leave
the group `files` online on node1.  docs/storage.md is tested by test_pages.py."""
import contextlib
import os
import shutil
import subprocess
import time

import pytest

from conftest import do

from cluster_lab import SHORT_HEARTBEAT_MS

BIN = "/usr/lib/postgresql/15/bin"
POSTGRES = f"setpriv --reuid=postgres --regid=postgres --init-groups {BIN}/postgres -D /pgdata/data"
# Shuts down ext4 without writing its log: all data that was not synced is lost, as after a power cut (EXT4_IOC_SHUTDOWN).
POWER_CUT = "import fcntl, os, struct, sys; fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587d, struct.pack('I', 2))"
WRITER = f"""
export PGCONNECT_TIMEOUT=1
for i in $(seq 1000000); do timeout 2 {BIN}/psql -h app1 -U postgres -qAtc "insert into t values ($i)" 2>/dev/null && echo $i; done
"""
DATABASE = f"""
install -d -o postgres -m 700 /pgdata/data
setpriv --reuid=postgres --regid=postgres --init-groups {BIN}/initdb -D /pgdata/data -A trust --no-sync >/dev/null
echo "host all all samenet trust" >>/pgdata/data/pg_hba.conf
printf "listen_addresses = '*'\\nunix_socket_directories = ''\\n" >>/pgdata/data/postgresql.conf
"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    if not os.path.exists("/dev/loop-control") or not shutil.which("mkfs.ext4", path="/usr/sbin:/sbin"):
        pytest.skip("this machine has no loop devices, or no mkfs.ext4")
    cluster = make_cluster(nodes=3, heartbeat_ms=SHORT_HEARTBEAT_MS)
    for disk, size in (("d1", "16M"), ("d2", "16M"), ("pg", "160M")):
        subprocess.run(["truncate", "-s", size, cluster.lab.disks / "shared" / disk], check=True)
        cluster.lab.exec("node1", "mkfs.ext4", "-q", f"/shared/{disk}")
    fstab(cluster, "/shared/d1 /data ext4 noauto 0 0", "/shared/d2 /data/more ext4 noauto 0 0", "/data/www /srv/www none bind,noauto 0 0",
          "/shared/pg /pgdata ext4 noauto 0 0", "filer:/x /global/x nfs defaults 0 0", "/shared/d2 /boot2 ext4 defaults 0 0",
          "/shared/d2 /shared2 ext4 global,noauto 0 0", "/shared/d2 /typo ext4 noauto,noatme 0 0", "/shared/d2 /ext5 ext5 noauto 0 0",
          "/shared/d2 /xfs xfs noauto 0 0")
    do(cluster, "clrt register SUNW.HAStoragePlus")
    do(cluster, "clrg create files")
    return cluster


def fstab(cluster, *lines, nodes=None):
    for node in nodes or cluster.nodes():
        cluster.lab.exec(node, "sh", "-c", "cat >/etc/fstab", input="".join(line + "\n" for line in lines))


def mounts(cluster, node):
    """The mount points of the disks that the tests use."""
    text = cluster.cmd(node, "cat", "/proc/mounts").stdout
    return {line.split()[1] for line in text.splitlines() if line.split()[1] in ("/data", "/data/more", "/srv/www", "/pgdata")}


def power_cut(cluster, node, where="/data"):
    cluster.lab.exec(node, "python3", "-c", POWER_CUT, where)


def wait_status(cluster, text, node="node1"):
    cluster.wait_for(lambda s: text in do(cluster, "clrs status data", node=node), node, 15, f"the status {text}")


# ---- SUNW.HAStoragePlus ----

REFUSED = [
    ("", "FilesystemMountPoints or GlobalDevicePaths must be set"),
    ("FilesystemMountPoints=/nix", "/etc/fstab has no line for /nix on this node"),
    ("FilesystemMountPoints=data", '"data" is not a full path'),
    ("FilesystemMountPoints=/data,/data/", "/data is in the list twice"),
    ("FilesystemMountPoints=/data:/data", "share its parent with containers"),
    ("FilesystemMountPoints=/boot2", "add the option noauto to its line in /etc/fstab"),
    ("FilesystemMountPoints=/shared2", "the cluster has not mounted it"),
    ("FilesystemMountPoints=/typo", "the line of /typo: ext4 does not accept the option noatme"),
    ("FilesystemMountPoints=/ext5", "the line of /ext5: the kernel of this node has no driver for ext5"),
    ("FilesystemMountPoints=/xfs", "/shared/d2 contains ext4, not xfs"),
    ("FilesystemMountPoints=/data AffinityOn=FALSE", "AffinityOn must be TRUE"),
    ("GlobalDevicePaths=/dev/nix", "/dev/nix does not exist on this node"),
    ("GlobalDevicePaths=/dev/null", "/dev/null is not a block device"),
] + [(f"{name}=tank", f"{name}: ZFS storage pools are not built yet") for name in
     ("Zpools", "ZpoolsSearchDir", "GlobalZpools", "ZpoolsExportOnStop", "ZpoolsImportOnly")]


def test_refusals(cluster):
    """Each says what is wrong, and creates nothing."""
    for properties, text in REFUSED:
        line = "clrs create -g files -t SUNW.HAStoragePlus " + "".join(f"-p {p} " for p in properties.split()) + "data"
        assert text in do(cluster, line, 10), properties
    assert do(cluster, "clrs list") == ""


@pytest.mark.long
def test_the_status_quotes_a_failed_mount(cluster):
    """The line has become wrong after Validate."""
    before = cluster.cmd("node1", "cat", "/etc/fstab").stdout.splitlines()
    do(cluster, "clrg create -n node1 typo-rg")
    do(cluster, "clrs create -g typo-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/data -p Failover_mode=NONE typo")
    fstab(cluster, "/shared/d1 /data ext4 noauto,journal_path=/none 0 0", nodes=["node1"])
    cluster.cmd("node1", "clrg", "online", "-M", "typo-rg")
    status = do(cluster, "clrs status typo")
    fstab(cluster, *before)
    do(cluster, "clrg delete -F typo-rg")
    assert "exit status 32: mount: /data: " in status, status


def test_nodes_must_agree(cluster):
    """The lines of fstab, and the disks behind equal lines."""
    before = cluster.cmd("node2", "cat", "/etc/fstab").stdout.splitlines()
    create = "clrs create -g files -t SUNW.HAStoragePlus -p FilesystemMountPoints=/data data"
    fstab(cluster, "/shared/d1 /data ext4 noauto,ro 0 0", nodes=["node2"])
    said = do(cluster, create, 10)
    assert "the nodes disagree: on " in said and "node2 /data is /shared/d1 of type ext4 with the options noauto,ro" in said
    fstab(cluster, "/dev/mydisk /data ext4 noauto 0 0")
    for node in cluster.nodes():        # /dev belongs to the host, so the link is below /etc
        cluster.lab.exec(node, "sh", "-c", f"ln -s /shared/{'d2' if node == 'node2' else 'd1'} /etc/mydisk; sed -i s,/dev/mydisk,/etc/mydisk, /etc/fstab")
    said = do(cluster, create, 10)
    assert "/etc/mydisk has the file system with the UUID" in said
    for node in cluster.nodes():
        cluster.lab.exec(node, "sh", "-c", "echo /shared/d1 - /data ext4 2 no - >/etc/vfstab")
    assert "/etc/fstab and /etc/vfstab both have a line for /data" in do(cluster, create, 10)
    for node in cluster.nodes():
        cluster.lab.exec(node, "rm", "/etc/vfstab")
    fstab(cluster, *before)


def test_live_change(cluster):
    """Mounted in the order of their paths, bind mounts after their source.  A change mounts and unmounts at once."""
    do(cluster, "clrs create -g files -t SUNW.HAStoragePlus -p FilesystemMountPoints=/data -p FilesystemCheckCommand=/bin/true -p Retry_count=1 data")
    do(cluster, "clrg online -M files")
    assert mounts(cluster, "node1") == {"/data"}
    assert "noatme" in do(cluster, "clrs set -p FilesystemMountPoints+=/typo data", 10)
    assert "/typo" not in do(cluster, "clrs show -v data")
    cluster.cmd("node1", "mkdir", "/data/www", check=True)
    do(cluster, "clrs set -p FilesystemMountPoints=/srv/www,/data/more,/data data")
    assert mounts(cluster, "node1") == {"/data", "/data/more", "/srv/www"}
    do(cluster, "clrg switch -n node2 files")
    assert mounts(cluster, "node1") == set() and mounts(cluster, "node2") == {"/data", "/data/more", "/srv/www"}
    do(cluster, "clrs set -p FilesystemMountPoints=/data data")
    assert mounts(cluster, "node2") == {"/data"}
    create = "clrs create -g files -t SUNW.HAStoragePlus -p FilesystemMountPoints=/data/more "
    assert "/data/more is inside /data, which resource data of group files mounts" in do(cluster, create + "more", 10)
    do(cluster, create + "-p Resource_dependencies_offline_restart=data more")
    assert mounts(cluster, "node2") == {"/data", "/data/more"}
    do(cluster, "clrs disable more")
    do(cluster, "clrs delete more")
    assert "belongs to resource data of group files already" in \
        do(cluster, "clrs create -g files -t SUNW.HAStoragePlus -p FilesystemMountPoints=/data data2", 10)
    do(cluster, "clrg switch -n node1 files")


def test_it_is_mounted_to_turn_read_only_at_an_error(cluster):
    """mkfs has left errors=continue in the superblock."""
    assert "Continue" in cluster.lab.sh("node1", "dumpe2fs -h /shared/d1 | grep behavior")
    assert "errors=remount-ro" in cluster.lab.sh("node1", "findmnt -no OPTIONS /data")


def test_busy(cluster):
    """A process that ignores SIGTERM is killed.  A loop device cannot be killed: the group stays, and its status says why."""
    cluster.lab.spawn("node1", "sh", "-c", "cd /data; trap '' TERM; exec sleep 1000")
    cluster.lab.sh("node1", "until pgrep -fx 'sleep 1000'; do sleep 0.01; done", timeout=30)
    do(cluster, "clrs set -p Postnet_stop_timeout=3 data")
    do(cluster, "clrg switch -n node2 files")
    assert "(sleep) still uses /data: killing it" in cluster.log("node1")
    loop = cluster.lab.sh("node2", "truncate -s 1M /data/img; losetup -f --show /data/img").strip()
    try:
        assert "ERROR_STOP_FAILED" in do(cluster, "clrg switch -n node1 files", 37)
        assert f"/data is in use: loop device {loop} (/data/img)" in do(cluster, "clrs status data")
    finally:
        cluster.lab.sh("node2", f"losetup -d {loop}; umount /data")
    do(cluster, "clrs clear -f STOP_FAILED data")
    do(cluster, "clrs set -p Postnet_stop_timeout=60 data")
    do(cluster, "clrg switch -n node1 files")


def test_unmounted_by_hand(cluster):
    """The monitor notices it at once, although its next probe is due in a minute."""
    cluster.wait_for(lambda s: cluster.cmd("node1", "umount", "/data").returncode == 0, "node1", 10, "/data free of the first probe")
    cluster.wait_for(lambda s: mounts(cluster, "node1") == {"/data"}, "node1", 10, "/data mounted again")
    cluster.wait_online("files", on="node1")
    assert "/data is not mounted any more" in do(cluster, "cluster timeline --since 20") + cluster.log("node1")


@pytest.mark.long
def test_hung_disk(cluster):
    """Accesses to a frozen file system hang, and cannot be killed.  They hold up neither the monitor nor the daemons.  The group moves when it can."""
    do(cluster, "clrs set -p IOOption=ReadWrite -p IOTimeout=1 -p Thorough_probe_interval=1 data")
    cluster.cmd("node1", "fsfreeze", "-f", "/data", check=True)
    try:
        cluster.wait_for(lambda s: cluster.group_state(s, "files", "node1") == "PENDING_OFFLINE", "node2", 15, "the group goes")
        cluster.wait_for(lambda s: "/data is in use: process" in do(cluster, "clrs status data", node="node2"), "node2", 15, "the reason")
        assert mounts(cluster, "node2") == set()
    finally:
        cluster.cmd("node1", "fsfreeze", "-u", "/data", check=True)
    cluster.wait_online("files", on="node2", node="node2", timeout=30)
    assert "gave over from node1: /data does not answer: an access takes longer than 1 s" in do(cluster, "clrg explain files")
    do(cluster, "clrg switch -n node1 files")


@pytest.mark.long
def test_reboot_on_failure(cluster):
    """Only if another node can run the group.  Here the others cannot, until they have the line in fstab again."""
    do(cluster, "clrs set -p RebootOnFailure=TRUE -p IOOption=ReadOnly -p Monitor_retry_count=4 -p Monitor_retry_interval=2 data")
    lines = cluster.cmd("node2", "cat", "/etc/fstab").stdout.splitlines()
    fstab(cluster, "# nothing", nodes=["node2", "node3"])
    power_cut(cluster, "node1")
    wait_status(cluster, "Faulted - /data: Input/output error; no other node can take resource group files")
    assert cluster.lab.status("node1").state == "up"
    fstab(cluster, *lines, nodes=["node2", "node3"])
    assert cluster.lab.wait_end("node1").state == "panicked"
    cluster.wait_online("files", on="node2", node="node2")
    assert mounts(cluster, "node2") == {"/data"}
    cluster.lab.boot("node1")
    cluster.wait_members()
    do(cluster, "clrs set -p RebootOnFailure=FALSE data")
    do(cluster, "clrg switch -n node1 files")


# ---- a service with data on it ----

@pytest.mark.long
def test_database(cluster):
    """PostgreSQL moves with its disk, while a client writes.  After a switch, and after a node has lost its power and all data that was not synced, each
    transaction that was acknowledged is there."""
    if not os.path.exists(f"{BIN}/postgres"):
        pytest.skip("not installed: postgresql")
    for line in ("clrt register SUNW.gds", "clrg create -n node1,node2,node3 db", "clrslh create -g db app1",
                 "clrs create -g db -t SUNW.HAStoragePlus -p FilesystemMountPoints=/pgdata pgdisk"):
        do(cluster, line)
    server = server_command("/pgdata/run")
    assert "is not online on any node" in cluster.cmd("node1", *server).stderr          # scds_hasp_check()
    do(cluster, "clrg online -eM db")
    cluster.lab.sh("node1", DATABASE, timeout=60)
    assert "/pgdata/run" in cluster.cmd("node1", *server).stderr        # the program is missing on the node that has the disk
    cluster.lab.exec("node1", "sh", "-c", "cat >/pgdata/run; chmod +x /pgdata/run", input=f"#!/bin/sh\nexec {POSTGRES}\n")
    cluster.cmd("node1", *server, check=True)           # other nodes do not have the disk, and do not look for the program
    with checked_writer(cluster):
        wait_rows(cluster, 5)
        do(cluster, "clrg switch -n node2 db")
        wait_rows(cluster, 10)
        power_cut(cluster, "node2", "/pgdata")
        cluster.lab.crash("node2")
        cluster.wait_for(lambda s: any(cluster.group_state(s, "db", n) == "ONLINE" for n in ("node1", "node3")), "node1", 30, "the database")
        wait_rows(cluster, 10)


@pytest.mark.long
def test_database_survives_a_hung_disk(cluster):
    """The path of node1 stops answering under a writer, and never comes back.  PostgreSQL cannot be stopped then, so the node reboots."""
    if not os.path.exists(f"{BIN}/postgres"):
        pytest.skip("not installed: postgresql")
    lab = cluster.lab
    cluster.mend()
    cluster.cmd("node1", "clrg", "delete", "-F", "db")          # of test_database, if that has run
    cluster.cmd("node1", "clrt", "register", "SUNW.gds")
    lab.disk_add("lun", "160M", kind="scsi", wwid="naa.6001405b2c3d4e5f")
    do(cluster, "cldevice populate")
    lab.exec("node1", "mkfs.ext4", "-q", "/dev/did/dsk/d1")
    fstab(cluster, *lab.sh("node1", "cat /etc/fstab").replace("/shared/pg", "/dev/did/dsk/d1").splitlines())
    for line in ("clrg create -n node1,node2 db", "clrslh create -g db app1",
                 "clrs create -g db -t SUNW.HAStoragePlus -p FilesystemMountPoints=/pgdata -p RebootOnFailure=TRUE -p IOTimeout=5 "
                 "-p Thorough_probe_interval=1 pgdisk", "clrg online -eM db"):
        do(cluster, line)
    lab.sh("node1", f"{DATABASE} sync -f /pgdata", timeout=60)
    cluster.cmd("node1", *server_command(POSTGRES), check=True)
    with checked_writer(cluster):
        wait_rows(cluster, 15)
        lab.disk_cable("node1", "lun", "hung")
        cluster.wait_online("db", on="node2", node="node2", timeout=60)
        assert lab.wait_end("node1").state == "panicked"
        wait_rows(cluster, 15)
    cluster.mend()


def server_command(start):
    return ["clrs", "create", "-g", "db", "-t", "SUNW.gds", "-p", "Port_list=5432/tcp", "-p", "Stop_signal=2", "-p",
            "Resource_dependencies_offline_restart=pgdisk", "-p", "Resource_dependencies=app1", "-p",
            f"Probe_command={BIN}/pg_isready -q -h app1 || exit 50", "-p", f"Start_command={start}", "pg"]


@contextlib.contextmanager
def checked_writer(cluster):
    """A client inserts rows.  Afterwards each row that was acknowledged must be there."""
    sql(cluster, "create table t(x int)")
    writer = cluster.lab.popen("client1", "sh", "-c", WRITER, stdout=subprocess.PIPE, text=True)
    try:
        yield
    finally:
        writer.terminate()
    acknowledged = set(writer.communicate()[0].split())
    there = set(sql(cluster, "select x from t").split())
    assert len(acknowledged) > 20 and acknowledged <= there, f"lost: {sorted(acknowledged - there, key=int)}"


def sql(cluster, text):
    return cluster.cmd("client1", f"{BIN}/psql", "-h", "app1", "-U", "postgres", "-qAtc", text, check=True).stdout


def wait_rows(cluster, more):
    """Waits until the client has written some more rows."""
    def count():
        done = cluster.cmd("client1", "timeout", "2", f"{BIN}/psql", "-h", "app1", "-U", "postgres", "-qAtc", "select count(*) from t")
        return int(done.stdout) if done.returncode == 0 else None
    first, deadline = None, time.monotonic() + 30
    while time.monotonic() < deadline:
        now = count()
        first = now if first is None else first
        if now is not None and now >= first + more:
            return
        time.sleep(0.05)
    raise AssertionError("the client writes nothing")


# ---- SUNW.HAStorage ----

def test_hastorage(cluster):
    """The group starts when the file system is mounted, by whomever."""
    do(cluster, "scrgadm -a -t SUNW.HAStorage")
    do(cluster, "scrgadm -a -g old -h node1,node3")
    create = "scrgadm -a -j wait -g old -t SUNW.HAStorage -x AffinityOn=TRUE -x ServicePaths="
    for paths, text in (("/data/more", "use SUNW.HAStoragePlus"), ("/etc", "/etc is no mount point on this node"),
                        ("/dev/nix", "/dev/nix does not exist")):
        assert text in do(cluster, create + paths, 1), paths
    do(cluster, create + "/global/x")
    with cluster.lab.popen("node1", "/usr/cluster/bin/scswitch", "-Z", "-g", "old") as switch:
        cluster.wait_for(lambda s: "/global/x is not mounted yet" in do(cluster, "clrs status wait"), "node1", 10, "the reason")
        cluster.lab.sh("node1", "mkdir -p /global/x; mount -t tmpfs x /global/x")
        assert switch.wait(10) == 0

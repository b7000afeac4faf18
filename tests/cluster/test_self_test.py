"""Each node tests its system disk, and what is left of memory, process ids, descriptors and conntrack.

kernel.pid_max, kernel.threads-max, fs.file-max and the memory of the machine are shared with the host, so no
test here exhausts them."""
import contextlib
import json
import os
import pathlib
import subprocess
import time

import pytest
from conftest import do
from database_lab import Database, until
from polling import poll

pytestmark = [pytest.mark.long, pytest.mark.timeout(300)]

NOTICED_S = 15
MIB = 1 << 20

THRASH = """
import mmap, sys
ballast = b"x" * int(sys.argv[1])
with open("/var/tmp/pages", "w+b") as file:
    file.truncate(200 << 20)
    pages = mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ)
    pages.madvise(mmap.MADV_RANDOM)
    while True:
        pages[::4096]
"""
# The limit of the table is global, but each network namespace has a count of its own.
FILL_CONNTRACK = """
import socket
out = socket.socket(type=socket.SOCK_DGRAM)
for n in range(int(open("/proc/sys/net/netfilter/nf_conntrack_max").read()) * 92 // 100):
    out.sendto(b"", (f"127.9.0.{1 + n // 50000}", 10000 + n % 50000))
"""
TRACK = """table ip filler {
    chain out { type filter hook output priority 0; ct state new counter; }
    chain in { type filter hook input priority 0; ip daddr 127.9.0.0/24 drop; }
}"""
FLUSH_CONNTRACK = """
import socket, struct
NETLINK_NETFILTER, CT_DELETE, REQUEST_WITH_ACK = 12, 0x102, 5
with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_NETFILTER) as kernel:
    kernel.send(struct.pack("IHHIIBBH", 20, CT_DELETE, REQUEST_WITH_ACK, 0, 0, socket.AF_INET, 0, 0))
    kernel.recv(4096)
"""


@pytest.fixture(scope="module")
def made(make_cluster):
    cluster = make_cluster(nodes=3, system_disks=True, takeover_ms=2000)
    cluster.cmd("node1", "cluster", "service", "add", "app", "--run", "/bin/sleep 9999",
                "-n", "node1,node2,node3", check=True)
    return cluster


@pytest.fixture
def cluster(made):
    """app-rg runs on node1, and would fail over to node2."""
    made.mend(60)
    made.wait_for(lambda status: not found(status))
    do(made, "clrg switch -n node1 app-rg")
    return made


def found(status):
    return [(node["name"], each["kind"], each["subject"])
            for node in status["nodes"] for each in node.get("impairments", [])]


def await_impairment(cluster, kind, subject, limit_s=NOTICED_S, node="node2"):
    began = time.monotonic()
    cluster.wait_for(lambda status: found(status) == [(node, kind, subject)], timeout=limit_s, why=kind)
    print(f"{kind}: noticed after {time.monotonic() - began:.1f} s")


def await_recovery(cluster):
    cluster.wait_for(lambda status: not found(status), timeout=30, why="the recovery")


def problems(cluster):
    return cluster.cmd("node1", "cluster", "status", "--short").stdout


@contextlib.contextmanager
def disk_fault(cluster, fault, node="node2"):
    cluster.lab.system_disk(node, fault)
    try:
        yield
    finally:
        if fault in ("fail", "read-only"):
            cluster.lab.crash(node)
        else:
            cluster.lab.system_disk(node, "ok")


@pytest.mark.parametrize("fault, kind, subject, title", [
    ("hang", "disk_hung", "/var/cluster", "node2 has a system disk that hangs"),
    ("freeze", "disk_hung", "/var/cluster", "node2 has a system disk that hangs"),
    ("slow", "disk_slow", "/var/cluster", "node2 has a slow system disk"),
    ("full", "disk_full", "/etc/cluster", "/etc/cluster on node2 is full"),
    ("read-only", "disk_read_only", "/var/cluster", "node2 has a read-only system disk"),
    ("fail", "disk_read_only", "/var/cluster", "node2 has a read-only system disk"),
])
def test_a_bad_disk_is_a_problem(cluster, fault, kind, subject, title):
    with disk_fault(cluster, fault):
        await_impairment(cluster, kind, subject)
        assert title in problems(cluster) and "only if no other node" in " ".join(problems(cluster).split())
        assert "so it comes last" in do(cluster, "clrg explain app-rg")
        do(cluster, "clnode check-stop node2")
        verdict = json.loads(do(cluster, "clnode check-stop --json node3", 0 if fault == "slow" else 9))
        assert verdict.get("waits_for_disks", []) == ([] if fault == "slow" else ["node2"])
    await_recovery(cluster)


def test_nobody_counts_on_a_disk_that_hangs(cluster):
    watch = cluster.lab.popen("node1", "cluster", "watch", "--json", stdout=subprocess.PIPE, text=True)
    events = (line for line in map(json.loads, watch.stdout) if line["kind"] in ("state", "impairment"))
    try:
        next(events)
        with disk_fault(cluster, "hang"):
            event = next(events)
            assert (event["node"], event["name"], event["severity"]) == ("node2", "disk_hung", "error")
            assert "would wait for the system disk of node2" in do(cluster, "clnode check-stop node1", 9)
            assert "waits for the system disk of node2" in do(cluster, "cluster simulate --leave node3")
            forecast = json.loads(do(cluster, "cluster simulate --crash node1 --json"))
            assert [(group["group"], group["back"]) for group in forecast["groups"]] == [("app-rg", False)]
            forecast = json.loads(do(cluster, "cluster simulate --leave node1 --json"))
            assert forecast["groups"][0]["after"] == ["node3"]
            do(cluster, "clnode evacuate -T 1 node1")
            cluster.wait_online("app-rg", "node3")
        assert next(events)["to"] == "OK"
    finally:
        watch.kill()


def test_the_forecast_of_a_wait_comes_true(cluster):
    def is_online_on_node3(status):
        return cluster.group_state(status, "app-rg", "node3") == "ONLINE"

    with disk_fault(cluster, "hang"):
        await_impairment(cluster, "disk_hung", "/var/cluster")
        assert "not online again: 1" in do(cluster, "cluster simulate --crash node1")
        cluster.lab.crash("node1")
        assert not poll(lambda: is_online_on_node3(cluster.ask_status("node3")), 10)
    cluster.wait_for(is_online_on_node3, "node3")


def test_the_roll_reboots_no_node_whose_disk_is_needed(cluster):
    cluster.lab.sh("node2", f"fallocate -l $(($(stat -f -c '%a*%S' /var) - {20 * MIB})) /var/tmp/big")
    try:
        await_impairment(cluster, "disk_full", "/etc/cluster")
        assert "/etc/cluster on node2 is nearly full" in problems(cluster)
        done = cluster.cmd("node1", "cluster", "roll", "--reboot", "--", "true", timeout=200)
        assert done.returncode and "would wait for the system disk of node2" in done.stdout + done.stderr
    finally:
        cluster.lab.sh("node2", "rm /var/tmp/big")


def own_cgroup(hierarchy):
    """The directory of the cgroup of this process.  In a job of the long suites, /proc/self/cgroup is
    relative to the job's cgroup namespace, and not to the mounted hierarchy."""
    for listing in pathlib.Path(hierarchy).rglob("cgroup.procs"):
        with contextlib.suppress(OSError):
            if str(os.getpid()) in listing.read_text().split():
                return listing.parent
    raise LookupError(f"this process is in no cgroup below {hierarchy}")


@contextlib.contextmanager
def limited(cluster, controller):
    """Puts node2 into a cgroup below that of this test, and shows it to the node as a container sees its own.
    Returns its directory."""
    if f":{controller}:" not in pathlib.Path("/proc/self/cgroup").read_text():
        pytest.skip(f"the controller {controller} is not in a hierarchy of cgroup v1")
    lab, shown = cluster.lab, f"/sys/fs/cgroup/{controller}"
    group = own_cgroup(shown) / f"clusterlab-{lab.name}"

    def move(listings, to):
        for pid in (pid for listing in listings for pid in listing.read_text().split()):
            with contextlib.suppress(ProcessLookupError):
                (to / "cgroup.procs").write_text(pid)

    group.mkdir()
    try:
        move((lab.cgroup / "node2").rglob("cgroup.procs"), group)
        lab.sh("node2", f"""set -e; mkdir -p {shown} /run/v1; mount -t cgroup -o {controller} none /run/v1
                            mount --bind /run/v1/{group.name} {shown}; umount /run/v1""")
        yield group
    finally:
        lab.sh("node2", f"umount --lazy {shown}", check=False)
        while (group / "cgroup.procs").read_text():
            move([group / "cgroup.procs"], group.parent)
        group.rmdir()


def test_a_node_without_process_ids_gets_no_group(cluster):
    with limited(cluster, "pids") as group:
        (group / "pids.max").write_text((group / "pids.current").read_text())
        await_impairment(cluster, "pids", "pids.max")
        assert "node2 is running out of process ids" in problems(cluster)
        cluster.lab.crash("node1")
        cluster.wait_online("app-rg", "node3", node="node3")
        assert "node3 is the most preferred" in do(cluster, "clrg explain app-rg", node="node3")
        assert "on node2" not in do(cluster, "clrg explain app-rg", node="node3")
        (group / "pids.max").write_text("max")
        cluster.wait_for(lambda status: not found(status), "node3")


@pytest.mark.parametrize("psi", [True, False], ids=["psi", "refaults"])
def test_thrashing(cluster, psi):
    pressure = cluster.lab.cgroup / "node2/cgroup.pressure"
    if not pressure.exists() and psi:
        pytest.skip("the kernel has no PSI")
    with limited(cluster, "memory") as group, contextlib.ExitStack() as undo:
        if pressure.exists() and not psi:
            pressure.write_text("0")
            undo.callback(pressure.write_text, "1")
        (group / "memory.limit_in_bytes").write_text(str(1000 * MIB))
        hog = cluster.lab.popen("node2", "sh", "-c", 'echo $$ >/sys/fs/cgroup/memory/cgroup.procs; exec "$@"',
                                "sh", "/usr/bin/python3", "-c", THRASH, str(920 * MIB))
        undo.callback(hog.wait)
        undo.callback(cluster.lab.sh, "node2", "fuser -k /var/tmp/pages", check=False)
        await_impairment(cluster, "memory", "memory.max", 60)
        assert "node2 is thrashing" in problems(cluster)
    await_recovery(cluster)


@pytest.mark.parametrize("daemon", ["clusterd", "pmfd"])
def test_a_daemon_near_its_limit_of_descriptors(cluster, daemon):
    pid = cluster.lab.sh("node2", f"pgrep -ox {daemon}").strip()
    old = cluster.lab.sh("node2", f"prlimit -p {pid} -n -o SOFT --noheadings").strip()
    cluster.lab.sh("node2", f"prlimit -p {pid} --nofile=$(ls /proc/{pid}/fd | wc -l):")
    try:
        await_impairment(cluster, "descriptors", f"LimitNOFILE of {daemon}")
    finally:
        cluster.lab.sh("node2", f"prlimit -p {pid} --nofile={old}:")
    await_recovery(cluster)


@contextlib.contextmanager
def full_conntrack(cluster, node):
    lab = cluster.lab
    lab.exec(node, "nft", "-f", "-", input=TRACK)
    try:
        if int(lab.sh(node, "cat /proc/sys/net/netfilter/nf_conntrack_max")) > 1 << 20:
            pytest.skip("the table of conntrack is too large to fill")
        lab.sh(node, "echo 300 >/proc/sys/net/netfilter/nf_conntrack_udp_timeout")
        lab.exec(node, "/usr/bin/python3", "-c", FILL_CONNTRACK)
        await_impairment(cluster, "conntrack", "net.netfilter.nf_conntrack_max", node=node)
        yield
    finally:
        lab.exec(node, "nft", "delete", "table", "ip", "filler")
        lab.exec(node, "/usr/bin/python3", "-c", FLUSH_CONNTRACK)
    await_recovery(cluster)


def test_an_impaired_node_is_the_last_resort(cluster):
    cluster.cmd("node1", "cluster", "service", "add", "pair", "--run", "/bin/sleep 9998", "-n", "node3,node2",
                check=True)
    with full_conntrack(cluster, "node2"):
        assert "No other node can take pair-rg" in do(cluster, "clnode check-stop node3", 9)
        assert "may not serve on node2" in do(cluster, "cluster simulate --crash node3")
        assert "Warning" in do(cluster, "clrg switch -n node2 app-rg")
        cluster.lab.crash("node3")
        cluster.wait_online("pair-rg", "node2")
    do(cluster, "clrg offline pair-rg")


def test_commits_do_not_wait_for_an_impaired_replica(cluster):
    db = Database(cluster, address=None)
    db.create()
    primary = db.settle()
    impaired, sound = (node for node in cluster.nodes() if node != primary)
    with full_conntrack(cluster, impaired):
        until(lambda: db.status()["election"]["record"]["members"] == [sound], db.story)
        db.command("switch")
        until(lambda: db.status().get("primary") == sound, db.story)
    db.settle()


def test_of_two_nodes_only_the_one_with_a_disk_can_go_on_alone(made, make_cluster):
    made.lab.down()
    cluster = make_cluster(nodes=2, system_disks=True, takeover_ms=2000)
    cluster.lab.sh("node1", "truncate -s 1M /shared/quorum; clquorum add -p path=/shared/quorum qd")
    until(lambda: cluster.cmd("node1", "clnode", "check-stop").returncode == 0, lambda: problems(cluster))
    cluster.lab.system_disk("node2", "hang")
    await_impairment(cluster, "disk_hung", "/var/cluster")
    do(cluster, "clnode check-stop node2")
    assert "system disk of node2" in do(cluster, "clnode check-stop node1", 9)
    cluster.lab.crash("node2")
    cluster.wait_members(["node1"])
    do(cluster, "clrg create alone")

"""A snapshot, and a datastore that stalls: whole machines with systemd, journald and our units.

Two machines are enough.  Their quorum server and the client run on the host.
"""
import contextlib
import json
import os
import signal
import subprocess
import time

import pytest
from conftest import BUILD
from vm import HOST, each, wait
from vm_cluster import LIMIT_S, NODES, TAKEOVER_MS, keys, members, status

pytestmark = [pytest.mark.long, pytest.mark.timeout(1800)]
ADDRESS = "10.88.0.201"
PAUSE_S = 1.5 * TAKEOVER_MS / 1000      # long enough for a new ring
FREEZE_AFTER_PAUSE_S, STALL_S = 40, 60
SLACK_S = 8                             # a busy host stops the machines, too
STATUS_S = 20
DISK = "/run/system-disk"               # the ext4 below the overlay
NGINX = """pid /run/nginx.pid; error_log /var/log/nginx-web.log; daemon off; events {}
http { access_log off; server { listen 80; return 200 "%s\\n"; } }
"""
# On a busy host, the real-time daemons of the cluster can take all of the emulated processors.
RUN = "chrt -r 45 /usr/sbin/nginx -c /etc/nginx-web.conf"
# Ends when journald has taken no line for 3 s.  A line of the level "crit" makes it sync its file.
FILL_LOG = """import select, socket
while True:
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as log:
        log.connect("/dev/log")
        if not select.select([], [log], [], 3)[1]:
            break
        log.send(b"<2>filler: x")
"""
LOG_IS_FULL = "! timeout 3 logger trial"
# qemu translates a program at its first run, which is no cost of the fault.
WARM_UP = "cluster status || :; corosync-cmapctl -g totem.token; timeout 60 logger trial"


def install(node, description):
    node.wait_boot()
    stage = f"/host{BUILD}/stage"
    node.sh(f"mkdir -p /usr/cluster {DISK}; mount --bind {stage}/usr/cluster /usr/cluster; "
            f"mount /dev/vda {DISK}; modprobe i6300esb; cp -r {stage}/usr/lib/systemd/system /lib/systemd; "
            "rm /lib/systemd/system/parhelion-webd.service; systemctl daemon-reload")
    node.follow_logs()
    node.write("/etc/hosts", "127.0.0.1 localhost\n10.88.0.1 node1\n10.88.0.2 node2\n")
    node.write("/etc/nginx-web.conf", NGINX % node.name)
    node.sh("rm -rf /etc/cluster /var/cluster; cat >/run/cluster.json; "
            f"cluster create -i /run/cluster.json -n {node.name}", input=json.dumps(description))


@contextlib.contextmanager
def on_host(machines, *command, **options):
    with subprocess.Popen(["ip", "netns", "exec", machines.netns, *command], **options) as process:
        try:
            yield process
        finally:
            process.terminate()


@pytest.fixture
def nodes(machines, tmp_path):
    one, _ = both = [machines.start(name, systemd=True) for name in NODES]
    description = {
        "name": "vm", "cluster_id": "0x00000001", "authkey": os.urandom(128).hex(),
        "takeover_time_ms": TAKEOVER_MS, "heartbeat_timeout_ms": 120000,
        "nodes": [{"name": n.name, "id": n.number, "links": [f"10.88.1.{n.number}", f"10.88.2.{n.number}"]}
                  for n in both]}
    with on_host(machines, BUILD / "stage/usr/cluster/lib/sc/scqsd", "--plain", "-d", tmp_path):
        each(lambda node: install(node, description), both)
        each(lambda node: node.sh("systemctl start parhelion.target"), both)
        wait(lambda: members(one) == set(NODES), LIMIT_S, "all nodes are members")
        one.sh(f"clquorum add -t quorum_server -p qshost={HOST} quorum; "
               "cluster set -p max_patience=60000 -p machines_pause=yes")
        one.sh(f"cluster service add web --address {ADDRESS} --port 80 -n node1,node2 "
               f"--run '{RUN}'; clrg set -p Takeover_after=Heartbeat_timeout web-rg")
        yield both


def lives(nodes):
    """Changes with a rejoin, and with a restart of a daemon or of the web server."""
    return ([node["incarnation"] for node in status(nodes[0])["nodes"]],
            each(lambda node: node.sh("pgrep -ox corosync; pgrep -ox clusterd; pgrep -x nginx || :"), nodes))


def count_joins(node, other):
    return int(node.sh(f"corosync-cmapctl -g runtime.members.{other.number}.join_count",
                       timeout=STATUS_S).split()[-1])


def start_writer(node):
    """/run/written appears when the disk has taken a write.  A throttle lets the first request pass."""
    node.sh("rm -f /run/written; (for i in 1 2; do dd if=/dev/zero of=/var/tmp/trial count=8 conv=fsync; "
            "done; touch /run/written) </dev/null >/dev/null 2>&1 &")
    node.exec("python3", "-IS", "-c", FILL_LOG)


def check_stalled(node):
    assert "node2" in node.exec("cluster", "status", check=False, timeout=STATUS_S).stdout
    assert node.succeeds("test ! -e /run/written"), "the disk does not stall"
    assert node.succeeds(LOG_IS_FULL), "journald does not stall"


def check_recovered(nodes, change):
    one, two = nodes
    wait(lambda: all(members(node) == keys(node) == set(NODES) for node in nodes), LIMIT_S,
         "both nodes are members, and have their keys")
    assert one.succeeds("test -e /run/written") or two.succeeds("test -e /run/written")
    two.exec("clrg", "set", "-p", f"RG_description={change}", "web-rg")
    assert change in one.sh("clrg show -v web-rg")


def pause(stop, resume):
    began = time.monotonic()
    stop()
    time.sleep(PAUSE_S)
    resume()
    return began, time.monotonic()


def snapshot(node, other):
    """Returns when the pause began and ended."""
    joins = count_joins(other, node)
    node.sh(f"fsfreeze --freeze {DISK}")
    start_writer(node)
    paused = pause(lambda: node.tell_hypervisor("stop"), lambda: node.tell_hypervisor("cont"))
    time.sleep(FREEZE_AFTER_PAUSE_S)
    assert count_joins(other, node) > joins, "no new ring with the frozen node"
    check_stalled(node)
    node.sh(f"fsfreeze --unfreeze {DISK}")
    return paused


def throttle(nodes, bytes_per_s):
    """0: no limit.  With 1, a request of one block holds up the next one for an hour."""
    for node in nodes:
        node.tell_hypervisor(f"block_set_io_throttle disk0 {bytes_per_s} 0 0 0 0 0")


def stall(nodes):
    """The pause is a signal, because "stop" of the monitor would first complete all requests."""
    one, two = nodes
    joins = count_joins(two, one)
    throttle(nodes, 1)
    each(start_writer, nodes)
    end = time.monotonic() + STALL_S
    paused = pause(lambda: one.process.send_signal(signal.SIGSTOP),
                   lambda: one.process.send_signal(signal.SIGCONT))
    time.sleep(end - time.monotonic())
    assert count_joins(two, one) > joins, "no new ring while the disks stall"
    each(check_stalled, nodes)
    throttle(nodes, 0)
    return paused


def test_snapshots_and_a_stall_of_all_disks_cost_only_the_pauses(machines, nodes):
    one, two = nodes
    wait(lambda: keys(one) == set(NODES), LIMIT_S, "both nodes have their keys")
    each(lambda node: node.sh(WARM_UP), nodes)
    before = lives(nodes)
    with on_host(machines, BUILD / "tools/lab/labprobe", "-p", "250", "-t", "5000", f"{ADDRESS}:80",
                 stdout=subprocess.PIPE, text=True) as client:
        assert json.loads(client.stdout.readline())["body"] == "node1"
        pauses = [snapshot(one, two)]
        check_recovered(nodes, "first")
        snapshot(two, one)      # it does not serve, so its pause excuses no gap
        check_recovered(nodes, "second")
        pauses.append(stall(nodes))
        check_recovered(nodes, "third")
        machines.in_netns("timeout", 10, "busybox", "wget", "-Yoff", "-qO-", ADDRESS)   # no gap is still open
        client.terminate()
        events = [json.loads(line) for line in client.stdout]
    assert lives(nodes) == before
    gaps = [(event["from"], event["to"]) for event in events if event["event"] == "gap"]
    print("gaps:", [round(to - since, 1) for since, to in gaps], "s")
    long_gaps = [(since, to) for since, to in gaps if to - since > SLACK_S]
    assert long_gaps == [pytest.approx(paused, abs=SLACK_S) for paused in pauses]

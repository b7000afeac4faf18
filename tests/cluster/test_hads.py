"""The 2.x API with real daemons: logical hosts, registered services, the order and the arguments of their methods, requests of fault monitors, and
what a node without public network does before it ends.  The service `rec` writes each call of its methods to a file that all nodes share."""
import os
import shutil
import subprocess

import pytest

from conftest import SOURCE, do

from cluster_lab import SHORT_HEARTBEAT_MS

RECORDER = r"""#!/bin/sh
# METHOD MASTERED NOT_MASTERED SECONDS
ip addr show dev eth0 | grep -q 10.88.0.201 && net=up || net=down
[ -e /app1/here ] && disk=mounted || disk=gone
echo "$(hostname) ${0##*/} [$1] [$(haget -f mastered)]" >>/shared/asked
echo "$(hostname) ${0##*/} [$1] [$2] $3 $net $disk" >>/shared/calls
[ ! -e /shared/fails-"${0##*/}" ]
"""
METHODS = "start start_net stop_net stop abort_net abort fm_init fm_start fm_stop fm_check".split()


@pytest.fixture(scope="module")
def cluster(make_cluster):
    if not os.path.exists("/dev/loop-control") or not shutil.which("mkfs.ext4", path="/usr/sbin:/sbin"):
        pytest.skip("this machine has no loop devices, or no mkfs.ext4")
    cluster = make_cluster(nodes=3, heartbeat_ms=SHORT_HEARTBEAT_MS)
    shared = cluster.lab.disks / "shared"
    for method in METHODS:
        (shared / method).write_text(RECORDER)
        (shared / method).chmod(0o755)
    subprocess.run(["truncate", "-s", "16M", shared / "disk1"], check=True)
    cluster.name = cluster.status()["cluster"]
    do(cluster, f"scconf {cluster.name} -L app1 -n node1,node2,node3 -g /shared/disk1 -i eth0,eth0,eth0,app1 -m")
    do(cluster, f"scconf {cluster.name} -F app1")
    cluster.cmd("node1", "touch", "/app1/here", check=True)
    return cluster


def calls(cluster, reset=True):
    path = cluster.lab.disks / "shared/calls"
    lines = path.read_text().splitlines() if path.exists() else []
    if reset:
        path.write_text("")
    return lines


def wait_calls(cluster, node, method):
    cluster.wait_for(lambda s: any(line.startswith(f"{node} {method} ") for line in calls(cluster, False)), "node2", 20, f"{method} on {node}")


def of(lines, node):
    return [line.split(" ", 1)[1] for line in lines if line.startswith(node + " ")]


def register(cluster, name="rec", more="", code=0):
    methods = ",".join(f"{m}={m}" for m in METHODS)
    return do(cluster, f"hareg -r {name} -b /shared -m {methods} {more}", code)


def test_refusals(cluster):
    """Each says what is wrong, and changes nothing."""
    before = cluster.status()["groups"]
    rows = [
        ("-r 1x -m start=/shared/start", 1, "begins with a letter"),
        ("-r x -m begin=/shared/start", 1, 'there is no method "begin"'),
        ("-r x -m start=start", 1, "is relative"),
        ("-r x -m start=/shared/start -t stop=5", 1, "-m does not register this method"),
        ("-r x -m start=/shared/start -t start=91", 2, "more than half of the logical host timeout"),
        ("-r x -m start=/shared/start -d y", 2, "which is not registered"),
        ("-r x -m start=/shared/start -d x", 2, "cannot depend on itself"),
        ("-r x -m start=/shared/start -h nix", 2, 'there is no logical host "nix"'),
        ("-r x -m start=/shared/nix", 5, "does not exist on this node"),
        ("-r x -m start=/shared/start -p no-such-package", 5, "package no-such-package is not installed"),
        ("-s -r nix", 2, "no service of this name comes with the product"),
        ("-y nix", 2, "is not registered"), ("-u nix", 2, "is not registered"), ("-q nix", 2, "is not registered"),
        ("-r x -m start=/tmp", 5, "the method start, is not a program"),
        ("-r x -m start=/shared/start -v é", 1, "printable ASCII"),
        ("-y nix -n nix", 1, "does not go with the other options"),
    ]
    for line, code, text in rows:
        assert text in do(cluster, "hareg " + line, code), line
    assert do(cluster, "hareg") == ""
    assert [g["resources"] for g in cluster.status()["groups"]] == [g["resources"] for g in before]


def test_refused_logical_hosts(cluster):
    """Above all: no disk of two logical hosts, and no file system over files that are needed."""
    rows = [
        ("-L app4 -n node1,node2 -g /shared/disk1 -i eth0,eth0,app4", 5, "/shared/disk1 belongs to logical host app1 already"),
        ("-L etc -n node1,node2 -i eth0,eth0,app4", 5, "the directory /etc has files"),
        ("-L app4 -n node1,node2 -g /shared/nix -i eth0,eth0,app4", 5, "/shared/nix does not exist on this node"),
        ("-L app4 -n node1,node1 -i eth0,eth0,app4", 2, "Nodelist has node node1 twice"),
        ("-L node2 -n node1,node2 -i eth0,eth0,app4", 2, "name of a physical host"),
        ("-L app4 -n node1,node2 -i eth0,eth0,node3", 2, "address of a physical host"),
        ("-L app4 -n node1,node2 -i eth0,app4", 1, "an interface for each of the 2 nodes"),
        ("-L app1 -n node1,node2 -i eth0,eth0,app4", 2, "with this name already"),
    ]
    for line, code, text in rows:
        assert text in do(cluster, f"scconf {cluster.name} {line}", code), line
    table = "/shared/disk1 - /app2 ext4 - no -"
    do(cluster, f"scconf {cluster.name} -L app2 -n node2,node1 -i eth0,eth0,app2")
    assert "belongs to logical host app1" in cluster.cmd("node1", "clrs", "set", "-p", f"Mount_table={table}", "app2-disks").stderr
    do(cluster, f"scconf {cluster.name} -L app2 -r")
    assert do(cluster, "haget -f all_logical_hosts") == "app1\n"
    assert not cluster.lab.exec("node2", "ls", "-d", "/app2", check=False).stdout
    assert 'is in the cluster "' in do(cluster, "scadmin stopnode nix", 2) and 'is in the cluster "' in do(cluster, "scadmin switch nix node2 app1", 2)


def test_registration(cluster):
    register(cluster, more="-t start=30 -v 1.2")
    assert do(cluster, "hareg") == "rec\toff\n"
    assert "registered already" in register(cluster, code=2)
    assert [do(cluster, "hareg -q rec " + o).strip() for o in ("-M start", "-T start", "-T fm_check", "-V", "-A", "-B", "-D", "-P")] == \
        ["/shared/start", "30", "60", "1.2", "2.0", "/shared", "", ""]
    assert "lhosts=app1" in do(cluster, "hareg -q rec")
    assert do(cluster, "haget -f service_is_on -s rec") == "0\n"
    assert f"more than half of 100 s" in do(cluster, f"scconf {cluster.name} -l 100", 2)
    assert sorted(calls(cluster)) == ["node1 fm_init [app1] [] 90 up mounted"] + [f"node{n} fm_init [] [app1] 90 down gone" for n in (2, 3)]


def test_on(cluster):
    """start runs before start_net.  The address is up meanwhile, because the logical host stays.  Other nodes are told."""
    do(cluster, "hareg -y rec", node="node2")
    wait_calls(cluster, "node2", "fm_start")
    wait_calls(cluster, "node3", "fm_start")
    lines = calls(cluster)
    assert of(lines, "node1") == ["start [app1] [] 30 up mounted", "start_net [app1] [] 90 up mounted", "fm_start [app1] [] 90 up mounted"]
    assert [line.split()[0:3] for line in of(lines, "node2")] == [[m, "[]", "[app1]"] for m in
                                                                  ("fm_stop", "stop_net", "stop", "start", "start_net", "fm_start")]
    do(cluster, "hareg -y rec")
    assert calls(cluster) == []
    assert "switch it off first" in do(cluster, "hareg -u rec", 2)


def test_switch(cluster):
    """The documented places relative to disks and addresses.  In a method, haget agrees with the first argument."""
    asked = cluster.lab.disks / "shared/asked"
    asked.write_text("")
    do(cluster, "haswitch node2 app1")
    wait_calls(cluster, "node1", "fm_start")
    answers = asked.read_text().splitlines()
    assert of(answers, "node1")[:3] == [f"{method} [] []" for method in ("fm_stop", "stop_net", "stop")]
    assert of(answers, "node2")[-3:] == [f"{method} [app1] [app1]" for method in ("start", "start_net", "fm_start")]
    lines = calls(cluster)
    assert of(lines, "node1")[:3] == ["fm_stop [] [app1] 90 up mounted", "stop_net [] [app1] 90 up mounted", "stop [] [app1] 90 down mounted"]
    assert [line for line in of(lines, "node2") if "[app1] []" in line] == \
        ["start [app1] [] 30 down mounted", "start_net [app1] [] 90 up mounted", "fm_start [app1] [] 90 up mounted"]
    assert do(cluster, "haget -f master app1") == "node2\n"
    assert do(cluster, "haget -f mastered", node="node2") == "app1\n"


def test_failed_stop_blocks_nothing(cluster):
    fails = cluster.lab.disks / "shared/fails-stop_net"
    fails.write_text("")
    assert "logical host app1, on node2: Stop failed; the service may still run here" in do(cluster, "haswitch node1 app1")
    fails.unlink()
    assert do(cluster, "haget -f master app1") == "node1\n"
    assert "node2: Stop of rec-app1" in do(cluster, "hastat").split("RECENT ERROR MESSAGES")[1]


def test_fault_monitor_requests(cluster):
    """hactl: the key, the checks, giving up and taking over."""
    do(cluster, "haswitch node1 app1")
    key = do(cluster, "hactl -f cluster_key").strip()
    assert do(cluster, "hactl -f min_probe_timeout_secs") == "60\n"
    assert "does not master it" in do(cluster, "hactl -g -s rec -l app1", 2, "node2")
    assert "potential" not in do(cluster, f"hactl -n -g -s rec -l app1 -k {key}")
    assert do(cluster, "haget -f master app1") == "node1\n"
    do(cluster, f"hactl -g -s rec -l app1 -k {key}")
    master = do(cluster, "haget -f master app1").strip()
    assert master == "node2"
    assert "has changed since this key was read" in do(cluster, f"hactl -g -s rec -l app1 -k {key}", 3, master)
    assert "it moved less than 300 s ago" in do(cluster, "hactl -t -s rec -l app1", 2, "node3")
    (cluster.lab.disks / "shared/fails-fm_check").write_text("")
    do(cluster, "hactl -t -L severe -s rec -p node2", node="node3")
    (cluster.lab.disks / "shared/fails-fm_check").unlink()
    assert do(cluster, "haget -f master app1") == "node3\n"
    assert 'there is no service "nix"' in do(cluster, "hactl -g -s nix -l app1", 5)
    do(cluster, "haswitch node1 app1")


def test_maintenance(cluster):
    do(cluster, "haswitch -m app1", node="node3")
    assert do(cluster, "haget -f is_maint app1") == "1\n" and do(cluster, "haget -f master app1") == ""
    assert "app1" in do(cluster, "hastat").split("LOGICAL HOSTS IN MAINTENANCE STATE")[1].split("STATUS OF")[0]
    assert cluster.cmd("node1", "test", "-e", "/app1/here").returncode
    do(cluster, "haswitch node1 app1")
    assert do(cluster, "haget -f is_maint app1") == "0\n"


def test_library(cluster):
    """A program of 2.x compiles in a node with the old paths, and reads the same as haget."""
    shutil.copy(SOURCE / "tests/conformance/hads_program.c", cluster.lab.disks / "shared/p.c")
    cluster.lab.exec("node1", "sh", "-ec", "cc -I/opt/SUNWcluster/include /shared/p.c -o /shared/p -L/opt/SUNWcluster/lib -lthread -lhads "
                     "-lintl -ldl -lnsl -lccd -lclustm -lcdb -lcluster", timeout=60)
    text = cluster.cmd("node1", "/shared/p", "rec", check=True).stdout
    assert "mastered: app1 on node1\n" in text and "not mastered:\n" in text and "rec: on\n" in text


@pytest.mark.long
def test_two_logical_hosts(cluster):
    """Two nodes stand in for each other.  A service gets the lists of both logical hosts."""
    do(cluster, f"scconf {cluster.name} -L app2 -n node2,node1 -i eth0,eth0,app2")
    do(cluster, f"scconf {cluster.name} -s rec app2")
    do(cluster, "hareg -y rec")
    calls(cluster)
    do(cluster, "haswitch node1 app2")
    assert "start_net [app1,app2] [] 90" in "\n".join(of(calls(cluster), "node1"))
    assert do(cluster, "haget -S -f mastered") == "app1 app2\n"
    do(cluster, f"scconf {cluster.name} -s -r rec app2", 2)
    assert "service rec uses it" in do(cluster, f"scconf {cluster.name} -L app2 -r", 2)
    do(cluster, "hareg -n rec")
    do(cluster, f"scconf {cluster.name} -s -r rec app2")
    do(cluster, f"scconf {cluster.name} -L app2 -r")
    do(cluster, "hareg -y rec")


@pytest.mark.long
def test_rejoin(cluster):
    """Manual mode: a node leaves and joins again and again; the logical host stays where it is, and the node is told that it masters nothing."""
    for _ in range(2):
        do(cluster, "scadmin stopnode", node="node3")
        cluster.wait_members({"node1", "node2"}, "node1")
        calls(cluster)
        assert "without it, node1 would have 1 of 2 votes and stop, too" in do(cluster, "scadmin stopnode", 2, "node2")
        do(cluster, f"scadmin startnode {cluster.name}", node="node3")
        assert do(cluster, "haget -f mastered", node="node3") == ""
        wait_calls(cluster, "node3", "fm_start")
        lines = calls(cluster)
        assert {line.split()[1] for line in of(lines, "node3")} == {"[]"} and of(lines, "node1") == []
    assert do(cluster, "haget -f master app1") == "node1\n"


def test_last_wishes(cluster):
    """All public cables of the master are pulled.  It runs abort_net while its address is up, abort after that, and ends.  Another node takes over."""
    calls(cluster)
    cluster.lab.cut("node1", "pub0")
    cluster.wait_for(lambda s: any(n["node"] != "node1" and n["state"] == "ONLINE" for g in s["groups"] for n in g["nodes"]), "node2", 30,
                     "the logical host on another node")
    lines = calls(cluster)
    assert of(lines, "node1")[-2:] == ["abort_net [] [app1] 90 up mounted", "abort [] [app1] 90 down mounted"]
    assert cluster.lab.status("node1").state == "panicked"
    cluster.lab.heal("node1")
    assert "node1 must end: it has lost all public networks" in do(cluster, "hastat", node="node2")
    assert "node1 had to end: it has lost all public networks" in do(cluster, "clrg explain app1", node="node2")


def test_unregister(cluster):
    node = "node2"
    do(cluster, "hareg -N", node=node)
    do(cluster, "hareg -u rec", node=node)
    assert do(cluster, "hareg", node=node) == ""

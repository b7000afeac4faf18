"""In each state, the status and all commands agree whether a group can leave node1.  The act confirms it."""
import json
import re

import pytest
from database_lab import Database, until

from conftest import do

pytestmark = pytest.mark.long

RTR = """RESOURCE_TYPE = picky; VENDOR_ID = TEST; RT_BASEDIR = /opt/picky;
START = start; STOP = stop; VALIDATE = validate;
{ PROPERTY = Failover_mode; DEFAULT = SOFT; TUNABLE = ANYTIME; }
"""
INSTALL = r"""mkdir -p /opt/picky; cd /opt/picky; cat >rtr
printf '#!/bin/sh\n[ ! -e /run/broken ]\n' >validate
printf '#!/bin/sh\n[ ! -e /run/broken ] && [ ! -e /run/no-start ]\n' >start
printf '#!/bin/sh\nwhile [ -e /run/no-stop ]; do sleep 0.1; done\n' >stop; chmod +x start stop validate"""
CUT = ("nft 'add table inet t; add chain inet t o { type filter hook output priority 0; };"
       "add rule inet t o tcp dport 5432 reject with tcp reset'")
UNFIT = "touch /run/broken; ! cluster check -C validate"


def other(nodes):
    return f"clrg create -n {nodes} o-rg; clrs create -g o-rg -t TEST.picky o; clrg online -M o-rg; "


# A script for node2, which is the only spare node of g-rg, and the reason why it cannot take over.
STATES = {
    "sound": ("true", None),
    "follower": (other("node1,node2") + "clrg set -p RG_affinities=++g-rg o-rg", None),
    "unfit": (UNFIT, "unfit"),
    "failed-starts": ("touch /run/no-start; clnode standby --strict node1; clnode unstandby node1",
                      "failed_starts"),
    "standby": ("clnode standby --strict node2", "standby"),
    "network": ("clrslh create -g g-rg app2", "no_network"),
    "load": ("clrg set -p Load_factors=mem@2 g-rg", "no_room"),
    "rival": (other("node2") + "clrg set -p RG_affinities=--o-rg g-rg", "rival_runs"),
    "target": (other("node1,node3") + "clrg set -p RG_affinities=++o-rg g-rg", "target_unable"),
    "disabled": ("clrs disable -n node2 g", "disabled_there"),
    "dependency": (other("node1") + "clrs set -p 'Resource_dependencies=o{LOCAL_NODE}' g", "lacks_resource"),
}


@pytest.fixture(scope="module")
def made(make_cluster):
    cluster = make_cluster(nodes=3, takeover_ms=2000)
    for node in cluster.nodes():
        cluster.lab.sh(node, INSTALL, input=RTR)
    do(cluster, "clrt register -f /opt/picky/rtr TEST.picky")
    do(cluster, "clnode create-loadlimit -p limitname=mem -p hardlimit=1 node2")
    return cluster


@pytest.fixture
def cluster(made):
    script(made, "clrg create -n node1,node2 g-rg; clrs create -g g-rg -t TEST.picky g; clrg online -M g-rg")
    yield made
    made.mend(60)
    script(made, "rm -f /run/broken /run/no-start; clnode unstandby +;"
                 "for g in $(clrg list); do clrg delete -F $g; done")


def script(cluster, text):
    cluster.lab.sh("node2", f"set -e; PATH=$PATH:/usr/cluster/bin; {text}")


def run(cluster, line):
    return cluster.cmd("node3", *line.split())


def ask(cluster, line):
    return json.loads(run(cluster, f"{line} --json").stdout or "{}")


def obstacle(cluster, group):
    told = ask(cluster, f"clrg explain {group}")[0]
    return next(on for on in told["nodes"] if on["node"] == "node2").get("no_takeover_code")


def online(cluster, resource):
    return [on["node"] for group in cluster.status("node3")["groups"] for rs in group["resources"]
            for on in rs["nodes"] if rs["name"] == resource and on["state"].startswith("ONLINE")]


def status_agrees(cluster, group, node):
    said = run(cluster, "cluster status --short").stdout
    return not re.search(f"(?i)no other node can take {group}|{group} would not fail over|"
                         f"{group} would not serve without .*{node}", said)


def answers(cluster, group, *more, node="node1"):
    """For each command: would the group serve without that node?"""
    now = ask(cluster, f"clrg explain {group}")[0]["online"]
    found = {"status": status_agrees(cluster, group, node),
             "check-stop": group not in ask(cluster, f"clnode check-stop {node}")["stranded"]}
    for line in (f"cluster simulate --crash {node}", f"cluster simulate --leave {node}",
                 f"clnode standby --strict --dry-run {node}", *more):
        groups = ask(cluster, line).get("groups", [])
        fate = next((g for g in groups if g["group"] == group), None)
        found[line] = fate["back"] and fate["after"] != [node] if fate else node not in now
    return found


def all_answers(cluster, group):
    found = answers(cluster, group, "clnode standby --dry-run node1", "clnode evacuate --dry-run node1")
    done = run(cluster, f"clrg switch --dry-run -n node2 {group}")
    found["switch"] = done.returncode == 0 and not done.stderr
    return found


def quorum_answers(cluster):
    """For each command: would the cluster go on without node1?"""
    found = {"check-stop": ask(cluster, "clnode check-stop node1")["keeps_quorum"],
             "status": not cluster.status("node3")["nodes"][0].get("needed_for_quorum")}
    for event in "crash", "leave", "cut":
        found[event] = ask(cluster, f"cluster simulate --{event} node1")["sides"][0]["survives"]
    return found


def agree(found, expected):
    wrong = [command for command, answer in found.items() if answer != expected]
    assert not wrong, ", ".join(wrong)


@pytest.mark.parametrize("state", STATES)
def test_a_spare_node(cluster, state):
    text, code = STATES[state]
    script(cluster, text)
    cluster.wait_online("g-rg", "node1")
    if state == "network":
        cluster.lab.cut("node2", "pub0")
        until(lambda: obstacle(cluster, "g-rg"), lambda: "node2 still has its network")
    agree(all_answers(cluster, "g-rg"), not code)
    assert obstacle(cluster, "g-rg") == code
    assert ("keeps running" in do(cluster, "clnode standby node1")) == bool(code)
    assert online(cluster, "g") == ["node1" if code else "node2"]
    said = do(cluster, "clnode standby --strict node1")
    assert ("g-rg will stay down" in said or "g-rg may stay down" in said) == bool(code)
    assert online(cluster, "g") == ([] if code else ["node2"])


@pytest.mark.parametrize("text", [
    pytest.param("clrg suspend g-rg", id="suspended"),
    pytest.param(other("node1") + "clrs set -p Resource_dependencies=o g", id="dependency"),
    pytest.param(other("node1,node2") + "clrs set -p Resource_dependencies=o g; clrg suspend o-rg",
                 id="suspended-dependency"),
    pytest.param(other("node1,node2") + "clrg switch -n node2 g-rg;"
                 "clrg set -n node2 -p RG_affinities=--o-rg g-rg", id="remote-rival"),
    pytest.param(other("node1") + "clrg switch -n node2 g-rg;"
                 "clrs set -p Resource_dependencies_offline_restart=o g", id="remote-dependency")])
def test_a_group_that_goes_down_with_the_node(cluster, text):
    script(cluster, text)
    agree(answers(cluster, "g-rg"), False)
    cluster.lab.crash("node1")
    cluster.wait_for(lambda status: status["nodes"][0]["state"] == "DOWN", "node3")
    until(lambda: not online(cluster, "g"), lambda: "g is online")


def test_a_suspended_group_keeps_running(cluster):
    do(cluster, "clrg suspend g-rg")
    assert "keeps running" in do(cluster, "clnode evacuate -T 0 node1", 9)
    assert not ask(cluster, "clnode standby --dry-run node1")["groups"]
    assert "keeps running" in do(cluster, "clnode standby node1")
    assert online(cluster, "g") == ["node1"]
    do(cluster, "clrg resume g-rg")
    cluster.wait_online("g-rg", "node2")


def test_a_node_that_is_being_stopped_counts_as_absent(cluster):
    agree(quorum_answers(cluster), True)
    script(cluster, other("node2") + "touch /run/no-stop; kill $(pgrep -ox clusterd)")
    try:
        cluster.wait_for(lambda status: status["nodes"][1]["leaving"], "node3")
        agree(quorum_answers(cluster), False)
        agree(all_answers(cluster, "g-rg"), False)
    finally:
        cluster.lab.crash("node2")
        cluster.wait_for(lambda status: status["nodes"][1]["state"] == "DOWN", "node3")
    agree(quorum_answers(cluster), False)
    assert "loses its quorum" in run(cluster, "cluster status --short").stdout


def test_a_spare_without_its_disk(cluster):
    cluster.lab.disk_add("shared", "16M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
    script(cluster, "cldevice populate; cldg create -t rawdisk -n node1,node2 -d d1 data;"
                    "cldg online -n node1 data; clrt register SUNW.HAStoragePlus;"
                    "clrs create -g g-rg -t SUNW.HAStoragePlus -p GlobalDevicePaths=data disk")
    agree(all_answers(cluster, "g-rg"), True)
    cluster.lab.disk_cable("node2", "shared", "pulled")
    until(lambda: obstacle(cluster, "g-rg"), lambda: "node2 still counts as able", 40)
    agree(all_answers(cluster, "g-rg"), False)
    assert "keeps running" in do(cluster, "clnode standby node1")
    cluster.lab.disk_cable("node2", "shared", "ok")
    cluster.wait_online("g-rg", "node2")
    script(cluster, "clrg delete -F g-rg; cldg offline data; cldg delete data")


def test_a_mended_node_counts_at_once(cluster):
    script(cluster, f"{UNFIT}; rm /run/broken")
    assert "failed the check" not in do(cluster, "cluster simulate --crash node1")


@pytest.mark.parametrize("line", ["clrg switch -n node2 g-rg", "scswitch -z -h node2 -g g-rg"])
def test_a_switch_warns(cluster, line):
    script(cluster, STATES["disabled"][0])
    assert "g-rg may not serve on node2: resource g is disabled there" in do(cluster, line)


def test_a_database_without_a_working_replica(made):
    """With ALWAYS the replicas stay in the election record, so only their own status tells."""
    db = Database(made)
    db.create("-p", "Durability=ALWAYS")
    until(lambda: db.forecast()["code"] in ("safe", "loses"), db.story)
    until(lambda: db.values("node2").get("role") == "replica", db.story)
    agree(all_answers(made, "db-rg"), True)
    for node in "node2", "node3":
        made.lab.sh(node, CUT)
    db.sql("node1", "select pg_terminate_backend(pid) from pg_stat_replication")
    until(lambda: db.values("node2")["role"] == db.values("node3")["role"] == "waiting", db.story)
    agree(all_answers(made, "db-rg"), False)
    assert db.forecast()["code"] == "waits"
    do(made, "cluster database switch db", 9)
    assert "keeps running" in do(made, "clnode standby node1")
    made.lab.sh("node2", "nft delete table inet t")
    made.wait_online("db-rg", "node2")


def test_a_database_switch_chooses_a_node_that_can_take_over(made):
    db = Database(made)
    do(made, "clnode unstandby node1")
    for node in "node2", "node3":
        made.lab.sh(node, "nft add table inet t; nft delete table inet t")
    first, second = sorted(set(made.nodes()) - {db.settle()})
    do(made, f"clnode create-loadlimit -p limitname=cpu -p hardlimit=1 {first}")
    do(made, "clrg set -p Load_factors=cpu@2 db-rg")
    do(made, "cluster database switch db")
    assert made.wait_online("db-rg") == second


@pytest.fixture
def pair(made):
    """The database of the tests above, with the primary on node1 and one replica, on node2."""
    db = Database(made)
    script(made, "clnode unstandby +; clrg set -p Load_factors= db-rg")
    if db.settle() != "node1":
        do(made, "clrg switch -n node1 db-rg")
        db.settle()
    agree(answers(made, "db-rg", node="node2"), True)
    do(made, "clnode standby node3")
    db.settle(["node1", "node2"])
    return db


def test_the_last_replica_that_commits_wait_for(made, pair):
    for node in "node2", "node1":
        agree(answers(made, "db-rg", node=node), False)
    until(lambda: pair.forecast()["commits_wait"], pair.story)
    assert "Durability=WHILE_POSSIBLE" in do(made, "clnode check-stop node2", 9)
    assert "keeps running" in do(made, "clnode standby node2")
    pair.sql("node1", "create table with_replica ()")
    pair.command("set", "-p", "Durability=WHILE_POSSIBLE")
    assert not ask(made, "clnode check-stop node2")["stranded"]
    until(lambda: online(made, "db") == ["node1"], pair.story)
    pair.sql("node1", "create table without_replica ()")


def test_a_lagging_replica(made, pair):
    pair.command("set", "-p", "Durability=WHILE_POSSIBLE")
    agree(all_answers(made, "db-rg"), True)
    made.lab.sh("node2", f"kill -STOP {pair.sql('node2', 'select pid from pg_stat_wal_receiver')}")
    pair.sql("node1", "create table alone ()")
    agree(all_answers(made, "db-rg"), False)
    assert "keeps running" in do(made, "clnode standby node1")

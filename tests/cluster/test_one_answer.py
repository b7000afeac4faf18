"""In each state, the status and all commands agree whether a group can leave node1.  The act confirms it."""
import json

import pytest
from database_lab import Database, until

from conftest import do

pytestmark = pytest.mark.long

RTR = """RESOURCE_TYPE = picky; VENDOR_ID = TEST; RT_BASEDIR = /opt/picky;
START = start; STOP = stop; VALIDATE = start;
{ PROPERTY = Failover_mode; DEFAULT = SOFT; TUNABLE = ANYTIME; }
"""
INSTALL = r"""mkdir -p /opt/picky; cd /opt/picky; cat >rtr
printf '#!/bin/sh\n[ ! -e /run/broken ]\n' >start; printf '#!/bin/sh\n' >stop; chmod +x start stop"""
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
    script(made, "rm -f /run/broken; clnode unstandby +;"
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


def answers(cluster, group, *more):
    """For each command: would the group serve on another node?"""
    now = ask(cluster, f"clrg explain {group}")[0]["online"]
    found = {"check-stop": group not in ask(cluster, "clnode check-stop node1")["stranded"]}
    for line in ("cluster simulate --crash node1", "cluster simulate --leave node1",
                 "clnode standby --strict --dry-run node1", *more):
        groups = ask(cluster, line).get("groups", [])
        fate = next((g for g in groups if g["group"] == group), None)
        found[line] = fate["back"] and fate["after"] != ["node1"] if fate else "node1" not in now
    return found


def all_answers(cluster, group):
    found = answers(cluster, group, "clnode standby --dry-run node1", "clnode evacuate --dry-run node1")
    done = run(cluster, f"clrg switch --dry-run -n node2 {group}")
    found["switch"] = done.returncode == 0 and not done.stderr
    found["status"] = f"No other node can take {group}" not in run(cluster, "cluster status --short").stdout
    return found


def agree(found, expected):
    wrong = [command for command, answer in found.items() if answer != expected]
    assert not wrong, ", ".join(wrong)


@pytest.mark.parametrize("state", STATES)
def test_a_spare_node(cluster, state):
    text, code = STATES[state]
    script(cluster, text)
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
    pytest.param(other("node1") + "clrg switch -n node2 g-rg;"
                 "clrs set -p Resource_dependencies_offline_restart=o g", id="remote-dependency")])
def test_a_group_that_goes_down_with_the_node(cluster, text):
    script(cluster, text)
    agree(answers(cluster, "g-rg"), False)
    cluster.lab.crash("node1")
    cluster.wait_for(lambda status: status["nodes"][0]["state"] == "DOWN", "node3")
    until(lambda: not online(cluster, "g"), lambda: "g is online")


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

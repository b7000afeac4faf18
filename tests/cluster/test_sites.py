"""Five nodes in three sites: what the commands say about the loss of each, and what then happens."""

import json
import time

import pytest
from conftest import do
from database_lab import Database, Writer, until

pytestmark = pytest.mark.long

RTR = "RESOURCE_TYPE = idle; VENDOR_ID = T; RT_BASEDIR = /bin; START = true; STOP = true;"


@pytest.fixture(scope="module")
def sites(make_cluster):
    made = make_cluster(nodes=5, sites=(2, 2, 1), round_trip_ms=2)
    made.lab.exec("node1", "sh", "-c", "cat >/tmp/rtr", input=RTR)
    do(made, "clrt register -f /tmp/rtr T.idle")
    return made


@pytest.fixture
def cluster(sites):
    yield sites
    sites.mend(timeout=90)


@pytest.fixture(scope="module")
def db(sites):
    made = Database(sites)
    made.create()
    return made


def findings(cluster):
    done = cluster.cmd("node5", "cluster", "check", "-C", "sites", "--json")
    titles = [finding["title"] for finding in json.loads(done.stdout)]
    assert done.returncode == (1 if titles else 0)
    return titles


def test_the_forecast_for_groups_comes_true(cluster):
    for name, options in (("free", "-n node1,node3,node2"), ("kept", "-p Site=site1")):
        do(cluster, f"clrg create {options} {name}")
        do(cluster, f"clrs create -g {name} -t T.idle {name}-rs")
        do(cluster, f"clrg online -M {name}")
    assert findings(cluster) == ["kept would not survive the loss of site site1"]
    status = " ".join(do(cluster, "cluster status --short").split())
    assert "site1 the cluster goes on, but without kept site2 the cluster and all its groups go on" in status
    assert "free: online on node3, before on node1" in do(cluster, "cluster simulate --site site1")
    do(cluster, "clnode evacuate -T 0 node1")
    assert cluster.wait_online("free") == cluster.wait_online("kept") == "node2"
    cluster.lab.crash_site(1)
    cluster.wait_online("free", on="node3", node="node5")
    assert "site1 it is lost now" in " ".join(do(cluster, "cluster status --short", node="node5").split())
    assert "the group is kept in site site1" in do(cluster, "clrg explain kept", node="node5")
    do(cluster, "clrg set -p Site=site3 kept", node="node5")
    cluster.wait_online("kept", on="node5", node="node5")
    assert "would have no node in its site" in do(cluster, "clnode set -p site=other node5", 9, "node5")
    do(cluster, "clrg delete -F free kept", node="node5")


def test_a_site_with_the_majority_is_a_finding(cluster):
    do(cluster, "clnode set -p site=site1 node5")
    assert findings(cluster) == ["The cluster would not survive the loss of site site1"]
    do(cluster, "clnode set -p site= node5")
    assert findings(cluster) == ["node5 has no site"]
    assert "not a valid name of a site" in do(cluster, "clnode set -p site=a/b node5", 3)
    assert "no node or quorum device is in site" in do(cluster, "cluster simulate --site site3", 36)
    do(cluster, "clnode set -p site=site3 node5")
    assert findings(cluster) == []


def wait_for(db, word, acks, members):
    db.command("set", "-p", f"Wait_for={word}")

    def is_recorded():
        record = db.status()["election"]["record"]
        if record["holder"] != "node1":
            db.command("switch", "-n", "node1", check=False)
        return (record["holder"], record["acks"], record["members"]) == ("node1", acks, members)
    until(is_recorded, db.story)


def test_what_a_shorter_wait_risks_is_told_and_true(cluster, db):
    assert db.status()["election"]["record"]["acks"] == 2 and "exposure" not in db.forecast()
    wait_for(db, "ONE_REPLICA", 1, ["node2", "node3", "node4", "node5"])
    assert "set -p Wait_for=ENOUGH_REPLICAS db" in db.command("status").stdout
    wait_for(db, "OWN_SITE", 1, ["node2"])
    assert db.forecast()["exposure"].endswith("loss of site site1, or of node1 together with 1 replica.")
    assert "Database db" in do(cluster, "cluster status --short")
    assert findings(cluster) == ["db-rg would not survive the loss of site site1"]
    cluster.lab.crash_site(1)
    until(lambda: "accept-loss" in db.story(), db.story)
    assert not db.status()["primary"]


@pytest.mark.parametrize("fault", ["crash_site", "isolate", "two nodes"])
def test_enough_replicas_need_no_person(cluster, db, fault):
    wait_for(db, "ENOUGH_REPLICAS", 2, ["node2", "node3", "node4", "node5"])
    assert findings(cluster) == [] and db.sql("node1", "show synchronous_standby_names").startswith("ANY 2 ")
    writer = Writer(cluster.lab, db.address)
    before = writer.commit_after(time.monotonic())
    if fault == "two nodes":
        cluster.lab.partition("1,3|2,4,5")
    else:
        getattr(cluster.lab, fault)(1)
    writer.commit_after(time.monotonic(), before.timeline)
    writer.stop()
    cluster.mend(timeout=90)
    db.settle()
    assert not db.lost(writer)

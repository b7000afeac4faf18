"""cluster rotate-key and clnode copy-key, and what the daemons do when these commands die."""
import json
import time

import pytest

from conftest import BUILD
from ssh_lab import set_up_ssh, start_server, wait_until
from test_install import REFUSED, Machines

from cluster_lab import Client
from clusterlab_lib import Lab
from database_lab import Database, Writer, until
from mariadb_lab import SCHEMA, MariaDatabase, MariaWriter

pytestmark = [pytest.mark.long, pytest.mark.timeout(300)]
KEY = "/etc/corosync/authkey"
SERVICE = "/usr/cluster/lib/sc/node-service"
NODES = ("node1", "node2", "node3")


@pytest.fixture(scope="module")
def cluster(lab_name):
    cluster = Machines(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3)
        set_up_ssh(cluster.lab, "dropbear")
        yield cluster
    finally:
        cluster.lab.down()


def key_of(cluster, node):
    return cluster.status(node).get("key", {})


def settled_key(cluster, nodes=NODES):
    """Waits until these nodes have one key file, and use only that key.  Returns its id."""
    def is_settled():
        keys = [key_of(cluster, node) for node in nodes]
        # The old key may go between the listing and cksum.
        files = {cluster.run(f"cksum {KEY}* 2>&1 || :", node=node).stdout for node in nodes}
        return len(files) == 1 == len(files.pop().splitlines()) and all(
            key and key["id"] == keys[0]["id"] and not {"next_id", "old_id"} & set(key) for key in keys)
    wait_until(is_settled, "one key", 60)
    return key_of(cluster, nodes[0])["id"]


def serve(cluster, node, **request):
    """One step of the command, which then dies."""
    said = cluster.run("cluster create --serve", node=node, input=json.dumps(request) + "\n").stdout
    assert "error" not in json.loads(said.splitlines()[-1])


def stage(cluster, byte):
    for node in NODES:
        serve(cluster, node, op="stage", authkey=byte * 128)
    wait_until(lambda: all("next_id" in key_of(cluster, node) for node in NODES), "the staged key")
    return key_of(cluster, "node1")["next_id"]


def restart(cluster, node):
    """The node can only join if the running corosyncs have the key of its file."""
    cluster.run(f"{SERVICE} stop", node=node)
    cluster.wait_members(set(NODES) - {node}, next(other for other in NODES if other != node))
    cluster.run(f"{SERVICE} start", node=node)
    cluster.wait_members(node=node)


def test_a_rotation_stops_nothing(cluster):
    cluster.lab.disk_add("first", "64M", kind="scsi")
    cluster.run("cldevice populate && mkfs.ext4 -q -b 4096 /dev/did/dsk/d1 && cluster mount d1 /global/web")
    cluster.web(address="app2")
    client = Client(cluster.lab, "app2:80")
    old, before = settled_key(cluster), cluster.status()
    cluster.run(f"cp {KEY} /root/old-key")
    assert "refuse the old one" in cluster.run("cluster rotate-key", node="node2").stdout
    after, end = cluster.status(), client.stop()
    assert settled_key(cluster) != old
    assert (after["epoch"], after["moves"]) == (before["epoch"], before["moves"])
    assert end["ok"] and not end["failed"]

    cluster.run("pmfadm -L -h node2")
    refused = cluster.cmd("node1", "unshare", "-m", "sh", "-c",
                          f"mount --bind /root/old-key {KEY}; pmfadm -L -h node2")
    assert "is different" in refused.stderr
    restart(cluster, "node3")
    for primary in NODES:
        cluster.run(f"clrg switch -n {primary} global-web-rg")
        for node in NODES:
            cluster.run("timeout -s KILL 30 sh -c 'echo >>/global/web/log'", node=node)
    assert cluster.run("wc -l </global/web/log; cluster umount /global/web").stdout.startswith("9\n")


@pytest.mark.parametrize("attempt", range(5))
def test_the_ring_holds_when_a_node_misses_the_first_message_with_the_new_key(cluster, attempt):
    """That happens to a node that is slow to load the key.  The filter knows that message only by its size,
    so one attempt may drop another."""
    def rings():
        return cluster.run("grep -c 'new membership' /var/log/cluster/corosync.log").stdout

    def change_key(command):
        for node in NODES:
            cluster.run(command, node=node)
        # Each reload takes a round of the token, and the change takes three.
        cluster.run("for round in 1 2 3 4; do corosync-cfgtool -R; done", node="node2")

    before = rings()
    # Drops one packet on each link: 160 bytes of data, 168 with the UDP header, 188 with the IP header.
    rules = "".join(f"ip saddr 10.88.{link}.3 udp dport {5404 + link} udp length 168 "
                    "quota until 189 bytes counter drop; " for link in (1, 2))
    cluster.run(f"nft 'table ip lose {{ chain in {{ type filter hook input priority 0; {rules} }}; }}'",
                node="node2")
    try:
        change_key(f"cp {KEY} /root/usual-key; printf %0128d 7 >{KEY}")
        assert cluster.run("nft list table ip lose", node="node2").stdout.count("packets 1 ") == 2
        assert rings() == before
    finally:
        cluster.run("nft delete table ip lose", node="node2")
        cluster.wait_members()
        change_key(f"cp /root/usual-key {KEY}")


def test_a_second_command_finishes_a_staged_rotation(cluster):
    staged = stage(cluster, "11")
    wait_until(lambda: "rotation of the key is not finished" in cluster.run("cluster status --short").stdout,
               "the problem", 60)
    cluster.refused("clnode copy-key node3", "a rotation is not finished")
    assert "earlier rotation" in cluster.run("cluster rotate-key").stdout
    assert settled_key(cluster) == staged


def test_one_switch_is_enough(cluster):
    """Also for a node that is down at that moment."""
    staged = stage(cluster, "22")
    cluster.run(f"{SERVICE} stop", node="node3")
    epoch = cluster.wait_members(NODES[:2])["epoch"]
    serve(cluster, "node2", op="switch")
    assert settled_key(cluster, NODES[:2]) == staged and cluster.status()["epoch"] == epoch
    cluster.run(f"{SERVICE} start", node="node3")
    cluster.wait_members()
    assert settled_key(cluster) == staged


def test_a_power_cut_after_the_first_switch(cluster):
    staged = stage(cluster, "33")
    for node in NODES[1:]:
        cluster.lab.crash(node)
    serve(cluster, "node1", op="switch")
    cluster.lab.crash("node1")
    for node in NODES:
        cluster.lab.boot(node)
    cluster.wait_members()
    for node in NODES:
        start_server(cluster.lab, node, "dropbear")
    assert settled_key(cluster) == staged


@pytest.mark.parametrize("runs", [True, False])
def test_a_node_that_was_away_is_told_and_gets_the_key(cluster, runs):
    cluster.run(f"{SERVICE} stop", node="node3")
    cluster.wait_members(NODES[:2])
    cluster.refused("cluster rotate-key", "node3 is not a member", "--force")
    assert "clnode copy-key node3" in cluster.run("cluster rotate-key --force").stdout
    if runs:
        cluster.run(f"{SERVICE} start", node="node3")
        wait_until(lambda: len(key_of(cluster, "node3").get("differs", [])) == 2, "node3 hears the others")
        wait_until(lambda: key_of(cluster, "node1")["differs"] == ["node3"], "node1 hears node3")
        said = cluster.cmd("node3", "cluster", "status", "--short").stdout
        assert "another key than node1 and node2" in said and "force-quorum" not in said
        assert "node3 has another key" in cluster.run("cluster status --short").stdout
        assert "another key" in cluster.cmd("node3", "cluster", "force-quorum", "-y").stderr
        assert "not a member" in cluster.cmd("node3", "clnode", "copy-key", "node1").stderr
        assert "running cluster" in cluster.run("clnode copy-key -F node1", REFUSED, "node3").stderr
    cluster.run("clnode copy-key node3")
    if not runs:
        cluster.run(f"{SERVICE} start", node="node3")
    cluster.wait_members()
    settled_key(cluster)
    assert key_of(cluster, "node1")["differs"] == []


def test_a_key_that_is_replaced_by_hand_ends_no_lease(cluster):
    before = cluster.status()
    cluster.run(f"cp -p {KEY} /root/kept; head -c 128 /dev/urandom >{KEY}")
    wait_until(lambda: "replaced by hand" in cluster.log("node1"), "the complaint")
    after = cluster.status()
    cluster.run(f"mv /root/kept {KEY}")
    assert (after["key"], after["epoch"]) == (before["key"], before["epoch"])


@pytest.mark.parametrize("kind, writer_kind, password", [
    (Database, Writer, "select rolpassword from pg_authid where rolname = 'parhelion'"),
    (MariaDatabase, MariaWriter, "select authentication_string from mysql.user where user = 'parhelion'"),
], ids=["postgresql", "mariadb"])
def test_a_database_gets_a_new_password(cluster, kind, writer_kind, password):
    db = kind(cluster, name=kind.__name__.lower())
    db.create()
    primary = db.settle()
    if kind is MariaDatabase:
        db.sql(primary, SCHEMA)
    old, writer = db.sql(primary, password), writer_kind(cluster.lab, "app1")
    try:
        began = writer.commit_after(time.monotonic()).ended
        cluster.run("cluster rotate-key")
        writer.commit_after(time.monotonic())
        ends = [commit.ended for commit in writer.commits if commit.ended >= began]
        print("longest pause of commits:", max(b - a for a, b in zip(ends, ends[1:])))
        assert db.settle() == primary
        until(lambda: db.sql(primary, password) != old, db.story)
        restart(cluster, next(node for node in NODES if node != primary))
        db.settle()
        db.command("switch")
        assert db.settle() != primary
        writer.commit_after(time.monotonic())
    finally:
        writer.stop()
    assert not db.lost(writer)
    cluster.run(f"clrg offline {db.name}-rg && cluster rotate-key && clrg online {db.name}-rg")
    db.settle()
    cluster.run(f"cluster database remove {db.name}")

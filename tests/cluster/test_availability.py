"""The record of availability, against what a client measures."""
import json
import time

import pytest
from database_lab import Database, until

NODES = ("node1", "node2", "node3")
ADDRESS = "10.88.0.205"
SERVER = "python3 -m http.server -d /etc/cluster 8000"
CLIENT = f"""
import socket, time
while True:
    try:
        with socket.create_connection(("{ADDRESS}", 8000), 0.2) as link:
            link.sendall(b"HEAD / HTTP/1.0\\r\\n\\r\\n")
            if link.recv(1):
                print(time.time(), flush=True)
    except OSError:
        pass
    time.sleep(0.05)
"""


def do(cluster, line):
    return cluster.lab.sh("node1", line, timeout=120)


def figures(cluster, node="node1", name="shop", since="30d"):
    reply = cluster.cmd(node, "cluster", "availability", "--json", "--since", since, name)
    return json.loads(reply.stdout)["services"][0] if reply.returncode == 0 else None


def ended_since(cluster, began, node="node1", name="shop"):
    """Waits until the service is known to serve again."""
    def look():
        found = figures(cluster, node, name)
        new = [i for i in found["interruptions"] if i["at"] + i["ms"] > began * 1000] if found else []
        return new if new and "to" in new[-1] else None
    return until(look, lambda: f"the end of an interruption: {figures(cluster, node, name)}", 90)


def wait_equal(cluster):
    def lists():
        return [(figures(cluster, node) or {}).get("interruptions") for node in NODES]
    until(lambda: (all_ := lists())[0] is not None and all_.count(all_[0]) == len(NODES), lists)


def where(cluster):
    return cluster.wait_online("shop-rg")


def other_than(node):
    return next(other for other in NODES if other != node)


def add_shop(cluster):
    do(cluster, f"cluster service add shop -n node2,node3,node1 --address {ADDRESS} --port 8000 "
                f"--run '{SERVER}' --probe http://localhost:8000/")
    until(lambda: figures(cluster), lambda: "the record of shop")


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    add_shop(cluster)
    return cluster


@pytest.fixture
def clients_lost(cluster):
    """Gives the longest time since the last call in which a client had no answer."""
    cluster.mend()
    wait_equal(cluster)
    cluster.lab.sh("client1", "rm -f /run/answers")
    client = cluster.lab.popen("client1", "sh", "-c", 'exec python3 -c "$0" >/run/answers', CLIENT)

    def answers():
        return [float(at) for at in cluster.lab.sh("client1", "cat /run/answers || :").split()]

    def lost():
        now = time.time()
        times = until(lambda: (all_ := answers())[-1] > now and all_, lambda: "an answer", 60)
        return max(b - a for a, b in zip(times, times[1:]))
    until(answers, lambda: "the first answer")
    yield lost
    client.kill()
    client.wait()


def assert_agrees(interruptions, seconds):
    assert sum(i["ms"] for i in interruptions) / 1000 == pytest.approx(seconds, abs=2), interruptions


def test_the_node_that_crashed_knows_the_interruption(cluster, clients_lost):
    victim, began = where(cluster), time.time()
    cluster.lab.crash(victim)
    [lost] = ended_since(cluster, began)
    assert (lost["cause"], lost["planned"], lost["detail"]) == ("node_failure", False, f"{victim} was lost")
    assert lost["ms"] / 1000 == pytest.approx(clients_lost(), abs=1)
    cluster.mend()
    wait_equal(cluster)
    text = cluster.cmd(victim, "cluster", "availability", check=True).stdout
    assert "a node failed" in text and f"{victim} was lost" in text
    incidents = cluster.cmd(victim, "cluster", "timeline", "--short", "--since", "7d", "-g", "shop-rg").stdout
    assert f"shop-rg was interrupted for {lost['ms'] / 1000:.3f} s ({victim} was lost)" in incidents


@pytest.mark.long
def test_a_hang_counts_from_the_last_good_probe(cluster, clients_lost):
    began = time.time()
    cluster.lab.sh(where(cluster), "pkill -STOP -f '^python3 -m http[.]server'")
    [lost] = ended_since(cluster, began)
    assert lost["cause"] == "service_failure"
    assert clients_lost() > 3
    assert_agrees([lost], clients_lost())
    incidents = json.loads(do(cluster, f"cluster timeline --json --at @{lost['at']}"))["incidents"]
    gap = [gap for incident in incidents for gap in incident["interruptions"]][-1]
    assert (gap["at"], gap["phases"][0]["name"], gap.get("bound")) == (lost["at"], "detection", None)


@pytest.mark.long
def test_a_pause_counts_only_on_the_node_that_serves(cluster, clients_lost):
    do(cluster, "cluster set -p max_patience=5000 -p machines_pause=yes")
    server = where(cluster)
    session = cluster.lab.popen("client1", "bash", "-c", f"exec 3<>/dev/tcp/{ADDRESS}/8000; sleep 60")
    until(lambda: all(node["patience"]["ms"] >= 4000 for node in cluster.status()["nodes"]),
          lambda: "the patience for a session")
    session.kill()
    began = time.time()
    for node in (other_than(server), server):
        cluster.lab.freeze(node)
        time.sleep(2.2)     # more than seven heartbeats, which take 1.7 s in a lab
        cluster.lab.thaw(node)
        until(lambda: f"{node} was silent" in do(cluster, "cluster timeline --since 5"), lambda: "the pause")
    [lost] = ended_since(cluster, began)
    assert lost["cause"] == "node_pause"
    assert lost["ms"] / 1000 == pytest.approx(clients_lost(), abs=0.6)


@pytest.mark.long
def test_a_node_without_the_interconnect_serves_until_it_parks(cluster, clients_lost):
    server, began = where(cluster), time.time()
    for link in ("priv0", "priv1"):
        cluster.lab.cut(server, link, silent=True)
    [lost] = ended_since(cluster, began, other_than(server))
    cluster.mend(timeout=60)
    until(lambda: ended_since(cluster, began)[0]["ms"] < lost["ms"] - 1000, lambda: "the correction", 20)
    wait_equal(cluster)
    assert ended_since(cluster, began)[0]["ms"] / 1000 == pytest.approx(clients_lost(), abs=0.7)


@pytest.mark.long
def test_a_node_that_is_back_before_the_next_ring_counts_from_its_last_beat(cluster, clients_lost):
    victim, began = where(cluster), time.time()
    cluster.lab.crash(victim)
    crashed = time.time()
    cluster.lab.boot(victim)
    [lost] = ended_since(cluster, began, other_than(victim))
    assert lost["cause"] == "node_failure" and began - 1 < lost["at"] / 1000 < crashed


@pytest.mark.long
def test_a_survivor_without_quorum_does_not_serve_while_it_is_parked(cluster, clients_lost):
    server, began = where(cluster), time.time()
    others = [node for node in NODES if node != server]
    for node in others:
        cluster.lab.crash(node)
    time.sleep(3)       # longer than the lease
    for node in others:
        cluster.lab.boot(node)
    [lost] = ended_since(cluster, began, server)
    assert (lost["cause"], lost["to"]) == ("cluster_down", server)
    assert lost["ms"] / 1000 == pytest.approx(clients_lost(), abs=1)
    wait_equal(cluster)


@pytest.mark.long
def test_planned_interruptions(cluster, clients_lost):
    began = time.time()
    do(cluster, f"clrg switch -n {other_than(where(cluster))} shop-rg")
    do(cluster, "cluster service stop shop")
    until(lambda: figures(cluster)["interruptions"][-1]["ongoing"], lambda: "the stop")
    do(cluster, "cluster service start shop")
    until(lambda: len(ended_since(cluster, began)) == 2, lambda: ended_since(cluster, began))
    assert [(i["cause"], i["planned"]) for i in ended_since(cluster, began)] == [("planned", True),
                                                                                 ("stopped", True)]


@pytest.mark.long
def test_a_power_cut_of_all_nodes(cluster, clients_lost):
    began = time.time()
    for node in NODES:
        cluster.lab.crash(node)
    time.sleep(5)
    for node in NODES:
        cluster.lab.boot(node)
    cluster.wait_members()
    lost = ended_since(cluster, began)
    assert [i["cause"] for i in lost] == ["cluster_down"]
    assert_agrees(lost, clients_lost())
    wait_equal(cluster)


@pytest.mark.long
def test_a_shutdown_is_planned(cluster, clients_lost):
    began = time.time()
    cluster.cmd("node1", "cluster", "shutdown", "-y", "-g", "0")
    until(lambda: all(cluster.lab.status(node).state != "up" for node in NODES), lambda: "the shutdown", 60)
    for node in NODES:
        cluster.lab.boot(node)
    cluster.wait_members()
    lost = ended_since(cluster, began)
    assert [i["planned"] for i in lost] == [True]
    assert_agrees(lost, clients_lost())


@pytest.mark.long
def test_a_damaged_copy_is_replaced_and_a_lone_node_does_not_guess(cluster, clients_lost):
    do(cluster, "cluster service restart shop")
    cluster.lab.crash("node3")
    cluster.lab.disk_path("node3", "/var/cluster/availability").write_text("junk\n")
    cluster.mend()
    wait_equal(cluster)
    assert "availability cannot be used" in cluster.log("node3")
    until(lambda: "\tshop\t" in cluster.lab.sh("node3", "cat /var/cluster/availability"),
          lambda: "the new file")
    unknown = figures(cluster, "node3")["unknown_ms"]
    cluster.lab.crash("node3")
    cluster.lab.boot("node3")
    cluster.lab.cut("node3")
    try:
        until(lambda: (figures(cluster, "node3") or {}).get("unknown_ms", 0) > unknown + 3000,
              lambda: figures(cluster, "node3"))
    finally:
        cluster.lab.heal("node3")
    cluster.mend(timeout=60)
    until(lambda: figures(cluster, "node3")["unknown_ms"] == unknown, lambda: figures(cluster, "node3"))


@pytest.mark.long
def test_a_scalable_service_serves_while_one_instance_does(cluster):
    cluster.mend()
    do(cluster, "cluster service add pool --scalable --address 10.88.0.206 --port 8001 "
                f"--run '{SERVER.replace('8000', '8001')}'")
    until(lambda: figures(cluster, name="pool"), lambda: "the record of pool")
    host = cluster.wait_online("pool-sa-rg")
    do(cluster, f"clrg offline -n {host} pool-rg")
    began = time.time()
    do(cluster, "cluster service stop pool")
    until(lambda: figures(cluster, name="pool")["interruptions"], lambda: "an interruption")
    [lost] = figures(cluster, name="pool")["interruptions"]
    assert lost["planned"] and lost["at"] > began * 1000
    do(cluster, "cluster service remove pool")
    until(lambda: "pool" not in do(cluster, "cluster availability"), lambda: "the removal")
    assert not figures(cluster, name="pool")["interruptions"][-1]["ongoing"]


@pytest.mark.long
def test_a_job_has_no_availability_and_its_good_runs_are_no_incidents(cluster):
    cluster.mend()
    do(cluster, "cluster job add tick --schedule '* * * * *' --run true")
    time.sleep(3)       # the end of the incident of its creation
    began = time.time()

    def later(option=""):
        incidents = json.loads(do(cluster, f"cluster timeline --json -g tick-rg {option}"))
        return [i for i in incidents["incidents"] if i["at"] > began * 1000]
    until(lambda: "done: job_end" in str(later()), lambda: "a run", 130)
    assert later("--short") == []
    assert "tick" not in do(cluster, "cluster availability")


@pytest.mark.long
def test_refusals(cluster):
    assert "no service of that name" in cluster.cmd("node1", "cluster", "availability", "nothing").stderr
    assert "--since takes" in cluster.cmd("node1", "cluster", "availability", "--since", "3w").stderr


@pytest.mark.long
def test_a_database_counts_by_its_primary(cluster):
    cluster.mend()
    db = Database(cluster)
    db.create()
    primary = db.settle()
    until(lambda: figures(cluster, name="db"), lambda: "the record of db")
    cluster.lab.sh(other_than(primary), "pkill -KILL -x postgres")
    db.settle()
    assert figures(cluster, name="db")["interruptions"] == []
    began = time.time()
    cluster.lab.sh(primary, "pkill -STOP -x postgres")
    [lost] = ended_since(cluster, began, name="db")
    assert lost["cause"] == "service_failure" and began - 3 < lost["at"] / 1000 < began + 0.5
    assert "db-instances" not in do(cluster, "cluster availability")

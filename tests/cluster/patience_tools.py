"""For the tests of patience.  Their labs wait so long that only evidence ends a wait within a test."""
import contextlib
import time

from conftest import do

PATIENCE_MS, HEARTBEAT_MS = 60000, 120000
SOON_S = 30


def be_patient(cluster, machines_pause):
    do(cluster, f"cluster set -p max_patience={PATIENCE_MS} -p machines_pause={machines_pause}")


def node_of(status, name):
    return next(node for node in status["nodes"] if node["name"] == name)


def lives(cluster):
    return {node["name"]: node["incarnation"] for node in cluster.status()["nodes"]}


def await_wait(cluster, witness):
    return cluster.wait_for(lambda s: s["patience"]["waits"], witness, SOON_S, "that the members wait")


def await_pauses(cluster, node, count):
    for each in cluster.nodes():
        cluster.wait_members(node=each)
        cluster.wait_for(lambda s: node_of(s, node).get("pauses", {}).get("count", 0) >= count, each,
                         why=f"pause {count}")


@contextlib.contextmanager
def paused(cluster, node, how="freeze"):
    count = node_of(cluster.status(), node)["pauses"]["count"]
    cluster.lab.freeze(node) if how == "freeze" else cluster.lab.cut(node, silent=True)
    try:
        yield
    finally:
        cluster.lab.thaw(node) if how == "freeze" else cluster.lab.heal()
    await_pauses(cluster, node, count + 1)


def outlast_the_lease(cluster, witness):
    time.sleep(await_wait(cluster, witness)["takeover_time_ms"] / 1000)

"""Nodes of 4e63efa send no reports of the beats that they hear, and drop those of the others."""
from test_rolling import OLD

STAYS_OUT = "stays out of the cluster"


def test_new_nodes_choose_beside_an_old_one(start):
    cluster = start(OLD, 4)
    for node in ("node1", "node2", "node3"):
        cluster.power_off(node)
        cluster.boot(node, "new")
        cluster.wait_members(node=node)
    cluster.wait_for(lambda s: [n.get("watchdog_s") for n in s["nodes"]] == [0, 0, 0, None], "node3",
                     why="the reports of the new nodes")
    assert not any(STAYS_OUT in cluster.log(node) for node in cluster.nodes())

    staying = cluster.incarnations("node3")
    del staying["node2"]
    cluster.lab.cut("node1", "priv0")
    cluster.lab.cut("node2", "priv1")
    cluster.wait_for(lambda s: cluster.node_of(s, "node2")["state"] == "DOWN", "node4", why="the decision")
    assert cluster.incarnations("node4") == staying
    assert "node2 cannot reach node1" in cluster.log("node3")

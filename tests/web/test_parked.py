"""The page of a parked node."""
from harbour import do

NODES = 3
LAB_VARIABLES = {"LAB_TAKEOVER_TIME": "2000", "LAB_HEARTBEAT_TIMEOUT": "120000"}


def test_it_goes_grey_offers_no_action_and_leads_to_a_member(cluster, page, inspect):
    do(cluster, "clresourcegroup create -n node1,node2,node3 app-rg")
    do(cluster, "clresourcegroup online -M app-rg")
    page.go("groups/app-rg")
    page.click("Move to node3")
    page.see("Run it", "dialog")
    cluster.lab.partition("node1|node2,node3")
    cluster.wait_online("app-rg", "node2", node="node2")

    page.see("This node is parked", "[role=alert]")
    page.see("does not know the present state", "dialog")
    assert "Run it" not in page.text("dialog")
    page.click("Cancel", "dialog")
    page.see("app-rg ran on node1", "h1")
    page.see("Go to node2, a member", "[role=alert]")
    assert "Not live" in page.text("header") and "Live from" not in page.text()
    for view in "groups/app-rg", "storage", "configuration", "nodes", "overview":
        page.go(view)
        page.see("The last known state")
        page.settle()
        assert page.texts("main button[aria-haspopup=dialog]") == [], view
        if view in ("nodes", "overview"):
            inspect(f"parked-{view}")
    page.see("This node is parked", "main")
    assert "priv0 to node1 and node3 lost" not in page.text("main")  # it cannot know that of node2

    page.click("Go to node2, a member")
    page.see("Live from node2")
    page.see("node1 is down")

"""Eight nodes do not fit into one row."""
import pytest
from harbour import do

pytestmark = pytest.mark.long

NODES = 8
LAB_VARIABLES = {"LAB_TAKEOVER_TIME": "2000"}      # all nodes and the browser share the processors


def test_eight_nodes(cluster, page, inspect):
    for i, node in enumerate([1] * 7 + [2, 3, 3, 5, 6, 8]):
        do(cluster, f"clresourcegroup create -n node{node},node4 app{i}-rg")
    do(cluster, "clresourcegroup online -M +")
    cluster.lab.cut("node6", "priv0")
    page.see("node6 has lost link 1", "h1")
    page.see("If node8 dies: node4")
    assert len(page.texts(".lane")) == 8
    inspect("eight-nodes")
    page.click("Evacuate", ".lane:last-child")
    page.confirm("app12-rg goes online on node4")
    page.card("app12-rg", "node4")


def test_one_problem_for_many_groups(cluster, page):
    groups = [f"only{i}-rg" for i in range(5)]
    do(cluster, "clresourcegroup create -n node7", *groups)
    do(cluster, "clresourcegroup online -M", *groups)
    cluster.lab.crash("node7")
    page.see("are down", "h1")
    for group in groups:
        page.card(group, "", "down")


def test_many_groups_are_found_and_keep_the_page_short(cluster, page, inspect):
    groups = [f"many{i}-rg" for i in range(100)]
    page.driver.get("about:blank")      # its forecasts would take the processors from the eight nodes
    for words in "create -n node2,node3", "online -M":
        cluster.cmd("node1", "clresourcegroup", *words.split(), *groups, check=True, timeout=200)
    page.visit("admin")
    page.see("89 more", ".lane")
    page.see("If node2 dies: node3", "[data-group=many0-rg]")
    assert len(page.texts(".card[data-node=node2]")) == 12
    inspect("many-groups")
    page.type("[type=search]", "MANY77")
    page.card("many77-rg", "node2")
    assert len(page.texts(".card")) == 1
    page.go("overview")
    page.click("89 more")
    page.see("101 of", "[role=search]")

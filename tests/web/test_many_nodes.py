"""Eight nodes do not fit into one row."""
import pytest
from harbour import do

pytestmark = pytest.mark.long

NODES = 8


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

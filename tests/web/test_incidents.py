"""The timeline after the death of a node with many groups."""
import pytest
from harbour import do

pytestmark = pytest.mark.long

NODES = 3


def test_one_death_is_one_entry(cluster, page, inspect):
    groups = [f"app{i}-rg" for i in range(10)]
    do(cluster, "clresourcegroup create -n node2,node3", *groups)
    do(cluster, "clresourcegroup online -M", *groups)
    cluster.lab.crash("node2")
    for group in groups:
        cluster.wait_online(group, "node3")
    page.click("went to node3")
    page.see("node2 died. node3 took over.")
    page.wait(lambda: page.texts(".same-cause td:last-child") == ["node3"] * 10, "all groups on node3")
    assert len(page.texts(".menu a")) == 1
    page.see("10 groups", ".menu a")
    inspect("timeline-many")
    other = page.texts(".same-cause a")[-1]
    page.click(other, ".same-cause")
    page.see(other, "h1")
    page.see("node2 died", ".menu a[aria-current=true]")

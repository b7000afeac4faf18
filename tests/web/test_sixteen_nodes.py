"""The largest cluster that is tested fits the page."""
import pytest
from harbour import do

pytestmark = pytest.mark.long

NODES = 16
LAB_VARIABLES = {"LAB_TAKEOVER_TIME": "4000"}      # all nodes and the browser share the processors


def test_sixteen_nodes(cluster, page, inspect):
    do(cluster, "clresourcegroup create -n node16,node1 last-rg")
    do(cluster, "clresourcegroup online -M last-rg")
    page.card("last-rg", "node16")
    assert len(page.texts(".lane")) == 16
    inspect("sixteen-nodes")
    page.go("nodes")
    page.see("All 16 nodes are members", "h1")
    inspect("sixteen-machines")

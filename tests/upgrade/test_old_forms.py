"""The last release has left old forms in the tables of upgraded clusters.  Both releases work with them."""
import os

import migrated
import pytest
import rich
import stored
from mixed_cluster import MixedCluster
from published import LAST, NEXT_LEVEL

from clusterlab_lib import Lab

RECORDS = sorted(stored.HERE.glob(f"{LAST.commit}/upgraded/from-*"))


@pytest.fixture
def cluster(stages):
    cluster = MixedCluster(Lab(f"upgrade-{os.getpid()}"), stages, LAST.commit)
    yield cluster
    cluster.lab.down()


@pytest.mark.parametrize("record", RECORDS, ids=lambda record: record.name)
def test_node_by_node_and_back(cluster, record):
    def install(node, commit):
        # A node that has just joined has no keys on the quorum devices yet.
        cluster.wait_for(lambda s: not cluster.node_of(s, node)["needed_for_quorum"], node, why="the keys")
        cluster.power_off(node)
        cluster.boot(node, commit)
        stored.start(cluster, [node])
        cluster.wait_members(node=node)
        members = cluster.incarnations(node)
        for other in cluster.nodes():
            cluster.wait_online("web-rg", node=other)
            cluster.do(other, f"clrg set -p RG_description={commit}-{other} idle-rg")
            cluster.do(other, f"clrg switch -n {other} web-rg")
        assert cluster.incarnations(node) == members

    stored.boot_rich(cluster, record)
    was = rich.tables(cluster.lab)
    unchanged = [name for name in was if name.startswith("rgm_r") and name != "rgm_rg_idle-rg"]
    for node, commit in [("node2", "new"), ("node1", "new"), ("node2", LAST.commit), ("node2", "new")]:
        install(node, commit)
        migrated.check(was, rich.tables(cluster.lab), unchanged)
    assert cluster.level() == LAST.level
    members = cluster.incarnations("node1")
    cluster.do("node2", "scversions -c")
    cluster.do("node1", "clrg switch -n node1 web-rg")
    assert cluster.level() == NEXT_LEVEL and cluster.incarnations("node1") == members

"""All forecasts agree while only the primary has the last commits."""
import pytest
from database_lab import Database, until

from conftest import do

pytestmark = pytest.mark.long
CUT = ("nft 'add table inet t; add chain inet t o { type filter hook output priority 0; };"
       "add rule inet t o tcp dport 5432 reject with tcp reset'")


def test_the_only_complete_copy_must_not_be_stopped(make_cluster):
    cluster = make_cluster(nodes=3)
    db = Database(cluster)
    db.create()
    primary = db.settle()
    until(lambda: cluster.cmd(primary, "clnode", "check-stop").returncode == 0, db.story)
    for node in set(cluster.nodes()) - {primary}:
        cluster.lab.sh(node, CUT)
    db.sql(primary, "create table alone ()")
    until(lambda: "would wait for it" in db.story(), db.story)
    assert "No other node can take db-rg" in do(cluster, f"clnode check-stop {primary}", 9)
    assert "db-rg: online on no node" in do(cluster, f"cluster simulate --crash {primary}")
    assert "db-rg: online on no node" in do(cluster, f"cluster simulate --leave {primary}")

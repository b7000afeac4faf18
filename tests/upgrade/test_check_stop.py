"""clnode check-stop holds up an upgrade that would stop the only working copy of a database."""
import json

from database_lab import Database, until

BLOCK = ("nft 'add table inet t; add chain inet t c { type filter hook input priority 0; };"
         "add rule inet t c iif != lo tcp dport 5432 reject with tcp reset'")


def test_a_primary_without_a_working_replica_must_not_stop(start):
    cluster = start("new", 3)
    db = Database(cluster)
    db.create()
    assert db.settle() == "node1"
    cluster.do("node2", "clnode check-stop node1")
    cluster.lab.sh("node1", BLOCK)
    db.sql("node1", "select pg_terminate_backend(pid) from pg_stat_replication")
    until(lambda: db.values("node2")["role"] == db.values("node3")["role"] == "waiting", db.story)
    assert json.loads(cluster.do("node2", "clnode check-stop --json node1", 9))["stranded"] == ["db-rg"]
    cluster.do("node2", "clnode check-stop node3")

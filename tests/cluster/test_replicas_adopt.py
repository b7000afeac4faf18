"""Two nodes with a quorum device adopt the database that Debian has made."""
import time

import pytest
from database_lab import NO_DEBIAN_SERVER, SCHEMA, Database, Writer

pytestmark = pytest.mark.long
DATA = "/var/lib/postgresql/15/adopted"


def test_adopt_fail_over_remove_and_create_again(make_cluster):
    cluster = make_cluster(nodes=2)
    lab, db = cluster.lab, Database(cluster)
    lab.disk_add("q", "16M")
    lab.sh("node1", "clquorum add -p path=/shared/q q")
    for node in cluster.nodes():
        lab.sh(node, NO_DEBIAN_SERVER)
    lab.sh("node2", "pg_createcluster 15 adopted -p 5432 -o work_mem=7MB --start")
    lab.sh("node2", "echo 'host all all samenet scram-sha-256' >>/etc/postgresql/15/adopted/pg_hba.conf")
    db.sql("node2", f"{SCHEMA}; insert into rows values (7)")
    adopt = ("create", "--address", "app1", "--adopt", "node2", "--data-dir", DATA)
    assert "pg_ctlcluster 15 adopted stop" in db.command(*adopt, check=False).stderr
    lab.sh("node2", f"pg_ctlcluster 15 adopted stop; {NO_DEBIAN_SERVER}")
    assert "is not empty" in db.command(*adopt[:3], *adopt[5:], check=False).stderr
    assert "Only its own pg_hba.conf" in db.command(*adopt).stdout
    assert db.values("node2")["protected"] == "yes"
    assert db.settle() == "node2"
    assert db.sql("node1", "select n, current_setting('work_mem') from rows") == "7|7MB"

    writer = Writer(lab, "app1", retry_ms=100, pause_ms=10)
    for node in "node2", "node1":
        timeline = writer.commit_after(time.monotonic()).timeline
        lab.crash(node)
        writer.commit_after(time.monotonic(), timeline)
        cluster.mend()
        assert db.settle() != node
    writer.stop()

    db.command("set", "-s", "app.text=it's; so", "-p", "Clients=192.0.2.0/24", "-p", "Durability=ALWAYS",
               "-p", "Max_loss=3")
    said = db.command("remove").stdout
    assert "the last primary was node2" in said and cluster.cmd("node1", "clrg", "list").stdout == ""
    again = ("sh", "-c", f"PATH=/usr/cluster/bin:$PATH; {said.splitlines()[-1]}")
    assert "so that it can get a copy" in cluster.cmd("node1", *again).stderr
    lab.sh("node1", f"mv {DATA} {DATA}.old")
    cluster.cmd("node1", *again, check=True, timeout=120)
    assert db.settle() == "node2" and db.status()["durability"] == "ALWAYS"
    assert db.sql("node1", "show app.text") == "it's; so"
    assert db.sql("node1", "select count(*) from pg_hba_file_rules where address = '192.0.2.0'") == "1"
    assert db.lost(writer) == set()
    assert "3" in cluster.cmd("node1", "clrs", "show", "-p", "Max_loss", "db").stdout.split()

    cluster.cmd("node1", "clrs", "delete", "-F", "db-primary", check=True)  # as far as a failed removal gets
    db.command("remove")
    assert cluster.cmd("node1", "clrg", "list").stdout == ""

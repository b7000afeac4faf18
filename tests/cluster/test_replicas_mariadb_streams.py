"""A consumer of the binary log of a replicated MariaDB."""
import re
import time

import pytest
from mariadb_lab import SCHEMA, MariaDatabase, MariaWriter

pytestmark = pytest.mark.long


def read_after(db, position):
    """The rows after that position, and the position after them."""
    text = db.lab.exec("client1", "mariadb-binlog", "--read-from-remote-server", "--to-last-log", "--verbose",
                       "--base64-output=decode-rows", "-h", db.address, "-u", "writer", "--password=secret",
                       "--skip-gtid-strict-mode", f"--start-position={','.join(position.values())}",
                       db.sql(db.settle(), "show binary logs").split()[0]).stdout
    gtids = re.findall(r"\tGTID ((\d+)-\d+-\d+)", text)
    rows = re.findall(r"### INSERT INTO `shop`.`numbers`\n### SET\n###   @1=(\d+)", text)
    return list(map(int, rows)), position | {domain: gtid for gtid, domain in gtids}


def test_a_consumer_goes_on_from_its_gtid(make_cluster):
    db = MariaDatabase(make_cluster(nodes=3))
    db.create()
    db.sql(db.settle(), f"{SCHEMA}; grant replication slave, binlog monitor on *.* to writer")
    refused = db.command("slots", check=False)
    assert refused.returncode == 9 and "keeps its place as a GTID" in refused.stderr
    gtids = db.sql(db.settle(), "select @@gtid_binlog_pos").split(",")
    position = {gtid.split("-")[0]: gtid for gtid in gtids}
    writer, seen = MariaWriter(db.lab, db.address), []
    for _ in range(2):
        timeline = writer.commit_after(time.monotonic()).timeline
        rows, position = read_after(db, position)
        assert rows
        seen += rows
        db.command("switch")
        writer.commit_after(time.monotonic(), timeline)
    writer.stop()
    db.settle()
    seen += read_after(db, position)[0]
    assert sorted(seen) == sorted(map(int, db.sql(db.settle(), "select n from shop.numbers").split()))

"""A PostgreSQL that Debian has made moves into a cluster, and from there into a second one."""
import time

import pytest
from clusterlab_lib import Lab
from conftest import BUILD
from database_lab import HOST_VERSION, NO_DEBIAN_SERVER, SCHEMA, Writer, until
from peer_lab import PeerDatabase, start_sides
from pooler_lab import Session

EAST, WEST = ["node1", "node2"], ["node3", "node4"]
ETC = f"/etc/postgresql/{HOST_VERSION}/old"
OLD_SERVER = f"""set -e
    pg_createcluster {HOST_VERSION} old -p 5432 --start-conf manual -o 'listen_addresses=*' \\
        -o shared_buffers=32MB -o work_mem=7MB -- --no-sync --wal-segsize=1
    echo 'host all writer samenet scram-sha-256' >>{ETC}/pg_hba.conf
    pg_ctlcluster {HOST_VERSION} old start"""
KEPT = "select current_setting('work_mem'), min(n) from rows"


@pytest.fixture(scope="module")
def sides(lab_name):
    lab = Lab(lab_name)
    try:
        clusters = start_sides(lab, str(BUILD / "stage"), [EAST, WEST], nodes=4)
        for node in EAST[0], WEST[0]:
            lab.disk_add(f"q{node}", "1M")
            lab.sh(node, f"clquorum add -p path=/shared/q{node} q")
        yield [PeerDatabase(cluster, address=None) for cluster in clusters]
    finally:
        lab.down()


@pytest.fixture(scope="module")
def adopted(sides):
    db = sides[0]
    for node in EAST:
        db.lab.sh(node, NO_DEBIAN_SERVER)
    db.lab.sh("node2", OLD_SERVER)
    db.sql("node2", f"{SCHEMA}; insert into rows values (7)")
    db.lab.sh("node2", f"pg_ctlcluster {HOST_VERSION} old stop")
    db.command("create", "--adopt", "node2", "--data-dir", f"/var/lib/postgresql/{HOST_VERSION}/old")
    return db


def test_an_adopted_database_keeps_its_rows_and_settings(adopted):
    assert adopted.settle() == "node2"
    assert [adopted.sql(node, KEPT) for node in EAST] == ["7MB|7"] * 2


def test_a_session_of_the_pooler_survives_a_switch(adopted):
    adopted.command("set", "--pooler", "app2")
    with Session(adopted) as session:
        assert session.primary() == adopted.settle() == "node2"
        assert session.ask("set work_mem = 64; show work_mem") == "7MB"        # no state stays
        adopted.command("switch")
        assert session.primary() == adopted.settle() == "node1"
    adopted.command("set", "--no-pooler")


def test_a_renewed_certificate_is_loaded(adopted):
    def issue(days):
        for node in EAST:
            adopted.lab.sh(node, "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "
                                 f"-days {days} -subj /CN=db -keyout /etc/db.key -out /etc/db.crt && "
                                 "chown postgres /etc/db.key")

    def days_left():
        ends = (int(adopted.values(node).get("certificate_until", 0)) for node in EAST)
        return {round((end - time.time()) / 86400) for end in ends}
    issue(10)
    adopted.command("set", "-sssl=on", "-sssl_cert_file=/etc/db.crt", "-sssl_key_file=/etc/db.key")
    until(lambda: days_left() == {10}, adopted.story)
    issue(90)
    until(lambda: days_left() == {90}, adopted.story)


def test_a_handover_to_a_follower_loses_no_commit(sides, adopted):
    east, west = sides
    east.admit_peer()
    west.create_follower(east.address)
    assert 7 in west.rows(west.settle_following())
    writer = Writer(east.lab, ",".join(EAST + WEST), retry_ms=300, pause_ms=50)
    try:
        timeline = writer.commit_after(time.monotonic()).timeline
        east.command("handover", "--peer", west.address)
        writer.commit_after(time.monotonic(), timeline)
        east.settle_following()
        east.await_rows(writer)
    finally:
        writer.stop()
    assert west.lost(writer) == set()

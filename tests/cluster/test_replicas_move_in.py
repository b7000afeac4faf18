"""A database that follows a PostgreSQL without Parhelion.  The cluster is node4 to node6."""
import sys
import time

import pytest
from clusterlab_lib import Lab
from conftest import BUILD, SOURCE
from database_lab import SCHEMA, Writer, until
from peer_lab import PeerDatabase, start_sides

sys.path.insert(0, str(SOURCE / "bench"))
from replicas_peers import AS_POSTGRES, BIN, Patroni  # noqa: E402

pytestmark = [pytest.mark.long, pytest.mark.timeout(450)]
OLD = ["node1", "node2", "node3"]
PASSWORD = "secret"
CERTIFICATE = ("install -d -o postgres /etc/old; cd /etc/old; openssl req -x509 -newkey rsa:2048 -nodes"
               " -subj /CN=old -keyout key -out crt 2>/dev/null; chown postgres key; chmod 600 key")


class EncryptedPatroni(Patroni):
    def configuration(self, node):
        self.lab.sh(node, CERTIFICATE)
        settings = super().configuration(node)
        settings["postgresql"]["parameters"] = {
            "ssl": "on", "ssl_cert_file": "/etc/old/crt", "ssl_key_file": "/etc/old/key",
            "archive_mode": "on", "archive_command": "touch /var/lib/postgresql/archived"}
        return settings


@pytest.fixture
def db(lab_name):
    lab = Lab(lab_name)
    try:
        side, = start_sides(lab, str(BUILD / "stage"), [["node4", "node5", "node6"]], 2000, nodes=6)
        yield PeerDatabase(side)
    finally:
        lab.down()


def refusal(db, hosts, *options, password=PASSWORD):
    done = db.create_follower(hosts, "--peer-user", "replicator", *options, password=password, check=False)
    assert done.returncode and not db.status(), done.stdout
    return done.stderr


def health(db, node, path):
    return db.lab.sh("client1", f"curl -so /dev/null -w %{{http_code}} http://{node}:8008/{path}")


def test_a_move_from_patroni_loses_nothing(db):
    lab, hosts = db.lab, ",".join(OLD)
    patroni = EncryptedPatroni(lab, OLD)
    writer = Writer(lab, f"{hosts},{db.address}", retry_ms=100, pause_ms=10)
    assert "password authentication failed" in refusal(db, hosts, password="wrong")
    assert "cannot read Peer_ca_file" in refusal(db, hosts, "-p", "Peer_ca_file=/etc/old/crt")
    db.create_follower(hosts, "--peer-user", "replicator", "--health-port", "8008", password=PASSWORD)
    leader = db.settle_following()
    db.await_rows(writer)
    until(lambda: health(db, leader, "standby-leader") == "200", db.story)
    assert health(db, leader, "primary") == "503"

    before = patroni.settle()
    patroni.switch()
    primary = until(lambda: (node := patroni.settle()) != before and node, db.story)
    until(lambda: db.values(leader).get("upstream") == primary, db.story)
    lab.crash(leader)
    db.settle_following([node for node in db.cluster.nodes() if node != leader])
    lab.boot(leader)
    db.settle_following()
    assert "To lose nothing, shut it down first" in db.command("promote", "--dry-run").stdout

    for node in sorted(OLD, key=lambda node: node == primary):
        lab.exec(node, "pkill", "-u", "postgres", "-f", "/usr/bin/patroni")
        until(lambda: lab.exec(node, "pgrep", "-x", "postgres", check=False).returncode, lambda: "its end")
    last = writer.commits[-1]
    assert "The log ends with a clean shutdown" in db.command("promote", "-y").stdout
    writer.commit_after(last.ended, last.timeline)
    primary = db.settle()
    assert health(db, primary, "primary") == "200"
    assert db.sql(primary, "show archive_mode") == "off", "it must not write into the archive of Patroni"
    lab.crash(primary)
    db.settle([node for node in db.cluster.nodes() if node != primary])
    writer.commit_after(time.monotonic())
    writer.stop()
    assert db.lost(writer) == set()


def test_a_timeline_that_the_peer_uses_twice_is_noticed(db):
    """Two copies are promoted at the same position, so even their histories are equal."""
    def run(script):
        return db.lab.exec("node1", *AS_POSTGRES, f"PATH={BIN}:/usr/bin", "sh", "-ec",
                           f"cd /var/lib/postgresql; {script}").stdout

    def promote(name, port, rows):
        run(f"touch {name}/standby.signal; pg_ctl -sD {name} -l {name}/log -o '-p {port}' start;"
            f"pg_ctl -sD {name} promote;"
            f"psql -p {port} -qc 'insert into rows select generate_series({rows})'")
        return run(f"cat {name}/pg_wal/00000002.history")

    db.lab.sh("node1", "install -d -o postgres /run/postgresql")
    run("initdb -N one >/dev/null; echo \"listen_addresses = '*'\" >>one/postgresql.conf;"
        "echo 'wal_keep_size = 1GB' >>one/postgresql.conf;"
        "echo 'host all,replication all samenet scram-sha-256' >>one/pg_hba.conf;"
        "pg_ctl -sD one -l one/log start;"
        f"psql -qc \"{SCHEMA}; create role replicator login replication password 'a:b\\\\c'\";"
        "pg_ctl -sD one stop; cp -a one two")
    history = promote("one", 5433, "1, 10")
    hosts = "node1:5433,node1:5434"
    assert "does not support SSL" in refusal(db, hosts, password="a:b\\c")
    db.create_follower(hosts, "--peer-user", "replicator", "-p", "Peer_encryption=FALSE", password="a:b\\c")
    leader = db.settle_following()
    assert db.rows(leader) == set(range(1, 11)) and "without encryption" in db.story()
    run("pg_ctl -sD one -m immediate stop; echo \"listen_addresses = ''\" >>two/postgresql.auto.conf")
    until(lambda: db.forecast()["code"] == "sick", db.story)
    assert promote("two", 5434, "101, 300000") == history
    run(": >two/postgresql.auto.conf; pg_ctl -sD two -l two/log restart")
    until(lambda: db.values(leader).get("upstream") == "node1:5434", db.story)
    db.lab.sh(leader, f"ls {db.data_dir}.diverged/*Z/README")
    count = (*AS_POSTGRES, "psql", "-XAtc", "select min(n), count(*) from rows")
    for node in db.cluster.nodes():
        until(lambda: db.lab.exec(node, *count, check=False).stdout == "101|299900\n", db.story)
    db.settle_following()

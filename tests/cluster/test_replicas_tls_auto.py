"""Replication_tls=AUTO, as the upgrade commit brings it: by a new default in the declaration of the type.
The tests of a class run in order."""
import json
import time

import pytest
from database_lab import Database, Writer, until
from mariadb_lab import ADD_USER, SCHEMA, MariaDatabase, MariaWriter

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]
SEND = """import socket, sys
daemon = socket.socket(socket.AF_UNIX)
daemon.connect("/run/cluster/clusterd.sock")
daemon.sendall(sys.stdin.buffer.read() + bytes(1))
print(daemon.recv(65536)[:-1].decode())
"""
RTREG = "/usr/cluster/lib/rgm/rtreg"


@pytest.fixture(scope="class")
def db(request, make_cluster):
    """A type from another directory is not refreshed by itself.  With ssl=off, create sets no value."""
    db = request.cls.kind(make_cluster(nodes=3, takeover_ms=2000))
    request.addfinalizer(db.lab.down)
    for node in db.cluster.nodes():
        db.lab.sh(node, ADD_USER)
    name = f"PARHELION.{request.cls.engine}_replica"
    db.lab.sh("node1", f"cp {RTREG}/{name} /shared/type; clrt register -f /shared/type {name}")
    db.create("-s", "ssl=off")
    db.sql(db.settle(), request.cls.schema)
    return db


def send_request(db, **request):
    call = {"method": "org.parhelion.Cluster.Request", "parameters": {"request": request}}
    reply = json.loads(db.lab.exec("node1", "/usr/bin/python3", "-c", SEND, input=json.dumps(call)).stdout)
    assert "error" not in reply and not reply["parameters"].get("code"), reply


def declare_default(db, value):
    rtr = db.lab.sh("node1", "cat /shared/type").replace("REQUIRED, AUTO }; DEFAULT = AUTO",
                                                         f"REQUIRED, AUTO }}; DEFAULT = {value}")
    send_request(db, op="type_refresh", rtr=rtr)


def setting(db):
    return db.lab.sh("node1", "scha_resource_get -O EXTENSION -R db Replication_tls").split()[-1]


def replicas(db):
    return sorted(set(db.cluster.nodes()) - {db.settle()})


def await_tls(db, state):
    for node in db.cluster.nodes():
        until(lambda: db.values(node).get("tls") == state, db.story)


class Engine:
    def test_a_setting_that_rules_it_out_stays_in_force(self, db):
        assert setting(db) == "AUTO"
        assert all("tls" not in db.values(node) for node in db.cluster.nodes())
        assert "does not require TLS" in db.story()

    def test_the_new_default_turns_it_on_while_clients_commit(self, db):
        declare_default(db, "OFF")
        db.command("set", "-u", "ssl")
        db.command("restart")
        primary = db.settle()
        assert self.admits_clear(db) and setting(db) == "OFF"
        started = db.sql(primary, self.start_time)
        writer = self.writer(db.lab, db.address)
        try:
            timeline = writer.commit_after(time.monotonic()).timeline
            declare_default(db, "AUTO")
            until(lambda: setting(db) == "REQUIRED", db.story)
            await_tls(db, "required")
            assert writer.commit_after(time.monotonic()).timeline == timeline
        finally:
            writer.stop()
        assert db.lost(writer) == set()
        assert db.settle() == primary and db.sql(primary, self.start_time) == started
        assert self.streams_by_tls(db) and not self.admits_clear(db)
        assert "TLS" not in db.story()

    def test_it_comes_on_when_a_database_in_clear_is_started(self, db):
        db.command("set", "-p", "Replication_tls=OFF")
        db.command("restart")
        until(lambda: self.admits_clear(db), db.story)
        db.lab.sh("node1", "clrg offline db-rg; clrg offline db-instances-rg", timeout=120)
        db.lab.sh("node1", "clrs set -p Replication_tls=AUTO db")
        db.lab.sh("node1", "clrg online db-instances-rg; clrg online db-rg", timeout=120)
        await_tls(db, "required")
        assert self.streams_by_tls(db) and not self.admits_clear(db)


class TestPostgreSQL(Engine):
    kind, writer, engine, schema = Database, Writer, "postgresql", "create schema shop"
    start_time = "select pg_postmaster_start_time()"

    def admits_clear(self, db):
        replica = replicas(db)[0]
        conninfo = db.sql(replica, "show primary_conninfo")
        clear = f"{conninfo} replication=true sslmode=disable channel_binding=disable"
        return db.lab.exec(replica, "psql", clear, "-wc", "SHOW port", check=False).returncode == 0

    def streams_by_tls(self, db):
        return db.sql(db.settle(), "select count(*) from pg_stat_replication join pg_stat_ssl using (pid)"
                                   " where ssl") == "2"

    def test_a_certificate_without_channel_binding_keeps_it_off(self, db):
        db.command("set", "-p", "Replication_tls=OFF")
        db.lab.sh("node1", "chmod 755 /shared; cd /shared; openssl req -x509 -newkey ed25519 -nodes"
                           " -subj /CN=shop -keyout key -out crt; chown postgres key crt")
        db.command("set", "-s", "ssl=on", "-s", "ssl_cert_file=/shared/crt", "-s", "ssl_key_file=/shared/key")
        for node in db.cluster.nodes():
            until(lambda: db.sql(node, "show ssl_cert_file") == "/shared/crt", db.story)
        db.lab.sh("node1", "clrs set -p Replication_tls=AUTO db")
        until(lambda: db.story().count("could not log in by TLS") >= 3, db.story)
        assert setting(db) == "AUTO"
        streams = "select count(*) from pg_stat_replication where state = 'streaming'"
        assert sorted(db.sql(node, streams) for node in db.cluster.nodes()) == ["0", "0", "2"]


class TestMariaDB(Engine):
    kind, writer, engine, schema = MariaDatabase, MariaWriter, "mariadb", SCHEMA
    start_time = "select @@server_id"  # each start takes a new one

    def admits_clear(self, db):
        line = ("MYSQL_PWD=$(sed -n 6p /run/cluster/replicas/db-primary/server/master.info)"
                f" mariadb -h {db.settle()} -u parhelion --skip-ssl -e 'do 0'")
        return db.lab.exec(replicas(db)[0], "sh", "-c", line, check=False).returncode == 0

    def streams_by_tls(self, db):
        return all("Master_SSL_Allowed: Yes" in db.lab.sh(node, "mariadb -Ee 'show slave status'")
                   for node in replicas(db))

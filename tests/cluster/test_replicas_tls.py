"""TLS between the instances of a database.  The tests of a class run in order: its database begins without
TLS, which proves that the capture would see the rows."""
import pathlib
import subprocess
import time

import pytest
from backup_lab import shared_directory
from backup_suite import backups, switch_on
from database_lab import Database, Writer, until
from mariadb_lab import ADD_USER, SCHEMA, MariaDatabase, MariaWriter
from ssh_lab import set_up_ssh

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]
CAPTURE = pathlib.Path(__file__).with_name("interconnect_capture.py").read_text()
RUN_DIR = "/run/cluster/replicas/db-primary"
TEXT, ROWS = "card-4111-1111-1111-1111", 20000


@pytest.fixture(scope="class")
def db(request, make_cluster):
    db = request.cls.kind(make_cluster(nodes=3, takeover_ms=2000))
    request.addfinalizer(db.lab.down)
    for node in db.cluster.nodes():
        db.lab.sh(node, ADD_USER)
    db.create("-p", "Replication_tls=OFF")
    db.sql(db.settle(), request.cls.schema)
    return db


def replicas(db):
    return sorted(set(db.cluster.nodes()) - {db.settle()})


def rows_seen(db, node, work):
    tap = db.lab.popen(node, "/usr/bin/python3", "-c", CAPTURE, TEXT, stdin=subprocess.PIPE,
                       stdout=subprocess.PIPE, text=True)
    assert tap.stdout.readline() == "listens\n"
    try:
        work()
    finally:
        size, count = map(int, tap.communicate()[0].split())
    assert size > ROWS * len(TEXT)
    return count


def refusal(db, *words):
    done = db.command(*words, check=False)
    assert done.returncode != 0
    return done.stderr


def make_certificate(db, name, hosts):
    db.lab.sh("node1",
              "chmod 755 /shared; cd /shared; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=shop"
              f" -addext subjectAltName={hosts} -keyout {name}.key -out {name}.crt; chmod 644 {name}.*")


def switch(db):
    old = db.settle()
    db.command("switch")
    assert db.settle() != old


class Engine:
    def seen_in_stream(self, db):
        primary, count = db.settle(), "select count(*) from shop.cards"

        def write():
            db.sql(primary, f"insert into shop.cards select '{TEXT}' from {self.series}")
            for node in replicas(db):
                until(lambda: db.sql(node, count) == db.sql(primary, count), db.story)
        return rows_seen(db, primary, write)

    def seen_in_copy(self, db):
        primary, replica = db.settle(), replicas(db)[0]
        return rows_seen(db, primary, lambda: db.command("recopy", "--deadline", "90", "-n", replica))

    def test_without_tls_the_capture_has_the_rows(self, db):
        for way in self.clear_ways:
            assert getattr(self, f"seen_in_{way}")(db) > ROWS / 2, way
        assert "encrypt-replication db" in db.story()
        for options in self.premature:
            assert "encrypt-replication" in refusal(db, "set", *options)

    def test_one_command_turns_it_on_while_clients_commit(self, db):
        assert "Replication_tls=REQUIRED" in db.command("encrypt-replication", "--dry-run").stdout
        assert "tls" not in db.values(db.settle())
        writer = self.writer(db.lab, db.address)
        try:
            timeline = writer.commit_after(time.monotonic()).timeline
            for _ in range(2):
                assert "is encrypted" in db.command("encrypt-replication").stdout
            assert writer.commit_after(time.monotonic()).timeline == timeline + self.switchovers
        finally:
            writer.stop()
        assert db.lost(writer) == set()
        assert "TLS" not in db.story()
        assert "Replication_tls=OFF" in refusal(db, "set", "-s", "ssl=off")

    def test_the_capture_of_the_stream_has_no_row(self, db):
        assert self.seen_in_stream(db) == 0

    def test_the_capture_of_a_copy_has_no_row(self, db):
        assert self.seen_in_copy(db) == 0

    def test_it_survives_a_new_key(self, db):
        set_up_ssh(db.lab, "dropbear")
        before = self.credential(db)
        db.cluster.cmd("node1", "cluster", "rotate-key", check=True)
        for node in ("node1", "node2", "node3"):
            until(lambda: db.command("switch", "-n", node, check=False).returncode == 0, db.story)
            assert db.settle() == node
        assert self.credential(db) != before
        assert self.seen_in_stream(db) == 0


class TestPostgreSQL(Engine):
    kind, writer, switchovers = Database, Writer, 0
    schema, series = "create schema shop; create table shop.cards (t text)", f"generate_series(1, {ROWS})"
    clear_ways, premature = ("stream", "copy", "rewind"), [("-p", "Replication_tls=REQUIRED")]

    def credential(self, db):
        return db.lab.sh(replicas(db)[0], f"cut -d: -f5 {RUN_DIR}/receiver.pgpass")

    def seen_in_rewind(self, db):
        """Only the old primary deletes the rows, so the rewind must fetch their pages."""
        old, others = db.settle(), replicas(db)
        db.command("set", "-p", "Replica_timeout=60")
        for node in others:
            db.lab.sh(node, "kill -STOP $(pgrep -f 'postgres:.* walreceive[r]')")
        db.sql(old, "set synchronous_commit = local; create table lost as select generate_series(1, 300000);"
                    "delete from shop.cards")
        db.lab.sh(old, ": >/var/cluster/logs/db.log; sync /var/cluster/logs/db.log")
        db.lab.crash(old)
        for node in others:
            db.lab.sh(node, "kill -CONT $(pgrep -f 'postgres:.* walreceive[r]') || true")
        count = rows_seen(db, db.settle(others), lambda: (db.cluster.mend(60), db.settle()))
        assert "pg_rewind: Done" in db.lab.sh(old, "cat /var/cluster/logs/db.log")
        db.command("set", "-p", "Replica_timeout=2")
        return count

    def test_the_capture_of_a_rewind_has_no_row(self, db):
        assert self.seen_in_rewind(db) == 0

    def test_both_ends_insist(self, db):
        primary, replica = db.settle(), replicas(db)[0]
        conninfo = db.sql(replica, "show primary_conninfo")

        def log_in(more):
            return db.lab.exec(replica, "psql", f"{conninfo} {more}", "-wc", "SHOW port", check=False).stderr
        db.lab.sh(primary, f"echo 'host all,replication all all trust' >>{db.data_dir}/pg_hba.conf")
        until(lambda: "channel binding required" in log_in("user=writer"), lambda: log_in("user=writer"))
        for kind in ("", "replication=true"):
            assert log_in(kind) == ""
            assert "rejects" in log_in(f"{kind} sslmode=disable channel_binding=disable")
        db.lab.sh(primary, f"sed -i '$d' {db.data_dir}/pg_hba.conf")
        db.alter_system(primary, "ssl", "off")
        until(lambda: "ssl" not in db.lab.sh(primary, f"cat {db.data_dir}/postgresql.auto.conf"), db.story)

    def test_clients_get_the_certificate_of_the_user(self, db):
        make_certificate(db, "own", "DNS:app1")
        for node in db.cluster.nodes():
            db.lab.sh(node, f"cd {db.data_dir}; install -o postgres -m 600 /shared/own.key server.key;"
                            "echo \"ssl = on\nssl_cert_file = '/shared/own.crt'\" >>postgresql.conf")
            until(lambda: db.sql(node, "show ssl_cert_file") == "/shared/own.crt", db.story)
        switch(db)
        db.lab.exec("client1", "psql", "-c", "", "host=app1 user=writer password=secret dbname=postgres"
                    " sslmode=verify-full sslrootcert=/shared/own.crt")
        assert self.seen_in_stream(db) == 0


class TestMariaDB(Engine):
    """It has no rewind, and its copies are encrypted whatever the property says."""
    kind, writer, switchovers = MariaDatabase, MariaWriter, 1
    schema, series = f"{SCHEMA}; create table shop.cards (t text)", f"shop.seq_1_to_{ROWS}"
    clear_ways = ("stream_with_ssl_off",)
    premature = [("-p", "Replication_tls=REQUIRED"), ("-s", "require_secure_transport=ON")]

    def seen_in_stream_with_ssl_off(self, db):
        """From 11.4 on, MariaDB makes a certificate and encrypts the stream by itself."""
        db.command("set", "-s", "ssl=off")
        db.command("restart")
        seen = self.seen_in_stream(db)
        db.command("set", "-u", "ssl")
        db.command("restart")
        return seen

    def credential(self, db):
        return db.lab.sh("node1", f"cat {RUN_DIR}/authorities.pem")

    def checks_primary(self, db):
        status = db.lab.sh(replicas(db)[0], "mariadb -Ee 'show slave status'")
        return "Master_SSL_Verify_Server_Cert: Yes" in status

    def test_both_ends_insist(self, db):
        primary, replica = db.settle(), replicas(db)[0]

        def logs_in(options):
            line = (f"cd {RUN_DIR}; MYSQL_PWD=$(sed -n 6p server/master.info)"
                    f" mariadb -h {primary} -u parhelion -e 'do 0' {options}")
            return db.lab.exec(replica, "sh", "-c", line, check=False).returncode == 0
        assert self.checks_primary(db)
        assert logs_in("--ssl-cert=node.pem --ssl-key=node.pem")
        assert not logs_in("--ssl") and not logs_in("--skip-ssl")

    @pytest.mark.parametrize("name", ["full", "public"])
    def test_clients_get_the_certificate_of_the_user(self, db, name):
        """Only the full one names the addresses that the replicas connect to."""
        addresses = [f"IP:172.16.193.{n}" for n in (1, 2, 3) if name == "full"]
        make_certificate(db, name, ",".join(["DNS:app1", *addresses]))
        db.command("set", "-s", f"ssl_cert=/shared/{name}.crt", "-s", f"ssl_key=/shared/{name}.key",
                   "-s", f"ssl_ca=/shared/{name}.crt", "-s", "require_secure_transport=ON")
        db.command("restart")
        db.lab.exec("client1", "mariadb", "-h", "app1", "-u", "writer", "-psecret", "-e", "do 0",
                    f"--ssl-ca=/shared/{name}.crt", "--ssl-verify-server-cert")
        assert self.seen_in_stream(db) == 0 == self.seen_in_copy(db)
        assert self.checks_primary(db) == (name == "full") == ("cannot check" not in db.story())


class TestMariaDBWithSslOff:
    """From 11.4 on, MariaDB's programs refuse a server with ssl=off, even on the Unix socket."""
    kind, schema = MariaDatabase, SCHEMA

    def test_it_is_copied_and_backed_up(self, db):
        db.command("set", "-s", "ssl=off")
        db.command("restart")
        assert db.sql(db.settle(), "select @@have_ssl") == "DISABLED"
        db.command("recopy", "--deadline", "90", "-n", replicas(db)[0])
        switch_on(db, shared_directory(db, "backups"))
        assert len(backups(db)) == 1

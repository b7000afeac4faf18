"""Databases and services without a floating address: the printed connection strings with the real clients,
the loss of the public network, export and removal."""
import re
import shlex
import subprocess
import time

import pytest
from database_lab import Database, Writer, until
from mariadb_lab import SCHEMA, MariaDatabase, MariaWriter

pytestmark = pytest.mark.long
JARS = "/usr/share/java/postgresql.jar:/usr/share/java/mariadb-java-client.jar"
QUERY_JAVA = """
public class Query {
    public static void main(String[] args) throws Exception {
        var connection = java.sql.DriverManager.getConnection(args[0], "writer", "secret");
        var rows = connection.createStatement().executeQuery(args[1]);
        rows.next();
        System.out.println(rows.getString(1));
    }
}"""
WHO = "select 'node' || right(host(inet_server_addr()), 1)"


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    cluster.lab.sh("client1", "cat >/tmp/Query.java && javac -J-XX:TieredStopAtLevel=1 /tmp/Query.java",
                   input=QUERY_JAVA)
    cluster.web_files("web-rg")
    return cluster


@pytest.fixture(scope="module")
def pg(cluster):
    db = Database(cluster, address=None)
    db.said = db.create("--health-port", "8010")
    return db


@pytest.fixture(scope="module")
def maria(cluster):
    db = MariaDatabase(cluster, "maria", address=None)
    db.said = db.create("--health-port", "8011")
    db.sql(db.settle(), SCHEMA)
    return db


def string(db, use, client):
    text = {(one["for"], one["client"]): one["string"] for one in db.status()["connect"]}[use, client]
    assert f"{use}, {client}: {text}\n" in db.said and text in db.command("status").stdout
    return text


def psql(db, use, sql):
    return ["client1", "env", "PGPASSWORD=secret", "psql", "-XAtq", "-U", "writer", "-c", sql,
            f"{string(db, use, 'libpq')} dbname=postgres"]


def jdbc(db, use, client, sql):
    return ["client1", "java", "-XX:TieredStopAtLevel=1", "-cp", f"/tmp:{JARS}", "Query",
            string(db, use, client), sql]


def answer(db, command):
    return db.lab.exec(*command, timeout=60).stdout.strip()


def run(cluster, line, check=True):
    return cluster.cmd("node1", *shlex.split(line), check=check, timeout=120)


def test_the_strings_find_primary_and_replicas(pg):
    pg.command("switch", "-n", "node3")
    assert pg.settle() == "node3"
    primary = "node3"
    assert answer(pg, psql(pg, "writers", WHO)) == answer(pg, jdbc(pg, "writers", "JDBC", WHO)) == primary
    assert primary not in (answer(pg, psql(pg, "readers", WHO)), answer(pg, jdbc(pg, "readers", "JDBC", WHO)))


def test_a_waiting_client_gets_its_error_and_finds_the_next_primary(pg):
    pg.command("switch", "-n", "node1")
    assert pg.settle() == "node1"
    writer = Writer(pg.lab, pg.address, retry_ms=100)
    before = writer.commit_after(0)
    sleep = "select pg_sleep(600)"
    sleepers = "select count(*) from pg_stat_activity where wait_event = 'PgSleep'"
    waiters = [pg.lab.popen(*command, stderr=subprocess.PIPE, text=True)
               for command in (psql(pg, "writers", sleep), jdbc(pg, "writers", "JDBC", sleep))]
    until(lambda: pg.sql("node1", sleepers) == "2", pg.story)
    pg.lab.crash("node1")
    assert "timed out" in waiters[0].communicate(timeout=15)[1]
    writer.commit_after(time.monotonic(), before.timeline)
    writer.stop()
    primary = pg.settle(["node2", "node3"])
    assert answer(pg, psql(pg, "writers", WHO)) == answer(pg, jdbc(pg, "writers", "JDBC", WHO)) == primary
    assert not pg.lost(writer)
    assert "timed out" in waiters[1].communicate(timeout=45)[1]
    pg.cluster.mend()


def test_the_primary_leaves_a_node_without_public_network(pg):
    old = pg.settle()
    pg.lab.cut(old, "pub0")
    try:
        until(lambda: pg.status().get("primary") not in (old, None), pg.story)
    finally:
        pg.lab.heal()


def test_set_export_restore_and_remove(pg):
    pg.settle()
    pg.command("set", "-s", "work_mem=8MB")
    run(pg.cluster, "cluster export -o /tmp/saved")
    assert re.search(r"database create --health-port 8010 --adopt node\d ", pg.command("remove").stdout)
    assert "db-" not in run(pg.cluster, "clrs list").stdout
    run(pg.cluster, "cluster restore /tmp/saved")
    pg.settle()
    assert answer(pg, psql(pg, "writers", "show work_mem")) == "8MB"
    until(lambda: not pg.cluster.cmd("client1", "curl", "-sf", "node2:8010/health").returncode, pg.story)
    pg.command("remove")


def test_the_strings_of_mariadb(maria):
    who = "select @@hostname"
    maria.command("switch", "-n", "node2")
    assert maria.settle() == "node2"
    assert answer(maria, jdbc(maria, "writers", "Connector/J", who)) == "node2"
    for node, path in ("node2", "primary"), ("node1", "replica"), ("node3", "replica"):
        until(lambda: maria.cluster.cmd("client1", "curl", "-sf", f"{node}:8011/{path}").stdout, maria.story)
    assert maria.cluster.cmd("client1", "curl", "-sf", "node1:8011/primary").returncode
    writer = MariaWriter(maria.lab, maria.address)
    before = writer.commit_after(0)
    maria.command("switch", "-n", "node3")
    writer.commit_after(time.monotonic(), before.timeline)
    writer.stop()
    assert not maria.lost(writer)
    maria.lab.crash("node1")
    assert answer(maria, jdbc(maria, "writers", "Connector/J", who)) == "node3"
    assert answer(maria, jdbc(maria, "readers", "Connector/J", who)) in ("node2", "node3")
    # As the manual advises for names with two addresses.
    options = string(maria, "readers", "Connector/C").replace("node", "10.88.0.").split()
    assert answer(maria, ["client1", "mariadb", *options, "-uwriter", "-psecret", "-Ne", who]) == "node2"
    maria.cluster.mend()


def test_a_service_moves_only_to_a_node_with_public_network(cluster):
    run(cluster, "cluster service add web --port 80 --run \"/usr/sbin/nginx -c /etc/nginx-web-rg.conf "
                 "-g 'daemon off;'\" -n node1,node2,node3")
    assert "node1" in cluster.lab.exec("client1", "curl", "-s", "node1").stdout
    stranger = cluster.lab.popen("node3", "/usr/bin/python3", "-m", "http.server", "80")
    until(lambda: "listens on port 80" in run(cluster, "cluster check", check=False).stdout, lambda: "", 20)
    stranger.terminate()
    stranger.wait()
    assert "web" not in run(cluster, "cluster check", check=False).stdout
    run(cluster, "clrs disable web-net")
    assert "is no public adapter" in run(cluster, "clrs set -p Adapter=eth9 web-net", check=False).stderr
    run(cluster, "clrs set -p Adapter=eth0 web-net")
    run(cluster, "clrs enable web-net")
    cluster.lab.cut("node2", "pub0")
    until(lambda: "DOWN" in cluster.cmd("node2", "pnmstat", "-l").stdout, lambda: "node2 has a network")
    cluster.lab.cut("node1", "pub0")
    cluster.wait_online("web-rg", "node3")
    assert "node3" in cluster.lab.exec("client1", "curl", "-s", "node3").stdout
    cluster.lab.cut("node3", "pub0")
    until(lambda: "Clients cannot reach" in run(cluster, "clrs status -n node3 web-net").stdout, lambda: "")
    cluster.lab.heal("node3")
    until(lambda: "network works" in run(cluster, "clrs status -n node3 web-net").stdout, lambda: "")
    cluster.lab.heal()
    run(cluster, "cluster service remove web")


def test_a_type_of_ours_and_a_scalable_service(cluster):
    for node in cluster.nodes():
        cluster.lab.sh(node, "mkdir /etc/site; cp /etc/nginx-web-rg.conf /etc/site/nginx.conf")
    run(cluster, "cluster service add site -t PARHELION.nginx --port 80 -p Confdir_list=/etc/site -n node2")
    assert "node2" in cluster.lab.exec("client1", "curl", "-s", "node2").stdout
    run(cluster, "cluster service remove site")
    run(cluster, "cluster service add farm --scalable --health-port 8008 --run '/bin/sleep 600'")
    for node in cluster.nodes():
        until(lambda: cluster.cmd("client1", "curl", "-sf", f"{node}:8008/health").stdout, lambda: node)
    run(cluster, "cluster service remove farm")


def test_a_routed_address(cluster):
    line = "cluster service add far --address 192.0.2.7 --port 80 --run '/usr/bin/python3 -m http.server 80'"
    assert run(cluster, f"{line} --dry-run", check=False).returncode
    run(cluster, f"{line} --routed --dry-run")
    assert "-p Routed=TRUE -p Route_command=/bin/true" in run(
        cluster, f"{line} --routed --route-command /bin/true -n node1").stdout
    assert "192.0.2.7/32" in cluster.lab.sh("node1", "ip address")
    run(cluster, "cluster service remove far")
    assert "-h 192.0.2.7 -p Routed=TRUE" in run(
        cluster, "cluster database create --address 192.0.2.7 --routed --port 5440 --dry-run far").stdout


@pytest.mark.parametrize("options, text", [
    ("--address app1", "--address needs --port"),
    ("--routed", "--routed needs --address"),
    ("--address app1 --port 80 --route-command /bin/true", "--route-command needs --routed"),
    ("--address app1 --port 80 --routed --scalable", "cannot be routed"),
    ("--scalable", "--scalable needs"),
    ("--health-port 65536", "a number from 1 to 65535"),
    ("--port 80 --health-port 80", "uses port 80 itself")])
def test_refusals(cluster, options, text):
    done = run(cluster, f"cluster service add bad --run '/bin/sleep 600' {options}", check=False)
    assert done.returncode and text in done.stderr
    assert "bad" not in run(cluster, "clrg list").stdout

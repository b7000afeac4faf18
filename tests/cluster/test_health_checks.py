"""PARHELION.health_check: what each node tells a load balancer, across subnets.
tests/unit/replicas has the paths."""
import re
import shlex
import subprocess
from pathlib import Path

import pytest
from database_lab import Database, client_sql, until

pytestmark = pytest.mark.long
NODES = ["node1", "node2", "node3"]
SAMPLE = Path("/usr/share/doc/patroni/examples/haproxy.cfg")
SLOW_CLIENTS = """
import resource, socket, sys, time
resource.setrlimit(resource.RLIMIT_NOFILE, (4096, 4096))
held = []
for _ in range(2000):
    held.append(socket.create_connection((sys.argv[1], 8008)))
    held[-1].send(b"GET /primary HTTP/1.1\\r\\nX: ")
print("holds", flush=True)
time.sleep(600)
"""


@pytest.fixture(scope="module")
def db(make_cluster):
    db = Database(make_cluster(nodes=3, sites=(1, 1, 1)), address=None)
    db.create("--health-port", "8008")
    run(db, "cluster service add idle --run '/bin/sleep 3600' --health-port 8009 -n node2,node3,node1")
    return db


def run(db, line, check=True):
    return db.cluster.cmd(db.member(), *shlex.split(line), check=check, timeout=120)


def code(db, node, path, *options, port=8008):
    """0: no answer."""
    return int(db.lab.exec("client1", "curl", "-sm2", "-o", "/dev/null", "-w", "%{http_code}", *options,
                           f"http://{node}:{port}{path}", check=False).stdout)


def await_codes(db, path, good, port=8008, nodes=NODES):
    def codes():
        return {node: code(db, node, path, port=port) for node in nodes}
    until(lambda: codes() == {node: 200 if node in good else 503 for node in nodes},
          lambda: f"{path}: {codes()}", 20)


def test_each_node_answers_for_its_role(db):
    primary = db.settle()
    replicas = set(NODES) - {primary}
    for path, good in (("/primary", {primary}), ("/replica", replicas), ("/replica?lag=1GB", replicas),
                       ("/quorum", replicas), ("/async", ()), ("/read-only", NODES), ("/health", NODES),
                       ("/sync", ()), ("/read-only-sync", {primary}), ("/replica?tag_a=b", ())):
        await_codes(db, path, good)
    for options in (["-I"], ["-XOPTIONS", "--http1.0"], ["-4"], ["-6"]):
        assert [code(db, node, "/", *options) for node in (primary, min(replicas))] == [200, 503]
    assert (code(db, primary, "/switchover", "-XPOST"), code(db, primary, "/config")) == (405, 404)


def test_the_only_replica_is_synchronous(db):
    stays, leaves = sorted(set(NODES) - {db.settle()})
    run(db, f"clrs disable -n {leaves} db db-primary")
    await_codes(db, "/sync", {stays})
    run(db, f"clrs enable -n {leaves} db db-primary")
    await_codes(db, "/quorum", {stays, leaves})
    await_codes(db, "/sync", ())


def test_a_service_has_its_own_port(db):
    await_codes(db, "/health", {"node2"}, 8009)
    run(db, "clrg switch -n node3 idle-rg")
    assert [code(db, node, "/", port=8009) for node in NODES] == [503, 503, 200]
    run(db, "clrs disable idle")
    await_codes(db, "/", (), 8009)
    done = run(db, "cluster service add other --run '/bin/sleep 3600' --health-port 8008", check=False)
    assert done.returncode and "a server uses port 8008 already" in done.stderr
    run(db, "cluster service remove idle")
    assert "idle" not in run(db, "clrg list").stdout and code(db, "node1", "/", port=8009) == 0


def test_a_node_without_health_checks_is_a_problem(db):
    run(db, "cluster service add two --run '/bin/sleep 3600' --health-port 8010 -n node1,node2")
    await_codes(db, "/", {"node1"}, 8010, NODES[:2])
    run(db, "clrg add-node -n node3 two-rg")
    cure = "clresourcegroup add-node -S -n node3 two-health-rg"
    assert cure in run(db, "cluster status --short").stdout
    run(db, cure)
    await_codes(db, "/", {"node1"}, 8010)
    assert "answers no health checks" not in run(db, "cluster status --short").stdout
    run(db, "cluster service remove two")


def test_a_server_on_the_loopback_does_not_start(db):
    done = run(db, "cluster service add lo --port 8100 -n node1 -p Start_timeout=10 -p Failover_mode=NONE "
                   "--run '/usr/bin/python3 -m http.server -b 127.0.0.1 8100'", check=False)
    assert done.returncode and "it does not run" in done.stderr
    run(db, "cluster service remove lo")


def test_a_replica_that_lags(db):
    primary = db.settle()
    slow = min(set(NODES) - {primary})
    db.command("set", "-p", "Max_reader_lag=1")
    db.sql(slow, "select pg_wal_replay_pause()")
    try:
        db.sql(primary, "create table big as select generate_series(1, 100000)")
        await_codes(db, "/replica", set(NODES) - {primary, slow})
        until(lambda: code(db, slow, "/replica?lag=100kB") == 503, db.story)
        assert code(db, slow, "/health") == 200
    finally:
        db.sql(slow, "select pg_wal_replay_resume()")
    await_codes(db, "/replica?lag=100kB", set(NODES) - {primary})


def test_the_parser_has_no_privileges_and_comes_back(db):
    pid = re.search(r"pid=(\d+)", db.lab.sh("node1", "ss -Hltnp 'sport = :8008'"))[1]
    status = db.lab.sh("node1", f"cat /proc/{pid}/status")
    assert "Uid:" + "\t65534" * 4 in status and "CapPrm:\t" + "0" * 16 in status
    assert "NoNewPrivs:\t1" in status
    assert db.lab.sh("node1", f"ls -A /proc/{pid}/root/").strip() == ""
    db.lab.exec("node1", "kill", "-KILL", pid)
    await_codes(db, "/health", NODES)


def test_a_primary_leaves_the_nodes_whose_port_is_taken(db):
    primary = db.settle()
    spare, last = [node for node in NODES if node != primary]
    for node in spare, primary:
        db.lab.sh(node, f"clrs disable -n {node} {db.name}-health; "
                        "pmfadm -c rival python3 -m http.server 8008; "
                        "until ss -Hltn | grep -q 8008; do sleep 0.1; done; "
                        f"clrs enable -n {node} {db.name}-health")
    try:
        await_codes(db, "/primary", [last], nodes=[last])
    finally:        # else the next test gives the rival 2,000 threads, which starves all labs of the host
        for node in spare, primary:
            db.lab.sh(node, "pmfadm -s rival -w 9 KILL")
    await_codes(db, "/health", NODES)


def test_slow_clients_keep_no_check_out(db):
    primary = db.settle()
    crowd = db.lab.popen("client1", "/usr/bin/python3", "-c", SLOW_CLIENTS, primary, stdout=subprocess.PIPE,
                         text=True)
    try:
        assert crowd.stdout.readline() == "holds\n"
        assert {code(db, primary, "/primary") for _ in range(10)} == {200}
    finally:
        crowd.terminate()
        crowd.communicate()


def test_no_200_while_clusterd_hangs(db):
    primary = db.settle()
    pid = db.lab.sh(primary, "pgrep -xo clusterd").strip()
    ask = "curl -sm0.3 -o /dev/null -w '%{http_code} ' localhost:8008/primary"
    said = db.lab.sh(primary, f"{ask}; kill -STOP {pid}; sleep 0.03; {ask}; kill -CONT {pid}")
    assert said.split() == ["200", "000"]
    await_codes(db, "/primary", {db.settle()})


def test_no_200_from_a_node_that_is_cut_off_or_has_hung(db):
    old = db.settle()
    others = sorted(set(NODES) - {old})
    db.lab.partition(f"{old}|{','.join(others)}")
    until(lambda: 200 in [code(db, node, "/primary") for node in others], db.story)
    assert 200 not in (code(db, old, "/primary"), code(db, old, "/health"))
    db.lab.heal()
    db.cluster.mend(60)
    old = db.settle()
    others = sorted(set(NODES) - {old})
    db.lab.freeze(old)
    waiting = db.lab.popen("client1", "curl", "-sm8", "-o", "/dev/null", "-w", "%{http_code}",
                           f"http://{old}:8008/primary", stdout=subprocess.PIPE, text=True)
    until(lambda: 200 in [code(db, node, "/primary") for node in others], lambda: "a new primary")
    db.lab.thaw(old)
    assert waiting.communicate()[0] != "200"
    db.cluster.mend(60)


def test_the_haproxy_configuration_of_patroni(db):
    """Only the servers are ours."""
    text = re.sub(r"(?m)^ +server .*\n", "", SAMPLE.read_text())
    text += "".join(f"    server {node} {node}:5432 maxconn 100 check port 8008\n" for node in NODES)
    db.lab.sh("client1", "cat >/tmp/haproxy.cfg", input=text)
    db.settle()
    proxy = db.lab.popen("client1", "haproxy", "-db", "-f", "/tmp/haproxy.cfg", stderr=subprocess.DEVNULL)

    def states():
        stats = db.lab.exec("client1", "curl", "-s", "localhost:7000/;csv", check=False).stdout
        rows = (line.split(",") for line in stats.splitlines())
        return {row[1]: row[17] for row in rows if row[1] in NODES}

    def await_primary():
        primary = db.settle()
        until(lambda: states() == {node: "UP" if node == primary else "DOWN" for node in NODES},
              lambda: str(states()))
        assert client_sql(db.lab, "127.0.0.1", "select pg_is_in_recovery()", port=5000) == "f"

    try:
        await_primary()
        db.command("switch")
        await_primary()
    finally:
        proxy.terminate()
        proxy.wait()


def test_remove_prints_the_port(db):
    db.settle()
    assert "--health-port 8008" in db.command("remove").stdout
    assert code(db, "node1", "/health") == 0

"""A stalled system disk alone resets no node, and stops no service that still answers."""
import re
import subprocess
import time

import pytest
from cluster_lab import Client, Cluster
from clusterlab_lib import Lab
from conftest import BUILD
from database_lab import Database, Writer
from mariadb_lab import SCHEMA, MariaDatabase, MariaWriter
from polling import poll

pytestmark = pytest.mark.long
DEADLINES_S = 12        # longer than the deadlines of a rejoin, of pmfd and of a hung corosync
RING_FILE = "/var/lib/corosync/ringid_{}"
NGINX = "--run '/usr/sbin/nginx -c /etc/nginx-web.conf -g \"daemon off;\"'"
# Reads nothing, like a log daemon whose disk stalls.
DEAF_SYSLOG = """import socket, time
log = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
log.bind("/dev/log")
try:
    while True:
        socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b"x", socket.MSG_DONTWAIT, "/dev/log")
except BlockingIOError:
    print("full", flush=True)
time.sleep(600)
"""


@pytest.fixture
def cluster(lab_name):
    made = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        made.up(system_disks=True)
        yield made
    finally:
        made.lab.down()


def pause(cluster, node, seconds):
    cluster.lab.freeze(node, wait=False)
    time.sleep(seconds)
    cluster.lab.thaw(node)


def serve(cluster, options=""):
    cluster.web_files("web")
    cluster.lab.sh("node1", f"cluster service add web --address app1 --port 80 -n node1,node2,node3 "
                            f"{NGINX} {options}")
    cluster.wait_online("web-rg", "node1")


def stays_up(cluster, seconds=DEADLINES_S):
    def is_reset():
        return any(cluster.lab.status(node).state != "up" for node in cluster.nodes())
    assert not poll(is_reset, seconds), cluster.last_words()


def pids(cluster, node, name):
    return cluster.lab.sh(node, f"pgrep -x {name}")


def expel(cluster, node):
    """Pauses the serving node until another one has taken over."""
    cluster.lab.freeze(node, wait=False)
    cluster.wait_online("web-rg", "node2", node="node2")
    cluster.lab.thaw(node)


def says(cluster, node, text):
    def answer():
        done = cluster.cmd(node, "cluster", "status", timeout=5)
        return done.stdout + done.stderr
    assert poll(lambda: text in answer(), 15), answer()


# ---- the ring ----

@pytest.mark.parametrize("fault", [pytest.param("hang", marks=pytest.mark.quick), "freeze"])
def test_all_disks_stall_and_the_serving_node_pauses(cluster, fault):
    serve(cluster)
    client = Client(cluster.lab, "app1:80")
    cluster.lab.system_disk("all", fault)
    pause(cluster, "node1", 1.5)        # long enough for a new ring
    stays_up(cluster, DEADLINES_S)
    for node in cluster.nodes():
        assert "node3" in cluster.cmd(node, "cluster", "status", timeout=5).stdout
    cluster.lab.system_disk("all", "ok")
    cluster.wait_members()
    assert cluster.wait_online("web-rg") == "node1"
    assert client.stop()["max_gap_ms"] < 3000


def test_the_ring_file_stays_ahead_of_the_ring(cluster):
    def is_ahead(node):
        ring = re.findall(r"new membership \(\d+\.(\w+)\)", cluster.log(node, "corosync"))[-1]
        stored = cluster.lab.disk_path(node, RING_FILE.format(node[-1])).read_bytes()
        return int.from_bytes(stored, "little") > int(ring, 16) + 30000
    for node in ("node2", "node2", "node3"):
        cluster.boot_again(node)
        cluster.wait_members(node=node)
        assert poll(lambda: all(map(is_ahead, cluster.nodes())), 5)


def test_the_status_does_not_wait_for_the_log_of_panics(cluster):
    cluster.lab.sh("node1", "date -u '+%FT%TZ a reason' >>/var/cluster/logs/failfast.log; sync -f /var")
    says(cluster, "node1", "a reason")
    cluster.lab.evict("node1")
    cluster.lab.system_disk("node1", "hang")
    says(cluster, "node1", "node3")


# ---- the rejoin ----

@pytest.mark.parametrize("fault", ["hang", "freeze"])
def test_an_expelled_node_waits_for_its_disk(cluster, fault):
    serve(cluster)
    cluster.lab.system_disk("node1", fault)
    expel(cluster, "node1")
    says(cluster, "node1", "when its system disk answers")
    stays_up(cluster)
    cluster.cmd("node2", "clrg", "switch", "-n", "node3", "web-rg", check=True, timeout=10)
    start = time.monotonic()
    cluster.lab.system_disk("node1", "ok")
    cluster.wait_members(node="node1")
    print(f"a member again after {time.monotonic() - start:.2f} s")
    assert time.monotonic() - start < 5


@pytest.mark.parametrize("fault", ["fail", "read-only"])
def test_an_expelled_node_with_a_failed_disk_stays_out(cluster, fault):
    serve(cluster)
    cluster.lab.system_disk("node1", fault)
    expel(cluster, "node1")
    says(cluster, "node1", "its system disk fails")
    stays_up(cluster)
    cluster.lab.sh("node1", "pkill -x clusterd; pidwait -x clusterd; :", timeout=20)
    stays_up(cluster, 1)


@pytest.mark.parametrize("fault", ["slow", "full"])
def test_a_rejoin_survives(cluster, fault):
    serve(cluster)
    cluster.lab.system_disk("node1", fault)
    expel(cluster, "node1")
    stays_up(cluster)
    cluster.lab.system_disk("node1", "ok")
    cluster.wait_members(node="node1")


def test_a_node_that_cannot_store_a_missed_change_waits_for_space(cluster):
    serve(cluster)
    cluster.lab.system_disk("node1", "full")
    cluster.lab.freeze("node1", wait=False)
    cluster.wait_online("web-rg", "node2", node="node2")
    cluster.lab.sh("node2", "clrg create missed-rg")
    cluster.lab.thaw("node1")
    says(cluster, "node1", "when its system disk has free space")
    stays_up(cluster)
    cluster.lab.system_disk("node1", "ok")
    cluster.wait_members(node="node1")
    cluster.lab.sh("node1", "test -e /etc/cluster/ccr/global/rgm_rg_missed-rg && clrg switch -n node1 web-rg")
    assert not cluster.lab.sh("node1", "pgrep -r Z -P $(pgrep -o -x clusterd) || :")


def test_a_disk_that_stalls_within_a_rejoin(cluster):
    serve(cluster)
    cluster.lab.sh("node1", "pkill -STOP -o -x pmfd")       # holds the rejoin up after the exec
    expel(cluster, "node1")
    assert poll(lambda: cluster.lab.exec("node1", "pgrep", "-x", "alertd", check=False).returncode, 3)
    cluster.lab.system_disk("node1", "freeze")
    cluster.lab.sh("node1", "pkill -CONT -o -x pmfd")
    stays_up(cluster)
    cluster.lab.system_disk("node1", "ok")
    cluster.wait_members(node="node1")


@pytest.mark.parametrize("daemon, fault, panics",
                         [("pmfd", "ok", True), ("pmfd", "hang", False), ("clusterd", "hang", True)])
def test_a_stall_excuses_only_pmfd(cluster, daemon, fault, panics):
    cluster.lab.system_disk("node3", fault)
    cluster.lab.sh("node3", f"pkill -STOP -o -x {daemon}")
    if not panics:
        stays_up(cluster)
        cluster.lab.system_disk("node3", "ok")
    assert cluster.lab.wait_end("node3", 10).state == "panicked"


# ---- services ----

@pytest.mark.parametrize("limit", [15, 0])
def test_a_probe_that_waits_for_the_disk_stops_nothing(cluster, limit):
    serve(cluster, f"--probe 'date >/var/tmp/probe' -p Outage_limit={limit} -p Probe_timeout=2 "
                   "-p Thorough_probe_interval=1 -p Retry_interval=600")
    before = pids(cluster, "node1", "nginx")
    cluster.lab.system_disk("all", "freeze")
    stays_up(cluster, 30)
    assert pids(cluster, "node1", "nginx") == before
    cluster.lab.system_disk("all", "ok")
    stays_up(cluster, 5)
    assert pids(cluster, "node1", "nginx") == before


def serve_with_probe_script(cluster, options=""):
    for node in cluster.nodes():
        cluster.lab.exec(node, "install", "/dev/stdin", "/opt/probe", input="#!/bin/sh\n! test -e /run/ill\n")
        cluster.lab.sh(node, "sync -f /opt")
    serve(cluster, f"--probe /opt/probe -p Thorough_probe_interval=1 {options}")


@pytest.mark.parametrize("limit", [15, 0])
def test_a_probe_that_cannot_be_read_stops_nothing(cluster, limit):
    serve_with_probe_script(cluster, f"-p Outage_limit={limit}")
    before = pids(cluster, "node1", "nginx")
    cluster.lab.system_disk("node1", "fail")
    cluster.lab.evict("node1")
    assert not poll(lambda: cluster.lab.sh("node1", "pgrep -x nginx || :") != before, DEADLINES_S)
    says(cluster, "node2", "The probe cannot run")
    cluster.lab.sh("node1", "pkill -KILL -x nginx")
    cluster.wait_online("web-rg", "node2", node="node2")


def test_a_probe_counts_on_a_disk_that_is_only_read_only(cluster):
    serve_with_probe_script(cluster)
    cluster.lab.system_disk("node1", "read-only")
    cluster.lab.sh("node1", "touch /run/ill")
    cluster.wait_online("web-rg", "node2", node="node2")


def test_a_stop_that_waits_for_the_disk_does_not_time_out(cluster):
    serve(cluster, "-p Stop_timeout=5 -p Failover_mode=HARD "
                   "-p 'Stop_command=touch /run/stops; sleep 1; date >/var/tmp/stop; pkill nginx'")
    with cluster.lab.popen("node2", "clrg", "switch", "-n", "node2", "web-rg") as switch:
        cluster.lab.sh("node1", "until [ -e /run/stops ]; do sleep 0.01; done", timeout=20)
        cluster.lab.system_disk("all", "freeze")
        stays_up(cluster, 20)
        cluster.lab.system_disk("all", "ok")
        assert switch.wait(20) == 0


def serve_with_access_log(cluster, options=""):
    """As Debian installs nginx: each request writes to the system disk."""
    serve(cluster, options)
    for node in cluster.nodes():
        cluster.lab.sh(node, "sed -i 's,access_log off,access_log /var/log/access.log,' /etc/nginx-web.conf")
    cluster.lab.sh("node1", "cluster service restart web")
    return Client(cluster.lab, "app1:80")


@pytest.mark.parametrize("options, beside, group", [
    ("", ":", "web-rg"),
    ("--hot-standby", "clrg switch -n node1 web-sa-rg", "web-sa-rg"),
    ("", "cluster job add yearly --with web --schedule @yearly --run true; "
         "cluster service add lb --health-port 81 --run 'sleep 999' -n node2,node1; "
         "cluster service add far --address app2 --port 82 --hot-standby -n node2,node1 "
         "--run 'python3 -m http.server 82'; clrg switch -n node2 far-sa-rg", "web-rg"),
], ids=["alone", "hot standby", "beside groups without clients"])
def test_a_service_that_the_disk_blocks_moves(cluster, options, beside, group):
    client = serve_with_access_log(cluster, options)
    cluster.lab.sh("node1", f"set -e; {beside}")
    start = time.monotonic()
    cluster.lab.system_disk("node1", "freeze")
    gap = client.moved_after(start, 60)
    print(f"moved after a gap of {gap['to'] - gap['from']:.1f} s")
    says(cluster, "node1", "when its system disk answers")
    stays_up(cluster)
    cluster.lab.system_disk("node1", "ok")
    cluster.wait_members(node="node1")
    assert cluster.wait_online(group) == "node2"
    assert options or not cluster.lab.sh("node1", "pgrep -x nginx || :")


@pytest.mark.parametrize("disks, goal", [("node1", "node2"), ("all", "node1")])
def test_a_service_that_dies_beside_a_hung_disk_restarts_where_a_disk_works(cluster, disks, goal):
    serve(cluster)
    cluster.lab.system_disk(disks, "freeze")
    cluster.wait_for(lambda status: all(node.get("impairments") for node in status["nodes"]
                                        if disks in ("all", node["name"])), "node2", 20)
    stays_up(cluster, 1)        # a trial counts as stalled after 0.5 s
    cluster.lab.sh("node1", "pkill -KILL -x nginx")
    if disks == "all":
        stays_up(cluster, 5)
    else:
        cluster.wait_online("web-rg", goal, node=goal, timeout=5)
    cluster.lab.system_disk(disks, "ok")
    assert cluster.wait_online("web-rg") == goal


def test_it_stays_if_all_disks_block_it(cluster):
    client = serve_with_access_log(cluster)
    before, start = pids(cluster, "node1", "nginx"), time.monotonic()
    cluster.lab.system_disk("all", "freeze")
    stays_up(cluster, 30)
    cluster.lab.system_disk("all", "ok")
    assert client.gap_after(start + 25)
    assert pids(cluster, "node1", "nginx") == before


def test_an_evacuation_does_not_wait_for_a_stop_that_the_disk_blocks(cluster):
    serve(cluster, "-p 'Stop_command=date >/var/tmp/stop; pkill nginx'")
    cluster.lab.system_disk("node1", "freeze")
    says(cluster, "node2", "system disk that hangs")
    assert "its system disk hangs" in cluster.lab.sh("node2", "cluster service log web 2>&1 || :", timeout=10)
    cluster.cmd("node2", "clnode", "evacuate", "node1", check=True, timeout=20)
    assert cluster.wait_online("web-rg", node="node2") == "node2"
    stays_up(cluster)


def test_a_syslog_that_stands_still_blocks_no_method(cluster):
    with cluster.lab.popen("node1", "python3", "-c", DEAF_SYSLOG, stdout=subprocess.PIPE) as syslog:
        assert syslog.stdout.readline() == b"full\n"
        cluster.lab.exec("node1", "scds_syslog", "-p", "error", "-t", "test", "-m", "lost", timeout=5)
        serve(cluster)
        syslog.kill()


# ---- databases ----

def start_database(cluster, engine):
    db = Database(cluster) if engine == "postgresql" else MariaDatabase(cluster)
    db.create()
    if engine == "mariadb":
        db.sql(db.settle(), SCHEMA)
    writer = MariaWriter(db.lab, db.address) if engine == "mariadb" else Writer(db.lab, db.address, 100, 50)
    return db, db.settle(), writer


@pytest.mark.parametrize("engine", ["postgresql", "mariadb"])
def test_a_database_keeps_its_primary_unless_only_its_disk_hangs(cluster, engine):
    db, primary, writer = start_database(cluster, engine)
    timeline = writer.commit_after(time.monotonic()).timeline
    cluster.lab.system_disk("all", "hang")
    stays_up(cluster, 10)
    pause(cluster, primary, 1.5)
    stays_up(cluster, 50)
    cluster.lab.system_disk("all", "ok")
    start = time.monotonic()
    print(f"a commit after {writer.commit_after(start).ended - start:.2f} s")
    stays_up(cluster, 5)
    assert (db.settle(), writer.commit_after(time.monotonic()).timeline) == (primary, timeline)

    cluster.lab.system_disk(primary, "hang")
    print(f"replaced after {writer.gap_before(writer.commit_after(time.monotonic(), timeline)):.1f} s")
    stays_up(cluster, 1)
    cluster.lab.system_disk(primary, "ok")
    assert db.settle() != primary
    writer.stop()
    assert not db.lost(writer)


@pytest.mark.timers
def test_a_primary_outlasts_its_snapshot_but_not_an_endless_freeze(cluster):
    db, primary, writer = start_database(cluster, "postgresql")
    timeline = writer.commit_after(time.monotonic()).timeline

    def patience_ms():
        return next(node for node in cluster.status()["nodes"] if node["name"] == primary)["patience"]["ms"]

    cluster.lab.sh(primary, "cluster set -p max_patience=3000")
    assert patience_ms() == 0
    cluster.lab.system_disk(primary, "freeze")
    assert poll(lambda: patience_ms() > 2000, 10)
    pause(cluster, primary, 0.5)
    stays_up(cluster, 35)       # longer than Probe_timeout
    cluster.lab.system_disk(primary, "ok")
    assert (db.settle(), writer.commit_after(time.monotonic()).timeline) == (primary, timeline)

    cluster.lab.system_disk(primary, "freeze")
    print(f"replaced after {writer.gap_before(writer.commit_after(time.monotonic(), timeline, 90)):.1f} s")
    cluster.lab.system_disk(primary, "ok")
    assert db.settle() != primary
    writer.stop()
    assert not db.lost(writer)


def test_a_primary_changes_its_record_while_all_disks_are_slow(cluster):
    """A commit of the configuration then takes longer than the keeper waits at a time."""
    db = Database(cluster)
    db.create()
    primary = db.settle()
    lost, left = (node for node in cluster.nodes() if node != primary)
    cluster.lab.system_disk("all", "slow")
    cluster.lab.crash(lost)
    assert poll(lambda: "cannot change the record" in cluster.log(primary), 60), "the write was not late"
    assert db.settle([primary, left]) == primary
    serial = db.status()["election"]["record"]["serial"]
    assert not poll(lambda: db.status()["election"]["record"]["serial"] > serial + 1, 30), "it writes on"
    assert "cannot change the record" not in db.story()
    assert "keeper does not answer" not in cluster.log(primary)


def test_a_primary_crashes_while_all_disks_are_slow(cluster):
    """The failover may take the time of its syncs, but no step may be given up and begun again."""
    db = Database(cluster)
    db.create()
    lost, writer = db.settle(), Writer(db.lab, db.address, 2000, 300)
    left = [node for node in cluster.nodes() if node != lost]

    def servers():
        return [cluster.lab.sh(node, f"head -1 {db.data_dir}/postmaster.pid") for node in left]

    before, timeline = servers(), writer.commit_after(time.monotonic()).timeline
    cluster.lab.system_disk("all", "slow")
    says(cluster, lost, "system disk")
    start = time.monotonic()
    cluster.lab.crash(lost)
    print(f"a commit after {writer.commit_after(start, timeline, 120).ended - start:.1f} s")
    assert poll(lambda: "Replica of" in db.story(), 60), db.story()
    for node in left:
        cluster.lab.system_disk(node, "ok")
    primary = db.settle(left)
    assert servers() == before
    output = cluster.lab.sh(primary, "cat /var/cluster/logs/DS/db-instances-rg/db/output.txt")
    assert "cannot set up the user" not in output
    assert "ERROR" not in cluster.lab.sh(primary, "cat /var/cluster/logs/db.log")
    writer.stop()
    assert not db.lost(writer)


def serve_files(cluster):
    for node in cluster.nodes():
        cluster.lab.sh(node, "mkdir /etc/app; echo one >/etc/app/conf; sync /etc/app/conf /etc/app /etc")
    cluster.lab.sh("node1", "cluster service add app --run 'sleep 1000' --files /etc/app "
                            "--reload 'cp /etc/app/conf /run/loaded'; cluster service sync app")


def test_a_power_cut_after_a_sync_takes_no_edit_from_its_node(cluster):
    """Else the loss looks like a new edit, and the status advises to spread it."""
    serve_files(cluster)
    cluster.lab.sh("node3", "cd /etc/app; echo two >>conf; echo key >key; cluster service sync app")
    cluster.lab.crash("node3")
    cluster.lab.boot("node3")
    cluster.wait_members()
    assert cluster.lab.sh("node3", "cat /etc/app/conf /etc/app/key").split() == ["one", "two", "key"]


def test_a_sync_that_fails_on_one_node_says_that_nothing_was_reloaded(cluster):
    serve_files(cluster)
    cluster.lab.system_disk("node3", "hang")
    done = cluster.cmd("node1", "sh", "-c", "echo two >/etc/app/conf; cluster service sync --reload app")
    cluster.lab.system_disk("node3", "ok")
    assert done.returncode != 0 and "The service has not reloaded them" in done.stderr, done.stderr
    cluster.lab.sh("node1", "test ! -e /run/loaded")
    assert poll(lambda: not cluster.cmd("node1", "sh", "-c", "cluster service sync -r app").returncode, 60)
    assert cluster.lab.sh("node1", "cat /run/loaded").split() == ["two"]

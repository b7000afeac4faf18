"""PARHELION.postgresql when its start or its stop is slow, and when an administrator restarts it."""
import os
import time

import pytest

from conftest import do
from database_lab import HOST_BIN

BIN = HOST_BIN
DATA = "/etc/pg"
PG_CTL = f"runuser -u postgres -- {BIN}/pg_ctl -D {DATA} -l /dev/null"
pytestmark = [pytest.mark.long, pytest.mark.skipif(not os.path.exists(BIN), reason="needs postgresql")]


@pytest.fixture(scope="module")
def installed(make_cluster):
    cluster = make_cluster(nodes=1)
    sh(cluster, f"install -d -o postgres -m 700 {DATA} /run/postgresql")
    sh(cluster, f"runuser -u postgres -- {BIN}/initdb -N --wal-segsize=1 -A trust -D {DATA}")
    for line in ("clrt register PARHELION.postgresql", "clrg create db-rg", "clrslh create -g db-rg app1",
                 "clrg online -M db-rg",
                 f"clrs create -d -g db-rg -t PARHELION.postgresql -p Bin_dir={BIN} -p Data_dir={DATA} "
                 "-p Failover_mode=NONE -p Thorough_probe_interval=1 db"):
        do(cluster, line)
    return cluster


@pytest.fixture
def cluster(installed):
    yield installed
    do(installed, "clrs disable db")
    do(installed, "clrs set -p Start_timeout=300 db")
    do(installed, "clrs monitor db")
    sh(installed, f"{PG_CTL} stop || true; : >{DATA}/postgresql.auto.conf; rm -f {DATA}/recovery.signal")


def sh(cluster, script):
    return cluster.lab.sh("node1", f"cd /; {script}", timeout=60)


def sql(cluster, statement):
    return sh(cluster, f'psql -U postgres -qAtc "{statement}"').strip()


def configure(cluster, *lines):
    cluster.lab.exec("node1", "tee", f"{DATA}/postgresql.auto.conf", input="\n".join(lines) + "\n")


def postmaster(cluster):
    return sh(cluster, f"head -1 {DATA}/postmaster.pid 2>&1 || true").strip()


def is_shut_down(cluster):
    return " shut down\n" in sh(cluster, f"{BIN}/pg_controldata {DATA}")


def recover_by(cluster, command):
    sh(cluster, f"touch {DATA}/recovery.signal")
    configure(cluster, "hot_standby = off", f"restore_command = '{command}'")
    do(cluster, "clrs set -p Start_timeout=5 db")


def test_a_recovery_that_makes_progress_may_take_longer_than_start_timeout(cluster):
    sh(cluster, f"cp -a {DATA} /etc/backup; {PG_CTL} start")
    sql(cluster, "create table t (n int)")
    for n in range(8):
        sql(cluster, f"insert into t values ({n}); select pg_switch_wal()")
    sh(cluster, f"{PG_CTL} stop -m immediate; mv {DATA} /etc/lost; mv /etc/backup {DATA}")
    recover_by(cluster, "cp /etc/lost/pg_wal/%f %p && sleep 1")
    began = time.monotonic()
    cluster.cmd("node1", "clrs", "enable", "db", timeout=60, check=True)
    assert sql(cluster, "select count(*) from t") == "8" and time.monotonic() - began > 8
    assert "Online" in do(cluster, "clrs status db")


def test_a_recovery_that_hangs_is_named(cluster):
    sh(cluster, f"{PG_CTL} start; {PG_CTL} stop -m immediate")
    recover_by(cluster, "sleep 600")
    cluster.cmd("node1", "clrs", "enable", "db")
    assert "its recovery has made no progress" in do(cluster, "clrs status db")


def test_a_hanging_archive_command_does_not_hold_the_stop(cluster):
    configure(cluster, "archive_mode = on", "archive_command = 'sleep 600'")
    do(cluster, "clrs enable db")
    sql(cluster, "select pg_logical_emit_message(true, 'a', 'b'), pg_switch_wal()")
    began = time.monotonic()
    cluster.cmd("node1", "clrs", "disable", "db", timeout=280, check=True)
    assert time.monotonic() - began < 15 and is_shut_down(cluster)
    assert ".ready" in sh(cluster, f"ls {DATA}/pg_wal/archive_status")
    do(cluster, "pgrep -u postgres", 1)


def test_a_slow_archive_command_gets_the_last_segment(cluster):
    configure(cluster, "archive_mode = on", "archive_command = 'true'")
    do(cluster, "clrs enable db")
    do(cluster, "clrs disable db")
    configure(cluster, "archive_mode = on", "archive_command = 'sleep 2'")
    do(cluster, "clrs enable db")
    sql(cluster, "select pg_logical_emit_message(true, 'a', 'b')")
    do(cluster, "clrs disable db")
    assert ".ready" not in sh(cluster, f"ls {DATA}/pg_wal/archive_status")


def restart_by_hand(cluster, how="restart"):
    do(cluster, "clrs enable db")
    do(cluster, "clrs unmonitor db")
    sh(cluster, "; ".join(f"{PG_CTL} {verb}" for verb in how.split()))
    return postmaster(cluster)


def wait_replaced(cluster, old):
    cluster.wait_for(lambda _: postmaster(cluster) != old
                     and cluster.cmd("node1", "pg_isready", "-h", "app1").returncode == 0
                     and "Service is online" in do(cluster, "clrs status db"), why="a new server")


def test_a_server_that_was_restarted_by_hand_is_taken_over(cluster):
    pid = restart_by_hand(cluster)
    do(cluster, "clrs monitor db")
    time.sleep(3)                                       # three probes must leave it alone
    assert postmaster(cluster) == pid and "Service is online" in do(cluster, "clrs status db")
    pids = "$(pgrep -u postgres) $(pgrep -x tail)"
    cgroups = sh(cluster, f"for p in {pids}; do grep -s ^0 /proc/$p/cgroup || true; done").split()
    assert len(cgroups) > 3 and len(set(cgroups)) == 1
    do(cluster, "clrs set -p Thorough_probe_interval=3600 db")
    sh(cluster, f"kill -9 {pid}")
    wait_replaced(cluster, pid)
    do(cluster, "clrs set -p Thorough_probe_interval=1 db")


def test_stop_shuts_down_a_server_that_was_restarted_by_hand(cluster):
    restart_by_hand(cluster)
    do(cluster, "clrs disable db")
    assert is_shut_down(cluster)


def test_a_server_that_was_started_by_hand_without_the_address_is_restarted(cluster):
    pid = restart_by_hand(cluster, "stop start")
    do(cluster, "clrs monitor db")
    wait_replaced(cluster, pid)

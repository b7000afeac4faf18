"""Draining: no request fails in a planned move.  tests/unit/core/test_rgm_drain.c has which stops drain."""
import re
import time

import pytest
from conftest import SOURCE
from database_lab import Database, until
from drain_tools import do, fails_no_request, nginx
from mariadb_lab import ADD_USER, SCHEMA, MariaDatabase
from visitors_lab import Visitors

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]
IDLE = "exec 3<>/dev/tcp/app1/80; printf 'GET / HTTP/1.1\\r\\nHost: a\\r\\n\\r\\n' >&3; cat <&3"


@pytest.fixture(scope="module")
def made(make_cluster):
    cluster = make_cluster(nodes=3)
    do(cluster, f"cluster service add web --address app1 --port 80 --run '{nginx(cluster, 'web', 80)}'")
    return cluster


@pytest.fixture
def cluster(made):
    made.mend(60)
    do(made, "clrg switch -n node2 web-rg")
    return made


def drains(cluster, node, group="web-rg"):
    """Their durations in seconds."""
    return [int(ms) / 1000 for ms in re.findall(f"{group} has drained for (\\d+) ms", cluster.log(node))]


def test_switch_restart_evacuation_and_standby(cluster):
    fails_no_request(cluster, ["clrg switch -n node3 web-rg", "clrg restart web-rg",
                               "clnode evacuate -T 0 node3", "clnode standby node1",
                               "clnode unstandby node1"],
                     hosts=("10.88.0.201", "fd88::201"))


def test_a_node_that_shuts_down(cluster):
    with Visitors(cluster.lab, "http", "app1", 80, 0.3, "/file") as downloads:
        cluster.lab.sh("node2", "pid=$(pgrep -ox clusterd); kill $pid; tail -s 0.1 --pid=$pid -f /dev/null")
    cluster.boot_again("node2")
    assert downloads.failures == []


def test_without_the_property_a_download_is_cut_off(cluster):
    do(cluster, "clrg set -p Drain_timeout=0 web-rg")
    with Visitors(cluster.lab, "http", "app1", 80, 0.3, "/file") as downloads:
        do(cluster, "clrg switch -n node3 web-rg")
    do(cluster, "clrg set -p Drain_timeout=3 web-rg")
    assert downloads.failures


def test_an_idle_connection_holds_nothing_up(cluster):
    idle = cluster.lab.popen("client1", "bash", "-c", f"({IDLE}) >/dev/null")
    time.sleep(2)       # longer than the pause of a download
    do(cluster, "clrg set -p Drain_timeout=100 web-rg")
    assert idle.poll() is None
    do(cluster, "clrg switch -n node3 web-rg")
    do(cluster, "clrg set -p Drain_timeout=3 web-rg")
    assert drains(cluster, "node2")[-1] < 1
    idle.wait(30)


def test_a_request_beyond_the_limit_is_cut_off(cluster):
    do(cluster, "clrg set -p Drain_timeout=1 web-rg")
    with Visitors(cluster.lab, "http", "app1", 80, 0.2, "/file") as downloads:
        do(cluster, "clrg switch -n node3 web-rg")
    do(cluster, "clrg set -p Drain_timeout=3 web-rg")
    assert downloads.failures and "requests still run after Drain_timeout" in cluster.log("node2")


def test_a_held_client_need_not_repeat_its_syn(cluster):
    """Without its waking, each client that comes during the move would wait for a second."""
    with Visitors(cluster.lab, "http", "app1", 80, 0.01, "/") as visitors:
        for node in ("node3", "node1", "node2"):
            do(cluster, f"clrg switch -n {node} web-rg")
    waits = [visit.connected - visit.began for visit in visitors.visits]
    woken, repeated = sum(0.03 < wait < 0.95 for wait in waits), sum(wait >= 0.95 for wait in waits)
    assert visitors.failures == [] and woken > repeated


def test_a_client_waits_for_the_server_of_any_group(cluster):
    do(cluster, "clrg create slow-rg")
    do(cluster, "clrslh create -g slow-rg -h app2 slow-ip")
    do(cluster, "clrs create -g slow-rg -t SUNW.gds -p Port_list=81/tcp -p Resource_dependencies=slow-ip "
                f"-p Start_command='sleep 3; exec {nginx(cluster, 'slow', 81)}' slow")
    starting = cluster.lab.popen("node1", "/usr/cluster/bin/clrg", "online", "-eM", "slow-rg")
    until(lambda: cluster.cmd("client1", "ping", "-c1", "-W0.2", "app2").returncode == 0, lambda: "app2")
    assert starting.poll() is None
    assert cluster.lab.sh("client1", "curl -sm 30 http://app2:81/") == "here"
    assert starting.wait() == 0
    until(lambda: cluster.cmd("client1", "curl", "-sm1", "http://app2:82/").returncode == 7,
          lambda: "a refusal at a closed port", 10)
    do(cluster, "clrg delete -F slow-rg")


def test_a_client_waits_for_the_server_behind_a_proxy(cluster):
    front, back = nginx(cluster, "proxy", 83), nginx(cluster, "back", 84)
    for node in cluster.nodes():
        cluster.lab.sh(node, "sed -i 's,return 200 .here.,proxy_pass http://127.0.0.1:84,' /etc/proxy/*.conf")
    do(cluster, f"cluster service add proxy --address app2 --port 83 --run '{front}' -n node1,node2")
    do(cluster, f"cluster service add back --with proxy --port 84 --run 'sleep 1; exec {back}'")
    with Visitors(cluster.lab, "http", "app2", 83, 0.05, "/") as visitors:
        do(cluster, "cluster service move proxy")
        visitors.await_answer()
    do(cluster, "clrg delete -F proxy-rg")
    assert visitors.failures == []


@pytest.mark.parametrize("victim", ["node2", "node3", "drain"])
def test_a_fault_during_a_drain_leaves_no_client_held(cluster, victim):
    with Visitors(cluster.lab, "http", "app1", 80, 0.3, "/file") as downloads:
        switch = cluster.lab.popen("node1", "/usr/cluster/bin/clrg", "switch", "-n", "node3", "web-rg")
        pid = cluster.lab.sh("node2", "until pgrep -x drain; do sleep 0.01; done", timeout=30).strip()
        if victim == "drain":
            cluster.lab.sh("node2", f"kill -KILL {pid}")
        else:
            cluster.lab.crash(victim)
        switch.wait()
    assert [failure for failure in downloads.failures if "Timeout" in failure.outcome] == []
    cluster.mend(60)
    do(cluster, "clrg switch -n node2 web-rg")
    assert cluster.lab.sh("client1", "curl -sm 5 http://app1/") == "here"


@pytest.mark.parametrize("victim", ["node2", "node3"])
@pytest.mark.parametrize("step, on", [("stop", "node2"), ("start", "node3")])
def test_a_power_cut_after_the_drain_leaves_no_client_held(cluster, step, on, victim):
    pause = "while [ -e /run/pause-{0} ]; do touch /run/paused; sleep 0.01; done".format
    do(cluster, "cluster service add paced --address app2 --port 81 -n node2,node3,node1 "
                f"--run '{pause('start')}; exec {nginx(cluster, 'paced', 81)}' "
                f"-p Stop_command='{pause('stop')}'")
    cluster.lab.sh(on, f"rm -f /run/paused; touch /run/pause-{step}")
    with Visitors(cluster.lab, "http", "app2", 81, 0.05, "/") as visitors:
        switch = cluster.lab.popen("node1", "/usr/cluster/bin/clrg", "switch", "-n", "node3", "paced-rg")
        cluster.lab.sh(on, "until [ -e /run/paused ]; do sleep 0.01; done", timeout=30)
        assert cluster.cmd("client1", "curl", "-sm0.5", "http://app2:81/").returncode == 28, "it is not held"
        cluster.lab.crash(victim)
        if on != victim:
            cluster.lab.sh(on, f"rm /run/pause-{step}")
        switch.wait()
    assert [failure for failure in visitors.failures if "Timeout" in failure.outcome] == []
    until(lambda: cluster.cmd("client1", "curl", "-sm1", "http://app2:82/").returncode == 7,
          lambda: "a refusal at a closed port", 10)
    cluster.mend(60)
    do(cluster, "cluster service remove paced")


def test_quiesce_ends_a_drain(cluster):
    do(cluster, "clrg set -p Drain_timeout=100 web-rg")
    cluster.lab.sh("node2", "truncate -s 100M /srv/file")
    download = cluster.lab.popen("client1", "curl", "-so", "/dev/null", "http://app1/file")
    until(lambda: cluster.lab.sh("node2", "ss -Htn state established sport = 80"), lambda: "a connection")
    offline = cluster.lab.popen("node1", "/usr/cluster/bin/clrg", "offline", "web-rg")
    cluster.lab.sh("node2", "until pgrep -x drain; do sleep 0.01; done", timeout=30)
    do(cluster, "clrg quiesce -k web-rg")
    offline.wait(30)
    assert download.wait(60) and drains(cluster, "node2")[-1] < 30
    cluster.lab.sh("node2", "truncate -s 512k /srv/file")
    do(cluster, "clrg set -p Drain_timeout=3 web-rg")


def test_a_failed_stop_ends_the_hold(cluster):
    do(cluster, f"cluster service add stuck --address app2 --port 81 -n node1,node2 -p Failover_mode=SOFT "
                f"--run '{nginx(cluster, 'stuck', 81)}'")
    cluster.lab.sh("node1", "cd /usr/cluster/lib/rgm/types/gds; mkdir /tmp/gds; cp -a . /tmp/gds;"
                            "ln -sf /bin/false /tmp/gds/gds_svc_stop; mount --bind /tmp/gds .")
    assert cluster.cmd("node1", "clrg", "switch", "-n", "node2", "stuck-rg").returncode
    assert cluster.lab.sh("client1", "curl -sm 5 http://app2:81/") == "here"
    cluster.boot_again("node1")
    cluster.wait_members()
    do(cluster, "cluster service remove stuck")


def test_nginx_closes_its_idle_connections_itself(cluster):
    nginx(cluster, "proxy", 81)
    do(cluster, "cluster service add proxy -t PARHELION.nginx --address app2 --port 81 -n node1,node2 "
                "-p Confdir_list=/etc/proxy")
    fails_no_request(cluster, ["clrg switch -n node2 proxy-rg", "clrg restart proxy-rg"], "app2", 81)
    assert "_drain has failed" not in cluster.log("node1")
    idle = cluster.lab.popen("client1", "bash", "-c", IDLE.replace("app1/80", "app2/81") + " >/dev/null")
    until(lambda: cluster.lab.sh("node2", "ss -Htn state established sport = 81"), lambda: "a connection")
    do(cluster, "clrg switch -n node1 proxy-rg")
    assert drains(cluster, "node2", "proxy-rg")[-1] < 0.7
    idle.wait(30)
    do(cluster, "cluster service remove proxy")


def test_a_scalable_service(cluster):
    do(cluster, f"cluster service add many --scalable --address app3 --port 82 "
                f"--run '{nginx(cluster, 'many', 82)}'")
    fails_no_request(cluster, ["clrg restart many-rg", "clnode standby node1", "clnode unstandby node1"],
                     "app3", 82)
    do(cluster, "cluster service remove many")


@pytest.mark.parametrize("options, commands", [
    ("", ["clrg switch -n node2 front-rg", "clnode standby node2", "clnode unstandby node2"]),
    ("--scalable", ["clrg restart front-rg"])])
def test_behind_the_load_balancer_of_the_manual(cluster, options, commands):
    do(cluster, f"cluster service add front {options} --port 5432 --health-port 8008 "
                f"--run '{nginx(cluster, 'front', 5432)}'")
    text = re.findall(r"```haproxy\n(.*?)```", (SOURCE / "docs/load-balancers.md").read_text(), re.DOTALL)[0]
    if options:
        text = text.replace(" on-marked-down shutdown-sessions", "")
    cluster.lab.sh("client1", "cat >/tmp/haproxy.cfg", input=text)
    proxy = cluster.lab.popen("client1", "haproxy", "-db", "-q", "-f", "/tmp/haproxy.cfg")
    try:
        until(lambda: cluster.cmd("client1", "curl", "-sm1", "127.0.0.1:5432").stdout, lambda: "HAProxy")
        fails_no_request(cluster, commands, "127.0.0.1", 5432)
    finally:
        proxy.terminate()
        proxy.wait()
        do(cluster, "cluster service remove front")


@pytest.mark.parametrize("engine", ["postgresql", "mariadb"])
def test_a_database(cluster, engine):
    if engine == "postgresql":
        db, port = Database(cluster, "pg", "app4"), 5432
        db.create()
        session = ["env", "PGPASSWORD=secret", "psql", "-h", "app4", "-U", "writer", "postgres"]
    else:
        db, port = MariaDatabase(cluster, "maria", "app4"), 3306
        for node in cluster.nodes():
            cluster.lab.sh(node, ADD_USER)
        db.create()
        db.sql(db.settle(), SCHEMA)
        session = ["mariadb", "-h", "app4", "-u", "writer", "-psecret"]
    idle = cluster.lab.popen("client1", *session, stdin=-1)
    with Visitors(cluster.lab, engine, "app4", port, 0.1, "0.05") as short, \
            Visitors(cluster.lab, engine, "app4", port, 0.7, "1.5") as slow:
        for command in ("switch", "switch", "restart"):
            db.settle()
            db.command(command)
            slow.await_answer()
    idle.communicate()
    db.command("remove")
    assert not short.failures and not slow.failures, (short.failures, slow.failures)
    assert not any("after Drain_timeout" in line for node in cluster.nodes()
                   for line in cluster.log(node).splitlines() if f"group {db.name}-" in line)

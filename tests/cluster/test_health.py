"""The judge of health: an ill service is cured, and a busy one is left alone.  All have the defaults of
"cluster service add"."""
import json
import pathlib
import re
import time

import pytest
from polling import poll
from test_service_program import each, sh, until

pytestmark = pytest.mark.long
URL = "--probe http://localhost/"
STATUS = "cluster status --short | tr -s ' \\n' ' '"
ASK = "curl -fsm2 --noproxy '*' http://app1/"
SPARED_S = 8    # more than twice the patience
CROWD = """import socket, sys, threading, time
def ask():
    while True:
        with socket.create_connection(("app1", 80)) as s:
            s.sendall(b"GET / HTTP/1.0\\r\\n\\r\\n")
            while s.recv(999):
                pass
for _ in range(int(sys.argv[1])):
    threading.Thread(target=ask).start()
"""
AGENT = """#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="moody"><version>1</version><parameters/><actions/></resource-agent>' ;;
start)   python3 /opt/moody.py 80 >/dev/null 2>&1 & ;;
stop)    pkill -f '^python3 /opt/moody'; pidwait -f '^python3 /opt/moody'; exit 0 ;;
monitor) pgrep -f '^python3 /opt/moody' >/dev/null || exit 7; curl -fs --noproxy '*' localhost || exit 1 ;;
esac
"""


@pytest.fixture(scope="module")
def made(make_cluster):
    cluster = make_cluster(nodes=3)
    each(cluster, "cat >/opt/moody.py", input=(pathlib.Path(__file__).parent / "agent/moody.py").read_text())
    return cluster


@pytest.fixture
def cluster(made):
    made.clients = []
    yield made
    sh(made, "pkill -f '^python3 -c' || :", "client1")
    for client in made.clients:
        client.communicate()
    each(made, "rm -f /run/mood /shared/mood /shared/starts-*")
    sh(made, "for s in web api; do ! clrs list $s || cluster service remove $s; done")


def add(cluster, options=URL, how="--run 'exec python3 /opt/moody.py 80'"):
    sh(cluster, f"cluster service add web --address app1 --port 80 -n node1,node2,node3 {how} {options}")
    cluster.wait_online("web-rg", "node1")


def crowd(cluster, count):
    cluster.clients.append(cluster.lab.popen("client1", "python3", "-c", CROWD, str(count)))


def starts(cluster):
    return sh(cluster, "cat /shared/starts-80").split()


def finding(cluster):
    group = next(group for group in cluster.status()["groups"] if group["name"] == "web-rg")
    return next(rs for rs in group["resources"] if rs["name"] == "web").get("values", {}).get("health")


def await_finding(cluster, *names, timeout=20):
    assert poll(lambda: finding(cluster) in names, timeout), sh(cluster, "clrs status web")


def await_probes(cluster):
    """The monitor learns from its first probe how long one takes."""
    until(cluster, "pgrep -xc '(gds|ocf|service)_probe' | grep -x '[2-9]' && echo runs", "runs")
    time.sleep(1)


def is_spared(cluster, seconds=SPARED_S):
    time.sleep(seconds)
    assert starts(cluster) == ["node1"]


def recovers(cluster):
    each(cluster, "rm -f /run/mood /shared/mood")
    await_finding(cluster, None)
    until(cluster, "clrs status web", "Service is online")


def moves(cluster, timeout=15):
    cluster.wait_online("web-rg", "node2", timeout=timeout)
    assert sh(cluster, ASK, "client1") == "node2"
    return sh(cluster, "clrg explain web-rg | tr -s ' \\n' ' '")


@pytest.mark.quick
def test_one_failed_probe_is_spared_and_a_deadlock_is_cured(cluster):
    add(cluster)
    sh(cluster, "echo once >/run/mood")
    until(cluster, "test -e /run/mood || echo asked", "asked")
    is_spared(cluster, 1)
    sh(cluster, "echo deadlock >/run/mood")
    assert "Its processes do no work. Its threads:" in moves(cluster)
    assert re.search("of python3 sleeping in _*futex", sh(cluster, "cluster timeline --json"))
    await_finding(cluster, None)


def test_a_server_that_is_broken_on_its_node_moves(cluster):
    add(cluster)
    sh(cluster, "echo broken >/run/mood")
    assert "The probe fails: the status is 503." in moves(cluster)


def test_tls_without_a_last_alert_is_no_failure(cluster):
    """GnuTLS takes that for an error, and the program curl does not."""
    sh(cluster, "openssl req -x509 -nodes -subj /CN=app1 -keyout /shared/tls.pem -out /shared/tls.pem")
    add(cluster, "--probe https://localhost:80/", "--run 'exec python3 /opt/moody.py 80 /shared/tls.pem'")
    is_spared(cluster)
    assert finding(cluster) is None


def test_a_url_is_probed_each_second_without_a_process(cluster):
    add(cluster)
    await_probes(cluster)
    assert sh(cluster, "ps -o user= -C service_probe").split() == ["nobody"]
    each(cluster, "mount --bind /bin/false /usr/bin/curl")
    try:
        is_spared(cluster, 5)
        assert finding(cluster) is None
    finally:
        each(cluster, "umount /usr/bin/curl")


def test_an_interval_of_the_user_holds(cluster):
    add(cluster, f"{URL} -p Thorough_probe_interval=600")
    await_probes(cluster)
    sh(cluster, "echo once >/run/mood; sleep 6; test -e /run/mood; echo deadlock >/run/mood")
    crowd(cluster, 6)
    moves(cluster)


def test_a_timeout_of_the_user_holds(cluster):
    add(cluster, f"{URL} -p Probe_timeout=20")
    await_probes(cluster)
    sh(cluster, "echo slow 9 >/run/mood")
    is_spared(cluster, 12)


def test_an_overload_is_reported_and_spared(cluster):
    add(cluster)
    await_probes(cluster)
    sh(cluster, "echo slow 0.5 >/run/mood")
    crowd(cluster, 100)
    await_finding(cluster, "busy")
    assert "It is busy: the probe is slow, but clients get answers" in sh(cluster, STATUS)
    is_spared(cluster, 20)
    sh(cluster, "pkill -STOP -f '^python3 /opt/moody'")
    assert "A process of it is stopped" in moves(cluster, 30)


def test_shedding_is_reported_and_spared(cluster):
    add(cluster)
    sh(cluster, "echo shed >/run/mood")
    await_finding(cluster, "unsteady", timeout=60)
    is_spared(cluster, 20)
    recovers(cluster)


def test_a_server_that_works_gets_the_outage_limit(cluster):
    add(cluster, f"{URL} -p Outage_limit=25")
    await_probes(cluster)
    sh(cluster, "echo spin >/run/mood")
    await_finding(cluster, "works")
    status = sh(cluster, STATUS)
    assert "moves or restarts it. That times out in" in status, status
    assert "It is moved or restarted in" in sh(cluster, "clrg explain web-rg | tr -s ' \\n' ' '")
    is_spared(cluster)
    moves(cluster, 25)


def test_a_backend_that_hangs_is_named(cluster):
    add(cluster)
    await_probes(cluster)
    mute = "import socket, time; s = socket.create_server(('', 81)); time.sleep(999)"
    cluster.clients.append(cluster.lab.popen("client1", "python3", "-c", mute))
    assert poll(lambda: ":81" in sh(cluster, "ss -Hltn", "client1"), 10)
    address = cluster.lab.address("client1", "pub0")
    sh(cluster, f"echo backend http://{address}:81/ >/run/mood")
    until(cluster, STATUS, f"It waits for {address}:81")
    is_spared(cluster)
    recovers(cluster)


def test_a_declared_backend_excuses(cluster):
    sh(cluster, "cluster service add api -n node3 --address app2 --port 81 "
                "--run 'cd /; python3 -m http.server 81'")
    add(cluster, f"{URL} --needs api")
    sh(cluster, "echo backend http://app2:81/ >/run/mood; clrg offline api-rg; echo broken >/run/mood")
    until(cluster, STATUS, "It needs api, which does not serve")
    is_spared(cluster)
    sh(cluster, "clrg offline web-rg; rm /run/mood; clrg online web-rg || :")
    assert starts(cluster) == ["node1"]
    sh(cluster, "clrg online api-rg")
    until(cluster, ASK, "node1")
    assert "no database or service" in sh(cluster, "! cluster service set web --needs nosuch")
    assert "Needs api" in " ".join(sh(cluster, "cluster service status web").split())
    assert "web needs api, and will fail" in sh(cluster, "cluster service remove --dry-run api")
    sh(cluster, "cluster service set web --needs ''")
    assert sh(cluster, "scha_resource_get -O Resource_dependencies -R web").split() == ["web-ip"]


def test_a_cause_on_all_nodes_costs_one_move(cluster):
    add(cluster)
    sh(cluster, "echo broken >/shared/mood")
    cluster.wait_online("web-rg", "node2", timeout=30)
    until(cluster, STATUS, "the cause is probably not this node. It keeps running")
    time.sleep(20)
    sh(cluster, f"rm /shared/mood; {ASK}")
    recovers(cluster)
    assert starts(cluster) == ["node1", "node2"]
    sh(cluster, "echo broken >/run/mood", "node2")
    cluster.wait_online("web-rg", "node3", timeout=15)


def test_without_a_probe_a_deadlock_is_reported_and_cured(cluster):
    add(cluster, "-p Outage_limit=25")
    sh(cluster, "echo deadlock >/run/mood")
    crowd(cluster, 5)
    await_finding(cluster, "hung", timeout=15)
    assert "the server does not read their requests" in moves(cluster, 25)


def test_without_a_probe_long_requests_are_spared(cluster):
    add(cluster, "-p Outage_limit=12")
    sh(cluster, f"for i in 1 2 3 4 5; do sleep 1; {ASK}; done; echo slow 40 >/run/mood")
    crowd(cluster, 3)
    await_finding(cluster, "unanswered", timeout=30)
    is_spared(cluster, 15)


def test_a_server_on_udp_that_reads_nothing_moves(cluster):
    each(cluster, "cat >/opt/sink.py", input="import socket\ns = socket.socket(type=socket.SOCK_DGRAM)\n"
         "s.bind(('', 514))\nwhile True:\n    s.recv(99)\n")
    sh(cluster, "cluster service add web --address app1 --port 514/udp --run 'exec python3 /opt/sink.py'")
    cluster.clients.append(cluster.lab.popen(
        "client1", "python3", "-c", "import socket, time\nwhile True:\n time.sleep(0.01)\n"
        " socket.socket(type=socket.SOCK_DGRAM).sendto(b'x', ('app1', 514))"))
    time.sleep(SPARED_S)
    assert finding(cluster) is None
    cluster.wait_online("web-rg", "node1")
    sh(cluster, "pkill -STOP -f '^python3 /opt/sink'")
    await_finding(cluster, "hung", timeout=12)
    cluster.wait_online("web-rg", "node2", timeout=20)


def test_a_command_that_is_slow_by_itself_kills_nothing(cluster):
    add(cluster, "--probe 'test ! -e /run/mood || sleep 7'")
    await_probes(cluster)
    sh(cluster, "echo fine >/run/mood")
    await_finding(cluster, "slow_probe", timeout=30)
    await_finding(cluster, None, timeout=40)
    assert starts(cluster) == ["node1"]


def test_an_ocf_agent_has_the_judge(cluster):
    each(cluster, "install -D /dev/stdin /usr/lib/ocf/resource.d/own/moody", input=AGENT)
    add(cluster, "", "-t ocf:own:moody")
    await_probes(cluster)
    sh(cluster, "echo once >/run/mood")
    until(cluster, "test -e /run/mood || echo asked", "asked")
    is_spared(cluster, 2)
    crowd(cluster, 2)
    sh(cluster, "pkill -STOP -f '^python3 /opt/moody'")
    moves(cluster, 20)
    await_finding(cluster, None)


def test_the_only_node_restarts_it(cluster):
    add(cluster)
    await_probes(cluster)
    sh(cluster, "clrg set -n node1 web-rg; pkill -STOP -f '^python3 /opt/moody'")
    assert poll(lambda: starts(cluster) == ["node1", "node1"], 15)
    recovers(cluster)


def test_a_suspended_group_is_only_reported(cluster):
    add(cluster)
    sh(cluster, "clrg suspend web-rg; echo broken >/run/mood")
    until(cluster, STATUS, "web of web-rg is faulted")
    is_spared(cluster, 3)
    recovers(cluster)
    sh(cluster, "clrg resume web-rg")


def test_sun_s_commands_keep_sun_s_policy(cluster):
    sh(cluster, "clrt list SUNW.gds || clrt register SUNW.gds; clrg create -n node1,node2 web-rg; "
                "clrs create -g web-rg -t SUNW.gds -p Network_aware=false -p Thorough_probe_interval=1 "
                "-p Start_command='exec python3 /opt/moody.py 80' "
                "-p Probe_command='curl -fs --noproxy \\* localhost || exit 100' web; "
                "clrg online -M web-rg; echo once >/run/mood")
    assert poll(lambda: starts(cluster) == ["node1", "node1"], 15)
    assert json.loads(sh(cluster, "clrg explain --json web-rg"))[0]["online"] == ["node1"]


def test_a_broken_instance_of_a_scalable_service_gets_no_clients(cluster):
    sh(cluster, "cluster service add web --scalable --address app1 --port 80 -n node1,node2 "
                f"--run 'exec python3 /opt/moody.py 80' {URL} -p Failover_mode=LOG_ONLY")
    many = f"for i in $(seq 20); do {ASK} || printf failed; echo; done | sort -u"
    assert poll(lambda: sh(cluster, many, "client1").split() == ["node1", "node2"], 20)
    sh(cluster, "echo broken >/run/mood", "node2")
    await_finding(cluster, "broken")
    assert poll(lambda: sh(cluster, many, "client1").split() == ["node1"], 10)
    recovers(cluster)
    assert poll(lambda: sh(cluster, many, "client1").split() == ["node1", "node2"], 20)

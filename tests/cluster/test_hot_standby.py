"""A program runs on all its nodes, and its address goes to an instance that is well."""
import contextlib
import json
import subprocess
import time

import pytest
from service_tools import attempt, each, refused, sh, until
from standby_tools import (ADD, NODES, PLAIN, answer, await_answer, await_standbys, install, listing, pids,
                           remove)
from visitors_lab import Visitors

pytestmark = pytest.mark.long

SESSION = """import socket, sys
s = socket.create_connection(("app1", 8000))
for _ in sys.stdin:
    try:
        s.sendall(b"KEEP")
        print(s.recv(99).split()[-1].decode(), flush=True)
    except (OSError, IndexError):
        print("broken", flush=True)
"""
UDP = """import socket, sys
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.settimeout(1)
s.sendto(b"?", ("10.88.0.201", 8000))
print(s.recv(99).decode())
"""
# Sends a datagram every 2 ms until its input ends.  Prints their number, and who has answered how many.
STREAM = """import collections, json, select, socket, sys
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 20)
sent, answers = 0, collections.Counter()
def read(seconds):
    while answers.total() < sent and select.select([s], [], [], seconds)[0]:
        answers[s.recv(99).split()[-1].decode()] += 1
while not select.select([sys.stdin], [], [], 0.002)[0]:
    if sent - answers.total() < 100:       # more could overflow the socket of a server that gets no CPU
        sent += s.sendto(b"?", ("10.88.0.201", 8000))
    read(0)
read(3)
print(json.dumps([sent, answers]))
"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    made = make_cluster(nodes=3)
    install(made)
    return made


@pytest.fixture(autouse=True)
def web(cluster):
    yield
    remove(cluster)


def visitors(cluster):
    return Visitors(cluster.lab, "http", "app1", 8000, 0.05, "/")


class Session:
    def __init__(self, cluster):
        self.process = cluster.lab.popen("client1", "/usr/bin/python3", "-c", SESSION, text=True,
                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def ask(self):
        print(file=self.process.stdin, flush=True)
        return self.process.stdout.readline().strip()


@contextlib.contextmanager
def address_stays(cluster, node):
    """The kernel of that node never removes the address, and its server answers each datagram."""
    pipes = {"text": True, "stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    changes = cluster.lab.popen(node, "sh", "-c", "ip -o monitor address & read _; kill $!", **pipes)
    stream = cluster.lab.popen("client1", "/usr/bin/python3", "-c", STREAM, **pipes)
    try:
        yield
    finally:
        (sent, answers), changed = json.loads(stream.communicate()[0]), changes.communicate()[0]
    print("datagrams:", sent)
    assert (answers, [line for line in changed.splitlines() if "10.88.0.201" in line]) == ({node: sent}, [])


@pytest.mark.parametrize("fault", ["pkill -KILL -x app", "pkill -STOP -x app", "touch /run/broken"])
def test_the_address_leaves_an_ill_instance_before_its_cure(cluster, fault):
    sh(cluster, ADD)
    before = pids(cluster)
    assert all(before.values()) and answer(cluster) == "v1 node1"
    sh(cluster, fault)
    await_answer(cluster, "v1 node2")
    assert "KILL" in fault or pids(cluster)["node1"] == before["node1"]
    assert "the instance of web-rg on node1 is not well" in sh(cluster, "clrg explain web-sa-rg")
    cluster.wait_for(lambda _: pids(cluster)["node1"] not in ("", before["node1"]), "node1", 30, "a cure")
    sh(cluster, "rm -f /run/broken")
    await_standbys(cluster)
    assert listing(cluster)["nodes"] == ["node2"] and pids(cluster)["node2"] == before["node2"]


def test_new_clients_wait_for_the_standby_while_the_judge_decides(cluster):
    sh(cluster, ADD)
    with visitors(cluster) as seen:
        sh(cluster, "pkill -STOP -x app")
        await_answer(cluster, "v1 node2")
    assert [visit for visit in seen.visits if visit.outcome == "ok" and visit.connected > visit.began + 0.3]


def test_only_the_instance_with_the_clients_counts_for_availability(cluster):
    def causes():
        return [one["cause"] for one in json.loads(sh(cluster, "cluster availability --json hot"))[
            "services"][0]["interruptions"]]

    sh(cluster, ADD.replace(" web ", " hot "))
    sh(cluster, "touch /run/broken", "node2")
    until(cluster, "cluster status --short", "hot of hot-rg is")
    assert causes() == []
    sh(cluster, "touch /run/broken")
    await_answer(cluster, "v1 node3")
    cluster.wait_for(lambda _: causes() == ["service_failure"], "node1", 20, "one interruption")
    sh(cluster, "cluster service remove hot")


def test_a_common_fault_neither_moves_nor_kills_the_instance_with_the_clients(cluster):
    each(cluster, "ln -sf /shared/backend-down /run/broken")
    sh(cluster, ADD)
    before = pids(cluster)
    sh(cluster, "touch /shared/backend-down")
    until(cluster, "cluster status --short", "Its standbys fail, too")
    cluster.wait_for(lambda _: pids(cluster)["node2"] not in ("", before["node2"]), "node1", 30, "a cure")
    time.sleep(8)       # longer than a cure of the active instance would take
    sh(cluster, "rm /shared/backend-down")
    await_standbys(cluster)
    assert answer(cluster) == "v1 node1" and pids(cluster)["node1"] == before["node1"]


def test_an_ill_standby_is_a_problem_and_gets_no_clients(cluster):
    sh(cluster, ADD)
    sh(cluster, "touch /run/broken", "node2")
    until(cluster, "cluster status --short", "web of web-rg is")
    assert listing(cluster)["state"] == "online"
    assert "is not well" in refused(cluster, "cluster service move web -n node2")
    cluster.lab.crash("node1")
    cluster.wait_for(lambda _: answer(cluster) == "v1 node3", "node3", 30, "the well standby")
    cluster.lab.boot("node1")
    cluster.wait_members()


def test_standbys_that_stay_ill_remain_a_problem(cluster):
    sh(cluster, ADD)
    for node in ("node2", "node3"):
        sh(cluster, "touch /run/broken", node)
    until(cluster, "cluster service status web | grep -c 'A restart has not helped'", "2")
    said = attempt(cluster, "cluster status --short")[1]
    assert "web of web-rg is" in said and "node3" in said.split("web of web-rg is", 1)[1], said
    code, said = attempt(cluster, "clnode check-stop node1")
    assert code and "No other node can take web-sa-rg" in said, said


def test_a_restart_first_brings_back_standbys_that_have_failed_to_start(cluster):
    each(cluster, "mkdir -p /etc/app; echo v1 >/etc/app/version")
    sh(cluster, ADD.replace("app v1", "app /etc/app/version"))
    for node, problem in (("node2", "web-rg has no instance on node2"), ("node3", "No other node can take")):
        sh(cluster, "echo exits >/etc/app/version; pkill -KILL -x app", node)
        until(cluster, "cluster status --short", problem)
    each(cluster, "echo v2 >/etc/app/version")
    with visitors(cluster) as seen:
        sh(cluster, "cluster service restart web")
    assert (seen.failures, answer(cluster), all(pids(cluster).values())) == ([], "v2 node2", True)


def test_a_job_runs_where_the_clients_are(cluster):
    sh(cluster, f"{ADD}; cluster job add chore --with web -s '0 0 1 1 *' --run hostname")
    try:
        sh(cluster, "cluster service move web -n node3")
        cluster.wait_online("chore-rg", on="node3")
        sh(cluster, "pkill -KILL -x app", "node3")
        cluster.wait_online("chore-rg", on="node1")
    finally:
        sh(cluster, "cluster job remove chore")


def test_planned_moves_and_changes_fail_no_request(cluster):
    sh(cluster, ADD)
    with visitors(cluster) as seen:
        before, session = pids(cluster), Session(cluster)
        assert session.ask() == "node1"
        sh(cluster, "cluster service move web")
        assert (answer(cluster), pids(cluster), session.ask()) == ("v1 node2", before, "broken")
        assert "8000" not in sh(cluster, "ss -Htn state established src 10.88.0.201")
        sh(cluster, "cluster service set web --run '/opt/app v2'")
        assert answer(cluster).startswith("v2")
        for command in ("cluster service restart web", "clrg restart web-rg"):
            before = pids(cluster)
            sh(cluster, command)
            assert all(pid not in ("", before[node]) for node, pid in pids(cluster).items())
        node = listing(cluster)["nodes"][0]
        sh(cluster, f"clnode standby {node}")
        assert not pids(cluster)[node]
        sh(cluster, f"clnode unstandby {node}")
        await_standbys(cluster)
    assert not seen.failures


@pytest.mark.parametrize("version", ["exits", "errs"])
@pytest.mark.parametrize("how", ["set", "restart", "sync"])
def test_a_broken_version_reaches_no_client(cluster, how, version):
    each(cluster, "mkdir -p /etc/app; rm -rf /var/cluster/files/web-rg; echo v1 >/etc/app/version")
    sh(cluster, ADD.replace("app v1", "app /etc/app/version") + " --reload HUP --files /etc/app")
    if (how, version) == ("sync", "exits"):
        version = "errs"        # a reload cannot end it; this case has an ill standby instead
        sh(cluster, "touch /run/broken", "node2")
        until(cluster, "cluster status --short", "web of web-rg is")
    if how == "restart":
        each(cluster, f"echo {version} >/etc/app/version")
    active = pids(cluster)["node1"]
    with visitors(cluster) as seen:
        code, said = attempt(cluster, {
            "set": f"cluster service set web --run '/opt/app {version}'",
            "restart": "cluster service restart web",
            "sync": f"echo {version} >/etc/app/version; cluster service sync --reload web"}[how])
    assert code and ("keeps the clients" if how == "restart" else "again, and serves") in said, said
    assert (seen.failures, answer(cluster), pids(cluster)["node1"]) == ([], "v1 node1", active)
    each(cluster, "echo v1 >/etc/app/version; rm -f /run/broken")
    if how == "restart":
        sh(cluster, "cluster service restart web")
    await_standbys(cluster)


def test_it_is_switched_on_and_off_under_its_clients(cluster):
    tables = "cluster export --text | grep -v '^#\\|^\\[' | sort"
    sh(cluster, f"{PLAIN}; cluster service move web -n node2; "
                "cluster service add more --with web --port 8001 --run 'PORT=8001 /opt/app more'")
    plain, before = sh(cluster, tables), pids(cluster)
    with visitors(cluster) as seen, address_stays(cluster, "node2"):
        session = Session(cluster)
        assert session.ask() == "node2"
        sh(cluster, "cluster service set web --hot-standby")
        await_standbys(cluster)
        assert "--hot-standby" in sh(cluster, "cluster export --short")
        assert session.ask() == "node2"
        sh(cluster, "cluster service set web --no-hot-standby")
        assert session.ask() == "node2"
    assert (seen.failures, pids(cluster), sh(cluster, tables)) == ([], before, plain)
    print("the longest request:", max(visit.ended - visit.began for visit in seen.visits))


@pytest.mark.parametrize("add, option", [(PLAIN, "--hot-standby"), (ADD, "--no-hot-standby")])
def test_the_address_is_watched_and_moves_after_it_has_changed_its_group(cluster, add, option):
    sh(cluster, f"{add}; cluster service set web {option}")
    assert sh(cluster, "pgrep -cx lh_probe").strip() == "1"
    sh(cluster, "ip address del $(ip -o address show to 10.88.0.201 | awk '{print $4, \"dev\", $2}')")
    await_answer(cluster, "v1 node1")
    sh(cluster, "cluster service move web -n node3")
    assert answer(cluster) == "v1 node3"
    assert sh(cluster, "ip -o address show to 10.88.0.201; pgrep -x lh_probe || :") == ""


def test_a_service_that_is_switched_off_gets_standbys_and_starts_with_its_address(cluster):
    sh(cluster, f"{PLAIN}; clrg offline web-rg; cluster service set web --hot-standby", "node2")
    assert "is down" not in sh(cluster, "cluster status --short") and not any(pids(cluster).values())
    for command in (":", "clrg offline web-sa-rg"):
        sh(cluster, f"{command}; cluster service start web")
        assert answer(cluster).startswith("v1")


def test_the_switch_keeps_failback_and_forgets_a_choice_of_instances(cluster):
    sh(cluster, f"{ADD}; clrg set -p Failback=true web-sa-rg; clrg switch -n node1 web-rg")
    assert "True" in sh(cluster, "cluster service set web --no-hot-standby; clrg show -p Failback web-rg")
    sh(cluster, "cluster service set web --hot-standby")
    assert all(pids(cluster).values())


@pytest.mark.parametrize("add, option", [(PLAIN, "--hot-standby"), (ADD, "--no-hot-standby")])
def test_a_suspended_service_is_not_switched(cluster, add, option):
    sh(cluster, f"{add}; clrg suspend web-rg")
    said = attempt(cluster, f"cluster service set web {option}")[1]
    sh(cluster, "clrg resume web-rg")
    assert "first run clrg resume" in said and answer(cluster) == "v1 node1"


def test_the_switch_names_a_standby_that_does_not_start(cluster):
    each(cluster, "mkdir -p /etc/app; echo v1 >/etc/app/version")
    sh(cluster, "echo exits >/etc/app/version", "node3")
    sh(cluster, PLAIN.replace("app v1", "app /etc/app/version"))
    said = attempt(cluster, "cluster service set web --hot-standby")[1]
    assert "No standby runs on node3" in said and "node2" not in said, said


def test_services_that_share_the_address_move_together(cluster):
    sh(cluster, f"{ADD}; cluster service add more --with web --port 8001 --run 'PORT=8001 /opt/app more'")
    node = listing(cluster)["nodes"][0]
    assert answer(cluster, "http://app1:8001/") == f"more {node}"
    sh(cluster, "pkill -KILL -f 'app mor[e]'", node)
    cluster.wait_for(lambda _: listing(cluster)["nodes"] not in ([], [node]), "node1", 30, "a move")
    await_standbys(cluster)
    with visitors(cluster) as seen:
        sh(cluster, "cluster service restart more")
    assert not seen.failures


@pytest.mark.parametrize("bound, options", [
    ("10.88.0.201", "--address app1 --port 8000"),
    ("10.88.0.201", "--address app1 --port 8000 --probe http://app1:8000/"),
    ("10.88.0.201", "--address app1 --port 8000 --probe http://10.88.0.201:8000/"),
    ("10.88.0.201", "--address 10.88.0.201 --port 8000/udp"),
    ("fd88::201", "--address fd88::201 --port 8000/tcp6 --probe 'http://[fd88::201]:8000/'"),
    ("::", "--address fd88::201 --port 8000/tcp6")])
def test_a_server_may_bind_the_floating_address(cluster, bound, options):
    def asked():
        if "udp" in options:
            return cluster.lab.exec("client1", "/usr/bin/python3", "-c", UDP, check=False).stdout.strip()
        return answer(cluster, "http://[fd88::201]:8000/" if ":" in bound else "http://app1:8000/")

    sh(cluster, f"cluster service add web --hot-standby {options} --run '/opt/app v1 {bound}'")
    before = pids(cluster)
    assert asked() == "v1 node1" and all(before.values())
    sh(cluster, "pkill -KILL -x app")
    cluster.wait_for(lambda _: asked() == "v1 node2", "node1", 30, "an answer of the standby")
    await_standbys(cluster)
    assert pids(cluster)["node2"] == before["node2"]
    sh(cluster, "cluster service remove web")
    for node in NODES:
        assert sh(cluster, "cat /proc/sys/net/ipv[46]/ip_nonlocal_bind", node).split() == ["0", "0"]


def test_a_probe_of_the_floating_address_asks_the_instance_on_its_own_node(cluster):
    sh(cluster, ADD.replace("localhost", "app1"))
    sh(cluster, "touch /run/broken", "node3")
    until(cluster, "cluster status --short", "Its monitor on node3")


def test_a_firewall_before_the_address_is_noticed(cluster):
    sh(cluster, ADD)
    time.sleep(9)       # two rounds of knocks; only a service that has answered can be missed
    sh(cluster, "nft 'add table inet t; add chain inet t c { type filter hook input priority 0; }; "
                "add rule inet t c iif != lo tcp dport 8000 drop'")
    until(cluster, "cluster status --short", "It is not known whether web")
    sh(cluster, "nft delete table inet t")


def test_nginx_as_a_type_with_a_routed_address(cluster):
    each(cluster, "mkdir -p /etc/front; cat >/etc/front/nginx.conf",
         input='events {} http { access_log off; server { listen 10.99.0.1:80; return 200 "$hostname"; } }')
    sh(cluster, "cluster service add web --hot-standby --address 10.99.0.1 --routed --port 80 "
                "-t PARHELION.nginx -p Confdir_list=/etc/front")
    for node in ("node1", "node2"):
        cluster.lab.sh("client1", f"ip route replace 10.99.0.1 via {cluster.lab.address(node)}")
        await_answer(cluster, node, "http://10.99.0.1/")
        assert [other for other in NODES if sh(cluster, "ip -o address show to 10.99.0.1", other)] == [node]
        sh(cluster, "pkill -KILL -x nginx", node)


def test_its_nodes_can_change(cluster):
    sh(cluster, ADD + " -n node1,node2")
    with visitors(cluster) as seen:
        sh(cluster, "cluster service set web -n node2,node3")
        cluster.wait_for(lambda _: [bool(pid) for pid in pids(cluster).values()] == [False, True, True],
                         "node1", 30, "the new instances")
    assert not seen.failures


@pytest.mark.parametrize("command, words", [
    (f"{ADD} --data /var/lib/app", "with data cannot"),
    (f"{ADD} --scalable", "not both"),
    (f"{ADD} --health-port 81", "a load balancer would send clients"),
    (f"{ADD} -n node1", "two nodes"),
    ("cluster service add web --run true --hot-standby", "needs --address")])
def test_what_cannot_have_one_is_refused(cluster, command, words):
    assert words in refused(cluster, command)


def test_a_group_with_standbys_does_not_become_a_failover_group(cluster):
    sh(cluster, ADD)
    assert "standbys" in refused(cluster, "clrg set -p Hot_standby=false -p Maximum_primaries=1 "
                                          "-p Desired_primaries=1 web-rg")
    assert "with data cannot" in refused(cluster, "cluster service set web --data /var/lib/app")
    assert "a change of its own" in refused(cluster, "cluster service set web --no-hot-standby --run true")

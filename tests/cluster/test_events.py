"""Watch, cluster watch and alerts on three real nodes."""
import json
import pathlib
import re

import pytest

from conftest import do
from polling import poll

ALERTS = "/etc/cluster/alerts.d"
# Notes each event.  While /tmp/hang exists, it hangs before that.
RECORDER = """#!/bin/sh
[ -e /tmp/hang ] && exec sleep 600
echo "$CRM_alert_kind $CRM_alert_node $CRM_alert_desc" >>/var/variables
cat >>/var/alerts
"""
CLIENT = r"""
import json, os, socket
def call(method="Watch", more=True, **parameters):
    s = socket.socket(socket.AF_UNIX)
    s.connect("/run/cluster/clusterd.sock")
    s.sendall(json.dumps({"method": "org.parhelion.Cluster." + method, "more": more, "parameters": parameters}).encode() + b"\0")
    rest = b""
    while data := s.recv(65536):
        *replies, rest = (rest + data).split(b"\0")
        for reply in map(json.loads, replies):
            yield reply.get("error") or reply["parameters"]
"""


@pytest.fixture(scope="module")
def whole(make_cluster):
    cluster = make_cluster(nodes=3, clients=0)
    cluster.web()
    return cluster


@pytest.fixture
def cluster(whole):
    whole.mend()
    for node in whole.nodes():
        whole.lab.sh(node, f"rm -f {ALERTS}/* /var/alerts /tmp/hang")
    return whole


def until(condition, timeout=60):
    result = poll(condition, timeout)
    assert result
    return result


def read(cluster, node, path):
    file = pathlib.Path(cluster.lab.disk_path(node, path))
    return file.read_text() if file.exists() else ""


def events(cluster, on, path, **members):
    lines = map(json.loads, read(cluster, on, path).split("\n")[:-1])
    return [event for event in lines if members.items() <= event.items()]


def install(cluster, name, text, nodes=None):
    for node in nodes or cluster.nodes():
        cluster.lab.exec(node, "install", "-D", "/dev/stdin", f"{ALERTS}/{name}", input=text)
    for node in nodes or cluster.nodes():
        until(lambda: f"alert program {name} gets the events" in cluster.log(node))


def client(cluster, code):
    cluster.lab.exec("node1", "/usr/bin/python3", "-", input=CLIENT + code, timeout=200)


def roles(cluster):
    president = cluster.president()
    return president, *sorted(set(cluster.nodes()) - {president})


def test_resume_and_limits(cluster):
    client(cluster, """
os.setuid(65534)
first = next(call())
resumed = call(stream=first["stream"], after=first["n"] - 2)
assert (first["begin"], next(resumed)["begin"]) == ("state", "resume")
assert next(r for r in resumed if "event" in r)["event"]["n"] == first["n"] - 1
assert next(call(stream="other", after=1))["begin"] == "anew"
assert next(call(after=1)).endswith("InvalidParameter")
assert next(call(more=False)).endswith("ExpectedMore")
assert next(call("ConfirmAlert", program="mail", key="1")).endswith("PermissionDenied")
calls = [call() for _ in range(16)]
assert "org.parhelion.TooManyConnections" in [next(c) for c in calls]
""")


@pytest.mark.long
def test_a_watcher_right_after_a_change_gets_the_new_state(cluster):
    client(cluster, """
import itertools, subprocess
for node in "node2", "node3", "node1":
    subprocess.run(["clrg", "switch", "-n", node, "web-rg"], check=True)
    replies = call()
    group, = (r["group"] for r in itertools.takewhile(lambda r: "complete" not in r, replies) if "group" in r)
    replies.close()
    assert [on["node"] for on in group["nodes"] if on["state"] == "ONLINE"] == [node], group
""")


@pytest.mark.long
def test_watch_groups_replies_to_changes_of_its_groups(cluster):
    client(cluster, """
import subprocess
assert next(call("WatchGroups", more=False, groups=["web-rg"])).endswith("ExpectedMore")
for bad in [], ["g"] * 9, "web-rg", [1], None:
    assert next(call("WatchGroups", groups=bad)).endswith("InvalidParameter"), bad
replies = call("WatchGroups", groups=["none-rg", "web-rg"])
assert next(replies) == {}
subprocess.run("clrg restart web-rg".split(), check=True)
assert next(replies) == {}
""")


def test_unsafe_programs_are_refused(cluster):
    cluster.lab.sh("node1", f"cd {ALERTS}; install -m 775 /bin/true shared; install -o nobody /bin/true foreign; touch text; "
                            "install -D /bin/true /var/open/true; chmod 777 /var/open; ln -s /var/open/true link")
    for cure in f"chmod go-w {ALERTS}/shared", f"chown root {ALERTS}/foreign", f"chmod +x {ALERTS}/text", "chmod go-w /var/open":
        until(lambda: cure in cluster.log("node1"))


@pytest.mark.long
@pytest.mark.timeout(240)
def test_a_problem_that_lasts_is_an_alert(cluster):
    def told():
        return [(e["severity"], e["text"]) for node in cluster.nodes() for e in events(cluster, node, "/var/alerts", kind="problem", group="web-rg")]
    install(cluster, "lasting", RECORDER)
    do(cluster, "clrg suspend web-rg")
    until(told, 90)
    do(cluster, "clrg resume web-rg")
    until(lambda: len(told()) > 1)
    assert told() == [("warning", "web-rg would not fail over"), ("notice", "no longer a problem: web-rg would not fail over")]


def test_no_other_node_can_take_a_group(cluster):
    """A group that follows another one is not at risk, although it may not start elsewhere now."""
    do(cluster, "clrg create -p RG_affinities=++web-rg with-rg")
    do(cluster, "clrg create -n node1,node2 -p RG_affinities=--web-rg apart-rg")
    do(cluster, "clrg online -M with-rg apart-rg")
    overview = do(cluster, "cluster status --short")
    assert re.findall("No other node can take (.*)", overview) == ["apart-rg"] and "web-rg runs there" in overview
    do(cluster, "clrg delete -F with-rg apart-rg")


def test_the_president_dies_with_alerts_in_its_queue(cluster):
    president, second, third = roles(cluster)
    do(cluster, f"clrg switch -n {president} web-rg")
    install(cluster, "recorder", RECORDER)
    cluster.lab.spawn(third, "sh", "-c", "exec cluster watch --json >/var/watch")
    state = until(lambda: events(cluster, third, "/var/watch"))[0]
    assert state["kind"] == "state" and state["live"] and state["explain"]["web-rg"]["group"] == "web-rg"

    # The receipt of an event is sent before the next event is delivered.
    for group in "one", "two":
        do(cluster, f"clrg create {group}", node=president)
    until(lambda: events(cluster, president, "/var/alerts", group="two"))
    cluster.lab.sh(president, "touch /tmp/hang")
    do(cluster, "clrg create three", node=president)
    cluster.lab.crash(president)

    def alerts(**members):
        return [event for node in cluster.nodes() for event in events(cluster, node, "/var/alerts", **members)]

    recovery = {"kind": "recovery", "group": "web-rg", "name": "node_failure"}
    until(lambda: alerts(**recovery) and events(cluster, third, "/var/watch", **recovery))
    assert [len(alerts(group="one")), len(alerts(group="three")), len(alerts(kind="node", to="DOWN"))] == [1, 1, 1]
    assert f"node {president} lost\n" in read(cluster, second, "/var/variables") + read(cluster, third, "/var/variables")

    numbers = [event["n"] for event in events(cluster, third, "/var/watch")]
    assert numbers == list(range(state["n"], state["n"] + len(numbers)))
    moves = events(cluster, third, "/var/watch", kind="group", group="web-rg")[-3:]
    assert [move["to"] for move in moves] == ["OFFLINE", "PENDING_ONLINE", "ONLINE"] and f"{president} died" in moves[0]["why"]


@pytest.mark.long
def test_a_pulled_cable_shows_on_a_terminal_within_a_second(cluster):
    def screen():
        return cluster.lab.sh("node3", "tmux capture-pane -p")

    cluster.wait_for(lambda s: all(p.get("rtt_us") and p.get("mtu") == 1500 for p in s["paths"]), why="measured links")
    cluster.lab.sh("node3", "tmux new -d -x 90 -y 40 /usr/cluster/bin/cluster watch")
    until(lambda: "3 of 3 nodes" in screen())
    cluster.lab.cut("node2", "priv1")
    until(lambda: "node2 has lost link 2" in screen(), timeout=1)
    cluster.lab.heal()
    until(lambda: "has lost link" not in screen() and "node3:priv1 works" in screen())
    cluster.lab.sh("node3", "tmux resize-window -x 60 -y 12")
    until(lambda: screen().startswith("Cluster") and "more lines" in screen())
    cluster.lab.sh("node3", "pkill -o -x clusterd")
    until(lambda: screen().startswith("NOT LIVE"))
    assert "clusterd" in cluster.cmd("node3", "cluster", "watch").stderr
    cluster.lab.crash("node3")


@pytest.mark.long
def test_a_reader_that_stops_is_told_to_begin_anew(cluster):
    client(cluster, """
stopped = call()
first = next(stopped)
for i in range(6000):
    assert next(call("Request", False, request={"op": "status", "rg": "web-rg", "rs": "web", "status": "OK", "msg": f"{i:200}"})) == {}
again = next(r for r in stopped if "begin" in r)
assert again["begin"] == "anew" and again["n"] > first["n"] + 3000
""")


@pytest.mark.long
def test_another_node_steps_in_when_a_program_hangs(cluster):
    president, second, third = roles(cluster)
    install(cluster, "hanging", RECORDER)
    cluster.lab.sh(president, "touch /tmp/hang")
    do(cluster, "clrg create four")
    until(lambda: events(cluster, second, "/var/alerts", group="four"))
    assert "it was killed after 10 s" in cluster.log(president) and not events(cluster, third, "/var/alerts", group="four")
    cluster.lab.sh(third, "pkill -KILL -x alertd")
    until(lambda: events(cluster, third, "/var/alerts", kind="missed"))


@pytest.mark.long
def test_a_total_outage(cluster):
    install(cluster, "outage", RECORDER)
    for node in "node1", "node3", "node2":
        cluster.lab.crash(node)
    for node in "node2", "node3":
        cluster.lab.boot(node)
    until(lambda: any(events(cluster, node, "/var/alerts", kind="cluster", severity="warning") for node in ("node2", "node3")))
    cluster.mend()
    told = {node: do(cluster, "cluster timeline --short", node=node) for node in cluster.nodes()}
    assert "cluster was down for" in told["node2"] and "cluster was down for" in told["node3"] and "cluster was down for" not in told["node1"]


RECEIVERS = r"""
import http.server, socketserver, threading
class Hook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        open("/var/webhook", "ab", 0).write(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(204)
        self.end_headers()
class Mail(socketserver.StreamRequestHandler):
    def handle(self):
        self.wfile.write(b"220 ready\r\n")
        for line in self.rfile:
            if line == b"DATA\r\n":
                self.wfile.write(b"354 go on\r\n")
                open("/var/letters", "ab", 0).writelines(iter(self.rfile.readline, b".\r\n"))
            self.wfile.write(b"250 ok\r\n")
threading.Thread(target=http.server.HTTPServer(("127.0.0.1", 8080), Hook).serve_forever).start()
socketserver.TCPServer(("127.0.0.1", 25), Mail).serve_forever()
"""


@pytest.mark.long
def test_samples(cluster):
    node = cluster.president()
    cluster.lab.sh(node, r"ln -s /usr/bin/msmtp /usr/local/sbin/sendmail; printf 'account default\nhost 127.0.0.1\nfrom root@lab\n' >/etc/msmtprc; "
                         r"printf 'defVersion 2c\ndefCommunity public\n' >/etc/snmp/snmp.conf")
    cluster.lab.spawn(node, "/usr/bin/python3", "-c", RECEIVERS)
    cluster.lab.spawn(node, "snmptrapd", "-f", "-m", "", "-Lf", "/var/traps", "--authCommunity=log public", "127.0.0.1:162")
    until(lambda: all(f"127.0.0.1:{port} " in cluster.lab.sh(node, "ss -lntu") for port in (25, 162, 8080)))
    for name in "mail", "webhook", "snmptrap":
        sample = cluster.lab.exec(node, "cat", f"/usr/cluster/lib/alerts/{name}").stdout
        install(cluster, name, sample.replace("https://hooks.example.org", "http://127.0.0.1:8080"), [node])
    do(cluster, "clrg restart web-rg")
    until(lambda: events(cluster, node, "/var/webhook", kind="recovery", group="web-rg"))
    until(lambda: re.search(r"Subject: \[.*\] web-rg runs again(?s:.*)3 of 3 nodes", read(cluster, node, "/var/letters")))
    until(lambda: 'STRING: "web-rg runs again' in read(cluster, node, "/var/traps"))
    assert not events(cluster, node, "/var/webhook", severity="info")


def shown(cluster, text, node="node1"):
    """Waits until the overview has this text, and returns it."""
    return until(lambda: text in (overview := cluster.cmd(node, "cluster", "status", "--short").stdout) and overview)


@pytest.mark.long
def test_a_node_without_public_network_is_no_spare(cluster):
    do(cluster, "clrg switch -n node1 web-rg")
    for node in "node2", "node3":
        cluster.lab.cut(node, "pub0")
    shown(cluster, "Not node2: it has no public network. Not node3: it has no public network.")
    forecast = do(cluster, "cluster simulate --crash node1")
    assert "web-rg: online on no node" in forecast and "fails: the node has no public network" in forecast
    cluster.lab.heal()
    until(lambda: "web-rg: online on node2" in do(cluster, "cluster simulate --crash node1"))


def follow_advice(cluster, problem):
    do(cluster, re.search("  # (.*)", shown(cluster, problem))[1])
    until(lambda: "  ! " not in do(cluster, "cluster status --short"))


@pytest.mark.long
@pytest.mark.parametrize("cause, problem", [
    ("clrs disable web", "web of web-rg is disabled"),
    ("clrs unmonitor web", "web of web-rg is not monitored"),
    ("clrg suspend web-rg; pkill -KILL nginx", "recovery of web-rg is suspended"),
])
def test_the_command_of_a_problem_cures_it(cluster, cause, problem):
    do(cluster, "clrg switch -n node1 web-rg")
    cluster.lab.sh("node1", cause)
    follow_advice(cluster, problem)


@pytest.mark.long
def test_failed_starts_are_cleared_without_a_restart(cluster):
    do(cluster, "clrg switch -n node1 web-rg")
    for node in "node2", "node3":
        cluster.lab.cut(node, "pub0")
    cluster.lab.crash("node1")
    shown(cluster, "The start has failed on", "node2")
    cluster.lab.boot("node1")
    cluster.wait_online("web-rg", on="node1")
    cluster.lab.heal()
    before = do(cluster, "pgrep -o nginx")
    follow_advice(cluster, "2 failed starts")
    assert do(cluster, "pgrep -o nginx") == before


@pytest.mark.long
def test_a_node_outside_does_not_guess(cluster):
    cluster.lab.crash("node3")
    cluster.lab.cut("node3", "all")
    cluster.lab.boot("node3")
    for text in shown(cluster, "state unknown", "node3"), do(cluster, "cluster watch --deadline 2", node="node3"):
        assert re.search("node1 +unknown.*node3 +not a member.*web-rg +unknown", text, re.S) and "offline" not in text
    state = do(cluster, "cluster watch --json --deadline 2", node="node3")
    assert set(re.findall(r'"state": ?"(\w+)"', state)) == {"UNKNOWN"} and "admin_offline" not in state
    cluster.lab.heal()

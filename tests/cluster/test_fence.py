"""Fence agents on three real nodes: a lost node counts as dead once an agent has switched it off, before its lease ends."""

import signal
import threading
import time

import pytest

from conftest import BUILD

import clusterlab_lib
from clusterlab_lib import Lab
from cluster_lab import SHORT_HEARTBEAT_MS, Client, Cluster

GROUP = "web-rg"
# An agent for a simulated power switch on the host.  It writes a request file and waits for the answer.
AGENT = """#!/bin/sh
while read -r line; do
	case $line in
	action=*) action=${line#action=} ;;
	port=*)   port=${line#port=} ;;
	passwd=*) passwd=${line#passwd=} ;;
	esac
done
case $action in
metadata) echo '<resource-agent name="fence_lab"><actions><action name="off"/><action name="status"/></actions></resource-agent>' ;;
off)      [ "$passwd" = secret ] || { echo "wrong password" >&2; echo "wrong password"; exit 1; }
          touch "/shared/fence/$port.off"
          while [ ! -e "/shared/fence/$port.is-off" ]; do sleep 0.01; done ;;
status)   [ -e "/shared/fence/$port.is-off" ] && exit 2; exit 0 ;;
*)        exit 1 ;;
esac
"""
# Fails with a reason on stderr, after some invalid bytes.
BROKEN = "#!/bin/sh\n{ printf '\\377\\000\\n'; echo 'the switch does not answer'; } >&2; exit 1\n"
# Reports success, but does nothing.
LIAR = AGENT.replace('touch "/shared/fence/$port.off"', "exit 0").replace('[ -e "/shared/fence/$port.is-off" ] && exit 2; exit 0', "exit 0")


class Switch:
    """Cuts the power of each node named in a request file."""

    def __init__(self, lab):
        self.lab, self.path, self.on = lab, clusterlab_lib.DISKS / lab.name / "shared" / "fence", True
        self.waits = False
        self.path.mkdir(exist_ok=True)
        self.clear()
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def clear(self):
        for note in self.path.iterdir():
            note.unlink()

    def run(self):
        while self.on:
            for note in [] if self.waits else self.path.glob("*.off"):
                note.unlink()
                if self.lab.status(note.stem).state in ("up", "frozen"):
                    self.lab.crash(note.stem)
                (self.path / f"{note.stem}.is-off").touch()
            time.sleep(0.005)


def install(cluster, name, text):
    for node in cluster.nodes():
        cluster.lab.sh(node, "mkdir -p /opt/cluster/lib/fence /etc/cluster; umask 077; echo secret >/etc/cluster/fence.secret")
        cluster.lab.exec(node, "sh", "-c", f"cat >/opt/cluster/lib/fence/{name}; chmod 755 /opt/cluster/lib/fence/{name}", input=text)


@pytest.fixture(scope="module")
def whole(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3, heartbeat_ms=SHORT_HEARTBEAT_MS)
        cluster.web(GROUP, "app1")
        for name, text in (("fence_lab", AGENT), ("fence_broken", BROKEN), ("fence_liar", LIAR)):
            install(cluster, name, text)
        cluster.switch = Switch(cluster.lab)
        yield cluster
    finally:
        if hasattr(cluster, "switch"):
            cluster.switch.on = False
        cluster.lab.down()


@pytest.fixture
def cluster(whole):
    whole.mend()
    whole.switch.clear()
    return whole


def fence_by(cluster, *agents):
    for node in cluster.nodes():
        props = []
        for level in range(1, 4):
            agent = agents[level - 1] if level <= len(agents) else ""
            props += ["-p", f"fence.{level}.agent={agent}", "-p", f"fence.{level}.port={node if agent else ''}",
                      "-p", f"fence.{level}.passwd_file={'/etc/cluster/fence.secret' if agent else ''}"]
        cluster.cmd("node1", "clnode", "set", *props, node, check=True)


def put_on(cluster, node):
    if cluster.wait_online(GROUP, timeout=15) != node:
        cluster.cmd("node1", "scswitch", "-z", "-g", GROUP, "-h", node, check=True)


def moved(cluster):
    cluster.wait_for(lambda s: "ONLINE" in [cluster.group_state(s, GROUP, n) for n in ("node1", "node2")], why="the group elsewhere")


def dead(cluster, node="node1"):
    return [e["msg"] for e in cluster.journal(node) if e.get("e") == "msg" and e["msg"].get("t") == "dead"]


def test_settings_are_tried_when_they_are_made(cluster):
    fence_by(cluster, "fence_lab")
    assert "fence_lab says that node node2 is on." in cluster.cmd("node1", "clnode", "fence-test", "node2", check=True).stdout
    assert "fence.1.agent" in cluster.cmd("node1", "clnode", "show", "node2", check=True).stdout
    done = cluster.cmd("node1", "clnode", "set", "-p", "fence.2.agent=fence_nobody", "node2")
    assert done.returncode == 0 and "install the package fence-agents" in done.stderr and "fencing would fail now" in done.stderr
    cluster.cmd("node1", "clnode", "set", "-p", "fence.2.agent=fence_broken", "node2", check=True)
    done = cluster.cmd("node1", "clnode", "fence-test", "node2")
    assert done.returncode != 0 and done.stderr.endswith("the switch does not answer.\n"), done.stderr
    cluster.cmd("node1", "clnode", "set", "-p", "fence.2.agent=", "node2", check=True)


def test_frozen_node_is_fenced(cluster):
    """If a whole machine can freeze, the end of its lease is not enough."""
    fence_by(cluster, "fence_lab")
    cluster.cmd("node1", "cluster", "set", "-p", "fencing_policy=required", check=True)
    put_on(cluster, "node3")
    cluster.lab.freeze("node3")
    moved(cluster)
    assert cluster.lab.status("node3").state != "frozen"
    told = dead(cluster)[-1]
    assert told["how"] == "fenced" and told["by"] == "fence_lab" and told["node"] == 3
    node3 = next(n for n in cluster.status()["nodes"] if n["name"] == "node3")
    assert "fence_lab" in node3["fenced"]
    assert any(e.get("e") == "fence" and not e["error"] for n in ("node1", "node2") for e in cluster.journal(n))
    for log in ("clusterd", "failfastd"):
        assert "secret" not in cluster.log("node1", log).replace("fence.secret", "")


# A program that uses the socket directly.
ASK = """import json, socket
s = socket.socket(socket.AF_UNIX)
s.connect("/run/cluster/clusterd.sock")
request = {"op": "node_set", "node": "node2", "props": {"fence.1.passwd": "hunter2"}}
s.sendall(json.dumps({"method": "org.parhelion.Cluster.Request", "parameters": {"request": request, "cmd": "x"}}).encode() + bytes(1))
print(s.recv(9999).decode())
"""


def files_with(cluster, node, text):
    return cluster.lab.exec(node, "grep", "-rl", text, "/var/cluster", "/etc/cluster", "/var/log/cluster", check=False).stdout.split()


def test_secrets_stay_in_files(cluster):
    """A password goes to the store for secrets, on every node and nowhere else.  A password file must be readable only by root."""
    fence_by(cluster, "fence_lab")
    cluster.cmd("node1", "clnode", "set", "-p", "fence.1.passwd=hunter1", "node1", check=True)
    assert "error" not in cluster.lab.exec("node1", "python3", "-c", ASK).stdout
    cluster.cmd("node3", "clnode", "fence-test", "node2", check=True)
    cluster.lab.sh("node1", "echo x >/tmp/open; chmod 644 /tmp/open")
    done = cluster.cmd("node1", "clnode", "set", "-p", "fence.1.passwd_file=/tmp/open", "node2")
    assert done.returncode != 0 and "readable by nobody else" in done.stderr, done
    for node in cluster.nodes():
        for password in ("hunter1", "hunter2"):
            file, = files_with(cluster, node, password)
            assert cluster.lab.sh(node, f"stat -c %a /etc/cluster/secrets {file}").split() == ["700", "600"]
    history = cluster.cmd("node1", "cluster", "history", "-n", "1", "--json", check=True).stdout
    cluster.cmd("node2", "clnode", "set", "-p", "fence.1.passwd=hunter2", "node2", check=True)
    assert cluster.cmd("node1", "cluster", "history", "-n", "1", "--json").stdout == history, "the same password changes nothing"
    cluster.cmd("node2", "clnode", "set", "-p", "fence.1.passwd=", "node2", check=True)
    assert "passwd" not in cluster.cmd("node1", "clnode", "show", "node2", check=True).stdout
    for wrong, reason in ((["fence.1.passwd=a\nb"], "one line"), (["fence.1.passwd=a", "-p", "fence.1.passwd_file=/etc/cluster/fence.secret"], "not both")):
        done = cluster.cmd("node1", "clnode", "set", "-p", *wrong, "node2")
        assert done.returncode != 0 and reason in done.stderr, done


@pytest.mark.long
def test_a_node_that_was_away_gets_the_password(cluster):
    """node1 misses the new password, and later fences with it while the node that took the command is the lost one."""
    fence_by(cluster, "fence_lab")
    cluster.cmd("node1", "cluster", "set", "-p", "fencing_policy=required", check=True)
    cluster.lab.crash("node1")
    cluster.wait_members({"node2", "node3"}, node="node2")
    done = cluster.cmd("node3", "clnode", "set", "-p", "fence.1.passwd=secret", "node3", check=True)
    assert "Node node1 is not a member now.  It fetches the password" in done.stdout and not done.stderr
    cluster.mend()
    cluster.switch.clear()
    cluster.cmd("node1", "clnode", "fence-test", "node3", check=True)
    put_on(cluster, "node3")
    cluster.lab.freeze("node3")
    moved(cluster)
    assert dead(cluster)[-1]["how"] == "fenced"


@pytest.mark.long
def test_a_level_without_its_secret_fails(cluster):
    """Other users can read the password file since the property was set, so this level fails.  The next level has no such file."""
    fence_by(cluster, "fence_lab", "fence_lab")
    cluster.cmd("node1", "cluster", "set", "-p", "fencing_policy=required", check=True)
    for node in cluster.nodes():
        cluster.lab.sh(node, "umask 077; echo secret >/etc/cluster/first.secret")
    cluster.cmd("node1", "clnode", "set", "-p", "fence.1.passwd_file=/etc/cluster/first.secret", "node3", check=True)
    for node in cluster.nodes():
        cluster.lab.sh(node, "chmod 644 /etc/cluster/first.secret")
    put_on(cluster, "node3")
    cluster.lab.crash("node3")
    moved(cluster)
    assert dead(cluster)[-1]["how"] == "fenced"


@pytest.mark.long
def test_a_closed_pipe_does_not_end_clusterd(cluster):
    """On a busy machine an agent can end before clusterd has written its input."""
    ignored = cluster.lab.sh("node1", "awk '$1 == \"SigIgn:\" { print $2 }' /proc/$(pgrep -o -x clusterd)/status")
    assert int(ignored, 16) >> (signal.SIGPIPE - 1) & 1


def test_next_level_when_one_fails(cluster):
    fence_by(cluster, "fence_broken", "fence_lab")
    cluster.cmd("node1", "cluster", "set", "-p", "fencing_policy=required", check=True)
    put_on(cluster, "node3")
    cluster.lab.crash("node3")
    moved(cluster)
    assert dead(cluster)[-1]["how"] == "fenced"


@pytest.mark.long
def test_fencing_goes_on_after_the_lease(cluster):
    """With the default policy the groups do not wait for a slow agent.  But a node whose daemons hang must be switched off all the same."""
    fence_by(cluster, "fence_lab")
    cluster.cmd("node1", "cluster", "set", "-p", "fencing_policy=lease", check=True)
    put_on(cluster, "node3")
    cluster.switch.waits = True
    cluster.lab.freeze("node3")
    moved(cluster)
    assert dead(cluster)[-1]["how"] == "lease" and cluster.lab.status("node3").state == "frozen"
    cluster.switch.waits = False
    cluster.wait_for(lambda s: s["nodes"][2]["fenced"] == "by fence_lab", why="node3 fenced")
    assert cluster.lab.status("node3").state == "crashed"


def test_required_and_impossible(cluster):
    """No group starts on another node until the lost node is certainly off.  The log must explain this."""
    fence_by(cluster, "fence_liar", "fence_broken")
    cluster.cmd("node1", "cluster", "set", "-p", "fencing_policy=required", check=True)
    put_on(cluster, "node3")
    cluster.lab.crash("node3")
    cluster.wait_members({"node1", "node2"})
    deadline, said = time.monotonic() + 10, ""
    while "says that the node is still on" not in said or "metadata: the switch does not answer" not in said:
        assert time.monotonic() < deadline, [line for line in said.splitlines() if "fenc" in line]
        time.sleep(0.05)
        said = cluster.log("node1") + cluster.log("node2")
    assert "\0" not in said and "\nthe switch" not in said          # only clusterd itself writes to its log
    assert cluster.group_state(cluster.status(), GROUP, "node1") != "ONLINE"
    assert cluster.group_state(cluster.status(), GROUP, "node2") != "ONLINE"
    cluster.cmd("node1", "cluster", "set", "-p", "fencing_policy=lease", check=True)        # the administrator changes the policy
    moved(cluster)


@pytest.mark.long
def test_a_node_that_cannot_be_fenced_needs_a_person(cluster):
    fence_by(cluster, "fence_broken")
    cluster.cmd("node1", "cluster", "set", "-p", "fencing_policy=required", check=True)
    put_on(cluster, "node3")
    cluster.lab.crash("node3")
    cluster.wait_for(lambda s: s["nodes"][2].get("fencing") == "PENDING", node="node2", why="that node3 is to be fenced")
    assert "~ node3 is not fenced yet" in cluster.cmd("node2", "cluster", "status", "--short").stdout
    cluster.wait_for(lambda s: s["nodes"][2].get("overdue"), node="node2", timeout=120, why="node3 overdue")
    assert "! node3 cannot be fenced" in cluster.cmd("node2", "cluster", "status", "--short").stdout
    cluster.lab.boot("node3")           # the cure that it names
    moved(cluster)

"""The agents of Debian's package resource-agents: all are registered, and those of ocf_servers.py run with their real server.
WRITE=1 writes the table of docs/ocf-agents.md anew."""
import json
import os
import re

import pytest

from conftest import BUILD, SOURCE, do
from ocf_servers import IN_VM, SERVERS
from pages import Reader

from clusterlab_lib import Lab
from cluster_lab import Cluster

pytestmark = [pytest.mark.long, pytest.mark.timeout(900),
              pytest.mark.skipif(not os.path.exists("/usr/lib/ocf/lib/heartbeat/ocf-shellfuncs"), reason="needs packaging/long-packages")]
TABLE = SOURCE / "docs/ocf-agents.md"
HEAD = "| agent | tried | refused; use instead |\n|---|---|---|\n"


@pytest.fixture
def lab(lab_name):
    lab = Lab(lab_name)
    yield lab
    lab.down()


@pytest.fixture
def cluster(lab):
    cluster = Cluster(lab, str(BUILD / "stage"))
    cluster.up(nodes=3)
    return cluster


def test_page(cluster):
    assert Reader(cluster).read(SOURCE / "docs/ocf.md") > 4


def test_all_agents_register(cluster):
    rows = []
    agents = sorted(re.findall(r"^/usr/lib/ocf/resource.d/(\w+)/([^.].*)$", do(cluster, "dpkg -L resource-agents"), re.M))
    for provider, agent in agents:
        name = f"ocf:{provider}:{agent}"
        note = do(cluster, f"clrt register {name}")
        params = json.loads(do(cluster, f"/usr/cluster/lib/sc/rtrdump {name}"))["type"]["params"]
        assert any("[OCF_RESKEY_" in p["description"] for p in params), name
        instead = note.partition("; use ")[2].strip(".\n") if "works only" in note else ""
        tried = "lab" if agent in SERVERS else "virtual machines" if agent in IN_VM else ""
        if tried or instead:
            rows.append(f"| `{name}` | {tried} | {instead} |\n")
    assert do(cluster, "clrt list", node="node3").count("OCF.") == len(agents) > 100
    text = TABLE.read_text().partition(HEAD)[0] + HEAD + "".join(rows)
    if os.environ.get("WRITE"):
        TABLE.write_text(text)
    assert TABLE.read_text() == text


def prepare(lab, agent, nodes, **more):
    """Sets the server up, and returns the options for its properties."""
    server = SERVERS[agent]
    if not os.path.exists(server.needs):
        pytest.skip(f"there is no {server.needs}")
    if agent == "Filesystem":
        lab.disk_add("data", "32M", kind="scsi")
        more["device"] = lab.sh("node1", "ls /dev/disk/by-path/*").strip()
        lab.exec("node1", "mkfs.ext4", "-q", more["device"])
    for node in nodes:
        lab.exec(node, "sh", "-ec", server.setup, timeout=180)
    return [word for item in {**server.properties, **more}.items() for word in ("-p", "=".join(item))]


@pytest.mark.parametrize("agent", SERVERS)
def test_start_stop_kill_switch_crash(cluster, agent):
    server = SERVERS[agent]

    def serves(node):
        return cluster.cmd(node, "sh", "-c", server.serves).returncode == 0

    def wait_served(node):
        cluster.wait_for(lambda status: cluster.group_state(status, "rg", node) == "ONLINE" and
                         "Service is online" in do(cluster, f"clrs status -n {node} rs", node="node3"), "node3", 120, f"{agent} on {node}")
        assert serves(node)

    # With an hour between two probes, only the event can report the death of a daemon.
    options = prepare(cluster.lab, agent, ["node1", "node2"], Thorough_probe_interval="3600" if server.daemon else "1", Retry_interval="20000")
    do(cluster, f"clrt register ocf:heartbeat:{agent}")
    do(cluster, "clrg create -n node1,node2 rg")
    cluster.cmd("node1", "clrs", "create", "-g", "rg", "-t", f"OCF.heartbeat.{agent}", *options, "rs", check=True)
    do(cluster, "clrg online -M rg")
    assert serves("node1") and not serves("node2")
    do(cluster, "clrg switch -n node2 rg")
    assert serves("node2") and not serves("node1")
    cluster.lab.crash("node2")
    wait_served("node1")
    cluster.mend(60)

    starts = cluster.log("node1").count("launching method <ocf_start>")
    cluster.lab.sh("node1", server.kill)
    cluster.wait_for(lambda _: cluster.log("node1").count("launching method <ocf_start>") > starts, why="a restart")
    wait_served("node1" if server.restarts else "node2")
    do(cluster, "clrg offline rg")
    assert not serves("node1") and not serves("node2")


# Beside other labs, Tomcat needs longer to start than agentcheck allows, and pgsql and redis longer to stop.
@pytest.mark.parametrize("agent", [pytest.param(name, marks=[pytest.mark.alone] * (name in ("tomcat", "pgsql", "redis"))) for name in SERVERS])
def test_agentcheck(lab, agent):
    lab.up(nodes=1, clients=0, stage=str(BUILD / "stage"))
    more = {
        "IPaddr2": {"arp_bg": "false", "arp_count": "1"},       # else the announcer looks like a daemon
        "nginx": {"Validate_all": "TRUE", "Check_level": "10", "status10url": "http://127.0.0.1/", "status10regex": "html"},
        "rsyncd": {"Validate_all": "TRUE", "binpath": "/usr/bin/rsync"},
    }.get(agent, {})
    done = lab.exec("node1", "/usr/cluster/bin/agentcheck", f"ocf:heartbeat:{agent}", *prepare(lab, agent, ["node1"], **more), check=False, timeout=800)
    print(done.stdout, done.stderr)
    # If the kill hits rsync after it has made its PID file, the agent never starts it again (docs/ocf.md).
    failures = re.findall(r"^fail +\d+ ms +(.*(?:\n .*)*)", done.stdout, re.M)
    known = agent == "rsyncd" and len(failures) == 1 and re.match(r"start-killed\n.*(PID file empty|but pid file exists)", failures[0], re.S)
    assert done.returncode == (1 if known else 0)

"""Promotable clones: with Debian's agent Stateful, and with an agent whose actions the test controls."""
import subprocess
import time
from collections.abc import Callable

import pytest

from cluster_lab import Cluster
from conftest import SOURCE, do
from promotable import NODES, boot, create, instances, needs_agents, wait_promoted, without

TOOLS = "/usr/cluster/lib/rgm/types/foreign/pacemaker"
HOLD = "touch $my.waits; until [ -e $my.go ]; do sleep 0.05; done"
META = "OCF_RESKEY_CRM_meta_"


def write(cluster: Cluster, node: str, path: str, text: str, mode: str = "700") -> None:
    cluster.lab.exec(node, "install", "-D", "-m", mode, "/dev/stdin", path, input=text)


@pytest.fixture(scope="module")
def cluster(make_cluster: Callable[..., Cluster]) -> Cluster:
    cluster = make_cluster(nodes=3)
    for node in NODES:
        write(cluster, node, "/usr/lib/ocf/resource.d/test/roles",
              (SOURCE / "tests/cluster/agent/roles.ocf").read_text())
    do(cluster, "clrt register ocf:test:roles ocf:promoted")
    return cluster


def prepare(cluster: Cluster, name: str, scores: tuple[str, ...], more: str = "") -> None:
    for node, score in zip(NODES, scores):
        write(cluster, node, f"/run/{name}.score", score)
    create(cluster, name, "ocf:test:roles", more)


def online(cluster: Cluster, name: str) -> str:
    do(cluster, f"clrg online -M {name}-rg {name}-role-rg")
    return wait_promoted(cluster, name)


def take_log(cluster: Cluster, name: str, node: str) -> str:
    return " ".join(cluster.lab.sh(node, f"cat /run/{name}.log; : >/run/{name}.log").split())


def meta(cluster: Cluster, name: str, action: str, node: str) -> dict[str, str]:
    lines = do(cluster, f"cat /run/{name}.{action}.env", node=node).splitlines()
    return dict(line.removeprefix(META).split("=", 1) for line in lines)


def probe_with_code(cluster: Cluster, name: str, node: str, code: int) -> None:
    """Makes the fault monitor probe at once, and the agent answer with this exit code.  The monitor is off
    while the code is written; otherwise "clrs unmonitor" could interrupt a recovery that has begun."""
    do(cluster, f"clrs unmonitor {name}")
    write(cluster, node, f"/run/{name}.code", str(code))
    do(cluster, f"clrs monitor {name}")


def tool(cluster: Cluster, name: str, line: str, node: str = "node1") -> "subprocess.CompletedProcess[str]":
    done: subprocess.CompletedProcess[str] = cluster.cmd(
        node, "env", f"PARHELION_CLONE={name}", "OCF_RESKEY_password=hunter2", *f"{TOOLS}/{line}".split())
    return done


@needs_agents
def test_stateful(cluster: Cluster) -> None:
    def states(nodes: tuple[str, ...]) -> list[str]:
        return [do(cluster, "cat /run/resource-agents/Stateful-st.state", node=n).strip() for n in nodes]

    assert "set Promoted_by" in do(cluster, "clrt register ocf:heartbeat:Stateful")
    create(cluster, "st", "ocf:heartbeat:Stateful")
    assert online(cluster, "st") == "node1" and states(NODES) == ["master", "slave", "slave"]
    do(cluster, "clrg switch -n node3 st-role-rg")
    assert states(NODES) == ["slave", "slave", "master"]
    cluster.lab.crash("node3")
    assert wait_promoted(cluster, "st", without("node3"), without("node3")) == "node1"
    boot(cluster, "node3")
    assert wait_promoted(cluster, "st") == "node1" and states(NODES) == ["master", "slave", "slave"]
    do(cluster, "clrg offline st-rg st-role-rg")
    for node in NODES:
        do(cluster, "test -e /run/resource-agents/Stateful-st.state", 1, node)


@pytest.mark.long
def test_the_best_of_all_scores_wins(cluster: Cluster) -> None:
    prepare(cluster, "best", ("5", "-INFINITY", "20"))
    assert online(cluster, "best") == "node3"
    do(cluster, "clrg offline best-rg")
    write(cluster, "node3", "/run/best.start", HOLD)
    take_log(cluster, "best", "node1")
    starting = cluster.lab.popen("node1", "clrg", "online", "best-rg")
    cluster.wait_for(lambda status: cluster.cmd("node3", "test", "-e", "/run/best.waits").returncode == 0
                     and any(rs.get("election", {}).get("open") for group in status["groups"]
                             for rs in group["resources"] if rs["name"] == "best-role"))
    time.sleep(1)  # longer than an election waits for further answers
    assert "promote" not in take_log(cluster, "best", "node1")
    do(cluster, "touch /run/best.go", node="node3")
    starting.wait()
    assert wait_promoted(cluster, "best") == "node3"
    cluster.cmd("node1", "clrg", "switch", "-n", "node2", "best-role-rg")
    assert wait_promoted(cluster, "best") == "node3"
    assert "promote" not in take_log(cluster, "best", "node2").split()


@pytest.mark.long
def test_notifications(cluster: Cluster) -> None:
    prepare(cluster, "told", ("9", "5", "5"))
    assert online(cluster, "told") == "node1"
    do(cluster, "clrs unmonitor told")
    for node in NODES:
        take_log(cluster, "told", node)
    do(cluster, "clrg switch -n node2 told-role-rg")
    assert [take_log(cluster, "told", node) for node in NODES] == [
        "pre-demote demote post-demote pre-promote post-promote",
        "pre-demote post-demote pre-promote promote post-promote",
        "pre-demote post-demote pre-promote post-promote"]
    for action, expected in {
        "post-demote": {"notify_demote_uname": "node1", "notify_master_uname": "node1",
                        "notify_unpromoted_resource": "told:1 told:2", "notify_promote_uname": " "},
        "post-promote": {"notify_promote_uname": "node2", "notify_promoted_uname": " ", "clone": "2",
                         "notify_active_uname": "node1 node2 node3", "promotable": "true", "notify": "true",
                         "master_max": "1", "clone_max": "3"},
    }.items():
        assert expected.items() <= meta(cluster, "told", action, "node3").items()

    do(cluster, "clrg restart -n node3 told-rg")
    assert take_log(cluster, "told", "node3") == "pre-stop stop start post-start"
    assert take_log(cluster, "told", "node1") == "pre-stop post-stop pre-start post-start"
    assert meta(cluster, "told", "start", "node3")["notify_master_uname"] == "node2"

    cluster.lab.crash("node2")
    cluster.wait_online("told-role-rg", on="node1")
    assert take_log(cluster, "told", "node3") == "post-stop pre-promote post-promote"
    assert meta(cluster, "told", "post-stop", "node3")["notify_stop_uname"] == "node2"
    boot(cluster, "node2")


@pytest.mark.long
def test_a_starting_instance_delays_no_promotion_and_learns_of_it(cluster: Cluster) -> None:
    prepare(cluster, "late", ("9", "5", "5"))
    assert online(cluster, "late") == "node1"
    write(cluster, "node3", "/run/late.start", HOLD)
    starting = cluster.lab.popen("node1", "clrg", "restart", "-n", "node3", "late-rg")
    cluster.wait_for(lambda _: cluster.cmd("node3", "test", "-e", "/run/late.waits").returncode == 0)
    take_log(cluster, "late", "node3")
    cluster.lab.crash("node1")
    assert wait_promoted(cluster, "late", ("node2",), ("node2",))
    do(cluster, "touch /run/late.go", node="node3")
    starting.wait()
    cluster.wait_for(lambda _: "post-promote" in do(cluster, "cat /run/late.log", node="node3"), node="node2")
    assert meta(cluster, "late", "post-promote", "node3")["notify_promote_uname"] == "node2"
    boot(cluster, "node1")


@pytest.mark.long
@pytest.mark.parametrize("node, code, actions, promoted", [
    ("node1", 9, "demote stop start", "node2"), ("node1", 0, "demote stop start", "node2"),
    ("node3", 8, "demote stop start", "node1"), ("node3", 1, "stop start", "node1")])
def test_codes_of_the_monitor(cluster: Cluster, node: str, code: int, actions: str, promoted: str) -> None:
    name = f"code{code}"
    prepare(cluster, name, ("9", "7", "5"), "-p Clone_notify=false")
    assert online(cluster, name) == "node1"
    cluster.wait_for(lambda _: meta(cluster, name, "monitor", "node1")["interval"] == "1800000")
    take_log(cluster, name, node)
    probe_with_code(cluster, name, node, code)
    cluster.wait_for(lambda _: "start" in do(cluster, f"cat /run/{name}.log", node=node))
    assert wait_promoted(cluster, name) == promoted
    assert take_log(cluster, name, node) == actions


@pytest.mark.long
def test_the_only_candidate_is_promoted_again(cluster: Cluster) -> None:
    prepare(cluster, "only", ("9",), "-p Clone_notify=false")
    assert online(cluster, "only") == "node1"
    take_log(cluster, "only", "node1")
    probe_with_code(cluster, "only", "node1", 9)
    cluster.wait_for(lambda _: "promote" in do(cluster, "cat /run/only.log"))
    assert take_log(cluster, "only", "node1") == "demote stop start promote"


@pytest.mark.long
def test_failures_of_promote_and_demote(cluster: Cluster) -> None:
    prepare(cluster, "bad", ("9", "7", "5"), "-p Clone_notify=false")
    write(cluster, "node1", "/run/bad.promote", "exit 1")
    cluster.cmd("node1", "clrg", "online", "-M", "bad-rg", "bad-role-rg")
    assert wait_promoted(cluster, "bad") == "node2"
    assert take_log(cluster, "bad", "node1").startswith("start promote demote")
    take_log(cluster, "bad", "node2")
    write(cluster, "node2", "/run/bad.demote", "exit 1")
    do(cluster, "clrg switch -n node3 bad-role-rg")
    assert wait_promoted(cluster, "bad") == "node3"
    assert take_log(cluster, "bad", "node2") == "demote stop stop start"


@pytest.mark.long
def test_tools(cluster: Cluster) -> None:
    prepare(cluster, "kit", ("9", "7", "5"))
    assert online(cluster, "kit") == "node1"
    for line, output in (
            ("crm_attribute -l reboot -n a -v 1", ""), ("attrd_updater -p -n b -U x=y", ""),
            ("crm_attribute --type crm_config --name c -s set -v 3 -q", ""),
            ("crm_attribute -l forever -n d -v 4", ""), ("crm_node -n", "node1"), ("crm_node -i", "1"),
            ("crm_node -p", "node1 node2 node3"), ("crm_master -N node3 -l reboot -G --quiet", "5"),
            ("crm_attribute -p kit -v 8", ""), ("crm_attribute --promotion kit -G -q", "8"),
            ("crm_attribute --promotion -v 9", ""), ("pacemakerd -$", "Pacemaker 2.1.5"),
            ("crm_attribute -p -G", "scope=status  name=master-kit value=9"),
            ("crm_attribute -l reboot -n none -d 0 -q", "0")):
        done = tool(cluster, "kit", line)
        assert (done.returncode, done.stdout.strip()) == (0, output), line
    cluster.wait_for(lambda status: len([key for key in instances(status, "kit")["node2"]["values"]
                                         if key.startswith("lasting")]) == 2, node="node2")
    assert tool(cluster, "kit", "crm_attribute -N node1 -l reboot -n a -q", "node2").stdout == "1\n"
    assert tool(cluster, "kit", "attrd_updater -n b -Q -A", "node2").stdout == (
        'name="b" host="node1" value="x=y"\n')
    assert tool(cluster, "kit", "crm_mon -1 --output-as=xml").stdout.count('role="Promoted"') == 1
    for line, code, text in (
            ("crm_attribute --frob=hunter2", 64, "has no option --frob;"), ("crm_node -R 1", 64, "option -R"),
            ("crm_attribute -n a -v 1 -D", 64, "give one of"), ("crm_mon -1", 64, "only XML"),
            ("crm_attribute -n", 64, "needs a value"), ("crm_master -v high", 1, "whole number"),
            ("crm_master -N node2 -v 1", 1, "only the instance on node2"),
            ("crm_attribute -l reboot -n none", 105, "not set"),
            ("attrd_updater -n e -U pw:hunter2", 1, "secret"),
            (f"attrd_updater -n e -U {'x' * 300}", 1, "too long")):
        done = tool(cluster, "kit", line)
        assert done.returncode == code and text in done.stderr and "hunter2" not in done.stderr, line
    assert [tool(cluster, "kit", f"attrd_updater -n n{i} -U 1").returncode for i in range(5)] == [0] * 4 + [1]

    do(cluster, "clrg offline kit-rg kit-role-rg")
    assert tool(cluster, "kit", "crm_attribute -N node1 -l reboot -n a -q", "node2").returncode == 105
    assert tool(cluster, "kit", "crm_attribute -n c -s set -q", "node2").stdout == "3\n"
    assert tool(cluster, "kit", "crm_attribute -N node1 -n d -q", "node2").stdout == "4\n"
    do(cluster, "clrg delete -F kit-role-rg kit-rg")
    do(cluster, "test -e /var/cluster/ocf/kit.attributes", 1, "node2")


@pytest.mark.long
def test_a_refused_call_shows_in_the_status_until_the_next_start(cluster: Cluster) -> None:
    def shown(node: str, text: str) -> None:
        cluster.wait_for(lambda status: instances(status, "odd")[node]["status"] == "DEGRADED"
                         and text in do(cluster, "clrs status odd"))

    prepare(cluster, "odd", ("9", "7", "5"))
    assert online(cluster, "odd") == "node1"
    assert tool(cluster, "odd", "crm_attribute -l reboot -n none").returncode == 105
    assert tool(cluster, "odd", "crm_resource --locate").returncode == 64
    shown("node1", "Promoted; the agent's call of crm_resource was refused")
    write(cluster, "node2", "/run/odd.start", "crm_attribute --frob 2>/dev/null")
    do(cluster, "clrg restart -n node2 odd-rg")
    shown("node2", "Unpromoted; the agent's call of crm_attribute was refused")
    do(cluster, "rm /run/odd.start", node="node2")
    do(cluster, "clrg restart odd-rg")
    wait_promoted(cluster, "odd")


@pytest.mark.long
def test_wrong_shapes_and_plain_resources(cluster: Cluster) -> None:
    def refused(line: str) -> str:
        done = cluster.cmd("node1", *line.split())
        assert done.returncode != 0, line
        return str(done.stderr)

    do(cluster, "clrg create one-rg")
    do(cluster, "clrg create -S many-rg")
    role = "clrs create -g one-rg -t ocf:promoted"
    assert "clrg create -S" in refused("clrs create -g one-rg -t ocf:test:roles -p Promoted_by=r many")
    do(cluster, "clrs create -g many-rg -t ocf:test:roles -p Promoted_by=r many")
    assert "nothing to promote" in refused(f"{role} -p Resource_dependencies=many r")
    do(cluster, f"{role} -p Resource_dependencies_offline_restart=many r")
    assert "RG_affinities+=++many-rg" in refused("clrg online -M one-rg")
    do(cluster, "clrs delete -F r")
    assert "RG_affinities+=++many-rg" in refused(f"{role} -p Resource_dependencies_offline_restart=many r")
    do(cluster, "clrs create -g one-rg -t ocf:test:roles plain")
    do(cluster, "clrg online -M one-rg")
    assert not {"HA_SBIN_DIR", "promotable"} & set(meta(cluster, "plain", "start", "node1"))
    assert TOOLS not in meta(cluster, "plain", "start", "node1")["PATH"]


@pytest.mark.long
def test_import(cluster: Cluster) -> None:
    for node, score in zip(NODES, "159"):
        write(cluster, node, "/run/imp.score", score)
    cib = """<cib><configuration>
    <nodes><node uname="node1"/><node uname="node2"/><node uname="node3"/></nodes><resources>
    <primitive id="user" class="ocf" provider="test" type="roles"/>
    <master id="ms"><meta_attributes><nvpair name="notify" value="true"/></meta_attributes>
      <primitive id="imp" class="ocf" provider="test" type="roles"><operations>
        <op name="monitor" interval="100"/><op name="monitor" interval="90" role="Master"/>
      </operations></primitive></master></resources><constraints>
    <rsc_colocation rsc="user" with-rsc="ms" with-rsc-role="Master" score="INFINITY"/>
    <rsc_order first="ms" first-action="promote" then="user" then-action="start"/>
    </constraints></configuration></cib>"""
    said = cluster.lab.exec("node1", "cluster", "import", "--from-pacemaker", "-", input=cib).stdout
    for line in said.splitlines():
        if line.startswith("  clresourcegroup online"):
            do(cluster, line)
    assert wait_promoted(cluster, "imp", role="imp-promoted") == "node3"
    cluster.wait_online("user-rg", on="node3")
    do(cluster, "clrg switch -n node2 ms-promoted")
    cluster.wait_online("user-rg", on="node2")
    cluster.lab.crash("node2")
    cluster.wait_online("user-rg", on="node3")
    assert wait_promoted(cluster, "imp", running=without("node2"), role="imp-promoted") == "node3"
    boot(cluster, "node2")

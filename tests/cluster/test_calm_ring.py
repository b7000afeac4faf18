"""A calm ring: corosync has a long token, and clusterd tells it of lost nodes."""
import pathlib
import shutil
import time

import pytest

from conftest import do

pytestmark = [pytest.mark.long, pytest.mark.timers]

LONG_MS, SHORT_MS = 1070, 70
HINT = "corosync is told to form a new ring"


@pytest.fixture(scope="module")
def shared_cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    cluster.web()
    return cluster


@pytest.fixture
def cluster(shared_cluster):
    shared_cluster.mend(60)
    do(shared_cluster, "cluster set -p calm_ring=enabled")
    wait_token(shared_cluster, LONG_MS)
    return shared_cluster


def key(cluster, node, name, options=""):
    return int(cluster.lab.sh(node, f"corosync-cmapctl {options} -g {name}").split()[-1])


def wait_token(cluster, token_ms):
    def has_it(_):
        return all(key(cluster, node, "runtime.config.totem.token") == token_ms for node in cluster.nodes())
    cluster.wait_for(has_it, why=f"a token of {token_ms} ms", timeout=20)


def hints(cluster):
    return sum(cluster.log(node).count(HINT) for node in cluster.nodes())


def boots(cluster):
    return [cluster.lab.pid(node) for node in cluster.nodes()]


def lengthen_token(cluster):
    """After that, only a hint can end the ring within the time limit of a test."""
    for node in cluster.nodes():
        cluster.lab.sh(node, "corosync-cmapctl -s totem.token_retransmit u32 250; "
                             "corosync-cmapctl -s totem.token u32 600000")


def restore_token(cluster):
    """Shortens the token timeout before the boot, because a join may lose the token."""
    for node in cluster.nodes():
        if cluster.lab.status(node).state == "up":
            cluster.lab.sh(node, f"corosync-cmapctl -s totem.token u32 {LONG_MS}")
    cluster.mend(60)
    do(cluster, "cluster set -p calm_ring=disabled")
    wait_token(cluster, SHORT_MS)


@pytest.mark.parametrize("fault", ["crash node1", "crash node3", "kill clusterd", "stop failfastd"])
def test_a_loss_does_not_wait_for_the_token(cluster, fault):
    what, name = fault.split()
    victim, before = name if what == "crash" else "node3", hints(cluster)
    lengthen_token(cluster)
    if what == "crash":
        cluster.lab.crash(victim)
    else:
        cluster.lab.sh(victim, f"kill -{what.upper()} $(pgrep -o -x {name})", check=False)
    cluster.wait_members(set(cluster.nodes()) - {victim}, node="node2", timeout=20)
    do(cluster, "clrg set -p RG_description=changed web-rg", node="node2")
    assert hints(cluster) > before
    restore_token(cluster)


def test_another_node_stands_in_for_a_busy_clusterd(cluster):
    lengthen_token(cluster)
    before = cluster.log("node2").count(HINT)
    cluster.lab.sh("node1", "kill -STOP $(pgrep -o -x clusterd)")
    cluster.lab.crash("node3")
    cluster.wait_for(lambda status: not status["nodes"][2]["reachable"], node="node2", timeout=4)
    cluster.lab.sh("node1", "kill -CONT $(pgrep -o -x clusterd)")
    assert cluster.log("node2").count(HINT) > before
    restore_token(cluster)


def test_one_silent_link_costs_no_ring(cluster):
    """The links take turns with the beats."""
    for link in ("priv0", "priv1"):
        time.sleep(2)                   # until they do: 64 beats
        before = key(cluster, "node1", "stats.srp.gather_entered", "-m stats")
        cluster.lab.cut("node2", link, silent=True)
        time.sleep(2)
        cluster.lab.heal()
        assert key(cluster, "node1", "stats.srp.gather_entered", "-m stats") == before


def test_corosync_sleeps_until_its_timers_are_due(cluster):
    """Left alone, it polls in a loop before each of them."""
    calls = cluster.lab.sh("node2", "timeout 3 strace -e trace=epoll_wait -p $(pgrep -o -x corosync) 2>&1",
                           check=False).splitlines()
    polls = sum(", 0) " in call for call in calls)
    timers = sum(call.endswith("= 0") and ", 0) " not in call for call in calls)
    assert polls < 4 * timers


def test_the_short_token_needs_no_hints(cluster):
    assert "enabled or disabled" in do(cluster, "cluster set -p calm_ring=no", 3)
    before = boots(cluster)
    do(cluster, "cluster set -p calm_ring=disabled")
    wait_token(cluster, SHORT_MS)
    assert boots(cluster) == before
    assert ["calm_ring:", "disabled"] in map(str.split, do(cluster, "cluster show -t global").splitlines())
    before = hints(cluster)
    cluster.lab.crash("node3")
    cluster.wait_members(["node1", "node2"])
    assert hints(cluster) == before


@pytest.mark.parametrize("absent", ["node1", "node3"])
def test_a_node_that_missed_the_change_joins(cluster, absent):
    """The lowest node holds the idle token, for longer than a short token allows."""
    for value, token_ms in (("disabled", SHORT_MS), ("enabled", LONG_MS)):
        cluster.lab.crash(absent)
        cluster.wait_members(set(cluster.nodes()) - {absent}, node="node2")
        do(cluster, f"cluster set -p calm_ring={value}", node="node2")
        cluster.lab.boot(absent)
        before = boots(cluster)
        cluster.wait_members(node="node2")
        wait_token(cluster, token_ms)
        assert boots(cluster) == before


def test_a_corosync_without_the_key_gets_the_short_token(cluster):
    program = pathlib.Path(shutil.which("corosync", path="/usr/sbin")).read_bytes()
    assert b"runtime.force_gather" in program
    cluster.lab.sh("node3", "mkdir -p /etc/other; echo PATH=/etc/other:$PATH >/etc/default/parhelion")
    other = pathlib.Path(cluster.lab.disk_path("node3", "/etc/other/corosync"))
    other.write_bytes(program.replace(b"runtime.force_gather", b"runtime.other_gather"))
    other.chmod(0o755)
    cluster.boot_again("node3")
    cluster.wait_members()
    wait_token(cluster, SHORT_MS)
    assert "so calm_ring is disabled" in cluster.log("node3")
    assert "runtime.force_gather" in do(cluster, "cluster history")
    cluster.lab.sh("node3", "rm /etc/default/parhelion")
    cluster.boot_again("node3")

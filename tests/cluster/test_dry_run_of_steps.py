"""The dry run of a command with several steps is refused where the real run is."""

import pytest

from conftest import do
from database_lab import NO_DEBIAN_SERVER

pytestmark = pytest.mark.long

SERVICE = "cluster service add x --run /bin/true"
NGINX = "cluster service add x --address app1 --port 80 -t PARHELION.nginx"
DATABASE = "cluster database create x --address app1"


@pytest.fixture(scope="module")
def cluster(manager):
    do(manager.cluster, "clresourcegroup create other-rg")
    do(manager.cluster, "clreslogicalhostname create -g other-rg -h app2 taken")
    for node in manager.cluster.nodes():
        manager.cluster.lab.sh(node, NO_DEBIAN_SERVER + "; rm -f /etc/systemd/system/*.wants/mariadb.*")
        manager.cluster.lab.sh(node, "mkdir -p /opt/full-on-node2/x" if node == "node2" else
                               "cp /bin/true /opt/not-on-node2")
    return manager.cluster


def run(cluster, line):
    return cluster.cmd("node1", *line.split())


@pytest.mark.parametrize("line", [
    "cluster service add 1.x --run /bin/true",
    "cluster service add taken --run /bin/true",
    "cluster service add x --type ACME.none",
    "cluster service add x --type SUNW.gds",
    f"{SERVICE} -n node1,node9",
    f"{SERVICE} -p No_such=1",
    f"{SERVICE} -p Retry_count=many",
    f"{SERVICE} -p Resource_dependencies=none",
    f"{SERVICE} --address app1 --port 80 --scalable -p Load_balancing_policy=none",
    f"{DATABASE} -p No_such=1",
    "cluster service add x --run /nix -n node2",
    "cluster service add x --run /opt/not-on-node2",
    f"{SERVICE} --address 192.0.2.1 --port 80 -n node2",
    f"{NGINX} -p Confdir_list=/nix -n node2",
    f"{DATABASE} -d /opt/full-on-node2",
    "cluster database create 1.x --address app1"])
def test_both_are_refused_alike(cluster, line):
    before = do(cluster, "cluster export")
    dry = run(cluster, line + " --dry-run")
    assert do(cluster, "cluster export") == before
    real = run(cluster, line)
    said = real.stderr.removesuffix("Nothing was changed.\n")
    assert real.returncode and (dry.returncode, dry.stderr) == (real.returncode, said)
    assert do(cluster, "cluster export") == before
    assert real.stdout.startswith(dry.stdout) and "undone" not in dry.stdout


def test_a_list_of_nodes_does_not_hide_a_foreign_subnet(cluster):
    line = f"{SERVICE} --address 192.0.2.1 --port 80 -n node2,node1"
    for words in line + " --dry-run", line:
        result = run(cluster, words)
        assert result.returncode and "on the subnet of 192.0.2.1" in result.stderr


@pytest.mark.parametrize("line", [
    SERVICE, f"{SERVICE} --address app1 --port 80", f"{SERVICE} --address app1 --port 80 --scalable",
    "cluster service add x --run /opt/not-on-node2 -n node1", f"{NGINX} -p Confdir_list=/etc/nginx",
    DATABASE, f"{DATABASE} --readers app3", pytest.param(f"{DATABASE} -t mariadb", marks=pytest.mark.long)])
def test_a_good_dry_run_changes_nothing(cluster, line):
    before = do(cluster, "cluster export")
    dry = run(cluster, line + " --dry-run")
    assert (dry.returncode, dry.stderr) == (0, "") and "  clresourcegroup online -eM x-rg\n" in dry.stdout
    assert do(cluster, "cluster export") == before


def test_a_user_without_the_role_learns_what_was_not_checked(cluster):
    dry = run(cluster, "runuser -u nobody -- cluster service add x --run /opt/not-on-node2 --dry-run")
    assert dry.returncode == 0 and "Validate has not run" in dry.stderr


def test_validate_sees_the_other_planned_groups(cluster):
    dry = run(cluster, f"{DATABASE} --readers app1 --dry-run")
    assert dry.returncode == 10 and "already belongs to resource x-" in dry.stderr


@pytest.mark.parametrize("line", [
    "clnode standby node9", "clresource delete taken", "clresource delete -F none",
    "clresourcegroup delete other-rg"])
def test_standby_and_delete_are_refused_alike_on_another_node(cluster, line):
    dry, real = (cluster.cmd("node2", *words.split()) for words in (line + " --dry-run", line))
    assert real.returncode and (dry.returncode, dry.stderr) == (real.returncode, real.stderr)


def test_with_a_node_down(cluster):
    """The last test: node3 stays down."""
    cluster.lab.crash("node3")
    cluster.wait_members(["node1", "node2"])
    do(cluster, f"{SERVICE} --address app1 --port 80 --dry-run", node="node2")
    assert "each of its nodes is down" in do(cluster, f"{SERVICE} -n node3 --dry-run", 37, node="node2")
    assert "node3 is not a member" in do(cluster, f"{DATABASE} --dry-run", 9, node="node2")

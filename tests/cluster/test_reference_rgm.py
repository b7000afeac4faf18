"""What the reference pages of Sun Cluster 3.1 say about the RGM, with real methods.  Each method notes its
call, and then runs the file /shared/RESOURCE.METHOD, if a test has made one."""
import pytest

from conftest import do

pytestmark = pytest.mark.long

METHOD = """#!/bin/sh
method=${0##*/}
while getopts cuR:T:G:r:x:g: option; do case $option in R) rs=$OPTARG ;; G) rg=$OPTARG ;; esac; done
echo "$(hostname) $rs.$method" >>/shared/calls
[ ! -e /shared/$rs.$method ] || . /shared/$rs.$method
"""
METHODS = "Prenet_start Start Stop Postnet_stop Monitor_check Validate".split()
RTR = ("RESOURCE_TYPE=ref; RT_BASEDIR=/shared;\n" + "".join(f"{m}={m};\n" for m in METHODS)
       + "{ PROPERTY=Retry_count; DEFAULT=2; } { PROPERTY=Retry_interval; DEFAULT=3600; }\n")
INVAL, STATE, CHECKS = 3, 9, 16


@pytest.fixture(scope="module")
def lab(make_cluster):
    cluster = make_cluster(nodes=3)
    cluster.shared = cluster.lab.disks / "shared"
    (cluster.shared / "rtr").write_text(RTR)
    for method in METHODS:
        (cluster.shared / method).write_text(METHOD)
        (cluster.shared / method).chmod(0o755)
    do(cluster, "clrt register -f /shared/rtr ref")
    return cluster


@pytest.fixture
def cluster(lab):
    yield lab
    for script in lab.shared.glob("[ab].*"):
        script.unlink()
    do(lab, "clrg set -p RG_system=FALSE +")
    do(lab, "clrg delete -F +")


def start(cluster, group, *resources):
    """group and each resource: the options of "create", and the name."""
    name = group.split()[-1]
    do(cluster, f"clrg create {group}")
    for resource in resources:
        do(cluster, f"clrs create -t ref -g {name} {resource}")
    do(cluster, f"clrg online -M {name}")
    (cluster.shared / "calls").write_text("")


def calls(cluster):
    return (cluster.shared / "calls").read_text().splitlines()


def control(cluster, tag, code=0, rs="a", node="node1"):
    do(cluster, f"scha_control -O {tag} -G g -R {rs}", code, node)


def restarts(cluster):
    return int(do(cluster, "scha_resource_get -O NUM_RESOURCE_RESTARTS -R a"))


def state(cluster, node="node1"):
    return do(cluster, f"scha_resourcegroup_get -O RG_STATE_NODE -G g {node}").strip()


def test_a_refused_giveover_zeroes_the_restarts(cluster):
    start(cluster, "-n node1 g", "a")
    for _ in range(2):
        control(cluster, "RESOURCE_RESTART")
        control(cluster, "CHECK_GIVEOVER", CHECKS)
        assert restarts(cluster) == 1
        control(cluster, "GIVEOVER", CHECKS)
        assert restarts(cluster) == 0


def test_a_forbidden_giveover_buys_no_more_restarts(cluster):
    start(cluster, "g", "-p Failover_mode=RESTART_ONLY -p Retry_count=1 a")
    control(cluster, "RESOURCE_RESTART")
    control(cluster, "GIVEOVER", CHECKS)
    assert restarts(cluster) == 1
    control(cluster, "RESOURCE_RESTART", CHECKS)


def test_a_delegated_giveover_checks_and_zeroes_the_resource_that_asks(cluster):
    start(cluster, "target", "b")
    start(cluster, "-p RG_affinities=+++target g", "a")
    (cluster.shared / "a.Monitor_check").write_text('[ "$(hostname)" != node2 ]')
    control(cluster, "RESOURCE_RESTART")
    control(cluster, "GIVEOVER")
    assert (state(cluster, "node3"), restarts(cluster)) == ("ONLINE", 0)


def test_a_high_retry_count_is_used_up(cluster):
    start(cluster, "g", "-p Failover_mode=RESTART_ONLY -p Retry_count=40 a")
    for _ in range(40):
        control(cluster, "RESOURCE_IS_RESTARTED")
    assert restarts(cluster) == 40
    control(cluster, "RESOURCE_RESTART", CHECKS)


def test_log_only_allows_no_recovery(cluster):
    start(cluster, "g", "-p Failover_mode=LOG_ONLY a")
    for tag in "RESOURCE_RESTART", "RESTART", "GIVEOVER":
        control(cluster, tag, CHECKS)
    assert calls(cluster) == []


def test_another_resource_may_go_back(cluster):
    start(cluster, "-n node1,node2 g", "a", "b")
    control(cluster, "GIVEOVER")
    control(cluster, "GIVEOVER", CHECKS, node="node2")
    control(cluster, "GIVEOVER", rs="b", node="node2")
    cluster.wait_for(lambda _: state(cluster) == "ONLINE", why="the group is back")
    control(cluster, "GIVEOVER", CHECKS)


def test_a_giveover_prefers_a_node_that_nobody_has_left(cluster):
    start(cluster, "g", "a", "b")
    control(cluster, "GIVEOVER")
    control(cluster, "GIVEOVER", rs="b", node="node2")
    assert calls(cluster)[-1].startswith("node3")


def test_an_instance_without_a_spare_node_ends(cluster):
    start(cluster, "-S -n node1,node2 g", "a")
    control(cluster, "GIVEOVER")
    control(cluster, "GIVEOVER", CHECKS, node="node2")
    assert calls(cluster) == ["node1 a.Stop", "node1 a.Postnet_stop"]
    do(cluster, "clrg online g")
    assert state(cluster) == "ONLINE"


def test_a_restart_runs_only_stop_and_start(cluster):
    start(cluster, "g", "a")
    control(cluster, "RESOURCE_RESTART")
    assert calls(cluster) == ["node1 a.Stop", "node1 a.Start"]


def test_ignore_failed_start_from_another_method(cluster):
    start(cluster, "g", "a")
    (cluster.shared / "a.Stop").write_text(
        "scha_control -O IGNORE_FAILED_START -G $rg -R $rs; echo $? >/shared/a.code")
    do(cluster, "clrg offline g")
    assert int((cluster.shared / "a.code").read_text()) == INVAL


def test_a_faulted_resource_makes_its_group_faulted(cluster):
    (cluster.shared / "a.Start").write_text("scha_resource_setstatus -R $rs -G $rg -s FAULTED")
    start(cluster, "g", "a", "b")
    assert state(cluster) == "ONLINE_FAULTED"
    assert "Online faulted" in do(cluster, "clrg status -s online_faulted g")
    assert "Online_faulted" in do(cluster, "scstat -g")
    for status, expected in ("DEGRADED", "ONLINE"), ("FAULTED", "ONLINE_FAULTED"), ("OK", "ONLINE"):
        do(cluster, f"scha_resource_setstatus -R a -G g -s {status}")
        assert state(cluster) == expected


@pytest.mark.parametrize("method", ["Stop", "Postnet_stop"])
def test_a_status_of_a_stop_method_stays(cluster, method):
    def status(rs):
        return do(cluster, f"scha_resource_get -O STATUS -R {rs}").split()

    start(cluster, "g", "a", "b")
    (cluster.shared / f"a.{method}").write_text("scha_resource_setstatus -R $rs -G $rg -s FAULTED -m dirty")
    do(cluster, "scha_resource_setstatus -R b -G g -s FAULTED -m earlier")
    do(cluster, "clrg switch -n node2 g")
    assert (status("a"), status("b")) == (["FAULTED", "dirty"], ["OFFLINE"])
    assert "dirty" not in do(cluster, "cluster status --short")
    do(cluster, "clrg switch -n node1 g")
    assert status("a") == status("b")


def test_validate_gets_the_values_that_are_in_effect(cluster):
    def arguments():
        return set((cluster.shared / "a.node1").read_text().split())

    (cluster.shared / "a.Validate").write_text('echo "$@" >/shared/a.$(hostname)')
    start(cluster, "g", "a")
    assert arguments() >= {"-c", "RG_mode=FAILOVER", "Nodelist=node1,node2,node3",
                           "Resource_project_name=default"}
    do(cluster, "clrg set -n node1 g")
    do(cluster, "clrg set -p Nodelist= g")
    assert arguments() >= {"-u", "Nodelist=node1,node2,node3"}


def test_what_sun_refuses_gets_a_warning(cluster):
    (cluster.shared / "rtr").write_text(RTR.replace("=ref", "=bare").replace("DEFAULT=2;", ""))
    do(cluster, "clrt register -f /shared/rtr bare")
    do(cluster, "clrg create g")
    assert "Retry_count of resource a has no default" in do(cluster, "clrs create -t bare -g g a")
    do(cluster, "clrg set -p RG_system=TRUE g")
    for line in "clrs create -d -t ref -g g b", "clrs enable b", "clrg manage g", "clrg switch -n node2 g":
        assert "RG_system is TRUE" in do(cluster, line), line

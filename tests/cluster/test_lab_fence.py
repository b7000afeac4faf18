"""The fence agent of the lab, by itself and as the fence device of a cluster."""
import pytest

from conftest import do

pytestmark = pytest.mark.long

AGENT = "/opt/cluster/lib/fence/fence_clusterlab"
CL_EPROP = 15


@pytest.fixture(scope="module")
def whole(make_cluster):
    cluster = make_cluster(nodes=3)
    cluster.web()
    return cluster


@pytest.fixture
def cluster(whole):
    whole.mend()
    whole.fence_agents()
    return whole


def agent(cluster, *lines):
    return cluster.lab.exec("node1", AGENT, input="".join(f"{line}\n" for line in lines), check=False)


def test_actions(cluster):
    assert "says that node node3 is on" in do(cluster, "clnode fence-test node3")
    assert agent(cluster, "action=monitor").returncode == 0
    assert agent(cluster, "action=off", "plug=client1", "action=status").returncode == 0
    for action, state, status in (("off", "crashed", 2), ("off", "crashed", 2), ("on", "up", 0),
                                  ("on", "up", 0)):
        assert agent(cluster, "plug=client1", f"action={action}").returncode == 0
        assert (cluster.lab.wait_end if status else cluster.lab.status)("client1").state == state
        assert agent(cluster, "plug=client1", "action=status").returncode == status


def test_the_plug_of_another_machine(cluster):
    assert agent(cluster, "plug=client1", "action=off").returncode == 0
    cluster.lab.wait_end("client1")
    done = cluster.cmd("node1", "clnode", "set", "-p", "fence.1.plug=client1", "node3", check=True)
    assert "the device may control another machine" in done.stderr
    do(cluster, "clnode set -p fence.1.plug= node3")
    assert agent(cluster, "plug=client1", "action=on").returncode == 0


def test_an_option_that_the_agent_does_not_declare_is_a_warning_and_a_problem(cluster):
    def said(*words):
        done = cluster.cmd("node1", *words)
        return done.returncode, done.stdout + done.stderr

    do(cluster, "clnode set -p fence.2.agent=fence_elsewhere -p fence.2.colour=red,fence.2.plug=node3 node3")
    for words in (("set", "-p", "fence.2.agent=fence_clusterlab"), ("fence-test",)):
        code, text = said("clnode", *words, "node3")
        assert code == 0 and "fence_clusterlab has no parameter colour" in text
    cure = "clnode set -p fence.2.colour= node3"
    cluster.wait_for(lambda _: cure in said("cluster", "status", "--short")[1], why="the problem")
    do(cluster, cure)
    cluster.wait_for(lambda _: "unknown setting" not in said("cluster", "status", "--short")[1], why="cured")
    do(cluster, "clnode set -p fence.2.plug= node3")
    do(cluster, "clnode set -p fence.2.agent= node3")


@pytest.mark.parametrize("lines, words", [(["action=off"], "plug is missing"),
                                          (["action=off", "plug=node9"], "no such node"),
                                          (["action=melt", "plug=node2"], "no such action")])
def test_wrong_requests_fail(cluster, lines, words):
    done = agent(cluster, *lines)
    assert done.returncode == 1 and words in done.stderr


@pytest.mark.parametrize("action", ["off", "reboot"])
def test_a_frozen_node_is_fenced(cluster, action):
    cluster.fence_agents(action)
    do(cluster, "cluster set -p fencing_policy=required")
    do(cluster, "clrg switch -n node3 web-rg")
    before = cluster.lab.pid("node3")
    cluster.lab.freeze("node3")
    cluster.wait_for(lambda s: "ONLINE" in [cluster.group_state(s, "web-rg", n) for n in ("node1", "node2")])
    if action == "reboot":
        cluster.wait_members()
        assert cluster.lab.pid("node3") != before
    else:
        assert cluster.lab.wait_end("node3").state == "crashed"

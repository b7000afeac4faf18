"""Text from outside, in any encoding and length, must not crash a daemon."""

import pytest

# Fails with an error text in Latin-1 that is longer than a message.
AGENT = r"""#!/bin/sh
printf 'kein Strom f\374r node3 \303'
i=0; while [ $i -lt 999 ]; do printf '\303\244'; i=$((i + 1)); done
exit 1
"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    return make_cluster(nodes=3)


def test_fence_agent_that_speaks_latin1(cluster):
    for node in cluster.nodes():
        cluster.lab.sh(node, "mkdir -p /opt/cluster/lib/fence")
        cluster.lab.exec(node, "sh", "-c", "cat >/opt/cluster/lib/fence/fence_old; chmod 755 /opt/cluster/lib/fence/fence_old", input=AGENT)
        cluster.cmd("node1", "clnode", "set", "-p", "fence.1.agent=fence_old", node, check=True)
    cluster.cmd("node1", "cluster", "set", "-p", "fencing_policy=required", check=True)     # no time limit for the agent
    cluster.lab.crash("node3")
    cluster.wait_for(lambda s: r"kein Strom f\xfcr node3" in cluster.log("node1") + cluster.log("node2"), why="the words of the agent")
    cluster.wait_members(["node1", "node2"])
    cluster.cmd("node1", "cluster", "set", "-p", "fencing_policy=lease", check=True)
    cluster.lab.boot("node3")
    cluster.wait_members()


def test_long_value_in_a_request(cluster):
    """The error message quotes the value and is cut inside one of its characters."""
    president = cluster.status()["president"]
    asking = next(n for n in cluster.nodes() if n != president)
    for begin in ("x", "xy"):
        done = cluster.cmd(asking, "cluster", "set", "-p", "takeover_time=" + begin + "ä" * 400)
        assert done.returncode != 0 and "takeover_time" in done.stderr, done
    assert cluster.status()["president"] == president
    cluster.wait_members()

"""Two sites, and a quorum server in a third one or in one of the two."""

import json

import pytest
from conftest import do

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def cluster(make_cluster):
    made = make_cluster(nodes=4, sites=(2, 2), round_trip_ms=2)
    for machine in made.lab.names():
        made.lab.sh(machine, "mkdir -p /etc/scqsd; umask 077;"
                             f"echo {made.lab.name}:{'5a' * 32} >/etc/scqsd/secret")
    made.lab.spawn("client1", "/usr/cluster/lib/sc/scqsd")
    made.lab.sh("client1", "until ss -ltn | grep -q :9000; do sleep 0.05; done", timeout=20)
    return made


def findings(cluster):
    done = cluster.cmd("node3", "cluster", "check", "-C", "sites", "--json")
    return [finding["title"] for finding in json.loads(done.stdout)]


def lost(*sites):
    return [f"The cluster would not survive the loss of site {site}" for site in sites]


def test_the_site_of_the_server_decides(cluster):
    assert findings(cluster) == lost("site1", "site2")
    do(cluster, "clquorum add -t quorum_server -p qshost=client1 -p secret_file=/etc/scqsd/secret "
                "-p site=site1 qs")
    cluster.wait_for(lambda status: len(status["quorum"]["devices"][0]["keys"]) == 4, "node3")
    assert findings(cluster) == lost("site1")
    do(cluster, "clquorum set -p site= qs")
    assert findings(cluster) == ["Quorum device qs has no site"]
    do(cluster, "clquorum set -p site=third qs")
    assert findings(cluster) == [] and "third" in do(cluster, "clquorum show qs")


@pytest.mark.parametrize("export", ["--text", "-o"])
def test_an_export_has_the_sites(cluster, export):
    do(cluster, "clrg create -p Site=site2 kept")
    do(cluster, f"cluster export {export} /tmp/export{export}")
    do(cluster, "clrg delete kept")
    do(cluster, "clnode set -p site=other node1")
    do(cluster, "clquorum set -p site=other qs")
    do(cluster, f"cluster apply --exact /tmp/export{export}")
    status = cluster.status()
    assert (status["nodes"][0]["site"], status["quorum"]["devices"][0]["site"]) == ("site1", "third")
    assert "site2" in do(cluster, "clrg show kept")
    do(cluster, "clrg delete kept")


def test_the_forecast_comes_true(cluster):
    cluster.lab.crash_site(1)
    cluster.wait_members(["node3", "node4"], "node3")
    do(cluster, "clrg create goes-on", node="node3")

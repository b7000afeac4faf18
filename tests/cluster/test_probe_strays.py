"""A probe that exceeds its time limit leaves no process behind, also none that has called setsid."""
import pytest

from conftest import SOURCE, do

pytestmark = pytest.mark.long
# Hangs once, when the test asks for it.
HANG = """if rm /run/hang 2>/dev/null; then
    (setsid sh -c 'echo $$ >/run/stray; exec sleep 600' &)
    sleep 600
fi
"""
AGENT = SOURCE / "tests/cluster/agent/scripted.ocf"
TYPES = {"gds": "SUNW.gds -p Network_aware=FALSE -p Start_command=/opt/serve -p Probe_command=/opt/probe",
         "ocf": "ocf:test:scripted -p text=a"}


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=1)
    files = {"/opt/serve": "#!/bin/sh\nexec sleep infinity\n", "/opt/probe": f"#!/bin/sh\n{HANG}",
             "/run/ocf.monitor": HANG, "/usr/lib/ocf/resource.d/test/scripted": AGENT.read_text()}
    for path, text in files.items():
        cluster.lab.exec("node1", "install", "-D", "/dev/stdin", path, input=text)
    do(cluster, "clrt register SUNW.gds ocf:test:scripted")
    return cluster


@pytest.mark.parametrize("name", TYPES)
def test_a_probe_that_hangs_leaves_nothing(cluster, name):
    do(cluster, f"clrg create {name}-rg")
    do(cluster, f"clrs create -g {name}-rg -t {TYPES[name]} -p Probe_timeout=2 "
                f"-p Thorough_probe_interval=1 -p Failover_mode=LOG_ONLY {name}")     # no restart
    do(cluster, f"clrg online -eM {name}-rg")
    cluster.wait_for(lambda _: "Service is online" in do(cluster, f"clrs status {name}"), why="a probe")
    cluster.lab.sh("node1", "rm -f /run/stray; touch /run/hang; until [ -s /run/stray ]; do sleep 0.02; done",
                   timeout=20)
    stray = do(cluster, "cat /run/stray").strip()
    cluster.wait_for(lambda _: cluster.cmd("node1", "kill", "-0", stray).returncode, timeout=10,
                     why="the end of the stray process")
    do(cluster, f"clrg delete -F {name}-rg")

"""Release 0.2.0 has no tunnels.  On a routed interconnect it reaches the private addresses of its subnet."""
import os
import pathlib

from clusterlab_lib import Lab
from database_lab import until
from mixed_cluster import MixedCluster


def test_the_nodes_of_one_subnet_reach_each_other_throughout(stages):
    def reaches(node, number):
        until(lambda: not cluster.cmd(node, "ping", "-c1", "-W1", f"172.16.193.{number}").returncode,
              lambda: f"{node} reaches node{number}", 15)

    def upgrade(node):
        cluster.power_off(node)
        cluster.boot(node, "new")
        cluster.wait_for(lambda status: status["ready"], node)

    new = pathlib.Path(stages("new"))
    setup = new.parent / "lab-setup-without-sites"
    script = (new / "usr/cluster/lib/sc/lab-setup").read_text()
    assert "site=${1:-}" in script
    setup.write_text(script.replace("site=${1:-}", "site="))
    setup.chmod(0o755)
    cluster = MixedCluster(Lab(f"upgrade-{os.getpid()}"), stages, "c5efcefe")
    try:
        cluster.up(nodes=3, sites=(2, 1), setup=str(setup), takeover_ms=2000)
        for node in cluster.nodes():
            reaches("node1", 2)
            upgrade(node)
        reaches("node1", 3)
        cluster.do("node1", "scversions -c")
        until(lambda: "clprivnet" in cluster.lab.sh("node1", "ip route get 172.16.193.2"), lambda: "a tunnel")
        reaches("node1", 2)
    finally:
        cluster.lab.down()

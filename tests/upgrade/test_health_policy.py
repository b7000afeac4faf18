"""A service of release 0.4.0 gets the judge of health at the commit, and not before."""
import pathlib

from polling import poll
from test_compatibility import RELEASE_0_4

SERVER = pathlib.Path(__file__).parent.parent / "cluster/agent/moody.py"
APACHE_TYPE = "/etc/cluster/ccr/global/rgm_rt_SUNW.apache*"


def test_the_commit_brings_the_judge(start):
    def starts():
        return cluster.lab.sh("node1", "cat /shared/starts-80").split()

    def fail_one_probe():
        cluster.wait_online("web-rg")
        before = starts()
        cluster.lab.sh(before[-1], "echo once >/run/mood; while test -e /run/mood; do sleep 0.1; done")
        return poll(lambda: starts() != before, 6)

    cluster = start(RELEASE_0_4, 3)
    cluster.lab.sh("node1", "cat >/shared/moody.py", input=SERVER.read_text())
    cluster.lab.sh("node1", "clrt register SUNW.apache; clrt register ocf:heartbeat:Dummy")
    cluster.lab.sh("node1", """set -e; clrg create old; clrs create -g old -t ocf:heartbeat:Dummy dummy
        cluster service add web --address app1 --port 80 --run 'python3 /shared/moody.py 80' \\
            --probe http://localhost/ -p Thorough_probe_interval=1""")
    for node in cluster.nodes():
        cluster.reboot_with(node, "new")
    assert fail_one_probe()
    cluster.do("node1", "scversions -c")
    cluster.wait_for(lambda _: "Outage_limit" in cluster.lab.sh("node1", f"cat {APACHE_TYPE}"))
    assert not fail_one_probe()
    cluster.do("node1", "clrs set -p Outage_limit=45 dummy")
    before = starts()
    cluster.lab.sh(before[-1], "echo broken >/run/mood")
    assert poll(lambda: starts() != before, 15)

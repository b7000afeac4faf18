"""A restart by scds_fm_action() works at each level.  A failed one moves only a group of 0.4.0."""
from harness.places import SOURCE

TYPE = """RESOURCE_TYPE = app; RT_BASEDIR = /opt; START = start; STOP = /usr/bin/true;
{ PROPERTY = Retry_count; DEFAULT = 5; } { PROPERTY = Retry_interval; DEFAULT = 300; }
"""
START = "#!/bin/sh\n[ ! -e /opt/broken ] && echo >>/opt/starts\n"
# Calls scds_fm_action() with the probe status 100, a complete failure.
ACTION = "CALLS='action 100' /opt/calls -R app -G app-rg -T app"


def test_a_restart_before_and_after_the_commit(start):
    cluster = start("3d5aebd4", 3)
    lab = cluster.lab
    for node in cluster.nodes():
        lab.sh(node, "cat >/opt/start; chmod +x /opt/start", input=START)
    lab.sh("node2", "gcc -x c - -o /opt/calls -I/usr/cluster/include -L/usr/cluster/lib -ldsdev",
           input=(SOURCE / "tests/cluster/agent/calls.c").read_text())
    cluster.reboot_with("node2", "new")
    lab.sh("node2", """set -e; cat >/opt/rtr; clrt register -f /opt/rtr app
        clrg create -n node2,node1 app-rg; clrs create -g app-rg -t app app; clrg online -M app-rg""",
           input=TYPE)
    assert lab.sh("node2", f"{ACTION}; wc -l </opt/starts").split() == ["0", "2"]

    for node in ("node1", "node3"):
        cluster.reboot_with(node, "new")
    assert lab.sh("node2", f"{ACTION}; wc -l </opt/starts").split() == ["0", "3"]

    cluster.do("node1", "scversions -c")
    lab.sh("node2", f"touch /opt/broken; {ACTION}")
    assert cluster.do("node2", "scha_resource_get -O RESOURCE_STATE -R app") == "START_FAILED\n"

    lab.sh("node2", "rm /opt/broken; clrg restart app-rg && clrg set -p Compatibility=0.4.0 app-rg")
    lab.sh("node2", f"touch /opt/broken; {ACTION}")
    cluster.wait_online("app-rg", on="node1")

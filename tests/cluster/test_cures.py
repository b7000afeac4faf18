"""When its cause is gone, the one command of a problem ends it, and leaves no other problem."""

import pytest

from conftest import do

METHODS = "start", "stop", "monitor_start", "monitor_stop"
RTR = 'RESOURCE_TYPE = frail; VENDOR_ID = TEST; RT_BASEDIR = /opt/frail;\n'
RTR += "".join(f"{m.upper()} = {m};\n" for m in METHODS)
RTR += "{ PROPERTY = Failover_mode; DEFAULT = NONE; TUNABLE = ANYTIME; }\n"


@pytest.fixture(scope="module")
def cluster(manager):
    """Each method of the type TEST.frail fails while /run/fail-METHOD exists."""
    for node in manager.cluster.nodes():
        manager.lab.sh(node, "mkdir /opt/frail; cd /opt/frail; cat >rtr", input=RTR)
        for method in METHODS:
            manager.lab.sh(node, f"cat >/opt/frail/{method}; chmod 755 /opt/frail/{method}",
                           input=f"#!/bin/sh\ntest ! -e /run/fail-{method}\n")
    do(manager.cluster, "clresourcetype register -f /opt/frail/rtr TEST.frail")
    return manager.cluster


@pytest.mark.parametrize("method, mode, title", [
    ("monitor_start", "NONE", "is not monitored"), ("start", "NONE", "of {}-rg is down"),
    ("start", "SOFT", "{}-rg is down"), ("stop", "NONE", "failed to stop")])
def test_one_command_cures(manager, cluster, method, mode, title):
    name, session = f"{method}-{mode}", manager.login("operate")

    def problems():
        return [p for p in session.get("state")["problems"] if p.get("group") == f"{name}-rg"]

    def on_all_nodes(command):
        for node in cluster.nodes():
            manager.lab.sh(node, f"{command} /run/fail-{method}")

    do(cluster, f"clresourcegroup create {name}-rg")
    do(cluster, f"clresource create -g {name}-rg -t TEST.frail -p Failover_mode={mode} {name}")
    on_all_nodes("touch")
    cluster.cmd("node1", "clresourcegroup", "online", "-eM", f"{name}-rg")
    if method == "stop":
        assert cluster.cmd("node1", "clresourcegroup", "switch", "-n", "node2", f"{name}-rg").returncode
    wanted = title.format(name)
    cluster.wait_for(lambda _: [p for p in problems() if wanted in p["title"] and p.get("command")],
                     why=title, timeout=20)
    on_all_nodes("rm")
    [problem] = problems()
    result = session.post("commands", argv=problem["command"])
    assert result["exit"] == 0, result
    cluster.wait_online(f"{name}-rg", timeout=20)
    cluster.wait_for(lambda _: not problems(), why="the end of all problems", timeout=20)

"""cluster import on a running cluster: all or nothing."""
import json
import os
import re

import pytest

from conftest import SOURCE, do
from pages import Reader
from promotable import needs_agents

CIB = """<cib><configuration><nodes><node uname="node1"/><node uname="node2"/></nodes><resources>
<template id="t" class="ocf" provider="test" type="scripted"><instance_attributes><nvpair name="text" value="x"/></instance_attributes></template>
<primitive id="app" template="t"><instance_attributes>
  <nvpair name="password" value="hunter2"/><nvpair name="fast" value="on"/><nvpair name="type" value="big"/></instance_attributes></primitive>
<primitive id="db" template="t"/><primitive id="disk" template="t"/>
<primitive id="power" class="stonith" type="fence_apc"><instance_attributes>
  <nvpair name="pcmk_host_map" value="node1:7"/><nvpair name="passwd" value="hunter2"/></instance_attributes></primitive>
</resources><constraints>
<rsc_order first="disk" then="db"/><rsc_order first="db" then="app"/>
<rsc_colocation rsc="app" with-rsc="db" score="INFINITY"/><rsc_location rsc="app" node="node2" score="5"/>
</constraints></configuration></cib>"""


@pytest.fixture(scope="module")
def cluster(make_cluster):
    cluster = make_cluster(nodes=3)
    install(cluster, "/usr/lib/ocf/resource.d/test/scripted", (SOURCE / "tests/cluster/agent/scripted.ocf").read_text(), "755")
    return cluster


def install(cluster, path, text, mode):
    for node in cluster.nodes():
        cluster.lab.exec(node, "install", "-D", "-m", mode, "/dev/stdin", path, input=text)


def run_import(cluster, text, code, *options, user="root"):
    done = cluster.lab.exec("node2", "setpriv", f"--reuid={user}", "cluster", "import", "--from-pacemaker", "-", *options, input=text, check=False)
    said = done.stdout + done.stderr
    assert done.returncode == code and "hunter2" not in said, said
    return said


def configuration(cluster):
    return re.sub(r"generation \d+", "", do(cluster, "cluster export --text", node="node2"))


def test_all_or_nothing(cluster):
    before = configuration(cluster)
    assert "cannot open /etc/cluster/secrets/app.password" in run_import(cluster, CIB, 10, "--dry-run")
    run_import(cluster, CIB, 6, user="nobody")
    assert "--node old=NODE" in run_import(cluster, CIB.replace("node1", "old"), 3)
    assert "seems to contain a secret" in run_import(cluster, CIB.replace("big", "user=a,password=hunter2"), 37)
    assert "Nothing was changed" in run_import(cluster, CIB, 10)      # the last resource lacks the file with its password
    assert configuration(cluster) == before

    install(cluster, "/etc/cluster/secrets/app.password", "hunter2\n", "600")
    assert json.loads(cluster.lab.exec("node2", "cluster", "import", "--from-pacemaker", "-", "--dry-run", "--json", input=CIB).stdout)["changed"]
    assert configuration(cluster) == before
    for line in re.findall("clresourcegroup online .*", run_import(cluster, CIB, 0)):
        do(cluster, line, node="node2")
    cluster.wait_for(lambda status: cluster.group_state(status, "app-rg", "node2") == "ONLINE")
    assert {"OCF_RESKEY_password=hunter2", "OCF_RESKEY_fast=yes", "OCF_RESKEY_type=big"} <= set(do(cluster, "cat /run/app.start.env", node="node2").split())
    assert "fence.1.port = 7" in configuration(cluster)
    assert "exists already" in run_import(cluster, CIB, 39, "--partial")


def test_many_new_types_in_one_group(cluster):
    units = "".join(f'<primitive id="u{i}" class="systemd" type="u{i}"/>' for i in range(12))
    text = f'<configuration><nodes><node uname="node1"/></nodes><resources><group id="g">{units}</group></resources></configuration>'
    assert "Validate refused the change on node1: systemd does not run" in run_import(cluster, text, 10, "--dry-run")


@pytest.mark.skipif(not os.path.exists("/usr/sbin/apache2"), reason="needs packaging/check-packages")
def test_page(cluster):
    for node in cluster.nodes():
        cluster.lab.sh(node, "mkdir -p /run/apache2")       # see docs/systems.md
    assert Reader(cluster).read(SOURCE / "docs/import.md") == 5


def import_anew(cluster, resources, constraints, first_node=""):
    """Returns the report, after running the commands that it prints."""
    cluster.mend()
    cluster.cmd("node2", "clrg", "delete", "-F", "+")
    said = run_import(cluster, f"""<cib><configuration><nodes><node uname="node1">{first_node}</node><node uname="node2"/><node uname="node3"/></nodes>
        <resources>{resources}</resources><constraints>{constraints}</constraints></configuration></cib>""", 0)
    for line in re.findall("clresourcegroup online .*", said):
        cluster.cmd("node2", *line.split())
    return said


def dummy(name):
    return f'<primitive id="{name}" class="ocf" provider="heartbeat" type="Dummy"/>'


def running(cluster, names):
    """Waits until exactly these of the resources a and b run."""
    cluster.wait_for(lambda status: names == "".join(sorted(rs["name"] for group in status["groups"] for rs in group["resources"]
                                                            for on in rs["nodes"] if len(rs["name"]) == 1 and on["state"].startswith("ONLINE"))),
                     node="node2", why=f"{names} running")


@pytest.mark.long
@needs_agents
def test_a_group_moves_to_the_node_that_reaches_the_hosts(cluster):
    def block(node):
        cluster.lab.sh(node, "ip route add blackhole 10.88.0.101")

    ping = """<clone id="c"><primitive id="p" class="ocf" provider="pacemaker" type="ping"><operations><op name="monitor" interval="1 s"/></operations>
        <instance_attributes><nvpair name="host_list" value="127.0.0.1 10.88.0.101"/></instance_attributes></primitive></clone>"""
    import_anew(cluster, dummy("a") + ping,
                '<rsc_location rsc="a"><rule score="-INFINITY"><expression attribute="pingd" operation="lt" value="2"/></rule></rsc_location>')
    cluster.wait_online("a-rg", on="node1")
    block("node2")
    block("node1")
    cluster.wait_online("a-rg", on="node3")
    block("node3")
    cluster.wait_for(lambda _: "1 of Hosts answer" in do(cluster, "clrs status -n node3 a-rg-pingd"))
    for node in cluster.nodes():
        cluster.lab.sh(node, "ip route del blackhole 10.88.0.101")
    cluster.wait_for(lambda _: "network works" in do(cluster, "clrs status a-rg-pingd"))
    do(cluster, "clrs disable a-rg-pingd")
    for setting, reason in (("Hosts=a$b,c", "no host name"), ("Hosts_needed=3", "lower it")):
        assert reason in cluster.cmd("node1", "clrs", "set", "-p", setting, "a-rg-pingd").stderr


@pytest.mark.long
@needs_agents
def test_standby_drives_no_group_away(cluster):
    standby = '<instance_attributes><nvpair name="standby" value="on"/></instance_attributes>'
    import_anew(cluster, dummy("a"), '<rsc_location rsc="a" node="node1" score="9"/>', standby)
    cluster.wait_online("a-rg", on="node2")
    text = f'<configuration><nodes><node uname="node2">{standby}</node></nodes></configuration>'
    assert "clnode standby --strict node2" in run_import(cluster, text, 37)
    do(cluster, "clnode unstandby node1")

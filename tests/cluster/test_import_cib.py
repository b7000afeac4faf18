"""cluster import on a running cluster: all or nothing."""
import json
import os
import re

import pytest

from conftest import SOURCE, do
from pages import Reader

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


@pytest.mark.long
@pytest.mark.skipif(not os.path.exists("/usr/sbin/apache2"), reason="needs packaging/long-packages")
def test_page(cluster):
    assert Reader(cluster).read(SOURCE / "docs/import.md") == 5

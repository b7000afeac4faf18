"""A change of many objects is whole or absent."""

import json
import re
import shlex
import subprocess

import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab
from database_lab import NO_DEBIAN_SERVER, until

from conftest import BUILD

pytestmark = pytest.mark.long
RTR = """RESOURCE_TYPE = told; VENDOR_ID = T; RT_BASEDIR = /opt/told; START = start; STOP = stop;
INIT = init; FINI = fini; VALIDATE = validate; UPDATE = update;
{ PROPERTY = Word; EXTENSION; STRING; DEFAULT = "a"; TUNABLE = WHEN_DISABLED; }
{ PROPERTY = Failover_mode; DEFAULT = NONE; }
"""
METHOD = """#!/bin/sh
case "$*" in *Word=typo*) echo "no such word" >&2; exit 1 ;; esac
name=$(echo "$*" | sed 's/.*-R \\([^ ]*\\).*/\\1/')
echo "${0##*/} $name" >>/shared/calls
while [ -e /shared/hold-${0##*/}-$name ]; do sleep 0.05; done
[ ! -e /shared/fail-${0##*/}-$name ]
"""
INSTALL = """mkdir -p /opt/told && cd /opt/told && cat >start && chmod +x start
for m in stop init fini validate update; do ln -s start $m; done"""
COUNT = 6
NAMES = [f"g{n}" for n in range(COUNT)]
CHAIN = "".join(
    f"[rgm_rg_g{n}] new\nrg.managed = TRUE\nrs.r{n}.type = T.told\nrs.r{n}.enabled = TRUE\n"
    + f"rg.prop.RG_dependencies = g{n + 1}\nrs.r{n}.prop.Resource_dependencies = r{n + 1}\n" * (n + 1 < COUNT)
    for n in range(COUNT)
)


@pytest.fixture(scope="module")
def whole(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=3)
        for node in cluster.nodes():
            cluster.lab.exec(node, "sh", "-c", INSTALL, input=METHOD)
        cluster.lab.exec("node1", "sh", "-c", "cat >/opt/told/rtr", input=RTR)
        run(cluster, "clrt register -f /opt/told/rtr T.told")
        yield cluster
    finally:
        cluster.lab.down()


@pytest.fixture
def cluster(whole):
    """Has the groups of CHAIN online: each depends on the next one."""
    assert send(whole, "apply", CHAIN).returncode == 0
    for name in NAMES:
        whole.wait_online(name)
    calls(whole)
    yield whole
    whole.lab.sh("node1", "rm -f /shared/hold-* /shared/fail-*")
    whole.cmd("node1", "clrg", "delete", "-F", "+")
    assert run(whole, "clrg list") == ""


def run(cluster, line, node="node1"):
    return cluster.cmd(node, *shlex.split(line), check=True, timeout=120).stdout


def send(cluster, command, text):
    return cluster.lab.exec("node1", "cluster", *command.split(), "-", input=text, check=False)


def calls(cluster, *methods):
    found = cluster.lab.sh("node1", "touch /shared/calls; cat /shared/calls; rm /shared/calls").splitlines()
    return [call for call in found if call.split()[0] in methods]


def export(cluster, node="node1"):
    return re.sub(r" generation \d+", "", run(cluster, "cluster export --text", node))


def last_commit(cluster):
    return json.loads(run(cluster, "cluster history --json -n 1"))["last_commit"]


def test_methods_run_in_the_order_of_the_dependencies(cluster):
    run(cluster, "clrg delete -F +")
    done = calls(cluster, "stop", "fini")
    assert [call for call in done if "stop" in call] == [f"stop r{n}" for n in range(COUNT)]
    for n in range(COUNT):
        assert done.count(f"fini r{n}") == 3 and done.index(f"fini r{n}") > done.index(f"stop r{n}")
    assert send(cluster, "apply", CHAIN).returncode == 0
    done = calls(cluster, "init", "start")
    assert [call for call in done if "start" in call] == [f"start r{n}" for n in reversed(range(COUNT))]
    assert all(done.index(f"init r{n}") < done.index(f"start r{n}") for n in range(COUNT))


@pytest.mark.parametrize("line", ["clrs disable +", "clrg set -p RG_description=x +", "clrg suspend +"])
def test_all_objects_change_with_one_commit_and_one_undo(cluster, line):
    before, n = export(cluster), last_commit(cluster)
    run(cluster, line)
    assert last_commit(cluster) == n + 1 and export(cluster, "node3") != before
    assert len(json.loads(run(cluster, f"cluster undo --dry-run --json {n + 1}"))["tables"]) == COUNT
    run(cluster, f"cluster undo {n + 1}")
    assert last_commit(cluster) == n + 2 and export(cluster, "node3") == before


def test_validate_finds_the_typo_before_anything_stops(cluster):
    before = export(cluster)
    text = run(cluster, "cluster export --text").replace("[rgm_rg_g3]", "[rgm_rg_new] new\n[rgm_rg_g3]")
    done = send(cluster, "apply --exact", text.replace("rs.r5.type", "rs.r5.ext.Word = typo\nrs.r5.type"))
    assert done.returncode and "no such word" in done.stderr and export(cluster) == before
    assert not calls(cluster, "stop")
    cluster.wait_online("g0")


def test_a_group_that_is_refused_stays_and_the_others_go(cluster):
    run(cluster, "clrg create -p RG_system=TRUE kept")
    done = cluster.cmd("node1", "clrg", "delete", "-F", "+")
    assert done.returncode and "kept" in done.stderr and run(cluster, "clrg list") == "kept\n"
    run(cluster, "clrg set -p RG_system=FALSE kept")


def test_a_service_whose_stop_fails_stays_whole(cluster):
    run(cluster, "cluster service add job --type T.told")
    before = export(cluster)
    cluster.lab.sh("node1", "touch /shared/fail-stop-job")
    done = cluster.cmd("node1", "cluster", "service", "remove", "job")
    assert done.returncode and "job" in done.stderr and export(cluster) == before, done.stderr
    cluster.lab.sh("node1", "rm /shared/fail-stop-job")
    run(cluster, "clrs clear job")


def test_dry_runs_as_json(cluster):
    n = last_commit(cluster)
    added = json.loads(run(cluster, "cluster service add job --type T.told --dry-run --json"))
    assert added["changed"] and added["tables"]["rgm_rg_job-rg"]["rs.job.type"] == [None, "T.told"]
    assert last_commit(cluster) == n and calls(cluster, "validate", "init") == ["validate job"] * 3
    run(cluster, "cluster service add job --type T.told")
    removed = json.loads(run(cluster, "cluster service remove job --dry-run --json"))
    assert removed["tables"] == {"rgm_rg_job-rg": None} and not calls(cluster, "stop")


def test_the_next_president_undoes_a_plan(cluster):
    president = cluster.president()
    other = next(node for node in cluster.nodes() if node != president)
    run(cluster, f"clrg switch -n {other} +")
    before = export(cluster)
    cluster.lab.sh(other, "rm -f /shared/calls; touch /shared/hold-stop-r3")
    command = cluster.lab.popen(other, "clrg", "delete", "-F", "+", stderr=subprocess.PIPE, text=True)
    until(lambda: "stop r3" in cluster.lab.sh(other, "cat /shared/calls || true"), lambda: "the stop of r3")
    assert "is changing table" in cluster.cmd(other, "clrg", "set", "-p", "RG_description=x", "g5").stderr
    cluster.lab.crash(president)
    cluster.wait_members([node for node in cluster.nodes() if node != president], node=other)
    cluster.lab.sh(other, "rm /shared/hold-stop-r3")
    said = command.communicate(timeout=60)[1]
    assert command.returncode and said.endswith("The earlier steps were undone.\n"), said
    cluster.wait_online("g0", node=other)
    cluster.mend(60)
    assert export(cluster, president) == before


def test_a_change_survives_a_power_cut_of_all_nodes(cluster):
    more = "".join(f"[rgm_rg_m{n}] new\nrg.managed = FALSE\n" for n in range(500))
    assert send(cluster, "apply", more).returncode == 0
    for node in cluster.nodes():
        cluster.lab.crash(node)
    for node in cluster.nodes():
        cluster.lab.boot(node)
    cluster.wait_members()
    assert len(run(cluster, "clrg list", "node3").split()) == COUNT + more.count("[")
    assert run(cluster, "/usr/cluster/lib/sc/ccradm showkey -k rg.managed rgm_rg_m4", "node2") == "FALSE\n"


def test_a_database_that_cannot_start_leaves_nothing(cluster):
    for node in cluster.nodes():
        cluster.lab.sh(node, NO_DEBIAN_SERVER)
    groups = run(cluster, "clrg list")
    words = "cluster database create db --address app1 --readers app2 -s shared_preload_libraries=none"
    done = cluster.cmd("node1", *words.split(), timeout=280)
    assert done.returncode and run(cluster, "clrg list") == groups, done.stdout + done.stderr


def test_a_failed_change_keeps_the_work_of_others(cluster):
    empty = run(cluster, "cluster export --text") + "\n"
    run(cluster, "cluster service add job --type T.told")
    cluster.lab.exec("node1", "sh", "-c", "cat >/root/empty", input=empty)
    cluster.lab.sh("node1", "touch /shared/hold-stop-job /shared/fail-stop-job")
    words = "cluster apply --exact /root/empty".split()
    command = cluster.lab.popen("node1", *words, stderr=subprocess.PIPE, text=True)
    until(lambda: "stop job" in cluster.lab.sh("node1", "cat /shared/calls"), lambda: "the stop of job")
    run(cluster, "clrg create other")
    run(cluster, "clrg set -p RG_description=kept g0")
    for line in ("clrs set -p Resource_dependencies+=job r0", "clrg set -p RG_affinities=+job-rg other"):
        assert "is changing table rgm_rg_job-rg" in cluster.cmd("node2", *line.split()).stderr
    cluster.lab.sh("node1", "rm /shared/hold-stop-job")
    assert command.communicate(timeout=60)[1].endswith("The earlier steps were undone.\n")
    assert all(text in export(cluster) for text in ("[rgm_rg_other]", "= kept", "rs.job.enabled = TRUE"))
    cluster.lab.sh("node1", "rm /shared/fail-stop-job")
    run(cluster, "clrs clear job")


def test_apply_waits_for_the_last_start_of_a_chain(cluster):
    run(cluster, "clrg delete -F +")
    cluster.lab.sh("node1", "touch /shared/fail-start-r0")
    done = send(cluster, "apply", re.sub(r"rg.prop.RG_dependencies = .*", "rg.prop.Nodelist = node1", CHAIN))
    assert done.returncode and "group g0" in done.stderr and "The configuration is stored" in done.stderr

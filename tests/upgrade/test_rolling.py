"""From each release since 4e63efa to this tree and back, node by node, while clients write."""
import json
import time

import published
import pytest
from workload import Workload

from clusterlab_lib import LabError
from database_lab import Database, Writer
from mariadb_lab import SCHEMA, MariaDatabase, MariaWriter

SECOND, OLD = "c5efcefe", "4e63efa"
RELEASES = {commit: (version, level) for commit, version, level in published.RELEASES if level >= 1}
WITH_DATABASES = [commit for commit, _, level in published.RELEASES if level >= 2]
NEW_LEVEL = 5
# A gap is compared with the longest one of the same kind on the old release.  Single gaps scatter, and the
# clients see them in steps of their timeout.
SCATTER, CLIENT_STEP_S = 1.5, 0.3


def wait_whole(cluster):
    for node in cluster.nodes():
        cluster.wait_members(node=node)
        cluster.wait_for(lambda s: cluster.group_state(s, "web-rg", node) == "ONLINE", node, why="web")
        cluster.wait_for(lambda _: " /global/web " in cluster.lab.sh(node, "cat /proc/mounts"), node,
                         why="the mount")


def gather(cluster, node):
    """The node that goes next has everything."""
    for group in Workload.GROUPS:
        cluster.do(node, f"clrg switch -n {node} {group}")


def replace(cluster, node, commit):
    before = cluster.incarnations(node)
    cluster.power_off(node)
    cluster.boot(node, commit)
    wait_whole(cluster)
    after = cluster.incarnations(node)
    assert {n for n in after if after[n] != before[n]} == {node}


def crash(cluster, node):
    cluster.boot_again(node)
    wait_whole(cluster)


def level(cluster):
    return json.loads(cluster.do("node1", "scversions --json"))["level"]


@pytest.mark.alone      # the gaps can be compared only if the load stays the same
@pytest.mark.parametrize("old", RELEASES)
def test_there_and_back_and_there_again(start, capsys, old):
    cluster, (version, old_level) = start(old, 3), RELEASES[old]
    load = Workload(cluster)
    cluster.lab.sh("node1", "printf '#!/bin/sh\\nexec sleep 9999\\n' >/shared/job; chmod +x /shared/job")
    gaps = {"switch": [], "crash": [], "upgrade": [], "mixed crash": []}

    def step(kind, node, action, *args):
        gaps["switch" if kind in ("switch", "crash") else "upgrade"].append(
            load.gaps_of(lambda: gather(cluster, node)))
        gaps[kind].append(load.gaps_of(lambda: action(cluster, node, *args)))

    for node in ("node2", "node3", "node1"):
        step("switch", node, replace, old)
    for node in ("node2", "node3"):
        step("crash", node, crash)

    step("upgrade", "node1", replace, "new")
    new_version = cluster.do("node1", "cluster -V").split()[-1]
    if new_version != version:
        assert f"node1 {new_version} (" in cluster.do("node1", "cluster status --short")
        assert f"node2 {version} ({old})" in cluster.do("node1", "cluster status")
    if old_level < NEW_LEVEL:
        assert f"node node2 runs release {version}; upgrade it" in cluster.do("node1", "scversions -c", 1)
    step("mixed crash", "node2", crash)
    step("upgrade", "node2", replace, "new")
    step("mixed crash", "node1", crash)
    cluster.do("node3", "clrs set -p Retry_count=7 web")
    cluster.do("node1", "clrg set -p RG_description=mixed db-rg")
    for line in ("cluster service add job --run /shared/job", "cluster export --text /root/job",
                 "cluster service remove job", "cluster apply /root/job", "clrs unmonitor -g job-rg +",
                 "cluster apply --exact /root/job", "clrg delete -F job-rg"):
        cluster.do("node1", line)
    if old_level == 1:
        refusal = cluster.cmd("node1", "cluster", "set", "-p", "takeover_time=220")
        assert refusal.returncode and "320" in refusal.stderr  # the old release could not read the table
    step("upgrade", "node3", replace, "new")
    verdict = "needed." if old_level < NEW_LEVEL else "NOT needed. All versions match."
    assert cluster.do("node2", "scversions") == f"Upgrade commit is {verdict}\n"
    assert level(cluster) == old_level
    if old_level < 4:
        refusal = cluster.cmd("node1", "cluster", "set", "-p", "max_patience=3000")
        assert refusal.returncode and "scversions -c" in refusal.stderr
    if old_level < 3:
        refusal = cluster.cmd("node1", "cluster", "set", "-p", "calm_ring=enabled")
        assert refusal.returncode and "scversions -c" in refusal.stderr
    if old_level == 1:
        refusal = cluster.cmd("node1", "cluster", "set", "-p", "restrict_output=enabled")
        assert refusal.returncode and "scversions -c" in refusal.stderr

    for node in ("node2", "node1", "node3"):
        step("upgrade", node, replace, old)
    assert "mixed" in cluster.do("node1", "clrg show -p RG_description db-rg")
    assert "Retry_count: 7" in " ".join(cluster.do("node2", "clrs show -p Retry_count web").split())

    for node in ("node3", "node2", "node1"):
        step("upgrade", node, replace, "new")
    gaps["upgrade"].append(load.gaps_of(lambda: cluster.do("node3", "scversions -c")))
    assert level(cluster) == NEW_LEVEL
    assert ("cluster set -p max_patience=3000" in cluster.do("node1", "cluster timers")) == (old_level < 4)
    assert ("restrict_output" in cluster.do("node1", "cluster show -t global")) == (old_level > 1)
    cluster.do("node1", "cluster set -p restrict_output=enabled")
    step("mixed crash", "node3", crash)
    written = load.check_nothing_lost()
    cluster.do("node1", "cluster set -p takeover_time=220")

    longest = {kind: {name: max(g[name] for g in all) for name in load.writers} for kind, all in gaps.items()}
    with capsys.disabled():
        print(f"\n{written} acknowledged writes, none lost; longest gaps in seconds:")
        for kind, of in longest.items():
            print(f"  {kind:12}", *(f"{name} {gap:.2f}" for name, gap in of.items()))
    for kind, usual in (("upgrade", "switch"), ("mixed crash", "crash")):
        for name in load.writers:
            assert longest[kind][name] <= SCATTER * longest[usual][name] + CLIENT_STEP_S, (kind, name, gaps)


def test_three_releases_commit_the_level_that_all_have(start):
    cluster = start(OLD, 3)
    cluster.web()

    def install(node, commit):
        cluster.power_off(node)
        cluster.boot(node, commit)
        cluster.wait_members(node=node)
        cluster.do(node, f"clrg switch -n {node} web-rg")

    install("node1", "new")
    install("node2", SECOND)
    assert "node node3 runs release 0.1.0" in cluster.do("node1", "scversions -c", 1)
    install("node3", SECOND)
    cluster.do("node1", "scversions -c")
    assert level(cluster) == 2
    assert "node node2 runs release 0.2.0" in cluster.do("node1", "scversions -c", 1)
    for node in "node2", "node3":
        install(node, "new")
    cluster.do("node1", "scversions -c")
    assert level(cluster) == NEW_LEVEL


@pytest.mark.parametrize("old", WITH_DATABASES)
def test_a_replicated_database_commits_during_the_upgrade(start, old):
    cluster = start(old, 3)
    db = Database(cluster)
    db.create("-p", "Durability=ALWAYS")
    writer = Writer(cluster.lab, db.address)
    try:
        for node, commit in [("node1", "new"), ("node2", "new"), ("node1", old), ("node3", "new"),
                             ("node1", "new")]:
            if db.settle() != node:
                db.command("switch", "-n", node)
                assert db.settle() == node
            cluster.power_off(node)
            cluster.boot(node, commit)
            cluster.wait_members(node=node)
            cluster.boot_again(db.settle())
            cluster.mend(60)
            writer.commit_after(time.monotonic())
        cluster.do("node1", "scversions -c")
        db.settle()
        db.command("switch")
        writer.commit_after(time.monotonic())
    finally:
        writer.stop()
    assert level(cluster) == NEW_LEVEL and db.lost(writer) == set()


@pytest.mark.parametrize("old", WITH_DATABASES)
def test_a_replicated_mariadb_commits_during_the_upgrade(start, old):
    """Each release is the primary of the other one.  Nothing crashes: 0.2.0 makes its copies otherwise."""
    cluster = start(old, 3)
    db = MariaDatabase(cluster)
    db.create()     # with ALWAYS, the create of 0.2.0 gives up if the first copy is slow
    db.command("set", "-p", "Durability=ALWAYS")
    db.sql(db.settle(), SCHEMA)
    writer = MariaWriter(cluster.lab, db.address)
    try:
        for node in cluster.nodes():
            cluster.power_off(node)
            cluster.boot(node, "new")
            cluster.wait_members(node=node)
            db.settle()
            db.command("switch", "-n", node)
            assert db.settle() == node
            writer.commit_after(time.monotonic())
        cluster.do("node1", "scversions -c")
        db.command("compare")
        db.command("recopy", "-n", "node1")
        writer.commit_after(time.monotonic())
    finally:
        writer.stop()
    assert db.lost(writer) == set()


@pytest.mark.parametrize("old", [commit for commit, (_, level) in RELEASES.items() if level < NEW_LEVEL])
def test_the_old_release_stays_out_after_the_commit(start, old):
    cluster = start(old, 3)
    for node in cluster.nodes():
        cluster.power_off(node)
        cluster.boot(node, "new")
        cluster.wait_members(node=node)
    cluster.do("node1", "scversions -c")
    cluster.web()

    def wait_excluded():
        return cluster.wait_for(lambda s: cluster.node_of(s, "node3")["excluded"] and s["ready"], timeout=20)

    def check_stays_out():
        """Since 0.2.0 clusterd reads the level in its own table, and does not start."""
        if old == OLD:
            check_excluded()
        else:
            reason = (f"the configuration has level {NEW_LEVEL}, and this release supports levels up to "
                      f"{RELEASES[old][1]}")
            cluster.wait_for(lambda _: reason in cluster.log("node3"), why="the reason on node3")
            cluster.wait_members(["node1", "node2"])
        cluster.wait_online("web-rg")
        cluster.do("node1", "clrg switch -n node2 web-rg")

    def check_excluded():
        cluster.wait_for(lambda _: "This node cannot join" in cluster.log("node3"), why="the reason on node3")
        try:
            status = wait_excluded()
        except LabError:    # the old release may exit before its greeting is out; see docs/upgrade.md
            cluster.lab.crash("node3")
            cluster.boot("node3", old)
            status = wait_excluded()
        assert "install the release of node 1 on node 3" in cluster.node_of(status, "node3")["excluded"]
        assert "node3 is excluded" in cluster.do("node1", "cluster status --short")

    cluster.power_off("node3")
    cluster.boot("node3", old)
    check_stays_out()

    cluster.cut_all_power()             # and when all boot together
    cluster.lab.disk_path("node3", "/var/log/cluster/clusterd.log").write_text("")
    for node in ("node3", "node2", "node1"):
        cluster.lab.boot(node)
    check_stays_out()

    cluster.power_off("node3")
    cluster.boot("node3", "new")
    assert cluster.node_of(cluster.wait_members(), "node3")["excluded"] == ""

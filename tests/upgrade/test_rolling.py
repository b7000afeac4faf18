"""From the last release to this tree and back, node by node, while clients write."""
import time

import pytest
from published import LAST, NEXT_LEVEL
from workload import Workload

from database_lab import Database, Writer, until
from mariadb_lab import SCHEMA, MariaDatabase, MariaWriter

OLD = LAST.commit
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


@pytest.mark.alone      # the gaps can be compared only if the load stays the same
def test_there_and_back_and_there_again(start, capsys):
    cluster, version = start(OLD, 3), LAST.version
    load = Workload(cluster)
    cluster.lab.sh("node1", "printf '#!/bin/sh\\nexec sleep 9999\\n' >/shared/job; chmod +x /shared/job")
    gaps = {"switch": [], "crash": [], "upgrade": [], "mixed crash": []}

    def step(kind, node, action, *args):
        gaps["switch" if kind in ("switch", "crash") else "upgrade"].append(
            load.gaps_of(lambda: gather(cluster, node)))
        gaps[kind].append(load.gaps_of(lambda: action(cluster, node, *args)))

    for node in ("node2", "node3", "node1"):
        step("switch", node, replace, OLD)
    for node in ("node2", "node3"):
        step("crash", node, crash)

    step("upgrade", "node1", replace, "new")
    new_version = cluster.do("node1", "cluster -V").split()[-1]
    if new_version != version:
        assert f"node1 {new_version} (" in cluster.do("node1", "cluster status --short")
        assert f"node2 {version} ({OLD})" in cluster.do("node1", "cluster status")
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
    step("upgrade", "node3", replace, "new")
    assert cluster.do("node2", "scversions") == "Upgrade commit is needed.\n"
    assert cluster.level() == LAST.level

    for node in ("node2", "node1", "node3"):
        step("upgrade", node, replace, OLD)
    assert "mixed" in cluster.do("node1", "clrg show -p RG_description db-rg")
    assert "Retry_count: 7" in " ".join(cluster.do("node2", "clrs show -p Retry_count web").split())

    for node in ("node3", "node2", "node1"):
        step("upgrade", node, replace, "new")
    gaps["upgrade"].append(load.gaps_of(lambda: cluster.do("node3", "scversions -c")))
    assert cluster.level() == NEXT_LEVEL
    step("mixed crash", "node3", crash)
    written = load.check_nothing_lost()

    longest = {kind: {name: max(g[name] for g in all) for name in load.writers} for kind, all in gaps.items()}
    with capsys.disabled():
        print(f"\n{written} acknowledged writes, none lost; longest gaps in seconds:")
        for kind, of in longest.items():
            print(f"  {kind:12}", *(f"{name} {gap:.2f}" for name, gap in of.items()))
    for kind, usual in (("upgrade", "switch"), ("mixed crash", "crash")):
        for name in load.writers:
            assert longest[kind][name] <= SCATTER * longest[usual][name] + CLIENT_STEP_S, (kind, name, gaps)


def test_a_replicated_database_commits_during_the_upgrade(start):
    cluster = start(OLD, 3)
    db = Database(cluster)
    db.create("-p", "Durability=ALWAYS")
    writer = Writer(cluster.lab, db.address)
    try:
        for node, commit in [("node1", "new"), ("node2", "new"), ("node1", OLD), ("node3", "new"),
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
    assert cluster.level() == NEXT_LEVEL and db.lost(writer) == set()


def test_an_idle_database_has_a_floor_after_the_commit(start):
    """Before the commit the cluster refuses each floor."""
    cluster = start(OLD, 2)
    db = Database(cluster)
    db.create("-s", "autovacuum=off", "-s", "checkpoint_timeout=1h")
    for node in cluster.nodes():
        db.settle()
        cluster.do(node, f"clnode evacuate -T 0 {node}")
        cluster.power_off(node)
        cluster.boot(node, "new")
        cluster.wait_members(node=node)
    db.settle()
    time.sleep(80)      # two floors are refused; by then the server writes no log of its own
    assert not db.status()["election"]["record"].get("floor")
    cluster.do("node1", "scversions -c")
    until(lambda: db.status()["election"]["record"].get("floor"), db.story, 90)


def test_a_replicated_mariadb_commits_during_the_upgrade(start):
    """Each release is the primary of the other one, and gives it a copy."""
    cluster = start(OLD, 3)
    db = MariaDatabase(cluster)
    db.create("-p", "Durability=ALWAYS")
    db.sql(db.settle(), SCHEMA)
    writer = MariaWriter(cluster.lab, db.address)
    try:
        for node in cluster.nodes():
            cluster.power_off(node)
            cluster.boot(node, "new")
            cluster.wait_members(node=node)
            db.settle()
            db.command("recopy", "-n", node)
            db.settle()
            db.command("switch", "-n", node)
            assert db.settle() == node
            if node == "node1":
                db.command("recopy", "-n", "node3")
            writer.commit_after(time.monotonic())
        cluster.do("node1", "scversions -c")
        db.command("compare")
        writer.commit_after(time.monotonic())
    finally:
        writer.stop()
    assert db.lost(writer) == set()


def test_the_old_release_stays_out_after_the_commit(start):
    cluster = start(OLD, 3)
    for node in cluster.nodes():
        cluster.power_off(node)
        cluster.boot(node, "new")
        cluster.wait_members(node=node)
    cluster.do("node1", "scversions -c")
    cluster.web()

    def check_stays_out():
        """clusterd reads the level in its own table, and does not start."""
        reason = (f"the configuration has level {NEXT_LEVEL}, and this release supports levels up to "
                  f"{LAST.level}")
        cluster.wait_for(lambda _: reason in cluster.log("node3"), why="the reason on node3")
        cluster.wait_members(["node1", "node2"])
        cluster.wait_online("web-rg")
        cluster.do("node1", "clrg switch -n node2 web-rg")

    cluster.power_off("node3")
    cluster.boot("node3", OLD)
    check_stays_out()

    cluster.cut_all_power()             # and when all boot together
    cluster.lab.disk_path("node3", "/var/log/cluster/clusterd.log").write_text("")
    for node in ("node3", "node2", "node1"):
        cluster.lab.boot(node)
    check_stays_out()

    cluster.power_off("node3")
    cluster.boot("node3", "new")
    assert cluster.node_of(cluster.wait_members(), "node3")["excluded"] == ""

"""cluster roll: one node after the other is emptied, changed, and put back into service."""
import json
import pathlib
import re
import subprocess

import pytest
from backup_lab import shared_directory
from conftest import do
from database_lab import Database, Writer, until
from reboot_lab import Reboots
from test_database_backup import begin_backup_and_hold_it, signal_backup

pytestmark = [pytest.mark.long, pytest.mark.timeout(400)]
NODES = ["node1", "node2", "node3"]
# Notes its node and the services that run there.  Files in /shared make it wait, fail, or do more.
PATCH = """#!/bin/sh
echo $(hostname) $(pgrep -cf '^sleep 9990') >>/shared/ran
while [ -e /shared/hold.$(hostname) ]; do sleep 0.05; done
[ ! -e /shared/also.$(hostname) ] || . /shared/also.$(hostname)
"""
SERVICE = "#!/bin/sh\necho $1 $(hostname) >>/shared/starts\nexec sleep 9990\n"
# The node gets version 1 of a package with two conffiles, and a repository with version 2 as its only source.
PACKAGE = """set -e; findmnt -no FSTYPE -T /var/lib/dpkg | grep -qx overlay
rm -rf /etc/apt/sources.list /etc/apt/sources.list.d /etc/apt/apt.conf.d/* /etc/dpkg/dpkg.cfg.d/*
mkdir -p /opt/demo/DEBIAN /opt/demo/etc /opt/repository; cd /opt/demo
printf '%s\\n' /etc/edited.conf /etc/plain.conf >DEBIAN/conffiles
for v in 1 2; do
    printf '%s\\n' 'Package: demo' "Version: $v" 'Architecture: all' 'Maintainer: x' \\
        'Description: x' >DEBIAN/control
    echo $v | tee etc/edited.conf >etc/plain.conf
    dpkg-deb -b . /opt/repository/demo.deb
    [ $v = 2 ] || dpkg -i /opt/repository/demo.deb
done
cd /opt/repository
{ dpkg-deb -f demo.deb; echo Filename: ./demo.deb; stat -c 'Size: %s' demo.deb
  echo SHA256: $(sha256sum <demo.deb | cut -c-64); } >Packages
echo 'deb [trusted=yes] file:/opt/repository ./' >/etc/apt/sources.list
echo mine >/etc/edited.conf
"""
HOMES = {"a": "node1", "b": "node1", "c": "node2", "d": "node3", "e": "node3"}


def install(cluster, name, text):
    for node in NODES:
        cluster.lab.exec(node, "install", "/dev/stdin", f"/usr/local/bin/{name}", input=text)


@pytest.fixture(scope="module")
def made(make_cluster):
    cluster = make_cluster(nodes=3)
    install(cluster, "patch-it", PATCH)
    install(cluster, "serve", SERVICE)
    for name in HOMES:
        cluster.cmd("node1", "cluster", "service", "add", name, "--run", f"/usr/local/bin/serve {name}",
                    check=True)
    return cluster


@pytest.fixture
def cluster(made, request):
    """node2 has the fewest services, so it is first.  Each test has a command of its own."""
    made.mend(60)
    made.lab.sh("node1", "rm -f /shared/hold.* /shared/also.*; "
                         "cluster operation cancel -F cluster.roll; clnode unstandby +")
    install(made, "serve", SERVICE)
    for name, node in HOMES.items():
        do(made, f"clrg switch -n {node} {name}-rg")
    made.lab.sh("node1", ": >/shared/ran; : >/shared/starts")
    made.command = f"-- patch-it {request.node.name}"
    return made


def lines(cluster, name):
    return [line.split() for line in cluster.lab.sh("client1", f"cat /shared/{name}").splitlines()]


def ran_on(cluster):
    return [node for node, _ in lines(cluster, "ran")]


def roll(cluster, options="", code=0, node="node1"):
    done = cluster.cmd(node, "cluster", "roll", *options.split(), *cluster.command.split(), timeout=300)
    assert done.returncode == code, done.stdout + done.stderr
    return done.stdout + done.stderr


def begin(cluster, options="", node="node1"):
    return cluster.lab.popen(node, "cluster", "roll", *options.split(), *cluster.command.split(),
                             stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def begin_held(cluster, on, options="", node="node1"):
    """Returns when the command runs on that node."""
    do(cluster, f"touch /shared/hold.{on}")
    terminal = begin(cluster, options, node)
    until(lambda: on in ran_on(cluster) or terminal.poll() is not None, lambda: problems(cluster), 120)
    assert terminal.poll() is None, terminal.stdout.read()
    return terminal


def record(status):
    return next((one for one in status.get("operations", []) if one["kind"] == "roll"), {})


def await_end(cluster, node="node1"):
    ended = cluster.wait_for(lambda status: "ended" in record(status), node, 200, "the end of the roll")
    return record(ended)["state"]


def standby(cluster, node="node1"):
    return [one["name"] for one in cluster.status(node)["nodes"] if one["standby"]]


def problems(cluster, node="node1"):
    return " ".join(cluster.cmd(node, "cluster", "status", "--short").stdout.split())


def is_told(cluster):
    return " roll" in problems(cluster)


def test_each_node_is_empty_for_the_command_and_each_service_moves_seldom(cluster):
    said = roll(cluster)
    assert lines(cluster, "ran")[0] == ["node2", "0"]
    assert sorted(lines(cluster, "ran")) == [[node, "0"] for node in NODES]
    assert sorted(name for name, _ in lines(cluster, "starts")) == ["a", "b", "c", "c", "d", "e"]
    assert "The roll is done." in said and standby(cluster) == [] and not is_told(cluster)
    assert "cluster roll: standby node2" in do(cluster, "cluster history -n 6")


def test_it_outlasts_the_reboot_of_its_terminal_and_of_the_president(cluster):
    with Reboots(cluster) as reboots:
        with begin(cluster, "--reboot", "node2") as terminal:
            assert "cluster operation wait cluster.roll" in terminal.communicate(timeout=120)[0]
            assert terminal.returncode
        assert await_end(cluster, "node2") == "done"
    assert sorted(reboots.done) == NODES and ran_on(cluster) == reboots.done
    assert "result was never shown" in roll(cluster, "--reboot") and len(ran_on(cluster)) == 3
    assert len(lines(cluster, "starts")) == 6 and standby(cluster) == []


def test_a_failure_stops_it_and_the_same_command_goes_on(cluster):
    do(cluster, "touch /shared/hold.node1 /shared/hold.node3")
    with begin(cluster) as terminal:
        second = until(lambda: ran_on(cluster)[1:], lambda: problems(cluster))[0]
        terminal.terminate()
    assert f"The roll is running the command on {second}" in problems(cluster)
    cluster.lab.sh("node1", f"echo 'echo the mirror is down; exit 100' >/shared/also.{second}; "
                            "rm /shared/hold.*")
    assert await_end(cluster) == "failed" and standby(cluster) == [second] and len(ran_on(cluster)) == 2
    assert "has stopped" in problems(cluster) and f"{second} stays on standby" in problems(cluster)
    said = do(cluster, "cluster operation wait cluster.roll", 9, "node2")
    assert "exit code 100: the mirror is down" in said and f"clnode unstandby {second}" in said
    assert do(cluster, "stat -c %a /var/cluster/roll/output", node=second) == "600\n"
    do(cluster, f"rm /shared/also.{second}")
    assert f"started the command on {second}" in roll(cluster)
    assert ran_on(cluster)[:3] == ["node2", second, second] and len(ran_on(cluster)) == 4
    assert standby(cluster) == [] and not is_told(cluster)


def test_a_command_that_loses_its_node_is_not_repeated(cluster):
    with begin_held(cluster, "node2") as terminal:
        cluster.boot_again("node2")
        assert "on node2, the command was interrupted" in terminal.communicate(timeout=120)[0]
        assert terminal.returncode == 9
    assert ran_on(cluster) == ["node2"] and standby(cluster) == ["node2"]


def test_a_new_president_waits_for_the_command_of_the_old_one(cluster):
    if cluster.president() == "node2":
        cluster.boot_again("node2")
        cluster.wait_members()
        do(cluster, "clrg switch -n node2 c-rg")
    president = cluster.president()
    with begin_held(cluster, "node2", node="node2") as terminal:
        cluster.boot_again(president)
        until(lambda: do(cluster, "pgrep -cx roll_task", node="node2") == "2\n",
              lambda: problems(cluster, "node2"))
        do(cluster, "rm /shared/hold.node2", node="node2")
        assert "The roll is done." in terminal.communicate(timeout=200)[0]
    assert sorted(ran_on(cluster)) == NODES


def test_no_node_reboots_while_another_one_is_down(cluster):
    with Reboots(cluster) as reboots, begin_held(cluster, "node2", "--reboot") as terminal:
        cluster.lab.crash("node3")
        cluster.wait_members(["node1", "node2"])
        do(cluster, "rm /shared/hold.node2")
        assert any("Waiting: node3 is not a member" in line for line in terminal.stdout)
        assert reboots.done == []
        terminal.terminate()
        cluster.lab.boot("node3")
        until(lambda: reboots.done, lambda: problems(cluster))
        do(cluster, "cluster operation cancel cluster.roll")
    assert reboots.done == ran_on(cluster) == ["node2"] and standby(cluster) == []


def test_the_standby_of_an_administrator_stays(cluster):
    do(cluster, "clnode standby --strict node2")
    assert "node2: finished; it stays on the standby" in roll(cluster)
    assert [one["standby"] for one in cluster.status()["nodes"]] == ["", "strict", ""]
    do(cluster, "clnode unstandby node2")
    do(cluster, "truncate -s0 /shared/ran")
    with begin_held(cluster, "node2") as terminal:
        cluster.lab.sh("node1", "clnode standby node2; rm /shared/hold.node2")
        assert "The roll is done." in terminal.communicate(timeout=120)[0]
    assert standby(cluster) == ["node2"] and sorted(ran_on(cluster)) == NODES


def test_a_file_neither_ends_nor_begins_the_standby_of_a_roll(cluster):
    do(cluster, "cluster export --text /shared/before")
    with begin_held(cluster, "node2") as terminal:
        do(cluster, "cluster export --text /shared/during")
        assert json.loads(do(cluster, "cluster apply --exact --json /shared/before"))["changed"] is False
        do(cluster, "rm /shared/hold.node2")
        assert "The roll is done." in terminal.communicate(timeout=120)[0]
    assert json.loads(do(cluster, "cluster apply --exact --json /shared/during"))["changed"] is False


def test_a_node_that_the_command_has_broken_gets_no_services(cluster):
    cluster.lab.sh("node1", "echo rm -f /usr/local/bin/serve >/shared/also.node2")
    said = roll(cluster, code=9)
    assert "node2 is no longer fit for group a-rg" in said
    assert standby(cluster) == ran_on(cluster) == ["node2"]
    install(cluster, "serve", SERVICE)
    roll(cluster)
    assert sorted(ran_on(cluster)) == NODES and standby(cluster) == []


def test_an_update_that_makes_services_crash_spares_the_last_node(cluster):
    for node in NODES:
        cluster.lab.sh(node, "echo \"sed -i 's/exec sleep 9990/exec sleep 2/' /usr/local/bin/serve\" "
                             ">/shared/also.$(hostname)")
    roll(cluster, code=9)
    spared = [node for node in NODES if "9990" in cluster.lab.sh(node, "cat /usr/local/bin/serve")]
    assert spared and not set(spared) & set(ran_on(cluster))
    assert not next(node for node in cluster.status()["nodes"] if node["name"] == spared[0])["standby"]
    cluster.wait_for(lambda _: cluster.cmd(spared[0], "pgrep", "-cf", "^sleep 9990").stdout == "5\n",
                     timeout=60, why="all services on the spared node")


def test_the_line_of_the_manual_keeps_an_edited_conffile(cluster):
    manual = (pathlib.Path(__file__).resolve().parents[2] / "docs/operate.md").read_text()
    line = re.search(r"^    cluster roll --reboot (-- .*apt-get.*)$", manual, re.M)[1]
    for node in NODES:
        cluster.lab.sh(node, PACKAGE)
    done = cluster.cmd("node1", "sh", "-c", f"cluster roll {line}", timeout=300)
    assert done.returncode == 0, done.stderr + cluster.lab.sh("node2", "cat /var/cluster/roll/output")
    for node in NODES:
        assert cluster.lab.sh(node, "cd /etc; cat edited.conf edited.conf.dpkg-dist plain.conf; "
                                    "dpkg -C demo") == "mine\n2\n2\n"


def test_it_waits_for_a_job_that_runs(cluster):
    cluster.lab.sh("node1", "touch /shared/hold.job; cluster job add long --schedule @yearly -n node2,node1 "
                            "--run 'while test -e /shared/hold.job; do sleep 0.1; done'")
    with cluster.lab.popen("node1", "cluster", "job", "run", "long") as run:
        until(lambda: "interrupt job long" in do(cluster, "clnode check-stop node2"), lambda: "no run")
        with cluster.lab.popen("node1", "sh", "-c", f"cluster roll {cluster.command} 2>&1",
                               stdout=subprocess.PIPE, text=True) as rolling:
            assert any("Waiting: job long runs on node2" in line for line in rolling.stdout)
            assert "node2" not in ran_on(cluster)
            cluster.lab.sh("node1", "rm /shared/hold.job")
            assert "interrupted" not in rolling.stdout.read()
    assert (run.returncode, rolling.returncode) == (0, 0)
    do(cluster, "cluster job remove long")


def test_it_waits_for_a_backup(cluster):
    db = Database(cluster, "kept")
    db.create(*shared_directory(db, "backups"))
    primary = db.settle()
    db.command("backup")
    with begin_backup_and_hold_it(db, primary) as backup:
        assert "would interrupt the backup of kept" in do(cluster, f"clnode check-stop {primary}")
        with begin(cluster) as terminal:
            assert any(f"Waiting: the backup of kept runs on {primary}" in line for line in terminal.stdout)
            assert primary not in ran_on(cluster)
            signal_backup(db, primary, "CONT")
            assert "interrupted" not in terminal.stdout.read()
        backup.communicate()
    assert (backup.returncode, terminal.returncode) == (0, 0)
    do(cluster, "cluster database remove kept")


def test_what_cannot_end_well_does_not_begin(cluster):
    assert 'on node1, there is no program "node2"' in do(cluster, "cluster roll node2", 9)
    assert "sh -c" in cluster.cmd("node1", "cluster", "roll", "--", "apt update && apt upgrade").stderr
    do(cluster, "clrg suspend d-rg")
    try:
        assert "without node3, group d-rg would not serve" in roll(cluster, code=9)
    finally:
        do(cluster, "clrg resume d-rg")
    assert ran_on(cluster) == lines(cluster, "starts") == standby(cluster) == [] and not is_told(cluster)


def test_a_node_that_is_down_is_left_out_only_on_standby(cluster):
    cluster.lab.crash("node3")
    cluster.wait_members(["node1", "node2"])
    assert "clnode standby node3" in roll(cluster, code=9)
    do(cluster, "clnode standby node3")
    with Reboots(cluster, ["node1", "node2"]):
        assert "would lose its quorum" in roll(cluster, "--reboot", 9)
    assert "node3 is left out" in roll(cluster) and sorted(ran_on(cluster)) == ["node1", "node2"]


def test_there_is_one_roll_and_it_can_be_cancelled(cluster):
    with begin_held(cluster, "node2") as terminal:
        assert "has not ended" in do(cluster, "cluster roll -- true", 9)
        assert "it goes on" in roll(cluster, "--deadline 1", 31)
        said = do(cluster, "cluster operation cancel --deadline 1 cluster.roll", 31)
        assert "stops after the present node" in said
        do(cluster, "rm /shared/hold.node2")
        assert "has cancelled it" in terminal.communicate(timeout=120)[0] and terminal.returncode == 9
    assert ran_on(cluster) == ["node2"] and standby(cluster) == [] and not is_told(cluster)


def test_a_database_is_whole_before_each_node_and_loses_no_commit(cluster):
    db = Database(cluster)
    db.create()
    writer = Writer(cluster.lab, db.address)
    install(cluster, "replicas", "#!/bin/sh\necho $(clrs status db | grep -c 'Online - ') >>/shared/copies\n")
    term = db.status()["election"]["term"]
    cluster.command = "-- replicas"
    try:
        with Reboots(cluster) as reboots, begin(cluster, "--reboot") as terminal:
            terminal.communicate(timeout=300)
            assert await_end(cluster) == "done"
    finally:
        writer.stop()
    assert sorted(reboots.done) == NODES and lines(cluster, "copies") == [["2"]] * 3
    assert db.settled_primary(NODES) and writer.commits and not db.lost(writer)
    assert db.status()["election"]["term"] <= term + 2

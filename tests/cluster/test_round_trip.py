"""What commands can configure, exports as text and as XML, and restores on a new cluster.

The cluster has one of everything, and then gets random commands.  SEED=n repeats a run.
"""

import os
import random
import re
import shlex
import sys

import pytest
from cluster_lab import Cluster
from clusterlab_lib import Lab
from database_lab import NO_DEBIAN_SERVER, Database
from test_restore import FIXED, MORE, build, comparable, run, send

from conftest import BUILD, SOURCE

sys.path.insert(0, str(SOURCE / "tests/releases"))
import rich  # noqa: E402

pytestmark = pytest.mark.long
SEED = int(os.environ.get("SEED") or random.randrange(10**6))
TRIES = 400
NODES = ["node1", "node2"]
GROUPS = [f"g{n}" for n in range(12)]
RESOURCES = [f"r{n}" for n in range(24)]
TEXTS = ["", "a b", " x ", "<&>\"'", "a\\b", "Bücher", "# no comment", "a = b", "[rgm_rg_x] new", "a,b"]
SERVER = "exec python3 -m http.server -d /etc/cluster 8080"
LISTS = ["", "_weak", "_restart", "_offline_restart"]


def random_command(pick):
    group, other, resource, needed = pick(GROUPS), pick(GROUPS), pick(RESOURCES), pick(RESOURCES)
    nodes = pick(["node1", "node2", "node2,node1", "node1,node2"])
    flag, text = pick(["TRUE", "FALSE"]), pick(TEXTS)
    scope = pick(["", "", "{ANY_NODE}", "{LOCAL_NODE}", "{FROM_RG_AFFINITIES}"])
    return pick([
        f"clrg create {group}", f"clrg create -n {nodes} {group}", f"clrg create -S {group}",
        *[f"clrs create -g {group} -t ACME.app {resource}"] * 3,
        f"clrs create -d -g {group} -t ACME.fixed -p Once=c -p Resting=d {resource}",
        *[f"clrg online -M {group}"] * 2, f"clrg suspend {group}", f"clrg resume {group}",
        f"clrg set -n {nodes} {group}", f"clrg set -p RG_dependencies+={other} {group}",
        *[f"clrg set -p RG_affinities+={pick(['+', '-', '++', '+++'])}{other} {group}"] * 2,
        f"clrg set -p {pick(['Failback', 'RG_system', 'Implicit_network_dependencies'])}={flag} {group}",
        f"clrg set -p {pick(['Priority', 'Pingpong_interval'])}={pick([1, 700])} {group}",
        f"clrg set -p RG_description={shlex.quote(text)} {group}",
        *[f"clrs set -p Resource_dependencies{pick(LISTS)}+={needed}{scope} {resource}"] * 3,
        f"clrs set -p {pick(['Greeting', 'R_description'])}={shlex.quote(text)} {resource}",
        f"clrs set -p Workers{{{pick(NODES)}}}={pick([2, 9])} {resource}",
        f"clrs {pick(['disable', 'enable', 'unmonitor', 'monitor'])} {pick(['', '-n node1'])} {resource}",
    ])


def prepare(cluster):
    build(cluster)
    rich.add_disk(cluster.lab)
    for node in NODES:
        cluster.lab.sh(node, NO_DEBIAN_SERVER)


def essence(export):
    """Without the head, and without what tells two clusters of the same configuration apart."""
    lines = comparable(export.partition("[infrastructure]" if export[0] == "#" else "<cluster")[2])
    own = re.compile(r'name="(generation/|[^"]*(added_by|_highest|passwd_file)")')
    assert len(lines) > 300
    return [line for line in lines if not own.search(line)]


def running(cluster):
    return set(run(cluster, "clrs list -s online,online_not_monitored").split())


@pytest.fixture(scope="module")
def original(lab_name):
    """The exports, and the data directory of each node."""
    print(f"SEED={SEED}")
    cluster, pick = Cluster(Lab(lab_name), str(BUILD / "stage")), random.Random(SEED).choice
    try:
        prepare(cluster)
        run(cluster, "cluster rename -c release")
        rich.put(cluster.lab, "node1", "/etc/ACME.fixed", FIXED)
        commands = rich.CONFIGURATION + rich.STORAGE + MORE
        run(cluster, *[line.replace("{password}", f"passwd={rich.FENCE_PASSWORD}") for line in commands])
        run(cluster, f"cluster service add farm --scalable --address app2 --port 8080 --run '{SERVER}'")
        db = Database(cluster, address="app3")
        db.create("--readers", "app4")
        db.sql(db.settle(), "insert into rows values (54)")
        codes = [cluster.cmd("node1", *shlex.split(random_command(pick))).returncode for _ in range(TRIES)]
        assert codes.count(0) > TRIES / 4
        found = {"text": run(cluster, "cluster export --text"), "xml": run(cluster, "cluster export")}
        db.command("remove")
        found["data"] = {n: cluster.lab.sh(n, f"tar -cz {db.data_dir} 2>/dev/null | base64") for n in NODES}
    finally:
        cluster.lab.down()
    return found


@pytest.mark.parametrize("form", ["text", "xml"])
def test_a_new_cluster_gets_the_same_export_and_runs_the_services(original, lab_name, form):
    new = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        prepare(new)
        for node, data in original["data"].items():
            new.lab.exec(node, "sh", "-c", "base64 -d | tar -C / -xz", input=data, check=True)
        done = send(new, "restore", original[form])
        failed = done.stderr.partition("run the command again:\n")[2].splitlines()
        assert bool(done.returncode) == bool(failed), done.stderr
        assert set(failed) <= {f"  bring online resource group {g}" for g in GROUPS}, (SEED, done.stderr)
        run(new, f"clnode set -p fence.1.passwd={rich.FENCE_PASSWORD} +")
        again = run(new, "cluster export --text" if form == "text" else "cluster export")
        assert essence(again) == essence(original[form]), f"{SEED=}"
        # Random links may keep a group from starting.  But then no command starts it.
        started = running(new) & set(RESOURCES)
        for group in GROUPS:
            new.cmd("node1", "clrg", "online", group)
        assert running(new) & set(RESOURCES) == started, f"{SEED=}\n{done.stderr}"
        assert {"web", "app", "fixed", "user", "farm", "db", "db-primary", "db-readers-ip"} <= running(new)
        assert new.lab.sh("client1", "curl -s http://app1/") == "web\n"
        assert "ccr/" in new.lab.sh("client1", "curl -s http://app2:8080/")
        db = Database(new, address="app3")
        assert db.sql(db.settle(), "select n from rows") == "54"
    finally:
        new.lab.down()

"""Where releases 0.3.0 and 0.4.0 disagree, an upgrade changes nothing for the scripts of a group."""
import pytest

from database_lab import Database, until

RELEASE_0_3, RELEASE_0_4 = "3d5aebd4", "1a9f64a3"
# The server is one level below those that are monitored.  Its trap creates a file without touch(1),
# because pmfd of 0.3.0 can also send TERM to a process that the trap starts.
FILES = {
    "rtr": "RESOURCE_TYPE = app; RT_BASEDIR = /shared; START = start; STOP = stop;",
    "start": "pmfadm -c app -C 0 /shared/parent; until rm /shared/ready; do sleep 0.05; done",
    "stop": "pmfadm -s app -w 9 TERM",
    "parent": "/shared/server; exit",
    "server": "trap ': >/shared/saved; exit' TERM; sleep 9999 & touch /shared/ready; wait",
}
OLD = {"gets TERM": True, "files may differ": True, "primary": "ONLINE", "pass /sync": 2}
NEW = {"gets TERM": False, "files may differ": False, "primary": "ONLINE_NOT_MONITORED", "pass /sync": 0}


def succeeds(cluster, script, node="node1"):
    return cluster.lab.exec(node, "sh", "-c", script, check=False, timeout=120).returncode == 0


def behaviour(db):
    def passing(path):
        return sum(succeeds(cluster, f"curl -sfm5 http://{node}:8008/{path}", "client1")
                   for node in cluster.nodes())

    cluster, primary = db.cluster, db.settle()
    cluster.wait_online("app-rg")
    until(lambda: (passing("replica"), passing("async")) == (2, 0), db.story)
    return {"gets TERM": succeeds(cluster, "rm -f /shared/saved; clrg restart app-rg; [ -e /shared/saved ]"),
            "files may differ": succeeds(cluster, "cluster check -E watchdog"),
            "primary": cluster.do(primary, "scha_resource_get -O RESOURCE_STATE -R db-primary").strip(),
            "pass /sync": passing("sync")}


def test_the_scripts_of_0_3_keep_working(start):
    cluster = start(RELEASE_0_3, 3)
    lab, db = cluster.lab, Database(cluster)
    db.create("--health-port", "8008")
    for name, text in FILES.items():
        lab.sh("node1", f"cat >/shared/{name}; chmod +x /shared/{name}", input=f"#!/bin/sh\n{text}\n")
    for node in cluster.nodes():
        lab.sh(node, f"echo NODE={node} >/etc/own.env")
    lab.sh("node1", """set -e; clrt register -f /shared/rtr app
        clrg create app-rg; clrs create -g app-rg -t app app; clrg online -M app-rg; clrg create spare
        cluster service add own --env-file /etc/own.env --run 'sleep 9998'
        cluster export --text >/shared/export""", timeout=120)
    assert behaviour(db) == OLD

    for node in cluster.nodes():
        cluster.reboot_with(node, "new")
        db.settle()
    assert behaviour(db) == OLD
    cluster.do("node1", "scversions -c")
    assert "may differ on purpose" in cluster.do("node1", "cluster service sync own", 9)
    assert behaviour(db) == OLD

    lab.sh("node1", "cluster set -p compatibility=0.4.0 && clrg restart app-rg && clrg delete spare")
    cluster.do("node1", "cluster restore /shared/export")
    assert cluster.do("node1", "scha_resourcegroup_get -O COMPATIBILITY -G spare") == "0.3.0\n"
    assert behaviour(db) == NEW


@pytest.mark.parametrize("first", [RELEASE_0_3, RELEASE_0_4])
def test_the_scripts_of_0_4_keep_working(start, first):
    def state():
        cluster.wait_online("app-rg")
        return cluster.do("node1", "scha_resource_get -O RESOURCE_STATE -R app").strip()

    def notes():
        return ["RESOURCE_STATE" in cluster.do("node1", f"cluster status {form}") for form in ("", "--short")]

    cluster = start(first, 1)
    cluster.lab.sh("node1", """set -e; cat >/shared/rtr; clrt register -f /shared/rtr app
        clrg create app-rg; clrs create -g app-rg -t app app; clrg online -M app-rg""",
                   input="RESOURCE_TYPE = app; RT_BASEDIR = /bin; START = true; STOP = true;")
    for commit in RELEASE_0_4, "new":
        cluster.reboot_with("node1", commit)
        assert state() == NEW["primary"]
        cluster.do("node1", "scversions -c")
    assert state() == NEW["primary"]
    assert notes() == [first == RELEASE_0_3] * 2
    cluster.do("node1", "clrg set -p Compatibility=0.3.0 app-rg")
    cluster.do("node1", "cluster set -p compatibility=0.4.0")
    assert (state(), notes()) == (OLD["primary"], [False] * 2)

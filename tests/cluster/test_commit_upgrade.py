"""A cluster of this build at the level of the last release, as after the upgrade of its last node.

The tests build on each other.  tests/upgrade has the same with the programs of that release."""
import json

import pytest

OLD_LEVEL = 5
SETUP = f"""#!/bin/sh -e
/usr/cluster/lib/sc/lab-setup
PATH=/usr/cluster/lib/sc:$PATH
ccradm changekey -k cluster.properties.level -v {OLD_LEVEL} infrastructure
ccradm delkey -k cluster.properties.restrict_output infrastructure
ccradm delkey -k cluster.properties.max_patience infrastructure
ccradm addkey -k cluster.properties.compatibility -v unknown infrastructure
"""
RTR = """RESOURCE_TYPE = app; VENDOR_ID = ACME; RT_BASEDIR = /bin; START = true; STOP = true;
VALIDATE = false;
"""
LAST_COMMIT = "cluster history -n 1 | awk 'NR == 1 { print $1 }'"
UNDO = f"cluster undo $({LAST_COMMIT})"
EDITS = {
    "cluster": "s/quarantine_minutes = 11/quarantine_minutes = 12/",
    "node": "s/mem.soft = 8/mem.soft = 9/",
    "group": "s/RG_description = old/RG_description = new/",
}


def run(cluster, line, ok=True):
    done = cluster.cmd("node2", "sh", "-ec", line)
    assert (done.returncode == 0) == ok, f"{line}\n{done.stdout}{done.stderr}"
    return done.stdout + done.stderr


def settings(cluster, edit=""):
    return run(cluster, f"cluster export --text | sed '{edit}' | grep ' = '")


def check_apply_and_undo(cluster, edit):
    before, wanted = settings(cluster), settings(cluster, edit)
    assert wanted != before
    run(cluster, f"cluster export --text | sed '{edit}' | cluster apply --dry-run -")
    assert settings(cluster) == before
    run(cluster, f"cluster export --text | sed '{edit}' | cluster apply -")
    assert settings(cluster) == wanted
    run(cluster, UNDO)
    assert settings(cluster) == before


@pytest.fixture(scope="module")
def cluster(make_cluster, tmp_path_factory):
    setup = tmp_path_factory.mktemp("lab") / "setup"
    setup.write_text(SETUP)
    setup.chmod(0o755)
    cluster = make_cluster(nodes=2, clients=0, takeover_ms=2000, setup=str(setup))
    run(cluster, f"""truncate -s 1M /shared/quorum; clquorum add -p path=/shared/quorum qd
        cluster set -p quarantine_minutes=11
        clnode create-loadlimit -p limitname=mem -p softlimit=8 node1
        echo '{RTR}' >/shared/rtr; clrt register -f /shared/rtr ACME.app
        cluster service add job --run '/bin/sleep 9999'
        clrg set -p RG_description=old job-rg""")
    assert cluster.status()["level"] == OLD_LEVEL
    return cluster


@pytest.mark.parametrize("what", EDITS)
def test_apply_and_undo_before_the_commit(cluster, what):
    check_apply_and_undo(cluster, EDITS[what])


@pytest.mark.parametrize("edit, says", [
    (r"s/^\[rgm_rg_job-rg.*/&\nrs.bad.type = ACME.app\nrs.bad.prop.R_description = bad/", "Validate"),
    ("s/2.properties.quorum_vote = 1/2.properties.quorum_vote = 0/", "use clquorum"),
], ids=["resource", "vote"])
def test_a_refused_change_leaves_no_setting_behind(cluster, edit, says):
    before = settings(cluster)
    line = f"cluster export --text | sed '{EDITS['cluster']}; {edit}' | cluster apply -"
    assert says in run(cluster, line, ok=False)
    assert settings(cluster) == before


def test_undo_brings_back_a_group_that_was_once_suspended(cluster):
    run(cluster, "clrg create g; clrg manage g; clrg suspend g; clrg resume g; clrg unmanage g")
    run(cluster, f"clrg delete g; {UNDO}")
    assert "g" in run(cluster, "clrg list").split()


@pytest.mark.parametrize("form", ["--text", ""], ids=["text", "xml"])
def test_the_own_export_changes_nothing_before_the_commit(cluster, form):
    run(cluster, f"cluster export {form} >/shared/export{form}")
    assert not json.loads(run(cluster, f"cluster apply --exact --json /shared/export{form}"))["changed"]


def test_the_commit_is_not_possible_during_an_operation(cluster):
    def is_possible():
        return json.loads(run(cluster, "scversions --json"))["commit_possible"]
    cluster.lab.spawn("node1", "cluster", "roll", "sleep", "9998")
    cluster.wait_for(lambda status: any(o["state"] == "running" for o in status.get("operations", [])))
    assert not is_possible() and "has not ended" in run(cluster, "scversions -c", ok=False)
    run(cluster, "cluster operation cancel -F cluster.roll; clnode unstandby +")
    assert is_possible()


def test_the_commit_raises_the_level_and_restarts_nothing(cluster):
    def process():
        return cluster.lab.sh(cluster.wait_online("job-rg"), "uname -n; pgrep -f '^/bin/sleep 9999'")
    before, old_commit = process(), int(run(cluster, LAST_COMMIT))
    assert run(cluster, "scversions") == "Upgrade commit is needed.\n"
    assert "compatibility = unknown" in settings(cluster) and "restrict_output" not in settings(cluster)
    run(cluster, "scversions -c")
    versions = json.loads(run(cluster, "scversions --json"))
    assert versions["level"] == versions["nodes"][0]["highest_level"] > OLD_LEVEL
    assert "compatibility" not in settings(cluster) and "restrict_output = enabled" in settings(cluster)
    assert "has upgraded the tables" in run(cluster, f"cluster undo {old_commit}", ok=False)
    check_apply_and_undo(cluster, "; ".join(EDITS.values()))
    assert process() == before


@pytest.mark.parametrize("form", ["--text", ""], ids=["text", "xml"])
def test_an_old_export_brings_back_no_old_default(cluster, form):
    run(cluster, "cluster set -p max_patience=1234")
    before = settings(cluster)
    run(cluster, f"cluster apply --exact /shared/export{form}")
    assert settings(cluster) == before

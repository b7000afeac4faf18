"""A cluster of this build at the level of release 0.2.0, as after the upgrade of its last node.

The tests build on each other.  tests/upgrade has the same with the programs of the old releases."""
import json

import pytest

OLD_LEVEL = 2
SETUP = f"""#!/bin/sh -e
/usr/cluster/lib/sc/lab-setup
/usr/cluster/lib/sc/ccradm changekey -k cluster.properties.level -v {OLD_LEVEL} infrastructure
"""
RTR = """RESOURCE_TYPE = app; VENDOR_ID = ACME; RT_BASEDIR = /bin; START = true; STOP = true;
VALIDATE = false;
"""
UNDO = "cluster undo $(cluster history -n 1 | awk 'NR == 1 { print $1 }')"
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


def test_the_commit_raises_the_level_and_restarts_nothing(cluster):
    def process():
        return cluster.lab.sh(cluster.wait_online("job-rg"), "uname -n; pgrep -f '^/bin/sleep 9999'")
    before = process()
    assert run(cluster, "scversions") == "Upgrade commit is needed.\n"
    assert "scversions -c" in run(cluster, "clnode set -p site=east node1", ok=False)
    run(cluster, "scversions -c")
    versions = json.loads(run(cluster, "scversions --json"))
    assert versions["level"] == versions["nodes"][0]["highest_level"] > OLD_LEVEL
    run(cluster, "clnode set -p site=east node1")
    check_apply_and_undo(cluster, "; ".join(EDITS.values()))
    assert process() == before


def compatibility(cluster, group):
    return run(cluster, f"scha_resourcegroup_get -O COMPATIBILITY -G {group}").strip()


@pytest.mark.parametrize("form", ["--text", ""], ids=["text", "xml"])
def test_an_export_keeps_the_behaviour_of_each_group(cluster, form):
    run(cluster, f"clrg create young; cluster export {form} >/tmp/export")
    assert not json.loads(run(cluster, "cluster apply --exact --json /tmp/export"))["changed"]
    run(cluster, "clrg delete g young; cluster set -p compatibility=0.4.0; cluster restore /tmp/export")
    assert [compatibility(cluster, group) for group in ("g", "young")] == ["0.3.0", "0.4.0"]
    run(cluster, "clrg delete young")


def test_apply_exact_resumes_a_group_only_in_an_old_cluster(cluster):
    run(cluster, "cluster export --text | grep -v properties.compatibility >/tmp/export")
    apply = "clrg suspend job-rg; cluster apply --exact /tmp/export; cluster export --text"
    assert "rg.prop.Suspend_automatic_recovery = TRUE" not in run(cluster, apply).split("# export version")[1]
    assert "job-rg stays suspended" in run(cluster, f"cluster set -p compatibility=0.4.0; {apply}")

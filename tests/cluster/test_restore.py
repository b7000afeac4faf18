"""A backup restores, and "cluster apply --exact" undoes any change but maintenance."""

import json
import re
import shlex
import sys

import pytest

from conftest import BUILD, SOURCE

from cluster_lab import Cluster
from clusterlab_lib import Lab

sys.path.insert(0, str(SOURCE / "tests/releases"))
import rich  # noqa: E402

FIXED = """RESOURCE_TYPE = fixed; VENDOR_ID = ACME; RT_BASEDIR = /usr/bin; START = true; STOP = true;
{ PROPERTY = Once; EXTENSION; STRING; DEFAULT = "a"; TUNABLE = AT_CREATION; }
{ PROPERTY = Resting; EXTENSION; STRING; DEFAULT = "a"; TUNABLE = WHEN_DISABLED; }
"""
MORE = ["clrt register -f /etc/ACME.fixed ACME.fixed", "clrg create fixed-rg",
        "clrs create -g fixed-rg -t ACME.fixed -p Once=b -p Resting=b fixed", "clrg online -M fixed-rg",
        "clrs create -g app-rg -t ACME.app -p Resource_dependencies=fixed user",
        "clrs unmonitor -n node2 user", "clrg create -p RG_system=TRUE system-rg", "clrg create paused-rg",
        "clrg manage paused-rg", "clrg suspend paused-rg"]


def run(cluster, *lines, node="node1"):
    return [cluster.cmd(node, *shlex.split(line), check=True).stdout for line in lines][-1]


def build(cluster, other_disk=False):
    cluster.up(nodes=2)
    lab = cluster.lab
    rich.put_files(lab)
    rich.start_servers(lab)
    if other_disk:      # gets the number that the disk of the backup had
        lab.disk_add("other", "8M", kind="scsi", wwid="naa.6001405000000001")
    lab.sh("node1", "truncate -s 1M /shared/quorum")


def comparable(text):
    """Without what differs between two clusters of the same configuration."""
    lines = re.sub(r" generation \d+", "", text).splitlines()
    return [line for line in lines if not re.search(r"\.added_by =|_highest =|\.passwd_file =|^\|", line)]


@pytest.fixture(scope="module")
def whole(lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        build(cluster)
        run(cluster, "cluster rename -c release")
        rich.add_disk(cluster.lab)
        rich.put(cluster.lab, "node1", "/etc/ACME.fixed", FIXED)
        run(cluster, *[line.replace("{password}", f"passwd={rich.FENCE_PASSWORD}")
                       for line in rich.CONFIGURATION + rich.STORAGE + MORE])
        cluster.exports = {"text": run(cluster, "cluster export --text"),
                           "xml": run(cluster, "cluster export")}
        yield cluster
    finally:
        cluster.lab.down()


def send(cluster, command, text, node="node2"):
    return cluster.lab.exec(node, "cluster", *command.split(), "-", input=text, check=False)


def changed(cluster, command, text):
    done = send(cluster, command + " --json", text)
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads(done.stdout)["changed"]


def test_export_to_a_file(whole):
    assert run(whole, "cluster export /var/backup.txt") == ""
    assert whole.lab.sh("node1", "cat /var/backup.txt") == whole.exports["text"]
    assert whole.lab.sh("node1", "stat -c %a /var/backup.txt") == "600\n"
    assert run(whole, "cluster export -") == whole.exports["text"]
    assert run(whole, "cluster export release") == run(whole, "cluster export +") == whole.exports["xml"]
    done = whole.cmd("node1", "cluster", "export", "-o", "/var/x.xml", "other")
    assert done.returncode == 36 and "another cluster" in done.stderr
    for text in whole.exports.values():
        assert "3600" in text and rich.FENCE_PASSWORD not in text


@pytest.mark.parametrize("form", ["text", "xml"])
@pytest.mark.parametrize("command", ["apply", "apply --prune", "apply --exact", "restore"])
def test_an_export_changes_nothing(whole, form, command):
    assert changed(whole, command, whole.exports[form]) is False


DRIFTS = {
    "properties": ["clrs set -p Token_lifetime=5 -p Workers{node1}=3 app",
                   "clrg set -p Failback=FALSE web-rg",
                   "cluster set -p quarantine_deaths=3 -p takeover_time=2100 -p min_probe_timeout=7",
                   "clnode set -p fence.2.agent=fence_lab -p privatehostname=x node1",
                   "clnode delete-loadlimit -p limitname=mem node1", "clrs monitor user"],
    "more objects": ["clrg create new-rg", "clrs create -g new-rg -t ACME.app new", "clrg online -M new-rg",
                     "clrs create -g web-rg -t ACME.app -p Resource_dependencies=new extra",
                     "clrs set -p Resource_dependencies+=extra web", "clrt register SUNW.HAStoragePlus",
                     "clnode add-container node1:box"],
    "fewer objects": ["clrg delete -F fixed-rg", "clrt unregister ACME.fixed", "clrs delete spare",
                      "clquorum remove qs"],
    "not tunable": ["clrs delete -F fixed", "clrs create -g fixed-rg -t ACME.fixed -p Resting=b fixed"],
    "tunable when disabled": ["clrs disable user", "clrs disable fixed", "clrs set -p Resting=c fixed",
                              "clrs enable fixed", "clrs enable user"],
    "states": ["clrg resume paused-rg", "clrs enable spare", "clrs disable web",
               "clrg online -M idle-rg", "clrg set -p RG_system=FALSE system-rg",
               "clrg set -p RG_description=x -p RG_system=TRUE system-rg",
               "clrt set -p RT_system=TRUE ACME.app"],
    "another group": ["clrs delete spare", "clrs create -g web-rg -t ACME.app spare"],
    "disks": ["cldevice set -p default_fencing=nofencing d1", "cldevice unmonitor -n node1 d2"],
}
QUICK = ("properties", "more objects", "not tunable")


@pytest.mark.long
@pytest.mark.parametrize("drift,form", [
    pytest.param(drift, form, marks=() if form == "text" and drift in QUICK else pytest.mark.long)
    for form in ("text", "xml") for drift in DRIFTS])
def test_exact_undoes(whole, drift, form):
    wanted = whole.exports[form]
    run(whole, *DRIFTS[drift])
    drifted = run(whole, "cluster export --text")
    assert changed(whole, "apply --exact --dry-run", wanted) is True
    assert run(whole, "cluster export --text") == drifted
    assert changed(whole, "apply --exact", wanted) is True
    assert changed(whole, "apply --exact --dry-run", wanted) is False
    if form == "text":
        assert comparable(run(whole, "cluster export --text")) == comparable(wanted)
    for group in ("web-rg", "fixed-rg"):
        whole.wait_online(group)
    run(whole, "clnode fence-test +")


MAINTENANCE = {"clnode standby node2": "clnode unstandby node2", "clrg suspend app-rg": "clrg resume app-rg",
               "clquorum disable qd": "clquorum enable qd", "cldg disable files": "cldg enable files"}


@pytest.mark.long
@pytest.mark.parametrize("form", ["text", "xml"])
def test_exact_ends_no_maintenance(whole, form):
    # XML does not say whether a default value was set, so earlier tests have left such values set.
    changed(whole, "apply --exact", whole.exports["text"])
    run(whole, "clrg offline global-files-rg", *MAINTENANCE)
    during = run(whole, "cluster export --text")
    assert changed(whole, "apply --exact", whole.exports[form]) is False
    run(whole, "cluster set -p quarantine_deaths=3", "clrs set -p Token_lifetime=5 app")
    done = send(whole, "apply --exact", whole.exports[form])
    assert done.returncode == 0 and all(cure in done.stderr for cure in MAINTENANCE.values()), done.stderr
    assert comparable(run(whole, "cluster export --text")) == comparable(during)
    run(whole, *MAINTENANCE.values(), "clrg online global-files-rg")
    assert "stays" not in send(whole, "apply --exact", whole.exports["text"]).stderr


def test_exact_moves_a_group_off_a_node_that_it_loses(whole):
    run(whole, "clrg switch -n node1 fixed-rg")
    text = whole.exports["text"]
    edited = re.sub(r"(\[rgm_rg_fixed-rg\].*\n)",
                    r"\1rg.prop.nodelist = node2\nrg.prop.Failback = true\n", text)
    assert changed(whole, "apply --exact", edited) is True
    assert whole.wait_online("fixed-rg") == "node2"
    assert changed(whole, "apply --exact --dry-run", edited) is False
    assert changed(whole, "apply --exact", text) is True


WRONG = {
    "a later version": ("export version 2", "export version 3", "reads versions 1 to 2"),
    "cut off": (r"(?s)\[rgm_rg_web-rg\].*", "", "may be cut off"),
    "cut in a line": (r"(?s)ilback = TRUE.*", "", "cut off in the middle of a line"),
    "empty": (r"(?s).*", "", "has no table"),
    "a wrong value": ("Token_lifetime = 3600", "Token_lifetime = long", "Token_lifetime"),
    "a wrong dependency": ("dependencies = app1", "dependencies = app9", "depends on app9"),
    "refused by Validate": ("= /usr/sbin/nginx", "= /usr/sbin/nothing", "nothing"),
    "another node": ("node2", "node7", "clnode add"),
}


@pytest.mark.long
@pytest.mark.parametrize("case", WRONG)
def test_a_wrong_file_changes_nothing(whole, case):
    """Each file would also remove a running resource and change a setting."""
    old, new, reason = WRONG[case]
    before = run(whole, "cluster export --text")
    text = re.sub(r"rs\.user\..*\n", "", before).replace("quarantine_deaths = 7", "quarantine_deaths = 8")
    done = send(whole, "apply --exact", re.sub(old, new, text))
    assert done.returncode != 0 and reason in done.stderr, done.stderr
    assert run(whole, "cluster export --text") == before
    assert whole.lab.sh("client1", "curl -s http://app1/") == "web\n"


@pytest.mark.parametrize("command", ["apply", "apply --exact"])
@pytest.mark.parametrize("key, value, reason", [("fencing_policy", "requierd", 'not "requierd"'),
                                                ("transport_heartbeat_timeout", "500", "is a number of")])
def test_a_file_gets_the_checks_of_cluster_set(whole, command, key, value, reason):
    before = run(whole, "cluster export --text")
    text = re.sub(rf"cluster\.properties\.{key} = .*\n", "", before)
    line = f"cluster.properties.{key} = {value}"
    done = send(whole, command, text.replace("cluster.name =", f"{line}\ncluster.name ="))
    assert done.returncode != 0 and reason in done.stderr, done.stderr
    assert comparable(run(whole, "cluster export --text")) == comparable(before)


def test_exact_refuses_a_part_of_the_cluster(whole):
    for export in ("clrg export web-rg", "clrs export", "cluster export -t rg"):
        done = send(whole, "apply --exact --dry-run", run(whole, export))
        assert (done.returncode, done.stdout) == (37, "") and "the whole cluster" in done.stderr, done


def test_xml_keeps_a_group_without_nodelist(whole):
    before = run(whole, "cluster export --text")
    xml = run(whole, "cluster export")
    run(whole, "clrg delete paused-rg")
    assert changed(whole, "restore", xml) is True
    assert comparable(run(whole, "cluster export --text")) == comparable(before)


@pytest.mark.long
def test_going_back_starts_the_groups_again(whole):
    """The failed starts keep the group from starting by itself."""
    run(whole, "cluster service add job --run 'exec sleep 99999'")
    try:
        text = run(whole, "cluster export --text")
        done = send(whole, "apply --exact", text.replace("exec sleep 99999", "exit 1"))
        assert done.returncode != 0 and done.stderr.endswith("The earlier steps were undone.\n"), done
        assert "Online" in run(whole, "clrs status job")
    finally:
        run(whole, "cluster service remove job")


@pytest.mark.parametrize("form,has_disk", [("text", True), pytest.param("xml", True, marks=pytest.mark.long),
                                           pytest.param("text", False, marks=pytest.mark.long)])
def test_restore_on_a_new_cluster(whole, lab_name, form, has_disk):
    new, backup = Cluster(Lab(lab_name[:29] + "-n"), str(BUILD / "stage")), whole.exports[form]
    try:
        build(new, other_disk=True)
        if has_disk:
            rich.add_disk(new.lab)
        done = send(new, "restore", backup)
        assert "Enter these secrets again:\n  clnode set -p fence.1.passwd=PASSWORD node1\n" in done.stdout
        new.wait_online("web-rg")
        if not has_disk:
            assert done.returncode != 0 and "a disk with the identity naa.6001405aaa" in done.stderr
            assert "  configure resource group files\n" in done.stderr
            assert "d2" not in run(new, "cldevice list").split()
            rich.add_disk(new.lab)
            done = send(new, "restore", backup)
        assert done.returncode == 0, done.stdout + done.stderr
        assert " /global/files " in new.lab.sh("node2", "cat /proc/mounts")
        run(new, f"clnode set -p fence.1.passwd={rich.FENCE_PASSWORD} +", "clnode fence-test +")
        assert json.loads(send(new, "restore --json", backup).stdout) == {
            "changed": False, "tables": {}, "steps": [], "failed": [], "secrets": []}
        was, now = (comparable(text[text.index("[infrastructure]"):])
                    for text in (whole.exports["text"], run(new, "cluster export --text")))
        assert [line for line in now if line not in was] == []
        assert [line for line in was if line not in now] == []
    finally:
        new.lab.down()


def test_an_operator_stops_nothing(whole):
    """Members of cluster-operate may disable a resource, which is the first step of its removal."""
    before = run(whole, "cluster export --text")
    whole.lab.sh("node2", "groupadd -f cluster-operate && useradd -G cluster-operate operator1")
    done = whole.lab.exec("node2", "setpriv", "--reuid", "operator1", "--regid", "cluster-operate",
                          "--init-groups", "/usr/cluster/bin/cluster", "apply", "--exact", "-", check=False,
                          input=re.sub(r"rs\.user\..*\n", "", before))
    assert done.returncode == 6 and done.stderr.endswith("Nothing was changed.\n"), done.stderr
    assert run(whole, "cluster export --text") == before

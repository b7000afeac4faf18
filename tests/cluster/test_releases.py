"""The present build boots from what each release has stored, and restores what it has exported."""

import json
import re
import sys

import pytest

from conftest import BUILD, SOURCE

from cluster_lab import Cluster
from clusterlab_lib import Lab

sys.path.insert(0, str(SOURCE / "tests/releases"))
import interface  # noqa: E402
import migrated  # noqa: E402
import published  # noqa: E402
import rich  # noqa: E402
import stored  # noqa: E402

RECORDS = [said.parent for said in stored.find("said.json*")]
NEWEST = stored.HERE / published.LAST.commit


@pytest.fixture(scope="module", params=[
    pytest.param(record, id=stored.name(record), marks=[pytest.mark.long] * (record != NEWEST))
    for record in RECORDS])
def booted(request, lab_name):
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    cluster.release, cluster.said = request.param, stored.said(request.param)
    try:
        stored.boot_rich(cluster, cluster.release)
        yield cluster
    finally:
        cluster.lab.down()


def test_each_release_has_a_record():
    last, *older = (release.commit for release in published.RELEASES)
    assert set(map(stored.name, RECORDS)) >= {last, *older, *(f"{last}-from-{commit}" for commit in older)}
    assert {record.name for record in RECORDS if record.parent == stored.HERE} == {last, *older}


def disks_apart(tables):
    """The first release has its disks among the quorum devices.  Returns the rest, and the disks."""
    table = tables["infrastructure"]
    old = [key.removesuffix("properties.role") for key in table if key.endswith(".properties.role")]
    names = [table[prefix + "name"] for prefix in old]
    names += [name for key, name in tables.get("did_instances", {}).items() if key.endswith(".name")]
    others = {key: "(hidden)" if key.endswith(".passwd") else value for key, value in table.items()
              if not key.startswith(tuple(old))}
    return {**tables, "infrastructure": others}, sorted(names)


def check_tables(booted, level):
    (was, disks), (now, disks_now) = disks_apart(booted.said["tables"]), disks_apart(rich.tables(booted.lab))
    assert booted.status()["level"] == migrated.level_of(now) == level
    assert disks_now == disks
    assert [d["name"] for d in booted.status()["quorum"]["devices"]] == ["qd", "qs"]
    assert [d["name"] for d in booted.status()["disks"]] == disks
    migrated.check(was, now, [name for name in was if not stored.is_shipped(was[name])])


def test_the_tables_are_the_same(booted):
    check_tables(booted, migrated.level_after_boot(booted.said["tables"]))


def test_the_resources_have_the_same_values(booted):
    def values(config):
        return {(rs["name"], p["name"]): (p["value"], p.get("values")) for group in config["groups"]
                for rs in group["resources"] for p in rs["properties"] if p["name"] in names}
    names = {key.split(".")[-1] for table in booted.said["tables"].values() for key in table}
    was = values(booted.said["Config"])
    assert was["app", "Token_lifetime"][0] == "3600"
    assert was.items() <= values(rich.call(booted.lab, [("Config", {})])[0]).items()


def test_history_and_journal_are_whole(booted):
    history, journal = rich.call(booted.lab, [("History", {}), ("Journal", {"since_ms": 0})])
    now = {(entry["n"], entry["table"]): entry for entry in history["entries"]}
    for entry in booted.said["History"]["entries"]:
        found = now[entry["n"], entry["table"]]
        assert found == entry or "passwd=" in entry["cmd"] and found["by"] == entry["by"]
    lines = stored.content(next(booted.release.glob("disks/node1/var/cluster/journal/journal*"))).splitlines()
    events = [(event["m"], event["e"]) for event in map(json.loads, lines) if "e" in event]
    assert events and set(events) <= {(event["m"], event.get("e")) for event in journal["entries"]}
    public = [history, journal, *rich.call(booted.lab, [("Snapshot", {})]), *rich.tables(booted.lab).values()]
    assert [i for i, answer in enumerate(public) if rich.FENCE_PASSWORD in json.dumps(answer)] == []


def test_the_fence_agent_gets_its_password(booted):
    for node in booted.nodes():
        done = booted.cmd(node, "clnode", "fence-test", "+")
        assert done.returncode == 0 and done.stdout.count(" is on.") == 2, done


def fields_of(said):
    return {field for name in said.keys() - {"tables"} for field in interface.fields(said[name], name)}


def test_no_json_field_is_lost(booted):
    rich.start_tag(booted.lab)
    now = fields_of(rich.answers(booted.lab))       # an upgraded cluster was recorded just after its boot
    booted.cmd("node1", "clrg", "switch", "-n", "node1", "web-rg", check=True)
    now |= fields_of(rich.answers(booted.lab))
    if stored.has_storage(booted.release):      # as in the record, an administrator starts the device group
        for line in ("-F -g global-files-rg", "-F -g files", "-Z -g files", "-Z -g global-files-rg"):
            booted.cmd("node1", "scswitch", *line.split(), check=True)
        now |= fields_of(rich.answers(booted.lab))
    lost = sorted(fields_of(booted.said) - now)
    keys_of_tables = r"\.(set|configuration)\.(cluster|rg|rs)\."
    compatibility = r"\.([Cc]ompatibility|as_0_3) "      # withdrawn on purpose
    of_a_moment = r"\.awaits_storage "       # only until the cluster file system is mounted after a boot
    may_lack = "|".join([keys_of_tables, compatibility, of_a_moment])
    lost = [field for field in lost if not re.search(may_lack, field)]
    assert not lost, "\n".join(lost)


def test_each_export_is_read(booted):
    """The cluster has not changed since the exports, so there is nothing to do."""
    for file in sorted((booted.release / "exports").iterdir()):
        for options in ([], ["--exact"]):
            done = booted.lab.exec("node2", "cluster", "apply", "--dry-run", "--json", *options, "-",
                                   input=file.read_text(), check=False)
            if options and not file.name.startswith("export"):      # the XML of one family
                assert done.returncode == 37 and "the whole cluster" in done.stderr, (file.name, done)
            else:
                assert done.returncode == 0 and not json.loads(done.stdout)["changed"], (file.name, done)


def test_all_that_holds_after_the_commit(booted):
    """It comes last.  A cluster of an older level was migrated when it formed."""
    booted.cmd("node2", "scversions", "-c", check=True)
    stored.await_shipped_types(booted)
    check_tables(booted, published.NEXT_LEVEL)
    test_the_resources_have_the_same_values(booted)
    test_history_and_journal_are_whole(booted)
    test_each_export_is_read(booted)

    last = max(entry["n"] for entry in booted.said["History"]["entries"])
    raised = [entry["n"] for entry in rich.call(booted.lab, [("History", {})])[0]["entries"]
              if entry["n"] > last and migrated.LEVEL in entry.get("set", {})]
    assert len(raised) == 1
    for number in last, *raised:
        done = booted.cmd("node1", "cluster", "undo", str(number))
        assert done.returncode and "has upgraded the tables" in done.stderr, done


@pytest.mark.long
@pytest.mark.parametrize("export", stored.find("exports/export*"), ids=stored.name)
def test_restore(export, lab_name):
    said = stored.said(export.parents[1])
    cluster = Cluster(Lab(lab_name[:29] + "-r"), str(BUILD / "stage"))
    lab = cluster.lab
    try:
        cluster.up(nodes=2)
        rich.put_files(lab)
        rich.start_servers(lab)
        rich.add_disk(lab)
        lab.sh("node1", "truncate -s 1M /shared/quorum")
        if export.suffix == ".xml":
            lab.sh("node1", "cluster rename -c release && cldevice populate && cldevice rename -d d2 d1")
            lab.sh("node1", "cldevicegroup create -t rawdisk -n node1,node2 -d d2 files")
        done = lab.exec("node1", "cluster", "restore", "--json", "-", input=export.read_text(), check=False)
        lacks_secret = "secret_file" not in export.read_text()
        assert json.loads(done.stdout)["failed"] == ["add quorum device qs"] * lacks_secret, done
        assert ("version 1" in done.stderr) == (export.parents[1].name in ("3fc49cf", "4e63efa"))
        cluster.wait_online("web-rg")
        # The text of 4e63efa lacks Token_lifetime.
        now = rich.tables(lab)
        for name, data in said["tables"].items():
            if name.startswith("rgm_rg_"):
                exported = {k: v for k, v in data.items() if not migrated.is_expected(name, k, v, None)
                            and (v != "3600" or export.name != "export-text.txt")}
                assert exported.items() <= now[name].items(), name
    finally:
        lab.down()

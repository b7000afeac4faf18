"""The present build runs the replicated databases that each release has left after a power cut."""
import json
import sys

import pytest

from conftest import BUILD, SOURCE

from cluster_lab import Cluster
from clusterlab_lib import Lab
from database_lab import until

sys.path.insert(0, str(SOURCE / "tests/releases"))
import databases  # noqa: E402
import interface  # noqa: E402
import migrated  # noqa: E402
import rich  # noqa: E402
import stored  # noqa: E402
from published import LAST, NEXT_LEVEL  # noqa: E402

QUICK = stored.HERE / LAST.commit / "databases/postgresql"
RECORDED = [pytest.param(folder, id=stored.name(folder), marks=[pytest.mark.long] * (folder != QUICK))
            for folder in stored.find("databases/*")]


@pytest.fixture(scope="module", params=RECORDED)
def db(request, lab_name):
    folder, cluster = request.param, Cluster(Lab(lab_name), str(BUILD / "stage"))
    db = databases.ENGINES[folder.name](cluster)
    db.folder, db.said = folder, stored.said(folder)
    if databases.server_version(db.engine) != db.said["server"]:
        pytest.skip(f"these files need {db.engine} {db.said['server']}")
    try:
        databases.put_nodes(cluster, folder, 3)
        stored.start(cluster, cluster.nodes())
        db.settle()
        yield db
    finally:
        cluster.lab.down()


def test_the_release_has_its_databases():
    assert {f"{record}-{engine}" for record in ("c5efcefe", LAST.commit, f"{LAST.commit}-from-c5efcefe")
            for engine in databases.ENGINES} <= {param.id for param in RECORDED}


def test_each_node_has_all_rows_and_knew_its_state(db):
    assert db.said["numbers"] == [1, 2, 3]
    for node in db.cluster.nodes():
        until(lambda: databases.numbers(db, db.engine, node) == [1, 2, 3], db.story)
        assert "damaged" not in db.cluster.log(node) + db.cluster.log(node, "pmfd")
    assert db.status()["election"]["term"] > db.said["status"]["election"]["term"]


def check_configuration(db, level):
    now = rich.tables(db.lab)
    groups = [name for name in db.said["tables"] if name.startswith("rgm_rg_")]
    assert len(groups) == 3 and migrated.level_of(now) == level
    migrated.check(db.said["tables"], now, groups)
    fields = set(interface.fields(db.said["status"], "status"))
    until(lambda: fields <= set(interface.fields(db.status(), "status")), db.story)
    done = db.lab.exec("node2", "cluster", "apply", "--dry-run", "--json", "--exact", "-",
                       input=(db.folder / "export-text.txt").read_text())
    assert not json.loads(done.stdout)["changed"], done


def test_the_configuration_and_the_fields_are_the_same(db):
    check_configuration(db, migrated.level_after_boot(db.said["tables"]))


def test_it_commits_and_switches(db):
    databases.insert(db, db.engine, 4)
    before = db.settle()
    db.command("switch")
    assert db.settle() != before
    assert databases.numbers(db, db.engine, db.settle()) == [1, 2, 3, 4]


def test_it_replicates_by_tls_after_the_upgrade_commit(db):
    def encrypts():
        return any(key.endswith(".ext.Replication_tls") and value == "REQUIRED"
                   for table in rich.tables(db.lab).values() for key, value in table.items())

    rows = databases.numbers(db, db.engine, db.settle())
    db.cluster.cmd("node1", "scversions", "-c", check=True)
    until(encrypts, db.story, 120)
    check_configuration(db, NEXT_LEVEL)
    databases.insert(db, db.engine, 5)
    for node in db.cluster.nodes():
        until(lambda: databases.numbers(db, db.engine, node) == [*rows, 5], db.story)

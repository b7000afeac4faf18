"""The present build runs the replicated databases that each release has left after a power cut."""
import gzip
import json
import sys

import pytest

from conftest import BUILD, SOURCE
from test_releases import NEWEST, PREPARE

from cluster_lab import Cluster
from clusterlab_lib import Lab
from database_lab import until

sys.path.insert(0, str(SOURCE / "tests/releases"))
import databases  # noqa: E402
import interface  # noqa: E402
import rich  # noqa: E402

QUICK = SOURCE / "tests/releases" / NEWEST / "databases/postgresql"
RECORDED = [pytest.param(folder, id=f"{folder.parents[1].name}-{folder.name}",
                         marks=[pytest.mark.long] * (folder != QUICK))
            for folder in sorted(SOURCE.glob("tests/releases/*/databases/*"))]


@pytest.fixture(scope="module", params=RECORDED)
def db(request, lab_name):
    folder, cluster = request.param, Cluster(Lab(lab_name), str(BUILD / "stage"))
    db, said = databases.ENGINES[folder.name](cluster), next(folder.glob("said.json*"))
    db.folder, db.engine = folder, folder.name
    db.said = json.loads(gzip.decompress(said.read_bytes()) if said.suffix == ".gz" else said.read_bytes())
    if databases.server_version(db.engine) != db.said["server"]:
        pytest.skip(f"these files need {db.engine} {db.said['server']}")
    try:
        cluster.lab.up(nodes=3, stage=cluster.stage, boot_hook="")
        for node in cluster.nodes():
            cluster.lab.sh(node, PREPARE)
            databases.put_disks(cluster.lab, folder, node)
        for node in cluster.nodes():
            cluster.lab.spawn(node, "/usr/cluster/lib/sc/node-boot")
        cluster.wait_members()
        db.settle()
        yield db
    finally:
        cluster.lab.down()


def test_the_release_has_its_databases():
    assert {"c5efcefe-postgresql", "c5efcefe-mariadb"} <= {param.id for param in RECORDED}
    assert {f"{NEWEST}-postgresql", f"{NEWEST}-mariadb"} <= {param.id for param in RECORDED}


def test_each_node_has_all_rows_and_knew_its_state(db):
    assert db.said["numbers"] == [1, 2, 3]
    for node in db.cluster.nodes():
        until(lambda: databases.numbers(db, db.engine, node) == [1, 2, 3], db.story)
        assert "damaged" not in db.cluster.log(node) + db.cluster.log(node, "pmfd")
    assert db.status()["election"]["term"] > db.said["status"]["election"]["term"]


def test_the_configuration_and_the_fields_are_the_same(db):
    now = rich.tables(db.lab)
    assert set(db.said["tables"]) <= set(now)
    groups = [name for name in db.said["tables"] if name.startswith("rgm_rg_")]
    assert len(groups) == 3 and all(now[name] == db.said["tables"][name] for name in groups)
    fields = set(interface.fields(db.said["status"], "status"))
    until(lambda: fields <= set(interface.fields(db.status(), "status")), db.story)
    done = db.lab.exec("node2", "cluster", "apply", "--dry-run", "--json", "--exact", "-",
                       input=(db.folder / "export-text.txt").read_text())
    assert not json.loads(done.stdout)["changed"], done


def test_it_commits_and_switches(db):
    databases.insert(db, db.engine, 4)
    before = db.settle()
    db.command("switch")
    assert db.settle() != before
    assert databases.numbers(db, db.engine, db.settle()) == [1, 2, 3, 4]

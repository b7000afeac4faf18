"""Routine work on a database gives no warning, and its backups have metrics."""
import pytest

from backup_story import has_backup
from conftest import do
from database_lab import Database, until
from mariadb_lab import MariaDatabase
from test_events import RECORDER, events, install
from test_metrics import promtool

pytestmark = [pytest.mark.long, pytest.mark.timeout(400)]


@pytest.fixture(scope="module")
def cluster(manager):
    install(manager.cluster, "recorder", RECORDER)
    return manager.cluster


@pytest.fixture(scope="module", params=[Database, MariaDatabase])
def db(cluster, request):
    db = request.param(cluster, name=request.param.engine, address=None)
    cluster.lab.sh("node1", f"install -d -m 777 /shared/{db.name}")
    cluster.shorten_timer("trial", 3000)
    db.create("-p", f"Backup=/shared/{db.name}")
    until(lambda: has_backup(db) and "restored_at" in db.values(db.settle()), db.story, 240)
    cluster.cmd("node1", "cluster", "operation", "wait", db.name)
    return db


def new_alerts(cluster):
    """All since the last call.  A change of the configuration marks the end."""
    node = cluster.president()
    cluster.lab.sh(node, "clrg create mark && clrg delete mark")
    until(lambda: events(cluster, node, "/var/alerts", group="mark", to="removed"), lambda: "the mark")
    found = events(cluster, node, "/var/alerts")
    cluster.lab.sh(node, "rm /var/alerts")
    return found


def warnings(alerts):
    return [(e["text"], e.get("why")) for e in alerts
            if e["severity"] in ("warning", "error") and "group" in e]


@pytest.mark.parametrize("work", ["recopy -n {replica}", "switch", "restart", "backup", "verify"])
def test_routine_work_is_no_warning(db, work):
    replica = min(set(db.cluster.nodes()) - {db.settle()})
    new_alerts(db.cluster)
    db.command(*work.format(replica=replica).split())
    db.cluster.cmd("node1", "cluster", "operation", "wait", db.name)
    db.settle()
    assert warnings(new_alerts(db.cluster)) == []


def test_the_metrics_of_backups(db, manager):
    token = manager.lab.sh("node3", "cat /etc/cluster/web/metrics-token").strip()
    session = manager.login("read", "node3")
    labels = f'{{database="{db.name}",node="{db.settle()}"}} '

    def read():
        return session.open("GET", "/metrics", headers={"Authorization": f"Bearer {token}"}).read().decode()
    for name, value in (("archive_ok", "1"), ("archive_foreign", "0"), ("backup_untried", "0"),
                        ("restore_seconds", ""), ("restored_timestamp_seconds", "")):
        until(lambda: f"parhelion_database_{name}{labels}{value}" in read(), read, 120)
    promtool("check", "metrics", text=read())


def test_the_loss_of_all_replicas_is_a_warning(db):
    replicas = ",".join(set(db.cluster.nodes()) - {db.settle()})
    new_alerts(db.cluster)
    do(db.cluster, f"clrs disable -n {replicas} {db.name} {db.name}-primary")
    node = db.cluster.president()
    until(lambda: "without a replica" in str(warnings(events(db.cluster, node, "/var/alerts"))), db.story)
    db.command("remove")

"""Databases with backups, in a major upgrade, with a follower, after a rotation of the key, and in a roll.

Each function brings a new cluster into one state.  It returns the database, and facts for the tests."""
import datetime
import json
import time
from typing import Any

import databases
import rich
from ssh_lab import set_up_ssh

from backup_lab import shared_directory
from cluster_lab import Cluster
from database_lab import Database, until
from database_upgrade_lab import NEW, UpgradeDatabase
from mariadb_lab import SCHEMA, MariaDatabase
from operation_lab import Terminal, await_step, operation, signal_runner
from peer_lab import PeerDatabase, start_sides
from pooler_lab import await_serving

SIDES = [["node1", "node2"], ["node3", "node4"]]
PASSPHRASE = "passphrase-of-the-backups"
ROLL_COMMAND = "hostname >>/shared/rolled; while [ -e /shared/hold ]; do sleep 0.1; done"


def create(cluster, kind, nodes=2):
    """The database has the row 1."""
    cluster.up(nodes=nodes, takeover_ms=2000)
    db = kind(cluster)
    db.create()
    if db.engine == "mariadb":
        db.sql(db.settle(), SCHEMA)
    databases.insert(db, db.engine, 1)
    return db


def await_archive(db):
    def works():
        backup = db.status().get("backup", {})
        return backup.get("archive") == "ok" and backup["last_backup_at"] and not backup["tasks"]
    until(works, db.story, 180)


def list_backups(db):
    return json.loads(db.command("backup", "--list", "--json").stdout)["backups"]


def pass_a_second():
    """Returns a time after all commits so far, and before all later ones.  MariaDB has only whole seconds."""
    second = int(time.time()) + 1
    time.sleep(second + 1 - time.time())
    return datetime.datetime.fromtimestamp(second, datetime.timezone.utc).isoformat()


def passphrase_options(db: Database, passphrase: str) -> list[str]:
    rich.put(db.lab, db.member(), "/root/passphrase", passphrase + "\n", "600")
    return ["--backup-passphrase", "/root/passphrase"]


def repository_owner(db: Database) -> str:
    return str(db.lab.sh("node1", "cat /shared/backups/parhelion/db/owner 2>/dev/null; true"))


def with_backups(cluster, kind):
    """Two encrypted backups, and between them a moment that only the archived log can reach."""
    db = create(cluster, kind)
    db.command("set", *shared_directory(db, "backups"), "-p", "Backup_keep=3650d",
               *passphrase_options(db, PASSPHRASE))
    if db.engine == "postgresql":
        until(lambda: "archive_mode needs cluster database restart" in db.story(), db.story)
        db.command("restart")
    await_archive(db)
    pass_a_second()
    databases.insert(db, db.engine, 2)
    moment = pass_a_second()
    databases.insert(db, db.engine, 3)
    db.command("backup")
    db.command("verify")
    await_archive(db)
    return db, {"before_row_3": moment, "backups": list_backups(db), "passphrase": PASSPHRASE,
                "owner": repository_owner(db)}


def in_restore(cluster: Cluster) -> tuple[Database, dict[str, Any]]:
    """A restore that takes back the row 4 has recovered its backup, but has not exchanged the data."""
    db, facts = with_backups(cluster, Database)
    moment = pass_a_second()
    databases.insert(db, db.engine, 4)
    Terminal(db, "node1", "restore", "-y", "--to", moment, "-n", "node1")
    await_step(db, "recover")
    until(lambda: db.status()["backup"]["tasks"], db.story)
    signal_runner(db, "STOP")
    await_archive(db)
    db.lab.sh("node1", "test -s /var/cluster/replicas/db:restore")
    assert operation(db)["step"] == "recover"
    return db, {**facts, "operation": operation(db), "archived_rows": [1, 2, 3, 4]}


def in_major_upgrade(cluster):
    """Only the new version has the row 2."""
    db = create(cluster, UpgradeDatabase, nodes=3)
    db.await_ready()
    db.upgrade("--to", str(NEW))
    databases.insert(db, db.engine, 2)
    until(lambda: db.status()["upgrade"]["old_copy"] == "kept", db.story)
    return db, {}


def with_follower(cluster):
    sides = start_sides(cluster.lab, cluster.stage, SIDES, takeover_ms=2000, nodes=4)
    main, follower = (PeerDatabase(side, address=None) for side in sides)
    main.create()
    main.admit_peer()
    follower.create_follower(main.address)
    databases.insert(main, main.engine, 1)
    follower.settle_following()
    until(lambda: all(follower.rows(node) == {1} for node in SIDES[1]), follower.story)
    return follower, {}


def with_rotated_key(cluster):
    """One rotation is complete.  A second one was interrupted when all nodes had the next key."""
    def keys():
        return [cluster.status(node)["key"] for node in cluster.nodes()]
    db = create(cluster, Database)
    first = keys()[0]["id"]
    set_up_ssh(cluster.lab, "dropbear")
    cluster.cmd("node1", "cluster", "rotate-key", check=True, timeout=180)
    until(lambda: all(key["id"] != first and "old_id" not in key for key in keys()), db.story)
    db.command("switch")
    databases.insert(db, db.engine, 2)
    for node in cluster.nodes():
        cluster.lab.exec(node, "cluster", "create", "--serve",
                         input=json.dumps({"op": "stage", "authkey": "11" * 128}) + "\n")
    until(lambda: all("next_id" in key for key in keys()), db.story)
    return db, {"key": keys()[0]}


def last_run(cluster: Cluster) -> dict[str, Any]:
    return dict(json.loads(cluster.lab.sh("node1", "cluster job list --json"))[0]["last"] or {})


def with_services(cluster: Cluster) -> tuple[Database, dict[str, Any]]:
    """A pooler, synced files, a disabled job that has run, and a roll that has run its command on a node."""
    db, lab = create(cluster, Database, nodes=3), cluster.lab
    db.command("set", "--pooler", "app2")
    for node in cluster.nodes():
        rich.put(lab, node, "/etc/app/cert", "one\n")
    lab.sh("node1", """set -e
        cluster job add report --schedule '* * * * *' --run 'hostname >>/shared/runs'
        cluster service add app --run 'sleep 9999' --files /etc/app
        echo two >/etc/app/cert; cluster service sync --force app""", timeout=120)
    await_serving(db)
    until(lambda: last_run(cluster).get("outcome") == "ok", db.story, 90)
    lab.sh("node1", "clrs disable report")
    return db, begin_roll(db)


def begin_roll(db: Database) -> dict[str, Any]:
    cluster, lab = db.cluster, db.lab
    lab.sh("node1", "touch /shared/hold /shared/rolled")
    lab.spawn("node1", "cluster", "roll", "--", "sh", "-c", ROLL_COMMAND)
    first = until(lambda: lab.sh("node1", "cat /shared/rolled").strip(), db.story, 120)
    signal_runner(Database(cluster, "cluster.roll"), "STOP")
    lab.sh(first, "rm /shared/hold; while pgrep -x roll_task; do sleep 0.1; done")
    return {"last_run": last_run(cluster), "rolled": first}


STATES = {
    "backup-postgresql": in_restore,
    "backup-mariadb": lambda cluster: with_backups(cluster, MariaDatabase),
    "major-upgrade": in_major_upgrade,
    "follower": with_follower,
    "rotated-key": with_rotated_key,
    "services": with_services,
}


def record(db, facts, folder, write):
    said = {**facts, "engine": db.engine, "server": databases.server_version(db.engine),
            "nodes": len(databases.nodes_of(db.lab)), "status": db.status()}
    write(folder / "said.json", json.dumps(said, indent=1, sort_keys=True) + "\n")
    write(folder / "export-text.txt", db.lab.sh(db.member(), "cluster export --text"))
    databases.record_disks(db.lab, db.data_dir, folder)

"""Databases with backups, in a major upgrade, with a follower, and after a rotation of the key.

Each function brings a new cluster into one state.  It returns the database, and facts for the tests."""
import datetime
import json
import time

import databases
from ssh_lab import set_up_ssh

from backup_lab import shared_directory
from cluster_lab import Cluster
from clusterlab_lib import Lab
from database_lab import Database, until
from database_upgrade_lab import NEW, UpgradeDatabase
from mariadb_lab import SCHEMA, MariaDatabase
from peer_lab import PeerDatabase, start_sides

SIDES = [["node1", "node2"], ["node3", "node4"]]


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


def with_backups(cluster, kind):
    """Two backups, and between them a moment that only the archived log can reach."""
    db = create(cluster, kind)
    db.command("set", *shared_directory(db, "backups"), "-p", "Backup_keep=3650d")
    if db.engine == "postgresql":
        until(lambda: "archive_mode needs cluster database restart" in db.story(), db.story)
        db.command("restart")
    await_archive(db)
    pass_a_second()
    databases.insert(db, db.engine, 2)
    moment = pass_a_second()
    databases.insert(db, db.engine, 3)
    db.command("backup")
    await_archive(db)
    return db, {"before_row_3": moment, "backups": list_backups(db)}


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


STATES = {
    "backup-postgresql": lambda cluster: with_backups(cluster, Database),
    "backup-mariadb": lambda cluster: with_backups(cluster, MariaDatabase),
    "major-upgrade": in_major_upgrade,
    "follower": with_follower,
    "rotated-key": with_rotated_key,
}


def record(stage, folder, write):
    cluster = Cluster(Lab("release"), stage)
    try:
        db, facts = STATES[folder.name](cluster)
        said = {**facts, "engine": db.engine, "server": databases.server_version(db.engine),
                "nodes": len(cluster.nodes()), "status": db.status()}
        write(folder / "said.json", json.dumps(said, indent=1, sort_keys=True) + "\n")
        write(folder / "export-text.txt", cluster.lab.sh(db.member(), "cluster export --text"))
        databases.record_disks(cluster.lab, db.data_dir, folder)
    finally:
        cluster.lab.down()

"""The story of a backup, which is the same for both databases."""
import datetime
import time

from database_lab import until


def has_backup(db):
    backup = db.status().get("backup", {})
    return backup.get("archive") == "ok" and backup["last_backup_at"] and not backup["tasks"]


def next_second():
    """Waits for it.  MariaDB stamps its log with whole seconds, from a clock that lags by a tick."""
    second = int(time.time()) + 1
    time.sleep(second + 0.05 - time.time())
    return datetime.datetime.fromtimestamp(second, datetime.timezone.utc).isoformat()


def undo_a_dropped_table(db, table):
    """The table is younger than the backup, so the restore needs the archived log, too."""
    until(lambda: has_backup(db), db.story, 180)
    primary = db.settle()
    next_second()       # a backup is usable from then on
    db.sql(primary, f"create table {table} (n int primary key); insert into {table} values (7)")
    moment = next_second()
    db.sql(primary, f"drop table {table}")
    db.command("restore", "--to", moment, "-y")
    db.settle(timeout=180)
    assert {db.sql(node, f"select n from {table}") for node in db.cluster.nodes()} == {"7"}


def try_the_backup(db):
    until(lambda: has_backup(db), db.story, 180)
    assert "has passed the checks" in db.command("verify").stdout
    until(lambda: db.status()["backup"].get("restored_at"), db.story)

"""Backups and restores of both databases, with the real programs.  The tests of one database build on each
other, and each ends with a whole database."""
import datetime
import re
import subprocess
import time

import pytest
from backup_lab import SECRET
from backup_suite import (Moment, await_sound, backup_status, backups, command, flush, mark, rows,
                          start_writer, suite)
from database_lab import HOST_VERSION, until
from operation_lab import Terminal, operation

pytestmark = [pytest.mark.long, pytest.mark.timeout(480)]


def crash_primary(db):
    old = db.settle()
    db.lab.crash(old)
    return old, [node for node in db.cluster.nodes() if node != old]


def fail_over(db, writer):
    timeline = writer.commits[-1].timeline
    crash_primary(db)
    writer.commit_after(time.monotonic(), timeline)
    db.cluster.mend(60)
    db.settle(timeout=180)


def assert_copies_equal(db):
    wanted = rows(db)
    for node in db.cluster.nodes():
        until(lambda: rows(db, node) == wanted, db.story)


def read_export(db):
    return db.cluster.cmd("node1", "cluster", "export", "--text", check=True).stdout


def replace_cluster(db, export, script):
    """The nodes forget all about the database, run the script, and get the configuration back."""
    command(db, "remove")
    for node in db.cluster.nodes():
        db.lab.sh(node, f"rm -rf /var/cluster/replicas /run/cluster/replicas; {script}")
    done = db.lab.exec("node1", "cluster", "restore", "-", input=export, check=False, timeout=200)
    return done.stdout + done.stderr


def in_background(db, node, *words):
    return db.lab.popen(node, "cluster", "database", *words, db.name, stdout=subprocess.PIPE,
                        stderr=subprocess.STDOUT, text=True)


def is_stranded(db):
    election = db.status()["election"]
    return election["open"] and all(answer["answer"] == "refused" for answer in election["answers"])


# ---- going back ----

def restore_to_a_moment_across_two_failovers(db):
    first, writer = backups(db), start_writer(db)
    try:
        fail_over(db, writer)
        fail_over(db, writer)
        moment = Moment(db)
        writer.commit_after(time.monotonic() + 1)
    finally:
        writer.stop()
    await_sound(db)
    assert backups(db) == first, "a gap would have caused a new backup"
    everything, end = rows(db), mark(db, 1)
    assert "all later commits are taken back" in command(db, "restore", "--to", moment.text, "--dry-run")
    assert "not confirmed" in command(db, "restore", "--to", moment.text, ok=False)
    assert rows(db) == everything | {1}

    said = command(db, "restore", "--to", moment.text, "-y")
    moment.check(rows(db), writer)
    assert_copies_equal(db)
    await_sound(db)
    assert f"{db.data_dir}.before-restore-" in said
    assert [b["kind"] for b in backups(db)[len(first):]] == ["full"]
    gap = datetime.datetime.fromtimestamp(backups(db)[-1]["ended"], datetime.timezone.utc).isoformat()
    said = command(db, "restore", "--to", gap, "-y", ok=False)
    assert "a restore or an upgrade has ended it" in said and "latest" not in said

    # The log that was taken back is still there, and the restored database can fail over.
    command(db, "restore", "--to", end.text, "-y")
    assert rows(db) == everything | {1}
    mark(db, 2)
    _, others = crash_primary(db)
    assert rows(db, db.settle(others)) == everything | {1, 2}
    db.cluster.mend(60)
    await_sound(db)


def restore_into_a_new_database(db):
    moment = mark(db, 10)
    mark(db, 11)
    assert "already" in command(db, "restore", "--to", moment.text, "--into", "db", ok=False)
    command(db, "restore", "--to", moment.text, "--into", "past")
    past = type(db)(db.cluster, "past", None)
    client = ("runuser -u postgres -- psql -XAt -p 5433 -c" if db.engine == "postgresql" else
              "mariadb -S /run/mysqld/mysqld-3307.sock -Ne")
    past.settle()
    for node in db.cluster.nodes():
        assert db.lab.sh(node, f"cd /; {client} 'select n from {db.table} where n in (10, 11)'") == "10\n"
    assert {10, 11} <= rows(db)
    past.command("remove")


def the_next_primary_archives_what_a_dead_one_has_not(db):
    """The dead primary has finished files of the log that the archive lacks."""
    first, old = backups(db), db.settle()
    db.lab.sh(old, "mount --bind /mnt /shared/backups")
    for number in (20, 21):
        moment = mark(db, number)
        db.sql(old, "select pg_switch_wal()" if db.engine == "postgresql" else "flush local binary logs")
    until(lambda: backup_status(db)["archive"] == "failing", db.story)
    assert "mount the directory of the backups" in command(db, "status")
    assert "the log is not archived" in db.cluster.cmd(old, "cluster", "status").stdout
    _, others = crash_primary(db)
    mark(db, 22, others)
    await_sound(db, others)
    assert backups(db) == first

    # The node is still away during the restore.
    assert f"{old} is not a member" in command(db, "restore", "--to", moment.text, "-y")
    db.cluster.mend(60)
    await_sound(db)
    assert rows(db) & {20, 21, 22} == {20, 21}
    assert_copies_equal(db)


def a_restore_goes_on_after_an_interruption_and_a_lost_node(db):
    moment = mark(db, 30)
    mark(db, 31)
    words = ("restore", "--to", moment.text, "-y")

    # The node dies while it recovers: nothing has changed.
    old = db.settle()
    process = in_background(db, next(n for n in db.cluster.nodes() if n != old), *words)
    db.lab.sh(old, f"until [ -d {db.data_dir}.restore ]; do sleep 0.01; done", timeout=120)
    db.lab.crash(old)
    assert "are unchanged" in process.communicate()[0] and process.returncode
    db.cluster.mend(60)
    assert {30, 31} <= rows(db)

    # The command dies while the database is stopped, and then the node that has the restored data.
    old = db.settle()
    other = next(n for n in db.cluster.nodes() if n != old)
    Terminal(db, other, *words, "-n", old).read_until("offline db-rg").close()
    db.lab.sh(old, f"while [ -d {db.data_dir}.restore ]; do sleep 0.01; done", timeout=120)
    db.lab.crash(old)
    until(lambda: operation(db).get("state") == "undone" or "untold" in operation(db) and is_stranded(db),
          db.story, 120)
    command(db, *words)
    mark(db, 32, [n for n in db.cluster.nodes() if n != old])
    db.cluster.mend(60)
    await_sound(db)
    assert rows(db) & {30, 31, 32} == {30, 32}
    assert_copies_equal(db)


def bad_times_and_places_are_refused(db):
    before = rows(db)
    for text, why in (("yesterday", "takes a time such as"), ("2020-02-30 10:00", "takes a time such as"),
                      ("2999-01-01 00:00", "in the future"), ("2001-01-01 00:00Z", "the earliest time is")):
        assert why in command(db, "restore", "--to", text, "-y", ok=False)
    for node in db.cluster.nodes():
        db.lab.sh(node, "install -d -m 777 /var/not-shared")
    for value, why in (("Backup=/var/not-shared", "nodes must share"), ("Backup=/missing", "cannot write"),
                       ("Backup=relative", "full path"), ("Backup=s3://b/p", "Backup_endpoint"),
                       ("Backup_interval=daily", "such as 12h"), ("Backup_keep=0d", "such as 12h")):
        assert why in command(db, "set", "-p", value, ok=False)
    assert backup_status(db)["place"] == "/shared/backups"
    assert rows(db) == before


def wrong_keys_are_refused_and_the_right_ones_stay_secret(db):
    assert "cannot read s3://backups/a/b" in command(db, "set", *db.s3.options(db, "a/b", "wrong"), ok=False)
    command(db, "backup")
    for node in db.cluster.nodes():
        found = db.lab.exec(node, "grep", "-rlF", SECRET, "/etc/cluster", "/var/cluster", "/var/log/cluster",
                            check=False).stdout.split()
        assert found and all(path.startswith("/etc/cluster/secrets/") for path in found)


# ---- backups ----

def signal_backup(db, node, name):
    program = "pgbackrest" if db.engine == "postgresql" else "mariadb-backup"
    pattern = f"^/usr/bin/+{program} .*(-backup| backup) "
    db.lab.sh(node, f"until pkill -{name} -f '{pattern}'; do sleep 0.01; done", timeout=60)


def begin_backup_and_hold_it(db, primary):
    process = in_background(db, next(n for n in db.cluster.nodes() if n != primary), "backup", "--full")
    signal_backup(db, primary, "STOP")
    until(lambda: backup_status(db)["tasks"] == {primary: "backup"}, db.story)
    return process


def a_backup_is_taken_again_after_the_loss_of_its_node(db):
    old, count = db.settle(), len(backups(db))
    assert "would write" in command(db, "backup", "--dry-run")
    process = begin_backup_and_hold_it(db, old)
    db.lab.crash(old)
    process.communicate()
    assert process.returncode
    db.cluster.mend(60)
    await_sound(db)
    assert len(backups(db)) == count
    assert "is complete" in command(db, "backup")
    assert backups(db)[count]["kind"] == ("differential" if db.engine == "postgresql" else "full")


def a_new_copy_that_takes_over_leaves_no_gap(db):
    """It has none of the log from before the copy."""
    primary, first = db.settle(), backups(db)
    new, other = [node for node in db.cluster.nodes() if node != primary]
    flush(db)
    mark(db, 77)
    command(db, "recopy", "-n", new)
    db.cluster.cmd(primary, "clrg", "offline", "-n", other, "db-instances-rg", check=True)
    db.settle([primary, new])
    db.lab.crash(primary)
    # The loss of a node makes the cluster start the other instance again.
    assert until(lambda: db.settled_primary([new]) or db.settled_primary([new, other]), db.story, 90) == new
    db.cluster.mend(60)
    db.cluster.cmd(new, "clrg", "online", "-n", other, "db-instances-rg", check=True)
    await_sound(db)
    assert backups(db) == first, "a gap would have caused a new backup"


def replicas_take_what_they_can_from_the_archive(db):
    command(db, "set", "-s", "wal_keep_size=0", "-s", "min_wal_size=8MB")
    primary = db.settle()
    behind, new = [node for node in db.cluster.nodes() if node != primary]
    db.cluster.cmd(primary, "clrg", "offline", "-n", behind, "db-instances-rg", check=True)
    needed = db.sql(primary, "select pg_walfile_name(pg_current_wal_lsn())")
    for number in range(40, 44):
        db.sql(primary, f"insert into rows values ({number})")
        db.sql(primary, "select pg_switch_wal()")
    is_there = f"checkpoint; select count(*) from pg_ls_waldir() where name = '{needed}'"
    until(lambda: db.sql(primary, is_there) == "0", db.story)
    db.cluster.cmd(primary, "clrg", "online", "-n", behind, "db-instances-rg", check=True)
    db.settle()
    db.cluster.cmd(primary, "clrg", "offline", "-n", new, "db-instances-rg", check=True)
    db.lab.sh(new, f"rm -rf {db.data_dir}")
    db.cluster.cmd(primary, "clrg", "online", "-n", new, "db-instances-rg", check=True)
    await_sound(db)
    for node, what in ((behind, "taken [0-9]* segments"), (new, "taken a backup and")):
        last = db.lab.sh(node, "grep -E 'from the archive' /var/cluster/logs/db.log | tail -n 1")
        assert re.search(what, last), last
        assert db.sql(node, "show restore_command") == ""
    assert_copies_equal(db)
    command(db, "compare")
    command(db, "set", "-s", "wal_keep_size=128MB")


def log_that_was_never_acknowledged_is_not_restored(db):
    """The primary archives a commit that no replica has, and dies."""
    command(db, "set", "-p", "Durability=ALWAYS")
    old = db.settle()
    others = [node for node in db.cluster.nodes() if node != old]
    mark(db, 50)
    if db.engine == "mariadb":      # so the next primary archives no file that has this row
        assert_copies_equal(db)
        for node in others:
            db.sql(node, "flush local binary logs")
    port = 5432 if db.engine == "postgresql" else 3306
    db.lab.sh(old, "nft add table inet cut;"
              "nft add chain inet cut out '{ type filter hook output priority 0; }';"
              f"nft add rule inet cut out tcp sport {port} drop")
    files = "find /shared/backups -type f ! -name '*.tmp' ! -name '*.part' | wc -l"
    count = int(db.lab.sh(old, files))
    if db.engine == "postgresql":
        db.sql(old, "set synchronous_commit = local; insert into rows values (51)")
        db.sql(old, "select pg_switch_wal()")
    else:
        db.sql(old, "set global rpl_semi_sync_master_enabled = 0; insert into shop.numbers values (51);"
               "flush local binary logs")
    until(lambda: int(db.lab.sh(old, files)) > count, db.story)
    db.lab.crash(old)
    if db.engine == "mariadb":      # its keeper may have noticed that commits did not wait
        accept = ("clresource", "accept-loss", "-y", "db-primary")
        until(lambda: db.status().get("primary") in others or
              not db.cluster.cmd(others[0], *accept).returncode, db.story)
    moment = mark(db, 52, others)
    assert 51 not in rows(db, db.settle(others))
    db.cluster.mend(60)
    await_sound(db)
    command(db, "restore", "--to", moment.text, "-y")
    assert rows(db) & {50, 51, 52} == {50, 52}
    command(db, "set", "-p", "Durability=WHILE_POSSIBLE")


def a_new_cluster_needs_only_the_repository_and_an_export(db):
    mark(db, 60)
    wanted, export = rows(db), read_export(db)
    command(db, "backup")
    mark(db, 61)
    count = len(backups(db))
    flush(db)
    said = replace_cluster(db, export, f"rm -rf {db.data_dir}* /etc/cluster/secrets/*")
    assert "no node has a copy.  To take it from the backups" in said
    if db.s3:
        assert "--backup-key" in command(db, "restore", "--to", "latest", "-y", ok=False)
        command(db, "set", "--backup-key", db.s3.key_file(db.member()))
    command(db, "restore", "--to", "latest", "-y")
    assert rows(db) == wanted | {61}
    assert_copies_equal(db)
    await_sound(db)
    assert len(backups(db)) == count + 1


def a_running_backup_obeys_a_longer_time_to_keep(db):
    primary = db.settle()
    command(db, "backup", "--full")
    command(db, "verify")
    before = backups(db)
    assert [backup["kind"] for backup in before].count("full") >= 2, "nothing could expire"
    command(db, "set", "-p", "Backup_keep=1s")
    process = begin_backup_and_hold_it(db, primary)
    command(db, "set", "-p", "Backup_keep=14d")
    signal_backup(db, primary, "CONT")
    assert "is complete" in process.communicate()[0]
    assert backups(db)[:-1] == before


def the_schedule_takes_backups_and_old_ones_expire(db):
    old = {backup["label"] for backup in backups(db)}
    command(db, "backup", "--full")
    command(db, "verify")       # the newest proved backup never expires
    command(db, "set", "-p", "Backup_interval=1s", "-p", "Backup_keep=1s")
    until(lambda: not old & {backup["label"] for backup in backups(db)}, db.story, 120)
    command(db, "set", "-p", "Backup_interval=1d", "-p", "Backup_keep=14d")
    await_sound(db)
    moment = mark(db, 70)
    mark(db, 71)
    command(db, "restore", "--to", moment.text, "-y")
    assert rows(db) & {70, 71} == {70}


def a_new_identity_gets_a_full_backup_and_so_does_the_way_back(db):
    """As by an upgrade that is taken back."""
    export, count = read_export(db), len(backups(db))
    early = mark(db, 80)
    mark(db, 81)
    flush(db)
    assert_copies_equal(db)
    replace_cluster(db, export, f"mv {db.data_dir} {db.data_dir}.first")
    command(db, "restore", "--empty")
    await_sound(db)
    assert "another identity" in command(db, "restore", "--to", early.text, "-y", ok=False)
    replace_cluster(db, export, f"rm -rf {db.data_dir}; mv {db.data_dir}.first {db.data_dir}")
    await_sound(db)
    assert [backup["kind"] for backup in backups(db)[count:]] == ["full", "full"]
    assert db.lab.sh("node1", "ls /shared/backups/archive/db").split()[:3] == [
        f"{HOST_VERSION}-{n}" for n in (1, 2, 3)]
    command(db, "restore", "--to", early.text, "-y")
    assert rows(db) & {80, 81} == {80}
    await_sound(db)


def an_old_backup_is_a_problem_and_backups_can_be_switched_off(db):
    primary = db.settle()
    db.lab.sh(primary, "mount --bind /mnt /shared/backups")
    db.sql(primary, "insert into rows values (90); select pg_switch_wal()")
    command(db, "set", "-p", "Backup_interval=1s")
    assert "mount the directory" in command(db, "backup", ok=False)
    until(lambda: "the last good backup is of" in db.story(), db.story, 90)

    waiting = "select count(*) from pg_ls_archive_statusdir() where name like '%.ready'"
    assert db.sql(primary, waiting) != "0"
    command(db, "set", "-p", "Backup=")
    for node in db.cluster.nodes():
        until(lambda: db.sql(node, waiting) == "0", db.story)
    assert "backup" not in db.status()
    assert "no backup repository" in command(db, "backup", ok=False)


# ---- which database runs which tests ----

EVERYWHERE = (restore_to_a_moment_across_two_failovers, a_new_cluster_needs_only_the_repository_and_an_export,
              a_running_backup_obeys_a_longer_time_to_keep, the_schedule_takes_backups_and_old_ones_expire)
IN_S3 = (wrong_keys_are_refused_and_the_right_ones_stay_secret, *EVERYWHERE)
IN_DIRECTORY = (bad_times_and_places_are_refused, restore_into_a_new_database,
                the_next_primary_archives_what_a_dead_one_has_not,
                a_restore_goes_on_after_an_interruption_and_a_lost_node,
                a_backup_is_taken_again_after_the_loss_of_its_node,
                log_that_was_never_acknowledged_is_not_restored, *EVERYWHERE)

TestPg15Directory = suite("pg15", False, *IN_DIRECTORY, replicas_take_what_they_can_from_the_archive,
                          a_new_identity_gets_a_full_backup_and_so_does_the_way_back,
                          an_old_backup_is_a_problem_and_backups_can_be_switched_off)
TestPg15Testing = suite("pg15-testing", False, restore_into_a_new_database, *EVERYWHERE)
TestPg17S3 = suite("pg17", True, *IN_S3)
TestMariaDirectory = suite("maria", False, *IN_DIRECTORY, a_new_copy_that_takes_over_leaves_no_gap)
TestMariaS3 = suite("maria", True, *IN_S3)

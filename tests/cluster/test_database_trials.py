"""Trials of backups, encrypted backups, and restores that once gave something else than was there."""
import pytest
from backup_lab import shared_directory
from backup_suite import (await_sound, backup_status, backups, command, create, flush, mark, restore_aside,
                          suite, verdicts)
from database_lab import HOST_VERSION, until
from operation_lab import Terminal

pytestmark = [pytest.mark.long, pytest.mark.timeout(480)]
PASSPHRASE = "kept in the safe, too: 0123456789"


def replica(db):
    primary = db.settle()
    return next(node for node in db.cluster.nodes() if node != primary)


def has_trial_dir(db, node):
    return db.lab.exec(node, "test", "-e", f"{db.data_dir}.trial", check=False).returncode == 0


def a_full_backup_is_tried_by_itself(db):
    assert "not tried: its trial begins" in command(db, "status")
    until(lambda: backup_status(db).get("restored_at"), db.story, 240)
    db.cluster.cmd("node1", "cluster", "operation", "wait", "db-primary", check=True, timeout=60)
    assert "a backup was restored at" in command(db, "status")
    assert verdicts(db) == ["proved"] and not has_trial_dir(db, replica(db))


def hold_trial(db, node):
    """Begins one, and stops its server once that has no network.  Returns the command and that process."""
    terminal = Terminal(db, db.settle(), "verify")
    pid = db.lab.sh(node, f"""while sleep 0.01; do
        for pid in $(pgrep -f '^[^ ]*/(postgres|mariadbd) .*{db.data_dir}.trial'); do
            net=$(readlink /proc/$pid/ns/net) && [ $net != $(readlink /proc/1/ns/net) ] &&
                kill -STOP $pid && exec echo $pid
        done; done""", timeout=200)
    return terminal, pid.strip()


def a_trial_is_confined_and_can_be_cancelled(db):
    node = replica(db)
    terminal, pid = hold_trial(db, node)
    assert db.lab.sh(node, f"ps -o nice= {pid}; nsenter -n -t {pid} ip -o link show up").split() == ["19"]
    db.cluster.cmd(node, "cluster", "operation", "cancel", "db-primary", check=True, timeout=120)
    assert terminal.wait() and not has_trial_dir(db, node) and verdicts(db) == ["proved"]
    assert db.lab.exec(node, "kill", "-0", pid, check=False).returncode


def a_trial_gives_way_to_a_restore(db):
    node = replica(db)
    mark(db, 1)
    terminal, _ = hold_trial(db, node)
    assert restore_aside(db, f"select n from {db.table}", "--to", "latest", "-n", node)[0] == ["1"]
    assert terminal.wait() and verdicts(db) == ["proved"]
    until(lambda: not has_trial_dir(db, node), db.story)


def without_room_there_is_no_trial_and_the_proved_backup_stays(db):
    node, parent, [first] = replica(db), db.data_dir.rsplit("/", 1)[0], backups(db)
    db.lab.sh(node, f"mount -t tmpfs -o size=8m,mode=755 small /mnt; mkdir /mnt/db;"
              f"mount --bind {db.data_dir} /mnt/db; mount --rbind /mnt {parent}; umount -R /mnt")
    assert "could mean minutes or months" in command(db, "set", "-p", "Backup_keep=1m", ok=False)
    command(db, "set", "-p", "Backup_keep=1s")
    for number in 2, 3:
        command(db, "backup", "--full")
        mark(db, number)
    assert "has no room" in command(db, "verify", ok=False)
    until(lambda: "has no room" in backup_status(db).get("untried", "") and
          "space until a later one is proved" in db.story(), db.story)
    assert backups(db)[0] == first and verdicts(db)[-1] == "skipped"
    db.lab.sh(node, f"umount -l {parent}")
    command(db, "verify")
    command(db, "backup", "--full")
    assert first not in backups(db) and verdicts(db)[0] == "proved"
    command(db, "set", "-p", "Backup_keep=14d")


def a_restore_takes_the_backup_that_is_named(db):
    label = backups(db)[0]["label"]
    words = ("--to", "latest", "--backup")
    assert "there is no backup x" in command(db, "restore", *words, "x", "-y", ok=False)
    found, said = restore_aside(db, f"select max(n) from {db.table}", *words, label)
    assert found == ["3"] and label in said


def put_passphrase(db, text):
    db.lab.exec("node1", "sh", "-c", "umask 077; cat >/root/pass", input=text)
    return "--backup-passphrase", "/root/pass"


def count_readable(db, place):
    """The files that have a certain text, packed or not."""
    return db.lab.sh("node1", f"find {place} -type f | while read -r f; do zstd -dcf <$f 2>/dev/null |"
                     "grep -aq confidential && echo; done | wc -l").strip()


def backups_can_be_encrypted(db):
    table = f"{db.table}_text"
    db.sql(db.settle(), f"create table {table} (t char(20) primary key);"
           f"insert into {table} values ('confidential')")
    flush(db)
    place = db.s3.options(db, "locked") if db.s3 else shared_directory(db, "locked")
    assert "at least 16" in command(db, "set", *place, *put_passphrase(db, "short\n"), ok=False)
    assert "needs a new place" in command(db, "set", *put_passphrase(db, PASSPHRASE), ok=False)
    assert "outside the cluster" in command(db, "set", *place, *put_passphrase(db, PASSPHRASE + "\r\n"))
    until(lambda: backups(db), db.story, 120)
    await_sound(db)
    db.sql(db.settle(), f"insert into {table} values ('confidential2')")
    command(db, "switch")
    await_sound(db)
    assert restore_aside(db, f"select count(*) from {table}", "--to", "latest")[0] == ["2"]
    assert "needs a new place" in command(db, "set", *put_passphrase(db, PASSPHRASE + "x"), ok=False)
    command(db, "verify")
    if not db.s3:
        assert count_readable(db, "/shared/locked") == "0" != count_readable(db, "/shared/backups")
    found = db.lab.exec("node1", "grep", "-rlF", PASSPHRASE, "/etc/cluster", "/var/cluster",
                        "/var/log/cluster", check=False).stdout.split()
    assert found and all(path.startswith("/etc/cluster/secrets/") for path in found)


# ---- PostgreSQL ----

def a_database_that_was_dropped_next_comes_back(db):
    db.sql(db.settle(), "create database shop")
    db.lab.sh(db.settle(), "cd /; runuser -u postgres -- psql shop -c 'create table orders as select 42'")
    moment = mark(db, 10)
    db.sql(db.settle(), "drop database shop")
    found, _ = restore_aside(db, "select max(n) from rows;\n\\c shop\ntable orders", "--to", moment.text)
    assert found == ["10", "42"]


def a_backup_with_a_bad_page_pushes_out_no_sound_one(db):
    primary, sound = db.settle(), backups(db)[-1]
    for sql in "create table pages as select generate_series(1, 2000)", "vacuum freeze pages", "checkpoint":
        db.sql(primary, sql)
    path = db.sql(primary, "select pg_relation_filepath('pages')")
    db.lab.sh(primary, f"printf rotten | dd of={db.data_dir}/{path} bs=1 seek=12000 conv=notrunc")
    command(db, "set", "-p", "Backup_keep=1s")
    for _ in range(2):
        assert "has damaged data" in command(db, "backup", "--full", ok=False)
    assert "checksum" in command(db, "verify", ok=False)
    until(lambda: "has damaged data" in db.story(), db.story)
    assert verdicts(db)[-2:] == ["damaged"] * 2 and backup_status(db)["last_backup_at"] == sound["ended"]
    assert restore_aside(db, "select count(*) from pages", "--to", "latest")[0] == ["2000"]
    label = backups(db)[-1]["label"]
    count = "select count(*) from rows"
    assert restore_aside(db, count, "--backup", label, "--to", "latest")[0] == [db.sql(primary, count)]


def a_backlog_is_archived_in_batches(db):
    primary = db.settle()
    counted = "select archived_count from pg_stat_archiver"
    waiting = "select count(*) from pg_ls_archive_statusdir() where name like '%.ready'"
    db.lab.sh(primary, "pkill -STOP -f '^postgres.*archiver'")
    before = int(db.sql(primary, counted))
    for _ in range(20):
        db.sql(primary, "select txid_current(); select pg_switch_wal()")
    db.lab.sh(primary, "pkill -CONT -f '^postgres.*archiver'")
    until(lambda: db.sql(primary, waiting) == "0", db.story)
    assert int(db.sql(primary, counted)) - before < 5
    mark(db, 20)
    assert restore_aside(db, "select max(n) from rows", "--to", "latest")[0] == ["20"]


# ---- MariaDB ----

def events_keep_their_definer_and_status(db):
    later = "on schedule every 1 day starts now() + interval 1 day"
    db.lab.exec("client1", "mariadb", "-happ1", "-uwriter", "-psecret", "shop", "-e",
                f"create event a {later} do select 1; alter event a comment 'x';"
                f"create event b {later} disable do select 1; create event c {later} do select 1;"
                "alter event c disable; create event d " + later + " do select 1; alter event d rename to e")
    events = "select name, definer, status from mysql.event order by name"
    before = db.sql(db.settle(), events)
    assert before.count("writer@") == 4
    command(db, "restore", "--to", mark(db, 10).text, "-y")
    until(lambda: db.sql(db.settle(), events) == before, lambda: db.sql(db.settle(), events))
    await_sound(db)


def a_loaded_dump_is_replayed(db):
    """It drops a table that the applier needs."""
    db.lab.sh(db.settle(), "mariadb-dump --all-databases >/root/dump; mariadb </root/dump")
    mark(db, 11)
    assert restore_aside(db, "select max(n) from shop.numbers", "--to", "latest")[0] == ["11"]


BOTH = (a_full_backup_is_tried_by_itself, a_trial_is_confined_and_can_be_cancelled,
        a_trial_gives_way_to_a_restore, without_room_there_is_no_trial_and_the_proved_backup_stays,
        a_restore_takes_the_backup_that_is_named, backups_can_be_encrypted)

TestPg = suite(f"pg{HOST_VERSION}", False, *BOTH, a_database_that_was_dropped_next_comes_back,
               a_backlog_is_archived_in_batches, a_backup_with_a_bad_page_pushes_out_no_sound_one, nodes=2)
TestPgTesting = suite(f"pg{HOST_VERSION}-testing", False, *BOTH[:1], a_backlog_is_archived_in_batches,
                      a_backup_with_a_bad_page_pushes_out_no_sound_one, nodes=2)
TestMaria = suite("maria", False, *BOTH, events_keep_their_definer_and_status, a_loaded_dump_is_replayed,
                  nodes=2)
TestMariaS3 = suite("maria", True, backups_can_be_encrypted, nodes=2)


def test_mariadb_with_encryption_and_large_pages_is_restored_and_copied(make_cluster, monkeypatch):
    monkeypatch.setattr("database_images.folder", None)     # an image would have the key of another run
    cluster = make_cluster(nodes=2, takeover_ms=2000)
    cluster.lab.sh("node1", 'chmod 755 /shared; umask 022; echo "1;$(openssl rand -hex 32)" >/shared/keys')
    settings = ("plugin_load_add=file_key_management", "file_key_management_filename=/shared/keys",
                "innodb_encrypt_tables=ON", "innodb_encrypt_log=ON", "innodb_page_size=32k")
    db = create(cluster, "maria", *(f"-s{setting}" for setting in settings))
    command(db, "set", *shared_directory(db, "backups"))
    await_sound(db)
    moment = mark(db, 1)
    mark(db, 2)
    command(db, "restore", "--to", moment.text, "-y")
    sql = "select n, @@innodb_page_size, @@innodb_encrypt_log from shop.numbers"
    assert db.sql(replica(db), sql).split() == ["1", "32768", "1"]

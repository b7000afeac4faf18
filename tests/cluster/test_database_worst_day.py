"""Backups in spite of users' settings and triggers, and a restore from the repository alone."""
import pytest
from backup_lab import SECRET, shared_directory
from backup_suite import (await_sound, backups, command, flush, mark, restore_aside, rows, suite, verdicts)
from database_lab import HOST_VERSION, client_sql, until

pytestmark = [pytest.mark.long, pytest.mark.timeout(480)]
AUDIT = """create table ddl_log (tag text);
    create function log_ddl() returns event_trigger language plpgsql
        as 'begin insert into ddl_log values (tg_tag); end';
    create event trigger audit on ddl_command_end execute function log_ddl()"""


def lose_all_copies(db):
    command(db, "remove")
    for node in db.cluster.nodes():
        db.lab.sh(node, f"rm -rf {db.data_dir}* /var/cluster/replicas/* /etc/cluster/secrets/*")


def strict_settings_and_triggers_stop_nothing(db):
    db.sql(db.settle(), f"{AUDIT}; create role nobody")
    settings = ["idle_session_timeout = 200", "statement_timeout = 50", "role = nobody",
                "default_transaction_isolation = serializable", "default_transaction_read_only = on"]
    db.sql(db.settle(), "".join(f"alter database postgres set {setting};" for setting in settings))
    for words in ["switch"], ["backup", "--full"], ["verify"], ["recopy", "-n", db.settle()], ["compare"]:
        command(db, *words)
        await_sound(db)
    db.lab.sh(db.settle(), "runuser -u postgres -- psql template1 -c 'alter database postgres reset all'")
    db.sql(db.settle(), "alter event trigger audit enable always")
    command(db, "backup", "--full")
    command(db, "verify")
    db.sql(db.settle(), "drop event trigger audit")


def a_check_that_cannot_run_calls_no_backup_damaged(db):
    db.sql(db.settle(), "create database exotic")
    db.sql(db.settle(), "update pg_database set datcollate = 'xx_XX' where datname = 'exotic'")
    command(db, "backup", "--full")
    assert "a check could not run" in command(db, "verify", ok=False)
    assert verdicts(db)[-1] == "skipped"
    assert backups(db)[-1]["label"] in command(db, "restore", "--to", mark(db, 1).text, "--dry-run")
    db.sql(db.settle(), "drop database exotic")


def a_damaged_index_with_right_checksums_is_found(db):
    db.sql(db.settle(), "create table t as select generate_series(1, 99) n; create index i on t (n);"
                        "update pg_index set indoption = '3' where indexrelid = 'i'::regclass")
    command(db, "backup", "--full")
    assert "has damaged data" in command(db, "verify", ok=False)
    db.sql(db.settle(), "drop table t")
    command(db, "backup", "--full")


def strict_settings_stop_nothing(db):
    """With a lower max_join_size, the receiver of MariaDB itself would fail."""
    settings = dict(wait_timeout=1, idle_transaction_timeout=1, max_join_size=1000, max_statement_time=0.01)
    command(db, "set", *(f"-s{name}={value}" for name, value in settings.items()))
    for words in ["restart"], ["backup"], ["verify"], ["recopy", "-n", db.settle()], ["compare"]:
        command(db, *words)
        await_sound(db)
    command(db, "set", *(f"-u{name}" for name in settings))
    command(db, "restart")


def an_outage_and_a_switch_leave_no_gap(db):
    await_sound(db)
    before = backups(db)
    db.lab.sh("node1", "chmod 0 /shared/backups")
    mark(db, 2)
    until(lambda: "NOT archived" in db.story(), db.story)
    assert "is not fit" in db.lab.sh("node1", "cluster check 2>&1; true")       # all nodes alike
    assert "its server may not start again" in command(db, "switch")
    mark(db, 3)
    db.lab.sh("node1", "chmod 755 /shared/backups")
    await_sound(db)
    assert restore_aside(db, f"select sum(n) from {db.table} where n > 1", "--to", "latest")[0] == ["5"]
    assert backups(db) == before


def a_switch_refuses_a_node_that_cannot_write_backups(db):
    [node] = set(db.cluster.nodes()) - {db.settle()}
    db.lab.sh(node, "mount --bind -r /shared/backups /shared/backups; cluster check; true")
    assert f"{node} is not fit" in command(db, "switch", ok=False)
    db.lab.sh(node, "umount /shared/backups")
    command(db, "switch")


def the_restore_of_an_export_does_not_wait_for_a_job(db):
    await_sound(db)
    export = db.lab.sh("node1", "cluster job add tidy --with db --schedule @weekly --run true >&2 &&"
                                "cluster export --text && cluster job remove tidy >&2")
    lose_all_copies(db)
    done = db.lab.exec("node1", "cluster", "restore", "-", input=export, check=False, timeout=60)
    assert done.returncode and "no node has a copy" in done.stderr
    command(db, "restore", "--to", "latest", "-y")
    db.cluster.wait_online("tidy-rg")
    db.lab.sh("node1", "cluster job remove tidy")


def the_repository_and_its_passphrase_suffice(db):
    db.lab.sh("node1", "umask 077; echo kept in the safe, too >/root/pass; echo that of somebody >/root/bad")
    command(db, "set", *shared_directory(db, "locked"), "--backup-passphrase", "/root/pass")
    until(lambda: backups(db), db.story, 120)
    await_sound(db)
    command(db, "set", "-s", "max_connections=123", "-p", "Backup_keep=90d")
    mark(db, 4)
    flush(db)
    found = rows(db)
    assert "max_connections" not in db.lab.sh("node1", "cat /shared/locked/parhelion/db/properties")
    lose_all_copies(db)
    create = ("create", "-t", db.engine, "--address", "app1", "--from-backups", "/shared/locked/")
    for place, name, cause in ("/shared", "db", "is no repository"), ("/shared/locked/", "bd", "only db"):
        done = db.cluster.cmd("node1", "cluster", "database", "create", "--from-backups", place, name)
        assert done.returncode and cause in done.stderr and not done.stdout
    for wrong in (), ("--backup-passphrase", "/root/bad"):
        assert "--backup-passphrase" in command(db, *create, *wrong, ok=False)
        assert not db.lab.sh("node1", "clrg list")
    assert "restore --to latest db" in command(db, *create, "--backup-passphrase", "/root/pass")
    command(db, "restore", "--to", "latest", "-y")
    assert rows(db) == found and "90d" in db.lab.sh("node1", "clrs show -p Backup_keep db")
    assert "123" == (client_sql(db.lab, "app1", "show max_connections") if db.engine == "postgresql" else
                     db.sql(db.settle(), "select @@max_connections"))


def a_bucket_and_its_key_suffice_on_any_node(db):
    def create(secret):
        options = db.s3.options(db, "a/b")[2:-1] + [db.s3.key_file("node2", secret)]
        return db.cluster.cmd("node2", "cluster", "database", "create", "--address", "app1", *options,
                              "--from-backups", "s3://backups/a/b", "db", timeout=120)
    mark(db, 5)
    flush(db)
    lose_all_copies(db)
    assert create("wrong").returncode and not db.lab.sh("node1", "clrg list")
    assert "restore --to latest db" in create(SECRET).stdout
    command(db, "restore", "--to", "latest", "-y")
    assert rows(db) == {5}


TestS3 = suite(f"pg{HOST_VERSION}", True, a_bucket_and_its_key_suffice_on_any_node, nodes=2)
TestPg = suite(f"pg{HOST_VERSION}", False, strict_settings_and_triggers_stop_nothing,
               a_check_that_cannot_run_calls_no_backup_damaged, a_damaged_index_with_right_checksums_is_found,
               an_outage_and_a_switch_leave_no_gap, a_switch_refuses_a_node_that_cannot_write_backups,
               the_restore_of_an_export_does_not_wait_for_a_job, the_repository_and_its_passphrase_suffice,
               nodes=2)
TestMaria = suite("maria", False, strict_settings_stop_nothing, an_outage_and_a_switch_leave_no_gap,
                  the_repository_and_its_passphrase_suffice, nodes=2)

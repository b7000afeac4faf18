"""Copies and rewinds of PostgreSQL, by the script of the keeper, with plain servers.

The tablespaces have one path on both nodes.  So the primary runs with a mount of its own over DISKS.
PG_BIN chooses the programs of another version.
"""
import glob
import itertools
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor

import pytest
from conftest import BUILD
from database_lab import until

pytestmark = pytest.mark.long
SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "src/databases/engines/postgresql/postgresql_data"
BIN = os.environ.get("PG_BIN") or max(glob.glob("/usr/lib/postgresql/*/bin"), default="")
AS_POSTGRES = ("setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups")
PRIMARY, REPLICA = 5501, 5502
SETTINGS = ("listen_addresses = ''\nunix_socket_directories = '{}'\nshared_buffers = 2MB\nfsync = off\n"
            "wal_log_hints = on\nwal_keep_size = 16MB\nssl_ca_file = 'tls/our ca'\n"
            "krb_server_keyfile = 'FILE:keys'\n")
GRANTS = ("create role parhelion login replication; grant execute on function "
          "pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text), "
          "pg_read_binary_file(text, bigint, bigint, boolean) to parhelion")
OWN = ("server.crt", "server.key", "tls/our ca", "keys")


class Pair:
    def __init__(self, top):
        self.top, self.source, self.disks = top, top / "source", top / "disks"
        self.data, self.space, self.log = self.disks / "data", self.disks / "a b=c", self.disks / "log"
        self.sh('mkdir -p disks "source-disks/a b=c" shims')
        shutil.copy(SCRIPT, top)
        shutil.copy(BUILD / "types/flush", top)
        self.sh("initdb -N -A trust --wal-segsize=1 --no-locale source")
        with open(self.source / "postgresql.conf", "a") as file:
            file.write(SETTINGS.format(top))
        self.put_own(self.source, "primary")
        self.sh(f"echo \"include_if_exists '{self.data}/postgresql.conf'\" >cluster.conf")
        self.run("unshare", "-m", "sh", "-c", 'mount --bind source-disks disks && exec "$@"', "-",
                 *AS_POSTGRES, "pg_ctl", "-D", "source", "-l", "source.log", "-o", f"-p {PRIMARY}", "start")
        self.sql(PRIMARY, GRANTS, f"create tablespace far location '{self.space}'",
                 "create table t tablespace far as select generate_series(1, 1000)")
        self.version_dir = os.listdir(top / "source-disks/a b=c")[0]

    def run(self, *argv, check=True, **env):
        env = {"PATH": f"{BIN}:{os.environ['PATH']}", **env}
        done = subprocess.run(argv, cwd=self.top, env=env, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, start_new_session=True)
        assert done.returncode == 0 or not check, done.stdout
        return done

    def sh(self, script, *arguments):
        return self.run(*AS_POSTGRES, "sh", "-ec", script, "-", *arguments).stdout.strip()

    def sql(self, port, *statements):
        return self.sh(f'psql -XAtq -v ON_ERROR_STOP=1 -h {self.top} -p {port} "$@"',
                       *(f"-c{statement}" for statement in statements))

    def job(self, action, check=True, **env):
        primary = f"host={self.top} port={PRIMARY} user=parhelion dbname=postgres"
        return self.run(*AS_POSTGRES, self.top / SCRIPT.name, action, BIN, self.data, primary,
                        self.top / "cluster.conf", check=check, **env)

    def put_own(self, data, text):
        self.sh('cd "$1"; mkdir -p tls; text=$2; shift 2; for f; do echo $text >"$f"; done', data, text, *OWN)

    def own(self):
        return {(self.data / name).read_text().strip() for name in OWN}

    def use(self, *statements, standby=True):
        """Starts the replica for these statements."""
        self.sh(f"{'touch' if standby else 'rm -f'} {self.data}/standby.signal")
        self.sh(f'pg_ctl -D {self.data} -l replica.log -o "-p {REPLICA} $1" start || ! tail -3 replica.log',
                f"--primary_conninfo='host={self.top} port={PRIMARY}'")
        try:
            return self.sql(REPLICA, *statements)
        finally:
            self.sh(f"pg_ctl -D {self.data} stop")

    def rows(self):
        return self.use("select count(*) from t")

    def leftovers(self):
        return self.run(*"find disks -name .copy* -o -name own* -o -name *.unused-*".split()).stdout

    def link_log(self):
        self.sh(f"mv {self.data}/pg_wal {self.log}; ln -s {self.log} {self.data}/pg_wal")

    def add_strangers(self):
        """Returns what must outlast a job."""
        files = [self.space / "PG_11_201809051/1/1", self.log / "notes"]
        self.sh('for f; do mkdir -p "${f%/*}"; echo theirs >"$f"; done', *files)
        files += [self.space / "lost+found", self.log / "lost+found"]
        for directory in files[2:]:
            directory.mkdir(0o700)
        return files

    def diverge(self):
        self.use("select pg_promote()", "delete from t", "checkpoint")
        self.sql(PRIMARY, "update t set generate_series = 1", "checkpoint")


@pytest.fixture(scope="module")
def made():
    if not BIN:
        pytest.skip("PostgreSQL is not installed")
    with tempfile.TemporaryDirectory(dir="/dev/shm") as top:
        shutil.chown(top, "postgres")
        pair = Pair(pathlib.Path(top))
        yield pair
        pair.sh("pg_ctl -D source -m immediate stop")


@pytest.fixture
def pair(made):
    """With a first copy, for which the location of the tablespace is missing."""
    made.run("find", "disks", "-mindepth", "1", "-delete")
    made.sh(f"mkdir {made.data} {made.data}.diverged")
    made.job("copy")
    assert made.own() == {"primary"}
    made.put_own(made.data, "own")
    return made


def test_a_copy_deletes_only_its_own(pair):
    pair.link_log()
    strangers = pair.add_strangers()
    pair.sh('touch "$1/stale" "$2/00000009000000000000000A"', pair.space / pair.version_dir, pair.log)
    assert "deleted first" not in pair.job("copy").stdout
    assert [path for path in strangers if not path.exists()] == []
    assert not (pair.space / pair.version_dir / "stale").exists() and not list(pair.log.glob("00000009*"))
    assert (pair.data / "pg_wal").resolve() == pair.log
    assert (pair.own(), pair.rows(), pair.leftovers()) == ({"own"}, "1000", "")


def test_files_without_a_link_to_them_are_put_aside(pair):
    pair.sh(f"find {pair.data} -mindepth 1 -delete")
    assert "It is kept as" in pair.job("copy").stdout
    assert pair.rows() == "1000"
    assert [len(list(aside.glob("*/*"))) for aside in pair.space.glob("*.unused-*")] == [1]


def test_the_tablespace_and_the_log_of_another_database_stay(pair):
    other = pair.disks / "other"
    pair.sh(f"mv {pair.data} {other}; mkdir {pair.data}; printf another1 | "
            f"dd of={other}/global/pg_control conv=notrunc")
    assert f"belongs to the database in {other}" in pair.job("copy", check=False).stdout
    assert os.listdir(pair.space) == [pair.version_dir]
    pair.sh(f"mkdir {pair.log}; ln -s {pair.log} {pair.data}/pg_wal; yes | head -99 >{pair.log}/{'1' * 24}")
    assert "has the log of another database" in pair.job("copy", check=False).stdout
    assert os.listdir(pair.log) == ["1" * 24]


def test_a_location_that_cannot_be_made_is_named(pair):
    shutil.rmtree(pair.space)
    pair.disks.chmod(0o555)
    said = pair.job("copy", check=False).stdout
    pair.disks.chmod(0o755)
    assert f"install -d -o postgres -m 700 {pair.space}" in said
    assert (pair.data / "global/pg_control").exists()


def test_a_copy_that_fails_keeps_the_old_data(pair):
    pair.use("select")
    pair.sh("touch source/unreadable; chmod 0 source/unreadable")
    failed = pair.job("copy", check=False)
    (pair.source / "unreadable").unlink()
    assert failed.returncode and pair.rows() == "1000"


@pytest.mark.parametrize("free_kb", [0, 8000])
def test_without_room_the_old_data_go_first(pair, free_kb):
    size_kb = int(pair.sh(f"du -sk {pair.data}").split()[0])
    pair.sh(f"mv {pair.data} disks/old; mkdir {pair.data}")
    pair.run("mount", "-t", "tmpfs", "-o", f"size={size_kb + 9000}k,uid=postgres", "small", pair.data)
    try:
        pair.sh(f"cp -a disks/old/. {pair.data}; cat /dev/zero >{pair.data}/base/filler || true; "
                f"truncate -s -{free_kb}K {pair.data}/base/filler")
        assert "the old data are deleted first" in pair.job("copy").stdout
        assert (pair.own(), pair.rows(), pair.leftovers()) == ({"own"}, "1000", "")
    finally:
        pair.run("umount", pair.data)


@pytest.mark.timeout(900)
def test_a_copy_can_be_killed_at_each_step(pair):
    """Each round is killed one step later, and is followed by a whole copy."""
    pair.link_log()
    strangers = pair.add_strangers()
    steps = pair.top / "steps"
    for name in "mv", "rm", "ln", "cp":
        shim = pair.top / "shims" / name
        shim.write_text(f'#!/bin/sh\necho >>{steps}\n[ $(wc -l <{steps}) != $LAST ] || kill -9 0\n'
                        f'exec {shutil.which(name)} "$@"\n')
        shim.chmod(0o755)
    for last in itertools.count(1):
        steps.unlink(missing_ok=True)
        done = pair.job("copy", check=False, LAST=str(last), PATH=f"{pair.top}/shims:{os.environ['PATH']}")
        if done.returncode != -signal.SIGKILL:
            break
        pair.job("copy")
        assert (pair.own(), pair.leftovers()) == ({"own"}, "") and all(map(os.path.exists, strangers)), last
        assert (pair.data / "pg_wal").resolve() == pair.log
    assert done.returncode == 0 and last > 20 and pair.rows() == "1000"


def test_a_rewind_keeps_the_own_files(pair):
    pair.sh(f"cd {pair.data}; mv server.key ../key; ln -s ../key server.key")
    pair.diverge()
    pair.job("rewind")
    assert (pair.data / "server.key").is_symlink()
    assert (pair.own(), pair.rows(), pair.leftovers()) == ({"own"}, "1000", "")


def test_a_copy_finds_the_own_files_of_a_failed_rewind(pair):
    pair.diverge()
    pair.sh(f"mkdir -p {pair.data}/locked/inside; chmod 500 {pair.data}/locked")
    failed = pair.job("rewind", check=False)
    (pair.data / "locked").chmod(0o700)
    assert failed.returncode and pair.own() != {"own"}
    pair.job("copy")
    assert (pair.own(), pair.rows(), pair.leftovers()) == ({"own"}, "1000", "")


def with_setting(name, value, *statements):
    return (f"alter system set {name} = {value}", "select pg_reload_conf(), pg_sleep(0.2)", *statements,
            f"alter system reset {name}", "select pg_reload_conf()")


def assert_only_a_copy_helps(pair):
    failed = pair.job("rewind", check=False)
    assert failed.returncode and "the primary has removed" in failed.stdout
    pair.job("copy")
    assert (pair.own(), pair.rows(), pair.leftovers()) == ({"own"}, "1000", "")


def test_a_rewind_fails_without_the_wal_after_the_fork(pair):
    pair.diverge()
    pair.sql(PRIMARY, *with_setting("wal_keep_size", 0, "select pg_switch_wal()", "checkpoint"))
    assert_only_a_copy_helps(pair)


def test_a_rewind_fails_without_the_wal_from_the_start_of_the_last_common_checkpoint(pair):
    """The checkpoint begins in one segment, and ends in the next, which also has the fork."""
    pair.sql(PRIMARY, "update t set generate_series = 2")
    with ThreadPoolExecutor() as pool:
        pool.submit(pair.sql, PRIMARY, "select pg_backup_start('spread')")
        pausing = "select pid from pg_stat_activity where wait_event = 'CheckpointWriteDelay'"
        until(lambda: pair.sql(PRIMARY, pausing), lambda: "no checkpoint is running")
        pair.sql(PRIMARY, "select txid_current()", "select pg_switch_wal()",
                 *with_setting("checkpoint_completion_target", 0))
    end = pair.sql(PRIMARY, "select pg_current_wal_flush_lsn()")
    pair.use(f"do $$ begin while pg_last_wal_replay_lsn() < '{end}' loop"
             " perform pg_sleep(0.02); end loop; end $$")
    pair.diverge()
    pair.sql(PRIMARY, *with_setting("wal_keep_size", 0, "checkpoint"))
    assert_only_a_copy_helps(pair)


@pytest.mark.parametrize("stranger", ["a b=c/PG_11_201809051", "log/notes"])
def test_no_rewind_beside_the_files_of_others(pair, stranger):
    pair.link_log()
    pair.diverge()
    pair.sh('touch "disks/$1"', stranger)
    assert "pg_rewind would delete" in pair.job("rewind", check=False).stdout
    assert (pair.disks / stranger).exists()


def test_a_node_without_a_certificate_gets_the_one_that_the_primary_links_to(pair):
    pair.sh("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=a "
            "-keyout k -out c; chmod 600 k; cd source; cp postgresql.auto.conf ..;"
            "ln -s ../k linked-key; ln -s ../c linked-cert;"
            "printf \"ssl=on\\nssl_ca_file=''\\nssl_cert_file=linked-cert\\nssl_key_file=linked-key\\n\" "
            ">postgresql.auto.conf")
    try:
        pair.job("copy")
    finally:
        pair.sh("mv postgresql.auto.conf source; rm source/linked-*")
    assert pair.use("show ssl") == "on"

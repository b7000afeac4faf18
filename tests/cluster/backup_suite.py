"""What the long tests of backups share."""
import contextlib
import datetime
import json
import subprocess
import time

import pytest
from backup_lab import S3Server, install_pgbackrest, shared_directory
from cluster_lab import Cluster
from clusterlab_lib import Lab
from database_lab import HOST_VERSION, Database, Writer, until
from mariadb_lab import SCHEMA, MariaDatabase, MariaWriter

from conftest import BUILD


def debian(*suite_and_packages):
    script = BUILD.parent / "packaging/fresh-debian"
    return subprocess.run([script, *suite_and_packages], check=True, text=True,
                          stdout=subprocess.PIPE).stdout.strip()


def debian_13():
    return debian("trixie", "postgresql", "pgbackrest")


def create(cluster, kind, *options):
    if kind == "maria":
        db = MariaDatabase(cluster)
        db.create(*options)
        db.sql(db.settle(), SCHEMA)
    else:
        db = Database(cluster, version=int(kind[2:4]))
        if kind.endswith("-testing"):
            install_pgbackrest(db, debian("forky", "pgbackrest"))
        elif db.version > HOST_VERSION:  # the pgBackRest of this host is too old for it
            install_pgbackrest(db, debian_13())
        db.create(*options)
    db.table = "shop.numbers" if kind == "maria" else "rows"
    return db


def command(db, *words, ok=True):
    done = db.command(*words, check=False)
    assert (done.returncode == 0) == ok, done.stdout + done.stderr + db.story()
    print(done.stdout + done.stderr)
    return done.stdout + done.stderr


def backup_status(db):
    return db.status().get("backup", {})


def read_list(db):
    return json.loads(db.command("backup", "--list", "--json").stdout)["backups"]


def backups(db):
    """Without the verdicts, which change by themselves."""
    return [{key: value for key, value in backup.items() if key != "trial"} for backup in read_list(db)]


def verdicts(db):
    return [backup["trial"] for backup in read_list(db)]


def await_sound(db, nodes=None, timeout=120):
    """The archive works, a backup exists, and no instance has a problem."""
    def is_sound():
        status = db.status()
        backup = status.get("backup", {})
        return (backup.get("archive") == "ok" and backup["last_backup_at"] and not backup["tasks"] and
                all(i["status"] == "OK" for i in status["instances"] if not nodes or i["node"] in nodes))
    db.settle(nodes)
    until(is_sound, db.story, timeout)


def switch_on(db, options):
    said = command(db, "set", *options)
    assert ("needs a restart" in said) == (db.engine == "postgresql")
    if db.engine == "postgresql":
        until(lambda: "archive_mode needs cluster database restart" in db.story(), db.story)
        assert "The log is NOT archived" in command(db, "status")
        command(db, "restart")
    await_sound(db)


def rows(db, node=None):
    return set(map(int, db.sql(node or db.settle(), f"select n from {db.table}").split()))


def start_writer(db):
    writer = MariaWriter(db.lab, "app1") if db.engine == "mariadb" else Writer(db.lab, "app1", pause_ms=20)
    writer.commit_after(time.monotonic())
    return writer


class Moment:
    """A time that a restore can name: for MariaDB the next whole second."""

    def __init__(self, db):
        if db.engine == "mariadb":
            time.sleep(1 - time.time() % 1)
        self.before = time.monotonic()
        wall = time.time()
        self.after = time.monotonic()
        if db.engine == "mariadb":
            self.before -= wall % 1 + 0.01      # the server reads a coarse clock
            wall = int(wall)
        self.text = datetime.datetime.fromtimestamp(wall, datetime.timezone.utc).isoformat()

    def check(self, found, writer):
        """Each commit that had ended is there, and none that began later."""
        earlier = {c.number for c in writer.commits if c.ended < self.before}
        later = {c.number for c in writer.commits if c.began > self.after + 0.01}
        assert earlier and later
        assert (earlier - found, later & found) == (set(), set())


def mark(db, number, nodes=None):
    """Commits a row, and returns a moment after it."""
    db.sql(db.settle(nodes), f"insert into {db.table} values ({number})")
    time.sleep(1 - time.time() % 1)     # a backup that has just ended is usable from the next second on
    return Moment(db)


def ask_archiver(db, task):
    tool = f"/usr/cluster/lib/rgm/types/replicas/{db.engine}_replica_backup"
    request = json.dumps({"do": task, "id": str(time.time())})
    done = db.lab.exec(db.settle(), tool, "-R", "db", "-T", f"PARHELION.{db.engine}_replica:1",
                       "-G", "db-instances-rg", "-x", f"Input={request}")
    assert json.loads(done.stdout)["state"] == "done", done.stdout


def flush(db):
    """Returns when the archive has all commits, as it would a minute later."""
    ask_archiver(db, "flush")


def restore_aside(db, sql, *words):
    """Restores into a single copy, and asks it.  Returns the answer, and what the command has said."""
    said = command(db, "restore", "--into", "past", "--single", *words)
    past = type(db)(db.cluster, "past", None)
    [node] = [instance["node"] for instance in past.status()["instances"]]
    client = ("runuser -u postgres -- env -C / psql -XAtq -h /run/postgresql -p 5433"
              if db.engine == "postgresql" else "mariadb -S /run/mysqld/mysqld-3307.sock -N")
    answer = db.lab.exec(node, *client.split(), input=sql).stdout.split()
    past.command("remove")
    db.lab.sh(node, f"rm -r {past.data_dir}")
    return answer, said


@contextlib.contextmanager
def database_in_lab(lab_name, kind, in_s3, nodes):
    """With its first backup."""
    cluster, s3 = Cluster(Lab(lab_name), str(BUILD / "stage")), None
    try:
        cluster.up(nodes=nodes, takeover_ms=2000)
        if in_s3:
            s3 = S3Server(cluster.lab)
            s3.start()
        db = create(cluster, kind)
        db.s3 = s3
        switch_on(db, s3.options(db, "a/b") if s3 else shared_directory(db, "backups"))
        yield db
    finally:
        if s3 and s3.process:
            s3.stop()
        cluster.lab.down()


def suite(kind, in_s3, *tests, nodes=3):
    """A class of tests that share one lab."""
    @pytest.fixture(scope="class")
    def db(self, lab_name):
        with database_in_lab(lab_name, kind, in_s3, nodes) as made:
            yield made

    return type(kind, (), {"db": db, **{f"test_{test.__name__}": staticmethod(test) for test in tests}})

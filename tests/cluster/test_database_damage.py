"""A repository is damaged in ten ways.  A trial reports each, and a restore gives the right rows, or refuses
while the database runs."""
import shlex

import pytest
from backup_lab import KEY_ID, S3_HOST, S3_PORT, SECRET
from backup_suite import (ask_archiver, await_sound, backup_status, backups, command, database_in_lab, flush,
                          mark, restore_aside, rows)
from database_lab import HOST_VERSION, until

pytestmark = [pytest.mark.long, pytest.mark.timeout(480)]
ROWS = [1, 2, 3, 4, 5]
S3 = (f"--s3-provider=Other --s3-endpoint=https://{S3_HOST}:{S3_PORT} --s3-access-key-id={KEY_ID} "
      f"--s3-secret-access-key={SECRET} --s3-no-check-bucket --ca-cert=/shared/s3.pem")

# Each changes the file f.
CUT = "truncate -s $(($(stat -c %s f) / 2)) f"
ROT = "printf rotten | dd of=f bs=1 seek=$(($(stat -c %s f) / 2)) conv=notrunc status=none"
GARBLE = "echo garbage >f"


class Repository:
    """Two full backups, a switch, and log between and after them."""

    def __init__(self, db):
        self.db, self.root = db, ":s3:backups/a/b" if db.s3 else "/shared/backups"
        self.archive(1)
        command(db, "backup", "--full")
        self.archive(2)
        command(db, "switch")
        await_sound(db)
        self.earlier_log, self.log = self.archive(3), self.archive(4)
        self.archive(5)
        self.older, self.newest = (backup["label"] for backup in backups(db))
        command(db, "verify")
        files = self.files()
        self.history = max(name for name in files if name.endswith(".history"))
        of_backup = sorted((name for name in files if self.newest in name and "history" not in name),
                           key=files.get, reverse=True)
        self.manifests = [name for name in of_backup if "manifest" in name or ".json" in name]
        self.data = [name for name in of_backup if name not in self.manifests]
        self.sh(f"rclone copy {self.root} whole")
        self.changed = []

    def sh(self, script):
        user = "postgres" if self.db.engine == "postgresql" else "mysql"
        rclone = f'rclone() {{ env -i /usr/bin/rclone --config= -qI {S3 if self.db.s3 else ""} "$@"; }}'
        script = shlex.quote(f"mkdir -p /var/tmp/damage; cd /var/tmp/damage; {rclone}; {script}")
        return self.db.lab.sh("node1", f"runuser -u {user} -- sh -ec {script}")

    def files(self):
        lines = self.sh(f"rclone lsf -R --files-only --format ps {self.root}").split()
        return {line.split(";")[0]: int(line.split(";")[1]) for line in lines}

    def archive(self, number):
        """Commits the row.  Returns the first file that the archive gains."""
        before = set(self.files())
        mark(self.db, number)
        flush(self.db)
        return min(name for name in set(self.files()) - before if "parhelion/" not in name)

    def delete(self, *names):
        self.changed += names
        self.sh(";".join(f"rclone deletefile {self.root}/{name}" for name in names))
        assert names and not set(names) & set(self.files())

    def change(self, script, *names):
        self.changed += names
        for name in names:
            self.sh(f"cp whole/{name} f; {script}; rclone copyto f {self.root}/{name};"
                    f"rclone cat {self.root}/{name} >f; ! cmp -s f whole/{name}")

    def mend(self):
        for name in [*self.changed, "parhelion/db/trials"]:
            self.sh(f"rclone copyto whole/{name} {self.root}/{name}")
        self.changed = []
        ask_archiver(self.db, "relist")
        await_sound(self.db)


OF_BACKUP = {
    "data deleted": lambda r: r.delete(*r.data),
    "data cut": lambda r: r.change(CUT, r.data[0]),
    "data rotten": lambda r: r.change(ROT, r.data[0]),
    "data empty": lambda r: r.change(": >f", r.data[0]),
}
OF_ARCHIVE = {
    "log cut": lambda r: r.change(CUT, r.log),
    "log replaced": lambda r: r.change(f"cp whole/{r.earlier_log} f", r.log),
    "history garbled": lambda r: r.change(GARBLE, r.history),
    "history deleted": lambda r: r.delete(r.history),
    "log deleted": lambda r: r.delete(r.log),   # the last one, because it causes a new backup
}


@pytest.fixture(scope="module", params=["pg-directory", "pg-s3", "maria-directory", "maria-s3"])
def made(request, lab_name):
    kind = "maria" if "maria" in request.param else f"pg{HOST_VERSION}"
    with database_in_lab(lab_name, kind, "s3" in request.param, nodes=2) as db:
        yield Repository(db)


@pytest.fixture
def repository(made):
    yield made
    made.mend()


def check_report(repository):
    """The status names the backup, unless a new one has made up for a gap."""
    db, label = repository.db, repository.newest
    before = backup_status(db)["last_backup_at"]
    assert label in command(db, "verify", ok=False)
    until(lambda: label in db.cluster.cmd("node1", "cluster", "status").stdout or
          (backup_status(db)["last_backup_at"] or 0) > before, db.story)


def check_fallback(repository):
    db = repository.db
    found, said = restore_aside(db, f"select n from {db.table} order by n", "--to", "latest")
    assert list(map(int, found)) == ROWS and repository.older in said


def check_refusal(db):
    term = db.status()["election"]["term"]
    said = command(db, "restore", "--to", "latest", "-y", ok=False)
    assert db.status()["election"]["term"] == term and rows(db) == set(ROWS)
    return said


def test_a_garbled_manifest(repository):
    """For MariaDB only this file tells whether the older backup is of the same lineage."""
    repository.change(GARBLE, *repository.manifests)
    if repository.db.engine == "mariadb":
        assert "move it away" in check_refusal(repository.db)
    else:
        check_fallback(repository)
    check_report(repository)


@pytest.mark.parametrize("damage", OF_BACKUP)
def test_the_older_backup_stands_in(repository, damage):
    OF_BACKUP[damage](repository)
    check_fallback(repository)
    check_report(repository)


@pytest.mark.parametrize("damage", OF_ARCHIVE)
def test_a_restore_is_refused(repository, damage):
    OF_ARCHIVE[damage](repository)
    check_refusal(repository.db)
    check_report(repository)

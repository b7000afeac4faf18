"""The commits that upgrade --back takes back stay in the archive."""
import pytest
from backup_lab import install_pgbackrest, shared_directory
from database_lab import until
from database_upgrade_lab import UpgradeDatabase
from backup_suite import await_sound, backups, debian_13

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]


def test_the_way_back_archives_the_last_log(make_cluster):
    db = UpgradeDatabase(make_cluster(nodes=2, takeover_ms=2000))
    install_pgbackrest(db, debian_13())
    db.create(*shared_directory(db, "backups"))
    await_sound(db)
    db.upgrade("--to", "17")
    until(lambda: backups(db)[-1]["version"] == "17", db.story, 120)
    await_sound(db)
    db.sql(db.settle(), "insert into rows values (1)")
    segment = db.sql(db.settle(), "select pg_walfile_name(pg_current_wal_insert_lsn())")
    db.upgrade("--back", "-y")
    assert db.lab.sh("node1", f"find /shared/backups/archive -name '{segment}-*'")

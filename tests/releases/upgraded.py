"""Clusters that a release has taken over from an older one.  Their tables can have the forms of both.

The release boots the record of the older one, commits the upgrade, and is recorded again."""
from typing import NamedTuple

import databases
import states
import stored

from database_lab import Database
from pooler_lab import await_serving


class Upgrade(NamedTuple):
    source: str                     # the commit of the older release
    parts: tuple[str, ...] = ()     # which of its databases and states, besides the cluster of rich.py
    commits: bool = True
    then: str = ":"                 # a command for the cluster of rich.py


UPGRADES = {
    "4453622e": {
        "from-3fc49cf": Upgrade("3fc49cf"),
        "from-4e63efa": Upgrade("4e63efa"),
        "from-c5efcefe": Upgrade("c5efcefe", ("databases/postgresql", "databases/mariadb")),
        "from-3d5aebd4": Upgrade("3d5aebd4", ("databases/postgresql",),
                                 then="clrg set -p Compatibility=0.4.0 web-rg"),
        "from-1a9f64a3": Upgrade("1a9f64a3", ("states/services",),
                                 then="clrg set -p Compatibility=0.3.0 app-rg"),
        "uncommitted": Upgrade("3d5aebd4", ("databases/mariadb",), commits=False),
    },
}


def commit(cluster, upgrade):
    if upgrade.commits:
        cluster.lab.sh("node1", "scversions -c", timeout=120)
        stored.await_shipped_types(cluster)


def rich_cluster(cluster, upgrade):
    stored.boot_rich(cluster, stored.HERE / upgrade.source)
    commit(cluster, upgrade)
    cluster.lab.sh("node1", upgrade.then)


def database(cluster, upgrade, engine):
    db = databases.ENGINES[engine](cluster)
    databases.put_nodes(cluster, stored.HERE / upgrade.source / "databases" / engine, 3)
    stored.start(cluster, cluster.nodes())
    db.settle()
    commit(cluster, upgrade)
    db.command("switch")
    return db


def services(cluster, upgrade):
    """The roll of the older release ends, and a new one stays unfinished."""
    db = Database(cluster)
    databases.put_nodes(cluster, stored.HERE / upgrade.source / "states/services", 3)
    stored.start(cluster, cluster.nodes())
    cluster.lab.sh("node1", "cluster operation wait cluster.roll; rm /shared/rolled", timeout=300)
    commit(cluster, upgrade)
    db.settle()
    await_serving(db)
    return db, states.begin_roll(db)

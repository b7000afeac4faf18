"""A replicated database on three nodes: how a release records it, and how the tests put it back."""
import json
import lzma
import subprocess

import rich
import stored

from database_lab import NO_DEBIAN_SERVER, Database
from mariadb_lab import SCHEMA, MariaDatabase

ENGINES = {"postgresql": Database, "mariadb": MariaDatabase}
TABLES = {"postgresql": "rows", "mariadb": "shop.numbers"}
# The password for replication is derived from the key of the cluster.
STORED = ["/etc/cluster", "/etc/corosync/authkey", "/etc/corosync/authkey.next", "/var/cluster",
          "/etc/app"]
NOT_STATE = ["var/cluster/logs/*", "description.json", "*.sock"]
NO_SERVERS = f"{NO_DEBIAN_SERVER}; rm -f /etc/systemd/system/multi-user.target.wants/mariadb.service"


def server_version(engine):
    """Other versions of the server cannot replay its log."""
    command = {"postgresql": "ls /usr/lib/postgresql | sort -n | tail -1",
               "mariadb": r"/usr/sbin/mariadbd --version | sed -E 's/.* Ver ([0-9]+\.[0-9]+).*/\1/'"}[engine]
    return subprocess.run(command, shell=True, capture_output=True, text=True, check=True).stdout.strip()


def insert(db, engine, number):
    db.sql(db.settle(), f"insert into {TABLES[engine]} values ({number})")


def numbers(db, engine, node):
    return sorted(map(int, db.sql(node, f"select n from {TABLES[engine]}").split()))


def live(db, engine):
    """Has three primaries in turn write a row each.  One of them crashes and comes back."""
    setting = "work_mem=5MB" if engine == "postgresql" else "max_connections=55"
    db.create("-p", "Durability=ALWAYS", "--readers", "app2", "-s", setting)
    if engine == "mariadb":
        db.sql(db.settle(), SCHEMA)
    insert(db, engine, 1)
    db.command("switch")
    insert(db, engine, 2)
    lost = db.settle()
    db.cluster.boot_again(lost)
    db.cluster.mend(60)
    insert(db, engine, 3)


def create(cluster, engine):
    db = ENGINES[engine](cluster)
    cluster.up(nodes=3, takeover_ms=2000)
    live(db, engine)
    return db


def record(db, folder, write):
    lab, engine = db.lab, db.engine
    db.settle()
    said = {"server": server_version(engine), "status": db.status(), "tables": rich.tables(lab),
            "numbers": numbers(db, engine, db.settle())}
    write(folder / "said.json", json.dumps(said, indent=1, sort_keys=True) + "\n")
    write(folder / "export-text.txt", lab.exec("node1", "cluster", "export", "--text").stdout)
    record_disks(lab, db.data_dir, folder)


def nodes_of(lab):
    """The nodes of all clusters in the lab."""
    return [name for name in lab.names() if name.startswith("node")]


def record_disks(lab, data_dir, folder):
    """All nodes lose their power.  One archive has them all, because they are nearly equal."""
    nodes = nodes_of(lab)
    for node in nodes:
        lab.freeze(node)
    for node in nodes:
        lab.crash(node)
    places = [lab.disk_path(node, path) for node in nodes
              for path in [*STORED, data_dir, f"{data_dir}.upgrade", f"{data_dir}.restore"]]
    paths = [str(path.relative_to(lab.disks)) for path in [*places, lab.disks / "shared/backups"]
             if path.exists()]
    tar = subprocess.run(["tar", "-c", "--sort=name", "-C", lab.disks, r"--transform=s,/\(root/\)\?upper/,/,",
                          *(f"--exclude={pattern}" for pattern in NOT_STATE), *paths],
                         stdout=subprocess.PIPE, check=True)
    (folder / "disks.tar.xz").write_bytes(lzma.compress(tar.stdout, preset=9))


def unpack(lab, folder, node, *selection):
    with open(folder / "disks.tar.xz", "rb") as archive:
        with lab.popen(node, "tar", "-xJ", "-C", "/", *selection, stdin=archive) as tar:
            assert tar.wait() == 0


def put_disks(lab, folder, node):
    """Unpacks the recorded files of a node.  The binlogs get today's date, because MariaDB deletes
    binlogs that are older than three days."""
    unpack(lab, folder, node, "--strip-components=1", node)
    lab.sh(node, "touch --no-create /var/lib/mariadb-cluster/*/binlog.[0-9]*")


def put_nodes(cluster, folder, count):
    """The machines get the recorded disks.  The cluster software does not run yet."""
    cluster.lab.up(nodes=count, stage=cluster.stage, boot_hook="")
    for node in cluster.nodes():
        cluster.lab.sh(node, stored.PREPARE + NO_SERVERS)
        put_disks(cluster.lab, folder, node)


def put_backups(lab, folder):
    lab.sh("node1", "chmod 755 /shared")
    unpack(lab, folder, "node1", "shared/backups")

"""Types the pages docs/databases*.md, each on a new lab.  Their indented examples are not run."""
import pytest
from backup_story import next_second
from clusterlab_lib import Lab
from conftest import BUILD, SOURCE, needs_postgresql_15
from database_lab import NO_DEBIAN_SERVER, SOCKETS, Database, until
from mariadb_lab import ADD_USER
from pages import Reader
from peer_lab import start_sides

pytestmark = [pytest.mark.long, pytest.mark.timeout(900)]
HOSTS = "".join(f"10.88.0.{201 + i} db-{name}\n" for i, name in enumerate("rw ro pool east west".split()))
EXAMPLE_TIME = "2030-01-31 14:05:00"
NODES = ["node1", "node2", "node3"]


class DatabaseReader(Reader):
    """Answers each question with yes, and knows more test comments:

    protected           wait until a replica could take over
    moment              the time in the examples means now; a table is dropped after it
    install VERSION     of PostgreSQL
    """

    def __init__(self, cluster):
        super().__init__(cluster)
        self.db, self.moment = Database(cluster, "shop", "db-rw"), EXAMPLE_TIME

    def act(self, verb, *words):
        if verb == "protected":
            self.db.settle()
            until(lambda: self.db.forecast()["code"] == "safe", self.db.story)
        elif verb == "moment":
            self.db.sql(self.db.settle(), "create table orders as select 7 as n")
            self.moment = next_second()
            self.db.sql(self.db.settle(), "drop table orders")
        elif verb == "install":
            self.db.command("set", *SOCKETS)
            self.db.install(int(words[0]))
        else:
            super().act(verb, *words)

    def run(self, where, text):
        super().run(where, "exec <<<yes\n" + text.replace(EXAMPLE_TIME, self.moment))

    def read(self, page):
        return super().read(SOURCE / f"docs/{page}.md")


class PeerReader(DatabaseReader):
    """Blocks run in the cluster east or west.  More test comments:

    copy FILE           from east to west
    disaster, repair    east loses its power, and gets it back
    """

    def __init__(self, east, west):
        super().__init__(east)
        self.sides = {"east": east.nodes()[0], "west": west.nodes()[0]}

    def act(self, verb, *words):
        lab = self.cluster.lab
        if verb == "copy":
            text = lab.sh(self.sides["east"], f"cat {words[0]}")
            lab.sh(self.sides["west"], f"umask 077; cat >{words[0]}", input=text)
        elif verb == "disaster":
            for node in self.cluster.nodes():
                lab.crash(node)
        elif verb == "repair":
            for node in self.cluster.nodes():
                lab.boot(node)
            self.cluster.wait_members()
        else:
            super().act(verb, *words)

    def run(self, where, text):
        super().run(self.sides[where], text)


@pytest.fixture
def start(lab_name):
    """start(NODES, ...) makes a cluster of each list of nodes."""
    lab = Lab(lab_name)

    def start(*sides):
        nodes = sum(sides, [])
        clusters = start_sides(lab, str(BUILD / "stage"), sides, nodes=len(nodes))
        for machine in *nodes, "client1":
            lab.sh(machine, f"cat >>/etc/hosts; {NO_DEBIAN_SERVER}", input=HOSTS)
        return clusters

    yield start
    lab.down()


@pytest.fixture
def reader(start):
    return DatabaseReader(*start(NODES))


def test_setup(reader):
    assert reader.read("databases") >= 8


def test_clients(reader):
    reader.db.create()
    assert reader.read("databases-clients") >= 5
    assert "archive" in reader.said


def test_failures(reader):
    reader.db.create()
    assert reader.read("databases-failures") >= 3
    assert reader.db.settle() != "node1"


def test_backup(reader):
    reader.db.create()
    reader.run("each", "chmod 755 /shared; install -d -o postgres /shared/mnt/{backups,encrypted}\n"
                       "ln -s /shared/mnt/* /mnt")
    assert reader.read("databases-backup") >= 9
    assert reader.db.sql(reader.db.settle(), "select n from orders") == "7"


@needs_postgresql_15
def test_migrate(reader):
    reader.run("each", "rm -rf /etc/postgresql/15/main /var/lib/postgresql/15/main")
    reader.cluster.lab.sh("node1", "pg_createcluster 15 main --start -- --no-sync")
    assert reader.read("databases-migrate") >= 6
    assert reader.db.sql(reader.db.settle(), "show server_version").startswith("17.")


def test_peer(start):
    east, west = start(["node1", "node2"], ["node3", "node4"])
    for node in "node1", "node3":
        east.lab.disk_add(f"q{node}", "1M")
        east.lab.sh(node, f"clquorum add -p path=/shared/q{node} q")
    db = Database(east, "shop", "db-east")
    db.create()
    assert PeerReader(east, west).read("databases-peer") >= 6
    assert db.status()["follows"]


def test_mariadb(reader):
    reader.run("each", f"{ADD_USER}; rm -f /etc/systemd/system/multi-user.target.wants/mariadb.service")
    assert reader.read("databases-mariadb") >= 5

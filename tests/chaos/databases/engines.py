"""What differs between the databases: the set-up, the processes, and how copies are read."""
import abc

import pooler_lab
from cluster_lab import Cluster
from clusterlab_lib import LabError
from database_lab import Database, Writer, until
from mariadb_lab import SCHEMA, MariaDatabase, MariaWriter

FOREIGN_DUMP = "/shared/foreign.sql"


class Engine(abc.ABC):
    db: Database
    process: str        # the name of the server
    pid_file: str
    rows: str           # the table of the writers
    counts_acks = False     # a commit can wait for several replicas
    sample: str         # a query for data that a careless copy would change

    @abc.abstractmethod
    def create(self, *options: str) -> None: ...

    @abc.abstractmethod
    def writers(self) -> list[Writer]:
        """Through the address, then to each node directly, then through the pooler."""

    @abc.abstractmethod
    def await_replay(self, primary: str, node: str) -> None: ...

    @abc.abstractmethod
    def rotate_log(self, primary: str) -> None: ...

    def read_rows(self, node: str) -> set[int]:
        return set(map(int, self.db.sql(node, f"select n from {self.rows}").split()))

    def compare_copies(self, primary: str, sample: str) -> None:
        """A wrong rewind or copy would show only when that replica is elected."""
        def await_on_primary(node: str, copy: set[int]) -> None:
            """A replica may show a row before the primary has ended its commit."""
            until(lambda: copy <= self.read_rows(primary),
                  lambda: f"{node} has rows that the primary lacks", 10)

        before = self.read_rows(primary)
        for node in self.db.cluster.nodes():
            if node != primary:
                self.await_replay(primary, node)
            copy = self.read_rows(node)
            if not before <= copy:
                raise LabError(f"{node} lacks {len(before - copy)} rows of the primary")
            await_on_primary(node, copy)
            if self.db.sql(node, self.sample) != sample:
                raise LabError(f"{node} has changed data: {self.db.sql(node, self.sample)}, not {sample}")


class Postgresql(Engine):
    process, rows, counts_acks = "postgres", "rows", True
    sample = "select f::float8 from sample"
    SETTINGS = ("wal_keep_size=48MB", "min_wal_size=32MB", "max_wal_size=64MB", "max_connections=80",
                "max_standby_streaming_delay=-1")

    def __init__(self, cluster: Cluster) -> None:
        self.db = Database(cluster)
        self.pid_file = f"{self.db.data_dir}/postmaster.pid"

    def create(self, *options: str) -> None:
        pooler = () if self.db.lab.sites() else ("--pooler", "app2")
        self.db.create(*options, *pooler, *(word for s in self.SETTINGS for word in ("-s", s)))
        self.db.sql(self.db.settle(), "create extension amcheck; create table side (n int);"
                                      "create table sample as select 1234567::real as f")

    def writers(self) -> list[Writer]:
        lab, nodes = self.db.lab, self.db.cluster.nodes()
        direct = [Writer(lab, self.db.address, 200, 40)] + [Writer(lab, node, 1000, 80) for node in nodes]
        return direct + ([] if lab.sites() else [Writer(lab, "app2", 2000, 80, pooler_lab.PORT)])

    def await_replay(self, primary: str, node: str) -> None:
        lsn = self.db.sql(primary, "select pg_current_wal_flush_lsn()")
        until(lambda: self.db.sql(node, f"select pg_last_wal_replay_lsn() >= '{lsn}'") == "t", self.db.story)

    def read_rows(self, node: str) -> set[int]:
        self.db.sql(node, "select bt_index_check('rows_pkey', true)")
        return super().read_rows(node)

    def rotate_log(self, primary: str) -> None:
        self.db.sql(primary, "select pg_switch_wal()")


class Mariadb(Engine):
    process, rows = "mariadbd", "shop.numbers"
    pid_file = "/run/cluster/replicas/db-primary/server/pid"
    sample = "select cast(f as double) from shop.sample for system_time all order by 1"

    def __init__(self, cluster: Cluster) -> None:
        self.db = MariaDatabase(cluster)

    def create(self, *options: str) -> None:
        self.db.create(*options, "-s", "max_connections=50")
        self.db.sql(self.db.settle(), f"""{SCHEMA}; create table shop.side (n int primary key);
            create table shop.sample (f float) with system versioning;
            insert into shop.sample values (7654321); update shop.sample set f = 1234567""")
        self.dump_another_server()

    def dump_another_server(self) -> None:
        """It has the account of our writer, and none of the cluster."""
        self.db.lab.exec("client1", "sh", "-ec", f"""
            install -d -o mysql /var/tmp/other; cd /var/tmp/other
            mariadb-install-db --no-defaults --user=mysql --datadir=$PWD/data --skip-test-db >/dev/null
            mariadbd --no-defaults --user=mysql --datadir=$PWD/data --socket=$PWD/s --skip-networking 2>log &
            mariadb-admin --no-defaults -S s --wait=20 ping
            mariadb --no-defaults -S s -e "{SCHEMA}; drop database shop; create database moved;
                create table moved.t select seq from moved.seq_1_to_100"
            mariadb-dump --no-defaults -S s --all-databases --flush-privileges >{FOREIGN_DUMP}
            mariadb-admin --no-defaults -S s shutdown""", check=True, timeout=120)

    def writers(self) -> list[Writer]:
        return [MariaWriter(self.db.lab, host) for host in [self.db.address, *self.db.cluster.nodes()]]

    def await_replay(self, primary: str, node: str) -> None:
        self.db.sql(primary, "replace into shop.side values (0), (1 + floor(rand() * 1000000000))")
        mark = self.db.sql(primary, "select sum(n) from shop.side")
        until(lambda: self.db.sql(node, "select sum(n) from shop.side") == mark, self.db.story)

    def rotate_log(self, primary: str) -> None:
        self.db.sql(primary, "flush local binary logs")


ENGINES: dict[str, type[Postgresql] | type[Mariadb]] = {"postgresql": Postgresql, "mariadb": Mariadb}

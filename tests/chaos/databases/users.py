"""Users as faults.  Each proves its effect, and lasts until end()."""
import random
from typing import Any, Callable

from clusterlab_lib import LabError
from database_lab import until
from mariadb_lab import WRITABLE
from proving_lab import prove

from databases.engines import FOREIGN_DUMP, Engine

NOTICE_S = 20       # the status has so long to name what a user has done


class Users:
    """A fault gets the primary and one of the replicas."""

    def __init__(self, engine: Engine, rng: random.Random) -> None:
        self.db, self.lab, self.rng = engine.db, engine.db.lab, rng
        self.clients: list[Any] = []
        self.cleanups: list[Callable[[str], object]] = []
        self.kinds: dict[str, Callable[[str, str], None]] = {}
        self.full: set[str] = set()     # the nodes without a free connection

    def refused_write(self, _: str, replica: str) -> None:
        table = "rows" if self.db.engine == "postgresql" else "shop.numbers"
        try:
            self.db.sql(replica, f"insert into {table} values (-1)")
        except LabError as error:
            prove("read only" in str(error).lower().replace("-", " "),
                  f"the write has failed otherwise: {error}")
        else:
            prove(False, f"{replica} has confirmed a write")

    def hold(self, node: str, *statements: str) -> None:
        self.clients.append(self.db.client(node, "hold", *statements))

    def await_sql(self, node: str, sql: str, answer: str) -> None:
        until(lambda: self.db.sql(node, sql) == answer,
              lambda: f"{sql} on {node}: {self.db.story()}", NOTICE_S)

    def await_forecast(self, words: str) -> None:
        until(lambda: words in self.db.forecast()["text"], self.db.story, NOTICE_S)

    def full_pool(self, node: str) -> None:
        """It comes last, because it also keeps the other faults out."""
        self.clients.append(self.db.client(node, "pool"))
        self.full.add(node)

    def end(self) -> None:
        for client in self.clients:
            client.kill()
            client.communicate()
        self.clients, self.full = [], set()

    def clean_up(self, primary: str) -> None:
        """What the users have made, they also remove."""
        while self.cleanups:
            self.cleanups.pop()(primary)


class PostgresqlUsers(Users):
    def __init__(self, engine: Engine, rng: random.Random) -> None:
        super().__init__(engine, rng)
        self.kinds = {"long_query": self.long_query, "lock": self.lock, "pause_replay": self.pause_replay,
                      "dump_loaded": self.dump_loaded, "maintenance": self.maintenance, "slot": self.slot,
                      "unlogged": self.unlogged, "refused_write": self.refused_write}

    def long_query(self, primary: str, replica: str) -> None:
        self.hold(replica, "begin isolation level repeatable read", "select from side")
        self.db.sql(primary, "truncate side")
        self.await_sql(replica, "select wait_event_type = 'Lock' or wait_event ~ 'Conflict|Pause'"
                                " from pg_stat_activity where backend_type = 'startup'", "t")

    def lock(self, primary: str, _: str) -> None:
        self.hold(primary, "begin", "lock sample")

    def pause_replay(self, _: str, replica: str) -> None:
        self.db.sql(replica, "select pg_wal_replay_pause()")
        self.await_sql(replica, "select pg_is_wal_replay_paused()", "t")
        resume = "select pg_wal_replay_resume() where pg_is_in_recovery()"
        self.cleanups.append(lambda _: self.db.sql(replica, resume))

    def dump_loaded(self, primary: str, _: str) -> None:
        """The roles of another cluster, whose user for replication has another password."""
        said = self.lab.sh(primary, """cd /; runuser -u postgres -- sh -c "pg_dumpall --roles-only |
            sed \\"/^ALTER ROLE parhelion /s/PASSWORD '.*'/PASSWORD 'another'/\\" | psql -Xe 2>&1" """)
        prove("PASSWORD 'another';\nALTER ROLE" in said, f"the dump has not changed the role: {said}")

    def maintenance(self, _: str, replica: str) -> None:
        """What a tool for backups leaves behind."""
        self.db.alter_system(replica, "primary_conninfo", "host=/nonexistent")
        self.db.sql(replica, "checkpoint")

    def slot(self, primary: str, _: str) -> None:
        self.db.sql(primary, "select pg_create_physical_replication_slot('feed', true)")
        until(lambda: self.db.values(primary).get("slots_unsafe") == "0", self.db.story, NOTICE_S)
        drop = "select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name = 'feed'"

        def clean_up(now_primary: str) -> None:
            self.db.sql(now_primary, drop)
            self.db.sql(primary, drop)
        self.cleanups.append(clean_up)

    def unlogged(self, primary: str, _: str) -> None:
        self.db.sql(primary, "create unlogged table cart as select generate_series(1, 1000) as n")
        self.await_forecast("unlogged table public.cart")
        self.cleanups.append(lambda now_primary: self.db.sql(now_primary, "drop table cart"))


class MariadbUsers(Users):
    def __init__(self, engine: Engine, rng: random.Random) -> None:
        super().__init__(engine, rng)
        self.kinds = {"read_lock": self.read_lock, "table_lock": self.table_lock,
                      "long_query": self.long_query, "dump_loaded": self.dump_loaded,
                      "maintenance": self.maintenance, "own_write": self.own_write,
                      "stop_slave": self.stop_slave, "refused_write": self.refused_write}

    def await_blocked(self, replica: str) -> None:
        self.await_sql(replica, "select count(*) > 0 from information_schema.processlist"
                                " where user = 'system user' and state like 'Waiting for%lock'", "1")

    def read_lock(self, _: str, replica: str) -> None:
        self.hold(replica, "flush tables with read lock")
        self.await_blocked(replica)

    def table_lock(self, _: str, replica: str) -> None:
        self.hold(replica, "lock tables shop.numbers read")
        self.await_blocked(replica)

    def long_query(self, primary: str, replica: str) -> None:
        self.hold(replica, "begin", "select * from shop.side")
        self.db.sql(primary, "truncate shop.side")
        self.await_blocked(replica)

    def dump_loaded(self, primary: str, _: str) -> None:
        self.lab.exec(primary, "sh", "-c", f"mariadb <{FOREIGN_DUMP}", check=True, timeout=120)

    def maintenance(self, _: str, replica: str) -> None:
        said = self.db.sql(replica, f"{WRITABLE} analyze table shop.numbers")
        prove("shop.numbers" in said and "rror" not in said, f"ANALYZE has said: {said}")

    def own_write(self, _: str, replica: str) -> None:
        """No other copy has this row, so a comparison finds it unless the cluster has dealt with it."""
        self.db.sql(replica, f"{WRITABLE} insert into shop.numbers values (-{self.rng.randrange(10**9)})")

    def stop_slave(self, _: str, replica: str) -> None:
        self.db.sql(replica, "stop slave")


USERS = {"postgresql": PostgresqlUsers, "mariadb": MariadbUsers}

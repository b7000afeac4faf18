"""Consumers of the replication slots of a database in a lab."""
import json
import subprocess
from typing import Any, Callable

from database_lab import Database, until

AS_POSTGRES = ("setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups", "env", "-C", "/",
               "PGPASSWORD=secret")
RULES = "local all all peer\nhost replication,postgres writer all scram-sha-256\n"


class Streams(Database):
    """A database whose user writer may stream from it."""

    def create_for_streams(self, *options: str) -> None:
        self.lab.exec("node1", "sh", "-c", "cat >/run/rules", input=RULES)
        self.create("--access", "/run/rules", "-s", "wal_level=logical", *options)
        self.cluster.cmd("node1", "clrg", "set", "-p", "Pingpong_interval=1", "db-rg", check=True)
        self.sql(self.settle(), "alter role writer replication; create publication feed for table rows")

    def program(self, name: str) -> str:
        """Of the version of the database, on the client."""
        place = self.lab.sh(self.member(), f"realpath /usr/lib/postgresql/{self.version or '*'}").split()[-1]
        return f"{place}/bin/{name}"

    def slots(self) -> dict[str, dict[str, Any]]:
        return {slot["name"]: slot for slot in json.loads(self.command("slots", "--json").stdout)}

    def await_slot(self, name: str, state: str, timeout: float = 60.0) -> dict[str, Any]:
        def reached() -> dict[str, Any] | None:
            slot = self.slots().get(name, {})
            return slot if slot.get("state") == state else None
        return until(reached, lambda: f"{name} is {state}: {self.slots()}\n{self.slot_story()}", timeout)

    def slot_names(self, node: str) -> list[str]:
        return self.sql(node, "select slot_name from pg_replication_slots order by 1").split()

    def slot_story(self) -> str:
        return self.story() + "".join(
            f"--- {node}\n" + self.lab.sh(node, "tail -n 12 /var/cluster/logs/db.log")
            for node in self.cluster.nodes() if self.lab.status(node).state == "up")

    def lose_log(self, sql: str, is_sent: Callable[[], bool]) -> str:
        """Runs the statements while no replica receives, and makes a replica the primary.  Returns it."""
        primary = self.settle()
        replicas = [node for node in self.cluster.nodes() if node != primary]
        for node in replicas:
            self.lab.sh(node, f"kill -STOP {self.sql(node, 'select pid from pg_stat_wal_receiver')}")
        self.sql(primary, sql)
        until(is_sent, self.slot_story)
        for node in (primary, *replicas):   # the log is in the socket of each receiver
            self.lab.crash(node)
        for node in replicas:
            self.lab.boot(node)
        self.cluster.wait_members(replicas, replicas[0])
        return self.settle(replicas)

    def consumer(self, program: str, *words: str) -> int:
        """Starts pg_receivewal or pg_recvlogical on the client, and returns its pid there."""
        return int(self.lab.spawn("client1", *AS_POSTGRES, self.program(program), "-h", self.address,
                                  "-U", "writer", "--status-interval=1", *words))


class Subscriber:
    """A server on the client that subscribes to the table rows.  It has no key, so it would keep doubles."""
    data_dir = "/var/lib/postgresql/subscriber"

    def __init__(self, db: Streams) -> None:
        self.db = db
        db.lab.exec("client1", *AS_POSTGRES, db.program("initdb"), "--no-sync", self.data_dir)
        self.pid = db.lab.spawn("client1", *AS_POSTGRES, db.program("postgres"), "-D", self.data_dir,
                                "--port=5440", "--unix_socket_directories=/tmp", "--listen_addresses=",
                                "--wal_retrieve_retry_interval=200ms", "--wal_receiver_timeout=4s",
                                "--wal_receiver_status_interval=1s", "--fsync=off")
        until(lambda: self.run("select").returncode == 0, lambda: self.run("select").stderr)
        self.sql("create table rows (n bigint)")

    def run(self, sql: str) -> "subprocess.CompletedProcess[str]":
        done: "subprocess.CompletedProcess[str]" = self.db.lab.exec(
            "client1", *AS_POSTGRES, "psql", "-XAtq", "-h", "/tmp", "-p", "5440", "-c", sql, check=False)
        return done

    def sql(self, sql: str) -> str:
        done = self.run(sql)
        assert done.returncode == 0, done.stderr
        return done.stdout.strip()

    def subscribe(self) -> None:
        self.sql(f"create subscription feed connection 'host={self.db.address} user=writer password=secret"
                 " dbname=postgres connect_timeout=2' publication feed with (failover = true)")
        until(lambda: self.sql("select srsubstate from pg_subscription_rel") == "r", self.db.slot_story)

    def rows(self) -> list[int]:
        return [int(n) for n in self.sql("select n from rows order by n").split()]

"""A replicated PostgreSQL, whose data is on the system disks, and a client that commits all the time."""
import time

from cluster_lab import Cluster
from database_lab import Database, Writer

from whole import services

RETRY_MS = 2000         # on slow disks a commit takes 5 s; a client with less patience fills the server
PAUSE_MS = 300


class Books(Database):
    """The other PostgreSQL has the usual port."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster, services.REPLICATED, services.REPLICATED_ADDRESS)

    def sql(self, node: str, sql: str) -> str:
        return str(self.lab.exec(node, "runuser", "-u", "postgres", "--", "env", "-C", "/", "psql", "-XAtq",
                                 "-h", "/run/postgresql", "-p", services.REPLICATED_PORT, "-c", sql,
                                 timeout=60).stdout)


def create(cluster: Cluster) -> None:
    Books(cluster).create("--port", str(services.REPLICATED_PORT))


class Replicated:
    def __init__(self, cluster: Cluster) -> None:
        self.db = Books(cluster)
        self.writer = Writer(cluster.lab, self.db.address, RETRY_MS, PAUSE_MS, services.REPLICATED_PORT)
        self.primary, self.timeline = "", 0     # at the end of the last recovery

    def unserved(self, since: float) -> list[str]:
        """since: of the monotonic clock."""
        commits = self.writer.commits
        return [] if commits and commits[-1].began > since else ["the replicated database takes no commit"]

    def defects(self, since: float) -> list[str]:
        if found := self.unserved(since):
            return found
        primary = self.db.settled_primary(list(services.NODES))
        if not primary:
            time.sleep(1)       # each look costs a command
            return ["the replicated database lacks a replica"]
        self.primary, self.timeline = primary, self.writer.commits[-1].timeline
        return []

    def acknowledged(self) -> list[tuple[str, float]]:
        offset = time.time() - time.monotonic()
        return [(str(commit.number), commit.ended + offset) for commit in self.writer.commits[:]]

    def stored(self) -> str:
        return self.db.sql(self.primary, "select n from rows")

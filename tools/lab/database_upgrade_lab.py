"""A database of PostgreSQL 15 in a lab, with PostgreSQL 17 beside it, to test and measure upgrades."""
from typing import Any

from database_lab import SOCKETS, Database, Writer, until

OLD, NEW = 15, 17
OLD_BIN, NEW_BIN = (f"/usr/lib/postgresql/{version}/bin" for version in (OLD, NEW))


def longest_gap(writer: Writer, since: float) -> float:
    """Seconds between two commits."""
    ends = [commit.ended for commit in list(writer.commits)]
    return max(after - before for before, after in zip(ends, ends[1:]) if after > since)


class UpgradeDatabase(Database):
    def create(self, *options: str) -> str:
        """A new database takes the newest version, so that is installed last."""
        said = super().create(*SOCKETS, *options)
        self.install(NEW)
        return said

    def upgrade(self, *words: str, check: bool = True) -> Any:
        return self.command("upgrade", *words, check=check)

    def phase(self) -> str:
        return str(self.status().get("upgrade", {}).get("phase", ""))

    def server_version(self, node: str) -> int:
        return int(self.sql(node, "show server_version_num")) // 10000

    def data_version(self, node: str, suffix: str = "") -> int:
        """0: there are no data."""
        done = self.lab.exec(node, "cat", f"{self.data_dir}{suffix}/PG_VERSION", check=False)
        return int(done.stdout or 0)

    def await_ready(self) -> str:
        """Returns the primary, when a replica could take over."""
        primary = self.settle()
        until(lambda: self.forecast()["code"] in ("safe", "loses"), self.story)
        return primary

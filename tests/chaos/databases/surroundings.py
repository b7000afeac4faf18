"""Faults of the repository and of the pooler.  Each returns whether it has shown its effect."""
import random
from typing import Callable

from database_lab import until
from pooler_lab import pooler

from databases.machines import Machines

PLACE = "/shared/backups"


class Surroundings:
    def __init__(self, machines: Machines, rng: random.Random) -> None:
        self.machines, self.db, self.rng = machines, machines.db, rng
        self.kinds: dict[str, Callable[[str], bool]] = {"repository_gone": self.repository_gone}
        if self.db.engine == "postgresql":
            self.kinds["repository_read_only"] = self.repository_read_only
        if pooler(self.db):
            self.kinds["kill_pooler"] = self.kill_pooler

    def await_failing_archive(self, primary: str) -> bool:
        for _ in range(self.rng.randint(1, 8)):
            self.machines.engine.rotate_log(primary)
        return bool(until(lambda: self.db.status()["backup"]["archive"] == "failing", self.db.story, 90))

    def repository_gone(self, primary: str) -> bool:
        self.db.lab.sh("client1", f"chmod 0 {PLACE}")
        return self.await_failing_archive(primary)

    def repository_read_only(self, primary: str) -> bool:
        self.db.lab.sh("client1", f"find {PLACE} -ignore_readdir_race -type d -exec chmod a-w {{}} +")
        return self.await_failing_archive(primary)

    def kill_pooler(self, _: str) -> bool:
        pid = self.rng.choice(("$(pidof pgbouncer)", "$(ps -o ppid= $(pidof pgbouncer))"))
        return self.machines.sh(pooler(self.db)["node"], f"pidof pgbouncer && kill -KILL {pid}")

    def mend(self) -> None:
        self.db.lab.sh("client1", f"find {PLACE} -ignore_readdir_race -type d ! -perm -u+w "
                                  "-exec chmod 750 {} +")

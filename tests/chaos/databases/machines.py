"""Faults of machines, processes and disks.  Each returns whether it has shown its effect."""
import random
import subprocess
import time
from typing import Callable

from clusterlab_lib import LabError
from database_disks import Disks
from snapshot_lab import revert, take_snapshot

from databases.engines import Engine


class Machines:
    def __init__(self, engine: Engine, disks: Disks, rng: random.Random) -> None:
        self.engine, self.db, self.lab, self.disks, self.rng = engine, engine.db, engine.db.lab, disks, rng
        # The database must recover from these by itself, while they last.
        self.failures: dict[str, Callable[[str], bool]] = {
            "crash": self.crash, "partition": self.partition, "kill_server": self.kill_server,
            "kill_keeper": lambda node: self.sh(node, "pkill -9 -f '[r]eplica_keeper'"),
            "stop_server": self.stop_server, "hung_disk": self.on_disk(disks.hang),
            "full_disk": self.on_disk(disks.fill),
        }
        self.kinds = self.failures | {"pause": self.pause, "power_cut": self.power_cut, "wipe": self.wipe,
                                      "pause_server": self.pause_server, "switch": self.switch,
                                      "cable": self.cable}
        self.snapshots: set[str] = set()

    def runs(self, node: str) -> bool:
        return bool(self.lab.status(node).state == "up")

    def sh(self, node: str, script: str) -> bool:
        """Whether all commands have succeeded."""
        try:
            return bool(self.lab.exec(node, "sh", "-ec", script, check=False, timeout=20).returncode == 0)
        except (LabError, subprocess.TimeoutExpired):
            return False        # the node has gone meanwhile

    def on_disk(self, fault: Callable[[str], bool]) -> Callable[[str], bool]:
        def strike(node: str) -> bool:
            try:
                return node not in self.disks.hung and fault(node)
            except (LabError, subprocess.TimeoutExpired):
                return False
        return strike

    def length(self) -> float:
        return float(0.02 * 200 ** self.rng.random())          # up to 4 s

    def crash(self, node: str) -> bool:
        if not self.lab.status(node).pid:
            return False
        self.lab.crash(node)
        return not self.lab.status(node).pid

    def power_cut(self, _: str) -> bool:
        return any([self.crash(node) for node in self.rng.sample(self.db.cluster.nodes(), 3)])

    def pause(self, node: str) -> bool:
        if not self.runs(node) or node in self.disks.hung:      # who waits for a disk cannot be frozen
            return False
        self.lab.freeze(node)           # it waits until the kernel confirms that
        time.sleep(self.length())
        self.lab.thaw(node)
        return True

    def kill_server(self, node: str) -> bool:
        return node not in self.disks.hung and self.sh(
            node, f"pkill -9 -x -F {self.engine.pid_file} {self.engine.process}")

    def stop_server(self, node: str) -> bool:
        """Only its first process, and for good."""
        return node not in self.disks.hung and self.sh(
            node, f"pkill -STOP -x -F {self.engine.pid_file} {self.engine.process}")

    def pause_server(self, node: str) -> bool:
        self.sh(node, f"pkill -STOP -x {self.engine.process}")
        time.sleep(self.length())
        stood_still = self.sh(node, f"pgrep -r T -x {self.engine.process}")
        self.sh(node, f"pkill -CONT -x {self.engine.process}")
        return stood_still

    def partition(self, node: str) -> bool:
        others = ",".join(n[4:] for n in self.db.cluster.nodes() if n != node)
        before = self.lab.faults().sides
        links = ("priv0", "pub0" if "LAB_PUBLIC_LINK" in self.lab.variables else "priv1")
        return bool(self.lab.partition(f"{node[4:]}|{others}", links) and self.lab.faults().sides != before)

    def cable(self, node: str) -> bool:
        return self.runs(node) and bool(self.lab.cut(node, "priv0"))

    def snapshot(self, node: str) -> bool:
        self.lab.freeze(node)
        take_snapshot(self.lab, node)
        self.lab.thaw(node)
        self.snapshots.add(node)
        return True

    def revert(self, node: str) -> bool:
        self.crash(node)
        revert(self.lab, node)
        return not self.runs(node)

    def switch(self, node: str) -> bool:
        """Returns when the group has left its node, so that the next fault may hit the switch."""
        cluster = self.db.cluster

        def places() -> list[str]:
            status = cluster.status(node)
            return [n for n in cluster.nodes() if cluster.group_state(status, "db-rg", n) == "ONLINE"]

        before = places()
        if before in ([], [node]):
            return False
        with self.lab.popen(node, "timeout", "10", "clrg", "switch", "-n", node, "db-rg",
                            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as command:
            while command.poll() is None and places() == before:
                pass
            command.kill()
            return command.wait() <= 0 and self.runs(node) and places() != before

    def wipe(self, node: str) -> bool:
        """The keeper restarts the server at once, and that may write while rm runs."""
        data = self.db.data_dir
        return self.sh(node, f"""touch {data}/before-the-wipe
            pkill -9 -x {self.engine.process}
            rm -rf {data}/* || rm -rf {data}/* || rm -rf {data}/*
            test ! -e {data}/before-the-wipe""")

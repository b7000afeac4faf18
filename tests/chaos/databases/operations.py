"""Operations of an administrator, whose terminal may close, and whose runner may be killed."""
import datetime
import random
import time
from typing import Callable

from database_lab import Commit, until
from operation_lab import Terminal, await_end, control, operation
from proving_lab import prove

from databases.machines import Machines

SPARE_TIMELINES = 20    # that a restore skips


class Operations:
    KINDS = ("restart", "recopy", "remove-node", "restore")

    def __init__(self, machines: Machines, rng: random.Random) -> None:
        self.machines, self.db, self.rng = machines, machines.db, rng
        self.faults: dict[str, Callable[[str], bool]] = {
            "close_terminal": self.close_terminal, "kill_runner": self.kill_runner, "cancel": self.cancel}
        self.taken_back: list[tuple[float, int]] = []       # from this moment on, and below this timeline

    def choose_moment(self) -> str:
        """The target time of a restore: a whole second, because the binary log has no fractions."""
        time.sleep(2 - time.time() % 1)
        wall = time.time()
        timeline = max(int(one["values"]["timeline"]) for one in self.db.status()["instances"])
        self.loss = time.monotonic() - (time.time() - int(wall)) - 0.01, timeline + SPARE_TIMELINES
        return datetime.datetime.fromtimestamp(int(wall), datetime.timezone.utc).isoformat()

    def begin(self, kind: str, node: str) -> None:
        def has_begun() -> bool:
            has_ended = self.terminal.process.poll() is not None
            is_new = operation(self.db).get("id", last) != last
            if has_ended and not is_new:
                prove(False, f"{kind} has exited with {self.terminal.wait()}: {self.terminal.said}")
            return bool(is_new)

        words = [] if kind == "restart" else ["-n", node]
        words += ["-y", "--to", self.choose_moment()] if kind == "restore" else []
        last, self.kind = operation(self.db).get("id"), kind
        self.terminal = Terminal(self.db, self.rng.choice(self.db.cluster.nodes()), kind, *words)
        until(has_begun, self.db.story)

    def let_it_run(self) -> None:
        """For a random number of steps."""
        steps: set[str] = set()
        wanted = self.rng.randint(1, {"restore": 7, "restart": 4}.get(self.kind, 2))

        def has_come_so_far() -> bool:
            now = operation(self.db)
            steps.add(now.get("step", ""))
            return len(steps) >= wanted or "ended" in now

        until(has_come_so_far, self.db.story, 240)

    def close_terminal(self, _: str) -> bool:
        terminal = self.terminal
        return (terminal.process.poll() is None and
                self.machines.sh(terminal.node, f"kill -HUP {terminal.pid}") and terminal.wait() != 0)

    def kill_runner(self, _: str) -> bool:
        return any(self.machines.sh(node, "pkill -9 -x operationd") for node in self.db.cluster.nodes())

    def cancel(self, node: str) -> bool:
        self.machines.sh(node, "cluster operation cancel --deadline 1 db")
        return self.machines.runs(node) and "cancelled_by" in operation(self.db)

    def await_end(self, had_fault: bool) -> str:
        """A closed terminal and a killed runner are no reason to go back."""
        state = await_end(self.db)
        told = control(self.db, "wait")
        self.terminal.wait()
        prove(state == "done" or (had_fault and state == "undone"),
              f"{self.kind} has ended as {state}:\n{told.stdout}{told.stderr}")
        if self.kind == "restore" and state == "done":
            self.taken_back.append(self.loss)
            for node in self.db.cluster.nodes():
                self.db.lab.sh(node, f"rm -rf {self.db.data_dir}.before-restore-*")
        return state

    def must_be_kept(self, commit: Commit) -> bool:
        return not any(commit.ended >= moment and commit.timeline < end for moment, end in self.taken_back)

    def must_be_gone(self, commit: Commit) -> bool:
        return any(commit.began > moment + 0.05 and commit.timeline < end for moment, end in self.taken_back)

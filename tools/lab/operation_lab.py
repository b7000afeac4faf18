"""The operations of a database in a lab: their records, their runner, and commands that watch them."""
import json
import subprocess
from typing import Any

from database_lab import Database, until


def operation(db: Database) -> dict[str, Any]:
    """Its last one; empty if there is none."""
    done = db.cluster.cmd(db.member(), "cluster", "operation", "list", "--json")
    found = json.loads(done.stdout)["operations"] if done.returncode == 0 else []
    return next((dict(one) for one in found if one["database"] == db.name), {})


def await_step(db: Database, step: str) -> None:
    until(lambda: (one := operation(db)).get("step") == step and "ended" not in one, db.story, 120)


def await_end(db: Database) -> str:
    """Returns its state.  Unlike a command, this does not count as having told the user."""
    return str(until(lambda: "ended" in (one := operation(db)) and one["state"], db.story, 240))


def control(db: Database, *words: str) -> Any:
    return db.cluster.cmd(db.member(), "cluster", "operation", *words, db.name, timeout=300)


def signal_runner(db: Database, name: str) -> None:
    node = db.cluster.president(db.member())
    runners = db.lab.sh(node, f"pgrep -f '^[^ ]*/operationd {db.name} '").split()
    assert len(runners) == 1
    db.lab.exec(node, "kill", f"-{name}", runners[0])


class Terminal:
    """cluster database WORDS, in the background."""

    def __init__(self, db: Database, node: str, *words: str) -> None:
        self.lab, self.node, self.said = db.lab, node, ""
        script = 'echo $$; exec env --default-signal cluster database "$@"'     # also under nohup
        self.process = db.lab.popen(node, "sh", "-c", script, "-", *words,
                                    db.name, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.pid = self.process.stdout.readline().strip()

    def read_until(self, text: str) -> "Terminal":
        while text not in self.said:
            line = self.process.stdout.readline()
            assert line, f"the command has not printed {text!r}:\n{self.said}"
            self.said += line
        return self

    def wait(self) -> int:
        self.said += self.process.stdout.read()
        return int(self.process.wait())

    def close(self) -> None:
        self.lab.exec(self.node, "kill", "-HUP", self.pid)
        assert self.wait(), self.said

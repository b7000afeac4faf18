"""Clients of the pooler of a database in a lab.  None of them connects a second time."""
import subprocess
from typing import Any

from database_lab import HOST_BIN, Database, until

PORT = 6432
ENVIRONMENT = ("env", "PGPASSWORD=secret", "PGUSER=writer", "PGDATABASE=postgres", "PGCONNECT_TIMEOUT=10",
               f"PGPORT={PORT}")
CONSOLE = ("runuser -u postgres -- psql -XAt -U pgbouncer -h /run/cluster/replicas/db-pooler/console "
           f"-p {PORT}")


def pooler(db: Database) -> dict[str, Any]:
    return dict(db.status().get("pooler", {}))


def await_serving(db: Database) -> str:
    """Returns the node of the pooler, when it serves for the present primary."""
    def node() -> str | None:
        status = db.status()
        now = status.get("pooler", {})
        return str(now["node"]) if now.get("state") == "serving" and \
            f"to {status['primary']}" in now["message"] else None
    return until(node, db.story)


def pgbouncer_version(db: Database) -> tuple[int, ...]:
    return tuple(map(int, db.lab.sh(db.member(), "pgbouncer --version").split()[1].split(".")))


def logs_in(db: Database, host: str, port: int, user: str, database: str = "postgres",
            password: str = "secret", ssl: str = "prefer") -> bool:
    return not db.lab.exec("client1", "env", f"PGPASSWORD={password}", f"PGSSLMODE={ssl}",
                           "PGCONNECT_TIMEOUT=5", "psql", "-XAtw", "-h", host, "-p", str(port), "-U", user,
                           "-d", database, "-c", "select 1", check=False).returncode


def await_login(db: Database) -> None:
    until(lambda: logs_in(db, pooler(db)["host"], PORT, "writer"), db.story)


class Session:
    """One connection, which psql must not open again."""

    def __init__(self, db: Database, host: str = "", port: int = PORT) -> None:
        self.process = db.lab.popen("client1", *ENVIRONMENT, "psql", "-XAtq", "-p", str(port),
                                    "-h", host or pooler(db)["host"],
                                    stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                    text=True)

    def send(self, sql: str) -> None:
        """The statements must print one line."""
        self.process.stdin.write(f"{sql};\n")
        self.process.stdin.flush()

    def answer(self) -> str:
        return str(self.process.stdout.readline()).strip()

    def ask(self, sql: str) -> str:
        self.send(sql)
        return self.answer()

    def primary(self) -> str:
        """The node that runs its next transaction."""
        return self.ask("select 'node' || split_part(host(inet_server_addr()), '.', 4)")

    def __enter__(self) -> "Session":
        return self

    def __exit__(self, *error: object) -> None:
        self.process.terminate()
        self.process.communicate()


class Pgbench:
    """Runs from its first transactions until stop().  After an error of a client it exits with 2."""

    def __init__(self, db: Database, name: str, *options: str) -> None:
        self.lab, self.dir = db.lab, f"/tmp/pgbench-{name}"
        self.process = db.lab.popen(
            "client1", *ENVIRONMENT, "sh", "-c", 'mkdir $0 && cd $0 && echo $$ >pid && exec "$@"', self.dir,
            f"{HOST_BIN}/pgbench", "-h", pooler(db)["host"], "-n", "-T", "3000", "-lP1", *options,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        self.said = ""
        while "progress: " not in self.said and (line := self.process.stdout.readline()):
            self.said += line

    @staticmethod
    def prepare(db: Database) -> None:
        db.lab.exec("client1", *ENVIRONMENT, f"{HOST_BIN}/pgbench", "-h", pooler(db)["host"], "-iq",
                    check=True)

    def stop(self) -> tuple[int, str]:
        """Its exit code and output.  SIGALRM is how it learns that its time is over."""
        self.lab.sh("client1", f"kill -ALRM $(cat {self.dir}/pid) || true")
        self.said += self.process.stdout.read()
        return self.process.wait(), self.said

    def transactions(self) -> list[tuple[float, float]]:
        """After stop(): when each has ended, by time.time(), and its seconds without the lag of -R."""
        rows = [line.split() for line in self.lab.sh("client1", f"cat {self.dir}/pgbench_log*").splitlines()]
        return sorted((int(row[4]) + int(row[5]) / 1e6, (int(row[2]) - int(row[6])) / 1e6)
                      for row in rows)

"""A replicated PostgreSQL in a lab, and clients that commit all the time."""
import glob
import json
import os
import subprocess
import threading
from typing import Any, Callable, NamedTuple, TypeVar

import database_images
from cluster_lab import Cluster
from clusterlab_lib import Lab, LabError
from polling import poll

T = TypeVar("T")
WRITER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "database_writer.py")
CLIENTS = os.path.join(os.path.dirname(WRITER), "database_clients.py")
# The PostgreSQL of this Debian; 0: there is none.
HOST_VERSION = max((int(path.split("/")[4]) for path in glob.glob("/usr/lib/postgresql/*/bin")), default=0)
HOST_BIN = f"/usr/lib/postgresql/{HOST_VERSION}/bin"
NO_DEBIAN_SERVER = 'for f in /etc/postgresql/*/*/start.conf; do [ ! -e "$f" ] || echo disabled >"$f"; done'
SCHEMA = ("create role writer login password 'secret'; create table rows (n bigint primary key);"
          "grant all on rows to writer; grant create on schema public to writer")
SMALL = ("-s", "shared_buffers=32MB", "-s", "wal_keep_size=128MB")
SOCKETS = ("-s", "unix_socket_directories=/run/postgresql")


def conda_tree(package: str) -> str:
    """A directory with that package of conda-forge.  The machines of a lab see it, too."""
    script = os.path.join(os.path.dirname(WRITER), "conda-tree")
    return subprocess.run([script, package], check=True, stdout=subprocess.PIPE, text=True).stdout.strip()


def until(what: Callable[[], T | None], why: Callable[[], str], timeout: float = 60.0,
          news: Callable[[], object] = lambda: None) -> T:
    if result := poll(what, timeout, news):
        return result
    raise LabError(f"not within {timeout:.0f} s: {why()}")


def client_sql(lab: Lab, host: str, sql: str, port: int = 5432) -> str:
    """Of several hosts it takes the primary."""
    done = lab.exec("client1", "env", "PGPASSWORD=secret", "PGCONNECT_TIMEOUT=5", f"PGPORT={port}",
                    f"PGTARGETSESSIONATTRS={'read-write' if ',' in host else 'any'}",
                    "psql", "-XAtq", "-h", host, "-U", "writer", "postgres", "-c", sql, check=True)
    return str(done.stdout).strip()


class Commit(NamedTuple):
    number: int
    timeline: int
    began: float
    ended: float
    seen: int


class Writer:
    """Runs database_writer.py on the client of the lab."""
    count = 0

    def __init__(self, lab: Lab, host: str, retry_ms: int = 10, pause_ms: int = 2,
                 port: int = 5432) -> None:
        Writer.count += 1
        self.commits: list[Commit] = []
        with open(WRITER, encoding="utf-8") as program:
            self.process = lab.popen("client1", "env", f"PGPORT={port}", "/usr/bin/python3", "-c",
                                     program.read(), host, str(Writer.count * 10**9), str(retry_ms),
                                     str(pause_ms), stdout=subprocess.PIPE, text=True)
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self) -> None:
        for words in (line.split() for line in self.process.stdout if line.endswith("\n")):
            self.commits.append(Commit(int(words[0]), int(words[1]), float(words[2]), float(words[3]),
                                       int(words[4])))

    def commit_after(self, moment: float, timeline: int = 0, timeout: float = 60.0) -> Commit:
        """The first one that began after the moment, on a later timeline than the given one."""
        def first() -> Commit | None:
            found = None
            for commit in reversed(self.commits):
                if commit.ended <= moment:
                    break
                found = commit if commit.began > moment and commit.timeline > timeline else found
            return found
        return until(first, lambda: "a commit", timeout)

    def gap_before(self, commit: Commit) -> float:
        """Seconds since the last commit of an earlier timeline."""
        return commit.ended - max(c.ended for c in self.commits if c.timeline < commit.timeline)

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait()
        self.reader.join()


class Database:
    engine = "postgresql"

    def __init__(self, cluster: Cluster, name: str = "db", address: str | None = "app1",
                 version: int = 0) -> None:
        """With address None, and in a lab with sites, the database has no floating address.
        version: of PostgreSQL; 0: that of the host."""
        self.version = version
        self.cluster, self.lab, self.name, self.floating = cluster, cluster.lab, name, address
        self.data_dir = f"/var/lib/postgresql/cluster/{name}"

    def address_options(self) -> list[str]:
        return ["--address", self.floating] if self.floating and not self.lab.sites() else []

    @property
    def address(self) -> str:
        """For writers: a host name, or all nodes with commas between them."""
        return ",".join(self.address_options()[1:] or self.cluster.nodes())

    def install(self, version: int) -> None:
        """Puts that PostgreSQL where Debian would.  If it is that of conda-forge, it needs SOCKETS."""
        place = f"/usr/lib/postgresql/{version}"
        if not os.path.exists(place):
            tree = conda_tree(f"postgresql={version}")
            for node in self.cluster.nodes():
                self.lab.sh(node, f"ln -sfn {tree} {place}")

    def create(self, *options: str) -> str:
        for node in self.cluster.nodes():
            self.lab.sh(node, NO_DEBIAN_SERVER)
        if self.version:
            self.install(self.version)
            options = (*SOCKETS, *options)
        clients = ["-p", "Clients=10.88.0.0/24,fd88::/64"] if self.lab.sites() else []
        initdb = f"/usr/lib/postgresql/{self.version or HOST_VERSION}/bin/initdb"
        with database_images.instead_of(initdb, self.cluster, []):
            done = self.command("create", *self.address_options(), *clients, *SMALL, *options)
        self.sql(self.settle(), SCHEMA)
        return str(done.stdout)

    def member(self) -> str:
        return next((n for n in self.cluster.nodes() if self.lab.status(n).state == "up"),
                    self.cluster.nodes()[0])

    def command(self, *words: str, check: bool = True) -> Any:
        return self.cluster.cmd(self.member(), "cluster", "database", *words, self.name, check=check,
                                timeout=300)

    def sql(self, node: str, sql: str) -> str:
        return str(self.lab.exec(node, "runuser", "-u", "postgres", "--", "env", "-C", "/", "psql", "-XAtq",
                                 "-h", "/run/postgresql", "-v", "ON_ERROR_STOP=1", "-c", sql,
                                 check=True).stdout).strip()

    def alter_system(self, node: str, name: str, value: str | None = None) -> None:
        """Edits postgresql.auto.conf, as a tool for backups does.  Without a value the line goes."""
        line = f"{name} = '{value}'\n" if value is not None else ""
        self.lab.sh(node, f"cd {self.data_dir}; {{ grep -v '^{name} ' postgresql.auto.conf; cat; }}"
                          " >/run/auto; cat /run/auto >postgresql.auto.conf", input=line)
        self.sql(node, "select pg_reload_conf()")

    def status(self) -> dict[str, Any]:
        done = self.command("status", "--json", check=False)
        return dict(json.loads(done.stdout)[0]) if done.returncode == 0 else {}

    def forecast(self) -> dict[str, str]:
        return dict(self.status().get("forecast", {"code": "", "text": ""}))

    def client(self, node: str, *words: str) -> Any:
        """Runs database_clients.py, and returns its process when it is in the way."""
        with open(CLIENTS, encoding="utf-8") as program:
            process = self.lab.popen(node, "/usr/bin/python3", "-c", program.read(), self.engine, *words,
                                     stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        said = process.stdout.readline()
        if said not in ("holds\n", "full\n"):
            if not said.startswith("Traceback"):
                process.kill()
            raise LabError(f"{' '.join(words)} on {node}: {said}{process.communicate()[0]}")
        return process

    def values(self, node: str) -> dict[str, str]:
        instances = self.status().get("instances", [])
        return next((dict(i.get("values", {})) for i in instances if i["node"] == node), {})

    def story(self) -> str:
        return str(self.command("status", check=False).stdout +
                   self.cluster.cmd(self.member(), "clrg", "explain", f"{self.name}-rg").stdout)

    def settled_primary(self, nodes: list[str]) -> str | None:
        status = self.status()
        election, primary = status.get("election", {}), status.get("primary")
        values = {i["node"]: i.get("values", {}) for i in status.get("instances", [])}
        if primary not in nodes or election.get("primary") != primary:
            return None
        roles = all(values[n].get("role") == ("primary" if n == primary else "replica") and
                    values[n].get("term") == str(election["term"]) for n in nodes)
        members = set(election["record"]["members"])
        return primary if roles and members == self.waited_for(primary, nodes) else None

    def waited_for(self, primary: str, nodes: list[str]) -> set[str]:
        """A commit that waits for one replica must not take one of its own site."""
        others, sites = set(nodes) - {primary}, self.lab.sites()
        if not sites or (self.engine == "postgresql" and len(self.cluster.nodes()) >= 5):
            return others
        return {node for node in others if sites[node] != sites[primary]} or others

    def settle(self, nodes: list[str] | None = None, timeout: float = 90.0) -> str:
        """Waits until one of the nodes is the primary, and its record is complete.  Returns it."""
        return until(lambda: self.settled_primary(nodes or self.cluster.nodes()), self.story, timeout,
                     self.cluster.news(self.member()))

    def lost(self, *writers: Writer) -> set[int]:
        """The acknowledged rows that the database does not have."""
        acknowledged = {commit.number for writer in writers for commit in list(writer.commits)}
        return acknowledged - set(map(int, client_sql(self.lab, self.address, "select n from rows").split()))

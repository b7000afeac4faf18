"""What replicas.py compares with: Patroni with etcd, and streaming replication without any manager."""
import glob
import json

from clusterlab_lib import Lab
from database_lab import SCHEMA, Database, until

BIN = max(glob.glob("/usr/lib/postgresql/*/bin"))
AS_POSTGRES = ("runuser", "-u", "postgres", "--", "env", "-C", "/")
SETTINGS = {"shared_buffers": "32MB", "wal_keep_size": "128MB", "wal_log_hints": "on"}
SHORTEST_TIMERS = {"ttl": 20, "loop_wait": 1, "retry_timeout": 3}


class Patroni:
    def __init__(self, lab: Lab, nodes: list[str] | None = None,
                 timers: dict[str, int] = SHORTEST_TIMERS) -> None:
        self.timers = timers
        self.lab, self.nodes = lab, nodes or [name for name in lab.names() if name.startswith("node")]
        for node in self.nodes:
            lab.exec(node, "sh", "-c", "cat >/etc/patroni.yml", input=json.dumps(self.configuration(node)))
            self.start(node)
        lab.exec(self.settle(), *AS_POSTGRES, "psql", "-c", SCHEMA)

    def configuration(self, node: str) -> dict[str, object]:
        dcs = {**self.timers, "synchronous_mode": True,
               "postgresql": {"use_pg_rewind": True, "parameters": SETTINGS}}
        return {
            "scope": "bench", "name": node,
            "restapi": {"listen": "0.0.0.0:8008", "connect_address": f"{node}:8008"},
            "etcd3": {"hosts": [f"{other}:2379" for other in self.nodes]},
            "bootstrap": {"dcs": dcs, "initdb": ["data-checksums"]},
            "watchdog": {"mode": "off"},
            "postgresql": {
                "listen": "0.0.0.0:5432", "connect_address": f"{node}:5432", "bin_dir": BIN,
                "data_dir": "/var/lib/postgresql/patroni",
                "pg_hba": ["local all all trust", "host all,replication all all scram-sha-256"],
                "authentication": {"superuser": {"username": "postgres", "password": "secret"},
                                   "replication": {"username": "replicator", "password": "secret"}},
            },
        }

    def start(self, node: str) -> None:
        peers = ",".join(f"{other}=http://{other}:2380" for other in self.nodes)
        self.lab.sh(node, "install -d -o postgres /run/postgresql")
        self.lab.spawn(node, "etcd", f"--name={node}", "--data-dir=/var/lib/etcd/bench",
                       "--listen-peer-urls=http://0.0.0.0:2380", "--listen-client-urls=http://0.0.0.0:2379",
                       f"--initial-advertise-peer-urls=http://{node}:2380", f"--initial-cluster={peers}",
                       f"--advertise-client-urls=http://{node}:2379")
        self.lab.spawn(node, *AS_POSTGRES, "/usr/bin/patroni", "/etc/patroni.yml")

    def ask(self, path: str, *options: str) -> str:
        return str(self.lab.exec("client1", "curl", "-sm30", *options, f"http://node1:8008/{path}",
                                 check=False).stdout)

    def roles(self) -> dict[str, str]:
        members = json.loads(self.ask("cluster") or "{}").get("members", [])
        timelines = {member.get("timeline") for member in members}
        return {member["role"]: member["name"] for member in members
                if member["state"] in ("running", "streaming") and len(timelines) == 1}

    def settle(self, timeout: float = 180) -> str:
        def leader() -> str | None:
            roles = self.roles()
            return roles["leader"] if set(roles) == {"leader", "sync_standby", "replica"} else None
        return until(leader, lambda: self.ask("cluster"), timeout)

    def be_strict(self) -> None:
        answer = self.ask("config", "-XPATCH", "-d", json.dumps({"synchronous_mode_strict": True}))
        assert json.loads(answer)["synchronous_mode_strict"]

    def switch(self) -> None:
        roles = self.roles()
        wish = {"leader": roles["leader"], "candidate": roles["sync_standby"]}
        self.ask("switchover", "-d", json.dumps(wish))


class ByHand:
    """A second database on the same nodes, with the same settings, of which the cluster knows nothing."""
    port = 5433
    data = "/var/lib/postgresql/by-hand"

    def __init__(self, db: Database, primary: str) -> None:
        settings = SETTINGS | {"port": self.port, "listen_addresses": "*",
                               "synchronous_standby_names": "ANY 1 (*)"}
        lines = "".join(f"{name} = '{value}'\n" for name, value in settings.items())
        start = f"{BIN}/pg_ctl -s -D {self.data} -l {self.data}/log start"
        db.lab.exec(primary, *AS_POSTGRES, "sh", "-ec",
                    f"{BIN}/initdb -k {self.data}; cat >>{self.data}/postgresql.conf;"
                    f"echo 'host all,replication all samenet trust' >>{self.data}/pg_hba.conf; {start}",
                    input=lines)
        for node in set(db.cluster.nodes()) - {primary}:
            db.lab.exec(node, *AS_POSTGRES, "sh", "-ec",
                        f"pg_basebackup -R -c fast -h {primary}-priv0 -p {self.port} -D {self.data}; {start}")
        db.lab.exec(primary, *AS_POSTGRES, "psql", "-p", str(self.port), "-c", SCHEMA)

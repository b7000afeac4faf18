"""Parhelion and its peers as installed, each with one service on three machines."""
import abc
import json
import time

import peers
import replicas_peers
from cluster_lab import Cluster
from clusterlab_lib import LabError
from database_lab import Database, until
from mariadb_lab import ADD_USER, SCHEMA, MariaDatabase
from proving_lab import ProvingLab

from .services import NGINX_CONF, OCF_ADDRESS, OCF_NGINX, URL, Service

NODES = ["node1", "node2", "node3"]
SETTLE_S, REPLICA_S = 400, 90
# The default threshold, so that a failed start moves the group.
CIB = peers.CIB.replace('<nvpair id="d2" name="migration-threshold" value="0"/>', "")

# For a program without an agent of its own.  Its start waits for an answer, as Pacemaker expects.
AGENT = f"""#!/bin/sh
alive() {{ pgrep -x nginx >/dev/null; }}
answers() {{ curl -sfm 10 -o /dev/null {URL}; }}
case $1 in
meta-data) echo '<resource-agent name="web"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
start)   alive || sh -c '%s'; answers || exit 1 ;;
stop)    pkill -x nginx; timeout 5 pidwait -x nginx; while pkill -KILL -x nginx; do sleep 0.01; done ;;
monitor) alive || exit 7; answers || exit 1 ;;
*)       exit 3 ;;
esac
"""
# The sample of Patroni.
HAPROXY = """defaults
    mode tcp
    retries 2
    timeout client 30m
    timeout connect 4s
    timeout server 30m
    timeout check 5s
listen postgresql
    bind 127.0.0.1:5432
    option httpchk
    http-check expect status 200
    default-server inter 3s fall 3 rise 2 on-marked-down shutdown-sessions
""" + "".join(f"    server {node} ipv4@{node}:5432 maxconn 100 check port 8008\n" for node in NODES)


class System(abc.ABC):
    programs: tuple[str, ...] = ()      # that it needs on this host
    host = peers.ADDRESS

    def __init__(self, lab: ProvingLab, service: Service, stage: str) -> None:
        self.lab, self.service, self.stage = lab, service, stage

    @abc.abstractmethod
    def install(self) -> None:
        """Makes the lab, and starts the service."""

    @abc.abstractmethod
    def stop(self, node: str) -> None:
        """What systemd would do before a reboot."""

    def start(self, node: str) -> None:
        """What systemd would do after it."""

    def tidy(self) -> None:
        """What an administrator would do between two events."""

    def settle(self) -> str:
        """Waits until all nodes could take over.  Returns the one that serves."""
        return str(until(lambda: (node := peers.serving(self.lab)) in NODES and node,
                         lambda: "an answer", SETTLE_S))

    def write_nginx_files(self) -> None:
        for node in NODES:
            self.lab.sh(node, "cat >/etc/nginx-web-rg.conf", input=NGINX_CONF % node)

    def install_on_bare_machines(self) -> None:
        self.lab.up(nodes=len(NODES), boot_hook="")
        self.write_nginx_files()
        for node in NODES:
            self.start(node)

    def end_process(self, node: str, name: str) -> None:
        self.lab.sh(node, f"pid=$(pgrep -ox {name}); kill $pid; tail -s 0.1 --pid=$pid -f /dev/null")


class Parhelion(System):
    def install(self) -> None:
        self.cluster = Cluster(self.lab, self.stage)
        self.cluster.poll_max_s = 0.5
        self.cluster.up()
        self.write_nginx_files()
        self.database: Database | None = None
        if self.service.protocol == "sql":
            self.database = Database(self.cluster)
            self.database.create()
        elif self.service.protocol == "mariadb":
            self.database = MariaDatabase(self.cluster)
            for node in NODES:
                self.lab.sh(node, ADD_USER)
            self.database.create()
            self.database.sql(self.database.settle(), SCHEMA)
        elif self.service.is_imported:
            nodes = "".join(f'<node id="{node[-1]}" uname="{node}"/>' for node in NODES)
            cib = CIB.replace("<nodes/>", f"<nodes>{nodes}</nodes>") % (OCF_ADDRESS + OCF_NGINX)
            self.lab.sh("node1", "cat >/run/cib.xml; cluster import --from-pacemaker /run/cib.xml && "
                        "clrg online -M +", input=f"<cib>{cib}</cib>")
        else:
            self.lab.exec("node1", "cluster", "service", "add", "web", "--address", self.host, "--port", "80",
                          "--run", self.service.command, "--probe", URL,
                          *["--hot-standby"] * self.service.has_standby)

    def stop(self, node: str) -> None:
        self.end_process(node, "clusterd")

    def has_well_standbys(self) -> bool:
        group = next(group for group in self.cluster.status()["groups"] if group["name"] == "web-rg")
        return all(on["status"] == "OK" for on in group["resources"][0]["nodes"])

    def settle(self) -> str:
        for node in NODES:
            self.cluster.wait_members(node=node, timeout=SETTLE_S)
        if self.service.has_standby:
            until(self.has_well_standbys, lambda: "standbys that are well", SETTLE_S)
        return str(self.database.settle(timeout=SETTLE_S)) if self.database else super().settle()


class Pacemaker(System):
    programs = ("pacemakerd", "crm_resource")

    def install(self) -> None:
        self.peer = peers.Pacemaker(self.lab, "  token: 3000", AGENT % self.service.command)
        self.install_on_bare_machines()
        own = peers.primitive("bench", "web", {}, 10)
        self.peer.begin(OCF_ADDRESS + (OCF_NGINX if self.service.is_imported else own), CIB)

    def start(self, node: str) -> None:
        self.peer.boot(node)

    def stop(self, node: str) -> None:
        self.end_process(node, "pacemakerd")
        self.end_process(node, "corosync")

    def tidy(self) -> None:
        self.lab.exec("node1", "timeout", "20", "crm_resource", "--cleanup", check=False)

    def settle(self) -> str:
        self.peer.ready()
        return super().settle()


class Keepalived(System):
    programs = ("keepalived",)

    def install(self) -> None:
        self.install_on_bare_machines()

    def start(self, node: str) -> None:
        text = peers.KEEPALIVED.replace("/usr/bin/pgrep -x nginx", f"/usr/bin/curl -sf {URL}")
        self.lab.sh(node, f"({self.service.command}); cat >/run/keepalived.conf",
                    input=text % (100 + NODES.index(node), 1, self.host))
        peers.Keepalived(self.lab, "1").start(node)

    def stop(self, node: str) -> None:
        self.end_process(node, "keepalived")

    def tidy(self) -> None:
        for node in NODES:
            self.lab.sh(node, f"pgrep -x nginx || ({self.service.command})")

    def settle(self) -> str:
        time.sleep(4)       # a backup first waits for three advertisements
        return super().settle()


class Patroni(System):
    programs = ("patroni", "etcd", "haproxy")
    host = "127.0.0.1"

    def install(self) -> None:
        self.lab.up(nodes=len(NODES), boot_hook="")
        self.peer = replicas_peers.Patroni(self.lab, timers={})
        self.lab.sh("client1", "cat >/run/haproxy.cfg", input=HAPROXY)
        self.lab.spawn("client1", "haproxy", "-db", "-f", "/run/haproxy.cfg")
        self.peer.settle()
        time.sleep(10)      # it takes all servers for primaries until it has checked them

    def start(self, node: str) -> None:
        self.peer.start(node)

    def stop(self, node: str) -> None:
        self.end_process(node, "patroni")
        self.end_process(node, "etcd")

    def settle(self) -> str:
        """An administrator would copy a replica anew that does not come back."""
        try:
            return str(self.peer.settle(REPLICA_S))
        except LabError:
            for member in json.loads(self.peer.ask("cluster"))["members"]:
                if member["role"] == "replica" and member.get("lag") == "unknown":
                    print(f"  {member['name']} is {member['state']}; it gets a new copy", flush=True)
                    self.lab.exec("client1", "curl", "-sfd", '{"force": true}',
                                  f"http://{member['name']}:8008/reinitialize")
            return str(self.peer.settle())


SYSTEMS: dict[str, type[System]] = {"parhelion": Parhelion, "pacemaker": Pacemaker, "keepalived": Keepalived,
                                    "patroni": Patroni}

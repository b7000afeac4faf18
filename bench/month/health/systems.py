"""Runs web.py under Parhelion, under its peers, and alone.  Each case gets the service anew."""
import abc

import peers
from cluster_lab import Cluster
from proving_lab import ProvingLab

from ..services import OCF_ADDRESS
from ..systems import CIB, NODES
from .cases import Case
from .programs import Program

PROBE_URL = "http://127.0.0.1/health"
PROBE = f"curl -sfm 10 -o /dev/null {PROBE_URL}"
LISTENS = "ss -Hltn sport = :80 | grep -q ."
BACKEND_ADDRESS = "10.88.0.202"     # of a declared backend

# As in the month, a start fails if the first probe fails.
AGENT = f"""#!/bin/sh
pid=$(cat /run/web.pid 2>/dev/null)
alive() {{ kill -0 "$pid" 2>/dev/null; }}
case $1 in
meta-data) echo '<resource-agent name="web"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
start)   alive || {{ setsid %s >/dev/null 2>&1 & echo $! >/run/web.pid; }}
         until {LISTENS}; do sleep 0.2; done; /opt/check || exit 1 ;;
stop)    while alive; do kill "$pid"; sleep 0.05; done; rm -f /run/web.pid ;;
monitor) alive || exit 7; /opt/check || exit 1 ;;
*)       exit 3 ;;
esac
"""
KEEPALIVED = (peers.KEEPALIVED.replace("/usr/bin/pgrep -x nginx", "/opt/check")
              .replace("interval 1", "interval 2").replace("fall 1", "fall 2"))


class System(abc.ABC):
    programs: tuple[str, ...] = ()      # that it needs on this host

    def __init__(self, lab: ProvingLab, stage: str) -> None:
        self.lab, self.stage = lab, stage
        self.web, self.backend = Program(lab, "web"), Program(lab, "backend")

    def install(self) -> None:
        """Makes the lab."""
        self.lab.up(nodes=len(NODES), boot_hook="")

    @abc.abstractmethod
    def add(self, case: Case) -> None:
        """Starts the service."""

    def remove(self, case: Case) -> None:
        """Lets the system forget the service and its failures.  Processes may remain."""

    @property
    def command(self) -> str:
        return f"{self.web.path} {self.lab.address('client1')}"

    def write_check(self, case: Case) -> None:
        script = f"#!/bin/sh\n{PROBE if case.has_probe else LISTENS}\n"
        for node in NODES:
            self.lab.sh(node, "cat >/opt/check; chmod 755 /opt/check", input=script)


class Alone(System):
    def install(self) -> None:
        """Probes come as under a cluster, but nothing acts on them."""
        super().install()
        self.lab.exec("node1", "ip", "address", "add", f"{peers.ADDRESS}/24", "dev", "eth0")
        self.lab.spawn("node1", "sh", "-c", f"while sleep 10; do {PROBE}; done")

    def add(self, case: Case) -> None:
        self.lab.spawn("node1", *self.command.split())


class Parhelion(System):
    options: tuple[str, ...] = ()

    def install(self) -> None:
        """No machine fails here, so long timers change no figure.  They let a busy host run this."""
        cluster = Cluster(self.lab, self.stage)
        cluster.poll_max_s = 0.5
        cluster.up(takeover_ms=2000, heartbeat_ms=30000)

    def service(self, *words: str) -> None:
        self.lab.exec("node1", "cluster", "service", *words)

    def add(self, case: Case) -> None:
        command, options = self.command, ["--probe", PROBE_URL] if case.has_probe else []
        if case.is_declared:
            self.service("add", "backend", "--address", BACKEND_ADDRESS, "--port", "7000",
                         "--run", self.backend.path)
            command, options = f"{self.web.path} {BACKEND_ADDRESS}", [*options, "--needs", "backend"]
        self.service("add", "web", "--address", peers.ADDRESS, "--port", "80", "--run", command, *options,
                     *self.options)

    def remove(self, case: Case) -> None:
        self.service("remove", "web")
        if case.is_declared:
            self.service("remove", "backend")


class HotStandby(Parhelion):
    options = ("--hot-standby",)


class Pacemaker(System):
    programs = ("pacemakerd", "crm_resource")

    def install(self) -> None:
        super().install()
        self.peer = peers.Pacemaker(self.lab, "  token: 3000", AGENT % self.command)
        for node in NODES:
            self.peer.boot(node)
        stopped = ('<meta_attributes id="m"><nvpair id="role" name="target-role" value="Stopped"/>'
                   '</meta_attributes>')
        self.peer.begin(stopped + OCF_ADDRESS + peers.primitive("bench", "web", {}, 10), CIB)
        self.peer.ready()

    def set_role(self, role: str) -> None:
        self.lab.sh("node1", f"crm_resource -r g --meta -p target-role -v {role} && crm_resource --wait")

    def add(self, case: Case) -> None:
        self.write_check(case)
        self.set_role("Started")

    def remove(self, case: Case) -> None:
        self.set_role("Stopped")
        self.lab.exec("node1", "crm_resource", "--cleanup")
        self.peer.ready()


class Keepalived(System):
    programs = ("keepalived",)

    def add(self, case: Case) -> None:
        self.write_check(case)
        for number, node in enumerate(NODES):
            self.lab.spawn(node, *self.command.split())
            self.lab.sh(node, "cat >/run/keepalived.conf",
                        input=KEEPALIVED % (100 + number, 1, peers.ADDRESS))
        for node in NODES:      # with a failed check, a node would not yet be ready to take over
            self.lab.sh(node, "until /opt/check; do sleep 0.5; done", timeout=60)
            peers.Keepalived(self.lab, "1").start(node)

    def remove(self, case: Case) -> None:
        for node in NODES:
            self.lab.sh(node, "pid=$(cat /run/k.pid); kill $pid; tail -s 0.1 --pid=$pid -f /dev/null")


SYSTEMS: dict[str, type[System]] = {"alone": Alone, "parhelion": Parhelion, "hot-standby": HotStandby,
                                    "pacemaker": Pacemaker, "keepalived": Keepalived}

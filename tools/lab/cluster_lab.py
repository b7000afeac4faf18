"""A cluster of real daemons in a lab, for the demo and the cluster tests.

    cluster = Cluster(Lab("name"), stage)
    cluster.up(nodes=3)                     # returns when the cluster has formed
    cluster.cmd("node1", "scstat", "-n")    # CompletedProcess; check=True raises LabError
    cluster.web("web-rg", "app1")           # nginx behind a logical host name, online
    cluster.fence_agents()                  # each node can switch the others off
    client = Client(cluster.lab, "app1:80") # sends a request every 5 ms and records the gaps
"""
import contextlib
import json
import os
import socket
import subprocess
import threading
import time

import clusterlab_power
from clusterlab_lib import PATIENT_TAKEOVER_MS, TOOLS, LabError
from polling import poll

NO_PARKING = object()
SHORT_HEARTBEAT_MS = PATIENT_TAKEOVER_MS + 2000       # for tests that wait for the second deadline: the least with which nodes park

FENCE_AGENTS = "/opt/cluster/lib/fence"
NGINX = """worker_processes 1; pid /run/nginx-%(name)s.pid; error_log /var/log/nginx-%(name)s.log;
events { worker_connections 512; }
http { access_log off; server { listen 80; location / { default_type text/plain; return 200 "%(node)s\\n"; } } }
"""


def forbid_parking(lab, nodes):
    """Makes heartbeat_timeout equal to takeover_time, so that a node panics at the end of its lease."""
    lab.variables["LAB_HEARTBEAT_TIMEOUT"] = lab.variables.setdefault("LAB_TAKEOVER_TIME", "800" if nodes == 2 else "340")


class Client:
    """Runs labprobe on a client of the lab, and records the gaps between answers."""

    def __init__(self, lab, target, node="client1"):
        self.events, self.changed = [], threading.Condition()
        self.process = lab.popen(node, "labprobe", "-p", "5", target, stdout=subprocess.PIPE, text=True)
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self):
        for line in self.process.stdout:
            with self.changed:
                self.events.append(json.loads(line))
                self.changed.notify_all()

    def wait(self, kind, after=0.0, timeout=30.0):
        """The first event of this kind that ended after the given time (CLOCK_MONOTONIC, s).  None after the timeout."""
        deadline = time.monotonic() + timeout
        with self.changed:
            while True:
                for event in self.events:
                    if event["event"] == kind and event.get("to", event.get("mono", 0)) > after:
                        return event
                if not self.changed.wait(deadline - time.monotonic()):
                    return None

    def gap_after(self, moment, timeout=30.0):
        return self.wait("gap", moment, timeout)

    def moved_after(self, moment, timeout=30.0):
        """The first gap after which another node answered."""
        deadline = time.monotonic() + timeout
        while True:
            gap = self.wait("gap", moment, max(0.0, deadline - time.monotonic()))
            if gap is None or gap["before"] != gap["after"]:
                return gap
            moment = gap["to"]

    def stop(self):
        """Stops labprobe and returns its last event: {"ok","failed","max_gap_ms"}."""
        self.process.terminate()
        self.process.wait()
        return self.wait("end", timeout=5)


class Cluster:
    poll_max_s = 0.0        # longest pause between two polls of wait_for(); 0: that of polling.py

    def __init__(self, lab, stage):
        self.lab, self.stage = lab, stage

    def up(self, nodes=3, clients=1, timeout=60, setup=None, heartbeat_ms=None, takeover_ms=None, **options):
        """setup: a script that each node runs before its cluster software starts.  It has to call /usr/cluster/lib/sc/lab-setup.
        heartbeat_ms: heartbeat_timeout; NO_PARKING: nodes panic at the end of their lease.  options: of Lab.up(), such as sites or system_disks."""
        if takeover_ms:
            self.lab.variables["LAB_TAKEOVER_TIME"] = str(takeover_ms)
        if heartbeat_ms is NO_PARKING:
            forbid_parking(self.lab, nodes)
        elif heartbeat_ms:
            self.lab.variables["LAB_HEARTBEAT_TIMEOUT"] = str(heartbeat_ms)
        self.lab.up(nodes=nodes, clients=clients, stage=self.stage, **options,
                    setup=setup or os.path.join(self.stage, "usr/cluster/lib/sc/lab-setup"))
        for node in self.nodes():       # a test may ask any of them next
            self.wait_members(node=node, timeout=timeout)

    def nodes(self):
        return [name for name in self.lab.names() if name.startswith("node")]

    def cmd(self, node, *command, check=False, timeout=60):
        return self.lab.exec(node, *command, check=check, timeout=timeout)

    def status(self, node="node1"):
        try:
            done = self.cmd(node, "scstat", "--json")
        except LabError:
            return {}           # the node died meanwhile
        return json.loads(done.stdout) if done.stdout else {}       # it fails if it shows an old copy

    def ask_status(self, node):
        """The same as status(), but from the socket of clusterd: a command costs much more."""
        machine, reply = self.lab.status(node), b""
        if machine.state != "up":
            return {}
        path = f"/proc/{machine.pid}/root/run/cluster/clusterd.sock"
        with contextlib.suppress(OSError), socket.socket(socket.AF_UNIX) as daemon:
            daemon.settimeout(60)
            daemon.connect(f"{path}.root" if os.path.exists(f"{path}.root") else path)      # early releases have only one
            daemon.sendall(b'{"method":"org.parhelion.Cluster.Status"}\0')
            while not reply.endswith(b"\0") and (more := daemon.recv(1 << 16)):
                reply += more
        answer = json.loads(reply[:-1]) if reply.endswith(b"\0") else {}
        return {} if "error" in answer else answer.get("parameters", {})

    def news(self, node):
        """For poll(): a function whose value changes with each event in the journal of the node."""
        journal = self.lab.disk_path(node, "/var/cluster/journal/journal")

        def size():
            with contextlib.suppress(FileNotFoundError):
                return os.stat(journal).st_size
        return size

    def wait_for(self, what, node="node1", timeout=60.0, why="the state that was waited for"):
        """Waits until what(status of node) is true, and returns that status."""
        def check():
            status = self.ask_status(node)
            return status and what(status) and status
        if status := poll(check, timeout, self.news(node), self.poll_max_s):
            return status
        raise LabError(f"{node} did not see {why} in {timeout:.0f} s\n" + self.last_words())

    def last_words(self, lines=8):
        """The last log lines of all nodes, for error messages."""
        return "\n".join(f"{n} ({self.lab.status(n).state}): {line}" for n in self.nodes()
                         for name in ("clusterd", "failfastd") for line in self.log(n, name).splitlines()[-lines:])

    def wait_members(self, members=None, node="node1", timeout=60.0):
        wanted = set(members or self.nodes())
        return self.wait_for(lambda s: {n["name"] for n in s["nodes"] if n["member"]} == wanted, node, timeout,
                             f"the members {sorted(wanted)}")

    def serves(self, node, idle_since):
        """Whether the node is up and its clusterd runs, or may still start (3 s).  idle_since: node -> when clusterd was first missing."""
        if self.lab.status(node).state != "up":
            return False
        if not self.lab.exec(node, "pgrep", "-x", "clusterd", check=False).returncode:
            idle_since.pop(node, None)
            return True
        return time.monotonic() < idle_since.setdefault(node, time.monotonic()) + 3

    def boot_again(self, node):
        """Crashes the node, and boots it when the other nodes have noticed that.  A real machine needs longer to boot.  If corosync has not
        noticed the death of a node, it takes the rebooted node for a conflict with the old one."""
        def gone(status):
            return not any(path["status"] == "Path online" and node in (path["a"].split(":")[0], path["b"].split(":")[0])
                           for path in status["paths"])
        self.lab.crash(node)
        for other in self.nodes():
            if other != node and self.status(other).get("ready"):
                self.wait_for(gone, other, 10, f"the paths to {node} go")
        self.lab.boot(node)

    def mend(self, timeout=20.0):
        """Repairs all cables, and waits until all nodes are up and members.  Boots a dead node only when the other nodes have noticed its
        death.  Otherwise the old membership would look like the new one."""
        self.lab.heal()
        deadline, idle_since = time.monotonic() + timeout, {}
        while time.monotonic() < deadline:
            for name in self.nodes():
                if self.lab.status(name).state == "frozen":
                    self.lab.thaw(name)
            alive = {n for n in self.nodes() if self.serves(n, idle_since)}
            seen = [{n["name"] for n in self.ask_status(node).get("nodes", []) if n["member"]} for node in alive]
            if all(members <= alive for members in seen):
                break
            time.sleep(0.1)
        for name in self.nodes():
            if self.lab.status(name).state != "up":
                self.lab.boot(name)
            elif not self.status(name):
                self.boot_again(name)   # the node is up, but the cluster software does not run
        self.wait_members(timeout=timeout)

    def group_state(self, status, group, node):
        for g in status.get("groups", []):
            for on in g["nodes"]:
                if g["name"] == group and on["node"] == node:
                    return on["state"]
        return None

    def wait_online(self, group, on=None, node="node1", timeout=60.0):
        """Waits until the group is online (on node `on`, if given).  Returns the name of its node."""
        def online(status):
            return [n for n in self.nodes() if self.group_state(status, group, n) == "ONLINE" and on in (None, n)]
        return online(self.wait_for(online, node, timeout, f"{group} online"))[0]

    def shorten_timer(self, name, ms):
        """On each node, until it boots; see src/base/slow_timer.h."""
        for node in self.nodes():
            self.lab.sh(node, f"umask 022; mkdir -p /run/lab-timers; echo {ms} >/run/lab-timers/{name}")

    def president(self, node="node1"):
        return self.status(node)["president"]

    def journal(self, node):
        with open(self.lab.disk_path(node, "/var/cluster/journal/journal")) as lines:
            return [json.loads(line) for line in lines if line.endswith("\n")]

    def log(self, node, name="clusterd"):
        with open(self.lab.disk_path(node, f"/var/log/cluster/{name}.log"), errors="replace") as text:
            return text.read()

    def says_no_majority(self, node):
        """Whether the node logged that it panics because it has no majority.  Either clusterd or failfastd writes that."""
        return any(reason in self.log(node, name) for name in ("clusterd", "failfastd")
                   for reason in ("lost operational quorum", "no majority of the cluster has confirmed"))

    def fence_agents(self, action="off"):
        """Starts the power switch of the lab, and makes it the first fence device of each node.  All nodes must be up.

        action: with "off" a fenced node stays off until mend(); with "reboot" it boots by itself."""
        clusterlab_power.start(self.lab)
        for node in self.nodes():
            self.lab.sh(node, f"mkdir -p {FENCE_AGENTS}; ln -sf {TOOLS}/labfence {FENCE_AGENTS}/{clusterlab_power.AGENT}")
        for node in self.nodes():
            self.cmd("node1", "clnode", "set", "-p", f"fence.1.agent={clusterlab_power.AGENT}", "-p", f"fence.1.action={action}", node,
                     check=True)

    def disk(self, group):
        """Adds the resource "data" to the group: /data, on a new shared disk without reservations."""
        self.lab.disk_add("data", "32M", kind="scsi", wwid="naa.6001405000000001")
        self.cmd("node1", "cldevice", "populate", check=True)
        self.cmd("node1", "mkfs.ext4", "-q", "/dev/did/dsk/d1", check=True)
        for node in self.nodes():
            self.lab.sh(node, "mkdir -p /data; echo /dev/did/dsk/d1 /data ext4 noauto 0 0 >/etc/fstab")
        self.cmd("node1", "clrt", "register", "SUNW.HAStoragePlus", check=True)
        self.cmd("node1", "clrs", "create", "-g", group, "-t", "SUNW.HAStoragePlus", "-p", "FilesystemMountPoints=/data", "data", check=True)

    # ---- a web server ----

    def web_commands(self, group, address, nodes):
        """The commands that make an nginx highly available."""
        start = f"/usr/sbin/nginx -c /etc/nginx-{group}.conf -g 'daemon off;'"
        return [
            ["scrgadm", "-a", "-t", "SUNW.gds"],
            ["scrgadm", "-a", "-g", group, "-h", ",".join(nodes)],
            ["scrgadm", "-a", "-L", "-g", group, "-l", address],
            ["scrgadm", "-a", "-j", "web", "-g", group, "-t", "SUNW.gds", "-y", "Port_list=80/tcp",
             "-y", f"Resource_dependencies={address}", "-x", f"Start_command={start}"],
            ["scswitch", "-Z", "-g", group],
        ]

    def web_files(self, group):
        for node in self.nodes():
            self.lab.exec(node, "sh", "-c", f"cat >/etc/nginx-{group}.conf", input=NGINX % {"name": group, "node": node})

    def web(self, group="web-rg", address="app1"):
        self.web_files(group)
        for command in self.web_commands(group, address, self.nodes()):
            self.cmd("node1", *command, check=True)

"""The lab of the chaos test: a cluster with its directories on small disks, the appending server, and a client.

The disk of /etc/cluster and /var/cluster is a tmpfs on the host.  So it can be full, and it survives a crash of the simulated machine.  It is
mounted only in the mount namespace of this process (in_own_namespace()), so nothing is left if this process is killed.
"""
import contextlib
import errno
import json
import os
import pathlib
import subprocess
import sys
import threading
import time

from clusterlab_lib import Lab, LabError
from cluster_lab import Cluster, forbid_parking
from proving_lab import NoEffect, ProvingLab, prove

import records

HERE = pathlib.Path(__file__).resolve().parent
GROUP, ADDRESS, PORT = "append-rg", "app1", 7000
DISK_BYTES = 32 << 20           # several times the size of the journal and the tables of a run
PAUSE_MS = 5                    # between two appends of the client
SERVER_OPTIONS = ("-y", "Retry_interval=20", "-y", "Thorough_probe_interval=5", "-x", "Probe_timeout=5")
DAEMONS = ("clusterd", "pmfd", "failfastd", "corosync", "quorumd")

BOOT = """#!/bin/sh
# Boot hook of a machine of the chaos test: its cluster directories are on a disk that can be full.
set -eu
disk=/shared/.disks/$LAB_NODE
mkdir -p /etc/cluster /var/cluster
if [ ! -e $disk/etc ]; then
    cp -a /var/cluster $disk/var
    cp -a /etc/cluster $disk/etc
fi
mount --bind $disk/etc /etc/cluster
mount --bind $disk/var /var/cluster
cat /proc/sys/kernel/random/uuid >/run/boot-id
cp /run/boot-id /shared/.boot-id.$LAB_NODE
exec /usr/cluster/lib/sc/node-boot
"""


def in_own_namespace():
    """Restart this program in its own mount namespace."""
    if "CHAOS_NAMESPACE" not in os.environ:
        os.environ["CHAOS_NAMESPACE"] = "1"
        os.execvp("unshare", ["unshare", "--mount", "--propagation", "private", sys.executable, *sys.argv])


def _process(pid):
    """(start time, pid, name) of a process, or None if it has ended."""
    with contextlib.suppress(OSError):
        stat = pathlib.Path(f"/proc/{pid}/stat").read_text()
        fields = stat.rsplit(")", 1)[1].split()
        if fields[0] not in "ZX":
            return int(fields[19]), int(pid), stat.split("(", 1)[1].rsplit(")", 1)[0]
    return None


class ProcessLab(Lab):
    def state(self, name):
        """(state, time of the change in s), as written by the keeper of the node.  "up" stays until the keeper has noticed the end."""
        data = json.loads((self.run / f"{name}.json").read_text())
        return data["state"], data["mono_ns"] / 1e9

    def pids(self, name, program):
        """Host pids of the processes of a node that have this name, the oldest first."""
        found = []
        for folder, _, _ in os.walk(self._node_cgroup(name)):           # cgroups appear and disappear meanwhile
            with contextlib.suppress(OSError):
                pids = pathlib.Path(folder, "cgroup.procs").read_text().split()
                found += [entry for entry in map(_process, pids) if entry and entry[2] == program]
        return [pid for _, pid, _ in sorted(found)]

    def daemon(self, name, daemon):
        """Host pid of a daemon of a node, None when it does not run."""
        return next(iter(self.pids(name, daemon)), None)        # the supervisors of pmfd have the same name, but started later


class WholeLab(ProvingLab, ProcessLab):
    """With the disks of an ordinary lab."""


class ChaosLab(WholeLab):
    def _disk_of(self, name):
        return self.disks / "shared" / ".disks" / name

    def _boot_all(self, setup, progress):
        for name in self.names():
            if name.startswith("node"):
                self._disk_of(name).mkdir(parents=True)
                subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={DISK_BYTES}", "chaos", self._disk_of(name)], check=True)
        hook = self.disks / "shared" / ".boot"
        hook.write_text(BOOT)
        hook.chmod(0o755)
        super()._boot_all(setup, progress)

    def _wipe(self):
        self._kill_nodes()
        for disk in (self.disks / "shared" / ".disks").glob("*"):
            subprocess.run(["umount", "--lazy", disk], check=False, stderr=subprocess.DEVNULL)   # fails if the lab was never up
        super()._wipe()

    def disk_path(self, name, path):
        for inside, folder in (("/etc/cluster", "etc"), ("/var/cluster", "var")):
            if pathlib.PurePosixPath(path).is_relative_to(inside):
                return self._disk_of(name) / folder / pathlib.PurePosixPath(path).relative_to(inside)
        return super().disk_path(name, path)

    def shared(self, name):
        return self.disks / "shared" / name

    def boot_id(self, name):
        with contextlib.suppress(OSError):
            return self.shared(f".boot-id.{name}").read_text().strip()
        return ""

    def fill(self, name, on):
        path = self._disk_of(name) / "filler"
        if not on:
            path.unlink(missing_ok=True)
            return
        try:
            with open(path, "ab", buffering=0) as filler:
                while filler.tell() <= DISK_BYTES:
                    filler.write(bytes(1 << 16))
        except OSError as error:
            if error.errno == errno.ENOSPC:
                return
        raise NoEffect(f"the disk of {name} does not fill up")

    def prove_small_disk(self, name):
        for inside in ("/etc/cluster", "/var/cluster"):
            prove(os.stat(f"/proc/{self.pid(name)}/root{inside}").st_dev == self._disk_of(name).stat().st_dev,
                  f"{inside} of {name} is not on its small disk")


class Watcher:
    """Reads the file of appendd while it grows, and records when each record appeared."""

    def __init__(self, path):
        self.path, self.records, self.broken, self.done = path, [], [], threading.Event()
        self.thread = threading.Thread(target=self._read, daemon=True)
        self.thread.start()

    def _read(self):
        path, rest, last = self.path, "", False
        with open(path) as file:
            while True:
                last = self.done.is_set()
                text = file.read()
                seen = time.monotonic()
                *lines, rest = (rest + text).split("\n")
                for line in lines:
                    try:
                        self.records.append(records.parse(line, seen))
                    except records.Broken as error:
                        self.broken.append(str(error))
                if last:
                    return
                time.sleep(0.002)       # no notification for a file of another machine

    def stop(self):
        self.done.set()
        self.thread.join()


class Appends:
    """The client, with the acknowledged appends and their times."""

    def __init__(self, lab):
        self.acknowledged = []          # (seq, sent, answered)
        self.process = lab.popen("client1", "/usr/bin/python3", "-c", (HERE / "client.py").read_text(), ADDRESS, PORT, PAUSE_MS,
                                 stdout=subprocess.PIPE, text=True)
        self.thread = threading.Thread(target=self._read, daemon=True)
        self.thread.start()

    def _read(self):
        for line in self.process.stdout:
            seq, sent, answered = line.split()
            self.acknowledged.append((int(seq), float(sent), float(answered)))

    def wait_after(self, moment, timeout=10.0):
        """Wait for the acknowledgement of an append that was first sent after the given moment."""
        deadline = time.monotonic() + timeout
        while time.monotonic() < deadline:
            if self.acknowledged and self.acknowledged[-1][1] > moment:
                return True
            time.sleep(0.02)
        return False

    def stop(self):
        self.process.terminate()
        self.process.wait()
        self.thread.join()


class ChaosCluster(Cluster):
    """Nodes with a quorum device or without, the group, the watcher and the client, all running."""

    def __init__(self, name, build, nodes, device):
        super().__init__(ChaosLab(name), str(build / "stage"))
        self.build, self.count, self.device = build, nodes, device

    def start(self, parking):
        lab, self.began = self.lab, time.time()
        if not parking:
            forbid_parking(lab, self.count)
        lab.up(nodes=self.count, clients=1, stage=self.stage, boot_hook="exec /shared/.boot",
               setup=os.path.join(self.stage, "usr/cluster/lib/sc/lab-setup"))
        self.wait_members()
        if self.device:
            lab.disk_add("quorum", "1M")
            self.cmd("node1", "clquorum", "add", "-t", "shared_disk", "-p", "path=/shared/quorum", "d1", check=True)
        self.prove_shape(parking)
        server = lab.shared("appendd")
        server.write_bytes((self.build / "tests/chaos/appendd").read_bytes())
        server.chmod(0o755)
        lab.shared("appends").touch()
        for command in (["scrgadm", "-a", "-t", "SUNW.gds"], ["scrgadm", "-a", "-g", GROUP, "-h", ",".join(self.nodes())],
                        ["scrgadm", "-a", "-L", "-g", GROUP, "-l", ADDRESS],
                        ["scrgadm", "-a", "-j", "append", "-g", GROUP, "-t", "SUNW.gds", "-y", f"Port_list={PORT}/tcp",
                         "-y", f"Resource_dependencies={ADDRESS}", "-x", f"Start_command=/shared/appendd /shared/appends {PORT}",
                         *SERVER_OPTIONS],
                        ["scswitch", "-Z", "-g", GROUP]):
            self.cmd("node1", *command, check=True)
        self.watcher = Watcher(lab.shared("appends"))
        self.client = Appends(lab)
        if not self.client.wait_after(0):
            raise LabError("the client gets no answer")

    def prove_shape(self, parking):
        status = self.wait_for(lambda s: [len(d["keys"]) for d in s["quorum"]["devices"]] == [self.count] * self.device, why="all keys")
        self.heartbeat_s = status["heartbeat_timeout_ms"] / 1000
        prove((status["heartbeat_timeout_ms"] > status["takeover_time_ms"]) == parking, "the timers are not those that were asked for")
        for node in self.nodes():
            self.lab.prove_small_disk(node)
            prove("cannot park" not in self.log(node, "failfastd") or not parking, f"{node} cannot park; try PARKING=no")

    def stop(self):
        if hasattr(self, "client"):
            self.client.stop()
            self.watcher.stop()

    def look(self, node, timeout=3):
        """The status reported by a node, or {} if it does not answer."""
        with contextlib.suppress(LabError, subprocess.TimeoutExpired, ValueError):
            done = self.cmd(node, "scstat", "--json", timeout=timeout)
            return json.loads(done.stdout) if done.returncode == 0 else {}
        return {}

    def texts(self, node):
        """{name: text} of every log of a node."""
        folder = self.lab.disk_path(node, "/var/log/cluster")
        paths = [*folder.glob("*.log"), self.lab.disk_path(node, "/var/cluster/logs/failfast.log")]
        return {path.stem if path.parent == folder else "failfast": path.read_text(errors="replace") for path in paths if path.exists()}

"""A real cluster of two virtual machines, and a third one with their quorum device."""

import json
import os

import vm_iscsi
from vm import each, wait

TAKEOVER_MS = 10000             # the processors are emulated, and the machines share those of the host
LIMIT_S = 120                   # for everything that a test waits for
NODES = ("node1", "node2")
SIZE = 64 << 20
# DEVICE of qemu -> whether both machines have the same disk
DISKS = {
    "scsi-hd,wwn=0x5000c50015ea71a{letter}": False,
    "scsi-hd": False,
    "nvme,serial={word}": False,
    "virtio-blk-pci,serial=own": False,
    "virtio-blk-pci,serial=spare": False,
    "virtio-blk-pci,serial=shared": True,
    "virtio-blk-pci,serial=raw": True,
}
IDENTITIES = {"node1": {"letter": "a", "word": "one"}, "node2": {"letter": "b", "word": "two"}}


class Cluster:
    def __init__(self, machines, build):
        self.machines, self.build = machines, build
        self.watchdogs = {}             # name of a machine -> the modules of its watchdog from its next boot on, if not i6300esb

    @property
    def nodes(self):
        """Each boot makes a new object."""
        return [self.machines.all[name] for name in NODES]

    def _drives(self, name):
        for number, (device, shared) in enumerate(DISKS.items()):
            file = self.machines.directory / f"{'shared' if shared else name}.disk{number}"
            with open(file, "ab") as disk:
                disk.truncate(SIZE)
            yield f"{device.format(**IDENTITIES[name])}:{file}"

    def prepare(self, node):
        node.wait_boot()
        node.sh("rm -f /.dockerenv")    # in the overlay.  The host may be a container, but this machine is none
        node.sh(f"mkdir -p /usr/cluster; mount --bind /host{self.build}/stage/usr/cluster /usr/cluster; modprobe -a dm_mod fuse "
                + self.watchdogs.get(node.name, "i6300esb"))
        node.follow_logs()

    def _install(self, node, description):
        self.prepare(node)
        node.write("/etc/hosts", "127.0.0.1 localhost\n" + "".join(f"10.88.0.{n.number} {n.name}\n" for n in self.nodes))
        node.sh(f"rm -rf /etc/cluster /var/cluster; cat >/run/cluster.json; cluster create -i /run/cluster.json -n {node.name}; sync -f /etc",
                input=json.dumps(description))

    def _start(self, node):
        node.sh("node-boot")

    def create(self):
        storage = self.machines.start("storage3")
        nodes = [self.machines.start(name, self._drives(name)) for name in NODES]
        description = {"name": "vm", "accept_unfenced_data": True,
                       "cluster_id": f"0x{os.getpid():08X}", "authkey": os.urandom(128).hex(), "takeover_time_ms": TAKEOVER_MS,
                       "quarantine_deaths": 0,      # by default, a node that tests crash six times in ten minutes would stay out
                       "nodes": [{"name": n.name, "id": n.number, "links": [f"10.88.1.{n.number}", f"10.88.2.{n.number}"]} for n in nodes]}
        storage.wait_boot()
        each(lambda machine: vm_iscsi.serve(machine, nodes) if machine is storage else self._install(machine, description), [storage, *nodes])
        each(vm_iscsi.connect, nodes)
        each(self._start, nodes)
        wait(lambda: members(nodes[0]) == set(NODES), LIMIT_S, "all nodes are members")
        nodes[0].exec("clquorum", "add", "-t", "scsi3", "-p", f"path={vm_iscsi.QUORUM}", "quorum")

    def boot(self, before_start=lambda node: None):
        """Boots the nodes that are off.  before_start(node) runs when a node has its disks, but no cluster software yet."""
        nodes = [self.machines.start(node.name, self._drives(node.name)) for node in self.nodes if not node.is_up()]
        for step in (self.prepare, vm_iscsi.connect, before_start, self._start) if nodes else ():
            each(step, nodes)
        wait(lambda: members(self.nodes[0]) == set(NODES), LIMIT_S, "all nodes are members")
        return self.nodes

    def shared_file(self, serial):
        """The file of the host behind a shared disk."""
        return self.machines.directory / f"shared.disk{list(DISKS).index(f'virtio-blk-pci,serial={serial}')}"

    def disks(self, serial):
        return ",".join(f"{node.name}:{node.virtio_disk(serial)}" for node in self.nodes)

    def wait_for(self, script, nodes):
        for node in nodes:
            wait(lambda node=node: node.succeeds(script), LIMIT_S, f"on {node.name}: {script}")


def status(node):
    done = node.exec("scstat", "--json", check=False)
    return json.loads(done.stdout) if done.returncode == 0 else {"nodes": [], "quorum": {"devices": []}}


def members(node):
    return {n["name"] for n in status(node)["nodes"] if n["state"] == "UP"}


def keys(node):
    return {key for device in status(node)["quorum"]["devices"] for key in device["keys"]}

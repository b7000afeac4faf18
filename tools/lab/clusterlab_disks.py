"""The shared disks of a lab, which look like real ones to the programs in a node.

Each disk is a file.  Each node that is connected to it has a loop device of its own over this file, so each node has its own page cache,
as with a real shared disk.  Between them is the cable, a process that can fail requests (see disk.c).  In the node, the loop device has
the name of a SCSI, NVMe or virtio disk:

    /dev/sda, /dev/disk/by-path/...         device files with the numbers of the loop device
    /sys/devices/platform/.../block/sda/    the files that the kernel has for such a disk
    /sys/class/block, /sys/block, /sys/dev/block    links to it

These four directories of /sys are below DISKS/LAB/NODE/sys on the host, and cover those of the kernel.  The first part of this file is
pure: it says what they contain.
"""

import contextlib
import dataclasses
import hashlib
import json
import os
import pathlib
import re
import shutil
import signal
import stat
import string
import subprocess
import time

LOOP_MAJOR = 7
LOOP_COUNT = 64         # devices.c creates as many device files
SECTOR = 512
DETACH_TIMEOUT_S = 5
COVERED = {"platform": "/sys/devices/platform", "class": "/sys/class/block", "block": "/sys/block", "dev": "/sys/dev/block"}


class DiskError(Exception):
    """The message is for the user."""


@dataclasses.dataclass(frozen=True)
class Disk:
    kind: str           # a key of KINDS
    slot: int           # the logical unit or the bus address.  Another disk in the same slot has the same one.
    wwid: str           # the identity; "": the disk has none
    file: str           # its name in the directory of the files
    nodes: tuple        # node1, ...: the nodes that are connected


@dataclasses.dataclass(frozen=True)
class Block:
    """A disk or partition as the kernel sees it."""
    name: str           # in the node, for example sda or sda1
    numbers: str        # "7:3"
    sectors: int
    partition: int = 0
    start: int = 0


# ---- what /sys contains: pure ----

def _scsi(disk, name, cable):
    """As a disk of an iSCSI target: all disks are logical units of one target."""
    state = {"ok": "running", "pulled": "transport-offline", "hung": "blocked"}[cable]
    unit = f"0:0:0:{disk.slot}"
    parent = f"platform/host0/session1/target0:0:0/{unit}"
    files = {"vendor": "LAB     ", "model": "shared disk     ", "rev": "1   ", "type": "0", "scsi_level": "7", "state": state,
             "wwid": disk.wwid}
    return f"{parent}/block/{name}", f"../../../{unit}", {f"{parent}/{key}": value for key, value in files.items()}


def _nvme(disk, name, cable):
    state = {"ok": "live", "pulled": "dead", "hung": "connecting"}[cable]
    controller = name.removesuffix("n1")
    parent = f"platform/lab-nvme.{disk.slot}/nvme/{controller}"
    files = {"model": "Parhelion shared disk", "serial": f"lab{disk.slot}", "firmware_rev": "1", "state": state, "transport": "pcie"}
    own = {f"{name}/wwid": disk.wwid, f"{name}/nsid": "1"}
    return f"{parent}/{name}", f"../../{controller}", {f"{parent}/{key}": value for key, value in {**files, **own}.items()}


def _virtio(disk, name, _cable):
    device = f"virtio{disk.slot}"
    parent = f"platform/lab-virtio.{disk.slot}/{device}"
    files = {"vendor": "0x1af4", "device": "0x0002", f"block/{name}/serial": disk.wwid}
    return f"{parent}/block/{name}", f"../../../{device}", {f"{parent}/{key}": value for key, value in files.items()}


def _letters(prefix):
    return [prefix + letter for letter in string.ascii_lowercase]


@dataclasses.dataclass(frozen=True)
class Kind:
    names: list         # the names in /dev, in order
    by_path: str        # the name in /dev/disk/by-path, as udev makes it
    wwid: str           # the valid identities
    example: str
    tree: object        # (disk, name, state of the cable) -> directory of the block device, its link "device", files of the hardware


KINDS = {
    "scsi": Kind(_letters("sd"), "ip-192.0.2.1:3260-iscsi-iqn.2026-01.lab:disks-lun-{slot}", r"(naa|eui|t10)\.[ -~]{1,200}",
                 "naa.5000c50015ea71aa", _scsi),
    "nvme": Kind([f"nvme{i}n1" for i in range(26)], "platform-lab-nvme.{slot}-nvme-1", r"(nvme|eui|uuid)\.[ -~]{1,200}",
                 "eui.0025385971b2c3d4", _nvme),
    "virtio": Kind(_letters("vd"), "platform-lab-virtio.{slot}", r"[ -~]{1,20}", "a serial number of up to 20 characters", _virtio),
}


def partition_name(disk_name, number):
    """sda1, nvme0n1p1"""
    return f"{disk_name}{'p' if disk_name[-1].isdigit() else ''}{number}"


def uevent_variables(block):
    major, minor = block.numbers.split(":")
    lines = [f"MAJOR={major}", f"MINOR={minor}", f"DEVNAME={block.name}", f"DEVTYPE={'partition' if block.partition else 'disk'}"]
    return lines + ([f"PARTN={block.partition}"] if block.partition else [])


def _block_files(block):
    """The files of a disk or partition.  None: a directory."""
    files = {"dev": block.numbers, "size": block.sectors, "ro": 0, "alignment_offset": 0, "holders": None,
             "uevent": "\n".join(uevent_variables(block))}
    if block.partition:
        return {**files, "partition": block.partition, "start": block.start}
    return {**files, "removable": 0, "hidden": 0, "range": 16, "ext_range": 256, "slaves": None, "queue/logical_block_size": SECTOR,
            "queue/physical_block_size": SECTOR, "queue/hw_sector_size": SECTOR, "queue/rotational": 0}


def directory_of(disk, name):
    """Below /sys/devices"""
    return KINDS[disk.kind].tree(disk, name, "ok")[0]


def sys_tree(disk, block, partitions=(), cable="ok"):
    """(files, links) for a disk.  Files: {path: content, or None for a directory}; links: {path: target}.  Paths begin with a key of COVERED."""
    directory, device, files = KINDS[disk.kind].tree(disk, block.name, cable)
    links = {f"{directory}/device": device, f"block/{block.name}": f"../devices/{directory}"}
    for each in (block, *partitions):
        where = f"{directory}/{each.name}" if each.partition else directory
        files.update({f"{where}/{key}": value for key, value in _block_files(each).items()})
        links[f"{where}/subsystem"] = os.path.relpath("/sys/class/block", f"/sys/devices/{where}")
        links[f"class/{each.name}"] = links[f"dev/{each.numbers}"] = f"../../devices/{where}"
    return files, links


def uevent(action, disk, block, *more):
    """What a program receives on a socket of NETLINK_KOBJECT_UEVENT.  The kernel adds SEQNUM."""
    path = f"/devices/{directory_of(disk, block.name)}"
    words = [f"{action}@{path}", f"ACTION={action}", f"DEVPATH={path}", "SUBSYSTEM=block", *more, *uevent_variables(block)]
    return "".join(word + "\0" for word in words)


# ---- loop devices ----

def label(lab, node=""):
    """The name of the file behind a loop device.  See disk.c."""
    return f"clusterlab:{lab}:{node}"


def _loop(number, attribute):
    try:
        return pathlib.Path(f"/sys/block/loop{number}/{attribute}").read_text().strip()
    except OSError:
        return ""


def loops_of(lab):
    """The numbers of the loop devices of a lab."""
    numbers = [int(path.name[4:]) for path in pathlib.Path("/sys/block").glob("loop*")]
    return [n for n in numbers if _loop(n, "loop/backing_file").startswith(f"/{label(lab)}")]


def _detach_loop(number):
    """If a program still has the device open, the kernel detaches it later."""
    subprocess.run(["losetup", "-d", f"/dev/loop{number}"], capture_output=True, check=False)


def detach_loops(lab):
    """Detaches all loop devices of the lab, when all its processes are dead."""
    deadline = time.monotonic() + DETACH_TIMEOUT_S
    while left := loops_of(lab):
        if time.monotonic() > deadline:
            raise DiskError(f"/dev/loop{left[0]} is still in use; fuser -vm /dev/loop{left[0]}")
        for number in left:
            _detach_loop(number)


def _scan_partitions(number):
    """With partx, because the kernel of the host may not know any partition tables.  It fails if there are no partitions."""
    for action in ("--delete", "--add"):
        subprocess.run(["partx", action, f"/dev/loop{number}"], capture_output=True, check=False)


def _partitions(number, disk_name):
    found = []
    for path in pathlib.Path(f"/sys/block/loop{number}").glob(f"loop{number}p*"):
        read = {key: (path / key).read_text().strip() for key in ("partition", "dev", "size", "start")}
        found.append(Block(partition_name(disk_name, read["partition"]), read["dev"], int(read["size"]), int(read["partition"]),
                           int(read["start"])))
    return sorted(found, key=lambda block: block.partition)


# ---- the disks of one lab ----

@dataclasses.dataclass
class Cable:
    """Between a node and a disk."""
    device: str         # the name of the disk in the node
    pid: int            # its process on the host, see disk.c
    loop: int           # the number of its loop device
    state: str = "ok"   # a key of SIGNALS


SIGNALS = {"ok": signal.SIGUSR1, "pulled": signal.SIGUSR2, "hung": signal.SIGHUP}


class Disks:
    """The caller holds the lock of the lab.  `running` is {node: pid of its pid 1} of the nodes that are up.

    state: file with the disks and cables.  directory: the disks of the lab.  connect(node, file): starts the process of a cable, and returns
    its pid and the number of its loop device.  send(pid, text): sends a uevent to a node."""

    def __init__(self, state, directory, connect, send):
        self.state, self.directory, self.connect, self.send = state, directory, connect, send
        self.files = directory / "disks"
        data = json.loads(state.read_text()) if state.exists() else {"disks": {}, "cables": {}}
        self.disks = {name: Disk(**{**disk, "nodes": tuple(disk["nodes"])}) for name, disk in data["disks"].items()}
        self.cables = {node: {name: Cable(**cable) for name, cable in mine.items()} for node, mine in data["cables"].items()}

    def save(self):
        data = {"disks": {name: dataclasses.asdict(disk) for name, disk in self.disks.items()},
                "cables": {node: {name: dataclasses.asdict(cable) for name, cable in mine.items()} for node, mine in self.cables.items()}}
        temporary = self.state.with_suffix(".new")
        temporary.write_text(json.dumps(data) + "\n")
        temporary.rename(self.state)

    def get(self, name):
        if name not in self.disks:
            raise DiskError(f"no disk {name}; clusterlab disk list")
        return self.disks[name]

    def cable(self, node, name):
        """None: the disk is not connected to this node, or the node is not up."""
        return self.cables.get(node, {}).get(name)

    def size(self, name):
        return (self.files / self.get(name).file).stat().st_size

    def describe(self, name, running):
        disk, cables = self.get(name), {node: self.cable(node, name) for node in self.get(name).nodes if node in running}
        return {"size": self.size(name), "kind": disk.kind, "wwid": disk.wwid,
                "devices": {node: f"/dev/{cable.device}" for node, cable in cables.items() if cable},
                "faults": {node: cable.state for node, cable in cables.items() if cable and cable.state != "ok"}}

    # ---- disks ----

    def add(self, name, size, kind, wwid, nodes, running):
        slots = {disk.slot for disk in self.disks.values()}
        slot = min(set(range(1, len(slots) + 2)) - slots)
        self._insert(name, self._make(name, size, kind, slot, wwid, nodes), running)

    def _make(self, name, size, kind, slot, wwid, nodes):
        if kind not in KINDS:
            raise DiskError(f"{kind}: no such kind of disk; use {', '.join(KINDS)}")
        digits = hashlib.md5(f"{self.directory}/{name}/{time.time_ns()}".encode()).hexdigest()
        if wwid is None:
            wwid = {"scsi": f"naa.5000c500{digits[:8]}", "nvme": f"eui.{digits[:16]}", "virtio": digits[:12]}[kind]
        if wwid and not re.fullmatch(KINDS[kind].wwid, wwid):
            raise DiskError(f"{wwid}: not a valid identity for a disk of kind {kind}; for example {KINDS[kind].example}")
        self.files.mkdir(exist_ok=True)
        disk = Disk(kind, slot, wwid, f"{name}.{digits[:8]}", tuple(nodes))
        with open(self.files / disk.file, "xb") as file:
            file.truncate(size)
        return disk

    def _insert(self, name, disk, running):
        self.disks[name] = disk
        self.save()
        for node in disk.nodes:
            if node in running:
                self._attach(node, name, running[node])
                self._announce("add", node, name, running[node])

    def remove(self, name, running):
        disk = self.get(name)
        for node in disk.nodes:
            self._check_unmounted(node, name, running.get(node))
        for node in disk.nodes:
            self._detach(node, name, running.get(node))
        del self.disks[name]
        self.save()
        (self.files / disk.file).unlink()

    def replace(self, name, wwid, running):
        old = self.get(name)
        new = self._make(name, self.size(name), old.kind, old.slot, wwid, old.nodes)
        try:
            self.remove(name, running)
        except DiskError:
            (self.files / new.file).unlink()
            raise
        self._insert(name, new, running)

    def _check_unmounted(self, node, name, pid):
        if not pid or not self.cable(node, name):
            return
        numbers = {block.numbers for block in self._blocks(node, name)}
        for line in pathlib.Path(f"/proc/{pid}/mountinfo").read_text().splitlines():
            if line.split()[2] in numbers:
                raise DiskError(f"disk {name} is mounted on {node}; clusterlab exec {node} umount {line.split()[4]}")

    # ---- nodes ----

    def boot(self, node, pid):
        """Connects the disks of a node that has just booted."""
        self.power_off(node)
        for name, disk in self.disks.items():
            if node in disk.nodes:
                self._attach(node, name, pid)

    def power_off(self, node):
        """The node is dead: detaches its loop devices."""
        for name in list(self.cables.get(node, {})):
            self._detach(node, name, None)

    def set_cable(self, node, name, state):
        self.get(name)
        cable = self.cable(node, name)
        if not cable:
            raise DiskError(f"disk {name} is not connected to {node}; clusterlab disk list")
        os.kill(cable.pid, SIGNALS[state])
        cable.state = state
        self.save()
        self._write_sys(node, name)

    def _attach(self, node, name, pid):
        disk = self.get(name)
        mine = self.cables.setdefault(node, {})
        # The first disk has another name on each node, because a real node also has disks of its own.
        first = int(re.sub(r"\D", "", node)) - 1
        free = [device for device in KINDS[disk.kind].names[first:] if device not in {cable.device for cable in mine.values()}]
        if not free:
            raise DiskError(f"{node} has too many disks")
        mine[name] = Cable(free[0], *self.connect(node, self.files / disk.file))
        self.save()
        _scan_partitions(mine[name].loop)
        self._show(node, name, pid)

    def rescan(self, name, running):
        """Reads the partition table again, on all nodes."""
        for node in self.get(name).nodes:
            if node in running and self.cable(node, name):
                self._hide(node, name, running[node])
                _scan_partitions(self.cable(node, name).loop)
                self._show(node, name, running[node])
                self._announce("change", node, name, running[node])

    def _detach(self, node, name, pid):
        cable = self.cable(node, name)
        if not cable:
            return
        if pid:
            self._announce("remove", node, name, pid)
        self._hide(node, name, pid)
        if pid:
            with contextlib.suppress(ProcessLookupError):
                os.kill(cable.pid, SIGNALS["pulled"])   # requests without an answer would block the next line
        _detach_loop(cable.loop)
        del self.cables[node][name]
        self.save()

    def _blocks(self, node, name):
        """The disk and its partitions."""
        cable = self.cable(node, name)
        return [Block(cable.device, f"{LOOP_MAJOR}:{cable.loop}", int(_loop(cable.loop, "size"))), *_partitions(cable.loop, cable.device)]

    def _announce(self, action, node, name, pid):
        self.send(pid, uevent(action, self.get(name), self._blocks(node, name)[0]))

    def _show(self, node, name, pid):
        """Makes the files in /sys and /dev."""
        self._write_sys(node, name)
        dev, slot = _dev(pid), self._by_path(name)
        for block in self._blocks(node, name):
            os.mknod(dev / block.name, stat.S_IFBLK, os.makedev(*map(int, block.numbers.split(":"))))
            (dev / block.name).chmod(0o660)
            link = dev / "disk/by-path" / (slot + (f"-part{block.partition}" if block.partition else ""))
            link.parent.mkdir(parents=True, exist_ok=True)
            link.symlink_to(f"../../{block.name}")

    def _hide(self, node, name, pid):
        """Removes the files, also of partitions that exist no longer.  pid: None if the node is dead, because its /dev is gone."""
        root, directory = sys_root(self.directory, node), directory_of(self.get(name), self.cable(node, name).device)
        links = [link for key in ("class", "block", "dev") for link in (root / key).iterdir() if f"{directory}/" in f"{os.readlink(link)}/"]
        if pid:
            by_path = _dev(pid) / "disk/by-path"
            for file in [_dev(pid) / link.name for link in links if link.parent.name == "class"] + [
                    link for link in by_path.iterdir() if re.fullmatch(re.escape(self._by_path(name)) + r"(-part\d+)?", link.name)]:
                file.unlink(missing_ok=True)
        for link in links:
            link.unlink()
        shutil.rmtree(root / directory)
        _link_loop(root, self.cable(node, name).loop)

    def _by_path(self, name):
        return KINDS[self.get(name).kind].by_path.format(slot=self.get(name).slot)

    def _write_sys(self, node, name):
        root, blocks, cable = sys_root(self.directory, node), self._blocks(node, name), self.cable(node, name)
        files, links = sys_tree(self.get(name), blocks[0], blocks[1:], cable.state)
        (root / "block" / f"loop{cable.loop}").unlink(missing_ok=True)
        for path, content in files.items():
            where = root / path
            (where if content is None else where.parent).mkdir(parents=True, exist_ok=True)
            if content is not None:
                where.write_text(f"{content}\n")
        for path, target in links.items():
            (root / path).unlink(missing_ok=True)
            (root / path).symlink_to(target)


def _dev(pid):
    return pathlib.Path(f"/proc/{pid}/root/dev")


def sys_root(directory, node):
    return directory / node / "sys"


def _link_loop(root, number):
    """The loop devices stay visible, because mount -o loop looks for them."""
    (root / f"block/loop{number}").symlink_to(f"../devices/virtual/block/loop{number}")
    (root / f"dev/{LOOP_MAJOR}:{number}").symlink_to(f"../../devices/virtual/block/loop{number}")


def make_sys(directory, node):
    """The four directories for a node without disks."""
    root = sys_root(directory, node)
    for name in COVERED:
        (root / name).mkdir(parents=True)
    for number in range(LOOP_COUNT):
        _link_loop(root, number)

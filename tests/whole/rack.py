"""Whole machines, their switches and a client, with the interface of tests/systemd/machines.py.

The switches and the client are a network namespace, so no packet leaves it.
"""
import re
import subprocess
import sys
import time

import image
import vm
from machines import APT, HOSTS, PATH, ROOT, Failure, Shell, each, run, wait
from manual import expect, wait_members

SWITCH_OF = {**dict.fromkeys(image.BOND_PORTS, "public"), **dict(zip(image.INTERCONNECT, ("link1", "link2")))}
# The kinds of public networks: their prefix, and the adapter of the client there.
NETWORKS = {"vlan": ("10.88.0", "vlan10"), "bond": ("10.88.9", "public"), "bridge": ("10.88.8", "vlan20")}
SHARE = "/run/share"        # /mnt/backups of all nodes
LIMIT_S = 600
# An emulated processor can be too slow for a login within the time limits of a database.  So the clocks of
# the machines run slower, too.
SLOWDOWN = 4
BEGAN = time.time()


def typed(script):
    return ["env", "-C", "/root", f"PATH={PATH}", *(f"{name}={value}" for name, value in APT.items()),
            "bash", "-ec", f"exec 2>&1\n{script}"]


def slow_clock():
    """The environment of a qemu that starts now."""
    now = time.strftime("%F %T", time.gmtime(BEGAN + (time.time() - BEGAN) / SLOWDOWN))
    return ["LD_PRELOAD=/usr/$LIB/faketime/libfaketimeMT.so.1", "TZ=UTC", f"FAKETIME=@{now} x{1 / SLOWDOWN}"]


class Boot(vm.Machine):
    processors = 1      # with two, the machines mostly spin for a processor that the host has taken away
    memory_mb = 1536
    # The console gets the denials, so a power cut loses none.
    kernel_options = re.sub(r"\b(audit|lsm|loglevel)=\S+", "", vm.KERNEL_OPTIONS)
    kernel_options += " loglevel=6 root=/dev/vda"
    # HAProxy needs cmpxchg16b, so only the kernel goes without it.
    processor = vm.PROCESSOR.removesuffix(",-cx16")
    kernel_options += " clearcpuid=cx16"


class Node(Shell):
    def __init__(self, site, name):
        self.site, self.name, self.number, self.now = site, name, HOSTS[name], None

    def switch_on(self):
        devices = ["-virtfs", f"local,path={SHARE},mount_tag=share,security_model=passthrough"]
        for adapter in SWITCH_OF:
            mac = f"52:54:00:88:0{adapter[-1]}:0{self.number}"
            devices += ["-netdev", f"tap,id={adapter},ifname={self.name}-{adapter},script=no,downscript=no",
                        "-device", f"virtio-net-pci,netdev={adapter},mac={mac},romfile="]
        disk = f"virtio-blk-pci:{self.site.directory}/{self.name}.disk"
        self.now = Boot(self.site, self.name, self.number, devices, [disk], slow_clock())
        self.site.boots.append(self.now)

    def boot(self):
        self.switch_on()
        wait(lambda: self.now.ready or not self.is_up(), f"{self.name} has booted", LIMIT_S)
        self.sh("aa-enabled")
        began = time.monotonic()
        self.sh("sleep 0.5")
        if time.monotonic() - began < 0.5 * SLOWDOWN:
            raise Failure(f"the clock of {self.name} is not slowed down")

    def is_up(self):
        return self.now is not None and self.now.is_up()

    def cut_power(self):
        self.now.crash()

    def plug(self, adapters, plugged):
        for adapter in adapters:
            self.now.tell_hypervisor(f"set_link {adapter} {'on' if plugged else 'off'}")

    def attempt(self, script):
        try:
            done = self.now.exec(*typed(script), check=False, timeout=LIMIT_S)
        except (vm.VmError, OSError) as error:
            return 255, str(error)
        return done.returncode, done.stdout

    def write(self, path, text):
        self.now.write(path, text)

    def panics(self):
        status, log = self.attempt("cat /var/cluster/logs/failfast.log")
        return [] if status else log.splitlines()


class Client(Shell):
    """It has the programs of the nodes."""
    name = "client"

    def __init__(self, site):
        self.site = site

    def attempt(self, script):
        done = subprocess.run(["chroot", self.site.root, *typed(script)], text=True, stdout=subprocess.PIPE,
                              timeout=LIMIT_S)
        return done.returncode, done.stdout


class Rack:
    netns = "rack"      # names the network namespace of this process

    def __init__(self, names, system, packages, folder):
        self.packages, self.directory, self.logs, self.boots = packages, folder, folder, []
        self.machines = {name: Node(self, name) for name in names}
        self.system, self.root = system, None

    def __getitem__(self, name):
        return Client(self) if name == "client" else self.machines[name]

    def nodes(self):
        return [node for node in self.machines.values() if node.is_up()]

    def denials(self):
        return [f"{boot.name}: {line}" for boot in self.boots
                for line in boot.console.read_text(errors="replace").splitlines() if '="DENIED"' in line]

    def wait_well(self, limit=300):
        """Until the status has no problem, and nothing is under way."""
        end, count = time.monotonic() + limit, len(self.machines)
        while re.search(r"^ *[!~] ", said := self["node1"].says("cluster status --short"), re.M) or \
                f"{count} of {count} nodes online" not in said:
            if time.monotonic() > end:
                raise Failure(said)
            time.sleep(SLOWDOWN)

    def roll(self, limit=LIMIT_S):
        """cluster roll --reboot must reboot each node once."""
        booted, one = [], self["node1"]

        def ended():
            off = [name for name, node in self.machines.items() if not node.is_up()]
            if not off and "has stopped" in one.says("sleep 5; cluster status --short"):
                raise Failure(one.says("cluster operation wait cluster.roll"))
            return off

        one.sh("systemd-run --unit=terminal /usr/cluster/bin/cluster roll --reboot -- true")
        for _ in self.machines:     # qemu ends at a reboot
            booted += wait(ended, "a reboot", limit)
            self[booted[-1]].boot()
        wait_members(self)
        expect("The roll is done.", one.sh("cluster operation wait cluster.roll"))
        expect(" ".join(self.machines), " ".join(sorted(booted)))

    def wire(self):
        run("ip", "netns", "attach", self.netns, 1)
        for switch in set(SWITCH_OF.values()):
            run("ip", "link", "add", switch, "up", "type", "bridge", "mcast_snooping", 0)
        run("ip", "link", "set", "lo", "up")
        taps = {f"{name}-{port}": switch for name in self.machines for port, switch in SWITCH_OF.items()}
        for tap, switch in {**taps, "trunk": "public", "vlan10": None, "vlan20": None}.items():
            run("ip", "tuntap", "add", tap, "mode", "tap")
            run("ip", "link", "set", tap, "up", *(["master", switch] if switch else []))
        for prefix, adapter in NETWORKS.values():
            run("ip", "address", "add", f"{prefix}.{HOSTS['client']}/24", "dev", adapter)
        subprocess.Popen([sys.executable, ROOT / "tests/whole/access_ports.py", "10", "20"])

    def build(self):
        self.directory.mkdir(parents=True)
        image.make_disks(self.directory, self.system, self.packages, self.machines)
        self.root = image.overlay(self.system, "client")
        for folder in "dev", "proc":
            run("mount", "--rbind", f"/{folder}", self.root / folder)
        run("mkdir", SHARE)
        self.wire()
        each(self.machines.values(), Node.boot)

    def remove(self):
        for node in self.nodes():
            (self.logs / f"{node.name}.journal").write_text(node.says("journalctl -o short-precise"))
        each(self.nodes(), Node.cut_power)
        for disk in self.directory.glob("*.disk"):
            disk.unlink()

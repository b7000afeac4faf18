"""Virtual machines with Debian's own kernel, emulated by qemu without KVM.

    with Machines(directory) as machines:
        one, two = machines.boot(["node1", "node2"], disks={"node1": ["virtio-blk-pci,serial=x:/tmp/disk"]})
        one.sh("modprobe softdog")              # the output; VmError if it fails
        one.exec("cat", input="text").stdout    # CompletedProcess
        one.crash()                             # power cut

A machine sees the files of the host, which it cannot change: its root file system is an overlay on its first disk.  So all packages of the host
are installed there, too.  The interfaces pub0, priv0 and priv1 connect the machines with each other and with `machines.netns`, a network
namespace of the host.  They have the addresses 10.88.0.N, 10.88.1.N and 10.88.2.N; the host is 10.88.0.254.
"""

import concurrent.futures
import contextlib
import json
import lzma
import os
import pathlib
import re
import shutil
import subprocess
import threading
import time

HERE = pathlib.Path(__file__).resolve().parent
PACKAGES = HERE.parents[1] / "packaging/vm-packages"
LINKS = ("pub0", "priv0", "priv1")
HOST = "10.88.0.254"
BOOT_TIMEOUT_S = 120           # 8 s on a machine that has nothing else to do
EXEC_TIMEOUT_S = 120
MEMORY_MB = 512
INITRD_MODULES = ("virtio_pci", "virtio_console", "9pnet_virtio", "9p", "overlay", "virtio_blk", "ext4")
ROOT_SIZE = "256M"
# After a failed cmpxchg16b, qemu 7.2 has left a pointer in the flags, which crashed the kernel.
PROCESSOR = "Nehalem,+rdrand,-cx16"
# No protection and no self-test that costs time.  Without norandmaps, qemu translates a program again each time that it starts.
KERNEL_OPTIONS = ("console=ttyS0 loglevel=4 panic=-1 net.ifnames=0 nokaslr mitigations=off init_on_alloc=0 cryptomgr.notests audit=0 lsm=capability "
                  "no_timer_check tsc=reliable norandmaps")
# Copies the logs of the cluster to the host as they grow, because a crash loses their end.
FOLLOW_LOGS = """port=$(cd /sys/class/virtio-ports; grep -lx log */name)
mkdir -p /var/log/cluster; cd /var/log/cluster
set -- failfastd.log pmfd.log corosync.log clusterd.log
touch "$@"
setsid tail -q -n 0 -s 0.3 -F "$@" </dev/null >/dev/${port%/name} 2>&1 &
"""
FOLLOW_JOURNAL = """port=$(cd /sys/class/virtio-ports; grep -lx log */name)
journalctl --flush
setsid journalctl -f -o short-precise </dev/null >/dev/${port%/name} 2>&1 &
"""
STATE = """dmesg | tail -n 30
ps -N --ppid 2 -o pid,stat,time,wchan:20,args | cut -c 1-150
[ ! -e /etc/cluster/nodeid ] || timeout 20 cluster status 2>&1
"""
STATE_TIMEOUT_S = 40
REPORT_LINES = 100             # of each log
ROUTINE = re.compile(r"\[(SERV|WD) +\]|active links|MTU (for|manually|changed)|server name:|Configur\w+ link")     # of corosync; not reported


class VmError(Exception):
    pass


def wait(what, timeout, why):
    """Polls until what() is true, and returns its value."""
    deadline = time.monotonic() + timeout
    while not (value := what()):
        assert time.monotonic() < deadline, f"not in {timeout} s: {why}"
        time.sleep(0.5)         # each look costs the machines much time
    return value


def each(function, machines):
    """Calls the function for all machines at the same time."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        return list(pool.map(function, machines))


def missing():
    """What this host lacks to run the tests, as a sentence.  "": nothing."""
    packages = [line for line in PACKAGES.read_text().split("\n") if line and not line.startswith("#")]
    lacking = [package for package in packages if "installed" != subprocess.run(
        ["dpkg-query", "-W", "-f=${db:Status-Status}", package], text=True, capture_output=True, check=False).stdout]
    if lacking:
        return f"{', '.join(lacking)}: not installed; apt install --no-install-recommends {' '.join(lacking)}"
    return "" if os.geteuid() == 0 else "virtual machines need root"


def _kernels():
    """Versions with both kernel and modules, the newest last."""
    found = [path.name.removeprefix("vmlinuz-") for path in pathlib.Path("/boot").glob("vmlinuz-*-amd64")]
    return sorted((v for v in found if pathlib.Path("/lib/modules", v).is_dir()), key=lambda v: [int(n) for n in re.findall(r"\d+", v)])


def _unpack_kernel(version, target):
    """Without KVM, the kernel needs 7 s to unpack itself.  Python needs less than 1 s."""
    image = pathlib.Path(f"/boot/vmlinuz-{version}").read_bytes()
    target.write_bytes(lzma.LZMADecompressor().decompress(image[image.index(b"\xfd7zXZ\0"):]))


def _pack(files):
    """An initrd: a cpio archive in the format "newc".  files: {path: (mode, content)}, directories first."""
    parts = []
    for inode, (path, (mode, content)) in enumerate([*files.items(), ("TRAILER!!!", (0, b""))], 1):
        numbers = [inode, mode, 0, 0, 1, 0, len(content), 0, 0, 0, 0, len(path) + 1, 0]
        name = b"070701" + b"".join(b"%08X" % n for n in numbers) + path.encode() + b"\0"
        parts += [name, bytes(-len(name) % 4), content, bytes(-len(content) % 4)]
    return b"".join(parts)


def _initrd(version):
    modules = []
    for name in INITRD_MODULES:
        lines = subprocess.run(["modprobe", "-S", version, "--show-depends", name], text=True, capture_output=True, check=True).stdout
        modules += [path for path in re.findall(r"^insmod (\S+)", lines, re.M) if path not in modules]
    files = {directory: (0o40755, b"") for directory in ("bin", "modules", "proc", "sys", "dev", "host", "changes", "root")}
    for script in "init", "agent", "systemd":
        files[script] = (0o100755, (HERE / script).read_bytes())
    files["bin/busybox"] = (0o100755, pathlib.Path(shutil.which("busybox")).read_bytes())
    for number, path in enumerate(modules):
        files[f"modules/{number:02}.ko"] = (0o100644, pathlib.Path(path).read_bytes())
    return _pack(files)


def _run(*command):
    subprocess.run(list(map(str, command)), check=True, capture_output=True, text=True)


class Machines:
    """A network and the machines in it.  directory: for their files; it is emptied first, and only the logs stay in it."""

    latest = None               # for the report of a failed test; only one network runs at a time

    def __init__(self, directory):
        self.directory = pathlib.Path(directory)
        self.netns = f"vm{os.getpid()}-{self.directory.name}"
        self.all = {}
        self.boots = []         # a Machine for each boot

    def __enter__(self):
        Machines.latest = self
        version = _kernels()[-1]
        shutil.rmtree(self.directory, ignore_errors=True)
        self.directory.mkdir(parents=True)
        _unpack_kernel(version, self.directory / "vmlinux")
        (self.directory / "initrd").write_bytes(_initrd(version))
        _run("ip", "netns", "add", self.netns)
        try:
            self.in_netns("ip", "link", "set", "lo", "up")
            for link in LINKS:
                self.in_netns("ip", "link", "add", link, "type", "bridge", "forward_delay", 0, "mcast_snooping", 0)
            self.heal()
            self.in_netns("ip", "address", "add", f"{HOST}/24", "dev", "pub0")
        except BaseException:
            _run("ip", "netns", "del", self.netns)
            raise
        return self

    def __exit__(self, *_):
        for machine in self.all.values():
            machine.crash()
        for pattern in "*.disk*", "*.agent", "*.monitor", "vmlinux", "initrd":
            for file in self.directory.glob(pattern):
                file.unlink()
        _run("ip", "netns", "del", self.netns)

    def report(self):
        """Yields (title, text): the logs of the last two boots of each machine, and the state of those that run."""
        for name, machine in self.all.items():
            for boot in [boot for boot in self.boots if boot.name == name][-2:]:
                for file in pathlib.Path(f"{boot.console}.qemu"), boot.console, boot.log:
                    text = file.read_text(errors="replace") if file.exists() else ""
                    if lines := [line for line in text.splitlines() if not ROUTINE.search(line)]:
                        yield str(file), "\n".join(lines[-REPORT_LINES:])
            yield f"state of {name}", machine.state()

    def in_netns(self, *command):
        _run("ip", "netns", "exec", self.netns, *command)

    def cut(self, *links):
        """The machines no longer reach each other over these links."""
        for link in links:
            self.in_netns("ip", "link", "set", link, "down")

    def heal(self):
        for link in LINKS:
            self.in_netns("ip", "link", "set", link, "up")

    def plug(self, machine, plugged):
        """Pulls all network cables of one machine, or plugs them in."""
        for link in LINKS:
            self.in_netns("ip", "link", "set", f"{machine.name}-{link}", "up" if plugged else "down")

    def start(self, name, disks=(), systemd=False):
        """Turns a machine on, and returns before it has booted.  name: node1, ...  disks: "DEVICE:FILE", with a device as in `qemu -device`."""
        number = int(re.sub(r"\D", "", name))
        taps = []
        for link in LINKS:
            tap = f"{name}-{link}"
            with contextlib.suppress(subprocess.CalledProcessError):    # it may exist since an earlier boot
                self.in_netns("ip", "tuntap", "add", tap, "mode", "tap")
            self.in_netns("ip", "link", "set", tap, "master", link, "up")
            mac = f"52:54:00:88:{LINKS.index(link):02x}:{number:02x}"
            taps += ["-netdev", f"tap,id={link},ifname={tap},script=no,downscript=no", "-device", f"virtio-net-pci,netdev={link},mac={mac},romfile="]
        root = self.directory / f"{name}.disk"
        if name not in self.all:
            _run("mkfs.ext4", "-qF", root, ROOT_SIZE)
        kind = SystemdMachine if systemd else Machine
        machine = self.all[name] = kind(self, name, number, taps, [f"virtio-blk-pci,serial=root:{root}", *disks])
        self.boots.append(machine)
        return machine

    def boot(self, names, disks=None):
        machines = [self.start(name, (disks or {}).get(name, ())) for name in names]
        for machine in machines:
            machine.wait_boot()
        return machines


class Machine:
    processor, processors, memory_mb, kernel_options = PROCESSOR, 2, MEMORY_MB, KERNEL_OPTIONS

    def __init__(self, machines, name, number, network, disks, environment=()):
        self.name, self.number = name, number
        self.console = machines.directory / f"{len(machines.boots) + 1}-{name}.console"     # the messages of the kernel in this boot
        self.log = self.console.with_suffix(".log")                                         # and those of the cluster, after follow_logs()
        socket = machines.directory / f"{name}.agent"
        socket.unlink(missing_ok=True)
        self.monitor = machines.directory / f"{name}.monitor"
        storage = []
        for index, disk in enumerate(disks):
            device, file = disk.rsplit(":", 1)
            storage += ["-drive", f"file={file},format=raw,if=none,id=disk{index},cache=unsafe,file.locking=off",
                        "-device", f"{device},drive=disk{index}"]
        self.process = subprocess.Popen(
            ["ip", "netns", "exec", machines.netns, "env", *environment, "qemu-system-x86_64",
             "-name", name, "-nodefaults", "-no-user-config", "-display", "none",
             "-M", "q35", "-accel", "tcg,thread=multi", "-cpu", self.processor, "-smp", str(self.processors),
             "-m", str(self.memory_mb), "-no-reboot",
             "-kernel", machines.directory / "vmlinux", "-initrd", machines.directory / "initrd",
             "-append", f"{self.kernel_options} vm.name={name} vm.number={number}",
             "-global", "ICH9-LPC.noreboot=false",          # as libvirt does: the watchdog iTCO of q35 can reset the machine
             "-device", "i6300esb", "-serial", f"file:{self.console}", "-device", "virtio-serial-pci", "-device", "virtio-scsi-pci,id=scsi",
             "-chardev", f"socket,id=agent,path={socket},server=on,wait=off", "-device", "virtserialport,chardev=agent,name=agent",
             "-chardev", f"file,id=log,path={self.log}", "-device", "virtserialport,chardev=log,name=log",
             "-monitor", f"unix:{self.monitor},server=on,wait=off",
             "-virtfs", "local,path=/,mount_tag=host,security_model=none,readonly=on,multidevs=remap", *network, *storage],
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=open(f"{self.console}.qemu", "w", encoding="utf-8"))
        self.answers, self.changed, self.ready, self.sent = {}, threading.Condition(), False, 0
        self.channel = self._connect(socket)
        threading.Thread(target=self._read, daemon=True).start()

    def _connect(self, path):
        import socket
        channel = socket.socket(socket.AF_UNIX)
        while self.process.poll() is None:
            try:
                channel.connect(str(path))
                return channel.makefile("rw", encoding="utf-8")
            except (FileNotFoundError, ConnectionRefusedError):
                time.sleep(0.01)
        raise VmError(f"qemu ended: {pathlib.Path(f'{self.console}.qemu').read_text(encoding='utf-8')}")

    def _read(self):
        """The agent sends a line when it is ready, and one for each command that has ended."""
        with contextlib.suppress(OSError, ValueError):
            for line in self.channel:
                answer = json.loads(line)
                with self.changed:
                    self.ready = True
                    self.answers[answer.get("id")] = answer
                    self.changed.notify_all()
        with self.changed:
            self.channel = None
            self.changed.notify_all()

    def _wait(self, what, timeout, doing):
        with self.changed:
            if not self.changed.wait_for(lambda: self.channel is None or what(), timeout):
                raise VmError(f"{self.name}: {doing} takes longer than {timeout} s; {self.console}")
            if not what():
                raise VmError(f"{self.name} ended during: {doing}")

    def wait_boot(self):
        self._wait(lambda: self.ready, BOOT_TIMEOUT_S, "the boot")

    def exec(self, *command, input="", check=True, timeout=EXEC_TIMEOUT_S):
        with self.changed:
            self.sent += 1
            number = self.sent
            if self.channel is None:
                raise VmError(f"{self.name} is off")
            self.channel.write(json.dumps({"id": number, "command": list(map(str, command)), "input": input}) + "\n")
            self.channel.flush()
        self._wait(lambda: number in self.answers, timeout, " ".join(map(str, command)))
        answer = self.answers.pop(number)
        done = subprocess.CompletedProcess(command, answer["code"], answer["stdout"], answer["stderr"])
        if check and done.returncode:
            raise VmError(f"{self.name}: {' '.join(map(str, command))}: exit {done.returncode}: {(done.stderr or done.stdout).strip()}")
        return done

    def sh(self, script, **options):
        return self.exec("/bin/sh", "-ec", script, **options).stdout

    def succeeds(self, script):
        return self.exec("/bin/sh", "-ec", script, check=False).returncode == 0

    def follow_logs(self):
        self.sh(FOLLOW_LOGS)

    def state(self):
        if self.is_up() and not self.ready:
            return f"{self.name} has not finished its boot"
        try:
            return self.sh(STATE, check=False, timeout=STATE_TIMEOUT_S)
        except (VmError, OSError) as error:
            return str(error)

    def virtio_disk(self, serial):
        return "/dev/" + self.sh(f"cd /sys/class/block; grep -lx {serial} */serial").split("/")[0]

    def write(self, path, text, mode=0o644):
        self.exec("/bin/sh", "-ec", 'mkdir -p "$(dirname "$1")"; cat >"$1"; chmod "$2" "$1"', "write", path, f"{mode:o}", input=text)

    def copy(self, source, path):
        """A file of the host.  The machine sees it below /host, too."""
        self.exec("cp", f"/host{pathlib.Path(source).resolve()}", path)

    def tell_hypervisor(self, command):
        """A command of the monitor of qemu.  Its second prompt says that it is done."""
        import socket
        with socket.socket(socket.AF_UNIX) as monitor:
            monitor.connect(str(self.monitor))
            monitor.sendall(f"{command}\n".encode())
            said = b""
            while said.count(b"(qemu)") < 2 and (more := monitor.recv(4096)):
                said += more

    def is_up(self):
        return self.process.poll() is None

    def wait_end(self, timeout):
        """Waits until the machine is off, for example after a reset."""
        try:
            self.process.wait(timeout)
        except subprocess.TimeoutExpired:
            raise VmError(f"{self.name} is still up after {timeout} s; {self.console}") from None

    def power_off(self):
        """In order: data that the machine has written is on its disks."""
        with contextlib.suppress(VmError):
            self.exec("/bin/sh", "-c", "sync; echo o >/proc/sysrq-trigger")
        self.wait_end(30)

    def crash(self):
        if self.is_up():
            self.process.kill()
        self.process.wait()


class SystemdMachine(Machine):
    kernel_options = f"{KERNEL_OPTIONS} vm.systemd"

    def follow_logs(self):
        self.sh(FOLLOW_JOURNAL)


if __name__ == "__main__":
    print(missing())

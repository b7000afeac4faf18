"""Fresh Debian systems that boot with systemd, as containers, with their networks and a shared disk.

The caller runs in its own mount, network and pid namespaces (see live.py).  Its network namespace is the
switch, so no packet leaves it, and all machines end with the caller.
"""
import concurrent.futures
import os
import pathlib
import shutil
import signal
import subprocess
import threading
import time

import clusterlab_disks as disks

ROOT = pathlib.Path(__file__).resolve().parents[2]
# What a server has after the Debian installer.
SYSTEM = ("systemd systemd-sysv dbus openssh-server sudo curl iproute2 iputils-ping procps nftables "
          "e2fsprogs openssh-client").split()
# RUST=1: the coreutils and the sudo of Ubuntu 26.04 replace those of Debian.
RUST = ["rust-coreutils", "sudo-rs"] if os.environ.get("RUST") else []
USE_RUST = """for program in /usr/lib/cargo/bin/coreutils/* /usr/lib/cargo/bin/sudo; do
    name=${program##*/}
    if [ "$name" = sudo ] || grep -qxF "/usr/bin/$name" /var/lib/dpkg/info/coreutils.list; then
        ln -sf "$program" /usr/bin/
    fi
done
sync --version | grep uutils; sudo --version 2>&1 | grep sudo-rs
"""
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
APT = {"DEBIAN_FRONTEND": "noninteractive", "LC_ALL": "C.UTF-8"}
ADAPTERS = ("eth0", "priv0", "priv1")       # adapter K of machine N has the address 10.88.K.N
NUMBERS = {"node1": 1, "node2": 2, "node3": 3, "node4": 4, "client": 101}
HOSTS = {**NUMBERS, "witness": 101, **{f"app{n}": 200 + n for n in range(1, 5)}}
DISK_BYTES = 256 << 20
LIMIT_S = 120
# The kernel has only loop devices.  This unit shows one of them in /sys as a disk with an identity.
DISK_UNIT = """[Unit]
DefaultDependencies=no
Before=sysinit.target
[Service]
Type=oneshot
ExecStart=sh -c 'for n in $$(seq 0 255); do mknod /dev/loop$$n b 7 $$n; done'
ExecStart=mknod /dev/loop-control c 10 237
ExecStart=sh -c '[ -e /dev/fuse ] || mknod /dev/fuse c 10 229'
ExecStart=mknod /dev/nvme0n1 b 7 {minor}
ExecStart=ln -s nvme0n1 /dev/sdb
""" + "".join(f"ExecStart=mount --bind /var/lib/mock/sys/{k} {v}\n" for k, v in disks.COVERED.items())


class Failure(Exception):
    pass


def run(*command, **more):
    done = subprocess.run([str(c) for c in command], text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, stdin=subprocess.DEVNULL, check=False, **more)
    if done.returncode:
        raise Failure(f"{command}: {done.stdout}")
    return done.stdout


def wait(condition, what, limit=LIMIT_S):
    end = time.monotonic() + limit
    while not (result := condition()):
        if time.monotonic() > end:
            raise Failure(f"waited {limit} s for this: {what}")
        time.sleep(0.2)
    return result


def each(machines, action):
    """Does the same on several machines at once."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        return list(pool.map(action, machines))


def describe(operands):
    """One line that changes when these operands of "apt install" need other downloads."""
    words = (run("dpkg-deb", "--field", word, "Depends", "Recommends") if word.endswith(".deb") else word
             for word in operands)
    return " ".join(" ".join(words).split())


def tree_of(script, *words):
    return pathlib.Path(subprocess.check_output([ROOT / "packaging" / script, *words], text=True).strip())


def write_file(root, path, text, mode=0o644):
    file = root / path.lstrip("/")
    file.parent.mkdir(parents=True, exist_ok=True)
    file.unlink(missing_ok=True)
    file.write_text(text)
    file.chmod(mode)


def fresh_system(suite, downloads, installed=(*SYSTEM, *RUST)):
    """The directory of a fresh system.  The machines reach no mirror, so its cache of apt gets all that they
    install: downloads has the operands of each "apt install"."""
    root = tree_of("fresh-debian", suite, *installed)
    apt = ["apt-get", "-qy", "-o", f"Dir={root}", "-o", f"Dir::State::status={root}/var/lib/dpkg/status"]
    env = {**os.environ, **APT, "APT_CONFIG": f"{root}.apt.conf"}
    pathlib.Path(env["APT_CONFIG"]).write_text(f'Dir "{root}";\n')

    done = root / "var/cache/apt/downloaded"        # apt needs seconds even if nothing is missing

    def download(known):
        wanted = {describe(operands): operands for operands in downloads}
        if not set(wanted) - known:
            return
        for key in set(wanted) - known:
            run(*apt, "install", "--download-only", "--reinstall", *wanted[key], env=env)
        run(*apt, "upgrade", "--download-only", env=env)
        run("chroot", root, "apt-cache", "gencaches")
        done.write_text("\n".join(known | set(wanted)))
    try:
        download(set(done.read_text().splitlines()) if done.exists() else set())
    except Failure:             # the mirror has newer versions by now
        run(*apt, "update", env=env)
        download(set())
    return root


class Shell:
    """Runs shell scripts on a machine.  A subclass provides site, name and attempt()."""

    def works(self, script):
        return self.attempt(script)[0] == 0

    def says(self, script):
        return self.attempt(script)[1]

    def sh(self, script):
        status, output = self.attempt(script)
        with open(self.site.logs / "transcript", "a") as log:
            log.write(f"{time.strftime('%T')} {self.name}# {script.strip()}\n{output}")
        if status:
            raise Failure(f"{self.name}# {script.strip()}\n{output}exit status {status}")
        return output


class Machine(Shell):
    def __init__(self, site, name):
        self.site, self.name, self.number = site, name, NUMBERS[name]
        self.folder, self.process, self.watcher = site.top / name, None, None
        self.root, self.cgroup = self.folder / "root", site.cgroup / name
        self.adapters = ADAPTERS if name != "client" else ADAPTERS[:1]
        self.path, self.loop = PATH, None

    def write(self, path, text, mode=0o644):
        write_file(self.root, path, text, mode)

    def make(self):
        for part in ("upper", "scratch", "root"):
            (self.folder / part).mkdir(parents=True)
        run("mount", "-t", "overlay", "overlay", self.root, "-o",
            f"lowerdir={self.site.system},upperdir={self.folder}/upper,workdir={self.folder}/scratch")
        self.write("/etc/hostname", f"{self.name}\n")
        self.write("/etc/machine-id", f"{self.number:032x}\n")
        self.write("/etc/resolv.conf", "")
        self.write("/etc/hosts", "127.0.0.1 localhost\n::1 localhost\n" +
                   "".join(f"10.88.0.{number} {name}\n" for name, number in HOSTS.items()))
        self.write("/etc/apt/apt.conf.d/yes", 'APT::Get::Assume-Yes "true";\n')
        (self.root / "var/log/journal").mkdir(exist_ok=True)
        key = self.site.top / "key"
        self.write("/root/.ssh/id_ed25519", key.read_text(), 0o600)
        self.write("/root/.ssh/authorized_keys", key.with_suffix(".pub").read_text())
        self.write("/root/.ssh/known_hosts",
                   "* " + (self.root / "etc/ssh/ssh_host_ed25519_key.pub").read_text())
        if self.name != "client":
            self.connect_disk()

    def connect_disk(self):
        """The loop device ends when its last user closes it."""
        device = run("losetup", "--find", "--show", self.site.top / "disk").strip()
        self.loop = open(device, "rb")
        run("losetup", "--detach", device)
        disks.make_sys(self.root / "var/lib", "mock")
        minor = device.removeprefix("/dev/loop")
        files, links = disks.sys_tree(disks.Disk("nvme", 1, "eui.0025385971b2c3d4", "", ()),
                                      disks.Block("nvme0n1", f"7:{minor}", DISK_BYTES // 512))
        for path, content in files.items():
            if content is None:
                (self.root / "var/lib/mock/sys" / path).mkdir(parents=True, exist_ok=True)
            else:
                self.write(f"/var/lib/mock/sys/{path}", f"{content}\n")
        for path, target in links.items():
            (self.root / "var/lib/mock/sys" / path).unlink(missing_ok=True)
            (self.root / "var/lib/mock/sys" / path).symlink_to(target)
        self.write("/etc/systemd/system/mock-disk.service", DISK_UNIT.format(minor=minor))
        run("systemctl", f"--root={self.root}", "add-wants", "sysinit.target", "mock-disk.service")

    def give_packages(self, folder):
        """Puts the packages into /root, in place of earlier ones."""
        for old in self.root.glob("root/*.deb"):
            old.unlink()
        for deb in folder.glob("*.deb"):
            if "-dbgsym_" not in deb.name:
                shutil.copy(deb, self.root / "root")

    def plug(self):
        run("ip", "netns", "add", self.name)
        run("ip", "-n", self.name, "link", "set", "lo", "up")
        for k, adapter in enumerate(self.adapters):
            run("ip", "link", "add", f"{self.name}-{k}", "up", "master", f"switch{k}", "type", "veth",
                "peer", "name", adapter, "address", f"02:00:0a:58:{k:02x}:{self.number:02x}",
                "netns", self.name)
            run("ip", "-n", self.name, "address", "add", f"10.88.{k}.{self.number}/24", "dev", adapter)
            run("ip", "-n", self.name, "link", "set", adapter, "up")

    def unplug_at_end(self):
        """Else the addresses of a dead machine would still answer."""
        self.process.wait()
        for k in range(len(self.adapters)):
            run("ip", "link", "del", f"{self.name}-{k}")
        run("ip", "netns", "del", self.name)
        remove_cgroup(self.cgroup)

    def boot(self, *kernel_options):
        self.plug()
        self.cgroup.mkdir()
        with open(self.site.logs / f"{self.name}.console", "a") as log:
            self.process = subprocess.Popen(
                ["sh", "-c", 'echo 0 >"$0/cgroup.procs" && exec "$@"', self.cgroup,
                 "systemd-nspawn", "--quiet", "--boot", "--register=no", "--keep-unit", "--console=pipe",
                 f"--directory={self.root}", f"--machine={self.name}", "--resolv-conf=off", "--timezone=off",
                 "--link-journal=no", f"--network-namespace-path=/run/netns/{self.name}", "--capability=all",
                 "--system-call-filter=bpf open_by_handle_at fanotify_init fanotify_mark",
                 f"--bind={self.site.top}/shared:/shared",
                 "--", *kernel_options],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                env={**os.environ, "SYSTEMD_NSPAWN_API_VFS_WRITABLE": "network"})
        self.watcher = threading.Thread(target=self.unplug_at_end, daemon=True)
        self.watcher.start()
        wait(lambda: self.works("systemctl is-active multi-user.target"), f"{self.name} has booted")

    def is_up(self):
        return self.watcher is not None and self.watcher.is_alive()

    def wait_end(self):
        wait(lambda: not self.is_up(), f"{self.name} is off")

    def init(self):
        """The process id of its systemd; None: it does not run."""
        found = subprocess.run(["pgrep", "-x", "-P", str(self.process.pid), "systemd"], capture_output=True,
                               check=False).stdout
        return int(found) if found else None

    def cut_power(self):
        if pid := self.is_up() and self.init():
            os.kill(pid, signal.SIGKILL)
        self.wait_end()

    def attempt(self, script):
        """Types the lines as root.  Returns (exit status, output); it stops at the first failure."""
        if not (pid := self.is_up() and self.init()):
            return 255, f"{self.name} is off"
        # A panic first stops all processes.  nsenter would stop with its child, and never see its end.
        done = subprocess.run(
            ["nsenter", f"--target={pid}", "--mount", "--uts", "--ipc", "--net", "--pid", "--root", "--wd",
             "--no-fork", "sh", "-c", 'cd; bash -ec "$0"; exit', script],
            env={"PATH": self.path, "HOME": "/root", **APT}, text=True,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=900,
            errors="replace", check=False)
        return done.returncode, done.stdout

    def panics(self):
        log = self.root / "var/cluster/logs/failfast.log"
        return log.read_text().splitlines() if log.exists() else []

    def remove(self):
        if self.watcher:
            self.cut_power()
        with open(self.site.logs / f"{self.name}.journal", "w") as log:
            subprocess.run(["chroot", self.root, "journalctl", "--merge", "-o", "short-precise"], stdout=log,
                           stderr=log, check=False)
        run("umount", "--lazy", self.root)
        if self.loop:
            self.loop.close()


def remove_cgroup(cgroup):
    wait(lambda: "populated 0" in (cgroup / "cgroup.events").read_text(), f"{cgroup} is empty")
    for folder, _, _ in os.walk(cgroup, topdown=False):
        os.rmdir(folder)


class Site:
    """Three nodes and a client that have booted, with the packages of a folder in /root."""

    def __init__(self, system, packages, last_release, logs):
        self.system, self.packages, self.last_release = system, packages, last_release
        self.logs, self.machines = logs, {}
        self.top, self.cgroup = pathlib.Path("/run/site"), pathlib.Path("/sys/fs/cgroup")
        self.cgroup /= f"parhelion-live-{os.urandom(4).hex()}"

    def __getitem__(self, name):
        return self.machines[name]

    def add(self, name):
        machine = Machine(self, name)
        machine.make()
        self.machines[name] = machine
        machine.give_packages(self.packages)
        machine.boot()
        if RUST:
            machine.sh(USE_RUST)
        return machine

    def nodes(self):
        """The nodes that are up."""
        return [m for name, m in sorted(self.machines.items()) if name != "client" and m.is_up()]

    def connect(self, machine, connected):
        """Takes the machine off the interconnect, or puts it back.  The client still hears it."""
        for k in range(1, len(ADAPTERS)):
            switch = ["master", f"switch{k}"] if connected else ["nomaster"]
            run("ip", "link", "set", f"{machine.name}-{k}", *switch)

    def build(self):
        self.logs.mkdir(parents=True)
        self.top.mkdir()
        run("mount", "-t", "tmpfs", "tmpfs", self.top)
        self.cgroup.mkdir()
        (self.top / "shared").mkdir()
        run("truncate", "-s", DISK_BYTES, self.top / "disk")
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.top / "key")
        for k in range(len(ADAPTERS)):
            run("ip", "link", "add", f"switch{k}", "up", "type", "bridge")
        each(("node1", "node2", "node3", "client"), self.add)

    def remove(self):
        each(self.machines.values(), Machine.remove)
        for k in range(len(ADAPTERS)):
            run("ip", "link", "del", f"switch{k}")
        remove_cgroup(self.cgroup)
        run("umount", "--lazy", self.top)
        self.top.rmdir()

"""A cluster of simulated machines on one host: the library behind `clusterlab`, also used by tests.

    lab = Lab("demo")
    lab.up(nodes=3)
    lab.exec("node1", "ip", "addr")         # subprocess.CompletedProcess; check=False: no exception on failure
    lab.crash("node1"); lab.boot("node1")
    lab.partition("1,2|3"); lab.heal()
    lab.down()

Files of a lab.  down() removes them all:
    /run/clusterlab/NAME/lab.json       the configuration of the lab; written by up()
    /run/clusterlab/NAME/faults.json    see clusterlab_switch.Faults
    /run/clusterlab/NAME/NODE.json      the state of the node; written only by its keeper
    /run/clusterlab/NAME/lock           flock(2): one change at a time
    /run/clusterlab/NAME/disks.json     see clusterlab_disks.Disks
    /var/lib/clusterlab/NAME/NODE/      the node's private disk;  .../shared/: /shared of all nodes;  .../disks/: the shared disks
    <cgroup2>/clusterlab/NAME/NODE/     the processes of the node
The processes of a lab are found by their argv[0], "labnode: LAB NODE", not by these files.  So down() also cleans up after a clusterlab
that was killed.
"""

import concurrent.futures
import contextlib
import dataclasses
import fcntl
import hashlib
import json
import os
import pathlib
import re
import select
import shutil
import signal
import subprocess
import time

import clusterlab_disks
import clusterlab_sites
import clusterlab_switch as switch
from clusterlab_system_disk import SystemDisk

RUN = pathlib.Path("/run/clusterlab")
DISKS = pathlib.Path("/var/lib/clusterlab")
DEFAULT_NAME = "lab"
DEFAULT_HOOK = "/usr/cluster/lib/sc/node-boot"
BOOT_LOG = "/var/log/boot.log"
SPAWN_LOG = "/var/log/spawn.log"
PREFIX = "/usr/cluster"
TOOLS = "/run/lab"      # in a node: the directory of this file, with labprobe; last in the PATH
PATIENT_TAKEOVER_MS = 2000      # longer than the stalls of a busy or virtual host
FREEZE_TIMEOUT_S = 5
DEATH_TIMEOUT_S = 20
KEEPER_TIMEOUT_S = 2
DISK_FILESYSTEMS = {"ext2", "ext3", "ext4", "xfs", "btrfs", "f2fs", "zfs", "bcachefs"}


class LabError(Exception):
    """The message is one line for the user: the problem and its solution."""


def _helper():
    """labnode is in the same directory as this file, both in the build tree and after installation."""
    path = pathlib.Path(__file__).resolve().parent / "labnode"
    if not path.exists():
        raise LabError(f"{path}: missing; build Parhelion (ninja) and use clusterlab from the build tree, or install it")
    return str(path)


def _cgroup_root():
    """Directory for all labs in the cgroup2 hierarchy.  None: this host has no cgroup2."""
    for line in pathlib.Path("/proc/self/mounts").read_text().splitlines():
        _, where, kind, *_ = line.split()
        if kind == "cgroup2":
            return pathlib.Path(where) / "clusterlab"
    return None


def _disk_mounts():
    """Mount points of other disk file systems of the host (/usr, /home, ...), because an overlay of / does not contain them."""
    found = []
    for line in pathlib.Path("/proc/self/mountinfo").read_text().splitlines():
        fields, _, tail = line.partition(" - ")
        where, kind = fields.split()[4], tail.split()[0]
        plain = re.fullmatch(r"/[\w./+-]+", where) and not where.startswith(("/run/", "/tmp/", "/dev/", "/proc/", "/sys/"))
        if plain and kind in DISK_FILESYSTEMS and os.path.isdir(where) and not where.startswith(str(DISKS)):
            found.append(where)
    return sorted(set(found))


def _argv0(pid):
    """Returns "" if the process has ended or is a zombie."""
    try:
        return pathlib.Path(f"/proc/{pid}/cmdline").read_bytes().split(b"\0", 1)[0].decode(errors="replace")
    except OSError:
        return ""


def _processes():
    """(pid, lab, node) of every labnode process of this pid namespace and those below it."""
    for entry in os.listdir("/proc"):
        if entry.isdigit():
            words = _argv0(entry).split()
            if len(words) == 3 and words[0] == "labnode:":
                yield int(entry), words[1], words[2]


def _is_inside(pid):
    """Whether the process is in a pid namespace below ours."""
    with contextlib.suppress(OSError):
        for line in pathlib.Path(f"/proc/{pid}/status").read_text().splitlines():
            if line.startswith("NSpid:"):
                return len(line.split()) > 2
    return False


def _pids_in(namespace):
    for entry in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            if os.readlink(f"/proc/{entry}/ns/pid") == namespace:
                yield int(entry)


def _wait_death(pid, timeout=DEATH_TIMEOUT_S):
    """True: the process has ended.  False: timeout."""
    try:
        fd = os.pidfd_open(pid)
    except ProcessLookupError:
        return True
    try:
        return bool(select.select([fd], [], [], timeout)[0])
    finally:
        os.close(fd)


def _kill(pid):
    with contextlib.suppress(ProcessLookupError):
        os.kill(pid, signal.SIGKILL)


def _remove_cgroup(path):
    """Kills the processes of the cgroup, and removes its directories, the deepest first."""
    if path is None or not path.exists():
        return
    with contextlib.suppress(OSError):
        (path / "cgroup.kill").write_text("1")
        _wait_cgroup(path, "populated", 0)
    for directory, _, _ in os.walk(path, topdown=False):
        with contextlib.suppress(FileNotFoundError):
            os.rmdir(directory)


def _wait_cgroup(path, key, value):
    """Waits until cgroup.events contains "KEY VALUE".  False after FREEZE_TIMEOUT_S."""
    wanted = f"{key} {value}"
    deadline = time.monotonic() + FREEZE_TIMEOUT_S
    with open(path / "cgroup.events", encoding="ascii") as events:
        poller = select.poll()
        poller.register(events, select.POLLPRI)
        while True:
            events.seek(0)
            if wanted in events.read().splitlines():
                return True
            left = deadline - time.monotonic()
            if left <= 0:
                return False
            poller.poll(left * 1000)


def _read_json(path):
    try:
        return json.loads(path.read_text())
    except FileNotFoundError:
        return None


def _write_json(path, data):
    temporary = path.with_suffix(".new")
    temporary.write_text(json.dumps(data) + "\n")
    temporary.rename(path)


def lab_names():
    """All labs that have any files or processes."""
    names = {lab for _, lab, _ in _processes()}
    cgroups = _cgroup_root()
    for directory in (RUN, DISKS, cgroups):
        if directory and directory.is_dir():
            names |= {entry.name for entry in directory.iterdir() if entry.is_dir()}
    return sorted(names)


@dataclasses.dataclass(frozen=True)
class NodeStatus:
    name: str
    state: str              # up, frozen, crashed, panicked, off, exited; down: never booted
    pid: int = 0            # the host's pid of the node's pid 1
    mono_ns: int = 0        # CLOCK_MONOTONIC when this state began
    wall: float = 0.0


class _InNode(subprocess.Popen):
    """As a context manager, it waits for the command.  After an exception it kills the command first, because the wait might never end."""

    def __exit__(self, kind, *rest):
        if kind:
            self.kill()
        super().__exit__(kind, *rest)


class Lab:
    """One lab.  Methods that change something wait for the lock of the lab.  All methods raise LabError."""

    default_variables = {}      # what `variables` of a new Lab begins with
    syncs_disks = True          # False: a sync in a node does not wait for the disk of the host.  A crash of a node loses no write either way
    observers = []              # each gets lab_begins(lab), and lab_ends(lab) while the disks of the lab still exist

    def __init__(self, name=None):
        self.name = name or os.environ.get("CLUSTERLAB") or DEFAULT_NAME
        if not re.fullmatch(r"[a-z0-9][a-z0-9-]{0,30}", self.name):
            raise LabError(f"{self.name}: not a valid name for a lab; use lower-case letters, digits and dashes")
        self.run = RUN / self.name
        self.disks = DISKS / self.name
        root = _cgroup_root()
        self.cgroup = root / self.name if root else None
        self.helper = _helper()
        self._lock_fd = None
        # Simulated machines have no watchdog, and most of their disks no reservations.
        self.variables = {"LAB_ACCEPT_UNFENCED_DATA": "yes", **self.default_variables}       # more environment for programs in the nodes; only names with LAB in front arrive

    # ---- state ----

    def config(self):
        config = _read_json(self.run / "lab.json")
        if config is None:
            raise LabError(f"lab {self.name} is not up; clusterlab up")
        return config

    def names(self):
        """node1, ... and client1, ... of this lab."""
        config = self.config()
        return _names(config["nodes"], config["clients"])

    def sites(self):
        """{node: 1, 2 ...}; empty in a lab without sites."""
        return clusterlab_sites.of_nodes(self.config().get("sites", []))

    def address(self, name, link="pub0"):
        return switch.address(name, link, self.sites().get(name, 0))

    def status(self, name):
        self._check_name(name)
        data = _read_json(self.run / f"{name}.json")
        if data is None:
            return NodeStatus(name, "down")
        state, pid = data["state"], data["pid"]
        if state == "up" and _argv0(pid) != self._argv0(name):
            state = "crashed"       # its keeper was killed, too
        if state == "up" and self._is_frozen(name):
            state = "frozen"
        return NodeStatus(name, state, pid if state in ("up", "frozen") else 0, data["mono_ns"], data["wall"])

    def faults(self):
        data = _read_json(self.run / "faults.json")
        return switch.Faults.from_json(data) if data else switch.Faults()

    def pid(self, name):
        """The host's pid of the node's pid 1."""
        status = self.status(name)
        if not status.pid:
            raise LabError(f"{name} is not up ({status.state}); clusterlab boot {name}")
        return status.pid

    def disk_path(self, name, path):
        """The path on the host of a file that the node has written.  Also works for a dead node."""
        if self._has_system_disk(name) and self._lock_fd is None and not self._system_disk(name).has_power():
            with self._lock():          # after a panic
                if self.wait_end(name).state != "down" and not self._system_disk(name).has_power():
                    self._mount_system_disk(name)
        path = pathlib.PurePosixPath(path)
        mounts = [m for m in self.config()["mounts"] if m == "/" or path.is_relative_to(m)]
        mount = max(mounts, key=len)
        return self._disk(name, mount) / "upper" / path.relative_to(mount)

    def _check_name(self, name):
        if name not in self.names():
            raise LabError(f"{name}: no such node in lab {self.name}; it has {', '.join(self.names())}")

    def _argv0(self, name):
        return f"labnode: {self.name} {name}"

    def _disk(self, name, mount):
        top = self._system_disk(name).top if self._has_system_disk(name) else self.disks / name
        return top / ("root" if mount == "/" else mount.strip("/").replace("/", "-"))

    def _node_cgroup(self, name):
        return self.cgroup / name if self.cgroup else None

    def _is_frozen(self, name):
        if not self.cgroup:
            return (self.run / f"{name}.frozen").exists()
        with contextlib.suppress(OSError):
            return (self._node_cgroup(name) / "cgroup.freeze").read_text().strip() == "1"
        return False

    @contextlib.contextmanager
    def _lock(self):
        """Allows only one change at a time.  down() deletes the lock file while it holds the lock, so check that our file still exists."""
        while True:
            _mkdir(self.run)
            try:
                fd = os.open(self.run / "lock", os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
            except FileNotFoundError:
                continue            # a down() has just removed the directory
            fcntl.flock(fd, fcntl.LOCK_EX)
            with contextlib.suppress(FileNotFoundError):
                if os.stat(self.run / "lock").st_ino == os.fstat(fd).st_ino:
                    break
            os.close(fd)
        self._lock_fd = fd
        try:
            yield
        finally:
            self._lock_fd = None
            os.close(fd)

    @contextlib.contextmanager
    def _changing(self):
        """Takes the lock.  The lab must exist."""
        self.config()
        with self._lock():
            yield self.config()

    # ---- the helper ----

    def _labnode(self, node, *args, input=None):
        """Runs labnode and returns its stdout.  It inherits the lock: if this process is killed, the next one waits until labnode has ended."""
        argv = [self._argv0(node), *map(str, args)]
        done = subprocess.run(argv, executable=self.helper, input=input, text=True, capture_output=True,
                              pass_fds=[self._lock_fd] if self._lock_fd is not None else [],
                              **({} if input is not None else {"stdin": subprocess.DEVNULL}))
        if done.returncode != 0:
            said = done.stderr.strip().splitlines()
            raise LabError(said[-1].removeprefix("clusterlab: ") if said else f"{node}: labnode {args[0]} failed")
        return done.stdout

    def _ip(self, node, pid, batch):
        """Run a batch of ip commands in the network namespace of a process."""
        self._labnode(node, "net", pid, "ip", "-batch", "-", input=batch)

    def _enter_args(self, verb, name):
        cgroup = f"{self._node_cgroup(name)}/init" if self.cgroup else "-"
        return [self._argv0(name), verb, str(self.pid(name)), cgroup]

    def _environment(self, name):
        """The variables for the node: the terminal, and the names of the lab and its nodes."""
        keep = {key: os.environ[key] for key in ("TERM", "PS1") if key in os.environ}
        return {**keep, **self.variables, "LAB": self.name, "LAB_NODE": name,
                "LAB_NODES": " ".join(_names(self.config()["nodes"], 0)), "LAB_SITES": " ".join(map(str, self.sites().values()))}

    # ---- life of a lab ----

    def up(self, nodes=3, clients=1, boot_hook=None, stage=None, setup=None, progress=lambda text: None, sites=(), round_trip_ms=0,
           system_disks=False, programs=False):
        """Creates the lab and boots all its machines.

        boot_hook: shell command to run in each node after boot; "": none; default: DEFAULT_HOOK if it exists in the node.
        stage: staged installation (DESTDIR) with the /usr/cluster for the nodes.  setup: program to run once in each node as
        `SETUP NODE` before the boot hook.  sites: how many of the nodes are in each site.  round_trip_ms: through the router.
        system_disks: each node writes to a disk of its own, for system_disk().  programs: /usr/cluster is on that disk, too.
        """
        _check_request(nodes, clients, stage, setup)
        _check_sites(nodes, sites, round_trip_ms)
        with self._lock():
            if (self.run / "lab.json").exists():
                raise LabError(f"lab {self.name} already exists; clusterlab --lab {self.name} down")
            try:
                self._wipe()        # files that a lab with this name left after a crash of the host
                self._create(nodes, clients, boot_hook, stage, sites, round_trip_ms,
                             {"system_disks": system_disks or programs, "programs": programs})
                for observer in self.observers:
                    observer.lab_begins(self)
                self._boot_all(setup, progress)
            except BaseException:
                self._wipe()
                self._remove_run()
                raise

    def down(self):
        """Removes the whole lab.  No error if it does not exist."""
        if self.name not in lab_names():
            return
        with self._lock():
            self._wipe()
            self._remove_run()

    def _create(self, nodes, clients, boot_hook, stage, sites, round_trip_ms, disk_options):
        _mkdir(self.disks)
        self.disks.chmod(0o755)
        (self.disks / "shared").mkdir()
        if self.cgroup:
            _mkdir(self.cgroup / "keepers")
        config = {"nodes": nodes, "clients": clients, "hook": boot_hook, "switch": 0, "mounts": ["/", *_disk_mounts()],
                  "stage": str(pathlib.Path(stage).resolve()) if stage else None, "sites": list(sites), "round_trip_ms": round_trip_ms,
                  **disk_options}
        _write_json(self.run / "lab.json", config)
        config["switch"] = int(self._labnode("switch", "switch", self._keeper_cgroup(), int(round_trip_ms * 500000)))
        _write_json(self.run / "lab.json", config)
        self._ip("switch", config["switch"], switch.batch_switch())
        if sites:
            batch, batch6 = clusterlab_sites.batch_router(len(sites), bool(round_trip_ms))
            self.router("sysctl", "-q", *clusterlab_sites.SYSCTLS, *["net.ipv4.conf.distance.rp_filter=0"] * bool(round_trip_ms))
            self.router("ip", "-batch", "-", input=batch)
            self.router("ip", "-6", "-batch", "-", input=batch6)

    def router(self, *cmd, input=None):
        """Runs a program of the host in the network namespace of the switch, and returns its output."""
        return self._labnode("switch", "net", self.config()["switch"], *cmd, input=input)

    def _boot_all(self, setup, progress):
        with concurrent.futures.ThreadPoolExecutor(max_workers=os.cpu_count() or 2) as pool:
            boots = {pool.submit(self._boot, name, setup): name for name in self.names()}
            try:
                for boot in concurrent.futures.as_completed(boots):
                    boot.result()
                    progress(f"{boots[boot]} is up")
            except BaseException:
                pool.shutdown(cancel_futures=True)
                raise

    def _wipe(self):
        """Removes everything except the lock."""
        self.release_system_disks()
        for observer in self.observers:
            observer.lab_ends(self)
        self._kill_nodes()
        while mine := self._processes():
            for pid in mine:
                _kill(pid)
            for pid in mine:
                if not _wait_death(pid):
                    raise LabError(f"process {pid} of lab {self.name} does not die; see /proc/{pid}/stack")
        with _disk_errors():
            for directory in self.disks.glob("node*"):
                SystemDisk(directory).unmount()
            clusterlab_disks.detach_loops(self.name)
        if self.cgroup:
            _remove_cgroup(self.cgroup)
            _rmdir_if_empty(self.cgroup.parent)
        shutil.rmtree(self.disks, ignore_errors=False, onerror=_ignore_missing)
        _rmdir_if_empty(DISKS)
        for path in self.run.iterdir():
            if path.name != "lock":
                path.unlink()

    def _processes(self, but=()):
        return [pid for pid, lab, node in _processes() if lab == self.name and node not in but]

    def _kill_nodes(self):
        """Kills the processes inside the nodes first.  Then keepers and callers of exec reap them and end by themselves.  Otherwise they would
        remain as zombies until pid 1 of the host reaps them."""
        for pid in self._processes():
            if _is_inside(pid):
                _kill(pid)
        deadline = time.monotonic() + KEEPER_TIMEOUT_S
        for pid in self._processes(but=("switch", "power")):
            _wait_death(pid, max(0, deadline - time.monotonic()))

    def _remove_run(self):
        """Removes the lock last.  A process that was waiting for it notices that it is gone, and creates a new one."""
        (self.run / "lock").unlink(missing_ok=True)
        _rmdir_if_empty(self.run)
        _rmdir_if_empty(RUN)

    def _keeper_cgroup(self):
        return self.cgroup / "keepers" if self.cgroup else "-"

    # ---- life of a node ----

    def boot(self, name, stage=None):
        """Starts a node that crashed, panicked or was shut down.  Its disk and cables stay the same.

        stage: another installation for this node, from now on."""
        with self._changing() as config:
            if self.status(name).pid:
                raise LabError(f"{name} is already up; clusterlab crash {name}, or reboot")
            self.wait_end(name)         # the keeper of the last boot still kills what it finds in the cgroup
            if stage:
                _check_stage(stage)
                config.setdefault("stages", {})[name] = str(pathlib.Path(stage).resolve())
                _write_json(self.run / "lab.json", config)
            self._boot(name)

    def reboot(self, name):
        """The reset button: crashes and boots the node."""
        with self._changing():
            self._crash(name)
            self._boot(name)

    def crash(self, name, harmless=None):
        """Cuts the power.  Returns the time from which no packet leaves the node (CLOCK_MONOTONIC, ns).  All its processes die.

        harmless: called as soon as the node reaches no network and no shared disk.  The rest takes the kernel much longer."""
        with self._changing():
            return self._crash(name, harmless)

    def _crash(self, name, harmless=None):
        pid = self.pid(name)
        keeper = _read_json(self.run / f"{name}.json")["keeper"]
        ports = [switch.port_index(name, link) for link in switch.links_of(name)]
        instant = int(self._labnode(name, "crash", self.config()["switch"], pid, *ports))
        if harmless:
            with self._shared_disks() as shared:
                if all(_wait_death(cable.pid) for cable in shared.cables.get(name, {}).values()):
                    harmless()
        if not _wait_death(keeper):
            raise LabError(f"{name} does not die (pid {pid}); see /proc/{pid}/stack")
        with self._shared_disks() as shared:
            shared.power_off(name)
        if self._has_system_disk(name):     # disk_path() shows what the crash has left
            self._mount_system_disk(name)
        return instant

    def wait_end(self, name, timeout=DEATH_TIMEOUT_S):
        """Waits until a node has ended, for example after a panic.  Returns its status."""
        self._check_name(name)
        keeper = (_read_json(self.run / f"{name}.json") or {}).get("keeper")
        if keeper and _argv0(keeper) == self._argv0(name) and not _wait_death(keeper, timeout):
            raise LabError(f"{name} is still up after {timeout} s")
        return self.status(name)

    def _boot(self, name, setup=None):
        config = self.config()
        is_new = not (self.disks / name).exists()
        if self._has_system_disk(name):
            self._mount_system_disk(name)
        if is_new:
            self._make_disk(name)
        if self._has_system_disk(name):
            self._fill_system_disk(name, config)
        for mount in config["mounts"]:          # an overlay without syncs leaves a mark, which forbids the next mount
            shutil.rmtree(self._disk(name, mount) / "work" / "work" / "incompat", ignore_errors=True)
        self._make_cgroup(name)
        self._labnode(name, "boot", *self._boot_options(name, config))
        pid, site = self.pid(name), self.sites().get(name, 0)
        self._ip("switch", config["switch"], switch.batch_plug(name, pid, self.faults().cut, site))
        routes = clusterlab_sites.batch_routes(name, site, len(config["sites"])) if config.get("sites") else ""
        if site:        # else the router may learn the spare cable as the way to the node
            self._labnode(name, "net", pid, "sysctl", "-q", "net.ipv4.conf.eth1.arp_ignore=1")
        self._ip(name, pid, switch.batch_addresses(name, site) + routes)
        with self._shared_disks() as shared:
            shared.boot(name, pid)
        if setup:
            self._run_setup(name, setup)
            if self._has_system_disk(name):
                self._system_disk(name).flush()
        if name.startswith("node"):
            self._run_hook(name, config["hook"])

    def _boot_options(self, name, config):
        disk = self._system_disk(name) if self._has_system_disk(name) else None
        options = ["host", name, "state", self.run / f"{name}.json", "switch", config["switch"],
                   "cgroup", self._node_cgroup(name) or "-", "keeper-cgroup", self._keeper_cgroup(),
                   "bind", f"{self.disks}/shared:/shared", "sync", "yes" if self.syncs_disks or disk else "no",
                   "system-disk", disk.top if disk else "-", "power-line", disk.power_line if disk else "-"]
        for link in switch.links_of(name):
            options += ["port", switch.port_index(name, link)]
        for mount in config["mounts"]:
            options += ["overlay", f"{mount}:{self._disk(name, mount)}"]
        stage = config.get("stages", {}).get(name, config["stage"])
        if stage:
            options += ["bind-ro", f"{disk.programs if disk and config['programs'] else stage + PREFIX}:{PREFIX}"]
        options += ["bind-ro", f"{pathlib.Path(self.helper).parent}:{TOOLS}"]
        if (counters := pathlib.Path(self.helper).parents[2] / "counters").is_dir():        # of "make coverage"
            options += ["bind", f"{counters}:{counters}"]
        for source, target in clusterlab_disks.COVERED.items():
            options += ["bind-ro", f"{clusterlab_disks.sys_root(self.disks, name) / source}:{target}"]
        # Hide the disks of the other nodes.  sysrq would affect the host.
        options += ["bind-ro", f"{self.disks / name / 'empty'}:{DISKS}"]
        if os.path.exists("/proc/sysrq-trigger"):
            options += ["hide", "/proc/sysrq-trigger"]
        return options

    def _make_disk(self, name):
        """Creates the disk before the first boot, with the files that differ between nodes."""
        for mount in self.config()["mounts"]:
            for part in ("upper", "work"):
                (self._disk(name, mount) / part).mkdir(parents=True)
            (self._disk(name, mount) / "upper").chmod(0o755)
        (self.disks / name / "empty").mkdir(mode=0o755)
        clusterlab_disks.make_sys(self.disks, name)
        etc = self.disk_path(name, "/etc")
        etc.mkdir(mode=0o755)
        (etc / "hosts").write_text(switch.hosts_file(self.names(), self.sites()))
        (etc / "hostname").write_text(name + "\n")
        (etc / "machine-id").write_text(hashlib.md5(f"{self.name}/{name}".encode()).hexdigest() + "\n")

    def _make_cgroup(self, name):
        if self.cgroup:
            _remove_cgroup(self._node_cgroup(name))
            (self._node_cgroup(name) / "init").mkdir(parents=True)
        (self.run / f"{name}.frozen").unlink(missing_ok=True)

    def _run_setup(self, name, setup):
        """Passes the script as an open file, because its directory may not exist in the node."""
        with open(setup, "rb") as script:
            done = self._run("exec", name, f"/proc/self/fd/{script.fileno()}", name, pass_fds=[script.fileno()],
                             stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        if done.returncode != 0:
            last = (done.stdout.strip().splitlines() or ["no message"])[-1]
            raise LabError(f"{name}: setup script {setup} ended with {done.returncode}: {last}")

    def _run_hook(self, name, hook):
        if hook is None:
            hook = f"test ! -x {DEFAULT_HOOK} || exec {DEFAULT_HOOK}"
        if hook:
            self.spawn(name, "/bin/sh", "-c", hook, log=BOOT_LOG)

    # ---- inside a node ----

    def _run(self, verb, name, *cmd, **options):
        return subprocess.run(self._enter_args(verb, name) + list(map(str, cmd)), executable=self.helper,
                              env=self._environment(name), **options)

    def exec(self, name, *cmd, check=True, input=None, timeout=None):
        """Runs a command in a node and returns its output as text.  A timeout also kills the command in the node."""
        options = {"input": input} if input is not None else {"stdin": subprocess.DEVNULL}
        done = self._run("exec", name, *cmd, text=True, capture_output=True, timeout=timeout, **options)
        if check and done.returncode != 0:
            raise LabError(f"{name}: {' '.join(map(str, cmd))}: exit {done.returncode}: "
                           f"{(done.stderr or done.stdout).strip()}")
        return done

    def sh(self, name, script, **options):
        """Runs a shell script in a node and returns its standard output."""
        return self.exec(name, "/bin/sh", "-c", script, **options).stdout

    def popen(self, name, *cmd, **options):
        """subprocess.Popen for a command in a node.  Killing it also kills the command."""
        return _InNode(self._enter_args("exec", name) + list(map(str, cmd)), executable=self.helper,
                                env=self._environment(name), **options)

    def spawn(self, name, *cmd, log=SPAWN_LOG):
        """Starts a command in the background of a node, as a child of its pid 1.  Returns its pid in the node."""
        done = self._run("spawn", name, log, *cmd, text=True, capture_output=True, stdin=subprocess.DEVNULL)
        if done.returncode != 0:
            raise LabError(f"{name}: {done.stderr.strip().removeprefix('clusterlab: ')}")
        return int(done.stdout)

    def replace_by_exec(self, name, *cmd):
        """Replaces this process by the command, so that the command uses the terminal directly."""
        args = self._enter_args("exec", name) + list(cmd)
        os.execve(self.helper, args, self._environment(name))

    # ---- a hung machine ----

    def freeze(self, name, wait=True):
        """Stops all processes of the node.  Its kernel still answers pings.  A process that waits for a frozen FUSE daemon never counts as
        frozen; then use wait=False."""
        with self._changing():
            self._freeze(name, True, wait)

    def thaw(self, name):
        with self._changing():
            self._freeze(name, False)

    def _freeze(self, name, on, wait=True):
        pid = self.pid(name)
        if self.cgroup:
            (self._node_cgroup(name) / "cgroup.freeze").write_text("1" if on else "0")
            if wait and not _wait_cgroup(self._node_cgroup(name), "frozen", int(on)):
                raise LabError(f"{name}: a process does not {'freeze' if on else 'thaw'}; clusterlab ps {name}")
            return
        self._labnode(name, "signal", pid, int(signal.SIGSTOP if on else signal.SIGCONT))
        marker = self.run / f"{name}.frozen"
        marker.touch() if on else marker.unlink(missing_ok=True)

    # ---- cables ----

    @contextlib.contextmanager
    def _changing_faults(self, *names):
        """Yields the faults, so that they can be changed.  Then saves them and loads them into the switch."""
        with self._changing() as config:
            for name in names:
                self._check_name(name)
            faults = self.faults()
            cut_before = set(faults.cut)
            try:
                yield faults
            except switch.NoSuchThing as error:
                raise LabError(str(error)) from None
            _write_json(self.run / "faults.json", faults.to_json())
            routed = clusterlab_sites.ruleset(faults, self.sites()) if self.sites() else ""
            self.router("nft", "-f", "-", input=switch.ruleset(faults) + routed)
            self._set_carrier(config, cut_before, faults.cut)

    def _set_carrier(self, config, before, after):
        lines = [f"link set {switch.port(*cable)} {'down' if cable in after else 'up'}" for cable in before ^ after
                 if self.status(cable[0]).pid]
        if lines:
            self._ip("switch", config["switch"], "\n".join(lines) + "\n")

    def cut(self, name, link="all", silent=False):
        """Unplugs a cable.  silent: the carrier stays, but all frames are lost."""
        with self._changing_faults(name) as faults:
            cables = {(name, each) for each in switch.expand_links(name, link)}
            (faults.silent if silent else faults.cut).update(cables)

    def heal(self, name=None, link="all"):
        """Repairs the cables of a node, or ends all faults in the lab."""
        with self._changing_faults(*([name] if name else [])) as faults:
            if name is None:
                faults.clear()
                return
            for cable in [(name, each) for each in switch.expand_links(name, link)]:
                faults.cut.discard(cable)
                faults.silent.discard(cable)
                faults.loss.pop(cable, None)
                faults.largest.pop(cable, None)

    def partition(self, sides, links=("priv0", "priv1")):
        """"1,2|3": nodes on different sides cannot reach each other on these links.  "" ends the partition."""
        with self._changing_faults() as faults:
            parsed = switch.parse_sides(sides, self.names())
            for link in links:
                if link not in switch.LINKS:
                    raise LabError(f"{link}: no such link; links are {', '.join(switch.LINKS)}")
            faults.sides = {link: parsed for link in links} if len(parsed) > 1 else {}

    def nodes_of(self, site):
        nodes = [name for name, its in self.sites().items() if its == site]
        if not nodes:
            raise LabError(f"this lab has no site {site}; clusterlab up --sites makes the sites 1, 2 ...")
        return nodes

    def isolate(self, site, on=True):
        """Cuts a site off from the router.  Its nodes still reach each other."""
        self.nodes_of(site)
        with self._changing_faults() as faults:
            (faults.isolated.add if on else faults.isolated.discard)(site)

    def crash_site(self, site):
        """Cuts the power of its nodes.  Other machines lose all of them at the same instant."""
        was_isolated = site in self.faults().isolated
        self.isolate(site)
        for name in self.nodes_of(site):
            if self.status(name).pid:
                self.crash(name)
        self.isolate(site, was_isolated)

    def drop(self, sender, receiver, link, on=True):
        """Loses all frames from SENDER to RECEIVER, but not in the other direction."""
        with self._changing_faults(sender, receiver) as faults:
            for each in switch.expand_links(sender, link):
                if on:
                    faults.drop.add((sender, receiver, each))
                else:
                    faults.drop.discard((sender, receiver, each))

    def _set_on_links(self, fault, name, link, value):
        """Sets a fault of switch.Faults that has a number for each link of a node.  0 ends it."""
        with self._changing_faults(name) as faults:
            numbers = getattr(faults, fault)
            for each in switch.expand_links(name, link):
                numbers[name, each] = value
                if value == 0:
                    del numbers[name, each]

    def loss(self, name, link, percent):
        """Loses this percentage of the frames to and from a node.  0 ends it."""
        if not 0 <= percent <= 100:
            raise LabError(f"loss of {percent} %: a percentage is between 0 and 100")
        self._set_on_links("loss", name, link, percent)

    def mtu(self, name, link, size):
        """Silently loses packets to a node that are longer than SIZE bytes, like a switch with a smaller MTU.  0 ends it."""
        if size and size < switch.MTU_MIN:
            raise LabError(f"MTU of {size} bytes: IPv4 needs at least {switch.MTU_MIN}; 0 ends it")
        self._set_on_links("largest", name, link, size)

    # ---- disks ----

    @contextlib.contextmanager
    def _shared_disks(self):
        """The shared disks.  The caller holds the lock."""
        with _disk_errors():
            yield clusterlab_disks.Disks(self.run / "disks.json", self.disks, self._connect_disk,
                                         lambda pid, text: self._labnode("disk", "uevent", pid, input=text))

    def _connect_disk(self, node, file, life_line=None):
        """Returns the pid of the cable between the node and the disk, and the number of its loop device.  See disk.c."""
        life_line = life_line or _read_json(self.run / f"{node}.json")["life_line"]
        words = self._labnode("disk", "disk", self._keeper_cgroup(), self._node_cgroup(node) or "-", life_line, file.parent, file,
                              clusterlab_disks.label(self.name, node)).split()
        return int(words[0]), int(words[1])

    def _running(self):
        """{name: pid}"""
        return {name: pid for name in self.names() if (pid := self.status(name).pid)}

    def disk_add(self, disk, size, nodes=None, wwid=None, kind=None):
        """Creates a shared disk of SIZE bytes (or "64M").

        Without options: the file /shared/NAME in all nodes.  With at least one option: a disk with a device file in /dev and an entry in
        /sys/class/block.  kind: scsi (default), nvme or virtio.  nodes: "1,2" (default: all nodes).  wwid: its identity; for virtio the
        serial number; "" for a disk without one."""
        with self._changing():
            path, bytes_ = self._shared(disk), parse_size(size)
            if path.exists() or disk in self.disks_connected():
                raise LabError(f"disk {disk} already exists; clusterlab disk remove {disk}")
            if nodes is None and wwid is None and kind is None:
                path.touch()
                os.truncate(path, bytes_)
                return
            nodes, running = self._parse_nodes(nodes), self._running()
            with self._shared_disks() as shared:
                shared.add(disk, bytes_, kind or "scsi", wwid, nodes, running)

    def _parse_nodes(self, text):
        every = _names(self.config()["nodes"], 0)
        if text is None:
            return every
        nodes = [f"node{word}" if word.isdigit() else word for word in text.split(",")]
        for name in nodes:
            if name not in every:
                raise LabError(f"{name}: no such node in lab {self.name}; it has {', '.join(every)}")
        return nodes

    def disk_remove(self, disk):
        with self._changing():
            path = self._shared(disk)
            if path.exists():
                path.unlink()
                return
            with self._shared_disks() as shared:
                shared.remove(disk, self._running())

    def disks_shared(self):
        """{name: size in bytes} of the files in /shared"""
        self.config()
        return {path.name: path.stat().st_size for path in sorted((self.disks / "shared").iterdir())}

    def disks_connected(self):
        """The shared disks with device files: {name: {"size", "kind", "wwid", "devices": {node: "/dev/sda"}, "faults": {node: "hung"}}}"""
        running = self._running()
        with self._shared_disks() as shared:
            return {name: shared.describe(name, running) for name in shared.disks}

    def disk_device(self, node, disk):
        """The name of a shared disk in a running node, for example /dev/sda."""
        devices = self.disks_connected().get(disk, {}).get("devices", {})
        if node not in devices:
            raise LabError(f"disk {disk} is not connected to {node}; clusterlab disk list")
        return devices[node]

    def disk_cable(self, node, disk, state):
        """The connection of a node to a shared disk.  pulled: requests fail.  hung: requests get no answer.  ok: the requests without
        an answer are carried out."""
        with self._changing(), self._shared_disks() as shared:
            self.pid(node)      # it must be up
            shared.set_cable(node, disk, state)

    def disk_replace(self, disk, wwid=None):
        """Takes the disk out and puts an empty one of the same size into its slot."""
        with self._changing(), self._shared_disks() as shared:
            shared.replace(disk, wwid, self._running())

    def disk_rescan(self, disk):
        """After a change of the partition table.  Like partprobe on all nodes."""
        with self._changing(), self._shared_disks() as shared:
            shared.rescan(disk, self._running())

    def _shared(self, disk):
        if not re.fullmatch(r"[A-Za-z0-9_][A-Za-z0-9_.-]*", disk):
            raise LabError(f"{disk}: not a valid name for a disk; use letters, digits, dots, dashes and underscores")
        return self.disks / "shared" / disk

    def _has_system_disk(self, name):
        return name.startswith("node") and self.config().get("system_disks", False)

    def _system_disk(self, name):
        if not self._has_system_disk(name):
            raise LabError(f"{name} has no system disk; clusterlab up --system-disks gives one to each node")
        return SystemDisk(self.disks / name)

    def _mount_system_disk(self, name):
        (self.disks / name).mkdir(exist_ok=True)
        with _disk_errors():
            self._system_disk(name).power_cycle(lambda image, power_line: self._connect_disk(name, image, power_line))

    def _fill_system_disk(self, name, config):
        disk, stage = self._system_disk(name), config.get("stages", {}).get(name, config["stage"])
        with _disk_errors():
            if stage and config["programs"]:
                disk.install(stage + PREFIX)
            disk.flush()

    def system_disk(self, name, fault):
        """Gives the system disk of a node, or of "all" that are up, one of clusterlab_system_disk.FAULTS, in place of the one that it has.
        Raises LabError if the fault has no effect.  Returns False if "ok" needs a boot."""
        with self._changing(), _disk_errors():
            names = [each for each in self._running() if each.startswith("node")] if name == "all" else [name]
            for each in names:
                self.pid(each)      # it must be up
            with concurrent.futures.ThreadPoolExecutor(switch.MAX_NODES) as pool:
                return all(list(pool.map(lambda each: self._system_disk(each).set_fault(fault), names)))

    def release_system_disks(self):
        """Ends each stall.  Call it before reading disk_path() after a failure: that may wait for the disk, too."""
        for directory in self.disks.glob("node*"):
            SystemDisk(directory).release()

    def evict(self, name):
        """Drops the clean pages of the node's system disk from memory, except locked ones.  Call it before a stall."""
        with self._changing():
            namespace = os.readlink(f"/proc/{self.pid(name)}/ns/pid")
            self._system_disk(name).evict(list(_pids_in(namespace)))

    def small_disk(self, name, directory, size):
        """Moves a directory of a node to a file system of SIZE bytes, with its contents, to test a full disk.
        It lasts until the node ends."""
        done = self.exec(name, "/bin/sh", "-ec", SMALL_DISK, "smalldisk", directory, parse_size(size), check=False)
        if done.returncode != 0:
            raise LabError(f"{name}: {directory}: {done.stderr.strip().splitlines()[-1]}")


SMALL_DISK = """
new=$(mktemp -d)
mkdir -p "$1"
mount -t tmpfs -o size="$2" small "$new"
if ! cp -a "$1/." "$new"; then
    umount "$new"
    rmdir "$new"
    exit 1
fi
mount --move "$new" "$1"
rmdir "$new"
"""


@contextlib.contextmanager
def _disk_errors():
    try:
        yield
    except clusterlab_disks.DiskError as error:
        raise LabError(str(error)) from None


def parse_size(text):
    """64M -> 67108864"""
    match = re.fullmatch(r"([1-9][0-9]*)([KMGT]?)", str(text))
    if not match:
        raise LabError(f"{text}: not a valid size; use for example 512K, 64M or 1G")
    return int(match[1]) << {"": 0, "K": 10, "M": 20, "G": 30, "T": 40}[match[2]]


def _names(nodes, clients):
    return [f"node{i + 1}" for i in range(nodes)] + [f"client{i + 1}" for i in range(clients)]


def _check_stage(stage):
    if not pathlib.Path(f"{stage}{PREFIX}").is_dir():
        raise LabError(f"{stage}{PREFIX}: no such directory; DESTDIR={stage} meson install")


def _check_request(nodes, clients, stage, setup):
    if os.geteuid() != 0:
        raise LabError("needs root, for namespaces and mounts; try sudo")
    if not 1 <= nodes <= switch.MAX_NODES or not 0 <= clients <= switch.MAX_CLIENTS:
        raise LabError(f"{nodes} nodes and {clients} clients: a lab has 1 to {switch.MAX_NODES} nodes and "
                       f"up to {switch.MAX_CLIENTS} clients")
    for tool in ("ip", "nft"):
        if not shutil.which(tool):
            raise LabError(f"{tool}: not found; apt-get install iproute2 nftables")
    if stage:
        _check_stage(stage)
    if setup and not os.access(setup, os.X_OK):
        raise LabError(f"{setup}: not an executable file")


def _check_sites(nodes, sites, round_trip_ms):
    if sites and (sum(sites) != nodes or min(sites) < 1 or len(sites) > clusterlab_sites.MAX_SITES):
        raise LabError(f"sites of {'+'.join(map(str, sites))} nodes: up to {clusterlab_sites.MAX_SITES} sites must share the {nodes} nodes")
    if not 0 <= round_trip_ms <= (clusterlab_sites.MAX_ROUND_TRIP_MS if sites else 0):
        raise LabError(f"a round trip needs --sites, and is between 0 and {clusterlab_sites.MAX_ROUND_TRIP_MS} ms")


def _mkdir(path):
    """Creates a directory with its parents.  Another lab may remove the parents at the same time, because they are empty."""
    while not path.is_dir():
        with contextlib.suppress(FileNotFoundError):
            path.mkdir(parents=True, exist_ok=True)


def _rmdir_if_empty(path):
    with contextlib.suppress(OSError):
        path.rmdir()


def _ignore_missing(_function, _path, info):
    if not issubclass(info[0], FileNotFoundError):
        raise info[1]

"""Simulates a cluster node: namespaces with their own network, process table, /run and /etc/hosts; the real process monitor; and a
simulated clusterd, which answers from the registration file and records the requests of the agent."""
import contextlib
import glob
import json
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time

from clusterd_double import ClusterdDouble, Error

INSIDE = "AGENTCHECK_INSIDE"
NODE, OTHER = "agentcheck", "agentcheck2"
GROUP, RESOURCE, ADDRESS, HOST = "check-rg", "check-rs", "check-lh", "check-host"
DISKS = "check-dg"
HOST_IP, NODE_IP = "192.0.2.10", "192.0.2.1"
ROOT = "/run/agentcheck"                # on a file system that disappears with the namespace
BY_HAND_S = 5                           # time for a manually started server to accept connections
LIMIT_S = 30                            # timeout of a method, unless the type has a shorter one
CODES = {"resource": 14, "group": 12, "type": 13}


def enter():
    """Runs this program again inside the namespaces, and returns there.  Outside it does not return."""
    if os.environ.get(INSIDE):
        subprocess.run(["hostname", NODE], check=True)
        return
    if os.geteuid() != 0:
        sys.exit("agentcheck: running methods in separate namespaces needs root; -n checks only the registration file")
    os.environ[INSIDE] = "1"
    os.execvp("unshare", ["unshare", "--mount", "--pid", "--net", "--uts", "--ipc", "--fork", "--kill-child", "--mount-proc",
                          sys.executable, *sys.argv])


def state_and_parent(pid):
    with open(f"/proc/{pid}/stat", encoding="utf-8", errors="replace") as stat:
        return stat.read().rpartition(")")[2].split()[:2]


class Done:
    """The result of a method: its exit code (None: it was killed), its run time and its output.  holders: the processes that
    had its output open when it ended; file: the result of stat for that output."""

    def __init__(self, method, code, seconds, output, timed_out, holders=(), file=None):
        self.holders, self.file = set(holders), file
        self.method, self.code, self.seconds, self.output, self.timed_out = method, code, seconds, output, timed_out

    def __str__(self):
        how = "timed out" if self.timed_out else "was killed" if self.code is None else f"exited with {self.code}"
        said = "".join(f"\n  {line}" for line in self.output.splitlines()[-5:])
        return f"{self.method} {how} after {self.seconds * 1000:.0f} ms{said}"


class Sandbox:
    def __init__(self, rtr, prefix, properties, basedir=None):
        self.rtr, self.prefix, self.basedir = rtr, prefix, basedir
        self.given = {k.lower(): v for k, v in properties.items()}
        self.seq = 1
        self.root = ROOT
        self.hidden = []
        self.cfsd = self.to_cfsd = None
        self.env = {"PATH": f"{prefix}/bin:{prefix}/lib/sc:/usr/sbin:/usr/bin:/sbin:/bin", "PARHELION_ROOT": self.root, "LC_ALL": "C",
                    "LD_LIBRARY_PATH": f"{prefix}/lib",
                    "PARHELION_NO_FAILFAST": "1"}

    # ---- set up and clean up ----

    def __enter__(self):
        self._mounts()
        if not self.is_address():
            subprocess.run(["ip", "addr", "add", f"{HOST_IP}/24", "dev", "eth0"], check=True)
        self.double = ClusterdDouble(self.root, {"GetResource": self._resource, "GetGroup": self._group, "GetType": self._type,
                                                 "GetCluster": self._cluster, "Config": self._config, "Status": self._status})
        self.double.__enter__()
        self.log = open(os.path.join(self.root, "pmfd.log"), "w", encoding="utf-8")       # pylint: disable=consider-using-with
        self.pmfd = subprocess.Popen([f"{self.prefix}/lib/sc/pmfd"], env=self.env, stdout=self.log, stderr=self.log)
        self.wait(lambda: os.path.exists(f"{self.root}/run/cluster/pmfd.sock"), 10, "pmfd does not start")
        if self.rtr.name == "DCS.filesystem":
            self._start_cfsd()
        return self

    def _start_cfsd(self):
        """The server of a cluster file system gets its orders from cfsd, which also mounts it.  cfsd ends with the namespace."""
        os.makedirs(f"{self.root}/etc/corosync", 0o700)
        with open(f"{self.root}/etc/corosync/authkey", "wb") as file:
            file.write(os.urandom(128))
        self.to_cfsd, its_end = socket.socketpair()
        with its_end:
            self.cfsd = subprocess.Popen([f"{self.prefix}/lib/sc/cfsd"], env=self.env, stdin=its_end, stdout=self.log, stderr=self.log).pid
        self._configure_cfsd("")
        self.double.answers["Request"] = lambda p: self._configure_cfsd(p["request"]["found"]) if "found" in p["request"] else {}
        self.wait(lambda: os.path.exists(f"{self.root}/run/cluster/cfsd.sock"), 10, "cfsd does not start")

    def _configure_cfsd(self, found):
        """found: what Start has reported about the server, such as "epoch 7, port 33817"."""
        server = {key: int(number) for key, number in re.findall(r"(epoch|port) (\d+)", found)}
        filesystem = {"name": RESOURCE, "path": self.value("MountPoint"), "device": self.value("Device"), "fstype": self.value("FilesystemType"),
                      "options": self.value("MountOptions"), "found": found, "addresses": ["127.0.0.1"], **server}
        self.to_cfsd.sendall(json.dumps({"op": "configure", "self": 1, "members": [1], "filesystems": [filesystem]}).encode() + b"\n")
        return {}

    def __exit__(self, *_):
        self.show_all()
        self.pmfd.kill()
        self.pmfd.wait()
        self.double.__exit__()
        self.log.close()

    def _mounts(self):
        def run(*argv):
            subprocess.run(argv, check=True, stdout=subprocess.DEVNULL)
        run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", "/run")
        os.mkdir(self.root)
        os.mkdir("/run/lock")                           # /var/lock is a link to it
        if os.path.isdir("/sys/fs/cgroup"):             # hide the cgroups of the process monitor of this machine
            run("mount", "-t", "tmpfs", "tmpfs", "/sys/fs/cgroup")
        hosts = os.path.join(self.root, "hosts")
        with open(hosts, "w", encoding="utf-8") as file:
            file.write(f"127.0.0.1 localhost\n{NODE_IP} {NODE}\n{HOST_IP} {HOST}\n")
        run("mount", "--bind", hosts, "/etc/hosts")
        run("ip", "link", "set", "lo", "up")
        run("ip", "link", "add", "eth0", "type", "veth", "peer", "name", "wire")
        run("ip", "link", "set", "wire", "up")
        run("ip", "link", "set", "eth0", "up")
        run("ip", "addr", "add", f"{NODE_IP}/24", "dev", "eth0")

    # ---- the simulated clusterd ----

    def is_address(self):
        return self.rtr.type["is_logical_hostname"] or self.rtr.type["is_shared_address"]

    def set(self, **properties):
        """Changes properties in later answers of the simulated cluster."""
        self.given.update({k.lower(): v for k, v in properties.items()})
        self.seq += 1

    def value(self, name, otherwise=""):
        param = self.rtr.params.get(name.lower())
        return self.given.get(name.lower(), param["value"] if param else otherwise)

    def _properties(self):
        return [{**p, "value": self.given.get(p["name"].lower(), p["value"])} for p in self.rtr.type["params"]]

    def _missing(self, kind, name):
        return Error("NotFound", code=CODES[kind], message=f"there is no {kind} {name}")

    def _address(self):
        props = [("HostnameList", HOST, "STRINGARRAY"), ("NetIfList", "", "STRINGARRAY")]
        return {"name": ADDRESS, "type": "SUNW.LogicalHostname:3", "type_version": "3",
                "properties": [{"name": n, "value": v, "extension": True, "type": t, "tunable": "ANYTIME", "description": ""}
                               for n, v, t in props]}

    def _resource(self, params):
        own = {"name": RESOURCE, "type": self.rtr.name, "type_version": self.rtr.type["version"], "properties": self._properties()}
        found = {RESOURCE: own, **({} if self.is_address() else {ADDRESS: self._address()})}.get(params["resource"])
        if not found or params.get("group", GROUP) != GROUP:
            return self._missing("resource", params["resource"])
        return {**found, "group": GROUP, "enabled": True, "monitored": True, "seq": self.seq, "type_seq": 1, "self": NODE,
                "network_resources": [] if self.is_address() else [ADDRESS],
                "nodes": [{"node": n, "state": "ONLINE" if n == NODE else "OFFLINE", "status": "OK", "message": "",
                           "num_resource_restarts": 0, "num_rg_restarts": 0} for n in (NODE, OTHER)]}

    def _group(self, params):
        if params["group"] != GROUP:
            return self._missing("group", params["group"])
        resources = [RESOURCE] if self.is_address() else [ADDRESS, RESOURCE]
        return {"name": GROUP, "managed": True, "self": NODE, "seq": self.seq, "resources": resources,
                "properties": {**self.rtr.type["group"], "RG_name": GROUP, "Nodelist": f"{NODE},{OTHER}", "RG_mode": "FAILOVER"},
                "nodes": [{"node": NODE, "state": "ONLINE"}, {"node": OTHER, "state": "OFFLINE"}]}

    def _type(self, params):
        if params["type"] not in (self.rtr.name, self.rtr.name.split(":")[0]):
            return self._missing("type", params["type"])
        return {**self.rtr.type, "basedir": self.basedir or self.rtr.type["basedir"], "resources": [RESOURCE], "seq": 1}

    def _cluster(self, _):
        return {"name": "agentcheck", "self": NODE, "self_id": 1, "seq": self.seq, "groups": [GROUP], "types": [self.rtr.name],
                "nodes": [{"name": name, "id": n, "state": "UP", "private_name": "", "loadlimits": []}
                          for n, name in ((1, NODE), (2, OTHER))]}

    def _config(self, _):
        group = self._group({"group": GROUP})
        return {"cluster": "agentcheck", "types": [], "groups": [{**group, "resources": [self._resource({"resource": r}) for r in group["resources"]]}]}

    def _status(self, _):
        """The disks of this machine that have a device id are in one device group, if a property names it."""
        disks = [os.path.basename(path) for path in glob.glob("/dev/did/dsk/*")]
        return {"self": NODE, "disks": [{"name": disk, "paths": [{"node": NODE, "status": "Ok"}]} for disk in disks],
                "device_groups": [{"name": DISKS, "properties": {"Kind": "rawdisk", "Devices": ",".join(disks)},
                                   "nodes": [{"node": NODE, "state": "ONLINE"}]}] if DISKS in self.given.values() else []}

    def controls(self):
        """The restarts and failovers that the agent has requested."""
        with self.double.lock:
            return [p["request"]["tag"] for method, p in self.double.calls if method == "Request" and p["request"].get("op") == "control"]

    def forget(self):
        with self.double.lock:
            self.double.calls.clear()

    # ---- methods ----

    def has(self, method):
        return method in self.rtr.type["methods"]

    def limit(self, method):
        value = self.value(f"{method}_timeout")
        return min(int(value) if value.isdigit() else LIMIT_S, LIMIT_S)

    def arguments(self, method, create=True):
        """The arguments of a method. Validate gets all values if create is True, and only those in create if it is a dictionary."""
        words = ["-R", RESOURCE, "-T", self.rtr.name, "-G", GROUP]
        if method != "Validate":
            return words
        words.insert(0, "-c" if create is True else "-u")
        for p in self._properties():
            if create is True or p["name"].lower() in create:
                value = p["value"] if create is True else create[p["name"].lower()]
                words += ["-x" if p["extension"] else "-r", f"{p['name']}={value}"]
        if create is True:
            words += ["-g", f"Nodelist={NODE},{OTHER}"]
        return words

    def call(self, method, create=True, kill_after=None, limit=None):
        """Runs a method as the cluster does: in its own session; after the timeout all its processes are killed."""
        path = self.rtr.method_path(method, self.basedir)
        began = time.monotonic()
        with tempfile.TemporaryFile() as out:
            try:
                process = subprocess.Popen([path, *self.arguments(method, create)], env=self.env, stdin=subprocess.DEVNULL, stdout=out,
                                           stderr=out, start_new_session=True, cwd="/")
            except OSError as error:
                return Done(method, 127, 0, str(error), False)
            timed_out = False
            try:
                process.wait(kill_after if kill_after is not None else limit or self.limit(method))
            except subprocess.TimeoutExpired:
                timed_out = kill_after is None
                os.killpg(process.pid, signal.SIGKILL)
                process.wait()
            out.seek(0)
            text = out.read().decode(errors="replace")
            file = os.fstat(out.fileno())
            holders = self.holders(file)
        code = process.returncode if process.returncode >= 0 else None
        return Done(method, code, time.monotonic() - began, text, timed_out, holders, file)

    # ---- processes ----

    def processes(self):
        """All processes but ours: the application, the fault monitor, and leftover ones.  pid -> program."""
        own, found = os.readlink(f"/proc/{self.pmfd.pid}/exe"), {}
        for name in os.listdir("/proc"):
            if not name.isdigit() or int(name) in (os.getpid(), self.cfsd):
                continue
            try:
                program = os.readlink(f"/proc/{name}/exe")
                state, parent = state_and_parent(name)
            except OSError:
                continue                # it has ended
            if program != own and state != "Z" and int(parent) != self.cfsd:
                found[int(name)] = program
        return found

    def roots(self):
        """The pids of processes(), without their children: the workers of a server come and go."""
        pids, found = set(self.processes()), set()
        for pid in pids:
            with contextlib.suppress(OSError):      # it has ended
                if int(state_and_parent(pid)[1]) not in pids:
                    found.add(pid)
        return found

    def holders(self, file):
        """The other processes that have this file open.  file: the result of stat."""
        found = set()
        for pid in self.processes():
            for link in glob.glob(f"/proc/{pid}/fd/*"):
                with contextlib.suppress(OSError):      # it was closed
                    if os.path.samestat(os.stat(link), file):
                        found.add(pid)
        return found

    def pid_files(self, pids, since):
        """The files that were written since that time and begin with one of the process ids: path -> the other lines.  Looks in the usual
        places, and beside the paths in the properties."""
        named = [p["value"] for p in self._properties() if p["value"].startswith("/")]
        folders = {os.path.realpath(path if os.path.isdir(path) else os.path.dirname(path)) for path in named} - {"/"}
        patterns = ["/run/**/*", "/tmp/*", "/var/tmp/*", *(glob.escape(folder) + below for folder in folders for below in ("/*", "/*/*"))]
        found = {}
        for path in {path for pattern in patterns for path in glob.glob(pattern, recursive=True) if "pid" in os.path.basename(path).lower()}:
            with contextlib.suppress(OSError, ValueError):
                if os.path.isfile(path) and not os.path.islink(path) and os.path.getmtime(path) >= since:
                    with open(path, encoding="utf-8") as file:
                        if int(file.readline()) in pids:
                            found[path] = file.read()
        return found

    def methods(self):
        """The programs of the methods.  A running script is not recognised, because its program is the shell."""
        return {os.path.realpath(self.rtr.method_path(m, self.basedir)) for m in self.rtr.type["methods"]}

    def address_is_here(self):
        done = subprocess.run(["ip", "-o", "addr", "show"], check=True, capture_output=True, text=True)
        return f" {HOST_IP}/" in done.stdout

    def signal(self, pids, number):
        for pid in pids:
            try:
                os.kill(pid, number)
            except ProcessLookupError:
                pass

    def call_off(self):
        """Stops and kills all leftover processes, so that the next check starts clean."""
        if self.processes() or self.tags():
            for method in ("Monitor_stop", "Stop", "Postnet_stop"):
                if self.has(method):
                    self.call(method)
        for tag in self.tags():
            subprocess.run(["pmfadm", "-s", tag, "KILL"], env=self.env, check=False, capture_output=True)
        self.signal(self.processes(), signal.SIGKILL)
        self.wait(lambda: not self.processes() and not self.tags(), 10, "there are processes that cannot be killed")
        for folder, _, names in os.walk("/run"):        # our own /run; only stale-pid-file is about such files
            for name in names if os.stat(folder).st_dev == os.stat("/run").st_dev else ():
                if name.endswith(".pid"):
                    os.unlink(os.path.join(folder, name))
        self.forget()

    def tags(self):
        done = subprocess.run(["pmfadm", "-L"], env=self.env, check=False, capture_output=True, text=True)
        return done.stdout.split()[1:]        # "tags: a b"

    def wait_for_watcher(self, seconds):
        """Waits until a process keeps a connection to pmfd, as the fault monitor of the DSDL does."""
        looks = []

        def lasting():
            with open("/proc/net/unix", encoding="utf-8", errors="replace") as table:
                rows = [line.split() for line in table if f" {self.root}/run/cluster/pmfd.sock" in line]
            looks.append({inode for *_, state, inode, _ in rows if state == "03"})        # connected
            return len(looks) >= 5 and looks[-5] & looks[-1]
        self.wait(lasting, seconds)

    def trees(self):
        """Command line and environment of each process tree of the application under the process monitor."""
        found = []
        for tag in self.tags():
            if tag.endswith(".svc"):
                done = subprocess.run(["pmfadm", "--json", "-l", tag], env=self.env, check=True, capture_output=True, text=True)
                found.append(json.loads(done.stdout))
        return found

    @contextlib.contextmanager
    def by_hand(self, trees):
        """Starts the same programs without the agent.  Yields whether they accept connections."""
        ports = [p.rpartition("/")[0] or p for p in self.value("Port_list").split(",") if not p.endswith("/udp")]
        started = [subprocess.Popen(tree["argv"], env={**self.env, **dict(e.split("=", 1) for e in tree.get("env", []))}, cwd="/",
                                    stdin=subprocess.DEVNULL, stdout=self.log, stderr=self.log, start_new_session=True) for tree in trees]

        def serves():
            return all(socket.socket().connect_ex((HOST_IP, int(port))) == 0 for port in ports)
        serving = bool(self.wait(serves, BY_HAND_S))
        pids = {*self.processes(), *(process.pid for process in started)}
        try:
            yield serving
        finally:
            self.signal([*(-pid for pid in pids), *pids], signal.SIGKILL)       # a server may have made process groups of its own
            for process in started:
                process.wait()
            for pid in sorted(pids):                    # we inherit the orphans, and a zombie keeps its lock files valid
                with contextlib.suppress(ChildProcessError):
                    os.waitpid(pid, 0)

    # ---- programs ----

    def replace(self, program, text=None):
        """Replaces a program by a script; None: by a file that cannot be executed."""
        path = os.path.join(self.root, f"in-place-{len(self.hidden)}")
        with open(path, "w", encoding="utf-8") as file:
            file.write(text or "")
        os.chmod(path, 0o755 if text else 0o644)
        subprocess.run(["mount", "--bind", path, program], check=True)
        self.hidden.append(program)

    def show_all(self):
        while self.hidden:
            subprocess.run(["umount", self.hidden.pop()], check=False)

    # ---- time ----

    @staticmethod
    def wait(check, seconds, why=None):
        """Waits until check() is true, and returns its value.  After the timeout: TimeoutError with why, or None without why."""
        end = time.monotonic() + seconds
        while True:
            value = check()
            if value:
                return value
            if time.monotonic() > end:
                if why:
                    raise TimeoutError(why)
                return None
            time.sleep(0.02)

"""A scalable service that writes to a cluster file system, a database, and clients that use them."""
import subprocess
import threading
import time

PG_BIN = "/usr/lib/postgresql/15/bin"
SERVER = r"""
import os, socketserver
class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        line = self.rfile.readline()
        if line:
            fd = os.open("/global/web/lines", os.O_WRONLY | os.O_APPEND | os.O_CREAT)
            os.write(fd, line)
            os.fsync(fd)
            os.close(fd)
            self.wfile.write(line)
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", 7000), Handler).serve_forever()
"""
# Each client prints the numbers that were acknowledged.  After a failure it goes on with the next one.
FILE_CLIENT = r"""
import itertools, socket, time
for n in itertools.count():
    try:
        with socket.create_connection(("10.88.0.201", 7000), 0.25) as s:
            s.sendall(b"%d\n" % n)
            if s.recv(100) == b"%d\n" % n:
                print(n, time.monotonic(), flush=True)
    except OSError:
        pass
    time.sleep(0.02)
"""
# Speaks the simple query protocol itself, because a psql for each row would take longer than a switch.
DATABASE_CLIENT = r"""
import itertools, socket, struct, time
def answer(stream):
    while True:
        kind, length = struct.unpack("!cI", stream.read(5))
        stream.read(length - 4)
        if kind in b"EZ":
            return kind == b"Z"
def connect():
    s = socket.create_connection(("10.88.0.202", 5432), 0.25)
    hello = struct.pack("!I", 3 << 16) + b"user\0postgres\0\0"
    s.sendall(struct.pack("!I", len(hello) + 4) + hello)
    stream = s.makefile("rb")
    if not answer(stream):
        raise OSError("refused")
    return s, stream
s = None
for n in itertools.count():
    try:
        if not s:
            s, stream = connect()
        query = b"insert into t values (%d)\0" % n
        s.sendall(b"Q" + struct.pack("!I", len(query) + 4) + query)
        if not answer(stream):
            raise OSError("failed")
        print(n, time.monotonic(), flush=True)
    except (OSError, struct.error):
        s = stream = None
    time.sleep(0.02)
"""


class Writer:
    """Runs a client, and keeps what it was told: [(number, time)]."""

    def __init__(self, lab, program):
        self.told, self.changed = [], threading.Condition()
        self.process = lab.popen("client1", "python3", "-c", program, stdout=subprocess.PIPE, text=True)
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()

    def read(self):
        for line in self.process.stdout:
            number, at = line.split()
            with self.changed:
                self.told.append((int(number), float(at)))
                self.changed.notify_all()

    def wait_for_more(self):
        with self.changed:
            goal = len(self.told) + 30
            assert self.changed.wait_for(lambda: len(self.told) >= goal, 60), "the client gets no answers"

    def longest_gap(self, since):
        times = [at for _, at in self.told]
        return max(b - a for a, b in zip(times, times[1:]) if b > since)

    def stop(self):
        self.process.terminate()
        self.process.wait()
        self.reader.join()
        return [number for number, _ in self.told]


def set_up(cluster, server=SERVER):
    """The groups global-web-rg, web-sa-rg, web-rg and db-rg, on the disks "files" and "tables"."""
    lab = cluster.lab
    lab.disk_add("files", "64M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
    lab.disk_add("tables", "300M", kind="scsi", wwid="naa.6001405bbbbbbbbb")
    for node in cluster.nodes():
        lab.exec(node, "sh", "-c", "cat >/opt/server.py", input=server)
        # At a boot the service may be faster than the mount.
        lab.sh(node, "mkdir -p /global/web && chattr +i /global/web")
        lab.sh(node, "echo '/dev/did/dsk/d2 /ha ext4 noauto 0 0' >>/etc/fstab")
    lab.sh("node1", f"""set -e; exec 2>&1
        cldevice populate
        mkfs.ext4 -q -b 4096 /dev/did/dsk/d1
        mkfs.ext4 -q /dev/did/dsk/d2
        cluster mount d1 /global/web
        cluster service add web --scalable --address app1 --port 7000 --run "python3 /opt/server.py"
        clrt register SUNW.HAStoragePlus PARHELION.postgresql
        clrg create db-rg
        clrs create -g db-rg -t SUNW.HAStoragePlus -p FilesystemMountPoints=/ha disk
        clrslh create -g db-rg app2
        clrg online -eM -n node1 db-rg
        install -d -o postgres -m 700 /ha/pg
        cd /; runuser -u postgres -- {PG_BIN}/initdb -D /ha/pg -A trust
        echo "host all all samenet trust" >>/ha/pg/pg_hba.conf
        clrs create -g db-rg -t PARHELION.postgresql -p Resource_dependencies_offline_restart=disk \
            -p Bin_dir={PG_BIN} -p Data_dir=/ha/pg postgresql""", timeout=300)


class Workload:
    GROUPS = ("global-web-rg", "web-sa-rg", "db-rg")

    def __init__(self, cluster):
        self.cluster, lab = cluster, cluster.lab
        set_up(cluster)
        self.sql("create table t (n int)")
        self.steps = []         # when each one began
        self.writers = {"files": Writer(lab, FILE_CLIENT), "database": Writer(lab, DATABASE_CLIENT)}
        self.settle()

    def sql(self, query):
        return self.cluster.lab.exec("client1", f"{PG_BIN}/psql", "-h", "app2", "-U", "postgres", "-qAtc",
                                     query).stdout

    def settle(self):
        for writer in self.writers.values():
            writer.wait_for_more()

    def gaps_of(self, action):
        """The longest time without an answer, for each client."""
        since = time.monotonic()
        self.steps.append(since)
        action()
        self.settle()
        return {name: writer.longest_gap(since) for name, writer in self.writers.items()}

    def describe(self, writer, numbers):
        """Each number with the step in which it was acknowledged, and the seconds since that step began."""
        def when(at):
            before = [since for since in self.steps if since <= at]
            return len(before), round(at - before[-1], 3) if before else None
        return [(number, *when(at)) for number, at in self.writers[writer].told if number in numbers]

    def beside_the_mount(self):
        """What the service has written into the bare mount point of each node."""
        paths = {node: self.cluster.lab.disk_path(node, "/global/web/lines") for node in self.cluster.nodes()}
        return {node: path.read_text().split() for node, path in paths.items() if path.exists()}

    def check_nothing_lost(self):
        """Returns the number of acknowledged writes."""
        told = {name: writer.stop() for name, writer in self.writers.items()}
        stored = {"files": self.cluster.lab.sh("node1", "cat /global/web/lines"),
                  "database": self.sql("select n from t")}
        for name, text in stored.items():
            numbers = [int(n) for n in text.split()]
            lost = set(told[name]) - set(numbers)
            assert not lost, (f"{name}: lost {self.describe(name, lost)}; "
                              f"on root disks: {self.beside_the_mount()}")
            assert len(numbers) == len(set(numbers)), f"{name}: doubled"
        return sum(len(numbers) for numbers in told.values())

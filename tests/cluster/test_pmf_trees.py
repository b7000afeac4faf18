"""The process monitor with difficult process trees: endless forks, processes that leave the tree, stopped processes, thousands of processes.
Also restarts of pmfd while it has tags."""
import json
import os
import pathlib
import resource
import signal
import socket
import subprocess
import time

import pytest

# pylint: disable=unused-import,redefined-outer-name
from test_pmf import PARHELION, Client, Node, alive, as_nobody, node, pid_in, pids, pytestmark, until     # noqa: F401


def marked(marker):
    """Processes whose command line has the marker."""
    found = []
    for entry in pathlib.Path("/proc").iterdir():
        try:
            if entry.name.isdigit() and marker.encode() in (entry / "cmdline").read_bytes() and alive(int(entry.name)):
                found.append(int(entry.name))
        except (FileNotFoundError, ProcessLookupError):
            pass
    return found


def state_of(node, tag):
    return Client(node.root).call("Status", tag=tag)["tags"][0]


def fds(process):
    return len(os.listdir(f"/proc/{process.pid}/fd"))


def at_rest(node):
    """A client, and the number of descriptors of pmfd with it.  pmfd has started when it answers."""
    client = Client(node.root)
    client.call("Status")
    return client, fds(node.pmfd)


def kept(node):
    return [name for name in os.listdir(node.root / "run/cluster/pmf") if not name.startswith("place")]


# ---- difficult trees ----

# A tree with 2^DEPTH leaves.  Each leaf keeps replacing itself with a child, so every list of pids is outdated at once.
BOMB = """import os, sys, time
depth = 0
while depth < 6:
    depth += 1
    if os.fork() == 0:
        if depth % 2:
            os.setsid()
    else:
        time.sleep(0.001)
os.write(os.open(sys.argv[2], os.O_WRONLY | os.O_APPEND), b"x")
while True:
    time.sleep(0.002)
    if os.fork():
        os._exit(0)
"""


@pytest.mark.long
def test_fork_bomb(node, tmp_path):
    marker = f"bomb-{os.getpid()}-{tmp_path.name}"
    leaves = tmp_path / "leaves"
    leaves.touch()
    assert node.adm("-c", "bomb", "-n", "0", "python3", "-S", "-c", BOMB, marker, leaves).returncode == 0
    until(lambda: leaves.stat().st_size == 64, 30)
    assert node.adm("-s", "bomb", "-w", "20", "KILL").returncode == 0       # a hunt for single pids would never end
    assert [marked(marker) for _ in range(5)] == [[]] * 5       # one look may miss a moving process
    assert node.adm("-q", "bomb").returncode == 1


def test_stopped_tree_sees_the_signal_to_stop(node, tmp_path):
    script = f"sleep 1000 & echo $! >{tmp_path}/child; echo $$ >{tmp_path}/pid; wait"
    assert node.adm("-c", "t", "sh", "-c", script).returncode == 0
    both = [pid_in(tmp_path / "pid"), pid_in(tmp_path / "child")]
    assert node.adm("-k", "t", "STOP").returncode == 0
    until(lambda: all("T" == pathlib.Path(f"/proc/{p}/stat").read_text().rsplit(")", 1)[1].split()[0] for p in both))
    assert node.adm("-k", "t", "-w", "1", "TERM").returncode == 2      # the signal alone does not end them
    assert all(map(alive, both))
    begun = time.monotonic()
    assert node.adm("-s", "t", "-w", "10", "TERM").returncode == 0
    assert time.monotonic() - begun < 8 and not any(map(alive, both))


def test_level_2(node, tmp_path):
    """Command, child, grandchild: with -C 2 the grandchild still counts, but not its children."""
    (tmp_path / "3").write_text(f"echo $$ >{tmp_path}/third; exec sleep 1000")
    (tmp_path / "2").write_text(f"sh {tmp_path}/3 & echo $$ >{tmp_path}/second; wait")
    (tmp_path / "1").write_text(f"sh {tmp_path}/2 & sleep 0.2")
    assert node.adm("-c", "t", "-C", "2", "sh", "-c", f"sh {tmp_path}/1 & sleep 0.1").returncode == 0
    second, third = pid_in(tmp_path / "second"), pid_in(tmp_path / "third")
    until(lambda: sorted(pids(node, "t")) == sorted([second, third]))   # command and child have ended
    assert node.adm("-q", "t").returncode == 0
    os.kill(second, 9)
    until(lambda: node.adm("-q", "t").returncode == 1)
    assert alive(third)
    os.kill(third, 9)


def test_stop_by_a_stop_signal_is_not_undone(node, tmp_path):
    assert node.adm("-c", "t", "sh", "-c", f"echo $$ >{tmp_path}/pid; exec sleep 1000").returncode == 0
    pid = pid_in(tmp_path / "pid")
    assert node.adm("-s", "t", "STOP").returncode == 0
    time.sleep(0.1)
    assert until(lambda: pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[0] == "T")


MANY = """import os, sys, time
for i in range(int(sys.argv[2])):
    pid = os.fork()
    if pid == 0:
        if os.fork() == 0:
            os._exit(0)
        os._exit(0)
    os.waitpid(pid, 0)
open(sys.argv[1], "w").write(str(os.getpid()))
time.sleep(1000)
"""


@pytest.mark.long
@pytest.mark.parametrize("forks", [500, pytest.param(5000, marks=pytest.mark.long)])
def test_short_lived_children(node, tmp_path, forks):
    """Half of them become orphans, which the supervisor has to reap."""
    client, before = at_rest(node)
    assert node.adm("-c", "t", "python3", "-S", "-c", MANY, tmp_path / "done", str(forks)).returncode == 0
    until(lambda: (tmp_path / "done").exists(), 200)
    pid = pid_in(tmp_path / "done")
    until(lambda: pids(node, "t") == [pid])
    parent = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[1]
    until(lambda: pathlib.Path(f"/proc/{parent}/task/{parent}/children").read_text().split() == [str(pid)])     # no zombies
    os.kill(pid, 9)
    until(lambda: node.adm("-q", "t").returncode == 1)
    until(lambda: fds(node.pmfd) <= before and kept(node) == [])
    assert client.call("Status")["tags"] == []


@pytest.mark.long
@pytest.mark.parametrize("count", [200, pytest.param(2000, marks=pytest.mark.long)])
def test_many_tags(tmp_path, count):
    """Removed tags leave no process, descriptor, cgroup or file."""
    node = Node(tmp_path)
    try:
        client, before = at_rest(node)
        names = [f"tag{i}" for i in range(count)]
        for name in names:
            client.call("Start", tag=name, argv=["/bin/sleep", f"98{os.getpid()}"], retries=1)
        tags = {t["tag"]: t for t in client.call("Status")["tags"]}
        assert len(tags) == count and all(len(t["pids"]) == 1 and t["state"] == "running" for t in tags.values())
        assert len(client.call("Status", prefix="tag19")["tags"]) == (11 if count == 200 else 111)
        victims = {name: tags[name]["pids"] for name in names[::40]}
        for (pid,) in victims.values():
            os.kill(pid, 9)
        until(lambda: all(state_of(node, n)["pids"] not in ([], p) for n, p in victims.items()), 30)
        assert sum(state_of(node, n)["failures"] for n in names[:80]) == 2
        for name in names:
            client.call("Stop", tag=name, signal=15, wait_ms=10000)
        assert client.call("Status")["tags"] == [] and marked(f"98{os.getpid()}") == []
        until(lambda: fds(node.pmfd) <= before)
        assert kept(node) == []
        until(lambda: pathlib.Path(f"/proc/{node.pmfd.pid}/task/{node.pmfd.pid}/children").read_text() == "")
        place = node.root / "run/cluster/pmf/place.json"
        if place.exists():
            cgroup = pathlib.Path(json.loads(place.read_text())["cgroup"])
            assert [d.name for d in cgroup.iterdir() if d.is_dir()] == ["left"]
    finally:
        node.stop()


# ---- restarts of pmfd ----

def renew(node, how):
    """Restart pmfd.  how: "HUP" it restarts itself; "TERM" it is stopped and started; "KILL" it is killed and started."""
    node.pmfd.send_signal(getattr(signal, "SIG" + how))
    if how == "HUP":
        until(lambda: "pmfd restarts" in (node.root / "pmfd.log").read_text())
        until(lambda: (node.root / "pmfd.log").read_text().rstrip().endswith("ready"))
        return
    node.pmfd.wait(5)
    node.pmfd = node.daemon("pmfd", "pmfd.sock")


@pytest.fixture(params=["cgroup", "proc"])
def free(tmp_path, request):
    """A node that does not end when pmfd is killed."""
    env = {"PARHELION_NO_CGROUP": "1"} if request.param == "proc" else {}
    node = Node(tmp_path, PARHELION_NO_FAILFAST="1", **env)
    yield node
    node.stop()


@pytest.mark.parametrize("how", ["HUP", "TERM", "KILL"])
def test_tags_outlive_pmfd(free, tmp_path, how):
    daemon = f"(setsid sh -c 'echo $$ >{tmp_path}/pid; exec sleep 1000' &) & exit 0"
    assert free.adm("-c", "t", "-n", "1", "-t", "60", "-e", "A=1", "sh", "-c", daemon).returncode == 0
    first = pid_in(tmp_path / "pid")
    until(lambda: pids(free, "t") == [first])
    (tmp_path / "pid").unlink()
    os.kill(first, 9)
    second = pid_in(tmp_path / "pid")
    until(lambda: pids(free, "t") == [second])
    shown, pmfd = free.adm("-l", "t").stdout, free.pmfd.pid
    assert "retries: 1\n" in shown
    renew(free, how)
    assert (free.pmfd.pid == pmfd) == (how == "HUP")
    until(lambda: free.adm("-l", "t").stdout == shown)          # the new pmfd still knows the failure
    assert free.adm("-c", "t", "true").returncode == 1
    os.kill(second, 9)                                          # the process is still watched
    until(lambda: free.adm("-q", "t").returncode == 1)
    assert kept(free) == []


def test_death_while_there_is_no_pmfd(free):
    for tag, retries in (("again", "1"), ("over", "0"), ("lives", "0")):
        assert free.adm("-c", tag, "-n", retries, "sleep", "1000").returncode == 0
    old = {tag: pids(free, tag)[0] for tag in ("again", "over", "lives")}
    free.pmfd.kill()
    free.pmfd.wait(5)
    for tag in ("again", "over"):
        os.kill(old[tag], 9)
        until(lambda: not alive(old[tag]))                      # pylint: disable=cell-var-from-loop
    free.pmfd = free.daemon("pmfd", "pmfd.sock")
    until(lambda: free.adm("-q", "over").returncode == 1)
    until(lambda: pids(free, "again") not in ([], [old["again"]]))
    assert pids(free, "lives") == [old["lives"]] and state_of(free, "lives")["failures"] == 0
    assert free.adm("-s", "lives", "-w", "5", "TERM").returncode == 0


def test_action_and_stop_go_on_under_a_new_pmfd(free, tmp_path):
    action = tmp_path / "action"
    action.write_text(f"#!/bin/sh\necho $$ >{tmp_path}/acting\nwhile ! test -e {tmp_path}/go; do sleep 0.02; done\n")
    action.chmod(0o755)
    assert free.adm("-c", "acts", "-a", str(action), "sleep", "1000").returncode == 0
    assert free.adm("-c", "stops", "-n", "-1", "sleep", "1000").returncode == 0
    os.kill(pids(free, "acts")[0], 9)
    pid_in(tmp_path / "acting")
    assert free.adm("-s", "stops").returncode == 0
    renew(free, "KILL")
    until(lambda: state_of(free, "acts")["state"] == "action")
    assert state_of(free, "stops")["state"] == "stopping"
    (tmp_path / "go").touch()
    until(lambda: state_of(free, "acts")["state"] == "running")
    os.kill(pids(free, "stops")[0], 9)
    until(lambda: free.adm("-q", "stops").returncode == 1)


def test_supervisor_that_died_with_pmfd(free):
    assert free.adm("-c", "t", "sleep", "1000").returncode == 0
    pid, = pids(free, "t")
    parent = int(pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[1])
    free.pmfd.kill()
    free.pmfd.wait(5)
    os.kill(parent, 9)
    free.pmfd = free.daemon("pmfd", "pmfd.sock")
    until(lambda: free.adm("-q", "t").returncode == 1 and kept(free) == [])
    if "PARHELION_NO_CGROUP" in free.env:
        os.kill(pid, 9)
    until(lambda: not alive(pid))


def test_no_refusals_while_pmfd_restarts(node):
    """Run methods one after the other, as clusterd does."""
    went, end = 0, time.monotonic() + 2
    while time.monotonic() < end or went < 60:
        if went % 20 == 0:
            node.pmfd.send_signal(signal.SIGHUP)
        assert Client(node.root).run("true")["exit"] == 0
        went += 1
    assert (node.root / "pmfd.log").read_text().count("pmfd restarts; it has") >= 2


def test_a_new_pmfd_waits_for_methods(node, tmp_path):
    client = Client(node.root)
    client.send("Run", argv=["sh", "-c", f"echo $$ >{tmp_path}/pid; while ! test -e {tmp_path}/go; do sleep 0.02; done; echo done"],
                env=["PATH=/usr/bin:/bin"], timeout_ms=20000)
    pid_in(tmp_path / "pid")
    node.pmfd.send_signal(signal.SIGHUP)
    until(lambda: "restarts when its 1 running methods" in (node.root / "pmfd.log").read_text())
    (tmp_path / "go").touch()
    assert client.recv()["output"] == "done\n"
    until(lambda: "pmfd restarts; it has 0 tags" in (node.root / "pmfd.log").read_text())
    until(lambda: (node.root / "pmfd.log").read_text().rstrip().endswith("ready"))
    assert node.adm("-L").stdout == "tags:\n" and node.failfastd.poll() is None


# ---- environment and limits of a command ----

# ---- from another host ----

KEY = "etc/corosync/authkey"


def with_key(root, key=b"k" * 128):
    """A root directory with this cluster key."""
    (root / KEY).parent.mkdir(parents=True, exist_ok=True)
    (root / KEY).write_bytes(key)
    (root / KEY).chmod(0o400)
    return root


@pytest.fixture(name="asked")
def fixture_asked(tmp_path):
    """A node that other hosts can query, its address, and the environment of another host with the same key."""
    address = f"127.{os.getpid() >> 16 & 127 | 64}.{os.getpid() >> 8 & 255}.{os.getpid() & 255}"
    node = Node(with_key(tmp_path), installed=True, PMF_LISTEN=address)
    Client(node.root).call("Status")        # pmfd answers only after it has opened all its sockets
    yield node, address, {"PARHELION_ROOT": str(with_key(tmp_path / "other"))}
    node.stop()


def test_other_nodes_may_look(asked, tmp_path):
    """Other nodes may only read tags.  They see no environment variables and cannot change anything."""
    node, address, other = asked
    assert node.adm("-c", "t", "-n", "3", "-e", "SECRET=1", "sleep", "1000").returncode == 0
    here, there = node.adm("-l", "t").stdout, node.adm("-l", "t", "-h", address, env=other).stdout
    assert "SECRET" in here and there == here.replace("                SECRET=1\n", "")
    assert node.adm("-q", "t", "-h", address, env=other).returncode == 0
    assert node.adm("-q", "no", "-h", address, env=other).returncode == 1
    r = node.adm("-l", "no", "-h", address, env=other)
    assert r.returncode == 1 and r.stderr == f"pmfadm: there is no tag no on {address}\n"
    assert node.adm("-q", "t", "-h", address, "--owner", "nobody", env=other).returncode == 1
    assert node.adm("-L", "-h", address, env=other).stdout == "tags: t\n"
    for change in (["-s", "t"], ["-k", "t"], ["-m", "t", "-n", "1"], ["-c", "u"]):
        assert node.adm(*change, "-h", address, env=other).returncode == 3
    node.pmfd.send_signal(signal.SIGHUP)                    # after the restart it listens again
    until(lambda: "pmfd restarts" in (tmp_path / "pmfd.log").read_text())
    until(lambda: node.adm("-q", "t", "-h", address, env=other).returncode == 0)


def test_only_nodes_get_an_answer(asked, tmp_path):
    node, address, other = asked
    r = node.adm("-L", "-h", address, env={"PARHELION_ROOT": str(with_key(tmp_path / "stranger", b"x" * 128))})
    assert r.returncode == 5 and r.stdout == "" and "authkey is different" in r.stderr
    r = node.adm("-L", "-h", address, env={"PARHELION_ROOT": str(tmp_path / "none")})
    assert r.returncode == 4 and "the key of the cluster: No such file" in r.stderr
    client = Client(node.root)
    for i in range(100):
        client.call("Start", tag=f"t{i}", argv=["sleep", "1000"])
    crowd = []
    for i in range(32):                                     # twice the limit; half of them send garbage, the others nothing
        crowd.append(socket.create_connection((address, 6487), 5))
        if i % 2:
            crowd[-1].sendall(b'{"method":"org.parhelion.Pmf.Status","parameters":{}}\0' * 2000)
    began = time.monotonic()
    for _ in range(100):
        assert client.call("Query", tag="t0") == {"present": True}
    assert time.monotonic() - began < 5                     # the lease of pmfd; without these connections it takes 10 ms
    for sock in crowd:
        with sock:
            try:
                assert len(sock.recv(4096)) in (0, 32) and sock.recv(4096) == b""
            except ConnectionResetError:                    # pmfd closed the connection before it had read everything
                pass
    assert node.adm("-q", "t0", "-h", address, env=other).returncode == 0


def test_unavailable_address_is_reported(tmp_path):
    node = Node(with_key(tmp_path), PMF_LISTEN="192.0.2.77")
    try:
        until(lambda: "cannot listen on 192.0.2.77, TCP port 6487" in (tmp_path / "pmfd.log").read_text())
        assert node.adm("-L").returncode == 0
    finally:
        node.stop()


def held(pid):
    """The limits of a process in the kernel."""
    status = dict(line.split(":\t", 1) for line in pathlib.Path(f"/proc/{pid}/status").read_text().splitlines())
    return (resource.prlimit(pid, resource.RLIMIT_NOFILE), os.getpriority(os.PRIO_PROCESS, pid), status["NoNewPrivs"],
            status["CapBnd"], status["Umask"])


def runs_anew(node, tag, old):                              # pylint: disable=redefined-outer-name
    """The pid of the command, once it has changed and runs its program."""
    now = state_of(node, tag)
    return now["state"] == "running" and now["pids"] not in ([], [old]) and now["pids"][0]


def test_limits_of_the_caller(free):
    """The limits stay after a restart, under a new pmfd, and when the caller has ended."""
    def limit():
        resource.setrlimit(resource.RLIMIT_NOFILE, (77, 88))
        os.nice(7)
        os.umask(0o027)
    assert free.adm("-c", "t", "-n", "-1", "sleep", "1000", preexec_fn=limit).returncode == 0
    assert free.adm("-c", "n", "sleep", "1000").returncode == 0
    bounds, sleeper = held(os.getpid())[3], pids(free, "t")[0]
    wanted = ((77, 88), 7, "0", bounds, "0027")
    assert held(sleeper) == wanted
    assert held(pids(free, "n")[0])[:2] == held(os.getpid())[:2]
    for how in (None, "HUP", "KILL"):
        if how:
            renew(free, how)
        os.kill(sleeper, 9)
        sleeper = until(lambda: runs_anew(free, "t", sleeper))  # pylint: disable=cell-var-from-loop
        assert held(sleeper) == wanted


def test_limits_of_an_ordinary_user(free):
    """Even root may not be allowed to read them with prlimit(2)."""
    def limit():
        resource.setrlimit(resource.RLIMIT_NOFILE, (50, 50))
        resource.setrlimit(resource.RLIMIT_CORE, (0, resource.RLIM_INFINITY))
    assert as_nobody(free, "-c", "t", "sleep", "1000", preexec_fn=limit).returncode == 0
    shown = pathlib.Path(f"/proc/{pids(free, 't', 65534)[0]}/limits").read_text()
    assert shown.count("Max open files            50                   50 ") == 1
    assert shown.count("Max core file size        0                    unlimited ") == 1


def test_a_caller_without_privileges_gains_none(free):
    done = subprocess.run(["setpriv", "--no-new-privs", "--bounding-set", "-sys_admin", PARHELION, "pmfadm", "-c", "t", "sleep", "1000"],
                          env=free.env, capture_output=True, text=True, timeout=20)
    assert done.returncode == 0, done.stderr
    _, _, no_new_privs, bounds, _ = held(pids(free, "t")[0])
    assert no_new_privs == "1" and not int(bounds, 16) >> 21 & 1


def test_a_caller_that_is_gone_starts_nothing(free):
    """The limits of the caller are no longer known, and those of pmfd are higher."""
    free.pmfd.send_signal(signal.SIGSTOP)
    subprocess.run(["python3", "-c", "import socket, sys\ns = socket.socket(socket.AF_UNIX)\ns.connect(sys.argv[1])\n"
                    'request = b\'{"method":"org.parhelion.Pmf.Start","parameters":{"tag":"t","argv":["sleep","1000"]}}\'\n'
                    's.sendall(request + b"\\0")', free.root / "run/cluster/pmfd.sock"], check=True, timeout=20)
    free.pmfd.send_signal(signal.SIGCONT)
    assert free.adm("-c", "later", "sleep", "1000").returncode == 0
    assert free.adm("-L").stdout == "tags: later\n"


def test_output_in_the_journal(tmp_path):
    """A simulated journal socket.  Each start opens a stream that begins with seven lines; the first one is the name."""
    (tmp_path / "run/systemd/journal").mkdir(parents=True)
    journal = socket.socket(socket.AF_UNIX)
    journal.bind(str(tmp_path / "run/systemd/journal/stdout"))
    journal.listen()
    journal.settimeout(10)
    node = Node(tmp_path, PMF_OUTPUT="journal")
    try:
        assert node.adm("-c", "a,b,0.svc", "sh", "-c", "echo out; echo err >&2").returncode == 0
        stream, _ = journal.accept()
        text = b""
        while data := stream.recv(4096):
            text += data
        assert text == b"a,b,0.svc\n\n6\n1\n0\n0\n0\nout\nerr\n"
        journal.close()
        (tmp_path / "run/systemd/journal/stdout").unlink()
        assert node.adm("-c", "without", "sh", "-c", f"echo lost && touch {tmp_path}/went; sleep 1000").returncode == 0
        until((tmp_path / "went").exists)                       # the program also runs without a journal
    finally:
        node.stop()

#!/usr/bin/python3
"""Tests three machines that boot with systemd, as containers (systemd-nspawn).  "cluster create" configures them and the units start them.
One is shut down by systemd, one loses power, and both boot again.  A systemd unit runs as a resource.
Prints one line per step.

    live.py BUILD           (needs root and systemd-nspawn; the containers use the packages of the host through an overlay)
"""

import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import time

BUILD = pathlib.Path(sys.argv[1]).resolve()
STAGE = BUILD / "stage"
TOP = pathlib.Path("/tmp") / f"parhelion-live-{os.getpid()}"
NODES = (1, 2, 3)
LIMIT_S = 90
# Services of the host that must not run in these machines.
MASKED = ("corosync", "nginx", "postgresql", "tgt", "keepalived", "pacemaker", "bind9", "named", "ssh", "apt-daily.timer",
          "apt-daily-upgrade.timer", "systemd-networkd-wait-online", "apache2", "mariadb", "redis-server", "tomcat10")
# A unit for the cluster.  Files in /run make it fail.
UNIT = """[Service]
ExecStartPre=sh -c 'if [ -e /run/broken ]; then echo the licence has expired; exit 1; fi'
ExecStart=sh -c '[ ! -e /run/deaf ] || trap "" TERM; echo ready for work; exec sleep infinity'
Restart=always
[Install]
WantedBy=multi-user.target
"""
passed = failed = 0


def run(*command, check=True, **more):
    return subprocess.run([str(c) for c in command], check=check, text=True, capture_output=True, **more)


class Machine:
    """The root file system is an overlay over that of the host.  The network namespace has two links to the other machines."""

    def __init__(self, number):
        self.number, self.name = number, f"node{number}"
        self.root, self.netns = TOP / self.name / "root", f"live{os.getpid()}-{number}"
        self.process = None

    def make(self):
        for part in ("upper", "scratch", "root"):
            (TOP / self.name / part).mkdir(parents=True)
        run("mount", "-t", "overlay", "overlay", "-o",
            f"lowerdir=/,upperdir={TOP / self.name}/upper,workdir={TOP / self.name}/scratch", self.root)
        run("cp", "-a", f"{STAGE}/.", self.root)
        (self.root / "etc/hostname").write_text(self.name + "\n")
        for there in ("etc/cluster", "var/cluster"):
            shutil.rmtree(self.root / there, ignore_errors=True)
        (self.root / "etc/machine-id").write_text(f"{self.number:032x}\n")
        for unit in MASKED:
            name = unit if "." in unit else f"{unit}.service"
            link = self.root / "etc/systemd/system" / name
            link.unlink(missing_ok=True)
            link.symlink_to("/dev/null")
        (self.root / "etc/systemd/system/app@.service").write_text(UNIT)
        wants = self.root / "etc/systemd/system/multi-user.target.wants"
        wants.mkdir(parents=True, exist_ok=True)
        (wants / "parhelion.target").symlink_to("/usr/lib/systemd/system/parhelion.target")
        run("ip", "netns", "add", self.netns)
        run("ip", "-n", self.netns, "link", "set", "lo", "up")
        for link in (1, 2):
            end = f"l{os.getpid() % 10000}-{self.number}{link}"
            run("ip", "link", "add", end, "type", "veth", "peer", "name", f"priv{link - 1}", "netns", self.netns)
            run("ip", "link", "set", end, "master", bridge(link), "up")
            run("ip", "-n", self.netns, "address", "add", f"10.88.{link}.{self.number}/24", "dev", f"priv{link - 1}")
            run("ip", "-n", self.netns, "link", "set", f"priv{link - 1}", "up")

    def create(self, description):
        where = self.root / "root/cluster.json"
        where.write_text(json.dumps(description))
        done = run("ip", "netns", "exec", self.netns, "chroot", self.root, "/usr/cluster/bin/cluster", "create", "-i", "/root/cluster.json",
                   "-n", self.name, check=False)
        if done.returncode:
            raise RuntimeError(f"cluster create on {self.name}: {done.stderr}")

    def boot(self):
        log = open(TOP / f"{self.name}.console", "a", encoding="utf-8")
        self.process = subprocess.Popen(
            ["systemd-nspawn", "-q", "-D", self.root, "--boot", "--register=no", "--keep-unit", f"--machine={self.netns}",
             f"--network-namespace-path=/run/netns/{self.netns}", "--capability=all", "--console=pipe"],
            stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={**os.environ, "SYSTEMD_NSPAWN_UNIFIED_HIERARCHY": "1"})
        log.close()

    def pid1(self):
        """The systemd process of the machine: the child of nspawn."""
        found = run("pgrep", "-P", str(self.process.pid), check=False).stdout.split()
        return found[0] if found else None

    def inside(self, *command):
        pid = self.pid1() if self.process else None
        if not pid:
            return subprocess.CompletedProcess(command, 255, "", f"{self.name} is off")
        return run("nsenter", "-t", pid, "-m", "-u", "-i", "-n", "-p", "-r", "-w", *command, check=False,
                   env={"PATH": "/usr/cluster/bin:/usr/sbin:/usr/bin:/sbin:/bin"})

    def power_cut(self):
        os.kill(int(self.pid1()), signal.SIGKILL)
        self.process.wait()

    def remove(self):
        if self.process and self.process.poll() is None:
            self.process.kill()
            self.process.wait()
        run("umount", "-l", self.root, check=False)
        run("ip", "netns", "del", self.netns, check=False)


def bridge(link):
    return f"live{os.getpid() % 10000}-{link}"


def wait(what, limit=LIMIT_S):
    began = time.monotonic()
    while not what():
        if time.monotonic() - began > limit:
            return None
        time.sleep(0.05)
    return time.monotonic() - began


def step(text, seconds):
    global passed, failed
    passed, failed = passed + (seconds is not None), failed + (seconds is None)
    print(f"  {'ok  ' if seconds is not None else 'FAIL'} {text}" + (f" ({seconds:.2f} s)" if seconds else ""), flush=True)
    return seconds is not None


def members(machine):
    done = machine.inside("clnode", "status", "--json")
    if done.returncode:
        return set()
    return {n["name"] for n in json.loads(done.stdout) if n["member"]}


def says(machine, line):
    done = machine.inside(*line.split())
    return done.stdout + done.stderr


def step_says(text, machine, line, expected):
    got = says(machine, line)
    if not step(text, 0.0 if expected in got else None):
        print(got)


def unit_pid(machine):
    return int(machine.inside("systemctl", "show", "-P", "MainPID", "app@a").stdout or 0)


def unit_runs(machine, but=0):
    return unit_pid(machine) not in (0, but) and "Service is online" in says(machine, f"clrs status -n {machine.name} app")


def kill_unit(machine):
    pid = unit_pid(machine)
    says(machine, "systemctl kill -s KILL app@a")
    return pid


def unit_as_resource(one, two, three):
    """Leaves the unit on the third machine."""
    create = "clrs create -g app-rg -t systemd.app@a -p Retry_count=1 -p Stop_timeout=8 app"
    says(one, "clrt register systemd:app@a systemd:none systemd:systemd-sysctl")
    says(one, "clrg create app-rg")
    step_says("a missing unit is refused", one, "clrs create -g app-rg -t systemd.none x", "there is no unit none.service")
    step_says("a unit that the boot needs is refused", one, "clrs create -g app-rg -t systemd.systemd-sysctl x", "sysinit.target starts")
    says(two, "systemctl enable app@a")
    step_says("a unit that is enabled on one node is refused", one, create, "systemctl disable --now app@a.service")
    says(two, "systemctl disable app@a")
    print(says(one, create) + says(one, "clrg online -M app-rg"), end="")
    if not step("the unit starts as a resource", wait(lambda: unit_runs(one))):
        return
    says(one, "systemctl restart app@a")
    says(one, "systemctl daemon-reexec")
    wait(lambda: unit_runs(one))
    restarts = "scha_resource_get -O NUM_RESOURCE_RESTARTS -R app"
    step_says("systemctl restart and daemon-reexec are no failures", one, restarts, "0\n")
    old = kill_unit(one)
    step("it is killed and runs again", wait(lambda: unit_runs(one, but=old)))
    step_says("the cluster has restarted it, not systemd", one, restarts, "1\n")
    step_says("its last output is reported", one, "journalctl -b -p err", "is failed (signal); it logged: ready for work")
    says(two, "touch /run/deaf")
    kill_unit(one)
    step("it is killed again and fails over", wait(lambda: unit_runs(two) and not unit_pid(one)))
    says(one, "clrg offline app-rg")
    step("it ignores SIGTERM, and Stop kills it", 0.0 if not unit_pid(two) and "Offline" in says(one, "clrg status -n node2 app-rg") else None)
    says(two, "rm /run/deaf")
    says(three, "touch /run/broken")
    step_says("a failed start shows what the unit logged", one, "clrg online -n node3 app-rg", "the licence has expired")
    says(three, "rm /run/broken")
    wait(lambda: unit_runs(one) or unit_runs(two))
    says(one, "clrg switch -n node3 app-rg")
    step("it is switched over", wait(lambda: unit_runs(three) and not unit_pid(one) and not unit_pid(two)))


def manager(machine):
    def logs_in():
        return '"role":"read"' in machine.inside("curl", "-s", "--cacert", "/etc/cluster/web/authority.crt", "https://localhost:3000/api/v1/session",
                                                 "-d", '{"user": "rita", "password": "secret"}').stdout
    machine.inside("sh", "-c", "groupadd cluster-read; useradd -G cluster-read rita; echo rita:secret | chpasswd; useradd --system cluster-web")
    says(machine, "systemctl reload parhelion-webd")
    step("a user logs in to the manager", wait(logs_in))
    says(machine, "pkill -KILL -x webd")
    step("webd is killed: systemd starts it again", wait(logs_in))


def scenario(machines):
    key = os.urandom(128).hex()
    description = {"name": "live", "cluster_id": f"0x{os.getpid() & 0xffffffff:08X}", "authkey": key,
                   "nodes": [{"name": m.name, "id": m.number, "links": [f"10.88.1.{m.number}", f"10.88.2.{m.number}"]} for m in machines]}
    everybody = {m.name for m in machines}
    for m in machines:
        m.make()
        m.create(description)
    for m in machines:
        m.boot()
    one, two, three = machines
    if not step("three machines boot, the units start, all are members", wait(lambda: members(one) == everybody)):
        return
    states = {u: one.inside("systemctl", "is-active", f"parhelion-{u}.service").stdout.strip()
              for u in ("failfastd", "pmfd", "corosync", "clusterd")}
    step(f"systemd reports the services as: {', '.join(sorted(set(states.values())))}", 0.0 if set(states.values()) == {"active"} else None)
    ready = one.inside("systemctl", "is-active", "parhelion.target").stdout.strip()
    step(f"parhelion.target is {ready}", 0.0 if ready == "active" else None)

    manager(one)
    unit_as_resource(one, two, three)
    three.inside("systemctl", "poweroff")
    left = wait(lambda: three.process.poll() is not None)
    step("systemctl poweroff: the machine powers off", left)
    step("it is no longer a member", wait(lambda: members(one) == {one.name, two.name}))
    told = one.inside("cluster", "timeline").stdout
    step("it left in order, so the others did not wait for its lease", 0.0 if "node3" in told and "left" in told else None)
    three.boot()
    step("it boots again and is a member", wait(lambda: members(one) == everybody))
    log = says(three, "journalctl -b -1")
    step("the cluster had stopped the unit in order", 0.0 if "unit_stop" in log and "killing its processes" not in log and "Probe status" not in log else None)

    says(one, "clrg switch -n node2 app-rg")
    step("the unit runs on the second machine", wait(lambda: unit_runs(two)))
    two.power_cut()
    step("power cut: it is no longer a member", wait(lambda: members(one) == {one.name, three.name}))
    step("the unit fails over", wait(lambda: unit_runs(one)))
    says(one, "clrg delete -F app-rg")
    step("without the resource, the unit is as before", wait(lambda: says(one, "systemctl show -P Restart app@a") == "always\n"))
    two.boot()
    step("it boots again and is a member", wait(lambda: members(one) == everybody))

    two.inside("pkill", "-KILL", "-x", "clusterd")
    step("clusterd is killed: failfastd panics the machine", wait(lambda: two.process.poll() is not None))
    two.boot()
    step("it boots again and is a member", wait(lambda: members(one) == everybody))


def keep_logs(machines):
    """Saves the boot messages of systemd, and the journal of each machine that still runs."""
    keep = BUILD / "live"
    shutil.rmtree(keep, ignore_errors=True)
    keep.mkdir()
    for m in machines:
        run("cp", TOP / f"{m.name}.console", keep, check=False)
        (keep / f"{m.name}.journal").write_text(m.inside("journalctl", "-b", "--no-pager", "-o", "short-precise").stdout)
    print(f"   logs: {keep}")


def main():
    if os.geteuid() or not shutil.which("systemd-nspawn"):
        sys.exit("live.py: needs root and systemd-nspawn; packaging/install-deps live-packages")
    machines = [Machine(n) for n in NODES]
    TOP.mkdir()
    try:
        run("mount", "-t", "tmpfs", "tmpfs", TOP)
        for link in (1, 2):
            run("ip", "link", "add", bridge(link), "type", "bridge")
            run("ip", "link", "set", bridge(link), "up")
        scenario(machines)
        if failed:
            keep_logs(machines)
    finally:
        for m in machines:
            m.remove()
        for link in (1, 2):
            run("ip", "link", "del", bridge(link), check=False)
        run("umount", "-l", TOP, check=False)
        TOP.rmdir()
    print(f"{passed} passed, {failed} failed")
    return 1 if failed or not passed else 0


if __name__ == "__main__":
    sys.exit(main())

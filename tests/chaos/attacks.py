"""Faults that come from outside the cluster software: load, hostile clients, methods that print garbage and fail, many resources.

A part of class Run in chaos.py, which has the lab, spawn() and note().
"""
import pathlib

from clusterlab_lib import LabError
from proving_lab import prove

from schedule import LINKS

HOSTILE = pathlib.Path(__file__).resolve().with_name("hostile.py").read_text()
# Nice, because corosync has no real-time priority in a lab.  These attacks test the daemons; "load" tests busy processors.
NICE = ("nice", "-n", "19")
NOBODY = (*NICE, "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
# Workers for all processors, one for memory, one for a disk, and one that creates short-lived processes.
LOAD = ("stress-ng", "--quiet", "--cpu", "0", "--vm", "1", "--vm-bytes", "256m", "--hdd", "1", "--hdd-bytes", "64m", "--fork", "2",
        "--temp-path", "/var/tmp")
GROUPS = {"broken method": "broken-rg", "many resources": "many-rg"}
HIT_NOTHING = 99                        # the exit code of hostile.py
SLACK_S = 10                            # time allowed for an attack to end

# Writes invalid UTF-8 and then a very long line to stdout and stderr.  Used as a method and as a fence agent.
GARBAGE = """#!/bin/sh
echo >>"/shared/broken/ran.${0##*/}"
{ head -c 50000 /dev/urandom; echo; head -c 2000000 /dev/zero | tr '\\0' x; } | tee /dev/stderr
case $0 in *stop) exit 0 ;; esac
exit 1
"""
QUICK = "#!/bin/sh\nexit 0\n"
RTR = """RESOURCE_TYPE = "{name}"; VENDOR_ID = CHAOS; RT_VERSION = "1"; API_VERSION = 2; FAILOVER = TRUE; RT_BASEDIR = /shared/{name};
START = start; STOP = stop;
"""
CREATE_MANY = 'i=0; while [ $i -lt "$1" ]; do scrgadm -a -j many-$i -g many-rg -t CHAOS.quick || exit 1; i=$((i + 1)); done'


def _type(cluster, name, method):
    """A resource type whose methods all nodes find in /shared."""
    folder = cluster.lab.shared(name)
    folder.mkdir()
    for file, text in (("start", method), ("stop", method), ("rtr", RTR.format(name=name))):
        (folder / file).write_text(text)
        (folder / file).chmod(0o755)
    cluster.cmd("node1", "scrgadm", "-a", "-t", f"CHAOS.{name}", "-f", f"/shared/{name}/rtr", check=True)


def runs_of(cluster, name):
    """How often the broken method or fence agent has run."""
    path = cluster.lab.shared(f"broken/ran.{name}")
    return path.stat().st_size if path.exists() else 0


def prepare(cluster, resources):
    """Groups whose methods fail, and fence agents that never succeed, so that the cluster must rely on the lease."""
    _type(cluster, "broken", GARBAGE)
    for node in cluster.nodes():
        cluster.lab.sh(node, "mkdir -p /opt/cluster/lib/fence && cp /shared/broken/start /opt/cluster/lib/fence/fence_broken")
    for node in cluster.nodes():
        cluster.cmd("node1", "clnode", "set", "-p", "fence.1.agent=fence_broken", "-p", "fence.1.port=x", node, check=True)
    cluster.cmd("node1", "scrgadm", "-a", "-g", "broken-rg", "-h", ",".join(cluster.nodes()), check=True)
    cluster.cmd("node1", "scrgadm", "-a", "-j", "broken", "-g", "broken-rg", "-t", "CHAOS.broken", check=True)
    cluster.cmd("node1", "scswitch", "-Z", "-g", "broken-rg")         # now managed and enabled, but it cannot start
    prove(runs_of(cluster, "start"), "the broken Start method has not run")
    tested = cluster.cmd("node1", "clnode", "fence-test", "node2")
    prove(tested.returncode and runs_of(cluster, "fence_broken"), f"the broken fence agent has not failed: {tested.stdout}{tested.stderr}")
    if resources:
        _type(cluster, "quick", QUICK)
        cluster.cmd("node1", "scrgadm", "-a", "-g", "many-rg", "-h", ",".join(cluster.nodes()), check=True)
        cluster.cmd("node1", "sh", "-c", CREATE_MANY, "sh", resources, check=True, timeout=600)
        cluster.cmd("node1", "scswitch", "-Z", "-g", "many-rg", check=True, timeout=600)


class Attacks:
    def _attack(self, fault, node, *command, event=None):
        """Run a command on a node for the duration of the fault.  Returns the event, which further commands can share."""
        event = event or self.note(fault.kind, fault.node, f"{fault.seconds:.1f} s")
        event.to = event.at + fault.seconds

        def ended(code, said):
            event.shown |= code == 0
            if 0 < code < 128 and code != HIT_NOTHING:          # 128 and above: ended by a signal, because its node has ended
                raise LabError(f"{fault.kind}: {command[0]} ended with {code}: {said}")
        self.spawn(node, ended, *command, seconds=fault.seconds + SLACK_S)
        return event

    def do_load(self, fault):
        return self._attack(fault, "client1", *LOAD, "--timeout", f"{fault.seconds:.0f}s")

    def do_hostile_user(self, fault):
        if not self.is_up(fault.node):
            return False
        return self._attack(fault, fault.node, *NOBODY, "/usr/bin/python3", "-c", HOSTILE, "sockets", fault.seconds)

    def do_hostile_network(self, fault):
        """Attack all other nodes as an ordinary user, from the client and from a node."""
        if not self.is_up(fault.node):
            return False
        others = [name for name in self.cluster.nodes() if name != fault.node]
        event = None
        for source, links in (("client1", LINKS[:1]), (fault.node, LINKS)):
            hosts = [name if link == "pub0" else f"{name}-{link}" for name in others for link in links]
            event = self._attack(fault, source, *NOBODY, "/usr/bin/python3", "-c", HOSTILE, "network", fault.seconds, *hosts, event=event)
        return True

    def _group(self, fault, worked, *requests):
        """The result of the last request counts."""
        at = next((node for node in self.cluster.nodes() if self.is_up(node)), None)
        if not at:
            return False
        event = self.note(fault.kind, fault.node, fault.what)
        self.spawn(at, lambda code, said: self.judge_command(event, worked(code), said), "sh", "-c",
                   "; ".join(f"scswitch {request} -g {GROUPS[fault.kind]}" for request in requests), seconds=60)
        return True

    def do_broken_method(self, fault):
        """Start the group on that node, where Start also fails.  It may be there already."""
        before = runs_of(self.cluster, "start")
        return self._group(fault, lambda code: runs_of(self.cluster, "start") > before, "-F", f"-z -h {fault.node}")

    def do_many_resources(self, fault):
        return self._group(fault, lambda code: code == 0, "-F" if fault.what == "offline" else f"-z -h {fault.node}")

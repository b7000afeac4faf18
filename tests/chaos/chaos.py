#!/usr/bin/python3
"""Random faults on real daemons, while a client appends to a file on a shared disk through the logical host.

    chaos.py BUILD [--minutes N] [--seed S] [--nodes N] [--resources N] [--no-parking] [--lab NAME] [--keep]

Runs with three nodes, then with two nodes and a quorum device.  --nodes selects one of them.  README.md lists the checks.
Exits with 0 if all checks passed; otherwise prints the failed ones and exits with 1.  The logs stay in BUILD/chaos-SEED-NODES.
"""
import argparse
import collections
import contextlib
import dataclasses
import heapq
import itertools
import json
import os
import pathlib
import random
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time

sys.dont_write_bytecode = True
BUILD = pathlib.Path(sys.argv[1] if len(sys.argv) > 1 else "build").resolve()
sys.path.insert(0, str(BUILD / "tools/lab"))

import attacks
import health
import records
import schedule
import verdict
from chaos_lab import GROUP, ChaosCluster, in_own_namespace
from clusterlab_lib import LabError
from proving_lab import NoEffect

CONVERGE_S = 60
END_KILLED_S = 3.0                      # a node must end within this time after its daemon was killed; this machine may be busy
END_S = {"stop failfastd": 5.0,         # detected by clusterd
         "stop clusterd": 9.0, "stop pmfd": 9.0,        # failfastd waits 5 s before it ends the node
         "stop corosync": 9.0}          # the others wait for a node that still sends beats (formation_ms)
LIFELESS_S = 2.0                        # a node without clusterd for this time is rebooted
BOTH = ("priv0", "priv1")
LONG_PACKET = 1000                      # bytes; longer packets are lost
LONG_CHANGE = "long " * 1000            # fills several packets


@dataclasses.dataclass
class Expected:
    """A node must end its incarnation, because one of its daemons was struck."""
    kind: str
    deadline: float
    since: float                        # wall clock
    status: dict                        # of the node at that time
    boots: dict                         # node: its boot at that time
    parked: bool = False                # the deadline is the second one


class Run(attacks.Attacks):
    """The run of one kind of cluster, from the first fault to the verdict."""

    def __init__(self, cluster, seed, seconds, resources=0):
        self.cluster, self.lab, self.seed, self.seconds, self.resources = cluster, cluster.lab, seed, seconds, resources
        self.delays = schedule.BootDelays(seed)
        self.timers, self.order = [], itertools.count()
        self.history = []               # verdict.Event: each fault with its node and times
        self.left_out = collections.Counter()
        self.ends = {}                  # (node, boot): (state, when)
        self.thaws = []                 # (node, boot, frozen, thawed)
        self.given_up = []              # (node, wall clock time since which it had no cluster software)
        self.apart = {}                 # pair of nodes that do not hear each other: wall clock time since when
        self.partings = []              # (pair, from, to)
        self.expected = {}              # node: Expected
        self.stopping = []              # (event, pid) of each clusterd that was asked to stop
        self.busy = {}                  # node: reason why it gets no further fault for now
        self.off = set()                # nodes that have ended and are not booted yet
        self.lifeless = {}              # node: since when it runs without clusterd
        self.failures = []
        self.changes = {"tried": 0, "acknowledged": 0, "open": set(), "refused": []}
        self.change = None              # the event of the last one
        self.background = []            # running commands

    # ---- time ----

    def later(self, seconds, action):
        heapq.heappush(self.timers, (time.monotonic() + seconds, next(self.order), action))

    def fail(self, text):
        self.failures.append(f"{time.strftime('%H:%M:%S')} {text}")
        print(f"   FAILED: {text}", flush=True)

    def note(self, kind, node="", text=""):
        """The caller sets `shown` when it has seen the effect."""
        event = verdict.Event(kind, node, time.time())
        self.history.append(event)
        print(f"   {verdict.clock(event.at)} {kind} {node} {text}".rstrip(), flush=True)
        return event

    def run(self):
        began = time.monotonic()
        for fault in schedule.make(self.seed, self.seconds, self.cluster.nodes(), self.cluster.device, self.resources > 0):
            self.until(began + fault.at)
            try:
                with self.changing_links():
                    if not self.strike(fault):
                        self.left_out[fault.kind] += 1
            except (LabError, OSError) as error:        # the node or the daemon ended at this moment
                self.left_out[fault.kind] += 1
                print(f"   left out: {fault.kind} {fault.node}: {error}", flush=True)
        self.until(began + self.seconds)
        while self.expected or "unguarded" in self.busy.values():      # repairing now would hide a node that fails to end
            self.until(time.monotonic() + 0.1)

    def until(self, moment):
        while time.monotonic() < moment:
            self.tick()
            time.sleep(0.02)

    def tick(self):
        for node in self.cluster.nodes():
            self.watch(node)
        for event, pid in self.stopping:
            event.shown = event.shown or self.lab.daemon(event.node, "clusterd") != pid
        while self.timers and self.timers[0][0] <= time.monotonic():
            self.run_timer()
        for item in self.background[:]:
            process, deadline, ended, said = item
            if process.poll() is None and time.monotonic() > deadline:
                process.kill()
            if process.poll() is not None:
                self.background.remove(item)
                said.seek(0)
                ended(process.returncode, said.read().strip())
                said.close()

    def run_timer(self):
        with contextlib.suppress(LabError, OSError), self.changing_links():     # the node has ended since, so nothing is left to repair
            heapq.heappop(self.timers)[2]()

    @contextlib.contextmanager
    def changing_links(self):
        """Record which nodes stop hearing each other during the block, and which hear each other again."""
        self.began = time.time()
        try:
            yield
        finally:
            apart = health.apart(self.lab.faults(), self.cluster.nodes())
            for pair in apart - self.apart.keys():
                self.apart[pair] = self.began
            for pair in self.apart.keys() - apart:
                self.partings.append((pair, self.apart.pop(pair), time.time()))

    # ---- nodes that end and return ----

    def watch(self, node):
        state, since = self.lab.state(node)
        if state == "up":
            self.watch_living(node)
        elif node not in self.off:
            self.off.add(node)
            self.ends[node, self.lab.boot_id(node)] = state, since
            for table in (self.expected, self.busy, self.lifeless):
                table.pop(node, None)
            print(f"   {time.strftime('%H:%M:%S')} {node} has {state}", flush=True)
            self.later(self.delays.next(), lambda: self.boot(node))

    def boot(self, node):
        if self.lab.state(node)[0] != "up":
            self.lab.boot(node)
        self.off.discard(node)

    def watch_living(self, node):
        if node in self.expected and time.monotonic() > self.expected[node].deadline:
            expected = self.expected.pop(node)
            if expected.kind == "stop corosync" and self.may_outlive_corosync(node, expected):
                return
            self.fail(f'{node} still runs {time.time() - expected.since:.0f} s after "{expected.kind}"'
                      + ", beyond its second deadline" * expected.parked)
            with contextlib.suppress(LabError):         # the node has ended after all, too late
                self.lab.crash(node)
        elif node in self.busy or self.lab.daemon(node, "clusterd"):
            self.lifeless.pop(node, None)
        elif time.monotonic() > self.lifeless.setdefault(node, time.monotonic()) + LIFELESS_S:
            self.given_up.append((node, time.time() - time.monotonic() + self.lifeless[node]))
            self.note("reset", node, "it runs, but the cluster software does not")
            with contextlib.suppress(LabError):         # it has ended since
                self.lab.crash(node)

    def may_outlive_corosync(self, node, expected):
        """The node may join again instead of ending.  If it is parked, it has until its second deadline for either.  And the other nodes
        cannot go on without it if later faults have cost them their quorum."""
        if any(when >= expected.since for when in verdict.parse_rejoins(self.cluster.log(node), self.cluster.began)):
            return True
        if not self.cluster.look(node).get("parked"):
            return not health.others_have_quorum(expected.status, node, self.lost_since(expected))
        if expected.parked:
            return False
        self.expected[node] = dataclasses.replace(expected, deadline=time.monotonic() + self.cluster.heartbeat_s + verdict.LATE_S, parked=True)
        return True

    def lost_since(self, expected):
        """The nodes that cannot vote now.  One that has rebooted or lost its key can, as soon as it is a member again."""
        def is_lost(node, boot):
            if node in self.off or node in self.busy:
                return True
            if self.lab.boot_id(node) != boot:
                return not self.cluster.look(node).get("ready")
            return verdict.has_lost_the_device(self.cluster.log(node), node, expected.since, self.cluster.began)
        return {node for node, boot in expected.boots.items() if is_lost(node, boot)}

    # ---- faults ----

    def strike(self, fault):
        """Apply a fault.  Returns False if it is not possible now."""
        verb, _, rest = fault.kind.partition(" ")
        if any(why == "unguarded" for why in self.busy.values()):
            return False                # a node without failfastd is not protected, so no second fault now
        if verb in ("kill", "stop") and rest != "the server":
            return self.strike_daemon(fault, verb, rest)
        return getattr(self, "do_" + fault.kind.replace(" ", "_").replace("-", "_"))(fault)

    def is_up(self, node):
        return self.lab.state(node)[0] == "up" and node not in self.busy

    def lasting(self, fault, undo, text="", shown=True):
        event = self.note(fault.kind, fault.node, f"{text} {fault.seconds:.1f} s".strip())
        event.shown = shown
        event.at, event.to = self.began, None           # the fault may have taken some time

        def end():
            event.to = time.time()
            undo()
        self.later(fault.seconds, end)
        return True

    def do_crash(self, fault):
        if not self.is_up(fault.node):
            return False
        event = self.note(fault.kind, fault.node)
        self.lab.crash(fault.node)      # it waits for the end of the machine
        event.shown = True
        return True

    def do_freeze(self, fault):
        node, boot = fault.node, self.lab.boot_id(fault.node)
        if not self.is_up(node):
            return False
        frozen = time.monotonic()
        self.lab.freeze(node)
        self.busy[node] = "frozen"

        def thaw():
            if self.lab.boot_id(node) == boot and node not in self.off:
                self.thaws.append((node, boot, frozen, time.monotonic()))
                self.busy.pop(node, None)
                self.lab.thaw(node)
        return self.lasting(fault, thaw)

    def do_cut_a_link(self, fault):
        shown = self.lab.cut(fault.node, fault.what)
        return self.lasting(fault, lambda: self.lab.heal(fault.node, fault.what), fault.what, shown)

    do_cut_all_links = do_cut_a_link

    def do_partition(self, fault):
        if self.lab.faults().sides:
            return False
        shown = self.lab.partition(fault.what)
        return self.lasting(fault, lambda: self.lab.partition(""), fault.what, shown)

    def do_one_way_loss(self, fault):
        step, links = fault.what.split()
        nodes = self.cluster.nodes()
        other = nodes[(nodes.index(fault.node) + int(step)) % len(nodes)]

        def drop(on):
            return all([self.lab.drop(fault.node, other, link, on) for link in (BOTH if links == "both" else (links,))])
        return self.lasting(fault, lambda: drop(False), f"-> {other} {links}", drop(True))

    def do_packet_loss(self, fault):
        shown = self.lab.loss(fault.node, fault.what, fault.percent)
        return self.lasting(fault, lambda: self.lab.heal(fault.node, fault.what), f"{fault.what} {fault.percent} %", shown)

    def do_long_packets_lost(self, fault):
        """Packets to one node, or to all nodes."""
        nodes = self.cluster.nodes() if fault.what == "all" else [fault.node]

        def limit(size):
            return any([self.lab.mtu(node, link, size) for node in nodes for link in BOTH])
        return self.lasting(fault, lambda: limit(0), f"(to {fault.what})", limit(LONG_PACKET))

    def do_power_cut(self, fault):
        """Cut the power of all nodes, several times.  Later cuts hit nodes that boot or join."""
        for node in self.cluster.nodes():
            if self.lab.state(node)[0] == "up":
                event = self.note(fault.kind, node)
                self.lab.crash(node)
                event.shown = True
        if fault.times > 1:
            self.later(fault.seconds, lambda: self.do_power_cut(dataclasses.replace(fault, times=fault.times - 1)))
        return True

    def do_full_disk(self, fault):
        self.lab.fill(fault.node, True)
        return self.lasting(fault, lambda: self.lab.fill(fault.node, False), shown=self.lab.state(fault.node)[0] == "up")

    def do_device_away(self, fault):
        here, away = self.lab.shared("quorum"), self.lab.shared("quorum.away")
        if away.exists():
            return False
        here.rename(away)
        return self.lasting(fault, lambda: away.rename(here))

    def do_slow_device(self, fault):
        """Stop quorumd, as if the disk did not answer."""
        pid = self.lab.daemon(fault.node, "quorumd") if self.is_up(fault.node) else None
        if not pid:
            return False
        os.kill(pid, signal.SIGSTOP)
        return self.lasting(fault, lambda: os.kill(pid, signal.SIGCONT))

    def do_kill_the_server(self, fault):
        pids = [pid for pid in (self.lab.daemon(node, "appendd") for node in self.cluster.nodes() if self.is_up(node)) if pid]
        if not pids:
            return False
        event = self.note(fault.kind)
        os.kill(pids[0], signal.SIGKILL)
        event.shown = True
        return True

    def strike_daemon(self, fault, verb, daemon):
        node = fault.node
        pid = self.lab.daemon(node, daemon) if self.is_up(node) else None
        if not pid:
            return False
        status = self.cluster.look(node)
        must_end = daemon != "quorumd" and status.get("ready", False)
        if must_end and fault.kind == "stop corosync":
            must_end = health.others_have_quorum(status, node)      # otherwise it continues until its clusterd must send a message
        event = self.note(fault.kind, node, "" if must_end else "(the node may continue)")
        os.kill(pid, signal.SIGKILL if verb == "kill" else signal.SIGSTOP)
        event.shown = True              # no process can refuse these signals
        self.busy[node] = "unguarded" if daemon == "failfastd" else fault.kind
        if verb == "stop":
            self.later(fault.seconds, lambda: self.end_stop(event, pid, daemon))
        if must_end:
            self.expected[node] = Expected(fault.kind, time.monotonic() + END_S.get(fault.kind, END_KILLED_S), event.at, status,
                                           {other: self.lab.boot_id(other) for other in self.cluster.nodes()})
        elif verb == "kill":
            del self.busy[node]
        return True

    def end_stop(self, event, pid, daemon):
        if self.lab.daemon(event.node, daemon) == pid:  # not a daemon of an earlier life
            event.to = time.time()
            os.kill(pid, signal.SIGCONT)
            self.busy.pop(event.node, None)

    # ---- actions of administrators ----

    def spawn(self, node, ended, *command, seconds=20):
        said = tempfile.TemporaryFile("w+")
        process = self.lab.popen(node, *command, stdin=subprocess.DEVNULL, stdout=said, stderr=said)
        self.background.append((process, time.monotonic() + seconds, ended, said))

    def judge_command(self, event, shown, said):
        event.shown = shown
        if not shown:
            print(f"   {event.kind} of {verdict.clock(event.at)} showed no effect: {said[:200]}", flush=True)

    def do_switch(self, fault):
        """Switch the group to that node, or to another one if it is there, with a request on any running node."""
        up = [n for n in self.cluster.nodes() if self.is_up(n)]
        to = next((n for n in (fault.node, *up) if n in up and n != self.cluster.watcher.records[-1].node), None)
        if not to:
            return False
        event = self.note(fault.kind, to)
        self.spawn(up[0], lambda code, said: self.judge_command(event, code == 0, said), "scswitch", "-z", "-g", GROUP, "-h", to)
        return True

    def do_change(self, fault):
        """Change the configuration.  Only one change runs at a time."""
        if not self.is_up(fault.node) or any(ended == self.changed for _, _, ended, _ in self.background):
            return False
        self.changes["tried"] += 1
        self.change = self.note(fault.kind, fault.node, str(self.changes["tried"]))
        text = (LONG_CHANGE if fault.what else "") + str(self.changes["tried"])
        self.spawn(fault.node, self.changed, "scrgadm", "-c", "-g", GROUP, "-y", f"RG_description={text}")
        return True

    def changed(self, code, said):
        number = self.changes["tried"]
        if code == 0:
            self.changes["acknowledged"], self.change.shown = number, True
        else:                           # refused, or the result is unknown
            self.changes["open"].add(number)
            self.changes["refused"].append([number, code, said])
            print(f"   change {number} of the configuration: exit {code}: {said}", flush=True)

    def do_orderly_stop(self, fault):
        pid = self.lab.daemon(fault.node, "clusterd") if self.is_up(fault.node) else None
        if not pid:
            return False
        event = self.note(fault.kind, fault.node)
        os.kill(pid, signal.SIGTERM)
        self.stopping.append((event, pid))
        return True

    # ---- the end ----

    def heal(self):
        """Repair all faults and boot all nodes."""
        print("   repairing all faults", flush=True)
        while self.timers:
            self.run_timer()
        with self.changing_links():
            self.lab.heal()
        for event in self.history:
            event.to = time.time() if event.to is None else event.to

    def converged(self):
        """True if every node reports all nodes as members, and the group online on the same node."""
        hosts = set()
        for node in self.cluster.nodes():
            status = self.cluster.look(node) if self.lab.state(node)[0] == "up" else {}
            if {n["name"] for n in status.get("nodes", []) if n["member"]} != set(self.cluster.nodes()):
                return f"{node} sees no cluster of all nodes"
            states = {on["node"]: on["state"] for g in status["groups"] if g["name"] == GROUP for on in g["nodes"]}
            if sorted(states.values()) != ["OFFLINE"] * (len(states) - 1) + ["ONLINE"]:
                return f"{node} sees the group {states}"
            hosts |= {n for n, state in states.items() if state == "ONLINE"}
        return "" if len(hosts) == 1 else f"the group is online on {sorted(hosts)}"

    def converge(self):
        self.heal()
        began = time.monotonic()
        why = "?"
        while why and time.monotonic() < began + CONVERGE_S:
            self.until(time.monotonic() + 0.2)
            why = self.converged()
        if why:
            self.fail(f"no convergence in {CONVERGE_S} s: {why}\n" + json.dumps(self.cluster.look(self.cluster.nodes()[0])))
        else:
            print(f"   converged in {time.monotonic() - began:.1f} s", flush=True)
            if not self.cluster.client.wait_after(time.monotonic()):
                self.fail("the cluster is whole, but the client gets no answer")
        while self.background:
            self.tick()
            time.sleep(0.02)

    def judge(self):
        """Check the file and the logs; returns a verdict.Result."""
        acknowledged = {seq for seq, _, _ in self.cluster.client.acknowledged}
        written = self.cluster.watcher.records
        for text in self.cluster.watcher.broken:
            self.fail(text)
        lost = records.missing(acknowledged, written)
        if lost:
            self.fail(f"{len(lost)} acknowledged appends are lost: {lost[:10]}")
        late = []
        for overlap in records.overlaps(written):
            times = records.is_thawed_write(overlap, self.thaws, {key: when for key, (_, when) in self.ends.items()})
            if times:
                late.append(times)
            else:
                self.fail(f"two wrote at once: {overlap}")
        logs = {node: self.cluster.texts(node) for node in self.cluster.nodes()}
        panics, complaints = verdict.read_logs(logs, self.history)
        for text in complaints:
            self.fail(text)
        self.check_change()
        rejoins = [(node, when) for node in logs for when in verdict.parse_rejoins(logs[node].get("clusterd", ""), self.cluster.began)]
        lost = self.lost_healthy(logs, rejoins)
        for text in lost + self.parked_too_long(logs, rejoins) + verdict.without_effect(self.history, self.left_out):
            self.fail(text)
        return verdict.Result(history=self.history, left_out=self.left_out.total(), panics=panics, rejoins=len(rejoins), late=late,
                              acknowledged=sorted(self.cluster.client.acknowledged), written=len(written),
                              takeovers=records.takeovers(written), lost=len(lost), changes=self.changes["acknowledged"])

    def lost_healthy(self, logs, rejoins):
        """A report for each healthy node that has ended, or had to join again."""
        offset, nodes = time.time() - time.monotonic(), self.cluster.nodes()
        ends = [(node, state, when + offset) for (node, _), (state, when) in self.ends.items()]
        ends += [(node, "rejoined", when) for node, when in rejoins]
        joined = {node: verdict.parse_joins(logs[node].get("clusterd", ""), node, self.cluster.began) for node in nodes}
        troubles = health.troubles(self.history, [(node, when) for node, _, when in ends] + self.given_up, joined, self.partings)
        ended = [(node, when) for node, state, when in ends if state != "crashed"] + self.given_up
        return [verdict.obituary(node, when, majority, logs[node], self.history)
                for node, when, majority in health.lost(ended, nodes, self.cluster.device, troubles)]

    def parked_too_long(self, logs, rejoins):
        offset, found = time.time() - time.monotonic(), []
        for node in logs:
            parked, went_on = verdict.parse_parkings(logs[node].get("failfastd", ""), self.cluster.began)
            ends = [when + offset for (name, _), (_, when) in self.ends.items() if name == node]
            ends += [*went_on, *(when for name, when in rejoins if name == node), time.time()]
            found += verdict.parked_too_long(node, parked, ends, self.history, self.cluster.heartbeat_s)
        return found

    def check_change(self):
        """Check that the last acknowledged change of the configuration, or a later one, is still there."""
        done = self.cluster.cmd(self.cluster.nodes()[0], "scrgadm", "-pvv", "-g", GROUP, timeout=20)
        found = [line.split()[-1] for line in done.stdout.splitlines() if "description" in line.lower()]
        allowed = {str(self.changes["acknowledged"])} | {str(n) for n in self.changes["open"]}
        if self.changes["acknowledged"] and not allowed & set(found):
            self.fail(f"the change {self.changes['acknowledged']} of the configuration is lost: {found} is there")

    def keep_logs(self):
        folder = BUILD / f"chaos-{self.seed}-{len(self.cluster.nodes())}"
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()
        for node in self.cluster.nodes():
            for name, inside in (("log", "/var/log/cluster"), ("etc", "/etc/cluster"), ("var", "/var/cluster")):
                with contextlib.suppress(OSError, shutil.Error):
                    shutil.copytree(self.lab.disk_path(node, inside), folder / node / name)
        with open(folder / "records", "w") as file:
            file.writelines(f"{r.seen:.6f} {r.mono:.6f} {r.seq} {r.client} {r.node} {r.boot} {r.pid}\n"
                            for r in self.cluster.watcher.records)
        with open(folder / "events.json", "w") as file:
            json.dump({"failures": self.failures, "history": [vars(e) for e in self.history], "thaws": self.thaws,
                       "partings": [[sorted(pair), at, to] for pair, at, to in self.partings],
                       "refused changes": self.changes["refused"],
                       "ends": [[*key, *value] for key, value in self.ends.items()],
                       "acknowledged": self.cluster.client.acknowledged}, file)
        print(f"   logs: {folder}", flush=True)


def run_shape(name, nodes, device, seed, seconds, resources, keep, parking):
    """(Result or None, failures)"""
    cluster = ChaosCluster(name, BUILD, nodes, device)
    cluster.lab.down()
    run = Run(cluster, seed, seconds, resources)
    print(f"{nodes} nodes{' and a quorum device' if device else ''}, {seconds:.0f} s", flush=True)
    result = None
    try:
        cluster.start(parking)
        attacks.prepare(cluster, resources)
        run.run()
        run.converge()
        cluster.stop()
        result = run.judge()
    except Exception as error:          # for any error, save the logs of this moment before the lab is removed
        run.fail(f"the test itself: {error!r}")
        if not isinstance(error, (LabError, NoEffect)):
            raise
    finally:
        cluster.stop()
        run.keep_logs()
        if not (keep and run.failures):
            cluster.lab.down()
    return result, run.failures


def main():
    parser = argparse.ArgumentParser(description="Random faults on real daemons.")
    parser.add_argument("build")
    parser.add_argument("--minutes", type=float, default=2)
    parser.add_argument("--seed", type=int)
    parser.add_argument("--nodes", type=int)
    parser.add_argument("--resources", type=int, default=0, help="also start, move and stop a group of this many resources")
    parser.add_argument("--no-parking", action="store_true", help="a node panics at the end of its lease")
    parser.add_argument("--lab", default="chaos")
    parser.add_argument("--keep", action="store_true", help="leave the lab up when something failed")
    args = parser.parse_args()
    in_own_namespace()
    seed = random.SystemRandom().randrange(1_000_000) if args.seed is None else args.seed
    shapes = [(args.nodes, args.nodes == 2)] if args.nodes else [(3, False), (2, True)]
    again = f"make chaos-storm MINUTES={args.minutes:g} SEED={seed}" + (f" NODES={args.nodes}" if args.nodes else "") + (
        f" RESOURCES={args.resources}" if args.resources else "") + (" PARKING=no" if args.no_parking else "")
    print(f"chaos, seed {seed}; again: {again}", flush=True)
    results, failures = [], []
    for nodes, device in shapes:
        result, failed = run_shape(args.lab, nodes, device, seed, args.minutes * 60 / len(shapes), args.resources,
                                   args.keep, not args.no_parking)
        results.append((f"{nodes} nodes{' and a device' if device else ''}", result))
        failures += failed
    print(verdict.summary(args.minutes, results, again))
    for text in failures:
        print(f"FAILED {text}")
    print("chaos: " + (f"{len(failures)} failures" if failures else "everything held"))
    return failures != []


if __name__ == "__main__":
    sys.exit(main())

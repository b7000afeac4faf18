"""The rows of calm.py in which links or machines are away for a while: a hiccup costs a pause, not a reboot.

Each row gets a cluster of three nodes with default timers.  A case is a function that makes one fault, and
tells its Tally what it has seen.
"""
import contextlib
import functools
import json
import os
import pathlib
import shutil
import struct
import subprocess
import time
from collections.abc import Callable, Iterator
from typing import Any

from cluster_lab import Client, Cluster
from clusterlab_lib import Lab, LabError
from clusterlab_switch import address, mac
from proving_lab import ProvingLab, prove

GROUP, ADDRESS = "web-rg", "10.88.0.201"
NODES = ["node1", "node2", "node3"]
WITNESS = ["/usr/bin/python3", "/shared/witness.py"]
SERVED_MS, MEMBER_MS = 500, 3000
THAW_GAP_S = 0.1
IN_FLIGHT_S = 0.1       # after this time no confirmation from before a fault is on its way
POLL_S = 0.005


class Tally:
    """What the runs of one case have shown."""

    def __init__(self) -> None:
        self.held: dict[str, list[bool]] = {}
        self.worst_ms: dict[str, float] = {}

    def check(self, rule: str, held: bool) -> None:
        self.held.setdefault(rule, []).append(held)

    def within(self, rule: str, seconds: float, limit_ms: float) -> None:
        self.check(rule, seconds * 1000 <= limit_ms)
        self.worst_ms[rule] = max(seconds * 1000, self.worst_ms.get(rule, -float("inf")))

    def report(self, case: str) -> int:
        """Returns how often a rule did not hold."""
        print(case)
        for rule, held in self.held.items():
            worst = f"   worst {self.worst_ms[rule]:.0f} ms" if rule in self.worst_ms else ""
            verdict = "held" if all(held) else "FAILED"
            print(f"    {verdict:6} {sum(held):3} of {len(held):<3} {rule}{worst}", flush=True)
        return sum(held.count(False) for held in self.held.values())


# ---- faults ----

class Away:
    """The nodes are "cut off" from the interconnect, or "paused": during the block, and for so long."""

    def __init__(self, lab: Lab, how: str, nodes: list[str], seconds: float) -> None:
        self.lab, self.paused, self.nodes, self.seconds = lab, how == "paused", nodes, seconds
        self.end = self.healed = 0.0        # healed: just before the last step of the heal

    def __enter__(self) -> "Away":
        if self.paused:
            for node in self.nodes:
                self.lab.freeze(node)
        else:
            sides = "|".join([*self.nodes, ",".join(n for n in NODES if n not in self.nodes)])
            prove(self.lab.partition(sides), "the partition has cut no running nodes apart")
        self.end = time.monotonic() + self.seconds
        return self

    def __exit__(self, *_: object) -> None:
        time.sleep(max(0.0, self.end - time.monotonic()))
        for node in self.nodes[:-1] if self.paused else []:
            self.lab.thaw(node)
            time.sleep(THAW_GAP_S)
        self.healed = time.monotonic()
        if self.paused:
            self.lab.thaw(self.nodes[-1])
        else:
            self.lab.heal()


# ---- observations ----

def boots(lab: Lab) -> list[int]:
    return [lab.status(node).pid for node in NODES]


def moves(cluster: Cluster, asked: str) -> list[int]:
    """The number of the last move of each group."""
    return [group["moved"] for group in cluster.wait_for(lambda status: status["ready"], asked, 20)["groups"]]


@contextlib.contextmanager
def witness(lab: Lab, *arguments: str) -> Iterator[Callable[[], Any]]:
    """Gives a function that ends the program, and returns its result."""
    with lab.popen("client1", "timeout", "300", *WITNESS, *arguments, stdin=subprocess.PIPE,
                   stdout=subprocess.PIPE, text=True) as process:
        if process.stdout.readline() != "ready\n":
            raise LabError(f"witness.py {arguments[0]} does not reach the service")
        yield lambda: json.loads(process.communicate("")[0])


@contextlib.contextmanager
def lease_of(lab: Lab, node: str) -> Iterator[Callable[[], float]]:
    """Gives a function that returns the end of the lease as a time of the wall clock.  It reads the first
    member of struct failfast_shown, so it also works while the node stands still."""
    pid = lab.sh(node, "pgrep -o -x failfastd").strip()
    files = pathlib.Path(f"/proc/{lab.pid(node)}/root/proc/{pid}/fd").iterdir()
    with open(next(file for file in files if "memfd:lease" in os.readlink(file)), "rb") as shown:
        def end() -> float:
            until_ns: int = struct.unpack("Q", os.pread(shown.fileno(), 8, 0))[0]
            return time.time() + until_ns / 1e9 - time.clock_gettime(time.CLOCK_MONOTONIC_RAW)
        if not 0 < end() - time.time() < 1:
            raise LabError(f"{node} shows no lease of the default length")
        yield end


def mounters(lab: Lab) -> set[str]:
    found = set()
    for node in NODES:
        with contextlib.suppress(OSError):      # the node is down
            if " /data " in pathlib.Path(f"/proc/{lab.status(node).pid}/mounts").read_text():
                found.add(node)
    return found


def is_member(node: str, status: Any) -> bool:
    return bool(status["ready"]) and any(n["name"] == node and n["member"] for n in status["nodes"])


def put_on(cluster: Cluster, node: str) -> None:
    cluster.cmd(node, "clrg", "switch", "-n", node, GROUP, check=True)


# ---- cases: `node` differs from run to run ----

def all_away(how: str, seconds: float, cluster: Cluster, tally: Tally, node: str) -> None:
    lab = cluster.lab
    put_on(cluster, node)
    before, moved = boots(lab), moves(cluster, node)
    with contextlib.ExitStack() as stack:
        still_works = stack.enter_context(witness(lab, "hold", ADDRESS))
        client = Client(lab, f"{ADDRESS}:80")
        stack.callback(client.stop)
        prove(client.wait("first"), "the service does not answer")
        with Away(lab, how, NODES, seconds) as away:
            pass
        gap = client.gap_after(away.end, 10)
        tally.within(f"new requests are served within {SERVED_MS} ms of the heal",
                     gap["to"] - away.healed if gap else float("inf"), SERVED_MS)
        # A change needs a ring with all members, so the cluster has made its decisions after it.
        cluster.mend(60)
        cluster.cmd(node, "clrg", "set", "-p", f"RG_description={away.end}", GROUP, check=True)
        tally.check("no reboot", boots(lab) == before)
        tally.check("no group moved", cluster.wait_online(GROUP) == node and moves(cluster, node) == moved)
        tally.check("a held TCP connection survives", still_works())


def one_away(how: str, seconds: float, serves: bool, cluster: Cluster, tally: Tally, node: str) -> None:
    lab, other = cluster.lab, NODES[NODES.index(node) - 1]
    put_on(cluster, node if serves else other)
    before = boots(lab)
    with contextlib.ExitStack() as stack:
        watch = witness(lab, "watch", ADDRESS, mac(node, "pub0"))
        last_packets = stack.enter_context(watch) if serves else None
        with lease_of(lab, node) as lease_end, Away(lab, how, [node], seconds) as away:
            time.sleep(IN_FLIGHT_S)
            ended = lease_end()
        try:
            for asked in other, node:
                cluster.wait_for(functools.partial(is_member, node), asked, 20)
            took = time.monotonic() - away.healed
        except LabError:
            took = float("inf")
        tally.check("no reboot", boots(lab) == before)
        tally.within(f"a member again within {MEMBER_MS} ms of the heal", took, MEMBER_MS)
        if last_packets:
            tally.within("no packet of its address or its service after the lease",
                         max(last_packets().values()) - ended, 0)


def disk_away(how: str, cluster: Cluster, tally: Tally, node: str) -> None:
    """The node may panic when it is back, because it holds data."""
    lab, receipts = cluster.lab, cluster.lab.disks / "shared" / "receipts"

    def watch_mounts_until_written(timeout_s: float = 60) -> bool:
        size, deadline, alone = receipts.stat().st_size, time.monotonic() + timeout_s, True
        while receipts.stat().st_size < size + 2000:
            if time.monotonic() > deadline:
                raise LabError(f"the service writes nothing for {timeout_s} s")
            alone &= len(mounters(lab) & mounters(lab)) <= 1      # twice: the disk may move during one look
            time.sleep(POLL_S)
        return alone

    put_on(cluster, node)
    receipts.write_text("")
    cluster.cmd(node, "clrs", "enable", "writer", check=True)
    watch_mounts_until_written()
    seen = set()
    with Away(lab, how, [node], 2) as away:
        while time.monotonic() < away.end:
            seen |= mounters(lab)
            time.sleep(POLL_S)
    tally.check("nobody else mounts the disk", watch_mounts_until_written() and seen == {node})
    cluster.mend(60)
    cluster.cmd(node, "clrs", "disable", "writer", check=True)
    put_on(cluster, NODES[NODES.index(node) - 1])       # a new mount shows what is on the disk
    written = lab.sh(cluster.wait_online(GROUP), "tr -d '\\000' </data/numbers && : >/data/numbers").split()
    tally.check("no acknowledged write is lost", set(receipts.read_text().split()) <= set(written))


def failfastd_stopped(cluster: Cluster, tally: Tally, node: str) -> None:
    lab = cluster.lab
    put_on(cluster, node)
    with witness(lab, "watch", ADDRESS, mac(node, "pub0")) as last_packets, lease_of(lab, node) as lease_end:
        lab.sh(node, "kill -STOP $(pgrep -o -x failfastd)")
        lab.wait_end(node, 30)
        tally.within("no packet of the service after the lease",
                     max(last_packets().values()) - lease_end(), 0)


# ---- rows ----

Case = Callable[[Cluster, Tally, str], None]
HOWS = ("cut off", "paused")
ROWS: dict[str, dict[str, Case]] = {
    "all": {**{f"all links away for {s} s": functools.partial(all_away, "cut off", s) for s in (0.5, 2, 8)},
            "all nodes paused for 2 s, and thawed one after the other":
            functools.partial(all_away, "paused", 2)},
    **{row: {f"one node {how} for {s} s, {'with' if serves else 'without'} services":
             functools.partial(one_away, how, s, serves) for how in HOWS for serves in (True, False)}
       for row, s in (("one", 2), ("one-long", 60))},
    "disk": {f"one node {how} for 2 s, with an unfenced disk": functools.partial(disk_away, how)
             for how in HOWS},
    "failfastd": {"failfastd stopped while a service runs": failfastd_stopped},
}


def add_service(cluster: Cluster, name: str, arguments: str, *options: str) -> None:
    cluster.cmd("node1", "clrs", "create", "-g", GROUP, "-t", "SUNW.gds", "-p", "Network_aware=FALSE", "-p",
                f"Start_command={' '.join(WITNESS)} {arguments}", *options, name, check=True)


def set_up(cluster: Cluster, with_disk: bool) -> None:
    cluster.up(nodes=len(NODES))
    shutil.copy(pathlib.Path(__file__).with_name("witness.py"), cluster.lab.disks / "shared")
    cluster.web(GROUP, "app1")
    add_service(cluster, "beacon", f"beacon {address('client1', 'pub0')}")
    if with_disk:
        cluster.disk(GROUP)
        add_service(cluster, "writer", "write /data/numbers /shared/receipts", "-d",
                    "-p", "Resource_dependencies=data")


def run_row(stage: str, row: str, times: int) -> int:
    """Prints the results.  Returns how often a rule did not hold."""
    cluster, failures = Cluster(ProvingLab(f"calm-{row}-{os.getpid()}"), stage), 0
    try:
        set_up(cluster, row == "disk")
        for name, case in ROWS[row].items():
            tally = Tally()
            for run in range(times):
                known = sum(held.count(False) for held in tally.held.values())
                try:
                    case(cluster, tally, NODES[run % len(NODES)])
                except (LabError, subprocess.TimeoutExpired) as error:
                    print(error)
                    tally.check("the run comes to its end", False)
                if sum(held.count(False) for held in tally.held.values()) > known:
                    print(cluster.last_words())
                cluster.mend(60)
            failures += tally.report(name)
    finally:
        cluster.lab.down()
    return failures

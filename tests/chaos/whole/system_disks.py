"""One fault of system disks, and the checks of what the cluster promises meanwhile."""
import contextlib
import re
import subprocess
import tempfile
import time
from typing import Any, Callable

from clusterlab_lib import LabError

from whole import faults_of_nodes, judge, services, view
from whole.scene import Scene
from whole.services import NODES
from whole.watcher import read_state

STALLS = ("hang", "freeze", "slow")
UNTIL_A_BOOT = ("fail", "read-only")
FAULTS = (*STALLS, "full", *UNTIL_A_BOOT)
NAMES_IT = re.compile("system disk|has no free")


class Command:
    """Runs in the background.  A process that waits for a disk cannot be killed, and would hold a pipe."""

    def __init__(self, scene: Scene, node: str, line: str) -> None:
        self.name, self.began = f"{line} on {node}", time.time()
        self.output = tempfile.TemporaryFile("a+")
        self.process = scene.lab.popen(node, *line.split(), stdin=subprocess.DEVNULL, stdout=self.output,
                                       stderr=subprocess.STDOUT)
        scene.repairs.callback(self.process.kill)

    def has_ended(self) -> bool:
        return self.process.poll() is not None

    def said(self) -> str:
        self.output.seek(0)
        return self.output.read().strip()


class BadDisks:
    def __init__(self, scene: Scene, fault: str, nodes: list[str]) -> None:
        self.scene, self.lab, self.fault, self.nodes = scene, scene.lab, fault, nodes
        self.boots = {node: self.lab.pid(node) for node in nodes}
        scene.say(f"{fault}: the system disk of {', '.join(nodes)}")
        scene.repairs.callback(self.repair)
        self.lab.system_disk("all" if len(nodes) > 1 else nodes[0], fault)
        for node in nodes if fault == "fail" else ():
            self.lab.evict(node)        # else it depends on the memory of the host which files can be read
        self.since, self.is_noticed = time.time(), False

    def still_bad(self) -> list[str]:
        """The end of a node ends its fault."""
        return [node for node, boot in self.boots.items() if self.lab.status(node).pid == boot]

    def repair(self) -> None:
        nodes, self.boots = self.still_bad(), {}
        if self.fault in UNTIL_A_BOOT:
            faults_of_nodes.cut_power(self.scene, *nodes)
        elif nodes:
            self.scene.say(f"the system disk of {', '.join(nodes)} is good again")
            with contextlib.suppress(LabError):         # the node has just ended
                self.lab.system_disk("all" if len(nodes) > 1 else nodes[0], "ok")

    def present(self) -> list[str]:
        return [node for node in NODES if node not in self.scene.gone and self.lab.status(node).pid]

    def majority_writes(self) -> bool:
        writers = [node for node in self.present() if node not in self.nodes or self.fault == "slow"]
        return 2 * len(writers) > len(NODES)

    def expect(self, limit: judge.Limit, since: float, what: str, is_done: Callable[[], Any]) -> bool:
        """Waits beyond the limit, to learn by how much it is missed."""
        while not (done := bool(is_done())) and time.time() < since + limit.allowed_s() + services.OVERTIME_S:
            time.sleep(0.05)
        seconds = time.time() - since
        self.scene.times[limit].append(seconds)
        text = f"{what}: {'' if done else 'not '}after {seconds:.1f} s"
        if seconds > limit.allowed_s():
            self.scene.report.violation(limit.count, text, self.scene.watcher.replies)
        else:
            self.scene.say(text)
        return done

    def expect_problem(self) -> None:
        def is_shown() -> bool:
            time.sleep(0.5)     # each look costs a command
            asked = min(self.present(), key=self.nodes.__contains__, default=NODES[0])
            shown = view.disk_problems(read_state(self.lab, asked) or {"problems": []}, self.fault == "slow")
            members = set(self.present()) & set(self.scene.watcher.live())
            return members & set(self.still_bad()) <= shown
        limit = judge.SLOW_NOTICED if self.fault == "slow" else judge.NOTICED
        self.is_noticed = self.expect(limit, self.since, "each bad disk is a problem", is_shown)

    def expect_status(self) -> None:
        for node in set(self.still_bad()) & set(self.present()):
            must_name, command = self.is_noticed, Command(self.scene, node, "cluster status")
            has_ended = self.expect(judge.STATUS, command.began, command.name, command.has_ended)
            if has_ended and must_name and node in self.still_bad() and not NAMES_IT.search(command.said()):
                self.scene.report.violation(judge.HIDDEN_DISK, f"{command.name} does not name the disk",
                                            {"output": command.said()})

    def is_named(self) -> bool:
        """All members say that the cluster waits for a bad disk, and for no other one."""
        awaited = [view.awaited_disks(status) for status in self.statuses()]
        return bool(awaited) and all(names and names <= set(self.nodes) for names in awaited)

    def statuses(self) -> list[dict[str, Any]]:
        """Also of nodes that wait for their epoch."""
        return [status for node in self.present() if (status := self.scene.watcher.ask(node))]

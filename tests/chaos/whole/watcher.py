"""Asks each node for its status twice a second.  Notes ends and joins, and checks "Online", the
problems, and the owners of disks and addresses."""
import json
import pathlib
import select
import socket
import subprocess
import threading
import time

from clusterlab_lib import LabError

import verdict
from whole import judge, services, view

PERIOD_S = 0.5
OWNERS_PERIOD_S = 0.1
STALE_S = 3             # an older reply is forgotten
CALL = b'{"method": "org.parhelion.Cluster.Status"}\0'


def ask(pid):
    """The call of scstat, without the cost of a process."""
    with socket.socket(socket.AF_UNIX) as link:
        link.settimeout(STALE_S)
        link.connect(f"/proc/{pid}/root/run/cluster/clusterd.sock")
        link.sendall(CALL)
        reply = b""
        while not reply.endswith(b"\0"):
            reply += link.recv(1 << 16) or b"\0"
    reply = json.loads(reply[:-1])
    return None if "error" in reply else reply["parameters"]


def read_state(lab, node):
    """The status with its problems, as a user gets it; None: the node does not answer."""
    try:
        with lab.popen(node, "cluster", "watch", "--json", stdout=subprocess.PIPE,
                       stderr=subprocess.DEVNULL) as watch:
            line = watch.stdout.readline() if select.select([watch.stdout], [], [], STALE_S)[0] else ""
            watch.terminate()
        return json.loads(line)
    except (LabError, OSError, ValueError):
        return None


class Watcher:
    def __init__(self, lab, clients, report):
        self.lab, self.clients, self.report = lab, clients, report
        self.replies = dict.fromkeys(services.NODES, (0.0, None))       # (when it was asked for, status)
        self.ends, self.joined = [], {node: [] for node in services.NODES}
        self.noted = set()
        self.lives = {}                 # node: (incarnation, when it was last a member)
        self.checks = {name: judge.OnlineCheck() for name in clients}
        self.problem_checks = {name: judge.ProblemCheck() for name in clients}
        self.usual_problems, self.looks = [], 0
        self.owners = {what: set() for what in services.EXCLUSIVE}      # all nodes that ever had it
        self.doubles = set()
        self.done, self.lock = threading.Event(), threading.Lock()
        self.threads = [threading.Thread(target=self._repeat, args=job, daemon=True) for job in
                        [(PERIOD_S, self._check_online), (OWNERS_PERIOD_S, self.check_owners),
                         (PERIOD_S, self._check_problems),
                         *((PERIOD_S, self._look, node) for node in services.NODES),
                         *((PERIOD_S, report.follow_logs, lab, node) for node in services.NODES)]]
        for thread in self.threads:
            thread.start()

    def stop(self):
        self.done.set()
        for thread in self.threads:
            thread.join()

    def live(self, since=0.0):
        """{node: status} of the members that have answered lately."""
        oldest = max(since, time.time() - STALE_S)
        return {node: status for node, (when, status) in self.replies.items()
                if when > oldest and view.is_live(status)}

    def note_end(self, node):
        with self.lock:
            state, since = self.lab.state(node)
            if state != "up" and since not in self.noted:
                self.noted.add(since)
                self.ends.append((node, state, since + time.time() - time.monotonic()))
                self.lives.pop(node, None)
                self.report.say(f"  {node}: {state}")

    def boot(self, node):
        """So that no end is missed."""
        self.lab.wait_end(node)
        self.note_end(node)
        self.lab.boot(node)

    def _repeat(self, period, job, *arguments):
        while not self.done.wait(period):
            try:
                job(*arguments)
            except Exception as error:          # a watcher that ends silently would find nothing
                self.report.violation(judge.OTHER, f"the watcher: {error!r}")

    def ask(self, node):
        try:
            return ask(self.lab.pid(node))
        except (LabError, OSError, ValueError):
            return None

    def _look(self, node):
        self.note_end(node)
        now = time.time()
        status = self.ask(node)
        self.replies[node] = now, status
        if view.is_live(status):
            self._note_life(node, next(n["incarnation"] for n in status["nodes"] if n["name"] == node), now)

    def _note_life(self, node, incarnation, now):
        with self.lock:
            if any(end[0] == node and end[2] > now for end in self.ends):
                return
            before, last_seen = self.lives.get(node, (None, now))
            if before not in (None, incarnation):
                self.ends.append((node, "rejoined", last_seen + PERIOD_S))
            if before != incarnation:
                self.joined[node].append(now)
            self.lives[node] = incarnation, now

    def _kernel_has(self, node, file, text):
        try:
            return text in pathlib.Path(f"/proc/{self.lab.pid(node)}/{file}").read_text()
        except (LabError, OSError):             # the node is down
            return False

    def check_owners(self, at_rest=False):
        """Reads the kernel, not the status.  A second reading tells a double owner from a handover."""
        for what, place in services.EXCLUSIVE.items():
            owners = [node for node in services.NODES if self._kernel_has(node, *place)]
            self.owners[what].update(owners)
            if at_rest and not owners:
                self.report.violation(judge.OTHER, f"no node has {what}, so its check cannot fail")
            if len(owners) > 1 and self._kernel_has(owners[0], *place):
                with self.lock:
                    is_new = (what, self.report.fault) not in self.doubles
                    self.doubles.add((what, self.report.fault))
                if is_new:
                    self.report.violation(judge.DOUBLE, f"{' and '.join(owners)} have {what}", self.replies)

    def _check_online(self):
        live = self.live()
        for name, client in self.clients.items():
            online = client.is_running() and any(
                view.shows_online(status, name) for node, status in live.items() if client.node in ("", node))
            begin = self.checks[name].look(time.time(), online, client.experience)
            if begin:
                self.report.violation(judge.FALSE_ONLINE, f"{name}, since {verdict.clock(begin)}", live)

    def note_usual_problems(self):
        self.usual_problems = (read_state(self.lab, services.NODES[0]) or {}).get("problems", [])

    def _check_problems(self):
        """A writer on a node that is no member cannot be served."""
        live = self.live()
        due = [name for name, client in self.clients.items()
               if self.problem_checks[name].is_due(time.time(), client.experience)
               and client.is_running() and client.node in ("", *live)]
        state = read_state(self.lab, min(live)) if due and live else None
        self.looks += bool(state)
        for name in due if state else ():
            has_problem = view.has_problem(state, name, self.usual_problems)
            begin = self.problem_checks[name].look(time.time(), has_problem, self.clients[name].experience)
            if begin:
                self.report.violation(judge.NO_PROBLEM, f"{name}, since {verdict.clock(begin)}", state)

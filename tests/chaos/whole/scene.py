"""Tools for the faults: read the status, run commands, wait, and check a forecast."""
import collections
import contextlib
import json
import time
import types

import verdict
from whole import judge, services, view


class NeedsPerson(Exception):
    """The cluster has not recovered by itself."""


class Scene:
    def __init__(self, cluster, clients, replicated, watcher, report):
        self.cluster, self.lab = cluster, cluster.lab
        self.clients, self.watcher, self.report = clients, watcher, report
        self.history, self.partings, self.diskless = [], [], []         # for judge.healthy_ends()
        self.repairs = contextlib.ExitStack()
        self.status = None              # of the last wait that succeeded
        self.gone = set()               # nodes and containers that the present fault takes out
        self.replicated = replicated
        self.changes = types.SimpleNamespace(tried=0, acknowledged=0)   # numbers in the shop's description
        self.times = collections.defaultdict(list)      # judge.Limit: the seconds that it took each time
        self.forecasts = 0
        self.hiccups = {True: 0, False: 0}      # by whether the node came back without a reboot

    def say(self, text):
        self.report.say(f"  {text}")

    def where(self, group):
        return view.placement(self.status)[group]

    def strike(self, kind, node):
        """Notes a fault that ends a node.  kind: as in health.UNTIL_JOINED."""
        self.say(f"{kind} {node}")
        self.history.append(verdict.Event(kind, node, time.time()))
        self.gone.add(node)

    def hold(self, seconds):
        """Gives a fault its length."""
        time.sleep(seconds)

    def command(self, line, check=True):
        node = next(node for node in services.NODES if node not in self.gone)
        done = self.cluster.cmd(node, *line.split(), timeout=services.RECOVERY_S)
        self.say(f"{line}: exit {done.returncode} {done.stderr.strip()}")
        if check and done.returncode:
            raise NeedsPerson(f"{line}: {done.stderr.strip()}")
        return done

    # ---- waiting ----

    def wait(self, obstacles):
        """Waits until obstacles() is empty."""
        deadline = time.monotonic() + services.RECOVERY_S
        while found := obstacles():
            if time.monotonic() > deadline:
                raise NeedsPerson(f"after {services.RECOVERY_S} s: {'; '.join(found)}")
            time.sleep(0.2)

    def wait_status(self, obstacles, meanwhile=lambda: None):
        """Waits until obstacles(status) is empty for a new status of each node that should be a member."""
        since = time.time()

        def of_all_nodes():
            meanwhile()
            live, found = self.watcher.live(since), []
            for node in sorted(set(services.NODES) - self.gone):
                self.status = live.get(node, self.status)
                found += obstacles(live[node]) if node in live else [f"{node} is no member"]
            return list(dict.fromkeys(found))
        self.wait(of_all_nodes)

    def unsettled(self, status):
        staying = self.gone & view.members(status)
        return view.motion(status) + [f"{node} is still a member" for node in staying]

    def present_clients(self):
        return {name: client for name, client in self.clients.items() if client.node not in self.gone}

    def unserved(self, since):
        return [f"the client {name} fails" for name, client in self.present_clients().items()
                if not client.experience.is_served(since, time.time())]

    def wait_served(self):
        """All clients must be served again, although the fault lasts."""
        since = time.time()
        self.wait_status(lambda status: self.unsettled(status) + self.unserved(since))

    # ---- forecasts ----

    def ask(self, line):
        """(exit code, forecast)"""
        done = self.cluster.cmd(services.NODES[0], *line.split(), "--json")
        return done.returncode, json.loads(done.stdout)

    def compare(self, line, forecast, before, after, since, errors=()):
        waits = {name: client.longest_wait(since) for name, client in self.present_clients().items()}
        errors = [*errors, *judge.forecast_errors(forecast, before, after, waits if after else {})]
        self.forecasts += 1
        if errors:
            self.report.violation(judge.FORECAST, f"{line}: {'; '.join(errors)}",
                                  {"forecast": forecast, "before": before, "after": after})

    @contextlib.contextmanager
    def simulated(self, event, *nodes):
        """The block makes the event happen."""
        line = f"cluster simulate --{event} {','.join(nodes)}"
        before, (_, forecast), since = self.status, self.ask(line), time.time()
        yield
        if 2 * len(self.gone & set(services.NODES)) > len(services.NODES):
            self.wait(lambda: [f"{node} goes on without a quorum" for node in self.watcher.live()])
            self.compare(line, forecast, before, None, since)
        else:
            self.wait_served()
            self.compare(line, forecast, before, self.status, since)

    def administer(self, line):
        """Gives a command after its dry run.  The cluster may refuse it, if the dry run has said so."""
        before, (code, forecast), since = self.status, self.ask(f"{line} --dry-run"), time.time()
        real = self.command(line, check=False).returncode
        self.wait_status(self.unsettled)
        self.compare(f"{line} --dry-run", forecast, before, self.status, since,
                     [f"the exit code is {real}, not {code}"] if real != code else [])

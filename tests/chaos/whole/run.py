"""One fault after the other: strike, repair, wait for the recovery, check."""
import collections
import contextlib
import subprocess
import time
import traceback

from clusterlab_lib import LabError

import verdict
from whole import build, faults_of_agents, faults_of_health, faults_of_nodes, faults_of_people
from whole import faults_of_software, faults_of_system_disks, job, judge, services, view
from whole.clients import Client
from whole.replicated import Replicated
from whole.scene import NeedsPerson, Scene
from whole.watcher import Watcher

FAULTS = {**faults_of_nodes.FAULTS, **faults_of_software.FAULTS, **faults_of_people.FAULTS,
          **faults_of_agents.FAULTS, **faults_of_health.FAULTS, **faults_of_system_disks.FAULTS}
FILES = {"web": "/global/web/lines", "files": "/global/web/log"}
CHANGED_TABLE = f"/etc/cluster/ccr/global/rgm_rg_{services.SHOP.group}"


class Run:
    def __init__(self, cluster, report):
        self.cluster, self.lab, self.report = cluster, cluster.lab, report
        self.clients = {name: Client(self.lab, name) for name in services.NEEDS}
        self.watcher = Watcher(self.lab, self.clients, report)
        self.replicated = Replicated(cluster)
        self.scene = Scene(cluster, self.clients, self.replicated, self.watcher, report)
        self.done = collections.Counter()
        self.job_runs = []
        self.known = set()              # lost writes and ends that were reported

    def stop(self):
        self.watcher.stop()
        self.replicated.writer.stop()
        for client in self.clients.values():
            client.stop()

    def play(self, kind, rng):
        self.done[kind] += 1
        self.report.fault = f"{self.done.total()} {kind}"
        self.report.say(self.report.fault)
        self.watcher.note_usual_problems()
        with self.reporting(), self.scene.repairs:
            with self.reporting():              # before the repair, while the evidence is there
                FAULTS[kind](self.scene, rng)
        recovered = False
        with self.reporting():
            self.recover()
            recovered = True
            self.watcher.check_owners(at_rest=True)
        if not recovered:
            self.rescue()
        self.check_ends()
        with self.reporting():
            self.check_writes()
            self.check_changes()
            self.check_job()

    @contextlib.contextmanager
    def reporting(self):
        try:
            yield
        except (NeedsPerson, subprocess.TimeoutExpired) as error:
            text = str(error) if isinstance(error, NeedsPerson) else f"a command hangs: {error.cmd[-6:]}"
            self.report.violation(judge.PERSON, text, self.watcher.replies)
        except Exception:
            self.report.violation(judge.OTHER, traceback.format_exc(), self.watcher.replies)

    def switch_on(self):
        """Does what the machines of a site do by themselves: they boot, and start their programs."""
        for node in services.NODES:
            if self.lab.state(node)[0] != "up":
                self.watcher.boot(node)
        for client in self.clients.values():
            with contextlib.suppress(LabError):         # its node has just ended
                client.start()
        for container in services.CONTAINERS:
            machine = container.partition(":")[0]
            if machine in self.watcher.live() and not self.lab.daemon(machine, "sc_ng_zones"):
                with contextlib.suppress(LabError):     # then it is no member, which is a defect
                    build.start_container(self.cluster, container)

    def recover(self):
        since, began = time.time(), time.monotonic()
        self.scene.gone.clear()
        self.scene.wait_status(lambda status: view.defects(status) + self.scene.unserved(since),
                               meanwhile=self.switch_on)
        self.scene.wait(lambda: self.replicated.defects(began))
        self.scene.wait_status(view.defects)        # the next fault needs a recent status

    def rescue(self):
        """Acts as the person, so that the run can go on.  Raises NeedsPerson if not even that helps."""
        self.report.say("  the test resets all nodes")
        faults_of_nodes.cut_power(self.scene, *services.NODES)
        self.scene.gone.clear()
        self.scene.wait_status(view.motion, meanwhile=self.switch_on)
        for line in ("clrg resume +", "clrg online -e -m +"):
            self.scene.command(line, check=False)
        self.recover()

    def check_ends(self):
        scene, watcher = self.scene, self.watcher
        for node, when, majority in judge.healthy_ends(watcher.ends, scene.history, watcher.joined,
                                                       scene.partings, scene.diskless):
            if (node, when) not in self.known:
                self.known.add((node, when))
                path = self.lab.disk_path(node, "/var/cluster/logs/failfast.log")
                texts = {"failfast": path.read_text() if path.exists() else "",
                         "clusterd": self.cluster.log(node)}
                text = verdict.obituary(node, when, majority, texts, scene.history)
                self.report.violation(judge.ENDED, text)

    def check_writes(self):
        """Each node reads the lines of another one."""
        for name, client in self.clients.items():
            acknowledged = client.acknowledged[:]
            if name == "database":
                count, stored = judge.LOST_ROWS, build.sql(self.lab, "select id from t")
            elif name == "ledger":
                count = judge.LOST_LINES
                owner = self.scene.where("ledger-rg")[0]
                stored = self.lab.exec(owner, "cat", f"{services.LEDGER_POINT}/lines", timeout=60).stdout
            elif client.service in FILES:
                reader = services.NODES[services.NODES.index(client.node or "node1") - 1]
                count = judge.LOST_LINES
                stored = self.lab.exec(reader, "cat", FILES[client.service], timeout=60).stdout
            else:
                continue
            self.report_lost(count, acknowledged, stored)
        self.report_lost(judge.LOST_ROWS, self.replicated.acknowledged(), self.replicated.stored())

    def report_lost(self, count, acknowledged, stored):
        lost = [write for write in judge.lost_writes(acknowledged, stored) if write[0] not in self.known]
        if lost:
            self.known.update(write for write, _ in lost)
            text = ", ".join(f"{write} of {verdict.clock(when)}" for write, when in lost[:5])
            self.report.violation(count, text, number=len(lost))

    def check_changes(self):
        """After a recovery no disk is behind."""
        number = self.scene.changes.acknowledged
        for node in services.NODES:
            if judge.is_change_lost(number, self.lab.exec(node, "cat", CHANGED_TABLE, timeout=60).stdout):
                self.report.violation(judge.LOST_CHANGES, f"the disk of {node} lacks change {number}")

    def check_job(self):
        self.job_runs = self.lab.exec("client1", "cat", job.RECORD).stdout.splitlines()
        for due in set(job.repeated(self.job_runs)) - self.known:
            self.known.add(due)
            self.report.violation(judge.TWICE, f"the run that was due at {verdict.clock(int(due) / 1000)}")

    def figures(self):
        lines = [f"{self.done.total()} faults of {len(self.done)} kinds, {self.scene.forecasts} forecasts, "
                 f"{len(self.watcher.ends)} ends of nodes",
                 f"hiccups: {self.scene.hiccups[True]} without a reboot, "
                 f"{self.scene.hiccups[False]} with one"]
        lines += [limit.figures(times) for limit, times in self.scene.times.items()]
        lines.append(f"{len(self.replicated.writer.commits)} commits in the replicated database, "
                     f"{self.scene.changes.acknowledged} changes of the configuration")
        lines.append(f"the job has started {len(self.job_runs)} runs")
        lines.append(f"the problems were read {self.watcher.looks} times while a client failed")
        lines += [f"{what} was seen on {len(nodes)} nodes" for what, nodes in self.watcher.owners.items()]
        return lines + [f"{name}: {len(client.acknowledged)} requests served, {client.failed} failed; "
                        f'failing while "Online" for at most {self.watcher.checks[name].longest:.1f} s'
                        for name, client in self.clients.items()]

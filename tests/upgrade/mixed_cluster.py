"""A lab cluster that can change the release of a node."""
import contextlib
import shlex

from cluster_lab import Cluster
from clusterlab_lib import LabError


class MixedCluster(Cluster):
    def __init__(self, lab, stages, commit):
        super().__init__(lab, stages(commit))
        self.stages = stages

    def do(self, node, line, code=0):
        """Runs a command, checks its exit code, and returns all its output."""
        done = self.cmd(node, *shlex.split(line), timeout=120)
        assert done.returncode == code, f"{node}: {line}: {done.returncode} {done.stdout}{done.stderr}"
        return done.stdout + done.stderr

    def power_off(self, node):
        """Stops the node in order, as a reboot does."""
        self.lab.sh(node, """for daemon in clusterd corosync; do
                                 pid=$(pgrep -o -x $daemon) && kill $pid &&
                                     tail --pid=$pid -s 0.02 -f /dev/null
                             done; true""", timeout=120)
        self.lab.crash(node)

    def shut_down(self, members=None):
        with contextlib.suppress(LabError):     # its machine may end before the command does
            self.cmd("node1", "cluster", "shutdown", "-y", "-g", "0", timeout=120)
        for node in members or self.nodes():
            self.lab.wait_end(node, 60)

    def cut_all_power(self):
        for node in self.nodes():
            with contextlib.suppress(LabError):     # the last one may have panicked meanwhile
                self.lab.crash(node)
            self.lab.wait_end(node)

    def boot(self, node, commit):
        self.lab.boot(node, self.stages(commit))

    def reboot_with(self, node, commit):
        self.power_off(node)
        self.boot(node, commit)
        self.wait_members(node=node)

    def upgrade_stopped(self):
        """All nodes stop, and boot with this tree."""
        self.shut_down()
        for node in self.nodes():
            self.boot(node, "new")
        for node in self.nodes():
            self.wait_members(node=node)

    def level(self, node="node1"):
        return self.status(node)["level"]

    def node_of(self, status, name):
        return next(n for n in status["nodes"] if n["name"] == name)

    def incarnations(self, node):
        return {n["name"]: n["incarnation"] for n in self.status(node)["nodes"] if n["member"]}

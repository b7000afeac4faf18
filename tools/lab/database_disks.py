"""A disk of its own for the database of each node.  It can fill up, hang, and lose unsynced writes."""
import os

from cluster_lab import Cluster
from clusterlab_lib import Lab
from database_lab import Database
from proving_lab import prove

OUTPUT = "/var/log/pmf-output"      # of the keepers


class Disks:
    def __init__(self, db: Database) -> None:
        self.cluster: Cluster = db.cluster
        self.lab: Lab = db.lab
        self.path = os.path.dirname(db.data_dir)
        self.hung: set[str] = set()

    def up(self, takeover_ms: int | None = None, size: str = "1G", sites: tuple[int, ...] = (),
           round_trip_ms: float = 0) -> None:
        """Starts a cluster whose nodes mount their disks when they boot.  Without sites it has three."""
        stage = self.cluster.stage
        if takeover_ms:
            self.lab.variables["LAB_TAKEOVER_TIME"] = str(takeover_ms)
        self.lab.up(nodes=sum(sites) or 3, clients=1, stage=stage, sites=sites, round_trip_ms=round_trip_ms,
                    setup=f"{stage}/usr/cluster/lib/sc/lab-setup",
                    boot_hook=f"set -e; ! grep -qs {self.path} /etc/fstab || mount {self.path};"
                              f" PMF_OUTPUT={OUTPUT} exec /usr/cluster/lib/sc/node-boot")
        self.cluster.wait_members()
        for node in self.cluster.nodes():
            self.lab.disk_add(node, size, nodes=node, kind="virtio")
            device = self.lab.disk_device(node, node)
            self.lab.sh(node, f"""set -e; mkfs.ext4 -q -m0 {device}; mkdir -p {self.path}
                echo {device} {self.path} ext4 noauto 0 0 >>/etc/fstab; sync /etc/fstab; mount {self.path}""")

    def prove_holds(self, node: str, path: str) -> None:
        source = self.lab.sh(node, f"findmnt -no SOURCE -T {path}").strip()
        prove(source == self.lab.disk_device(node, node),
              f"{path} of {node} is on {source}, not on its own disk")

    def prove_forgetful(self, node: str) -> None:
        self.prove_holds(node, self.path)
        self.lab.sh(node, f"set -e; cd {self.path}; echo kept >synced; sync synced .; echo kept >unsynced")
        self.cluster.boot_again(node)
        self.cluster.wait_members(node=node)
        self.prove_holds(node, self.path)
        left = self.lab.sh(node, f"set -e; cd {self.path}; grep -ls kept synced unsynced || true;"
                                 " rm -f synced unsynced")
        prove(left.split() == ["synced"], f"after a power cut the disk of {node} has {left.split()}")

    def fill(self, node: str) -> bool:
        """A node that is just booting has not mounted its disk: the directory is on the host's then.
        The archiver frees its reserve and old WAL, so that room is taken, too."""
        script = f"""cd {self.path}; mountpoint -q .
            fallocate -l $(df --output=avail -B1 . | tail -1) ballast || true
            cat /dev/zero 2>&1 >>ballast | grep -q 'No space left'
            while [ -e ballast ]; do cat /dev/zero || sleep 0.1; done >>ballast 2>/dev/null &"""
        return bool(self.lab.exec(node, "sh", "-ec", script, check=False, timeout=20).returncode == 0)

    def hang(self, node: str) -> bool:
        """Returns whether a synced write has stayed without an answer."""
        self.lab.disk_cable(node, node, "hung")
        self.hung.add(node)
        script = f"""rm -f /run/written
            (echo x >{self.path}/ballast; sync {self.path}/ballast; touch /run/written) >/dev/null 2>&1 &
            sleep 0.3; test ! -e /run/written"""
        return bool(self.lab.exec(node, "sh", "-c", script, check=False, timeout=20).returncode == 0)

    def mend(self) -> None:
        self.hung.clear()
        for node in self.cluster.nodes():
            if self.lab.status(node).state == "up":
                self.lab.disk_cable(node, node, "ok")
                self.lab.exec(node, "rm", "-f", f"{self.path}/ballast", check=False)

"""NFS groups in a lab, and clients that hold a lock.  In scripts, # stands for the number of the group."""
import pathlib
import uuid

CLIENT = ["python3", "-c", pathlib.Path(__file__).with_name("nfs4_client.py").read_text()]
GROUP = """set -e; PATH=/usr/cluster/bin:$PATH; truncate -s 32M /shared/disk#; mkfs.ext4 -q /shared/disk#
clrg create -n {nodes} -p Pathprefix=/ha# g#; clrslh create -g g# app#
clrs create -g g# -t SUNW.HAStoragePlus -p FilesystemMountPoints=/ha# disk#; clrg online -eM g#
mkdir /ha#/SUNW.nfs /ha#/home; for f in ipv4 ipv6; do install -m 666 /dev/null /ha#/home/$f; done
echo share /ha#/home >/ha#/SUNW.nfs/dfstab.nfs#
clrs create -g g# -t SUNW.nfs -p Resource_dependencies_offline_restart=disk# -p Grace_period=10 \
    {options} nfs# 2>&1"""
ADDRESSES = {"ipv4": "10.88.0.20#", "ipv6": "fd88::20#"}


def add_group(cluster, n, nodes, options=""):
    """Returns what the commands have said."""
    for node in cluster.nodes():
        cluster.lab.sh(node, f"echo /shared/disk{n} /ha{n} ext4 noauto 0 0 >>/etc/fstab")
    script = GROUP.format(nodes=",".join(nodes), options=options)
    return cluster.lab.sh(nodes[0], script.replace("#", str(n)))


class Holder:
    """A client with a lock on a file of group n.  Each family has its own file."""

    def __init__(self, cluster, n, family="ipv4", top="ha"):
        self.cluster, self.reclaims, self.log = cluster, 0, f"/tmp/holder-{uuid.uuid4()}"
        self.target = [ADDRESSES[family].replace("#", str(n)), f"/{top}{n}/home/{family}"]
        self.process = cluster.lab.popen("client1", "sh", "-c", f'exec "$@" >{self.log} 2>&1', "sh",
                                         *CLIENT, *self.target, self.log, "hold")
        self.wait(self.events, "the first answer")
        assert self.events() == ["granted"]

    def wait(self, condition, what):
        self.cluster.wait_for(lambda _: condition(), self.cluster.nodes()[-1], 90, f"{self.target}: {what}")

    def events(self):
        return self.cluster.lab.sh("client1", f"cat {self.log} 2>/dev/null; :").splitlines()

    def rival_gets(self, machine="client1", address=None):
        return self.cluster.lab.exec(machine, *CLIENT, address or self.target[0], self.target[1],
                                     str(uuid.uuid4()), "try", check=False).stdout.strip()

    def check_reclaimed(self):
        """The server has restarted once since the last check."""
        def outcomes():
            return [event for event in self.events()[1:] if event != "disconnected"]

        self.reclaims += 1
        self.wait(lambda: len(outcomes()) >= self.reclaims, "the recovery")
        assert outcomes() == ["reclaimed"] * self.reclaims
        self.wait(lambda: self.rival_gets() != "grace", "the end of the grace period")
        assert self.rival_gets() == "denied"

    def check_undisturbed(self):
        assert self.rival_gets() == "denied" and self.events() == ["granted"]

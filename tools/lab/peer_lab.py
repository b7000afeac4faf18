"""Two clusters in one lab, and a database that follows another one."""
import os
import time
from typing import Any

from cluster_lab import Cluster
from clusterlab_lib import Lab
from database_lab import NO_DEBIAN_SERVER, SMALL, SOCKETS, Database, until

PASSWORD = "JgQ3n0b5VZk8xWm1Ue7rTc2Ly6Ps9Hd4Af"
PASSWORD_FILE = "/root/peer-password"


class Side(Cluster):
    """Some nodes of a lab, which form a cluster of their own."""

    def __init__(self, lab: Lab, stage: str, members: list[str]) -> None:
        super().__init__(lab, stage)
        self.members = members

    def nodes(self) -> list[str]:
        return self.members


def start_sides(lab: Lab, stage: str, sides: list[list[str]], takeover_ms: int = 0,
                **options: Any) -> list[Side]:
    """options: those of Lab.up().  A node that is on no side is in no cluster."""
    lab.variables["LAB_CLUSTERS"] = " ".join(",".join(side) for side in sides)
    if takeover_ms:
        lab.variables["LAB_TAKEOVER_TIME"] = str(takeover_ms)
    lab.up(stage=stage, setup=os.path.join(stage, "usr/cluster/lib/sc/lab-setup"), **options)
    clusters = [Side(lab, stage, side) for side in sides]
    for cluster in clusters:
        cluster.wait_members(node=cluster.members[0])
    return clusters


class PeerDatabase(Database):
    def put_password(self, password: str = PASSWORD) -> str:
        """On the node that runs the commands.  Returns the file."""
        self.lab.exec(self.member(), "sh", "-c", f"umask 077; cat >{PASSWORD_FILE}", input=password + "\n")
        return PASSWORD_FILE

    def admit_peer(self) -> None:
        self.command("set", "--peer-password-file", self.put_password())
        primary = self.settle()
        has_user = "select 1 from pg_roles where rolname = 'parhelion_peer'"
        until(lambda: self.sql(primary, has_user), self.story)

    def create_follower(self, hosts: str, *options: str, password: str = PASSWORD, check: bool = True) -> Any:
        for node in self.cluster.nodes():
            self.lab.sh(node, NO_DEBIAN_SERVER)
        if self.version:
            self.install(self.version)
        return self.command("create", *self.address_options(), "-p", "Clients=10.88.0.0/24,fd88::/64", *SMALL,
                            *SOCKETS, "--follow", hosts, "--peer-password-file", self.put_password(password),
                            *options, check=check)

    def settled_leader(self, nodes: list[str]) -> str | None:
        status = self.status()
        election, leader = status.get("election", {}), status.get("primary")
        values = {i["node"]: i.get("values", {}) for i in status.get("instances", [])}
        if leader not in nodes or values[leader].get("peer") != "streaming":
            return None
        roles = all(values[n].get("role") == ("standby_leader" if n == leader else "replica") and
                    values[n].get("term") == str(election["term"]) and values[n].get("complete") == "yes"
                    for n in nodes)
        return leader if roles and set(election["record"]["members"]) == set(nodes) - {leader} else None

    def settle_following(self, nodes: list[str] | None = None, timeout: float = 120.0) -> str:
        """Waits until one of the nodes gets the log of the peer, and the others from it.  Returns it."""
        return until(lambda: self.settled_leader(nodes or self.cluster.nodes()), self.story, timeout)

    def rows(self, node: str) -> set[int]:
        return set(map(int, self.sql(node, "select n from rows").split()))

    def await_rows(self, writer: Any, nodes: list[str] | None = None) -> None:
        """Until each node has all that the writer has committed, and one commit more."""
        writer.commit_after(time.monotonic())
        wanted = {commit.number for commit in list(writer.commits)}
        until(lambda: all(wanted <= self.rows(node) for node in nodes or self.cluster.nodes()), self.story)

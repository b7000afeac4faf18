"""Gives the nodes of a lab the command reboot.  They have no init that could do that."""
import os
import threading

from cluster_lab import Cluster

WISH = "/var/cluster/wants-reboot"
# As systemd does it: the cluster software stops in order.
SHUT_DOWN = f"rm {WISH}; /usr/cluster/lib/sc/node-service stop; rm /etc/cluster/off"


class Reboots:
    """While this context is open, a node that runs reboot does so.  done: those nodes, in their order."""

    def __init__(self, cluster: Cluster, nodes: list[str] | None = None) -> None:
        self.cluster, self.nodes = cluster, nodes or cluster.nodes()
        self.done: list[str] = []
        self.ends = threading.Event()
        self.thread = threading.Thread(target=self.serve)

    def __enter__(self) -> "Reboots":
        for node in self.nodes:
            self.cluster.lab.exec(node, "install", "/dev/stdin", "/usr/local/sbin/reboot",
                                  input=f"#!/bin/sh\ntouch {WISH}\n")
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.ends.set()
        self.thread.join()

    def serve(self) -> None:
        while not self.ends.wait(0.1):
            for node in self.nodes:
                if os.path.exists(self.cluster.lab.disk_path(node, WISH)):
                    self.done.append(node)
                    self.cluster.lab.sh(node, SHUT_DOWN)
                    self.cluster.boot_again(node)

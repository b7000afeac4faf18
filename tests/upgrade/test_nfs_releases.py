"""Clients of NFS-Ganesha keep their locks when the group moves between the last release and this tree."""
from nfs_lab import Holder, add_group
from published import LAST


def test_locks_move_between_the_releases(start):
    cluster = start(LAST.commit, 3)
    cluster.do("node1", "clrt register SUNW.HAStoragePlus SUNW.nfs")
    add_group(cluster, 1, ["node1", "node2"])
    holders = [Holder(cluster, 1, family) for family in ("ipv4", "ipv6")]
    cluster.reboot_with("node2", "new")

    def check():
        for holder in holders:
            holder.check_reclaimed()

    cluster.lab.crash("node1")
    check()
    cluster.boot("node1", LAST.commit)
    cluster.wait_members(node="node1")
    cluster.lab.crash("node2")
    check()
    cluster.boot("node2", "new")
    cluster.wait_members(node="node2")
    cluster.do("node2", "clrg switch -n node2 g1")
    check()

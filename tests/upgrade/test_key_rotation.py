"""cluster rotate-key works while the releases differ, on a node of either release."""
import pytest
from published import LAST
from ssh_lab import set_up_ssh, wait_until

pytestmark = [pytest.mark.long, pytest.mark.timeout(300)]


def test_a_rotation_while_the_releases_differ(start):
    def keys():
        return [cluster.status(node)["key"] for node in cluster.nodes()]

    cluster = start(LAST.commit, 3)
    cluster.reboot_with("node3", "new")
    set_up_ssh(cluster.lab, "dropbear")
    for node in "node1", "node3":
        before = keys()[0]["id"]
        cluster.do(node, "cluster rotate-key")
        wait_until(lambda: all(key["id"] != before and "old_id" not in key for key in keys()),
                   "the new key", 60)
        assert len({key["id"] for key in keys()}) == 1

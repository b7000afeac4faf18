"""The promotion of a follower skips a hundred timelines, and each replica fetches a history file for each."""
import pytest
from clusterlab_lib import Lab
from conftest import BUILD
from peer_lab import PeerDatabase, start_sides

pytestmark = [pytest.mark.long, pytest.mark.timeout(600)]


def test_a_distant_replica_gets_the_time_for_that(lab_name):
    lab = Lab(lab_name)
    try:
        sides = start_sides(lab, str(BUILD / "stage"), [["node1", "node2"], ["node3", "node4"]],
                            takeover_ms=4000, nodes=4, sites=(3, 1), round_trip_ms=40)
        main, follower = map(PeerDatabase, sides)
        main.create()
        main.admit_peer()
        follower.create_follower(main.address)
        leader = follower.settle_following()
        follower.command("promote", "-y")
        assert follower.settle(timeout=120) == leader
    finally:
        lab.down()

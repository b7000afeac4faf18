"""Does each node of Parhelion know what the users have lost?"""
import time

import availability_lab

from .play import Player
from .systems import NODES, Parhelion


def print_comparison(player: Player, began: float) -> None:
    """began: of the monotonic clock."""
    if not isinstance(player.system, Parhelion):
        return
    since = began + time.time() - time.monotonic()
    measured_s = player.users.loss(began, time.monotonic()).seconds
    [service] = availability_lab.recorded(player.lab, NODES[0], since)
    print(f"  {availability_lab.compare(player.lab, NODES, service, since, measured_s)}")

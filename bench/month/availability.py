"""Does each node of Parhelion know what the users have lost?"""
import itertools
import time

import availability_lab

from .play import Player
from .systems import NODES, Parhelion


def print_comparison(player: Player, began: float) -> None:
    """began: of the monotonic clock."""
    if not isinstance(player.system, Parhelion):
        return
    offset = time.time() - time.monotonic()
    measured_s = player.users.loss(began, time.monotonic()).seconds
    [(service, record)] = availability_lab.recorded(player.lab, NODES[0], began + offset).items()
    result = availability_lab.compare(player.lab, NODES, service, began + offset, measured_s)
    print(f"  {result}")
    if result.agrees():
        return
    gaps = [(a, b) for a, b in itertools.pairwise(player.users.times["ok"]) if a > began and b - a > 0.3]
    for at, seconds, who in sorted([(a - began, b - a, "users") for a, b in gaps]
                                   + [(a - offset - began, b - a, "record") for a, b in record]):
        print(f"    after {at:.2f} s: {seconds:.2f} s by the {who}")

"""The releases, the newest first."""
from typing import NamedTuple


class Release(NamedTuple):
    commit: str
    version: str
    level: int      # the highest that it supports


RELEASES = [Release("4453622e", "0.5.0", 5), Release("1a9f64a3", "0.4.0", 4),
            Release("3d5aebd4", "0.3.0", 3), Release("c5efcefe", "0.2.0", 2),
            Release("4e63efa", "0.1.0", 1), Release("3fc49cf", "0.1.0", 0)]
LAST = RELEASES[0]
NEXT_LEVEL = LAST.level + 1     # that of this tree

"""Prints the table "health": a block for each system, a line for each case, and the ratios."""
import os
from collections.abc import Iterable

from proving_lab import ProvingLab

from ..losses import ratio
from .cases import CASES
from .play import LIMIT_S, Cost, Player
from .systems import SYSTEMS

LINE = "  {:<38}{:>10}{:>17}{:>8}".format
OURS = {"parhelion": "Parhelion", "hot-standby": "Parhelion with a hot standby"}
Column = dict[str, Cost]    # by case


def plan(systems: list[str], cases: list[str]) -> dict[str, list[str]]:
    """Maps each system to its cases.  A system without cases is left out."""
    columns = {system: [name for name in cases if system in OURS or not CASES[name].is_declared]
               for system in SYSTEMS if system in systems}
    return {system: names for system, names in columns.items() if names}


def total(costs: Iterable[Cost]) -> Cost:
    return Cost(*map(sum, zip(*costs)))


def print_cost(title: str, cost: Cost) -> None:
    print(LINE(title, f"{cost.seconds:.1f}", cost.failed, cost.kills), flush=True)


def play_column(system: str, cases: list[str], stage: str) -> Column:
    print(f"\na web server that is ill or only busy, {'alone' if system == 'alone' else f'under {system}'}")
    print(LINE(f"the server, for at most {LIMIT_S} s", "seconds", "failed requests", "kills"), flush=True)
    lab, column = ProvingLab(f"health-{os.getpid()}"), {}
    try:
        player = Player(SYSTEMS[system](lab, stage))
        for name in cases:
            column[name] = player.play(CASES[name])
            print_cost(CASES[name].title, column[name])
    finally:
        lab.down()
    print_cost("in sum", total(column.values()))
    return column


def print_ratio(name: str, ours: Column, others: list[Column], title: str) -> None:
    """Counts only the cases that the others have played."""
    if others:
        own, sums = total(ours[case] for case in others[0]), [total(other.values()) for other in others]
        seconds = ratio(own.seconds, min(other.seconds for other in sums))
        failed = ratio(own.failed, min(other.failed for other in sums))
        print(f"\n{name}: {seconds} the seconds and {failed} the failed requests of {title}")


def print_table(cases_of: dict[str, list[str]], stage: str) -> None:
    columns = {system: play_column(system, cases, stage) for system, cases in cases_of.items()}
    alone = [columns.pop("alone")] if "alone" in columns else []
    peers = [column for system, column in columns.items() if system not in OURS]
    for system, name in OURS.items():
        if system in columns:
            print_ratio(name, columns[system], alone, "no cluster")
            print_ratio(name, columns[system], peers, "the best peer")

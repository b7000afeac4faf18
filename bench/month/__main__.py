"""What the users of a service lose in a month, under Parhelion and under its peers.

The table "month" has the events of a month.  The table "health" has servers that are ill or only busy,
and system disks that stall.
A ROW selects a table, a system, a service or a kind of event of the month, or a case of health.
Where none of a sort is given, all of it run.  A kind or a case also selects its table.  A service selects
the month, except beside a case of the disks.
"""
import argparse
import collections
import os
import shutil
import sys
import time
from collections.abc import Collection

from proving_lab import ProvingLab

from .availability import print_comparison
from .events import KINDS, MONTH, SERVER
from .health import disks
from .health import table as health
from .health.cases import CASES
from .health.systems import SYSTEMS as HEALTH_SYSTEMS
from .losses import Loss, ratio, total
from .play import PERSON_S, Player
from .services import SERVICES, Service
from .systems import SYSTEMS

TABLES = {"month": {"month", *SERVICES, *KINDS}, "health": {"health", *CASES, *disks.EVENTS}}
LINE = "  {:<28}{:>10}{:>10}{:>17}{:>17}{:>16}{}".format


def print_loss(title: str, loss: Loss) -> None:
    print(LINE(title, f"{loss.seconds:.2f}", f"{loss.least_seconds:.2f}", loss.failed, loss.broken,
               loss.resets, f"  a person repaired it after {PERSON_S} s" if loss.repairs else ""), flush=True)


def processor_ticks() -> list[int]:
    """The last one is the time that the hypervisor has given to others."""
    with open("/proc/stat") as stat:
        return [int(ticks) for ticks in stat.readline().split()[1:9]]


def play_month(service: Service, system: str, kinds: list[str], options: argparse.Namespace) -> Loss:
    print(f"\n{service.title}, under {system}")
    print(LINE("", "seconds", "least", "failed requests", "broken sessions", "machines reset", ""))
    lab, losses = ProvingLab(f"month-{os.getpid()}"), collections.defaultdict(list)
    before = processor_ticks()
    try:
        player = Player(SYSTEMS[system](lab, service, os.path.abspath(options.stage)))
        began = time.monotonic()
        for event in (event for event in MONTH if event.kind in kinds):
            losses[event.kind].append(player.play(event))
            if options.each and event.seconds:
                role = "serving" if event.node == SERVER else "idle"
                print_loss(f"{event.kind} {event.seconds:g} s, {role}", losses[event.kind][-1])
        print_comparison(player, began)
    finally:
        lab.down()
    for kind in kinds:
        print_loss(KINDS[kind], total(losses[kind]))
    month = total([total(of_kind) for of_kind in losses.values()])
    print_loss("in sum", month)
    spent = [now - then for now, then in zip(processor_ticks(), before)]
    print(f"  steal time of this host: {spent[-1] / sum(spent):.0%}; its own stalls count as outages")
    return month


def print_ratios(ours: Loss, peers: list[Loss]) -> None:
    print(f"\nParhelion: {ratio(ours.seconds, ours.least_seconds)} the least seconds")
    if peers:
        seconds = ratio(ours.seconds, min(peer.seconds for peer in peers))
        failed = ratio(ours.failed, min(peer.failed for peer in peers))
        print(f"Parhelion: {seconds} the seconds and {failed} the failed requests of the best peer")


def chosen(names: Collection[str], rows: list[str]) -> list[str]:
    return [name for name in names if name in rows] or list(names)


def chosen_tables(rows: set[str]) -> list[str]:
    if rows & set(disks.EVENTS):
        rows = rows - set(SERVICES)
    return [table for table, names in TABLES.items() if names & rows] or list(TABLES)


def main() -> None:
    parser = argparse.ArgumentParser(prog="month", description=__doc__)
    parser.add_argument("--each", action="store_true", help="also print each pause, blip and snapshot")
    parser.add_argument("stage")
    parser.add_argument("rows", metavar="ROW", nargs="*")
    options, all_systems = parser.parse_args(), list(dict.fromkeys([*SYSTEMS, *HEALTH_SYSTEMS]))
    known = [*TABLES, *SERVICES, *all_systems, *KINDS, *CASES, *disks.EVENTS]
    for row in set(options.rows) - set(known):
        sys.exit(f"There is no row {row}; choose from {', '.join(known)}.")
    tables = chosen_tables(set(options.rows))
    wanted = chosen(all_systems, options.rows)
    plan = {name: [s for s in wanted if s in ("parhelion", *SERVICES[name].peers)]
            for name in chosen(SERVICES, options.rows) if "month" in tables}
    cases = chosen([*CASES, *disks.EVENTS], options.rows) if "health" in tables else []
    columns = health.plan(wanted, [case for case in cases if case in CASES])
    events = [case for case in cases if case in disks.EVENTS]
    stalled = disks.plan(chosen(SERVICES, options.rows), wanted) if events else []
    if not any(plan.values()) and not columns and not stalled:
        sys.exit("That system does not run that service; leave one of the two out.")
    programs = {p for systems in plan.values() for s in systems for p in SYSTEMS[s].programs}
    programs |= {p for _, s in stalled for p in disks.SYSTEMS[s].programs}
    for program in programs | {p for s in columns for p in HEALTH_SYSTEMS[s].programs}:
        if not shutil.which(program):
            sys.exit(f"{program} is missing; run apt-get install --no-install-recommends pacemaker "
                     "pacemaker-cli-utils keepalived patroni etcd-server python3-etcd haproxy")
    for name, systems in plan.items():
        months = {s: play_month(SERVICES[name], s, chosen(KINDS, options.rows), options) for s in systems}
        if ours := months.pop("parhelion", None):
            print_ratios(ours, list(months.values()))
    health.print_table(columns, os.path.abspath(options.stage))
    for name, system in stalled:
        disks.print_column(name, system, events, os.path.abspath(options.stage), options.each)


main()

"""The system disk of one node or of all nodes is bad: alone, or together with a second event."""
import concurrent.futures
import functools
import os
import random
import signal
import time
from typing import Callable

import verdict
from whole import judge, services, system_disks, view
from whole.faults_of_software import main_process
from whole.scene import NeedsPerson, Scene
from whole.services import NODES, SHOP
from whole.system_disks import BadDisks, Command

ALONE_S = (15, 60)
DELAYS_S = (0, 1, 12)           # of the second event: before or after the disk is a problem
SHORT_PAUSE_S = services.TAKEOVER_MS / 1000 / 5
LONG_PAUSE_S = services.TAKEOVER_MS / 1000 * 1.3        # the node parks, and a new ring forms
KILLS_MAX = 4
STORE_EPOCHS = ("slow", "full")         # the record of an epoch needs no new block

# Returns the applications that may have ended.
Companion = Callable[[Scene, BadDisks, random.Random], tuple[services.Application, ...]]


def alone(scene: Scene, disks: BadDisks, rng: random.Random) -> tuple[services.Application, ...]:
    scene.hold(max(0, disks.since + rng.triangular(*ALONE_S, ALONE_S[0]) - time.time()))
    return ()


def pause(scene: Scene, disks: BadDisks, rng: random.Random) -> tuple[services.Application, ...]:
    """After a long pause the others may expel the node, if they can store an epoch."""
    node, seconds = rng.choice([*disks.nodes * 2, *NODES]), rng.choice([SHORT_PAUSE_S, *[LONG_PAUSE_S] * 2])
    may_end = seconds == LONG_PAUSE_S and (len(disks.nodes) == 1 or disks.fault in STORE_EPOCHS)
    scene.say(f"{node} pauses for {seconds:.1f} s")
    began = time.time()
    scene.lab.freeze(node, wait=False)
    scene.hold(seconds)
    scene.lab.thaw(node)
    if may_end:
        scene.history.append(verdict.Event("freeze", node, began, began + services.HEARTBEAT_MS / 1000))
    scene.hold(2 * services.HEARTBEAT_MS / 1000)
    if may_end and node not in scene.watcher.live():
        scene.gone.add(node)
    return services.APPLICATIONS if may_end else ()


def crash(scene: Scene, disks: BadDisks, rng: random.Random) -> tuple[services.Application, ...]:
    node, epoch = rng.choice([*disks.nodes, *NODES]), max(s["epoch"] for s in disks.statuses())

    def goes_on() -> bool:
        return any(s["epoch"] > epoch and node not in view.members(s) for s in disks.statuses())

    scene.strike("crash", node)
    with concurrent.futures.ThreadPoolExecutor() as pool:       # the lab needs seconds to clear the node away
        since, crashed = time.time(), pool.submit(scene.lab.crash, node)
        if not disks.majority_writes():
            disks.expect(judge.NAMED, since, "the status names the awaited disk, or none is needed",
                         lambda: disks.is_named() or disks.fault in STORE_EPOCHS and goes_on())
        elif len(disks.nodes) == 1:
            disks.expect(judge.NEW_MEMBERS, since, f"the cluster goes on without {node}", goes_on)
        crashed.result()
    if not disks.majority_writes():
        scene.hold(rng.uniform(0, services.TWO_PROBES_S))
        expect_return(disks, "a new epoch", goes_on)
    return services.APPLICATIONS


def expect_return(disks: BadDisks, what: str, goes_on: Callable[[], bool]) -> None:
    disks.expect_status()
    if disks.fault not in system_disks.UNTIL_A_BOOT:
        disks.repair()
        disks.expect(judge.RETURN, time.time(), f"{what} after the return of the disk", goes_on)


def failing_service(scene: Scene, disks: BadDisks, rng: random.Random) -> tuple[services.Application, ...]:
    """The shop needs no disk.  It dies until it moves away from a bad one."""
    node, client = scene.where(SHOP.group)[0], scene.clients["shop"]
    for _ in range(KILLS_MAX):
        scene.say(f"SIGKILL to the shop on {node}")
        os.kill(main_process(scene, node, SHOP), signal.SIGKILL)
        since = time.time()
        if len(disks.nodes) > 1:
            scene.hold(services.TWO_PROBES_S)
            break
        if not disks.expect(judge.SERVICE, since, "the shop answers again",
                            lambda since=since: client.acknowledged[-1][1] > since + 0.1):
            break
        scene.wait_served()
        if scene.where(SHOP.group) != [node]:
            break
    return (SHOP,)


def expect_success(scene: Scene, command: Command) -> None:
    scene.wait(lambda: [] if command.has_ended() else [f"{command.name} hangs"])
    if command.process.returncode:
        raise NeedsPerson(f"{command.name}: {command.said()}")


def commands(scene: Scene, disks: BadDisks, rng: random.Random) -> tuple[services.Application, ...]:
    """A change of the configuration, and a switch if a majority can write."""
    number = scene.changes.tried = scene.changes.tried + 1
    change = Command(scene, rng.choice(NODES), f"clrg set -p RG_description=change-{number} {SHOP.group}")
    if len(disks.nodes) == 1:
        disks.expect(judge.COMMAND, change.began, change.name, change.has_ended)
    elif disks.fault not in system_disks.STALLS:
        if disks.expect(judge.NAMED, change.began, f"the refusal of {change.name}", change.has_ended):
            scene.say(change.said())
            if not change.process.returncode or "cannot store" not in change.said():
                scene.report.violation(judge.HIDDEN_DISK, f"{change.name} is not refused for a disk")
        return ()
    elif not disks.majority_writes():
        disks.expect(judge.NAMED, change.began, "the status names the awaited disk", disks.is_named)
        scene.hold(rng.uniform(0, services.TWO_PROBES_S))
        if change.has_ended():
            raise NeedsPerson(f"{change.name} does not wait for the disks: {change.said()}")
        expect_return(disks, "the end of the command", change.has_ended)
    expect_success(scene, change)
    scene.changes.acknowledged = number
    if len(disks.nodes) > 1:
        return ()
    target = rng.choice([node for node in NODES if node not in (*disks.nodes, *scene.where(SHOP.group))])
    switch = Command(scene, rng.choice(NODES), f"clrg switch -n {target} {SHOP.group}")
    disks.expect(judge.COMMAND, switch.began, switch.name, switch.has_ended)
    expect_success(scene, switch)
    return (SHOP,)


def processes(scene: Scene) -> dict[tuple[services.Application, str], int]:
    return {(application, node): main_process(scene, node, application)
            for application in services.APPLICATIONS
            for node in (place.partition(":")[0] for place in scene.where(application.group))}


def check_processes(scene: Scene, before: dict[tuple[services.Application, str], int],
                    excused: tuple[services.Application, ...]) -> None:
    """None of the applications has its data on a system disk."""
    for (application, node), pid in before.items():
        if application not in excused and pid not in scene.lab.pids(node, application.program):
            scene.report.violation(judge.STOPPED, f"{application.resource} on {node}", scene.watcher.replies)


def check_primary(scene: Scene) -> None:
    database, since = scene.replicated, time.monotonic()
    before = database.primary, database.timeline
    scene.wait(lambda: database.defects(since))
    if (database.primary, database.timeline) != before:
        scene.report.violation(judge.STOPPED, f"the primary {before[0]} is replaced by {database.primary}, "
                                              f"on timeline {database.timeline}")


def bad_disks(fault: str, on_all: bool, companion: Companion, scene: Scene, rng: random.Random) -> None:
    shop = scene.where(SHOP.group)[0]
    victims = [shop] if companion is failing_service else [shop, scene.replicated.primary, *NODES]
    before, disks = processes(scene), BadDisks(scene, fault, list(NODES) if on_all else [rng.choice(victims)])
    with concurrent.futures.ThreadPoolExecutor() as pool:
        noticed = pool.submit(disks.expect_problem)
        scene.hold(rng.choice(DELAYS_S))
        excused = companion(scene, disks, rng)
        noticed.result()
    disks.expect_status()
    if disks.majority_writes():
        since = time.monotonic()
        scene.wait_served()
        scene.wait(lambda: scene.replicated.unserved(since))
    if fault not in system_disks.UNTIL_A_BOOT:
        disks.repair()
        scene.hold(services.PROBE_INTERVAL_S + services.PROBE_TIMEOUT_S)        # a late stop counts, too
    check_processes(scene, before, excused)
    if on_all and fault in system_disks.STALLS and excused != services.APPLICATIONS:
        check_primary(scene)


COMPANIONS = {"alone": alone, "pause": pause, "crash": crash, "service": failing_service, "command": commands}
FAULTS = {f"system-{fault}-{'all' if on_all else 'one'}-{name}":
          functools.partial(bad_disks, fault, on_all, companion)
          for fault in system_disks.FAULTS for on_all in (False, True)
          for name, companion in COMPANIONS.items()}

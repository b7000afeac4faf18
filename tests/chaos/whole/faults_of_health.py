"""The shop is busy, and must be left alone; or it is deadlocked, and must be cured.

Other faults move and kill the shop rightly.  But one fault begins only when the cluster has recovered from
the last one, so the shop has no reason to end during these conditions.
"""
import functools
import random
import signal
import time
from typing import Callable

from whole import judge, services
from whole.faults_of_nodes import signal_process
from whole.faults_of_software import main_process
from whole.scene import Scene
from whole.services import SHOP

BUSY_S = (15, 60)       # some last longer than Outage_limit
STAND_STILL_S = 2       # the cluster waits for at least 3 s
CROWD = 24              # at two requests a second, each request and each probe waits 12 s


def set_condition(scene: Scene, node: str, word: str) -> None:
    scene.lab.sh(node, f"echo {word} >{services.SHOP_CONDITION}")
    scene.repairs.callback(scene.lab.exec, node, "rm", "-f", services.SHOP_CONDITION)


def await_condition_used(scene: Scene, node: str) -> None:
    scene.wait(lambda: scene.lab.sh(node, f"! test -e {services.SHOP_CONDITION} || echo no request has come")
               .splitlines())


def overload(scene: Scene, node: str, seconds: float) -> None:
    scene.lab.exec("client1", "curl", "-s", "--parallel", "--parallel-immediate", "--parallel-max", CROWD,
                   f"http://{services.SHOP_ADDRESS}:{services.SHOP_PORT}/slow[1-{2 * seconds:.0f}]",
                   check=False, timeout=services.RECOVERY_S)


def shedding(scene: Scene, node: str, seconds: float) -> None:
    set_condition(scene, node, "shed")
    scene.hold(seconds)


def failed_probe(scene: Scene, node: str, seconds: float) -> None:
    set_condition(scene, node, "fail-probe")
    await_condition_used(scene, node)


def hung_backend(scene: Scene, node: str, seconds: float) -> None:
    signal_process(scene, main_process(scene, "client1", SHOP), signal.SIGSTOP)
    set_condition(scene, node, "use-backend")
    scene.hold(seconds)


def stand_still(scene: Scene, node: str, seconds: float) -> None:
    signal_process(scene, main_process(scene, node, SHOP), signal.SIGSTOP)
    scene.hold(STAND_STILL_S)


def busy(condition: Callable[[Scene, str, float], None], least_wait_s: float, scene: Scene,
         rng: random.Random) -> None:
    """least_wait_s: the client must feel the condition for that long, or the fault has had no effect."""
    node, since = scene.where(SHOP.group)[0], time.time()
    process = main_process(scene, node, SHOP)
    scene.say(f"the shop runs on {node}")
    with scene.repairs:
        condition(scene, node, rng.uniform(*BUSY_S))
    scene.hold(services.TWO_PROBES_S)           # a late kill is needless, too
    scene.wait_served()
    if process not in scene.lab.pids(node, SHOP.program):
        scene.report.violation(judge.NEEDLESS_KILL, f"the shop on {node}", scene.watcher.replies)
    elif scene.clients["shop"].longest_wait(since) < least_wait_s:
        scene.report.violation(judge.OTHER, "the client of the shop has not felt the condition")


def deadlock(scene: Scene, rng: random.Random) -> None:
    """Unlike after SIGSTOP, the state of the process does not show the hang."""
    node, since = scene.where(SHOP.group)[0], time.time()
    set_condition(scene, node, "deadlock")
    await_condition_used(scene, node)
    scene.wait_served()
    scene.say(f"the shop on {node} was cured after {scene.clients['shop'].longest_wait(since):.1f} s")


bind = functools.partial
FAULTS = {"overload": bind(busy, overload, 10), "shedding": bind(busy, shedding, 0.8),
          "failed-probe": bind(busy, failed_probe, 0), "hung-backend": bind(busy, hung_backend, BUSY_S[0]),
          "stand-still": bind(busy, stand_still, STAND_STILL_S), "deadlock": deadlock}

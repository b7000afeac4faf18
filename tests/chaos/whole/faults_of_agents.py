"""Stops that fail or lie, and other software that changes the network while the ledger starts."""
import random

from whole import faults_of_nodes, judge, services
from whole.scene import Scene

GROUP = "ledger-rg"
FOREIGN = """set -e
    ip link add foreign0 up type bridge
    ip address add 192.0.2.1/24 dev foreign0
    ip address add 198.51.100.1/24 dev eth0
    ip route add 203.0.113.0/25 via 198.51.100.2
    ip rule add from 192.0.2.0/24 table 77"""
UNDO_FOREIGN = """ip rule del table 77; ip route del 203.0.113.0/25
    ip link del foreign0; ip address del 198.51.100.1/24 dev eth0; true"""
FOREIGN_THINGS = ("192.0.2.1/24", "198.51.100.1/24", "203.0.113.0/25", "lookup 77")


def source_and_target(scene: Scene, rng: random.Random) -> tuple[str, str]:
    source = scene.where(GROUP)[0]
    return source, rng.choice([node for node in services.NODES if node != source])


def spoil_stop(scene: Scene, node: str, code: int) -> None:
    """The next Stop ends the server, and exits with this code.  A shell keeps the disk busy."""
    scene.say(f"the stop of the ledger on {node} leaves its disk and address, and exits with {code}")
    scene.lab.sh(node, f"echo 'pmfadm -s ledger -w 30 KILL; exit {code}' >{services.STOP_HOOK}; "
                       f"cd {services.LEDGER_POINT}; sleep 999 </dev/null >/dev/null 2>&1 &")


def prove_stop(scene: Scene, node: str) -> None:
    scene.lab.exec(node, "test", "!", "-e", services.STOP_HOOK)


def lying_stop(scene: Scene, rng: random.Random) -> None:
    source, target = source_and_target(scene, rng)
    spoil_stop(scene, source, 0)
    scene.administer(f"clrg switch -n {target} {GROUP}")
    prove_stop(scene, source)


def fail_stop(scene: Scene, rng: random.Random) -> str:
    source, target = source_and_target(scene, rng)
    spoil_stop(scene, source, 1)
    if scene.command(f"clrg switch -n {target} {GROUP}", check=False).returncode == 0:
        scene.report.violation(judge.OTHER, "a switch has succeeded although its stop has failed")
    prove_stop(scene, source)
    return source


def failed_stop(scene: Scene, rng: random.Random) -> None:
    """The administrator clears the error, but has removed nothing."""
    source = fail_stop(scene, rng)
    scene.hold(1.5 * services.TWO_PROBES_S)
    scene.command(f"clrs clear -n {source} ledger")


def failed_stop_and_hiccup(scene: Scene, rng: random.Random) -> None:
    faults_of_nodes.hiccup_of(scene, fail_stop(scene, rng))


def foreign_network(scene: Scene, rng: random.Random) -> None:
    """Neither the next stop nor a rejoin may remove what the other software has made."""
    source, target = source_and_target(scene, rng)
    boot = scene.lab.pid(target)
    scene.say(f"other software changes the network of {target} while the ledger starts there")
    scene.lab.sh(target, "mkfifo /run/begun /run/changed; "
                         f"echo 'echo >/run/begun; read -r _ </run/changed' >{services.START_HOOK}")
    with scene.lab.popen(source, "clrg", "switch", "-n", target, GROUP):
        scene.lab.sh(target, f"read -r _ </run/begun; {FOREIGN}; echo >/run/changed; "
                             "rm /run/begun /run/changed", timeout=services.RECOVERY_S)
    scene.wait_served()
    if rng.random() < 0.5:
        scene.administer(f"clrg switch -n {source} {GROUP}")
    else:
        faults_of_nodes.hiccup_of(scene, target)
    if scene.lab.status(target).pid == boot:
        network = scene.lab.sh(target, f"ip -o address; ip route; ip rule; {UNDO_FOREIGN}")
        for thing in FOREIGN_THINGS:
            if thing not in network:
                scene.report.violation(judge.FOREIGN, f"{thing} on {target}")


FAULTS = {"lying-stop": lying_stop, "failed-stop": failed_stop, "failed-stop-hiccup": failed_stop_and_hiccup,
          "foreign-network": foreign_network}

"""Applications that die or hang, and other software that changes a node."""
import contextlib
import functools
import pathlib
import signal

from whole import services
from whole.faults_of_nodes import OUTAGE_S, signal_process
from whole.services import SCALABLE_GROUP

# Name: a group that runs on the node, and the change.  {n} is the number of the node.  The cluster must
# repair these, or move the services.
CHANGES = {
    "rp_filter": (SCALABLE_GROUP, "for f in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 1 >$f; done"),
    "lo-address": (SCALABLE_GROUP, "ip addr del 10.88.0.201/32 dev lo"),
    "tc-filter": ("web-sa-rg", "tc qdisc del dev eth0 clsact"),
    "shared-address": ("web-sa-rg", "ip addr del 10.88.0.201/24 dev eth0"),
    "logical-address": ("db-rg", "ip addr del 10.88.0.202/24 dev eth0"),
    "private-address": ("global-web-rg", "ip addr del 172.16.193.{n}/32 dev lo"),
    "own-address": ("ocf-rg", "echo 1 >/proc/sys/net/ipv4/conf/eth0/promote_secondaries; "
                    "ip addr del 10.88.0.{n}/24 dev eth0; ip addr add 10.88.0.{n}/24 dev eth0"),
    "umount-global": (SCALABLE_GROUP, "umount -l /global/web"),
}
FIREWALL = """table inet chaos {
    chain input { type filter hook input priority 0; iifname != "lo" tcp dport %d drop; }
}"""


def change(group, line, scene, rng):
    node = rng.choice(scene.where(group))
    line = line.format(n=node.removeprefix("node"))
    scene.say(f"{node}: {line}")
    scene.lab.sh(node, line, timeout=services.RECOVERY_S)
    scene.wait_served()


def firewall(group, port, scene, rng):
    """The cluster may not remove the rule, but it must not say that all is well."""
    node = rng.choice(scene.where(group))
    scene.say(f"{node} drops the packets of {group}")
    scene.lab.exec(node, "nft", "-f", "-", input=FIREWALL % port)
    scene.repairs.callback(scene.lab.exec, node, "nft", "delete", "table", "inet", "chaos")
    scene.hold(OUTAGE_S[1])


def main_process(scene, node, application):
    return next(pid for pid in scene.lab.pids(node, application.program)
                if application.word in pathlib.Path(f"/proc/{pid}/cmdline").read_text())


def signal_application(scene, rng, application, number):
    """SIGSTOP goes to the main process and its children, SIGKILL only to the main process."""
    node = rng.choice(scene.where(application.group)).partition(":")[0]
    scene.say(f"{number.name} to {application.resource} on {node}")
    main = main_process(scene, node, application)
    signal_process(scene, main, number)
    if number == signal.SIGSTOP:
        for child in pathlib.Path(f"/proc/{main}/task/{main}/children").read_text().split():
            with contextlib.suppress(ProcessLookupError):       # the child has just ended
                signal_process(scene, int(child), number)


def application_fault(application, number, scene, rng):
    signal_application(scene, rng, application, number)
    scene.wait_served()


FAULTS = {
    **{name: functools.partial(change, *row) for name, row in CHANGES.items()},
    "firewall": functools.partial(firewall, SCALABLE_GROUP, 7000),
    "firewall-database": functools.partial(firewall, "db-rg", 5432),
    **{f"{verb}-{application.resource}": functools.partial(application_fault, application, number)
       for verb, number in (("kill", signal.SIGKILL), ("hang", signal.SIGSTOP))
       for application in services.APPLICATIONS},
}

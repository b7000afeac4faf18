"""Commands of administrators."""
import signal

from whole import services
from whole.faults_of_nodes import OUTAGE_S, busy_node
from whole.faults_of_software import signal_application

EVACUATION_S = 15


def switch(scene, rng):
    group = rng.choice([*services.FAILOVER_GROUPS, services.CONTAINER_GROUP])
    nodes = services.CONTAINERS if group == services.CONTAINER_GROUP else services.NODES
    target = rng.choice([node for node in nodes if node not in scene.where(group)])
    scene.administer(f"clrg switch -n {target} {group}")


def evacuate(scene, rng):
    scene.administer(f"clnode evacuate -T {EVACUATION_S} {busy_node(scene, rng)}")


def remaster(scene, rng):
    scene.administer("clrg remaster +")


def remaster_during_an_evacuation(scene, rng):
    evacuate(scene, rng)
    scene.command("clrg remaster +")


def restart(scene, rng):
    scene.administer(f"clrg restart {rng.choice(services.GROUPS)}")


def offline(scene, rng):
    """The cluster refuses this for the groups that others need."""
    group = rng.choice(services.GROUPS)
    scene.administer(f"clrg offline {group}")
    scene.administer(f"clrg online {group}")


def disable(scene, rng):
    resource = rng.choice(services.APPLICATIONS).resource
    scene.command(f"clrs disable {resource}")
    scene.command(f"clrs enable {resource}")


def unmonitor(scene, rng):
    resource = rng.choice(services.APPLICATIONS).resource
    scene.command(f"clrs unmonitor {resource}")
    scene.command(f"clrs monitor {resource}")


def death_while_suspended(scene, rng):
    application = rng.choice(services.APPLICATIONS)
    scene.administer(f"clrg suspend {application.group}")
    scene.repairs.callback(scene.command, f"clrg resume {application.group}")
    signal_application(scene, rng, application, signal.SIGKILL)
    scene.hold(rng.uniform(*OUTAGE_S))


def standby(scene, rng):
    node = busy_node(scene, rng)
    scene.command(f"clnode standby {node}")
    scene.repairs.callback(scene.command, f"clnode unstandby {node}")
    scene.wait_served()


FAULTS = {"switch": switch, "evacuate": evacuate, "remaster": remaster, "restart": restart,
          "evacuate-remaster": remaster_during_an_evacuation, "offline": offline, "disable": disable,
          "unmonitor": unmonitor, "suspend": death_while_suspended, "standby": standby}

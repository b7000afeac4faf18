"""Finds healthy nodes that have ended.  No side effects.  README.md, "Healthy nodes", defines healthy.

Everything that can end a node is an interval of type Trouble.  A node was healthy if it belonged to a majority of nodes that had no trouble
for SETTLE_S, neither on a node nor between two of them.
"""
import itertools
import math
from dataclasses import dataclass

SETTLE_S = 5.7                  # 4 s plus twice the takeover_time of two nodes, as in check_end() of the simulator
SHORT_FREEZE_S = 0.15           # less than half the shortest lease, so no node may end because of it
LINKS = ("priv0", "priv1")
DEVICE = frozenset(["the quorum device"])

# How long each fault of a node, or of its access to the device, counts as trouble.
UNTIL_JOINED = {"crash", "power cut", "orderly stop", "reset"} | {
    f"{verb} {daemon}" for verb in ("kill", "stop") for daemon in ("clusterd", "pmfd", "failfastd", "corosync")}
OF_THE_DEVICE = {"device away", "slow device", "kill quorumd",
                 "full disk"}   # the nodes that can write take the device for themselves


@dataclass(frozen=True)
class Trouble:
    nodes: frozenset            # one node: it has a fault; two nodes: they do not hear each other; or DEVICE
    at: float                   # wall clock, s
    to: float = math.inf

    def touches(self, begin, end):
        return self.at < end and self.to > begin


def others_have_quorum(status, node, lost=()):
    """Would the other members, without the lost ones, have a quorum if this node ended?
    A quorum device counts when one of them has a valid key on it."""
    others = {n["name"] for n in status["nodes"] if n["member"] and n["name"] not in (node, *lost)}
    votes = sum(n["votes"] for n in status["nodes"] if n["name"] in others)
    votes += sum(device["votes"] for device in status["quorum"]["devices"] if others & set(device["keys"]))
    return votes >= status["quorum"]["needed"]


def apart(faults, nodes):
    """Pairs of nodes without an interconnect link that works in both directions.  A path that loses only long packets works."""
    dead = faults.cut | faults.silent | set(faults.loss)
    deaf = faults.deaf_paths()

    def whole(a, b, link):
        return not {(a, link), (b, link)} & dead and not {(a, b, link), (b, a, link)} & deaf
    return {frozenset(pair) for pair in itertools.combinations(nodes, 2) if not any(whole(*pair, link) for link in LINKS)}


def troubles(history, ends, joined, partings):
    """All troubles of a run.  ends: [(node, when)]; joined: {node: [when]}; partings: [(pair, from, to)]."""
    def back(node, moment):
        return min((when for when in joined.get(node, ()) if when > moment), default=math.inf)
    found = [Trouble(frozenset([node]), when, back(node, when)) for node, when in ends]
    found += [Trouble(pair, at, to) for pair, at, to in partings]
    for event in history:
        to = math.inf if event.to is None else max(event.at, event.to)
        if event.kind in UNTIL_JOINED:
            continued = to if event.kind.startswith("stop ") and event.to else math.inf      # the node has outlived the stop
            found.append(Trouble(frozenset([event.node]), event.at, min(continued, back(event.node, event.at))))
        elif event.kind == "freeze" and to - event.at >= SHORT_FREEZE_S:
            found.append(Trouble(frozenset([event.node]), event.at, to))
        elif event.kind in OF_THE_DEVICE:
            found.append(Trouble(DEVICE, event.at, to))
    return found


def majority_of(node, moment, nodes, device, all_troubles):
    """The majority of healthy nodes to which the node belonged at that moment, or ()."""
    recent = [t for t in all_troubles if t.touches(moment - SETTLE_S, moment)]
    struck = {t.nodes for t in recent}
    fit = [n for n in nodes if frozenset([n]) not in struck]

    def silences(a, b):
        return sorted((t.at, t.to) for t in recent if t.nodes == {a, b})

    def is_majority(members):
        others = [n for n in nodes if n not in members]
        if any(silences(a, b) for a, b in itertools.combinations(members, 2)):
            return False
        if any(silences(other, m) != silences(other, members[0]) for other in others for m in members):
            return False                # some nodes heard the other node and some did not, so one of them must end
        if not device:
            return 2 * len(members) > len(nodes)
        # The device has one vote less than the number of nodes.  It counts for these nodes if no other node could try to take it.
        has_device = DEVICE not in struck and not any(silences(other, members[0]) for other in others)
        return 2 * (len(members) + has_device * (len(nodes) - 1)) > 2 * len(nodes) - 1

    for size in range(len(fit), 0, -1):
        for members in itertools.combinations(fit, size):
            if node in members and is_majority(members):
                return members
    return ()


def lost(ended, nodes, device, all_troubles):
    """[(node, when, majority)] of the healthy nodes in ended.  ended: [(node, when)] of nodes that were not ended by the test."""
    found = [(node, when, majority_of(node, when, nodes, device, all_troubles)) for node, when in ended]
    return [entry for entry in found if entry[2]]

"""Checks the logs of the nodes and prints the summary.  No side effects.

A panic is expected if its reason is listed below, and a fault that can cause it happened shortly before.
"""
import calendar
import collections
import re
import statistics
import time
from dataclasses import dataclass

from health import SETTLE_S

GAP_MS = 100.0                  # a longer wait for an answer counts as an interruption
WORDS_S = 1.0                   # maximum time between the last log line of a node and its end
LATE_S = 3.0                    # how late a node may act; this machine may be busy
TRIES = 6                       # of so many faults of one kind, one must show its effect
AFTER_S = 15.0                  # a fault can still cause a panic this long after its end, while rings form and nodes join


@dataclass
class Event:
    kind: str
    node: str
    at: float                   # wall clock, s
    to: float = 0.0             # None: still in effect; 0: a single event
    shown: bool = False         # its effect was seen

    def around(self, moment):
        return self.at - 0.05 <= moment <= (moment if self.to is None else max(self.at, self.to)) + AFTER_S


@dataclass
class Result:
    history: list
    left_out: int
    panics: collections.Counter
    rejoins: int
    late: list                  # (ms after the thaw, ms after the take-over)
    acknowledged: list          # (seq, sent, answered)
    written: int
    takeovers: list
    lost: int                   # healthy nodes
    changes: int


NETWORK = {"cut a link", "cut all links", "partition", "one-way loss", "packet loss"}
OTHERS = {"crash", "power cut", "reset", "freeze", "orderly stop"} | {
    f"{verb} {daemon}" for verb in ("kill", "stop") for daemon in ("clusterd", "pmfd", "failfastd", "corosync")}
DEVICE = {"device away", "slow device", "kill quorumd"}

# Reason, faults of the node itself that can cause it, and faults of any node that can cause it.
CAUSES = [
    (r'"clusterd" died', {"kill clusterd"}, set()),
    (r'"pmfd" died', {"kill pmfd"}, set()),
    (r'"failfastd" died', {"kill failfastd"}, set()),
    (r'"failfastd" (hangs|has not ended it)|Cannot rejoin: failfastd does not answer', {"stop failfastd", "freeze"}, set()),
    (r'"pmfd" did not renew its lease', {"stop pmfd", "freeze"}, set()),
    (r'"clusterd" did not renew its lease', {"freeze", "stop clusterd"}, set()),
    (r'"clusterd" has not ended the services of this node in time', {"stop corosync"}, set()),  # it hung while the node left the ring
    (r'The lease of this node ran out', {"freeze", "stop clusterd", "stop corosync"}, set()),    # noticed late, while the node joined
    (r'no majority of the cluster has confirmed this node', set(), NETWORK | OTHERS | DEVICE),
    (r'The cluster went on without this node|have received different messages', {"freeze"}, NETWORK | OTHERS),
    (r'The interconnect is lost on this node', {"kill corosync", "stop corosync"}, set()),
]
NEVER = re.compile(r"AddressSanitizer|LeakSanitizer|runtime error:|Assertion|assertion|stack smashing|core dumped|Segmentation fault|"
                   r"state of this node differs|double free|corrupted size|malloc\(\)")
PARKED, GOES_ON = "the lease is over; this node is parked", "the lease is back; this node goes on"
KEY_GONE = "this node's key is gone; another node has taken it"
REJOINS = "This node ends its services and joins again"
PANIC = re.compile(r"^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)\.(\d{3})Z (.*)$")


def parse_panics(text):
    """(wall clock, reason) of each line of failfast.log."""
    for line in text.splitlines():
        match = PANIC.match(line)
        if match:
            yield calendar.timegm(time.strptime(match[1], "%Y-%m-%dT%H:%M:%S")) + int(match[2]) / 1000, match[3]


def cause_of(node, moment, reason, history):
    """The matching pattern, and whether a fault happened that can cause this panic."""
    for pattern, own, anybody in CAUSES:
        if re.search(pattern, reason):
            return pattern, any(e.around(moment) and (e.kind in anybody or (e.kind in own and e.node == node)) for e in history)
    return None, False


def read_logs(logs, history):
    """(Counter of the reasons for panics, complaints); logs: {node: {name: text}}."""
    panics, complaints = collections.Counter(), []
    for node, texts in logs.items():
        for name, text in texts.items():
            complaints += [f"{node} {name}: {line}" for line in text.splitlines() if NEVER.search(line)]
        for moment, reason in parse_panics(texts.get("failfast", "")):
            pattern, explained = cause_of(node, moment, reason, history)
            panics[pattern or reason] += 1
            if not explained:
                complaints.append(f"{node} panicked at {clock(moment)} without a cause that we know: {reason}")
        complaints += [f"{node}: {line}" for line in texts.get("clusterd", "").splitlines()
                       if re.search(r"quorumd ended \(status \d+, signal (?!9|0)", line)]
    return panics, complaints


def times_of(words, text, began):
    """[wall clock times of the lines with these words] in a clusterd.log, whose lines have no year."""
    year = time.localtime(began).tm_year
    lines = re.finditer(rf"^(\w+ +\d+ [\d:]+)\.(\d+) .* {words}", text, re.MULTILINE)
    return [time.mktime(time.strptime(f"{year} {line[1]}", "%Y %b %d %H:%M:%S")) + int(line[2]) / 1000 for line in lines]


def parse_joins(text, node, began):
    """When the node became a member, by its own log."""
    return times_of(f"CMM: Node {node.removeprefix('node')}: joined cluster", text, began)


def parse_rejoins(text, began):
    """When the node ended its incarnation without a reboot."""
    return times_of(REJOINS, text, began)


def has_lost_the_device(text, node, since, began):
    """Whether the node has lost the race for the quorum device since then, and has not joined again."""
    lost = max(times_of(KEY_GONE, text, began), default=0)
    return lost >= since and not any(when > lost for when in parse_joins(text, node, began))


def parse_parkings(text, began):
    """(when failfastd parked the node, when it let it go on), two lists."""
    return times_of(PARKED, text, began), times_of(GOES_ON, text, began)


def parked_too_long(node, parked, ends, history, heartbeat_s):
    """Complaints about a node that was parked beyond its second deadline.  ends: when it went on, rejoined or ended, and the end of the run.
    The time in which the test had frozen the node does not count."""
    found = []
    for begin in parked:
        end = min(when for when in ends if when >= begin - 0.001)       # the logs have milliseconds
        frozen = sum(max(0.0, min(end, e.to) - max(begin, e.at)) for e in history if e.kind == "freeze" and e.node == node)
        if end - begin - frozen > heartbeat_s + LATE_S:
            found.append(f"{node} was parked from {clock(begin)} for {end - begin:.1f} s; its second deadline is after {heartbeat_s:g} s")
    return found


def without_effect(history, left_out):
    """Complaints if too few faults had an effect.  A single fault may find its node down.  left_out: the faults not made, by kind."""
    tried = collections.Counter(e.kind for e in history if e.kind != "reset") + left_out
    shown = collections.Counter(e.kind for e in history if e.shown)
    found = [f'none of {count} faults "{kind}" had an effect' for kind, count in tried.items() if count >= TRIES and not shown[kind]]
    if 3 * shown.total() < max(1, tried.total()):
        found.append(f"only {shown.total()} of {tried.total()} faults had an effect")
    return found


def clock(moment):
    return time.strftime("%H:%M:%S", time.localtime(moment)) + f".{int(moment * 1000) % 1000:03d}"


def obituary(node, moment, majority, texts, history):
    """A report about a healthy node that has ended: its last log lines, and the faults at that time."""
    words = [reason for when, reason in parse_panics(texts.get("failfast", "")) if abs(when - moment) < WORDS_S]
    last = words[-1] if words else "none in failfast.log; its clusterd.log ends with: " + "".join(texts.get("clusterd", "").splitlines()[-1:])
    around = [f"{event.kind} {event.node}".strip() + f" at {clock(event.at)}" + (f" to {clock(event.to)}" if event.to else "")
              for event in history if event.at <= moment and (event.to is None or max(event.at, event.to) > moment - SETTLE_S)]
    return (f"healthy node lost: {node} at {clock(moment)}, of the majority {', '.join(majority)}\n      last words: {last}\n"
            f"      going on: {'; '.join(around) or 'nothing'}")


# ---- the summary ----

def gaps_ms(acknowledged):
    answered = [a for _, _, a in acknowledged]
    return [(b - a) * 1000 for a, b in zip(answered, answered[1:]) if (b - a) * 1000 > GAP_MS]


def counted(counter):
    return ", ".join(f"{name} {count}" for name, count in counter.most_common()) or "none"


def shape_summary(name, result):
    gaps = gaps_ms(result.acknowledged)
    moved = sum(a != b for a, b in result.takeovers)
    kinds = collections.Counter(e.kind for e in result.history if e.shown)
    missed = collections.Counter(e.kind for e in result.history if not e.shown and e.kind != "reset")
    lines = [
        f"{name}", f"  faults              {sum(kinds.values())}: {counted(kinds)}",
        f"  not counted         {missed.total()} showed no effect: {counted(missed)}; {result.left_out} left out",
        f"  panics              {sum(result.panics.values())}: {counted(result.panics)}",
        f"  rejoins             {result.rejoins}",
        f"  healthy nodes lost  {result.lost}",
        f"  failovers           {moved}, restarts in place {len(result.takeovers) - moved}",
        f"  appends             {len(result.acknowledged)} acknowledged, {result.written} written; {result.changes} changes of the "
        "configuration acknowledged",
        f"  gaps of the service {len(gaps)} above {GAP_MS:.0f} ms, median {statistics.median(gaps or [0]) / 1000:.2f} s, "
        f"longest {max(gaps or [0]) / 1000:.2f} s",
        f"  late writes of a thawed node {len(result.late)}" + "".join(f"; {a:.1f} ms after the thaw, {b:.0f} ms after the take-over"
                                                                     for a, b in result.late),
    ]
    return "\n".join(lines)


def summary(minutes, results, again):
    parts = [f"\n== chaos, {minutes:g} minutes"]
    parts += [shape_summary(name, result) if result else f"{name}: no verdict" for name, result in results]
    return "\n".join([*parts, f"again: {again}"])

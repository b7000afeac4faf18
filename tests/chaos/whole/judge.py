"""Decides what is a violation.  No side effects.  Times are seconds of the wall clock."""
import math
import re
from typing import NamedTuple

import health
from whole import services, view

LOST_ROWS = "lost writes (database)"
LOST_LINES = "lost writes (file system)"
LOST_CHANGES = "lost changes of the configuration"
DOUBLE = "two nodes with one disk or address"
ENDED = "healthy nodes ended"
PERSON = "states that need a person"
FALSE_ONLINE = '"Online" for more than two probes while clients fail'
NO_PROBLEM = "no problem in the status while clients fail"
FOREIGN = "things of other software removed"
FORECAST = "wrong forecasts"
TWICE = "runs of a job that started twice"
NEEDLESS_KILL = "busy servers killed"
STOPPED = "services stopped for a system disk"
HELD_UP = "long waits for a system disk"
HIDDEN_DISK = "bad system disks that the status does not show"
WRONG_RECORD = "records of availability that clients or nodes contradict"
OTHER = "crashed daemons, errors of the test"
COUNTS = (LOST_ROWS, LOST_LINES, LOST_CHANGES, DOUBLE, ENDED, PERSON, FALSE_ONLINE, NO_PROBLEM, FOREIGN,
          FORECAST, TWICE, NEEDLESS_KILL, STOPPED, HELD_UP, HIDDEN_DISK, WRONG_RECORD, OTHER)

PATIENCE_S = 2.0        # a slower request counts as failed
CALM_S = 1.5            # a client is served after this time without a failure; one broken instance of three
#                         fails only some requests
INTERRUPTION_S = services.TAKEOVER_MS / 1000 + 3 * PATIENCE_S   # less: some requests went to a lost instance
SECOND_DEADLINE_MS = services.HEARTBEAT_MS - services.TAKEOVER_MS / 2   # a forecast that has this wait


class Limit(NamedTuple):
    """A time that the cluster promises while a system disk is bad."""
    what: str
    seconds: float
    count: str

    def allowed_s(self):
        return self.seconds + services.LOAD_S

    def figures(self, times):
        return (f"{self.what}: at most {max(times):.1f} s; "
                f"{sum(each > self.seconds for each in times)} of {len(times)} above {self.seconds:g} s")


HOLD_UP_S = 5
NOTICED = Limit("a bad disk is a problem", 15, HIDDEN_DISK)
SLOW_NOTICED = Limit("a slow disk is a problem", 20, HIDDEN_DISK)       # it takes four tests, which queue
NAMED = Limit("the awaited disk is named", services.TAKEOVER_MS / 1000 + HOLD_UP_S, HIDDEN_DISK)
STATUS = Limit("cluster status answers on a bad disk", 1, HIDDEN_DISK)
COMMAND = Limit("a command beside a bad disk", HOLD_UP_S, HELD_UP)
SERVICE = Limit("a restart or failover on a bad disk", HOLD_UP_S, HELD_UP)
NEW_MEMBERS = Limit("a new membership beside a bad disk", services.TAKEOVER_MS / 1000 + HOLD_UP_S, HELD_UP)
RETURN = Limit("the cluster goes on with its disk", 1, HELD_UP)


class Experience(NamedTuple):
    """Of one client."""
    last: float                         # end of its last request
    failing_from: float = -math.inf     # its last series of failures
    failing_to: float = -math.inf

    def after(self, sent, ended, ok):
        if ok and ended - sent <= PATIENCE_S:
            return self._replace(last=ended)
        return Experience(ended, self.failing_from if sent - self.failing_to <= CALM_S else sent, ended)

    def failing(self, now):
        """The last series of failures, with a request that still hangs."""
        state = self.after(self.last, now, False) if now - self.last > PATIENCE_S else self
        return state.failing_from, state.failing_to

    def is_served(self, since, now):
        return self.last - max(since, self.failing(now)[1]) > CALM_S


def longest_wait(answers, since, now):
    times = [since, *(when for when in answers if when > since), now]
    return max(b - a for a, b in zip(times, times[1:]))


class OnlineCheck:
    """Compares what the cluster says about the service of one client with what that client gets."""

    def __init__(self):
        self.online_from, self.reported, self.longest = None, None, 0.0

    def look(self, now, online, experience):
        """The beginning of a new violation, or None."""
        if not online:
            self.online_from = None
            return None
        if self.online_from is None:
            self.online_from = now
        failing_from, failing_to = experience.failing(now)
        begin = max(self.online_from, failing_from)
        self.longest = max(self.longest, failing_to - begin)
        if failing_to - begin <= services.TWO_PROBES_S or self.reported == begin:
            return None
        self.reported = begin
        return begin


class ProblemCheck:
    """When a client has failed for two probes, the status must have a problem for its service.  The problem
    may end before the failures do, by as long as two requests take."""

    def __init__(self):
        self.clean_from, self.reported = None, None

    def is_due(self, now, experience):
        failing_from, failing_to = experience.failing(now)
        if now - failing_to <= PATIENCE_S and failing_to - failing_from > 2 * services.PROBE_INTERVAL_S:
            return True
        self.clean_from = None
        return False

    def look(self, now, has_problem, experience):
        """The beginning of the failures of a new violation, or None."""
        self.clean_from = None if has_problem else self.clean_from or now
        failing_from, failing_to = experience.failing(now)
        if has_problem or self.reported == failing_from or failing_to <= max(
                failing_from + services.TWO_PROBES_S, self.clean_from + 2 * PATIENCE_S):
            return None
        self.reported = failing_from
        return failing_from


def lost_writes(acknowledged, stored):
    """acknowledged: [(id, when)]; stored: the text that was read back."""
    there = set(stored.split())
    return [write for write in acknowledged if write[0] not in there]


def is_change_lost(acknowledged, table):
    """The changes have rising numbers.  A later one may have taken effect without an answer."""
    return max(map(int, re.findall(r"change-(\d+)", table)), default=0) < acknowledged


def healthy_ends(ends, history, joined, partings, diskless):
    """[(node, when, majority)].  ends: [(node, state, when)]; diskless: [(node, from, to)], the times in
    which a node alone could not use a disk.  The others are as for health.troubles()."""
    troubles = health.troubles(history, [(node, when) for node, _, when in ends], joined, partings)
    troubles += [health.Trouble(frozenset([node]), at, to) for node, at, to in diskless]
    by_itself = [(node, when) for node, state, when in ends if state not in ("crashed", "off")]
    return health.lost(by_itself, services.NODES, False, troubles)


def survivors(forecast):
    return {node for side in forecast["sides"] if side["survives"] for node in side["nodes"]}


def forecast_errors(forecast, before, after, waits):
    """before, after: replies of Status; after is None if no cluster is left.  waits: {client: its longest
    wait for an answer}."""
    left = view.members(after) & set(services.NODES) if after else set()
    if "sides" in forecast and survivors(forecast) != left:
        return [f"the members are {sorted(left)}, not {sorted(survivors(forecast))}"]
    stories = {story["group"]: story for story in forecast["groups"]}
    found = []
    for group, nodes in view.placement(before).items():
        expected = sorted(stories[group]["after"]) if group in stories else nodes
        real = view.placement(after)[group] if after else []
        if real != expected:
            found.append(f"{group} is online on {real}, not on {expected}")
    for client, wait in waits.items():
        needed = [stories[group] for group in services.NEEDS[client] if group in stories]
        if wait > INTERRUPTION_S and not any(story["interrupted"] for story in needed):
            found.append(f"no interruption was forecast for {client}, but it waited {wait:.1f} s")
        longest_ms = max((story["interrupted_ms"] for story in needed), default=0)
        is_short = "sides" in forecast and 0 < longest_ms < SECOND_DEADLINE_MS
        if is_short and wait * 1000 > services.HEARTBEAT_MS:
            found.append(f"{longest_ms} ms were forecast for {client}, but it waited {wait:.1f} s")
    return found


class Tally:
    def __init__(self):
        self.counts = dict.fromkeys(COUNTS, 0)

    def add(self, count, number=1):
        self.counts[count] += number

    def is_clean(self):
        return not any(self.counts.values())

    def lines(self):
        return [f"{number:6d}  {count}" for count, number in self.counts.items()]

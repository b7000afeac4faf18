"""Two minutes of random faults on real daemons (CHAOS_MINUTES), and tests of the verdict itself.

CHAOS_SEED repeats a run."""

import collections
import os
import subprocess
import sys
import time
from types import SimpleNamespace

import pytest

from conftest import BUILD, SOURCE

CHAOS = SOURCE / "tests/chaos"
sys.path.insert(0, str(CHAOS))

import chaos
import health
import records
import schedule
import verdict
from clusterlab_lib import Lab
from clusterlab_switch import Faults
from proving_lab import NoEffect, ProvingLab

LINK_DOWN = [verdict.Event("cut all links", "node1", 1000.0, 1001.0)]


def record(seq, life, mono, seen=None):
    return records.Record(seq, "client1" if seq else "start", life[0], life[1:], 7, float(mono), mono + 0.001 if seen is None else seen)


A, B = "a1", "b1"


@pytest.mark.parametrize("written, overlaps", [
    ([(0, A, 1), (1, A, 2), (0, B, 3), (2, B, 4), (0, "a2", 5), (3, "a2", 6)], 0),          # A, B, another life of A
    ([(0, A, 1), (1, A, 2), (0, B, 3), (2, A, 4), (2, B, 5)], 1),
    ([(0, A, 1), (0, B, 3), (2, A, 4), (3, A, 5), (2, B, 6)], 2),
    ([(0, A, 1), (1, A, 4, 4.1), (0, B, 3, 4.2)], 1),                                       # correct order in the file, but B began earlier
])
def test_overlaps(written, overlaps):
    assert len(records.overlaps([record(*line) for line in written])) == overlaps


@pytest.mark.parametrize("began, seen, next_of_b, late_ms", [
    (1.9, 10.003, 10.5, 3),         # read the clock, froze, and wrote after the thaw
    (10.004, 10.006, 10.5, 6),      # thawed, and served one more request
    (10.060, 10.061, 10.5, None),   # too late: the node should have ended before
    (1.9, 5.0, 5.1, None),          # written before the thaw, so the node was not frozen
])
def test_late_write_of_a_thawed_node(began, seen, next_of_b, late_ms):
    written = [record(0, A, 1), record(0, B, 4), record(1, A, began, seen), record(1, B, next_of_b)]
    (overlap,) = records.overlaps(written)
    times = records.is_thawed_write(overlap, [("a", "1", 2.0, 10.0)], {("a", "1"): 10.02})
    assert (times and round(times[0])) == late_ms
    assert records.is_thawed_write(overlap, [], {}) is None


def test_missing_records():
    written = [record(0, A, 1), record(1, A, 2), record(3, A, 3), record(3, A, 4)]
    assert records.missing({1, 2, 3}, written) == [2]
    with pytest.raises(records.Broken):
        records.parse("12 client1 node", 0.0)


@pytest.mark.parametrize("log, line, complaints", [
    ("failfast", "1970-01-01T00:16:42.500Z Failfast: Aborting because no majority of the cluster has confirmed this node for 364 ms.", 0),
    ("failfast", "1970-01-01T00:20:00.000Z Failfast: Aborting because no majority of the cluster has confirmed this node for 364 ms.",
     1),                                                                                                 # long after
    ("failfast", '1970-01-01T00:16:40.500Z Failfast: Aborting because "clusterd" died 0 seconds ago.', 1),
    ("failfast", "1970-01-01T00:16:40.500Z Failfast: Aborting because of the weather.", 1),
    ("clusterd", "clusterd: engine.c:12: step: Assertion `x' failed.", 1),
    ("clusterd", "RGM: The state of this node differs from the president's (digest 1 here, 2 on node 1); aborting.", 1),
    ("clusterd", "quorumd ended (status 0, signal 11); restarting it", 1),
    ("clusterd", "quorumd ended (status 0, signal 9); restarting it", 0),
])
def test_forbidden_log_lines(log, line, complaints):
    assert len(verdict.read_logs({"node1": {log: line}}, LINK_DOWN)[1]) == complaints


def test_a_full_disk_excuses_no_panic():
    line = "1970-01-01T00:16:40.500Z CMM: Cannot make epoch 7 durable: No space left on device; aborting."
    assert verdict.read_logs({"node1": {"failfast": line}}, [event("full disk", "node1", 995, 1005)])[1]


NODES = ["node1", "node2", "node3"]


def event(kind, node, at, to=0.0):
    return verdict.Event(kind, node, float(at), to)


def cut(node, at, to):
    """All links of a node."""
    return [(frozenset([node, other]), at, to) for other in NODES if other != node]


# node1 ends at 100.  Was it healthy?
@pytest.mark.parametrize("history, partings, healthy", [
    ([], [], True),
    ([event("load", "client1", 99, 101), event("hostile user", "node1", 99, 101), event("long packets lost", "node1", 99, 101)], [], True),
    ([event("crash", "node3", 99.7)], [], True),
    ([event("crash", "node3", 99.5), event("crash", "node2", 99.7)], [], False),                # no majority remains
    ([event("crash", "node3", 90), event("crash", "node2", 99.7)], [], False),                  # node3 has not joined again
    ([event("freeze", "node3", 99, 99.5)], [], True),
    ([event("freeze", "node1", 99, 99.1)], [], True),                                           # shorter than any lease
    ([event("freeze", "node1", 99, 99.5)], [], False),
    ([event("freeze", "node1", 80, 95)], [], False),                                            # not settled yet
    ([event("freeze", "node1", 80, 90)], [], True),
    ([event("full disk", "node1", 80, 105)], [], True),
    ([event("kill pmfd", "node1", 99.9)], [], False),
    ([event("kill pmfd", "node1", 100.1)], [], True),                                           # the node had ended before
    ([], cut("node3", 99, 99.5), True),
    ([], cut("node1", 99, 99.5), False),
    ([], cut("node3", 99, 99.5)[:1], False),                                                    # node2 hears node3, node1 does not
    ([event("crash", "node2", 99.7)], cut("node3", 99, 99.5), False),
])
def test_healthy_or_not(history, partings, healthy):
    troubles = health.troubles(history, [("node1", 100.0)], {"node3": [120.0]}, partings)
    assert bool(health.lost([("node1", 100.0)], NODES, False, troubles)) == healthy


@pytest.mark.parametrize("history, partings, healthy", [
    ([event("crash", "node2", 99.7)], [], True),                                                # it has the device
    ([event("crash", "node2", 99.7), event("device away", "", 99, 101)], [], False),
    ([event("device away", "", 99, 101)], [], True),
    ([], [(frozenset(["node1", "node2"]), 99, 101)], False),                                    # node2 may have taken the device
])
def test_healthy_with_a_device(history, partings, healthy):
    troubles = health.troubles(history, [("node1", 100.0)], {}, partings)
    assert bool(health.lost([("node1", 100.0)], NODES[:2], True, troubles)) == healthy


@pytest.mark.parametrize("faults, pairs", [
    (Faults(cut={("node1", "priv0")}), 0), (Faults(cut={("node1", "priv0"), ("node1", "priv1")}), 2),
    (Faults(cut={("node1", "priv0")}, loss={("node2", "priv1"): 5}), 1),
    (Faults(drop={("node1", "node2", "priv0"), ("node2", "node1", "priv1")}), 1),
    (Faults(sides={link: [["node1"], ["node2", "node3"]] for link in health.LINKS}), 2),
    (Faults(largest={(node, link): 1000 for node in NODES for link in health.LINKS}), 0),
])
def test_pairs_that_do_not_hear_each_other(faults, pairs):
    assert len(health.apart(faults, NODES)) == pairs


@pytest.mark.parametrize("members, keys, goes_on", [
    ({"node1", "node2", "node3"}, [], True), ({"node1", "node2"}, [], False),
    ({"node1", "node2"}, ["node1"], False), ({"node1", "node2"}, ["node1", "node2"], True)])
def test_quorum_without_a_node(members, keys, goes_on):
    status = {"nodes": [{"name": name, "member": name in members, "votes": 1} for name in NODES],
              "quorum": {"needed": 2, "devices": [{"votes": 1, "keys": keys}]}}
    assert health.others_have_quorum(status, "node1") == goes_on


def test_report_of_a_lost_healthy_node():
    log = "Dec 17 18:56:26.721 Cluster.CMM[43]: [ID 211360 daemon.notice] CMM: Node 1: joined cluster.\n"
    began = time.mktime((2026, 12, 17, 18, 0, 0, 0, 0, -1))
    assert [round(when - began, 3) for when in verdict.parse_joins(log, "node1", began)] == [3386.721]
    assert verdict.parse_joins(log, "node2", began) == []
    text = verdict.obituary("node1", 1002.5, ("node1", "node2"), {"failfast": "1970-01-01T00:16:42.500Z The weather.\n"},
                            [event("load", "", 1000, 1001), event("crash", "node2", 900)])
    assert "last words: The weather." in text and "load" in text and "crash" not in text


def test_a_seed_is_a_schedule():
    nodes = ["node1", "node2", "node3"]
    assert schedule.make(5, 60, nodes, False) == schedule.make(5, 60, nodes, False) != schedule.make(6, 60, nodes, False)
    assert {f.kind for f in schedule.make(5, 5000, nodes, True)} == set(schedule.KINDS)
    assert schedule.MANY in {f.kind for f in schedule.make(5, 500, nodes, False, many=True)}


@pytest.mark.parametrize("kind", ["kill clusterd", "stop corosync", "slow device", "kill the server", "orderly stop"])
def test_daemon_that_ends_before_the_fault(monkeypatch, kind):
    ended = subprocess.Popen(["true"])
    ended.wait()
    lab = SimpleNamespace(faults=Faults, state=lambda node: ("up", 0.0), boot_id=lambda node: "a", daemon=lambda node, daemon: ended.pid)
    status = {"ready": True, "nodes": [], "quorum": {"needed": 0, "devices": []}}
    run = chaos.Run(SimpleNamespace(lab=lab, nodes=lambda: ["node1"], device=False, look=lambda node: status), seed=1, seconds=0)
    monkeypatch.setattr(schedule, "make", lambda *args: [schedule.Fault(0, kind, "node1", seconds=1)])
    run.run()
    assert run.left_out == {kind: 1} and not run.expected and not run.busy and not run.timers


class HungCorosync:
    """The corosync of node2 was stopped, and its first deadline has passed.  node1 has the quorum device."""

    def __init__(self):
        self.boots, self.logs = {"node1": "a", "node2": "b"}, {"node1": "", "node2": ""}
        status = {"ready": True, "nodes": [{"name": node, "member": True, "votes": 1} for node in self.boots],
                  "quorum": {"needed": 2, "devices": [{"votes": 1, "keys": list(self.boots)}]}}
        self.says = {node: dict(status) for node in self.boots}
        lab = SimpleNamespace(faults=Faults, boot_id=self.boots.get, crash=lambda node: None)
        self.run = chaos.Run(SimpleNamespace(lab=lab, nodes=lambda: list(self.boots), device=True, look=self.says.get, heartbeat_s=10,
                                             log=self.logs.get, began=time.time()), seed=1, seconds=0)
        self.run.busy["node2"] = "stop corosync"
        self.run.expected["node2"] = chaos.Expected("stop corosync", 0, time.time() - 9, status, dict(self.boots))

    def write(self, node, words, ago_s):
        self.logs[node] += time.strftime(f"%b %d %H:%M:%S.000 Cluster.CMM[1]: {words}\n", time.localtime(time.time() - ago_s))

    def fails_at_its_deadline(self):
        self.run.expected["node2"].deadline = 0
        self.run.watch_living("node2")
        return bool(self.run.failures)


@pytest.mark.parametrize("other, fails", [("healthy", True), ("daemon stopped", False), ("off", False), ("booting", False),
                                          ("rebooted and a member", True), ("key gone", False), ("key gone, and a member again", True)])
def test_a_node_outlives_its_corosync_only_if_the_other_one_is_lost(other, fails):
    scene = HungCorosync()
    if other == "daemon stopped":
        scene.run.busy["node1"] = "stop clusterd"
    elif other == "off":
        scene.run.off.add("node1")
    elif other.startswith("key gone"):
        scene.write("node1", verdict.KEY_GONE, 5)
        scene.write("node1", "CMM: Node 1: joined cluster", 60 if other == "key gone" else 1)
    elif other != "healthy":
        scene.boots["node1"], scene.says["node1"]["ready"] = "c", other != "booting"
    assert scene.fails_at_its_deadline() == fails


@pytest.mark.parametrize("then, fails", [("stays parked", True), ("goes on", True), ("rejoins", False), ("rejoined before the fault", True)])
def test_a_parked_node_has_a_second_deadline(then, fails):
    scene = HungCorosync()
    scene.says["node2"]["parked"] = True
    assert not scene.fails_at_its_deadline()
    assert 10 < scene.run.expected["node2"].deadline - time.monotonic() <= 10 + verdict.LATE_S
    scene.says["node2"]["parked"] = then != "goes on"
    if then.startswith("rejoin"):
        scene.write("node2", verdict.REJOINS, 0 if then == "rejoins" else 60)
    assert scene.fails_at_its_deadline() == fails


@pytest.mark.parametrize("ends, history, late", [
    ([99, 110, 200], [], False), ([99, 114, 200], [], True), ([200], [], True),
    ([114], [event("freeze", "node1", 105, 112)], False), ([114], [event("freeze", "node2", 105, 112)], True),
    ([114], [event("freeze", "node1", 90, 100.5)], True),
])
def test_parked_too_long(ends, history, late):
    assert len(verdict.parked_too_long("node1", [100], ends, history, 10)) == late


def test_the_verdict_reads_lines_that_the_daemons_write():
    sources = "".join(path.read_text() for folder in ("node/failfastd", "node/clusterd", "core/cmm") for path in (SOURCE / "src" / folder).glob("*.c"))
    for words in (verdict.PARKED, verdict.GOES_ON, verdict.REJOINS, verdict.KEY_GONE):
        assert words in sources


def test_a_node_that_outlives_a_stopped_daemon_is_healthy_again():
    for to, healthy in ((90.0, True), (99.0, False), (0.0, False)):
        troubles = health.troubles([event("stop corosync", "node1", 75, to)], [("node1", 100.0)], {}, [])
        assert bool(health.lost([("node1", 100.0)], NODES, False, troubles)) == healthy


@pytest.mark.parametrize("shown, missed, left_out, complaints", [(9, 5, 0, 0), (9, 6, 0, 1), (9, 3, 3, 1), (1, 5, 0, 1), (0, 0, 0, 1)])
def test_faults_must_show_an_effect(shown, missed, left_out, complaints):
    history = [verdict.Event("crash", "node1", 1, shown=True)] * shown + [event("load", "node1", 1)] * missed
    assert len(verdict.without_effect(history, collections.Counter(load=left_out))) == complaints


def test_a_fault_of_the_cables_that_does_nothing_is_noticed(lab_name, monkeypatch):
    faults = [("cut", "node1", "pub0"), ("cut", "node1", "priv0", True), ("partition", "1|2"), ("drop", "node1", "node2", "priv1"), ("loss", "node2", "all", 3),
              ("mtu", "node1", "priv0", 1000)]
    lab = ProvingLab(lab_name)
    try:
        lab.up(nodes=2, clients=0, boot_hook="")
        for name, *arguments in faults:
            assert getattr(lab, name)(*arguments), name
            lab.heal()
            with monkeypatch.context() as patch, pytest.raises(NoEffect, match="still pass"):
                patch.setattr(Lab, name, lambda *_: None)
                getattr(lab, name)(*arguments)
        lab.crash("node2")
        assert not lab.cut("node1")
        with pytest.raises(NoEffect):
            lab.prove_whole()
    finally:
        lab.down()


@pytest.mark.long
@pytest.mark.timers
def test_chaos(lab_name):
    minutes, seed = os.environ.get("CHAOS_MINUTES", "2"), os.environ.get("CHAOS_SEED")
    command = [sys.executable, CHAOS / "chaos.py", BUILD, "--minutes", minutes, "--lab", lab_name]
    done = subprocess.run([*command, *(["--seed", seed] if seed else [])], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                          timeout=600 + 120 * float(minutes), check=False)
    print(done.stdout)
    assert done.returncode == 0, done.stdout

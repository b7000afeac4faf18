"""The chaos test of a cluster with all kinds of services: its judge, and a short run."""
import itertools
import subprocess
import sys
from types import SimpleNamespace

import pytest

from conftest import BUILD, SOURCE

sys.path.insert(0, str(SOURCE / "tests/chaos"))

import verdict                                          # noqa: E402
from whole import availability, job, judge, plan, services, view        # noqa: E402
from whole.report import Report                         # noqa: E402

NODES = list(services.NODES)


def status(members=NODES, state="ONLINE", health="OK", fault=None, **places):
    """places: db="node2" puts db-rg there.  state and health are those of db-rg."""
    def group(name, nodes):
        own = (state, health) if name == "db-rg" else ("ONLINE", "OK")
        return {"name": name, "nodes": [{"node": node, "state": own[0]} for node in nodes], "resources": [
            {"name": "r", "nodes": [{"node": node, "state": "ONLINE", "status": own[1], "message": ""}
                                    for node in nodes]}]}
    where = {**dict.fromkeys(services.GROUPS, "node1"), "web-rg": " ".join(members),
             **{f"{name}-rg": nodes for name, nodes in places.items()}}
    return {"ready": True, "parked": False, "disks": [], "paths": [], "ipmp": [],
            "nodes": [{"name": node, "member": node in members, "held_until": 0, "dispatch_fault": fault}
                      for node in NODES],
            "containers": [{"name": name, "member": True} for name in services.CONTAINERS],
            "groups": [group(name, nodes.split()) for name, nodes in where.items()],
            "device_groups": [group("disk-d1", ["node1"])]}


def test_lost_writes():
    acknowledged = [("a.1", 1.0), ("a.2", 2.0), ("a.21", 3.0)]
    assert judge.lost_writes(acknowledged, "a.1\na.2\na.3\na.21\n") == []
    assert judge.lost_writes(acknowledged, "a.1\na.21\n") == [("a.2", 2.0)]


@pytest.mark.parametrize("acknowledged, table, lost", [
    (0, "", False), (1, "", True), (10, "a\tchange-9\n", True), (9, "change-9", False),
    (9, "change-10", False)])
def test_lost_changes(acknowledged, table, lost):
    assert judge.is_change_lost(acknowledged, table) == lost


@pytest.mark.parametrize("mark", [{"disk_behind": True}, {"disk_awaited": True},
                                  {"impairments": [{"kind": "disk_hung"}]}])
def test_a_system_disk_must_recover(mark):
    reply = status()
    reply["nodes"][1].update(mark)
    assert view.defects(reply) == ["the system disk of node2 does not count"]


@pytest.mark.parametrize("state, history, diskless, healthy", [
    ("panicked", [], [], True), ("rejoined", [], [], True),
    ("crashed", [], [], False),                                         # by the test
    ("panicked", [("crash", "node2")], [], True),
    ("panicked", [("crash", "node2"), ("crash", "node3")], [], False),
    ("panicked", [("stop pmfd", "node1")], [], False),
    ("panicked", [], [("node1", 95, 105)], False),
    ("panicked", [], [("node2", 95, 105)], True),
    ("panicked", [], [("node1", 50, 60)], True),
])
def test_healthy_nodes(state, history, diskless, healthy):
    events = [verdict.Event(kind, node, 99.0) for kind, node in history]
    assert len(judge.healthy_ends([("node1", state, 100.0)], events, {}, [], diskless)) == healthy


@pytest.mark.parametrize("changes, defect", [
    ({}, None), ({"db": ""}, "db-rg is offline"), ({"state": "ERROR_STOP_FAILED"}, "ERROR_STOP_FAILED"),
    ({"health": "DEGRADED"}, "DEGRADED"), ({"web": "node1 node2"}, "runs only on"),
    ({"members": NODES[:2]}, "node3 is no member"), ({"fault": "no route"}, "no route"),
])
def test_states_that_need_a_person(changes, defect):
    found = view.defects(status(**changes))
    assert defect in found[0] if defect else not found


@pytest.mark.parametrize("changes, client, online", [
    ({}, "database", True), ({"health": "FAULTED"}, "database", False), ({"health": "FAULTED"}, "web", True),
    ({"state": "PENDING_OFFLINE"}, "database", False), ({"members": NODES[1:]}, "database", False),
    ({"fault": "no route"}, "web", False), ({"global-web": ""}, "web", False),
])
def test_what_counts_as_online(changes, client, online):
    assert view.shows_online(status(**changes), client) == online


# Each function has the time.  answer: True, False, or None for a request that hangs.
@pytest.mark.parametrize("answer, online, violations", [
    (lambda t: True, lambda t: True, 0),
    (lambda t: not 10 < t < 19, lambda t: True, 0),
    (lambda t: not 10 < t < 22, lambda t: True, 1),
    (lambda t: None if 10 < t < 22 else True, lambda t: True, 1),
    (lambda t: None if t > 10 else True, lambda t: True, 1),
    (lambda t: t % 0.75 > 0, lambda t: True, 1),                        # one instance of three
    (lambda t: t % 5 > 0, lambda t: True, 0),
    (lambda t: t < 10, lambda t: t < 19, 0),
    (lambda t: t < 10, lambda t: not 15 < t < 30, 1),                   # Online again, but not served
    (lambda t: not (10 < t < 22 or 40 < t < 52), lambda t: True, 2),
])
def test_online_while_clients_fail(answer, online, violations):
    check, experience, found = judge.OnlineCheck(), judge.Experience(0), 0
    for now in (tick / 4 for tick in range(1, 240)):
        if answer(now) is not None:
            experience = experience.after(experience.last, now, answer(now))
        found += check.look(now, online(now), experience) is not None
    assert found == violations


@pytest.mark.parametrize("fails_until, problem, violations", [
    (19, (0, 0), 0), (22, (0, 0), 1), (40, (19, 38), 0), (40, (22, 40), 1), (40, (11, 30), 1)])
def test_no_problem_while_clients_fail(fails_until, problem, violations):
    check, experience, found = judge.ProblemCheck(), judge.Experience(0), 0
    for now in (tick / 4 for tick in range(1, 240)):
        experience = experience.after(experience.last, now, not 10 < now < fails_until)
        if check.is_due(now, experience):
            found += check.look(now, problem[0] < now < problem[1], experience) is not None
    assert found == violations


@pytest.mark.parametrize("problem, members, counts", [
    ({"group": "db-rg"}, NODES, True), ({"groups": ["ocf-rg", "db-rg"]}, NODES, True),
    ({"group": "ocf-rg", "node": "node1"}, NODES, False), ({"node": "node1"}, NODES, False),
    ({"node": "node1"}, NODES[1:], True), ({"node": "node3"}, NODES[:2], False)])
def test_which_problems_count(problem, members, counts):
    assert view.concerns(problem, status(members), "database") == counts


def test_a_client_is_served_after_a_calm_time():
    experience = judge.Experience(0).after(9, 10, False).after(10.9, 11, True)
    assert not experience.is_served(0, 11)
    experience = experience.after(11.9, 12, True)
    assert experience.is_served(0, 12) and not experience.is_served(11, 12)
    assert not experience.is_served(0, 15)                              # the next request hangs
    assert judge.longest_wait([1, 2, 9, 10], 3, 11) == 6


@pytest.mark.parametrize("asked, answers, lost", [
    ([1, 2], [(0,), (1.01,), (2.01,)], []),
    ([1, 1.25, 1.5], [(0,), (1.5,), (1.51,)], [(1, 1.5)]),      # late answers count, although none fails
    ([5], [(0,), (5.01,)], []),                                 # the visitors themselves stood still
    ([0.1, 0.6], [(0,), (0.5, 0.5), (1, 0.5)], []),             # it works for other clients
    ([1], [(0,), (4, 0.5)], [(1, 3.5)]),
])
def test_what_the_visitors_have_lost(asked, answers, lost):
    assert availability.gaps(asked, [availability.Answer(*answer) for answer in answers]) == lost


def test_only_the_time_without_any_disk_before_a_reset_is_not_compared():
    faults = {"1 system-fail-one-alone": (0, 99), "2 system-hang-all-crash": (100, 199),
              "3 system-read-only-all-crash": (200, 299), "4 power-cut": (300, 399)}
    history = [verdict.Event("crash", "node1", at) for at in (50, 150, 210, 250, 350)]
    assert availability.unwritten(faults, history) == [(198, 250)]
    assert availability.until_silence((198, 250), [(210, 212), (251, 255), (260, 261)]) == (198, 251)
    assert availability.without([(190, 197), (199, 255)], [(198, 250)]) == [(190, 197), (250, 255)]


@pytest.mark.parametrize("lost, record, lacking, excess", [
    ([(2, 9), (22, 29)], [(0, 9), (20, 29)], 0, 0),     # two hangs, each a probe interval after a good probe
    ([(i, i + 0.25) for i in range(20)], [], 0, 0),     # late answers of a busy host
    ([(0, 0.5)], [], 0.5, 0),
    ([(5, 9)], [(0, 9)], 0, 3),
    ([(0, 5)], [(0, 9)], 0, 4),
    ([(0, 9)], [(3, 9)], 3, 0),
    ([], [(0, 1)], 0, 1),
    ([(0, 9)], [(20, 29)], 9, 9),                       # equal sums
])
def test_errors_of_the_record(lost, record, lacking, excess):
    assert availability.errors_s(lost, record) == (lacking, excess)


MOVES = {"groups": [{"group": "db-rg", "after": ["node2"], "interrupted": True, "interrupted_ms": 5500}]}
SIDES = {"groups": [], "sides": [{"nodes": NODES, "survives": True}]}


@pytest.mark.parametrize("forecast, after, waits, error", [
    (MOVES, status(db="node2"), {"database": 30, "web": 1}, None),
    (MOVES, status(db="node3"), {}, "db-rg is online on ['node3']"),
    (MOVES, status(db="node2", ocf="node2"), {}, "ocf-rg is online on ['node2']"),
    (MOVES, status(db="node2"), {"web": 30}, "no interruption was forecast for web"),
    (SIDES, status(), {}, None), (SIDES, status(NODES[:2]), {}, "the members are"),
    (SIDES, None, {}, "the members are []"),
])
def test_forecasts(forecast, after, waits, error):
    found = judge.forecast_errors(forecast, status(), after, waits)
    assert len(found) == 1 and error in found[0] if error else not found


@pytest.mark.parametrize("count", judge.COUNTS)
def test_each_count_fails_the_run(count, tmp_path, capsys):
    report = Report(tmp_path / "logs")
    assert report.tally.is_clean()
    report.violation(count, "why", number=2)
    assert f"{count}: why" in capsys.readouterr().out
    assert not report.tally.is_clean() and f"     2  {count}" in report.tally.lines()


def test_a_line_that_a_crash_takes_from_the_log_is_kept(tmp_path):
    report, log = Report(tmp_path / "logs"), tmp_path / "clusterd.log"
    for boot, text in (1, "a\nAssertion"), (1, "a\nAssertion failed\n"), (2, "a\nb\n"):
        log.write_text(text)
        report.follow_logs(SimpleNamespace(status=lambda _, boot=boot: SimpleNamespace(pid=boot),
                                           disk_path=lambda *_: tmp_path), "node1")
    assert (report.folder / "node1/log/clusterd.log").read_text() == "a\nAssertion failed\nb\n"
    assert report.tally.counts[judge.OTHER] == 1


def test_a_run_of_the_job_that_started_twice():
    assert job.repeated(["60000 node1", "120000 node1", "120000 node2", "180000 node2"]) == ["120000"]


def test_a_seed_is_a_plan():
    def first(seed):
        return [(kind, rng.random()) for kind, rng in itertools.islice(plan.faults(seed, "abcdef"), 12)]
    assert first(5) == first(5) != first(6)
    assert sorted(kind for kind, _ in first(5)[:6]) == list("abcdef")


@pytest.mark.long
@pytest.mark.timers
@pytest.mark.timeout(900)
def test_a_short_run(lab_name):
    faults = "crash-during-switch,evacuate,hang-www,kill-container,array-pulled,rp_filter,leave,shutdown"
    done = subprocess.run([sys.executable, SOURCE / "tests/chaos/whole_cluster.py", BUILD, "--lab", lab_name,
                           "--minutes", "10", "--count", "8", "--faults", faults], capture_output=True,
                          text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "8 faults of 8 kinds, 3 forecasts" in done.stdout

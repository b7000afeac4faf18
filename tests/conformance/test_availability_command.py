"""cluster availability, and what the timeline takes from its record."""
import json
import pathlib
import time

import pytest
import test_commands
from clusterd_double import ClusterdDouble
from command_samples import STATUS, T0, TIMELINE_STATUS, msg

root, run = test_commands.root, test_commands.run       # fixtures

MANUAL = pathlib.Path(__file__).resolve().parents[2] / "docs/availability.md"
HOUR = 3600_000
BEGIN = 1793534400_000      # 2026-11-01 12:00 UTC
UNTIL = BEGIN + 72 * HOUR


def service(name, *transitions, until=UNTIL):
    spans = [{"at": at, "ms": end - at, "state": state, "detail": detail}
             for (at, state, detail), end in zip(transitions, [t[0] for t in transitions[1:]] + [until])]
    times = {s["state"]: sum(other["ms"] for other in spans if other["state"] == s["state"]) for s in spans}
    return {"name": name, "group": f"{name}-rg", "since": transitions[0][0], "spans": spans,
            "served_ms": times.pop("serving", 0), "unknown_ms": times.pop("unknown", 0), "lost_ms": times}


SHOP = service("shop", (BEGIN, "serving", "node1"),
               (BEGIN + 12 * HOUR - 200, "node_failure", "node1 was lost"),
               (BEGIN + 12 * HOUR + 250, "serving", "node2"),
               (BEGIN + 40 * HOUR, "planned", "switched by root"),
               (BEGIN + 40 * HOUR + 90, "service_failure", "The probe gets no answer."),
               (BEGIN + 40 * HOUR + 8000, "serving", "node1"),
               (BEGIN + 50 * HOUR, "unknown", ""), (BEGIN + 50 * HOUR + 30_000, "serving", "node1"))
ANSWERS = {"Status": {**STATUS, "level": 5},
           "Availability": {"until": UNTIL, "services": [service("db", (BEGIN, "serving", "node3")), SHOP]}}


def test_the_manual_shows_the_output(root, run):
    with ClusterdDouble(root, ANSWERS):
        assert f"$ cluster availability\n{run('cluster', 'availability').stdout}```" in MANUAL.read_text()


def test_days_and_interruptions(root, run):
    with ClusterdDouble(root, ANSWERS):
        shop = json.loads(run("cluster", "availability", "--json").stdout)["services"][1]
    assert shop["percent"] == pytest.approx(100 - 100 * 8450 / (72 * HOUR - 30_000))
    assert [(i["ms"], i["cause"], i["planned"], i["to"]) for i in shop["interruptions"]] == [
        (450, "node_failure", False, "node2"), (8000, "service_failure", False, "node1")]
    midnight, keys = BEGIN + 12 * HOUR, ("date", "lost_ms", "planned_ms", "unknown_ms", "longest_at")
    assert [tuple(map(day.get, keys)) for day in shop["days"]] == [
        ("2026-11-01", 200, 0, 0, midnight - 200), ("2026-11-02", 250, 0, 0, midnight - 200),
        ("2026-11-03", 8000, 90, 30_000, BEGIN + 40 * HOUR), ("2026-11-04", 0, 0, 0, None)]


@pytest.mark.parametrize("options, seconds",
                         [((), 30 * 86400), (("--since", "12h"), 43200), (("--since", "90"), 90)])
def test_since(options, seconds, root, run):
    with ClusterdDouble(root, ANSWERS) as clusterd:
        assert run("cluster", "availability", *options, "shop").returncode == 0
    method, asked = clusterd.calls[-1]
    assert (method, asked["name"]) == ("Availability", "shop")
    assert asked["since_ms"] / 1000 == pytest.approx(time.time() - seconds, abs=30)


@pytest.mark.parametrize("answers, words, text", [
    ({}, ("--since", "3w"), "--since takes"), ({}, ("--since", "99999999d"), "--since takes"),
    ({"Availability": {"until": UNTIL, "services": []}}, ("shup",), "no service of that name")])
def test_refusals(answers, words, text, root, run):
    with ClusterdDouble(root, ANSWERS | answers):
        done = run("cluster", "availability", *words)
    assert done.returncode != 0 and text in done.stderr


def test_the_timeline_takes_what_its_journal_lacks(root, run):
    """The journal has only the restart of shop, which a monitor has asked for."""
    start = {"rs": "shop", "method": "Start", "at": T0 + 10, "ms": 790, "ok": True}
    journal = [msg(-60_000, 2, t="rgm.rep", rg="shop-rg", state="ONLINE"),
               msg(0, 1, t="rgm.dec", rg="shop-rg", do="rs_restart", rs="shop", node=2,
                   why="resource shop asked."),
               msg(800, 2, t="rgm.rep", rg="shop-rg", state="ONLINE", runs=[start])]
    earlier = [(T0 - 9 * HOUR, "serving", "a"), (T0 - HOUR, "node_failure", "a was lost"),
               (T0 - HOUR + 300, "serving", "b")]
    hang = [(T0 - 7200, "service_failure", "It hangs."), (T0 + 800, "serving", "b")]
    record = [service("db", *earlier, until=T0 + HOUR), service("shop", *earlier, *hang, until=T0 + HOUR)]
    with ClusterdDouble(root, {"Status": {**TIMELINE_STATUS, "groups": [], "level": 5},
                               "Journal": {"entries": journal},
                               "Availability": {"until": T0 + HOUR, "services": record}}):
        def interruptions(*options):
            lines = run("cluster", "timeline", *options).stdout.splitlines()
            return [line.strip() for line in lines if "interrupted" in line]
        crash = "shop-rg was interrupted for 0.300 s (a was lost)"
        cure = "shop-rg was interrupted for 8.000 s (resource shop asked): detection 7.200, start 0.800"
        assert sorted(interruptions("--short")) == [crash.replace("shop", "db"), crash, cure]
        assert interruptions("--short", "--since", "7d", "-g", "shop-rg") == [crash, cure]
        assert interruptions("--at", f"@{T0 - 7200}") == [cure]
        assert crash in interruptions("--at", f"@{T0 - HOUR}")

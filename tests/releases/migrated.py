"""What this tree may change in the tables of a record.  All else must stay as it is."""
import re

from published import LAST, NEXT_LEVEL

SAFE = {"cluster.properties.transport_heartbeat_timeout": "10000", "cluster.properties.max_patience": "3000",
        "cluster.properties.restrict_output": "enabled", "cluster.properties.fencing_action": "off"}
# (table, key) -> the value for a key that was absent.  The patterns match whole names.
ADDED = {
    **{("infrastructure", key): value for key, value in SAFE.items()},
    ("rgm_rg_.*", r"rg\.prop\.Drain_timeout"): "3",
    ("rgm_rg_.*", r"rs\..*\.ext\.Outage_limit"): "45",
    ("rgm_rg_.*", r"rs\..*\.ext\.Wait_for"): "ENOUGH_REPLICAS",
    ("rgm_rg_.*", r"rs\..*\.ext\.Clients"): "unedited",
    ("rgm_rg_.*", r"rs\..*\.ext\.Replication_tls"): "REQUIRED",       # by the keeper, a little later
    ("rgm_rg_.*", r"rs\..*\.service(_part)?"): ".+",
}
REMOVED = [("infrastructure", r"cluster\.properties\.compatibility"),
           ("rgm_rg_.*", r"rg\.prop\.Compatibility")]
LEVEL = "cluster.properties.level"


def level_of(tables):
    return int(tables["infrastructure"].get(LEVEL, 1))


def level_after_boot(tables):
    """Only a cluster that can go back to the last release waits for scversions -c."""
    return LAST.level if level_of(tables) == LAST.level else NEXT_LEVEL


def matches(patterns, table, key):
    return re.fullmatch(patterns[0], table) and re.fullmatch(patterns[1], key)


def is_expected(table, key, was, now):
    if (table, key) == ("infrastructure", LEVEL):
        return now == str(NEXT_LEVEL)
    if key.endswith(".ext.Settings"):       # MariaDB of 0.2.0
        return set((now or "").split(";")) == {*(was or "").split(";"), "event_scheduler=OFF"}
    if now is None:
        return any(matches(patterns, table, key) for patterns in REMOVED)
    return was is None and any(matches(patterns, table, key) and re.fullmatch(value, now)
                               for patterns, value in ADDED.items())


def check(was, now, names):
    """Compares the tables with these names.  Below the next level nothing changes."""
    changes = [(name, key, was[name].get(key), now[name].get(key)) for name in names
               for key in sorted({*was[name], *now[name]}) if was[name].get(key) != now[name].get(key)]
    if level_of(now) == NEXT_LEVEL:
        changes = [change for change in changes if not is_expected(*change)]
        assert set(SAFE) <= set(now["infrastructure"])
        assert not [(name, key) for name in now for key in now[name]
                    if any(matches(patterns, name, key) for patterns in REMOVED)]
    assert not changes, changes
    assert set(was) <= set(now)

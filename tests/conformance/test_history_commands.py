"""cluster history, diff, undo, export and apply with a stand-in for clusterd."""

import json

import pytest
from clusterd_double import NEWEST_LEVEL, ClusterdDouble, Error
from test_commands import OK, REFUSED, USAGE, golden, root, run     # noqa: F401 (fixtures)

T0 = 1795296371000      # 2026-11-21 21:26:11 UTC
GENS = {"infrastructure": 3, "rgm_rg_web": 12, "rgm_rt_ACME.db": 9}
TABLES = {
    "infrastructure": {"cluster.name": "demo", "cluster.nodes.1.name": "alpha", "cluster.nodes.1.properties.quorum_vote": "1",
                       **NEWEST_LEVEL["data"]},
    "rgm_rg_web": {"rg.managed": "TRUE", "rg.prop.Failback": "TRUE", "rg.prop.RG_description": "a \\ b\tc "},
    "rgm_rt_ACME.db": {"rtr": "RESOURCE_TYPE = db;\n\nSTART = start;\n", "path": "/opt/db/rtr", "installed_nodes": ""},
}


def commit(n, was, table, by, cmd, change, **more):
    return {"n": n, "was": was, "table": table, "at": T0 + n * 60000, "by": by, "cmd": cmd, "set": change, **more}


COMMITS = [
    commit(12, 11, "rgm_rg_web", "root@beta", "scrgadm -c -g web -y Failback=TRUE", {"rg.prop.Failback": ["FALSE", "TRUE"]},
           message="beta is faster"),
    commit(11, 10, "rgm_rg_web", "root@alpha", "scrgadm -c -g web -y RG_description=x",
           {"rg.prop.RG_description": ["old", "a \\ b\tc "], "rg.prop.Failback": [None, "FALSE"]}),
    commit(10, 0, "rgm_rg_web", "root@alpha", "scrgadm -a -g web", {"rg.managed": [None, "FALSE"]}, made=True),
    commit(9, 0, "rgm_rt_ACME.db", "root@alpha", "scrgadm -a -t ACME.db", {"rtr": [None, "x" * 400]}, made=True),
    commit(8, 7, "rgm_rg_gone", "root@alpha", "scrgadm -r -g gone", {"rg.managed": ["FALSE", None]}, removed=True),
]


def history(p):
    found = [c for c in COMMITS if p.get("table") in (None, c["table"])]
    return {"entries": found[:p.get("limit", 512)], "last_commit": 12}


def get_table(p):
    name = p["table"]
    if name not in TABLES:
        return Error("NotFound", code=3, message="no such table")
    return {"table": name, "generation": GENS[name], "data": TABLES[name]}


ANSWERS = {
    "History": history, "GetTable": get_table,
    "ListTables": {"tables": [{"table": t, "generation": g} for t, g in sorted(GENS.items())], "last_commit": 12},
}


@pytest.fixture
def clusterd(root):        # noqa: F811
    with ClusterdDouble(root, ANSWERS) as double:
        yield double


def cluster(run, *args, **more):        # noqa: F811
    return run("cluster", *args, **more)


# ---- output ----

@pytest.mark.parametrize("args, name", [
    (["history"], "cluster-history"), (["history", "-n", "2"], "cluster-history-n"), (["diff", "8"], "cluster-diff"),
    (["diff", "12", "10"], "cluster-diff-back"), (["export", "--text"], "cluster-export"), (["undo", "12", "--dry-run"], "cluster-undo"),
])
def test_output(args, name, clusterd, run):     # noqa: F811
    got = cluster(run, *args)
    assert (got.returncode, got.stderr) == (OK, "")
    golden(name + ".txt", got.stdout)


def test_history_of_one_table(clusterd, run):   # noqa: F811
    assert cluster(run, "history", "--table", "rgm_rg_web").returncode == OK
    assert clusterd.calls[-1] == ("History", {"table": "rgm_rg_web", "after": 0, "limit": 20})


def test_long_command_line_is_cut(root, run):    # noqa: F811
    long = commit(5, 0, "rgm_rg_x", "root@alpha", "scrgadm " + "é" * 300, {})
    with ClusterdDouble(root, {"History": {"entries": [long], "last_commit": 5}}):
        assert cluster(run, "history").stdout.splitlines()[1] == "        scrgadm " + "é" * 146 + "..."
        assert "é" * 300 in cluster(run, "history", "--json").stdout.encode().decode()


@pytest.mark.parametrize("args, code, text", [
    (["history", "-n", "0"], USAGE, "-n takes a number"),
    (["diff"], USAGE, "COMMIT is missing"),
    (["diff", "x"], USAGE, '"x" is not the number of a configuration change'),
    (["diff", "1", "2", "3"], USAGE, '"3" is not expected here'),
    (["diff", "5"], REFUSED, "commit 7 of table rgm_rg_gone is not in the history any more"),
    (["diff", "12", "99"], REFUSED, "there is no commit 99; the newest is 12"),
    (["undo", "99"], REFUSED, "there is no such commit in the history"),
    (["undo", "11"], REFUSED, "rg.prop.Failback of table rgm_rg_web was changed since by commit 12 of root@beta at 2026-11-21 "
     '21:38:11 with "scrgadm -c -g web -y Failback=TRUE"; undo that one first'),
    (["undo", "10"], REFUSED, "the whole of table rgm_rg_web was changed since by commit 12"),
    (["apply"], USAGE, "FILE is missing"),
    (["apply", "none"], REFUSED, "cannot open none"),
    (["history", "--message", "x"], USAGE, "--message does not go with"),
])
def test_refused(args, code, text, clusterd, run):      # noqa: F811
    got = cluster(run, *args)
    assert (got.returncode, got.stdout) == ({USAGE: 3, REFUSED: 37}[code], "") and text in got.stderr
    assert clusterd.requests == []


# ---- requests ----

def test_undo(clusterd, run):   # noqa: F811
    assert cluster(run, "undo", "12").returncode == OK
    data = {**TABLES["rgm_rg_web"], "rg.prop.Failback": "FALSE"}
    assert clusterd.requests == [{"op": "config_change", "tables": {"rgm_rg_web": data}, "bases": {"rgm_rg_web": 12}, "start": [], "stop": False,
                                  "check": False, "message": 'undoes commit 12, "scrgadm -c -g web -y Failback=TRUE"'}]


def test_undo_of_a_new_and_of_a_removed_table(clusterd, run):   # noqa: F811
    assert cluster(run, "undo", "9", "--message", "not wanted").returncode == OK
    assert cluster(run, "undo", "8").returncode == OK
    assert [(r["tables"], r["bases"], r["message"]) for r in clusterd.changes] == [
        ({"rgm_rt_ACME.db": None}, {"rgm_rt_ACME.db": 9}, "not wanted"),
        ({"rgm_rg_gone": {"rg.managed": "FALSE"}}, {"rgm_rg_gone": 0}, 'undoes commit 8, "scrgadm -r -g gone"')]


def export(run):        # noqa: F811
    return cluster(run, "export", "--text").stdout


def apply(run, root, text, *args):      # noqa: F811
    (root / "conf").write_text(text)
    return cluster(run, "apply", *args, "conf")


def test_applying_an_export_changes_nothing(root, clusterd, run):        # noqa: F811
    got = apply(run, root, export(run))
    assert (got.returncode, got.stdout) == (OK, "Nothing to change: the cluster is as the file says.\n")
    assert clusterd.requests == []


def test_apply_is_one_request(root, clusterd, run):        # noqa: F811
    text = export(run) + "\n[rgm_rg_new] new\nrg.managed = FALSE\n\n[rgm_rt_N] new\nrtr |\n| a\n|\n"
    got = apply(run, root, text.replace("Failback = TRUE", "Failback = FALSE"), "--message", "why")
    assert (got.returncode, got.stderr) == (OK, "")
    (sent,) = clusterd.requests
    assert (sent["bases"], sent["check"], sent["message"]) == ({"rgm_rt_N": 0, "rgm_rg_web": 12, "rgm_rg_new": 0}, False, "why")
    assert sent["tables"]["rgm_rt_N"] == {"rtr": "a\n"}
    assert got.stdout == ('table rgm_rt_N\n  rtr: (not set) -> "a\\n"\ntable rgm_rg_web\n'
                          '  rg.prop.Failback: "TRUE" -> "FALSE"\ntable rgm_rg_new\n  rg.managed: (not set) -> "FALSE"\n')


def test_apply_dry_run_and_prune(root, clusterd, run):  # noqa: F811
    text = export(run)
    got = apply(run, root, text[:text.index("[rgm_rg_web]")], "--prune", "--dry-run")
    assert (got.returncode, got.stdout) == (OK, "table rgm_rg_web is removed\ntable rgm_rt_ACME.db is removed\n")
    assert [(r["check"], r["tables"]) for r in clusterd.requests] == [(True, {"rgm_rg_web": None, "rgm_rt_ACME.db": None})]


def test_apply_after_the_table_was_changed(root, clusterd, run):        # noqa: F811
    text = export(run).replace("[rgm_rg_web] generation 12", "[rgm_rg_web] generation 11")
    assert apply(run, root, text).returncode == OK, "it says the same, so nothing is overwritten"
    got = apply(run, root, text.replace("Failback = TRUE", "Failback = FALSE"))
    assert got.returncode == 9 and clusterd.requests == []
    assert ('table rgm_rg_web was changed by root@beta at 2026-11-21 21:38:11 with "scrgadm -c -g web -y Failback=TRUE" since '
            "this file was exported (generation 11, now 12)") in got.stderr


@pytest.mark.parametrize("more, says", [({}, "Nothing was changed."), ({"outcome": "undone"}, "The earlier steps were undone.")])
def test_one_bad_table_stops_all(more, says, root, run):    # noqa: F811
    refusal = Error("Refused", code=15, message="no", results=[{"table": "rgm_rg_web", "code": 15, "message": "no"}], **more)
    with ClusterdDouble(root, {**ANSWERS, "Request": refusal}):
        text = export(run).replace("Failback = TRUE", "Failback = FALSE") + "\n[rgm_rg_new] new\n"
        got = apply(run, root, text)
    assert got.returncode == 15 and got.stderr.endswith(f"apply table rgm_rg_web - no.\n{says}\n")


@pytest.mark.parametrize("text, says", [
    ("", "the file has no table"),
    ("key = value\n", "line 1: this line is before the first section"),
    ("[rgm_rg_a]\n", "line 1: a section begins with"),
    ("[rgm_rg_a] generation x\n", "line 1: the generation is not a number"),
    ("[rgm_rg_a] generation 0\n", "line 1: the generation is not a number"),
    ("[rgm_rg_a] old\n", 'line 1: the name of the table is followed by "generation NUMBER" or "new"'),
    ("[rgm_rg_a] new\n[rgm_rg_a] new\n", "line 2: the table has two sections"),
    ("[rgm_rg_a] new\n\n# x\nrg.managed\n", "line 4: this is neither"),
    ("[rgm_rg_a] new\nrg.managed: TRUE\n", "line 2: this is neither"),
    ("[rgm_rg_a] new\nrg.managed = TRUE\nrg.managed = TRUE\n", "line 3: the key appears twice"),
    ("[rgm_rg_a] new\nrg.prop.x = \\q\n", "line 2: the value has a broken escape"),
    ("[rgm_rg_a] new\nrg.prop.x |\nrg.managed = TRUE\n", 'line 3: a line that begins with "|" was expected'),
    ("[rgm_rg_a] new\nrg.prop.x |\n|y\n", 'line 3: "|" must be followed by a blank'),
    ("[rgm_rg_a] new\nrg.manage = TRUE\n", "line 1: table rgm_rg_a has no key \"rg.manage\"; the nearest is rg.managed"),
    ("[nonsense] new\n", "there is no table \"nonsense\""),
])
def test_wrong_text(text, says, root, clusterd, run):   # noqa: F811
    got = apply(run, root, text)
    assert got.returncode == 37 and says in got.stderr, got.stderr
    assert clusterd.requests == []


def test_values_are_the_same_after_export_and_apply(root, run):    # noqa: F811
    values = ["", " ", "a ", " a", "a = b", "\\", "\\n", "\n", "a\n", "\na", "a\n\nb\n", "\t", "\r\n", "| x", "é", "# no comment",
              "[x] new", " \n \n"]
    table = {f"rg.prop.p{i}": v for i, v in enumerate(values)}
    with ClusterdDouble(root, {**ANSWERS, "ListTables": {"tables": [{"table": "rgm_rg_v", "generation": 5}]},
                               "GetTable": {"table": "rgm_rg_v", "generation": 5, "data": table}}):
        text = cluster(run, "export", "--text", "file")
        assert (text.returncode, text.stdout) == (OK, "")
        got = cluster(run, "apply", "file")
        assert (got.returncode, got.stderr, got.stdout) == (OK, "", "Nothing to change: the cluster is as the file says.\n")


def test_secrets_are_not_exported_and_apply_keeps_them(root, run):  # noqa: F811
    table = {"cluster.nodes.1.name": "alpha", "cluster.properties.nas_password": "hush", **NEWEST_LEVEL["data"]}
    with ClusterdDouble(root, {**ANSWERS, "ListTables": {"tables": [{"table": "infrastructure", "generation": 5}]},
                               "GetTable": {"table": "infrastructure", "generation": 5, "data": table}}) as clusterd:   # noqa: F811
        text = export(run)
        assert "hush" not in text and "alpha" in text
        assert "Nothing to change" in apply(run, root, text).stdout
        assert apply(run, root, text + "cluster.state = enabled\n").returncode == OK
    assert clusterd.requests[0]["tables"]["infrastructure"]["cluster.properties.nas_password"] == "hush"


def test_apply_from_standard_input(root, clusterd):     # noqa: F811
    import os
    import subprocess
    from test_commands import PARHELION
    got = subprocess.run([PARHELION, "cluster", "apply", "-"], input="[rgm_rg_q] new\n", capture_output=True, text=True,
                         timeout=20, env={**os.environ, "PARHELION_ROOT": str(root)})
    assert got.returncode == OK and list(clusterd.requests[-1]["tables"]) == ["rgm_rg_q"]


def test_show_schema(run):      # noqa: F811
    golden("cluster-show-schema.txt", cluster(run, "show-schema").stdout)
    rows = json.loads(cluster(run, "show-schema", "--json").stdout)
    assert {"table": "rgm_rg_*", "key": "rg.managed", "values": "TRUE|FALSE", "meaning": "the group is managed"} in rows

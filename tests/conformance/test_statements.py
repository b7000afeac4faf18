"""The rows of make conformance name tests that exist, and a row holds only if these have passed."""
import pytest
import statements
from harness.jobs import Job
from harness.ledger import Attempt, Ledger

FILES = sorted(statements.HERE.glob("statements/*.txt"))
ROWS = """# Title
== One
both pass | t/a.py::test_one t/a.py::test_rows[x y]
one of its rows fails | t/a.py::test_rows
skipped | t/a.py::test_skipped
never ran | t/a.py::test_one unit:core:test_other
no such hardware | impossible: why
later | missing: what
elsewhere | not run: why
on purpose | differs: why
"""
JUNIT = """<testsuite><testcase classname="t.a" name="test_one"/>
<testcase classname="t.a" name="test_rows[z]"><failure/></testcase>
<testcase classname="t.a" name="test_rows[x y]"/>
<testcase classname="t.a" name="test_skipped"><skipped/></testcase></testsuite>"""


def test_only_a_test_that_has_passed_counts(tmp_path):
    (tmp_path / "rows.txt").write_text(ROWS)
    rows, passed = statements.read_rows(tmp_path / "rows.txt"), statements.passed_in_report(JUNIT)
    assert [statements.verdict(row, passed) for row in rows] == [
        "checked", "FAILED", "FAILED", "FAILED", "impossible", "missing", "not run", "differs"]
    last = statements.report(rows, passed).splitlines()[-1]
    assert last == "1 checked, 1 differs, 1 missing, 1 not run, 1 impossible, 3 failed"


def test_the_results_of_other_suites_count(tmp_path):
    results = Ledger(tmp_path, "tree")
    results.built = dict.fromkeys(Job("vm").needs, "tree")
    for job, failed in (Job("vm", "green.py"), []), (Job("vm", "red.py"), ["test_one"]):
        results.add(job, Attempt(1, failed, [], str(results.new_log(job))))
    rows = [statements.Row("", "", "", [f"suite:vm:{name}.py"]) for name in ("green", "red", "other")]
    passed = statements.take_from_suites(rows, results)
    assert [statements.verdict(row, passed) for row in rows] == ["checked", "FAILED", "not run"]


@pytest.mark.parametrize("file", FILES, ids=[file.stem for file in FILES])
def test_the_named_tests_exist(file):
    units = "".join(path.read_text() for path in (statements.SOURCE / "tests/unit").rglob("*.c"))
    scenarios = {path.stem for path in (statements.SOURCE / "tests/scenarios").rglob("*.scenario")}

    def exists(test):
        if "::" in test:
            return statements.place_of(test)[1] >= 0
        name = test.rpartition(":")[2]
        if statements.is_of_suite(test):
            return (statements.SOURCE / name).is_file()
        return name in scenarios if test.startswith("scenario:") else f" {name}(void" in units

    assert [test for row in statements.read_rows(file) for test in row.tests if not exists(test)] == []

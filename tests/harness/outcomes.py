"""Reads the results of pytest and meson, and formats the summary of a run."""
import dataclasses
import json
import re
import xml.etree.ElementTree

# The last line of our own runners, and that of pytest.
COUNTS = re.compile(r"(\d+ [a-z]+, )*\d+ (passed|failed|skipped|errors?)(, \d+ [a-z]+)*( in [\d.]+s.*)?")


@dataclasses.dataclass
class Outcomes:
    passed: list = dataclasses.field(default_factory=list)
    failed: list = dataclasses.field(default_factory=list)
    skipped: list = dataclasses.field(default_factory=list)     # "name: reason"

    def __add__(self, other):
        return Outcomes(self.passed + other.passed, self.failed + other.failed, self.skipped + other.skipped)

    def closing_lines(self):
        return "\n".join([*(f"SKIPPED {test}" for test in self.skipped),
                          *(f"FAILED {test}" for test in self.failed),
                          last_line(len(self.passed), len(self.failed), len(self.skipped))])


def last_line(passed, failed, skipped):
    return f"{passed} passed, {failed} failed" + (f", {skipped} skipped" if skipped else "")


def read_counts(lines):
    """(passed, failed, skipped) of the last line that has counts."""
    last = next((line for line in reversed(lines) if COUNTS.fullmatch(line.strip())), "")
    found = {word: int(n) for n, word in re.findall(r"(\d+) (passed|failed|skipped|error)", last)}
    return found.get("passed", 0), found.get("failed", 0) + found.get("error", 0), found.get("skipped", 0)


def node_id(case):
    """The name that pytest takes: tests.cluster.test_a.TestB is tests/cluster/test_a.py::TestB."""
    module, classes = re.fullmatch(r"(.*?)((?:\.[A-Z]\w*)*)", case.get("classname", "")).groups()
    place = f"{module.replace('.', '/')}.py{classes.replace('.', '::')}::" if module else ""
    return place + case.get("name")


def of_pytest(junit):
    """A test whose teardown fails, too, is in the report twice.  An interrupted one has no name."""
    found = Outcomes()
    for case in xml.etree.ElementTree.parse(junit).iterfind(".//testcase[@name]"):
        name, skip = node_id(case), case.find("skipped")
        if case.find("failure") is not None or case.find("error") is not None:
            if name not in found.failed:
                found.failed.append(name)
        elif skip is not None:
            found.skipped.append(f"{name}: {skip.get('message')}")
        else:
            found.passed.append(name)
    return found


def of_meson(log):
    """A program counts as one test.  Functions that cmocka has skipped in it are named, too."""
    found = Outcomes()
    with open(log) as lines:
        for test in map(json.loads, lines):
            name, said = test["name"], test.get("stdout", "") + test.get("stderr", "")
            if test["result"] == "SKIP":
                found.skipped.append(f"{name}: {(said.splitlines() or ['it gives no reason'])[-1]}")
            else:
                (found.passed if test["result"] in ("OK", "EXPECTEDFAIL") else found.failed).append(name)
            functions = sorted(set(re.findall(r"^\[  SKIPPED \] (\w+)$", said, re.M)))
            found.skipped += [f"{name}: its function {function}" for function in functions]
    return found

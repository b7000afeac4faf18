"""The long suites, divided into jobs.  A job is a file of tests, its marked cases, a suite that cannot be
divided, or a build."""
import functools
import re
import subprocess
from typing import NamedTuple

from harness.places import SOURCE

MAKE = ["make", "--no-print-directory"]
# The kinds of jobs, in the order in which they start; see admission.py.  Two of them are marks of pytest.
BACKGROUND, TIMERS, ORDINARY, ALONE = KINDS = "background", "timers", "ordinary", "alone"
MARKS = {ORDINARY: "not timers and not alone", TIMERS: "timers and not alone", ALONE: "alone"}


class Suite(NamedTuple):
    target: str
    needs: tuple = ()       # targets that are made once, before its first job
    variable: str = ""      # gives the target one of the words that "make jobs-of-SUITE" prints
    kind: str = ORDINARY
    also: tuple = ()        # patterns of files that it depends on without opening them
    reads_comments: bool = False


LABS = "stage", "check-packages", "long-packages"
MESON_FILES = "tests/**/meson.build", "bench/meson.build"       # they have the arguments of the tests
BUILD_SUITE = "build"
SUITES = {
    "source": Suite("check-source", ("build",), kind=BACKGROUND, reads_comments=True),
    "unit": Suite("check-programs", ("build",), kind=BACKGROUND, also=MESON_FILES),
    "asan": Suite("asan-check", ("asan",), kind=BACKGROUND, also=MESON_FILES),
    "sim": Suite("sim-release", ("build",), kind=BACKGROUND),
    "sim-core": Suite("sim", ("build",), kind=BACKGROUND),
    "long": Suite("check-long", (*LABS, "servers"), "TESTS"),
    "upgrade": Suite("check-upgrade", (*LABS, "releases"), "TESTS"),
    "web": Suite("check-web", ("stage", "web-packages", "axe-core"), "TESTS"),
    "deb": Suite("deb-check", ("deb-packages", "deb"), kind=TIMERS),
    "rpm": Suite("rpm-check", ("stage", "rpm-packages", "rpm")),
    "live": Suite("live", ("deb-packages", "live-packages", "deb", "deb-of-release"), "STORIES", TIMERS),
    "vm": Suite("vm", ("stage", "vm-packages"), "TESTS", ALONE),
    "agents": Suite("check-agents", ("deb-packages", "long-packages", "servers", "stage-trixie"), "TESTS"),
}
OF_A_RELEASE = [suite for suite in SUITES if suite != "sim-core"]
# These builds are jobs.  The other targets are made before any job runs, because labs see what they change.
# The packages come first: the jobs that need them leave a processor for the other builds.
VARIANTS = "deb", "deb-of-release", "releases", "stage-trixie", "rpm", "asan"


class Job(NamedTuple):
    suite: str
    item: str = ""
    mark: str = ""      # only the cases with this mark; empty: those without one

    @property
    def name(self):
        return " ".join(filter(None, self))

    @property
    def slug(self):
        return re.sub(r"\W+", "-", self.name)

    @property
    def definition(self):
        return Suite(self.item, kind=BACKGROUND) if self.suite == BUILD_SUITE else SUITES[self.suite]

    @property
    def kind(self):
        return self.mark or self.definition.kind

    @property
    def needs(self):
        return self.definition.needs

    def command(self, junit):
        suite = self.definition
        words = [*MAKE, *(f"--old-file={target}" for target in suite.needs), suite.target]
        if suite.variable == "TESTS":
            return [*words, f"TESTS={self.item} -m '{MARKS[self.mark or ORDINARY]}' --junitxml={junit}"]
        return [*words, f"{suite.variable}={self.item}"] if suite.variable else words


def output_of(command):
    return subprocess.run(command, cwd=SOURCE, check=True, stdout=subprocess.PIPE, text=True).stdout


def marks_of(item):
    """One for each job of a file.  If the whole file has a mark, no case is left for the job without one."""
    text = (SOURCE / item).read_text() if item.endswith(".py") else ""
    marks = [mark for mark in (TIMERS, ALONE) if re.search(rf"\bpytest\.mark\.{mark}\b", text)]
    return marks if re.search(r"^pytestmark = .*mark\.(timers|alone)\b", text, re.M) else ["", *marks]


def jobs_of(suite):
    if not SUITES[suite].variable:
        return [Job(suite)]
    return [Job(suite, item, mark) for item in sorted(output_of([*MAKE, f"jobs-of-{suite}"]).split())
            for mark in marks_of(item)]


@functools.cache
def recipe(suite):
    return output_of([*Job(suite, "ITEM").command("REPORT"), "--dry-run"]).replace(str(SOURCE), "")

"""tests/long_suites.py in a small clone, with make and pytest."""
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile

import pytest

from harness.places import BUILD, SOURCE

MAKEFILE = f"""
jobs-of-%: ; @echo $(wildcard tests/test_*.py)
%-packages: ;
releases: ; @test ! -e ../broken && mkdir -p build-asan
stage: $(patsubst %.c,build/src/%,$(wildcard p.c)) ;
build/src/%: %.c ; @mkdir -p $(@D); cc -g -O2 -I{SOURCE}/src -o $@ $<
check-upgrade: stage ; @{sys.executable} -B -m pytest -q -p no:cacheprovider $(TESTS)
"""
TEST = """import os, pytest, time
@pytest.fixture
def lab():
    yield
    open("../ran", "a").write(__name__[5:])
def test_it(lab):
    %s
"""
PROGRAM = '#include "base/macros.h"\nint main(int count, char **words) { assert(count < %d); }\n'
pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="the long suites need root")


class Clone:
    def __init__(self, folder):
        self.outside, self.top = folder, folder / "clone"
        shutil.copytree(SOURCE / "tests/harness", self.top / "tests/harness")
        shutil.copy(SOURCE / "tests/long_suites.py", self.top / "tests")
        (self.top / "Makefile").write_text(MAKEFILE)
        (self.top / "tests/parts.txt").write_text("a.c: upgrade/a\n")
        (self.top / "tests/costs.txt").write_text("".join(      # so that they run one after the other
            f"9999 1 upgrade tests/test_{name}.py\n" for name in "abc"))
        (self.top / ".gitignore").write_text("/build\n")
        self.git("init")
        self.git("add", ".")

    def git(self, *words):
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@localhost", *words],
                       cwd=self.top, check=True, capture_output=True)

    def write(self, **tests):
        for name, body in tests.items():
            (self.top / f"tests/test_{name}.py").write_text(TEST % body)

    def put(self, name, text):
        (self.top / name).write_text(text)

    def start(self, *options):
        (self.outside / "ran").write_text("")
        env = {"PATH": os.environ["PATH"], "PARHELION_CACHE": str(self.outside),
               "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
        return subprocess.Popen([sys.executable, "-B", "tests/long_suites.py", *options, "upgrade"], env=env,
                                cwd=self.top, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def finish(self, process):
        """The exit code, the tests that ran, and the files: green, unsteady, red, skipped, not run."""
        self.said = process.communicate()[0]
        print(self.said)
        row = "".join(self.said.rpartition("\nupgrade ")[2].split()[:5])
        return process.returncode, "".join(sorted((self.outside / "ran").read_text())), row

    def run(self, *options):
        return self.finish(self.start(*options))


@pytest.fixture
def clone(tmp_path):
    return Clone(tmp_path)


def test_a_result_holds_for_its_tree(clone):
    clone.write(a="pass")
    assert clone.run("--minutes=0") == (1, "", "00001") and "NOT RUN upgrade tests/test_a.py" in clone.said
    assert "Some jobs have not run" in clone.said
    assert clone.run("--minutes=1h")[0] == 1 and "a number of minutes" in clone.said
    assert clone.run() == (0, "a", "10000")
    (clone.top / "a.c").touch()
    assert clone.run("--minutes=0") == (1, "", "00001")
    (clone.top / "a.c").unlink()
    clone.git("add", ".")
    clone.git("commit", "-m", "the same files")
    assert clone.run() == (0, "", "10000") and clone.said.endswith("\n1 passed, 0 failed\n")


def test_only_the_jobs_run_again_that_use_what_has_changed(clone):
    clone.write(a='assert not os.system("cat README.md")', b='assert not os.system("build/src/p")',
                c="import helper")
    for comment, value, ran in ("", 2, "abc"), ("\n\n", 2, "a"), ("\n\n", 3, "bc"):
        clone.put("README.md", comment)
        clone.put("p.c", f"/* {comment} */\n" + PROGRAM % value)
        clone.put("tests/helper.py", f"# {len(comment)}{comment}\nVALUE = {value}\n")
        clone.put("Makefile", f"{MAKEFILE}other: ; echo {value}\n")
        assert clone.run() == (0, ran, "30000")


@pytest.mark.long
def test_a_new_file_in_a_listed_folder_and_a_new_recipe_count(clone):
    clone.write(a='os.listdir("pages")', b="pass")
    (clone.top / "pages").mkdir()
    clone.put("pages/one", "")
    assert clone.run() == (0, "ab", "20000")
    clone.put("pages/two", "")
    clone.write(c="pass")
    assert clone.run() == (0, "ac", "30000")
    clone.put("Makefile", MAKEFILE.replace(" -q ", " -q -x "))
    assert clone.run() == (0, "abc", "30000")


@pytest.mark.long
def test_the_list_of_a_build_does_not_count(clone):
    clone.write(a='os.listdir("build"), os.listdir("build-asan")')
    assert clone.run() == (0, "a", "10000")
    (clone.top / "build/failures").mkdir()
    assert clone.run() == (0, "", "10000")


@pytest.mark.long
def test_marked_cases_are_a_job_of_their_own(clone):
    clone.write(a="pass\n@pytest.mark." "alone\ndef test_marked():\n    assert False")
    assert clone.run() == (1, "a", "10100") and "RED upgrade tests/test_a.py alone: test_marked" in clone.said


@pytest.mark.long
def test_what_a_lab_reads_and_computes_counts_for_its_job():
    with tempfile.TemporaryDirectory(dir="/var/tmp") as folder:       # the machines do not see /tmp
        clone = Clone(pathlib.Path(folder))
        lab = f"{BUILD}/tools/lab/clusterlab --lab inputs-{os.getpid()}"
        clone.put("script", "ulimit -t 5; while :; do :; done")
        clone.write(a=f'os.system("{lab} up -n 1; {lab} exec node1 sh {clone.top}/script; {lab} down")')
        assert clone.run() == (0, "a", "10000")
        assert int(re.search(r"(\d+) s cpu  upgrade", clone.said)[1]) >= 5
        clone.put("script", "")
        assert clone.run() == (0, "a", "10000")


def test_a_test_that_fails_and_then_passes_is_unsteady(clone):
    clone.write(a='assert os.path.exists("../luck"), "the cause"', b="pass")
    assert clone.run() == (1, "ab", "10100") and "the cause" in clone.said
    (clone.outside / "luck").touch()
    assert clone.run() == (1, "a", "11000")
    assert "UNSTEADY upgrade tests/test_a.py: test_it;" in clone.said
    assert clone.said.endswith("\n1 passed, 1 failed\n")


@pytest.mark.long
def test_skips_and_a_dead_pytest_are_not_green(clone):
    clone.write(a='pytest.skip("no disk")', b="os._exit(3)")
    assert clone.run() == (1, "a", "00110") and "tests/test_a.py::test_it: no disk" in clone.said


@pytest.mark.long
def test_an_interrupted_file_cleans_up_and_runs_next_time(clone):
    os.mkfifo(clone.outside / "hang")
    clone.write(a="pass", b='os.path.exists("../hang") and open("../hang").read()')
    first = clone.start()
    with open(clone.outside / "hang", "w"):
        assert clone.run()[0] == 1 and "running on this host already" in clone.said
        first.send_signal(signal.SIGTERM)
        assert clone.finish(first) == (1, "b", "10001")
    (clone.outside / "hang").unlink()
    assert clone.run() == (0, "b", "20000")


@pytest.mark.long
def test_a_file_that_is_longer_than_the_budget_holds_up_no_other(clone):
    clone.write(a="time.sleep(600)", b="pass")
    assert clone.run("--minutes=0.25") == (1, "a", "00002") and "The time is up." in clone.said
    assert clone.run("--minutes=0.25") == (1, "b", "10001")
    assert "test_a.py (needs 1 min after the build)" in clone.said


@pytest.mark.long
def test_a_broken_build_or_an_edit_during_the_run_leaves_no_result(clone):
    clone.write(a='open("a.c", "w").write("new")')
    clone.put("a.c", "old")
    (clone.outside / "broken").touch()
    assert clone.run() == (1, "", "00001") and "preparation has failed" in clone.said
    (clone.outside / "broken").unlink()
    assert clone.run() == (1, "a", "00001") and "a.c has changed during the run" in clone.said


@pytest.mark.long
def test_only_the_touched_parts_run(clone):
    clone.write(a="pass", b="pass")
    clone.git("add", ".")
    clone.git("commit", "-m", "before")
    (clone.top / "a.c").touch()
    assert clone.run("--since=HEAD") == (0, "a", "10000")
    assert clone.run("--since=nothing")[0] == 1 and "git finds no commit 'nothing'" in clone.said

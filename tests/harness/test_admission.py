"""Which jobs of the long suites run at once, on two processors."""
import pytest

from harness import admission, jobs
from harness.costs import Cost
from harness.jobs import Job

JOBS = {"light": Job("long", "light"), "heavy": Job("upgrade", "heavy"), "new": Job("web", "new"),
        "timers": Job("long", "light", "timers"), "new-timers": Job("live", "new"),
        "alone": Job("long", "light", "alone"), "sim": Job("sim")}
COSTS = {"long light": Cost(1, 100), "upgrade heavy": Cost(150, 100), "long light timers": Cost(40, 100)}


@pytest.mark.parametrize("running, admitted", [
    ("", "light heavy new timers new-timers alone sim"),
    ("sim", "light heavy new timers new-timers sim"),
    ("sim sim light", "light heavy new"),
    ("heavy", "light new sim"),
    ("heavy light", "light sim"),
    ("light " * 8, "sim"),
    ("timers", "timers sim"),
    ("timers timers", "sim"),
    ("alone", ""),
])
def test_by_cost_and_kind(running, admitted):
    others = [JOBS[name] for name in running.split()]
    assert [name for name, job in JOBS.items()
            if admission.admits(job, others, COSTS, 2, True)] == admitted.split()


def test_a_busy_host_gets_one_job_for_each_processor():
    light = JOBS["light"]
    assert [admission.admits(light, [light] * n, COSTS, 2, False) for n in range(3)] == [True, True, False]


@pytest.mark.parametrize("file, marks", [("net", [""]), ("chaos", ["", "timers"]), ("stalls", ["timers"]),
                                         ("ocf_agents", ["", "alone"])])
def test_the_jobs_of_a_file(file, marks):
    assert jobs.marks_of(f"tests/cluster/test_{file}.py") == marks

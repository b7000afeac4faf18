"""cluster job: each run starts once, whatever the nodes and their clocks do."""
import json
import time

import pytest
from backup_story import undo_a_dropped_table
from backup_lab import shared_directory
from database_lab import Database, until
from job_tools import NOTE, Jobs

pytestmark = pytest.mark.long

HELD = f"{NOTE}; while test -e /shared/hold; do sleep 0.1; done"
SERVICE = "cluster service add app --run 'sleep 1000' -n node2,node3"


@pytest.fixture(scope="module")
def made(make_cluster):
    return Jobs(make_cluster(nodes=3))


@pytest.fixture
def jobs(made):
    made.cluster.mend()
    made.do("touch /shared/hold")
    yield made
    print(made.do("cluster job list; cluster job log report || :"))  # pytest shows it after a failure
    made.do("cluster job remove report || :; cluster service remove app || :")


def refused(jobs, script):
    before = jobs.do("cluster export --text")
    done = jobs.cluster.cmd("node1", "sh", "-c", script)
    assert done.returncode != 0 and jobs.do("cluster export --text") == before
    return done.stderr


def test_a_run_by_the_real_clock_has_its_user_and_variables(jobs):
    for node in jobs.cluster.nodes():
        jobs.lab.sh(node, "umask 077; echo 'WORD=\"a b\"' >/etc/report.env")
    jobs.do("rm -f /shared/offset; cluster job add report --schedule '* * * * *' -n node2 --user nobody "
            "--dir /tmp --env-file /etc/report.env --run 'echo $(id -un) $PWD $WORD 100% >/dev/stdout'")
    until(lambda: (jobs.listed()["last"] or {}).get("ended"), lambda: str(jobs.listed()), 75)
    last = jobs.listed()["last"]
    assert last["due"] % 60000 == 0 and 0 <= last["began"] - last["due"] < 5000
    assert "node2 nobody /tmp a b 100%\n" in jobs.do("cluster job log report")


def test_a_power_cut_repeats_no_run_and_missed_runs_are_caught_up_once(jobs):
    jobs.add("-n node2,node3")
    jobs.set_day(1)
    jobs.wait(2, outcome="ok")
    jobs.lab.crash("node2")
    jobs.wait(2, node="node3")
    jobs.do("clrg offline report-rg")
    assert "offline" in jobs.do("cluster job list") and jobs.listed()["next"] is None
    jobs.set_day(5)
    jobs.do("clrg online report-rg")
    jobs.wait(6, outcome="ok")
    assert jobs.runs() == ["1 node2", "5 node3"]


def test_jobs_that_are_due_together_keep_their_records(jobs):
    names = [f"job{n}" for n in range(9)]
    jobs.add()
    for n, name in enumerate(names):
        jobs.do(f"cluster job add {name} --schedule @daily --run 'echo {name} >>/shared/runs' "
                f"-n node{n % 3 + 1}")
    until(lambda: jobs.do("cluster status --short").count("Next run") == 10, lambda: "no plans")
    jobs.do("clrg offline +")
    jobs.set_day(1)
    jobs.do("clrg online +")
    until(lambda: jobs.do("cluster job list").count(" ok ") == 10, lambda: jobs.do("cluster job list"))
    assert sorted(jobs.runs())[1:] == names
    jobs.do("clrg delete -F " + " ".join(f"{name}-rg" for name in names))


def test_a_run_on_request_leaves_the_schedule_alone(jobs):
    jobs.add("-n node2")
    assert "The run on node2 has succeeded" in jobs.do("cluster job run report")
    jobs.do("cluster job set report --run 'exit 3' --schedule '0 4 * * *'")
    assert "has not succeeded (exit status 3)" in refused(jobs, "cluster job run report")
    jobs.do(f"cluster job set report --run '{NOTE}'")
    jobs.set_day(1)
    jobs.wait_runs("0 node2", "1 node2")
    assert "what is to change" in refused(jobs, "cluster job set report")
    jobs.do("clrg offline report-rg")
    assert "it is offline" in refused(jobs, "cluster job run report")


def test_the_time_limit_ends_a_run_with_its_children(jobs):
    jobs.add("-n node2 --time-limit 1s", run="setsid sleep 4711 & sleep 4711")
    assert "stopped at its time limit of 1 s" in refused(jobs, "cluster job run report")
    assert jobs.cluster.cmd("node2", "pgrep", "-f", "^sleep 4711").returncode == 1
    assert "The last run of job report has not succeeded" in jobs.do("cluster status --short")
    assert "needs a time such as" in refused(jobs, "cluster job set report --time-limit 1w")


def test_a_run_that_holds_up_the_next_one_is_a_problem(jobs):
    def says_so():
        return "A run of job report does not end" in jobs.do("cluster status --short")

    jobs.add("-n node2", run=HELD)
    jobs.set_day(1)
    jobs.wait_runs("1 node2")
    assert not says_so() and "a run is under way" in refused(jobs, "cluster job run report")
    jobs.set_day(2)
    until(says_so, lambda: jobs.do("cluster status --short"))
    jobs.do("rm /shared/hold")
    jobs.wait(3, outcome="ok")
    assert not says_so()


def test_the_check_finds_another_time_zone(jobs):
    jobs.add()
    jobs.lab.sh("node3", "cd /etc; mv localtime kept; ln -s /usr/share/zoneinfo/Europe/Berlin localtime")
    said = jobs.do("cluster check -n node3 || :")
    jobs.lab.sh("node3", "mv /etc/kept /etc/localtime")
    assert "+0100 in January and +0200 in July" in said


def test_steps_of_the_clock(jobs):
    jobs.add("-n node2")
    for day, next_day in (1, 2), (3000, 3001), (2, 3), (3000, 3001), (0, 3001), (3, 4):
        jobs.set_day(day)
        jobs.do("clrg restart report-rg")
        until(lambda: "Next run" in jobs.do("clrs status report"), lambda: "no plan")
        jobs.wait(next_day, outcome="ok")
    assert jobs.runs() == ["1 node2", "3000 node2", "2 node2", "3 node2"]


def test_an_interrupted_run_is_reported_and_not_repeated(jobs):
    jobs.add("-n node2,node3", HELD)
    jobs.set_day(1)
    jobs.wait_runs("1 node2")
    jobs.lab.crash("node2")
    jobs.wait(2, node="node3", outcome="interrupted")
    until(lambda: "The last run of job report has not succeeded" in jobs.do("cluster status --short || :"),
          lambda: "no problem")
    jobs.do("rm /shared/hold")
    jobs.set_day(2)
    jobs.wait(3, outcome="ok")
    assert jobs.runs() == ["1 node2", "2 node3"] and jobs.listed()["interruptions"] == 1


def test_on_request_it_is_repeated_twice(jobs):
    jobs.add("-n node2,node3 --repeat-interrupted", HELD)
    jobs.set_day(1)
    runs = ["1 node2", "1 node3", "1 node2"]
    for count, node in enumerate(["node3", "node2", "node3"], 1):
        jobs.wait_runs(*runs[:count])
        jobs.do(f"clrg switch -n {node} report-rg")
    jobs.set_day(2)
    jobs.wait_runs(*runs, "2 node3")


def test_runs_do_not_overlap_even_if_the_scheduler_is_killed(jobs):
    jobs.add("-n node2", f"{HELD}; echo end >>/shared/runs")
    jobs.set_day(1)
    jobs.wait_runs("1 node2")
    jobs.set_day(2)
    time.sleep(6)  # a turn of the scheduler
    jobs.lab.sh("node2", "kill -9 $(pgrep -of '[j]ob_scheduler -R report')")
    time.sleep(3)  # pmfd would have restarted it
    jobs.do("rm /shared/hold")
    jobs.wait_runs("1 node2", "end", "2 node2", "end")


def test_a_failed_run_is_a_problem_until_one_succeeds(jobs):
    jobs.add("-n node2", f"test $(cat /shared/day) = 2 || exit 3; {HELD}; sleep 1000 &")
    jobs.set_day(1)
    jobs.wait(2, outcome="failed")
    assert "failed (exit status 3)" in jobs.do("cluster job log report")
    jobs.set_day(2)
    jobs.wait(3, outcome="running")
    assert "cluster job log report" in jobs.do("cluster status --short || :")
    jobs.do("rm /shared/hold")
    jobs.wait(3, outcome="ok")
    until(lambda: "not succeeded" not in jobs.do("cluster status --short || :"), lambda: "still a problem")
    jobs.lab.sh("node2", "! pgrep -fx 'sleep 1000'")


def test_a_new_schedule_counts_from_its_change_and_a_new_job_has_no_past(jobs):
    jobs.add("-n node2")
    jobs.set_day(1)
    jobs.wait(2, outcome="ok")
    planned = jobs.listed()["next"]
    assert "is no hour" in refused(jobs, "clrs set -p 'Schedule=0 25 * * *' report")
    jobs.do("clrs set -p 'Schedule=30 3 * * *' report")
    until(lambda: jobs.listed()["next"] == planned + 3600000, lambda: str(jobs.listed()))
    assert jobs.runs() == ["1 node2"]
    jobs.do("clrg delete -F report-rg")
    jobs.add()
    assert jobs.listed()["last"] is None


def test_it_follows_its_service_and_does_not_hold_it(jobs):
    """The shell ends at SIGTERM.  Its child notes the signal, and goes on."""
    jobs.do(SERVICE)
    jobs.add("--with app", f'{NOTE}; (trap "sleep 1; echo term >>/shared/runs" TERM; '
                           "while test -e /shared/hold; do sleep 0.1; done); :")
    assert jobs.listed()["with"] == "app"
    jobs.set_day(1)
    jobs.wait_runs("1 node2")
    began = time.monotonic()
    jobs.do("clrg switch -n node3 app-rg")
    assert time.monotonic() - began < 10
    jobs.wait(2, node="node3", outcome="interrupted")
    assert jobs.listed()["last"]["how"] == "the job was stopped or moved"
    jobs.do("rm /shared/hold; clrg offline app-rg")
    jobs.set_day(2)
    assert jobs.listed()["node"] is None
    jobs.do("clrg online -n node3 app-rg")
    jobs.wait_runs("1 node2", "term", "2 node3")
    jobs.lab.crash("node3")
    jobs.wait(3, node="node2")


def test_a_job_that_cannot_follow_stays_behind(jobs):
    jobs.do(SERVICE)
    jobs.add("--with app -n node2")
    jobs.do("clrg switch -n node3 app-rg")
    assert jobs.listed()["node"] is None and "! report-rg" in jobs.do("cluster status --short || :")
    jobs.do("clrg switch -n node2 app-rg")
    jobs.wait(1, node="node2")
    jobs.lab.crash("node2")
    jobs.cluster.wait_online("app-rg", on="node3")


def test_a_run_is_refused_while_its_service_is_stopped(jobs):
    jobs.do(SERVICE)
    jobs.add("--with app")
    jobs.do("cluster service stop app")
    assert "it is offline until app runs" in refused(jobs, "cluster job run --deadline 5 report")
    jobs.do("cluster service start app; cluster job run report")
    assert len(jobs.runs()) == 1


def test_maintenance_does_not_wait_for_a_failed_job(jobs):
    jobs.do(SERVICE)
    jobs.add("--with app", "exit 1")
    jobs.set_day(1)
    jobs.wait(2, outcome="failed")
    jobs.do("cluster service restart app; cluster service set app --run 'sleep 2000'; clrg restart app-rg")
    jobs.do("clrs disable app")
    assert jobs.listed()["node"] is None
    jobs.do("clrs enable app; cluster service move app; cluster roll --deadline 60 -- true")
    jobs.wait(2, node=jobs.cluster.wait_online("app-rg"))
    assert "first run: cluster job remove report" in refused(jobs, "cluster service remove app")


@pytest.mark.parametrize("removal", ["cluster job remove report", "clrg delete -F report-rg"])
def test_a_new_job_has_not_the_runs_of_an_earlier_one(jobs, removal):
    jobs.add("-n node2")
    jobs.do(f"cluster job run report; {removal}")
    jobs.add("-n node2")
    assert jobs.listed()["last"] is None


def test_each_change_of_a_job_is_one_request(jobs):
    add = "add report --schedule @yearly --run true"
    for line in (add, "set report --time-limit 1m --run :", "run report", "remove report", add):
        jobs.do(f"strace -fo /tmp/trace -s 999 -e trace=%network,write,writev cluster job {line}")
        assert jobs.do("grep -c Cluster.Request /tmp/trace") == "1\n", line


def test_the_removal_stops_a_run(jobs):
    jobs.add("-n node2", HELD)
    jobs.set_day(1)
    jobs.wait_runs("1 node2")
    jobs.do("cluster job remove report --deadline 5")
    jobs.lab.sh("node2", "! pgrep -f '[/]shared/hold'")
    assert json.loads(jobs.do("cluster job list --json")) == []


def test_a_run_parks_with_its_node(jobs):
    jobs.do("cluster set -p heartbeat_timeout=20000")
    jobs.add("-n node2,node3", "while sleep 0.05; do hostname >>/shared/runs; done")
    jobs.set_day(1)
    jobs.wait(2, outcome="running")
    boot = jobs.lab.pid("node2")
    jobs.lab.partition("2|1,3")
    jobs.wait(2, node="node3", outcome="interrupted")
    written = jobs.runs()
    jobs.lab.partition("")
    jobs.cluster.wait_members()
    assert jobs.runs() == written and jobs.lab.pid("node2") == boot


def test_it_follows_the_primary_of_a_database(jobs):
    db = Database(jobs.cluster)
    db.create(*shared_directory(db, "backups"))
    ask = "psql -h /var/run/postgresql -Atc \"select pg_is_in_recovery()\" >>/shared/runs"
    jobs.add("--with db --user postgres", ask)
    jobs.do("chmod a+w /shared/runs")
    assert jobs.listed()["with"] == "db"
    db.command("switch", "-n", "node3")
    jobs.wait(1, node="node3")
    jobs.set_day(1)
    jobs.wait_runs("f")
    db.command("restart")
    undo_a_dropped_table(db, "orders")
    jobs.wait(2, node=db.settle())
    assert "first run: cluster job remove report" in refused(jobs, "cluster database remove db")
    jobs.do("cluster job remove report; cluster database remove db")


@pytest.mark.parametrize(
    "line, told",
    [
        ("add report --run true --schedule '61 * * * *'", '"61" is no minute'),
        ("add report --run true --schedule '0 0 30 2 *' --dry-run", "would never run"),
        ("add report --run true --schedule nightly", "a schedule has five fields"),
        ("add report --run ' ' --schedule @daily", "the argument of --run is empty"),
        ("add report --run true --schedule @daily --with nothing", "there is no service or database nothing"),
        ("add report --run true --schedule @daily --user nobody-here", "has no user nobody-here"),
        ("add report --run /no/such --schedule @daily", "/no/such cannot be executed"),
        ("add 'a b' --run true --schedule @daily", "not a valid"),
        ("log report", "there is no job of this name"),
        ("remove report", "there is no job of this name"),
    ],
)
def test_mistakes(jobs, line, told):
    said = refused(jobs, f"cluster job {line}")
    assert said.count(told) == 1, said


def test_a_dry_run_changes_nothing_and_a_service_is_no_job(jobs):
    jobs.do(SERVICE)
    line = "cluster job add report --schedule @daily --run true --with app"
    assert json.loads(jobs.do(f"{line} --dry-run --json"))
    assert "RG_affinities=++app-rg" in jobs.do(f"{line} --dry-run")
    assert "vacumdb cannot be executed" in refused(jobs, line.replace("true", "vacumdb"))
    jobs.do(line.replace("true", "/its/storage/report") + " --dry-run")
    assert "no jobs" in jobs.do("cluster job list")
    assert "there is no job" in refused(jobs, "cluster job remove app")
    assert "there is already a resource app" in refused(jobs, line.replace("report", "app"))

"""One queue for the jobs of all long suites, and for the builds that they need."""
import contextlib
import select
import subprocess
import time

from harness import admission, cgroups, costs, inputs, jobs, opened
from harness.ledger import NOT_RUN, RED, SKIPPED
from harness.places import SOURCE
from harness.running import Run

SHOWN_LINES = 300       # of the log of a red job
DUE = NOT_RUN, RED, SKIPPED


def say(text):
    print(text, flush=True)


class Schedule:
    def __init__(self, ledger, minutes, processors):
        self.ledger, self.deadline, self.processors = ledger, time.monotonic() + minutes * 60, processors
        self.costs, self.load, self.watch = costs.read(), admission.Load(), opened.Watch(cgroups.NAME)
        self.waiting, self.running = [], []

    def seconds_left(self):
        return max(0, self.deadline - time.monotonic())

    def seconds_of(self, job):
        return self.ledger.seconds.get(job.name) or self.costs.get(job.name, costs.Cost(0, 0)).seconds

    def note_build(self, target, has_succeeded):
        self.ledger.note_build(target, has_succeeded)
        if not has_succeeded:
            say(f'The jobs that need "make {target}" do not run, because that preparation has failed.')

    def watch_new_files(self):
        self.watch.add(inputs.source_folders() + inputs.built_folders())

    def prepare(self, wanted):
        """Makes what the jobs need on the host, and queues the other builds."""
        targets = dict.fromkeys(target for job in wanted for target in job.needs)
        say("Preparing the build and the packages.")
        for target in targets:
            self.ledger.note_build(target, False)
            if target not in jobs.VARIANTS:
                done = subprocess.run([*jobs.MAKE, target], cwd=SOURCE, stdin=subprocess.DEVNULL)
                self.note_build(target, done.returncode == 0)
        self.waiting = [jobs.Job(jobs.BUILD_SUITE, target) for target in jobs.VARIANTS if target in targets]
        self.waiting += sorted(wanted, key=lambda job: (jobs.KINDS.index(job.kind), -self.seconds_of(job)))
        self.watch_new_files()

    def start_jobs(self):
        self.load.update()
        ready = [job for job in self.waiting if self.ledger.is_built(job) and self.ledger.state(job) in DUE]
        for job in sorted(ready, key=lambda job: DUE.index(self.ledger.state(job))):
            if self.seconds_of(job) < self.seconds_left() and admission.admits(
                    job, [run.job for run in self.running], self.costs, self.processors,
                    self.load.has_spare_time):
                self.waiting.remove(job)
                self.running.append(Run(job, self.ledger.new_log(job)))
                self.load = admission.Load()

    def record_build(self, run, attempt):
        self.ledger.add(run.job, attempt)
        self.note_build(run.job.item, not attempt.failed)
        self.watch_new_files()
        return RED if attempt.failed else "built"

    def record_tests(self, run, attempt, paths):
        try:
            attempt.inputs = inputs.of_run(run.job, paths, run.began_ns)
        except inputs.Changed as file:
            say(f"The next result does not count, because {file} has changed during the run.")
            self.watch_new_files()
            return "void"
        self.ledger.add(run.job, attempt)
        return self.ledger.state(run.job)

    def record(self, run):
        self.running.remove(run)
        job, attempt, seconds = run.job, run.finish(), time.monotonic() - run.began
        paths, is_build = self.watch.take(run.cgroup.name), job.suite == jobs.BUILD_SUITE
        if not is_build:        # the time of a build depends on what has changed
            # An interrupted job needs more than it had.  The margin keeps it out of a run of that length.
            self.ledger.note_time(job, max(seconds * 1.25, self.seconds_of(job))
                                  if run.is_interrupted else seconds)
        if not attempt:
            return say(f"{'stopped':<9}{seconds:5.0f} s{'':14}{job.name}")
        if attempt.failed:
            say("\n".join(run.output()[-SHOWN_LINES:]))
        state = self.record_build(run, attempt) if is_build else self.record_tests(run, attempt, paths)
        say(f"{state:<9}{seconds:5.0f} s {attempt.cpu_seconds:5.0f} s cpu  {job.name}")

    def run_jobs(self):
        self.start_jobs()
        while self.running:
            if not (left := self.seconds_left()):
                return say("The time is up.")
            for run in select.select(self.running, [], [], min(left, admission.SAMPLE_S))[0]:
                self.record(run)
            self.start_jobs()

    def run(self, wanted):
        with contextlib.closing(self.watch):
            try:
                self.prepare(wanted)
                self.run_jobs()
            except KeyboardInterrupt:
                say("Interrupted.")
            finally:
                for run in self.running:
                    run.interrupt()
                while self.running:
                    self.record(self.running[0])

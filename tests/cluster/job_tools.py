"""Jobs in a lab.  Its nodes share the clock of the host, so a preloaded library steps it for schedulers."""
import json
import time
from typing import Any

from cluster_lab import Cluster

DAY_S = 86400
# Writes the day of the run, as the test counts them, and its node.
NOTE = "echo $(cat /shared/day) $(hostname) >>/shared/runs"
LIBRARY = r"""
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *now)
{
    long result = syscall(SYS_clock_gettime, clock, now), offset = 0;
    FILE *file;

    if (clock == CLOCK_REALTIME && !strcmp(program_invocation_short_name, "job_scheduler") &&
        (file = fopen("/shared/offset", "re"))) {
        now->tv_sec += fscanf(file, "%ld", &offset) == 1 ? offset : 0;
        fclose(file);
    }
    return result;
}
"""


class Jobs:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.lab = cluster, cluster.lab
        self.first_noon = int(time.time()) // DAY_S * DAY_S + DAY_S // 2
        self.lab.sh("node1", "cc -shared -fPIC -o /shared/clock.so -x c -", input=LIBRARY)
        for node in cluster.nodes():
            self.lab.sh(node, "cp /shared/clock.so /opt; echo /opt/clock.so >/etc/ld.so.preload")

    def close(self) -> None:
        for node in self.cluster.nodes():
            self.lab.sh(node, "rm /etc/ld.so.preload")

    def do(self, script: str) -> str:
        """On node1, which the tests leave running."""
        done = self.cluster.cmd("node1", "sh", "-ec", script, timeout=120)
        assert done.returncode == 0, f"{script}: {done.stdout}{done.stderr}"
        return str(done.stdout)

    def set_day(self, day: int) -> None:
        """Sets the clock of the schedulers to noon of the given day."""
        offset = self.first_noon + day * DAY_S - int(time.time())
        self.do(f"cd /shared; echo {day} >day; echo {offset} >new; mv new offset")

    def add(self, options: str = "", run: str = NOTE) -> None:
        """Adds the daily job "report" on day 0, and waits until it has planned its first run."""
        self.set_day(0)
        self.do(f": >/shared/runs; cluster job add report --schedule '30 2 * * *' --run '{run}' {options}")
        self.wait(next_day=1)

    def listed(self) -> dict[str, Any]:
        return next(job for job in json.loads(self.do("cluster job list --json")) if job["name"] == "report")

    def wait(self, next_day: int, **wanted: str) -> None:
        """wanted: node, outcome."""
        def fits(_: object) -> bool:
            job = self.listed()
            day = round(((job["next"] or 0) / 1000 - self.first_noon) / DAY_S + 0.4)
            seen = {"node": job["node"], "outcome": (job["last"] or {}).get("outcome")}
            return day == next_day and wanted.items() <= seen.items()
        self.cluster.wait_for(fits, why=f"a job with {wanted}, and its next run on day {next_day}")

    def runs(self) -> list[str]:
        return self.do("cat /shared/runs").splitlines()

    def wait_runs(self, *runs: str) -> None:
        self.cluster.wait_for(lambda _: len(self.runs()) >= len(runs), why=f"the runs {runs}")
        assert self.runs() == list(runs)

#!/usr/bin/python3
"""Faults from a seed in one cluster with all kinds of services, judged from the side of its clients.

Exits with 0 if all counts are 0.  README.md defines them.  The logs stay in BUILD/chaos-SEED.
"""
import argparse
import contextlib
import fnmatch
import itertools
import os
import pathlib
import random
import signal
import sys
import time
import traceback

TESTS = pathlib.Path(__file__).resolve().parents[1]


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=lambda text: pathlib.Path(text).resolve())
    parser.add_argument("--minutes", type=float, default=2, help="no fault begins after this time")
    parser.add_argument("--seed", type=int, default=random.SystemRandom().randrange(1_000_000))
    parser.add_argument("--faults", type=lambda text: text.split(","), help="only these kinds: A,B*,...")
    parser.add_argument("--count", type=int, help="end after this number of faults")
    parser.add_argument("--lab", default=f"chaos-{os.getpid()}")
    return parser, parser.parse_args()


def main():
    parser, args = parse_arguments()
    sys.dont_write_bytecode = True
    os.environ["BUILD"] = str(args.build)
    sys.path += [str(args.build / "tools/lab"), str(TESTS / "cluster"), str(TESTS / "upgrade")]
    from chaos_lab import WholeLab
    from cluster_lab import Cluster
    from whole import build, judge, plan
    from whole.availability import Visitors
    from whole.report import Report
    from whole.run import FAULTS, Run

    matches = [fnmatch.filter(FAULTS, pattern) for pattern in args.faults or ["*"]]
    if not all(matches):
        parser.error(f"the kinds of faults are {', '.join(sorted(FAULTS))}")
    again = f"make chaos MINUTES={args.minutes:g} SEED={args.seed}" + (
        f" FAULTS='{','.join(args.faults)}'" if args.faults else "")
    report, run = Report(args.build / f"chaos-{args.seed}"), None
    cluster = Cluster(WholeLab(args.lab), str(args.build / "stage"))
    report.say(again)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        build.build(cluster)
        run = Run(cluster, report)
        run.recover()
        end = time.monotonic() + 60 * args.minutes
        with contextlib.closing(Visitors(run.scene)) as visitors:
            for kind, rng in itertools.islice(plan.faults(args.seed, set().union(*matches)), args.count):
                if time.monotonic() > end:
                    break
                run.play(kind, rng)
            visitors.check()
    except (Exception, KeyboardInterrupt):
        report.violation(judge.OTHER, f"the run ends early: {traceback.format_exc()}")
    finally:
        try:
            if run:
                run.stop()
            report.keep_logs(cluster.lab)
        finally:
            cluster.lab.down()
    report.say("\n".join(["the result", *report.violations, *(run.figures() if run else []),
                          *report.tally.lines(), f"logs: {report.folder}", f"again: {again}"]))
    return not report.tally.is_clean()


if __name__ == "__main__":
    sys.exit(main())

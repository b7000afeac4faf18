#!/usr/bin/python3
"""Tests the Debian packages on fresh systems that boot with systemd.  Prints one line per step.

    [SUITE=trixie] [RUST=1] live.py BUILD OLD [STORY...]

The packages are in BUILD/deb, those of the last release in OLD.
STORY: install, keepalived, parking, roll, service, stack, units, upgrade or years; default: all.
It needs root, and runs in namespaces of its own.
"""

import glob
import importlib
import os
import pathlib
import shutil
import sys
import time
import traceback

HERE = pathlib.Path(__file__).resolve().parent
sys.path += [str(HERE.parent / "cluster"), str(HERE.parents[1] / "tools/lab")]

from machines import Failure, Site, fresh_system, run  # noqa: E402
from manual import wait_members  # noqa: E402

STORIES = "install", "parking", "roll", "service", "stack", "upgrade", "years", "keepalived", "units"


def check_health(site):
    """After each step all nodes are members, and none has panicked."""
    for machine in site.machines.values():
        if panics := machine.panics():
            machine.write("/var/cluster/logs/failfast.log", "")
            raise Failure(f"{machine.name} has panicked: {panics}")
    wait_members(site)


def take_step(site, step):
    began = time.monotonic()
    try:
        remark = step(site)
        check_health(site)
    except Exception as error:
        print(f"  FAIL {step.__doc__}\n{error if isinstance(error, Failure) else traceback.format_exc()}")
        print("".join(f"{m.name} has panicked: {m.panics()}\n" for m in site.machines.values() if m.panics()),
              end="", flush=True)
        return False
    print(f"  ok   {step.__doc__} ({remark + '; ' if remark else ''}{time.monotonic() - began:.0f} s)", flush=True)
    return True


def tell(story, site):
    """Returns the number of steps that have passed.  Each step needs those before it."""
    try:
        site.build()
        return next((n for n, step in enumerate(story.STEPS) if not take_step(site, step)), len(story.STEPS))
    finally:
        site.remove()


def prepare(stories, folders):
    """Downloads what the machines will install; the only part that uses the network of the host."""
    downloads = []
    for folder in folders:
        for words in (words for story in stories for words in story.downloads()):
            downloads.append([path for word in words for path in
                              (glob.glob(f"{folder}/{word}") if word.endswith(".deb") else [word])])
    return fresh_system(os.environ.get("SUITE", "bookworm"), downloads)


def restart_in_namespaces():
    os.execvp("unshare", ["unshare", "--mount", "--net", "--pid", "--mount-proc", "--kill-child", "sh", "-c",
                          '"$@"; exit', "live", sys.executable, "-B", *sys.argv])


def main():
    names = sys.argv[3:] or list(STORIES)
    if len(sys.argv) < 3 or set(names) - set(STORIES):
        sys.exit(__doc__)
    if os.geteuid() or not shutil.which("systemd-nspawn"):
        sys.exit("live.py: needs root and systemd-nspawn; packaging/install-deps live-packages")
    # Only these, so that a change of one story leaves the results of the others valid.
    stories = {name: importlib.import_module(f"story_{name}") for name in names}
    build, old = (pathlib.Path(path).resolve() for path in sys.argv[1:3])
    if os.getppid() != 1 or "LIVE_SYSTEM" not in os.environ:
        folders = [build / "deb", old] if "upgrade" in names else [build / "deb"]
        os.environ["LIVE_SYSTEM"] = str(prepare(stories.values(), folders))
        restart_in_namespaces()
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    run("mount", "-t", "sysfs", "sysfs", "/sys")
    run("mount", "-t", "cgroup2", "cgroup2", "/sys/fs/cgroup")
    passed = 0
    for name, story in stories.items():
        print(f"{name} (logs: {build}/live/{name})", flush=True)
        shutil.rmtree(build / "live" / name, ignore_errors=True)
        site = Site(pathlib.Path(os.environ["LIVE_SYSTEM"]), build / "deb", old, build / "live" / name)
        passed += tell(story, site)
    failed = sum(len(story.STEPS) for story in stories.values()) - passed
    print(f"{passed} passed, {failed} failed")
    return failed != 0


if __name__ == "__main__":
    sys.exit(main())

#!/usr/bin/python3
"""Tells a story on virtual machines.  Prints one line per step.

    whole.py STORY PACKAGES LOGS

STORY: networks, with packages for Debian 13; or recipes, with those for Debian 12.
It needs root, and runs in namespaces of its own.
"""
import os
import pathlib
import shutil
import sys

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path += [str(TESTS / "systemd"), str(TESTS / "vm")]

import live  # noqa: E402
import story_networks  # noqa: E402
import story_recipes  # noqa: E402
from rack import Rack  # noqa: E402

STORIES = {"networks": story_networks, "recipes": story_recipes}


def main():
    if len(sys.argv) != 4 or sys.argv[1] not in STORIES or os.geteuid():
        sys.exit(__doc__)
    story = STORIES[sys.argv[1]]
    packages, logs = (pathlib.Path(path).resolve() for path in sys.argv[2:])
    system = story.system(packages)
    if "WHOLE_SYSTEM" not in os.environ:
        os.environ["WHOLE_SYSTEM"] = str(system.tree)
        live.restart_in_namespaces()
    live.run("mount", "-t", "tmpfs", "tmpfs", "/run")
    shutil.rmtree(logs, ignore_errors=True)
    print(f"whole machines (logs: {logs})", flush=True)
    passed = live.tell(story, Rack(story.NODES, system, packages, logs))
    print(f"{passed} passed, {len(story.STEPS) - passed} failed")
    return passed != len(story.STEPS)


if __name__ == "__main__":
    sys.exit(main())

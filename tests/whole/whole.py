#!/usr/bin/python3
"""Tells one story on virtual machines with Debian 13.  Prints one line per step.

    whole.py PACKAGES LOGS

It needs root, and runs in namespaces of its own.
"""
import os
import pathlib
import shutil
import sys

TESTS = pathlib.Path(__file__).resolve().parents[1]
sys.path += [str(TESTS / "systemd"), str(TESTS / "vm")]

import live  # noqa: E402
import image  # noqa: E402
import story  # noqa: E402
from rack import Rack  # noqa: E402


def main():
    if len(sys.argv) != 3 or os.geteuid():
        sys.exit(__doc__)
    packages, logs = (pathlib.Path(path).resolve() for path in sys.argv[1:])
    if "WHOLE_SYSTEM" not in os.environ:
        os.environ["WHOLE_SYSTEM"] = str(image.download()[0])
        live.restart_in_namespaces()
    live.run("mount", "-t", "tmpfs", "tmpfs", "/run")
    shutil.rmtree(logs, ignore_errors=True)
    print(f"whole machines (logs: {logs})", flush=True)
    passed = live.tell(story, Rack(packages, logs))
    print(f"{passed} passed, {len(story.STEPS) - passed} failed")
    return passed != len(story.STEPS)


if __name__ == "__main__":
    sys.exit(main())

"""Settings for all Python tests."""

import ctypes
import os
import subprocess
import sys

import pytest

from harness.evidence import Evidence
from harness.places import BUILD, CACHE

sys.path.insert(0, str(BUILD / "tools/lab"))

import database_images
import polling
from clusterlab_lib import PATIENT_TAKEOVER_MS, Lab

# Files that take more than 30 s.  They start first: a long file that starts last would run alone at the end.
LONGEST = ["test_story_postgresql", "test_story_move", "test_story_mariadb", "test_cluster", "test_pmf", "test_types", "test_pages", "test_applications",
           "test_pmf_trees", "test_parking", "test_filesystem", "test_lab", "test_scalable", "test_hads", "test_net", "test_quorum",
           "test_fence", "test_patience", "test_restore", "test_releases", "test_release_databases", "test_true_status", "test_service_program", "test_webd"]


def pytest_configure(config):
    config.addinivalue_line("markers", "long: runs only in `make check-long`, because it takes too long for the quick suite")
    config.addinivalue_line("markers", "quick: runs in `make check`, although its file is long")
    config.addinivalue_line("markers", "timers: is about the default timers, so its labs have them")
    config.addinivalue_line("markers", "alone: has time limits for programs that need a whole processor")
    config.pluginmanager.register(evidence := Evidence())
    Lab.observers.append(evidence)


def pytest_collectstart():
    """Keeps the compiled tests, in the build.  Compiling them takes each worker ten seconds."""
    if "PYTEST_XDIST_WORKER" in os.environ:
        sys.pycache_prefix, sys.dont_write_bytecode = str(BUILD / "pycache"), False


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item):
    """Makes new labs patient and cheap, unless the test has the mark `timers`.  The stories make their databases as a user would."""
    is_timed = bool(item.get_closest_marker("timers"))
    Lab.default_variables = {} if is_timed else {"LAB_TAKEOVER_TIME": str(PATIENT_TAKEOVER_MS)}
    Lab.syncs_disks = is_timed
    polling.longest_pause_s = 0.05 if is_timed else 0.5
    database_images.folder = CACHE / "images" if is_long(item) else None


GUARD = pytest.StashKey()
GRACE = 30      # seconds between the timeout of a test and the end of its process


def hide_mounts_from_other_workers():
    """A new mount namespace, such as that of a lab's disk, copies all mounts.  The copy would keep the file system of another test in use."""
    clone_newns = 0x20000
    if "PYTEST_XDIST_WORKER" in os.environ and ctypes.CDLL(None).unshare(clone_newns) == 0:
        subprocess.run(["mount", "--make-rslave", "/"], check=True)


def pytest_sessionstart(session):
    hide_mounts_from_other_workers()
    guard = os.path.join(os.path.dirname(__file__), "hang_guard.py")
    session.stash[GUARD] = subprocess.Popen([sys.executable, guard], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, bufsize=0,
                                            start_new_session=True)     # Ctrl-C is for pytest


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item):
    marker = item.get_closest_marker("timeout")
    limit = marker.args[0] if marker else item.config.getoption("timeout", None)
    guard = item.session.stash[GUARD].stdin
    guard.write(f"{limit + GRACE if limit else 0} {item.nodeid[:500]}\n".encode())
    yield
    guard.write(b"0\n")


def is_long(item):
    return item.get_closest_marker("long") and not item.get_closest_marker("quick")


def pytest_collection_modifyitems(config, items):
    """Runs the longest files first.  Skips tests that are marked "long", unless LONG=1 is set or tests are selected by name."""
    items.sort(key=lambda item: LONGEST.index(item.path.stem) if item.path.stem in LONGEST else len(LONGEST))
    if os.environ.get("LONG") or "long" in config.option.markexpr or config.option.keyword:
        return
    left = [item for item in items if is_long(item) and not any("::" in arg for arg in config.args)]
    config.hook.pytest_deselected(items=left)
    unwanted = set(left)
    items[:] = [item for item in items if item not in unwanted]


@pytest.hookimpl(trylast=True)
def pytest_runtest_logreport(report):
    """Prints a failure immediately, so that an interrupted run has already shown it."""
    if report.failed and "PYTEST_XDIST_WORKER" not in os.environ:
        print(f"\nFAILED {report.nodeid} ({report.when}, {report.duration:.0f} s)\n{report.longreprtext}\n", flush=True)

"""The present build offers everything that a release has offered (tests/releases)."""

import functools
import pathlib
import sys

import pytest
from abi import PREFIX

SOURCE = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(SOURCE / "tests/releases"))
import interface  # noqa: E402

LISTS = sorted(SOURCE.glob("tests/releases/*/*.list"))
# The property Compatibility of 0.5.0 chose the behaviour of 0.3.0 for a group.  It was withdrawn on purpose.
COMPATIBILITY = {
    'macro SCHA_COMPATIBILITY "COMPATIBILITY"',
    "org.parhelion.Cluster method GetGroup returns as_0_3: ?bool",
    "org.parhelion.Cluster method GetResource returns as_0_3: ?bool",
    "org.parhelion.Cluster method Status returns compatibility: ?string",
    "org.parhelion.Pmf error Failed has as_0_3: ?bool",
    "org.parhelion.Pmf method Run has as_0_3: ?bool",
}
# Only the commands of a cluster below level 3 sent this request.  config_change with "check" does the same.
REHEARSE = {"request rehearse", *(f"request rehearse {name}" for name in ("nodes", "seconds", "steps"))}


@functools.cache
def present(name):
    return set(interface.facts(name, SOURCE, PREFIX))


def test_each_release_has_all_lists():
    releases = {file.parent for file in LISTS}
    assert releases and set(LISTS) == {r / f"{name}.list" for r in releases for name in interface.LISTS}


@pytest.mark.parametrize("file", LISTS, ids=lambda file: f"{file.parent.name}-{file.stem}")
def test_nothing_is_lost(file):
    assert sorted(set(file.read_text().splitlines()) - present(file.stem) - COMPATIBILITY - REHEARSE) == []

"""No name of reference.names may disappear, and conformance.py must notice missing names."""

import os

import conformance
import pytest

BUILD = conformance.TESTS.parent / os.environ.get("BUILD", "build")


@pytest.fixture(scope="module")
def items():
    return conformance.check(conformance.Build(BUILD))


@pytest.mark.long
def test_nothing_is_missing(items):
    assert [f"{i.id}: {i.why}" for i in items if i.why] == []


@pytest.mark.long
def test_every_kind_is_checked(items):
    assert {i.kind for i in items} == set(conformance.PRESENT)
    assert len(items) > 500


# Names that do not exist.  The script must notice each kind.
NOBODY = [
    ("library", "lib", "libnothing.so"),
    ("tag", "cluster:string", "NOTHING"), ("tag", "cluster:int", "CLUSTERNAME"), ("control", "scha_control", "DANCE"),
    ("property", "resource", "Nothing:INT:-:NONE"), ("property", "resource", "Retry_count:STRING:-:WHEN_DISABLED"),
    ("property", "group", "Failback:BOOLEAN:TRUE:ANYTIME"), ("property", "group", "Failback:BOOLEAN:FALSE:NONE"),
    ("value", "group", "Failback=perhaps"), ("value", "resource", "Failover_mode=PERHAPS"), ("state", "resource", "SLEEPING"),
    ("callback", "type", "Nothing"), ("attribute", "bracket", "NOTHING"), ("tunable", "bracket", "PERHAPS"),
    ("directive", "file", "#$nothing"), ("condition", "#$upgrade_from", "PERHAPS"), ("form", "scrgadm", "-a -q X"),
    ("form", "scnothing", "-p"), ("command", "bin", "clnothing"),
    ("extension", "SUNW.LogicalHostname", "Nothing"),
]


@pytest.mark.parametrize("kind, subject, name", NOBODY, ids=[" ".join(n) for n in NOBODY])
def test_missing_names_are_found(kind, subject, name):
    item = conformance.Item(kind, subject, "K", name)
    conformance.PRESENT[kind](conformance.Build(BUILD), [item])
    assert item.why

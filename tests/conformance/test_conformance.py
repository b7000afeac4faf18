"""The table of make conformance: no name may disappear, and the script must notice missing names."""

import os

import conformance
import pytest

BUILD = conformance.TESTS.parent / os.environ.get("BUILD", "build")


@pytest.fixture(scope="module")
def items():
    return conformance.check(conformance.Build(BUILD))


@pytest.mark.long
def test_nothing_new_is_missing(items):
    known = set(conformance.KNOWN.read_text().splitlines())
    new = [f"{i.id}: {i.why}" for i in conformance.missing(items) if i.id not in known]
    assert new == [], "build it, or say so in known-missing (conformance.py BUILD --write-missing)"


@pytest.mark.long
def test_names_in_not_here_are_in_the_documents(items):
    ids = {i.id for i in items if i.why}
    assert set(conformance.not_here()) - ids == set(), "it is here now: take it out of not-here"


@pytest.mark.long
def test_every_kind_is_checked(items):
    assert {i.kind for i in items} == set(conformance.PRESENT)
    assert len(items) > 800


@pytest.mark.parametrize("known, code", [("", 1), ("command bin clnothing\n", 0)])
def test_an_unknown_missing_name_is_a_failure(known, code, tmp_path, monkeypatch):
    (tmp_path / "known").write_text(known)
    monkeypatch.setattr(conformance, "KNOWN", tmp_path / "known")
    monkeypatch.setattr(conformance, "read_names", lambda: [conformance.Item("command", "bin", "K", "clnothing")])
    monkeypatch.setattr(conformance, "PRESENT", {"command": conformance.present_command})
    monkeypatch.setattr("sys.argv", ["conformance.py", str(BUILD)])
    assert conformance.main() == code


# Names that do not exist.  The script must notice each kind.
NOBODY = [
    ("header", "include", "nothing.h"), ("library", "lib", "libnothing.so"), ("function", "libscha", "scha_nothing"),
    ("ctype", "scha_types.h", "scha_nothing_t"), ("member", "scha_str_array_t", "nothing"),
    ("constant", "scha_switch_t", "SCHA_SWITCH_PERHAPS"), ("error", "scha_err_t", "NOERR=1"), ("error", "scha_err_t", "NOTHING=1"),
    ("tag", "cluster:string", "NOTHING"), ("tag", "cluster:int", "CLUSTERNAME"), ("control", "scha_control", "DANCE"),
    ("property", "resource", "Nothing:INT:-:NONE"), ("property", "resource", "Retry_count:STRING:-:WHEN_DISABLED"),
    ("property", "group", "Failback:BOOLEAN:TRUE:ANYTIME"), ("property", "group", "Failback:BOOLEAN:FALSE:NONE"),
    ("value", "group", "Failback=perhaps"), ("value", "resource", "Failover_mode=PERHAPS"), ("state", "resource", "SLEEPING"),
    ("callback", "type", "Nothing"), ("attribute", "bracket", "NOTHING"), ("tunable", "bracket", "PERHAPS"),
    ("directive", "file", "#$nothing"), ("condition", "#$upgrade_from", "PERHAPS"), ("form", "scrgadm", "-a -q X"),
    ("form", "scnothing", "-p"), ("command", "bin", "clnothing"), ("family", "clnode", "dance"), ("family", "clnode", "status -q"),
    ("extension", "SUNW.LogicalHostname", "Nothing"), ("option", "pmfadm", "-Z"), ("option", "scnothing", "-a"),
]


@pytest.mark.parametrize("kind, subject, name", NOBODY, ids=[" ".join(n) for n in NOBODY])
def test_missing_names_are_found(kind, subject, name):
    item = conformance.Item(kind, subject, "K", name)
    conformance.PRESENT[kind](conformance.Build(BUILD), [item])
    assert item.why

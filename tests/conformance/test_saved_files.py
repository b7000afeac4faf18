"""What commands send and print for files as people save them, and for control characters.

tests/unit/cmd/test_saved_files.c tries each form on each format."""

import json
import xml.etree.ElementTree as ET

import pytest
import rgm_samples
import test_history_commands as history
from clusterd_double import ClusterdDouble
from test_commands import root, run  # noqa: F401 (fixtures)

TYPE = b"RESOURCE_TYPE = up; VENDOR_ID = ACME; RT_VERSION = 2; START = /a; STOP = /b;\n"
GROUP = b"[rgm_rg_web] generation 12\nrg.managed = TRUE\n"


@pytest.mark.parametrize("saved, sent, said", [
    (b"\xef\xbb\xbf" + TYPE, TYPE, ""),
    (b"# J\xfcrgen\n" + TYPE, b"# J?rgen\n" + TYPE, ""),
    (TYPE + b" #$upgrade\r\n", TYPE + b"#$upgrade\n", ""),
    (TYPE + b"#$upgrad\n", TYPE + b"#$upgrad\n", 'up.rtr:2:1: unknown directive "upgrad" is ignored'),
    (TYPE + b'RT_DESCRIPTION = "f\xfcr";', None, "up.rtr:2:20: byte 0xfc in a string"),
])
def test_register(saved, sent, said, root, run):  # noqa: F811
    (root / "up.rtr").write_bytes(saved)
    with ClusterdDouble(root, rgm_samples.ANSWERS) as clusterd:
        done = run("clrt", "register", "-f", "up.rtr", "ACME.up")
    assert [request["rtr"].encode() for request in clusterd.requests] == ([sent] if sent else [])
    assert bool(done.returncode) == (not sent) and said in done.stderr and bool(said) == bool(done.stderr)


@pytest.mark.parametrize("saved, value, said", [
    ((GROUP.decode() + "rg.prop.RG_description=Bücher\r\n").encode("utf-16"), "Bücher", ""),
    (GROUP + b"rg.prop.RG_description = a # b\n", "a # b", 'saved: line 3: "#" and the rest of the line'),
    (GROUP + b"rg.prop.RG_description = f\xfcr\n", None, "saved: line 3: this is not UTF-8"),
    (GROUP + b"rg.prop.Failback = TRUE\nrg.prop.failback = FALSE\n", None, "line 4: the key appears twice"),
    (GROUP + b"rg.prop.RG_description = \x1b[1m\n", None, "the control character 0x1B"),
])
def test_apply(saved, value, said, root, run):  # noqa: F811
    (root / "saved").write_bytes(saved)
    with ClusterdDouble(root, history.ANSWERS) as clusterd:
        done = run("cluster", "apply", "saved")
    sent = {request["tables"]["rgm_rg_web"]["rg.prop.RG_description"] for request in clusterd.requests}
    assert sent == ({value} if value else set())
    assert bool(done.returncode) == (not value) and said in done.stderr and bool(said) == bool(done.stderr)


def described(value, description):
    """The answers, with this description for each group."""
    if isinstance(value, dict):
        return {key: description if key.endswith("RG_description") else described(v, description)
                for key, v in value.items()}
    if callable(value):
        return lambda parameters: described(value(parameters), description)
    return [described(v, description) for v in value] if isinstance(value, list) else value


def test_control_characters_stay_text(root, run):  # noqa: F811
    stored = "Bücher §\x1b[2J\r\x9b1m\uffff"
    shown = r"Bücher §\x1b[2J\x0d\u009b1m"
    with ClusterdDouble(root, described({**rgm_samples.ANSWERS, **history.ANSWERS}, stored)):
        assert shown in run("clrg", "show", "-v").stdout
        assert shown in run("scrgadm", "-pvv").stdout
        assert json.dumps(stored) in json.dumps(json.loads(run("clrg", "show", "--json").stdout))
        exported = ET.fromstring(run("clrg", "export", "+").stdout)
        assert "Bücher § [2J\r\x9b1m\ufffd" in [p.get("value") for p in exported.iter("property")]
        assert "Bücher §\x1b[2J\\r\x9b1m" in run("cluster", "export", "--text").stdout    # for apply
        assert r"x\x1b[2J" in run("clrg", "show", "x\x1b[2J").stderr

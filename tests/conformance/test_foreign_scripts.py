"""What scripts that were written for Sun Cluster expect: monitoring plug-ins, installers, collectors."""
import copy
import re
import xml.etree.ElementTree

import pytest
from clusterd_double import ClusterdDouble, Error
from membership_samples import WELL, answers
from test_commands import ANSWERS, root, run  # noqa: F401 (fixtures)
from test_device_commands import GROUPS, SAMPLE


def rows(text):
    """Of the table, split at blanks."""
    return [line.split() for line in text.partition("\n---------")[2].splitlines()[1:] if line.strip()]


def test_the_words_for_paths(root, run):  # noqa: F811
    states = ["Path online", "Path faulted", "Path waiting"]
    paths = [{"a": f"alpha:e{n}", "b": f"beta:e{n}", "status": state} for n, state in enumerate(states)]
    with ClusterdDouble(root, answers({**WELL, "paths": paths})):
        assert [row[2:] for row in rows(run("clintr", "status").stdout)] == [
            ["Path", "online"], ["faulted"], ["waiting"]]
        assert all(state in run("scstat", "-W").stdout for state in states)


def test_the_state_of_a_resource_is_one_word(root, run):  # noqa: F811
    with ClusterdDouble(root, answers(WELL)):
        assert ["nfs-res", "alpha", "Online_not_monitored"] in [
            row[:3] for row in rows(run("clrs", "status").stdout)]


def test_a_type_that_is_registered_already(root, run):  # noqa: F811
    (root / "T.rtr").write_text("RESOURCE_TYPE = T; START = /s; STOP = /t;\n")
    refusal = Error("Refused", code=3, message="no")
    with ClusterdDouble(root, {**ANSWERS, "Request": refusal}):
        assert run("scrgadm", "-a", "-t", "T", "-f", "T.rtr").returncode == 13
        assert run("clrt", "register", "-f", "T.rtr", "T").returncode == 39
    unknown = Error("NotFound", code=13, message="no")
    with ClusterdDouble(root, {**ANSWERS, "Request": refusal, "GetType": unknown}):
        assert run("scrgadm", "-a", "-t", "T", "-f", "T.rtr").returncode == 1


@pytest.mark.parametrize("line, same", [("cluster list -v", "cluster list"), ("didadm -L", "scdidadm -L")])
def test_other_spellings(root, run, line, same):  # noqa: F811
    with ClusterdDouble(root, answers(SAMPLE)):
        assert run(*line.split()).stdout == run(*same.split()).stdout != ""


def test_the_disks_of_a_device_group_are_words(root, run):  # noqa: F811
    status = copy.deepcopy(GROUPS)
    status["device_groups"][0]["properties"]["Devices"] = "d4,d5"
    with ClusterdDouble(root, answers(status)):
        assert re.search(r"device names: +d4 d5\n", run("cldg", "show").stdout)


def test_repair_finds_the_replaced_disks(root, run):  # noqa: F811
    with ClusterdDouble(root, answers(SAMPLE)) as clusterd:
        assert run("cldev", "repair").returncode == 0
    assert clusterd.requests == [{"op": "disk_repair", "name": "d5"}]


def test_the_export_of_the_interconnect(root, run):  # noqa: F811
    def cables(*words):
        tree = xml.etree.ElementTree.fromstring(run("clintr", "export", *words).stdout)
        return [",".join(f"{e.get('nodeRef')}:{e.get('name')}" if e.get("nodeRef") else e.get("name")
                         for e in cable.iter("endpoint")) for cable in tree.iter("transportCable")]

    with ClusterdDouble(root, answers(WELL)):
        shown = [line.split()[-1] for line in run("clintr", "show").stdout.splitlines() if "Cable:" in line]
        assert sorted(cables()) == sorted(shown) != []
        assert cables("-n", "beta") == [cable for cable in shown if cable.startswith("beta:")]
        assert run("clintr", "export", "-n", "nobody").returncode == 36

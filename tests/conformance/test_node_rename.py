"""clnode rename, on the files of a machine without clusterd."""
import pytest
from test_ccradm import text
from test_commands import root, run  # noqa: F401 (fixtures)


def tables(old):
    return {
        "infrastructure": {"cluster.name": "a", "cluster.nodes.1.name": old, "cluster.nodes.2.name": "ab"},
        "did_instances": {"4.nodes": f"{old},ab", f"4.path.{old}": "/dev/a", "4.path.ab": "/dev/b",
                          "4.unmonitored": old},
        "rgm_rt_t": {"installed_nodes": f"ab,{old}"},
        "rgm_rg_a": {"rg.prop.Nodelist": f"ab,{old}:a,{old}", "rg.prop.RG_description": "a",
                     "rs.a.ext.NetIfList": f"a@{old},a@ab,eth0@1", "rs.a.ext.AuxNodeList": old,
                     "rs.b.prop.Resource_dependencies_weak": f"a,a{{LOCAL_NODE}}@{old}",
                     "rs.b.prop.Load_balancing_weights": f"3@{old}", "rs.b.ext.Devices": "a"},
        "rgm_rg_other": {"rg.prop.Nodelist": "ab"},
    }


@pytest.fixture
def ccr(root):  # noqa: F811
    folder = root / "etc/cluster/ccr/global"
    folder.mkdir(parents=True)
    (root / "etc/cluster/nodeid").write_text("1\n")
    for name, data in tables("a").items():
        (folder / name).write_text(text(5, data))
    return folder


def stored(ccr):
    return {f.name: dict(line.split("\t") for line in f.read_text().splitlines()[2:]) for f in ccr.iterdir()}


@pytest.mark.parametrize("operand", [[], ["a"]])
def test_each_mention_of_the_node_changes(ccr, run, operand):  # noqa: F811
    done = run("clnode", "rename", "-n", "new", *operand)
    assert done.returncode == 0 and "clnode rename -n new a" in done.stderr, done
    assert stored(ccr) == tables("new")
    assert (ccr / "rgm_rg_other").read_text().startswith("ccr_gennum\t5\n")
    assert (ccr / "infrastructure").read_text().startswith("ccr_gennum\t9\n"), "the last one"


@pytest.mark.parametrize("words, code, why", [
    ("-n ab", 3, "there is a node ab already"), ("-n 7", 3, "not a valid node name"),
    ("-n new c", 36, "no such node"), ("-n new ab", 9, "the DRBD pair data")])
def test_a_refusal_changes_nothing(ccr, run, words, code, why):  # noqa: F811
    (ccr / "rgm_rg_data").write_text(text(5, {"rs.data.ext.Devices": "ab:/dev/x,c:/dev/y"}))
    before = stored(ccr)
    done = run("clnode", "rename", *words.split())
    assert done.returncode == code and why in done.stderr, done
    assert stored(ccr) == before


@pytest.mark.parametrize("is_replaced", [False, True])
def test_the_path_of_release_3_0_can_be_edited(ccr, run, is_replaced):  # noqa: F811
    link = ccr.parent / "infrastructure"
    if not is_replaced:
        link.symlink_to("global/infrastructure")
    link.write_text((ccr / "infrastructure").read_text().replace("\tab\n", "\tb\n"))
    assert run("ccradm", "-o", "-i", link).returncode == 0
    assert link.is_symlink() and stored(ccr)["infrastructure"]["cluster.nodes.2.name"] == "b"

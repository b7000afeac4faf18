"""A president of this tree refreshes the shipped types while other nodes still run release 0.4.0."""
import pathlib
import re

from test_compatibility import RELEASE_0_4

METHOD = re.compile(r"^\s*((?:PRENET_|POSTNET_|MONITOR_)?(?:START|STOP)|MONITOR_CHECK|VALIDATE|UPDATE|INIT|"
                    r"FINI|BOOT|POSITION)\s*=\s*([^;\s]+)", re.I | re.M)


def methods(stage):
    return {rtr.name: set(METHOD.findall(rtr.read_text()))
            for rtr in pathlib.Path(stage, "usr/cluster/lib/rgm/rtreg").iterdir()}


def test_no_type_gets_a_method_that_the_release_lacks(stages):
    old, new = methods(stages(RELEASE_0_4)), methods(stages("new"))
    assert len(old["SUNW.gds"]) > 5
    added = {name: new[name] - old[name] for name in old if new[name] - old[name]}
    assert not added, "shipped_types.c must hold these types back until the commit; see docs/formats.md"

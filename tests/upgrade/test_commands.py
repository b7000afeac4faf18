"""Every changing command of the last release works during the upgrade from it, and after the commit."""
import pathlib
import re

import pytest
import stories
from published import LAST, NEXT_LEVEL

STORIES = stories.read()
# The nodes that run this tree.  The commands run on node2, and another node is the president.
PHASES = {"new-commands": ["node2"], "new-president": ["node1", "node3"],
          "committed": ["node1", "node2", "node3"]}

SHORT_NAMES = "cldev cldg clintr cln clq clrg clrs clrslh clrssa clrt".split()
NOT_BUILT = """claccess clnas clnasdevice clsnmphost clsnmpmib clsnmpuser cltelemetryattribute clzc
    clzonecluster""".split()
# The last words of the commands that change nothing in a cluster.
ONLY_READ = """availability
    check check-removal check-stop compare diff explain export fence-test history list list-checks
    list-cmds list-props log report show show-netprops show-rev show-schema simulate slots status timeline
    timers watch agentcheck clinfo clusterlab haget halockrun hastat hatimerun parhelion pnmptor pnmrtop
    pnmstat scdsbuilder scdsconfig scdscreate scha_cluster_get scha_election_get scha_resource_get
    scha_resourcegroup_get scha_resourcetype_get scstat""".split()
NOT_IN_STORIES = {
    "cluster create": "it comes before any upgrade",
    "scversions": "the test runs it before the stories",
    "cluster remove-device": "it would take a device from the kernel of the host",
    "clsetup": "a dialogue that runs other commands",
    "scsetup": "a dialogue that runs other commands",
    "scinstall": "a dialogue that runs other commands",
}


def changing_commands(release):
    facts = (pathlib.Path(__file__).parents[1] / "releases" / release.commit / "commands.list").read_text()
    names = [line for line in facts.splitlines() if " -" not in line]
    families = {name.split()[0] for name in names if " " in name}
    return {name for name in set(names) - families
            if name.split()[0] not in SHORT_NAMES + NOT_BUILT and name.split()[-1] not in ONLY_READ}


def test_the_stories_have_every_changing_command():
    text = "\n".join(line for story in STORIES for kind, line in story.lines if kind not in ("fails", "lab"))
    missing = {name for name in changing_commands(LAST)
               if not re.search(rf"(^|[;|] |/bin/){name}($|[ ;])", text, re.M)}
    assert missing == set(NOT_IN_STORIES)


@pytest.mark.parametrize("phase", PHASES)
def test_each_story(start, phase):
    cluster = start(LAST.commit, 3)
    stories.prepare(cluster)
    for node in PHASES[phase]:
        cluster.reboot_with(node, "new")
    if phase == "committed":
        cluster.do(stories.HERE, "scversions -c")
    elif cluster.president() == stories.HERE:
        cluster.reboot_with(stories.HERE, "new" if stories.HERE in PHASES[phase] else LAST.commit)
        assert cluster.president() != stories.HERE
    assert cluster.level(stories.HERE) == (NEXT_LEVEL if phase == "committed" else LAST.level)
    for story in STORIES:
        for kind, line in story.lines:
            stories.run_line(cluster, kind, line)
        assert cluster.status(stories.HERE)["groups"] == [], story.name

"""Reads the stories of commands.txt, and runs them on a cluster of three nodes."""
import contextlib
import pathlib
import re
from typing import NamedTuple

from ssh_lab import set_up_ssh

from clusterlab_lib import LabError
from database_lab import NO_DEBIAN_SERVER, Database, until
from peer_lab import PASSWORD, PASSWORD_FILE

HERE = "node2"
PRELUDE = """
has() { cluster export --text | grep -F "$1"; }
last_commit() { cluster history -n 1 | awk 'NR == 1 { print $1 }'; }
undo_last() { cluster undo $(last_commit); }
runs_on() { [ $(scha_resourcegroup_get -O RG_STATE_NODE -G $2 $1) = ONLINE ]; }
sql() { runuser -u postgres -- env -C / psql -XAtq -h /run/postgresql -c "$1"; }
SMALL='-s shared_buffers=16MB -s unix_socket_directories=/run/postgresql'
TICKET=/usr/cluster/lib/rgm/types/sample/ticket
DB=node1:5432,node2:5432 COPY=node1:5433,node2:5433
"""
SHARED_FILES = {
    "ACME.app": """RESOURCE_TYPE = app; VENDOR_ID = ACME; RT_BASEDIR = /shared; START = start; STOP = stop;
        { PROPERTY = Word; EXTENSION; STRING; DEFAULT = "one"; TUNABLE = ANYTIME; }""",
    "start": "#!/bin/sh\n",
    "stop": "#!/bin/sh\n[ ! -e /shared/fail-stop ]\n",
    "cib": """<cib><configuration><nodes><node uname="node1"/><node uname="node2"/></nodes><resources>
        <primitive id="dummy" class="ocf" provider="heartbeat" type="Dummy"/>
        <primitive id="power" class="stonith" type="fence_apc"><instance_attributes>
        <nvpair name="pcmk_host_map" value="node1:7"/></instance_attributes></primitive>
        </resources><constraints/></configuration></cib>""",
}
ACTIONS = {
    "crash": lambda cluster, nodes: [cluster.lab.crash(node) for node in nodes],
    "boot": lambda cluster, nodes: [cluster.lab.boot(node) for node in nodes],
    "members": lambda cluster, nodes: [cluster.wait_members(nodes, node) for node in nodes],
    "manager": lambda cluster, _: cluster.lab.spawn(HERE, "/usr/cluster/lib/sc/webd"),
    "ssh": lambda cluster, _: set_up_ssh(cluster.lab, "dropbear"),
    "postgresql": lambda cluster, words: Database(cluster).install(int(words[0])),
}


class Story(NamedTuple):
    name: str
    lines: list[tuple[str, str]]    # the word before the colon or "", and the rest


def read():
    stories = []
    for line in pathlib.Path(__file__).with_name("commands.txt").read_text().splitlines():
        if line.startswith("== "):
            stories.append(Story(line.split()[1], []))
        elif line and not line.startswith("#"):
            stories[-1].lines.append(re.fullmatch(r"(?:(\w+): )?(.*)", line).groups(""))
    return stories


def prepare(cluster):
    """Run it on the old release, so that the resource types have their old declarations."""
    lab = cluster.lab
    lab.disk_add("first", "320M", kind="scsi", wwid="naa.6001405aaaaaaaaa")
    lab.disk_add("second", "16M", kind="scsi", wwid="naa.6001405bbbbbbbbb")
    lab.sh(HERE, "cldevice populate")
    for node in "node1", "node2":       # d3 and d4
        lab.disk_add(f"of-{node}", "16M", nodes=node, kind="virtio", wwid="")
    for name, text in SHARED_FILES.items():
        lab.exec(HERE, "install", "-m", "755", "/dev/stdin", f"/shared/{name}", input=text)
    lab.exec(HERE, "install", "-m", "600", "/dev/stdin", PASSWORD_FILE, input=PASSWORD)
    cluster.web_files("web")
    for node in cluster.nodes():
        lab.sh(node, NO_DEBIAN_SERVER)
    lab.sh(HERE, "chmod 755 /shared; cldevice populate; clrt register SUNW.gds DCS.devicegroup "
                 "DCS.filesystem PARHELION.primary PARHELION.postgresql_replica")


def run_line(cluster, kind, line):
    def shell(node=HERE):
        return cluster.cmd(node, "sh", "-ec", PRELUDE + line, timeout=400)

    if kind == "lab":
        ACTIONS[line.split()[0]](cluster, line.split()[1:])
    elif kind == "until":
        until(lambda: shell().returncode == 0, lambda: f"{line}\n{shell().stderr}", 120)
    elif kind == "halts":
        with contextlib.suppress(LabError):     # its machine may end before it does
            shell()
        for node in cluster.nodes():
            cluster.lab.wait_end(node, 60)
    else:
        for node in {"": [HERE], "fails": [HERE], "all": cluster.nodes()}.get(kind, [kind]):
            done = shell(node)
            assert bool(done.returncode) == (kind == "fails"), \
                f"{node}: {line}\nexit code {done.returncode}\n{done.stdout}{done.stderr}"

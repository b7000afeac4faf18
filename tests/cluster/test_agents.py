"""Runs docs/agents.md block by block on two nodes, and agentcheck on every shipped type, in parallel in the same lab."""
import re
import shutil
import xml.etree.ElementTree as ET

import pytest

from conftest import BUILD, SOURCE
from pages import Reader, parts

from clusterlab_lib import Lab
from cluster_lab import Cluster

PAGE = SOURCE / "docs/agents.md"
SAMPLE = "/usr/cluster/lib/rgm/types/sample"
EXCERPTS = {"c": "types/sample/dsdl/glyph.c", "shell": "types/sample/rmapi/glyphsh"}
# Types with their expected warnings.  gds has one because its probe only connects; see the page.
TYPES = [
    ("SUNW.gds", ["-p", "Port_list=7103/tcp", "-p", f"Start_command={SAMPLE}/glyphd -config {SAMPLE}/glyphd.cfg -port 7103"],
     {"monitor-frozen", "monitor-garbage"}),
    ("SUNW.LogicalHostname", ["-p", "HostnameList=check-host"], set()),
    (f"{SAMPLE}/dsdl/SAMPLE.glyph", ["-p", f"Confdir_list={SAMPLE}"], set()),
    (f"{SAMPLE}/rmapi/SAMPLE.glyphsh", ["-p", f"Confdir_list={SAMPLE}"], set()),
]


@pytest.fixture(scope="module")
def cluster(lab_name):
    for tool in ("cc", "dpkg-deb", "make"):
        if not shutil.which(tool):
            pytest.skip(f"there is no {tool}")
    cluster = Cluster(Lab(lab_name), str(BUILD / "stage"))
    try:
        cluster.up(nodes=2)
        cluster.checks = {i: agentcheck(cluster, i) for i in (0, 1)}        # slow, so they run in parallel in their own namespaces
        yield cluster
    finally:
        cluster.lab.down()


def agentcheck(cluster, i):
    name, properties, _ = TYPES[i]
    return cluster.lab.popen("node1", "/usr/cluster/bin/agentcheck", name, *properties, "-j", f"/var/tmp/{i}.xml", stdout=-1, stderr=-1, text=True)


def test_excerpts_are_the_source():
    kinds = [kind for kind, _, _ in parts(PAGE)]
    assert kinds.count("c") > 8 and kinds.count("shell") > 4
    for kind, _, text in parts(PAGE):
        if kind in EXCERPTS:
            assert text in (SOURCE / EXCERPTS[kind]).read_text(), text


@pytest.mark.long
def test_the_page_does_what_it_says(cluster):
    assert Reader(cluster).read(PAGE) > 10


BROKEN = r"""#!/bin/sh
while getopts R:G:T:cur:x:g: o; do [ "$o" != R ] || r=$OPTARG; done
case ${0##*/} in
start) %(start)s ;;
stop) %(stop)s ;;
monitor_start) %(monitor_start)s ;;
monitor_stop) %(monitor_stop)s ;;
validate) ;;
esac
"""
WRONG = [        # faulty methods, and the check that must find the fault
    ("sleep 1000 & exit 0", "exit 0", "start-stop", "processes that it had started still run: /usr/bin/sleep"),
    ("exit 1", "exit 0", "start-stop", "Start exited with 1"),
    ("mkdir /run/here", "rmdir /run/here", "stop-twice", "Stop exited with 1"),
    ("exit 0", "exit 3", "stop-first", "Stop exited with 3"),
    ("exit 0", "sleep 1000", "stop-first", "Stop timed out"),
    ("exit 0", "exit 0", "wrong-values", "Validate accepts Confdir=/nonexistent/agentcheck"),
    ("[ -e /run/up ] || { touch /run/up; sleep 2; touch /run/done; }", "if [ -e /run/up ]; then rm /run/done && rm /run/up; fi", "start-killed",
     "Stop exited with 1"),
]
RTR = """RESOURCE_TYPE = "broken"; RT_VERSION = "1"; RT_DESCRIPTION = "d"; RT_BASEDIR = /opt/broken;
START = start; STOP = stop; VALIDATE = validate;
{ PROPERTY = Stop_timeout; DEFAULT = 2; MIN = 1; }
{ PROPERTY = Confdir; EXTENSION; STRING; DEFAULT = "/etc"; DESCRIPTION = "d"; }
"""


def check_broken(cluster, start, stop, check, **monitor):
    methods = {"start": start, "stop": stop, "monitor_start": "", "monitor_stop": "", **monitor}
    rtr = RTR.replace("VALIDATE", "".join(f"{name.upper()} = {name}; " for name in monitor) + "VALIDATE")
    cluster.lab.exec("node2", "mkdir", "-p", "/opt/broken")
    cluster.lab.exec("node2", "sh", "-c", "cd /opt/broken; cat >agent; chmod 755 agent; "
                     f"for m in validate {' '.join(methods)}; do ln -sf agent $m; done", input=BROKEN % methods)
    cluster.lab.exec("node2", "sh", "-c", "cat >/opt/broken/rtr", input=rtr)
    return cluster.cmd("node2", "agentcheck", "/opt/broken/rtr", "-t", check)


@pytest.mark.long
def test_agentcheck_sees_trust_in_an_old_pid_file(cluster):
    done = check_broken(cluster, "kill -0 $(cat /etc/b.pid) || { sleep 1000 & echo $! >/etc/b.pid; }", "kill $(cat /etc/b.pid); rm /etc/b.pid",
                        "stale-pid-file")
    assert done.returncode == 1 and "Start succeeds and starts nothing; Stop kills that process" in done.stdout, done.stdout + done.stderr


@pytest.mark.long
@pytest.mark.parametrize("redirect, warns", [("", True), (">/dev/null 2>&1", False)])
def test_agentcheck_sees_a_child_that_holds_the_output(cluster, redirect, warns):
    done = check_broken(cluster, f"(sleep 0.2; exec sleep 1000 {redirect}) & echo $! >/run/pid", "kill $(cat /run/pid)", "output-held")
    assert done.returncode == 0 and ("keeps the output of Start open" in done.stdout) == warns, done.stdout + done.stderr


@pytest.mark.long
@pytest.mark.parametrize("monitor_start, monitor_stop, failure", [
    ("", "pkill -fx 'sleep 1001'; exit 0", None),
    ("", "while pkill -f 'do sleep 100[1]'; do sleep 0.01; done", "Monitor_stop has ended the application"),
    ("sleep 1002 >/dev/null 2>&1 &", "", "still running after Monitor_stop: /usr/bin/sleep"),
], ids=["a new worker", "only a worker is left", "the monitor is left"])
def test_agentcheck_tells_workers_from_their_server(cluster, monitor_start, monitor_stop, failure):
    start = ("sh -c 'while :; do sleep 1001; done' >/dev/null 2>&1 & "
             "until pgrep -fx 'sleep 1001'; do sleep 0.01; done")
    done = check_broken(cluster, start, "while pkill -f 'sleep 100[1]'; do sleep 0.01; done", "monitor-twice",
                        monitor_start=monitor_start, monitor_stop=monitor_stop)
    assert done.returncode == bool(failure) and (failure or "0 failures") in done.stdout, done.stdout + done.stderr


@pytest.mark.long
@pytest.mark.parametrize("start, stop, check, text", WRONG, ids=[f"{row[2]} {i}" for i, row in enumerate(WRONG)])
def test_agentcheck_sees_what_is_wrong(cluster, start, stop, check, text):
    done = check_broken(cluster, start, stop, check)
    assert done.returncode == 1 and text in done.stdout, done.stdout + done.stderr
    assert f"  {check}\n" in done.stdout and "1 failures" in done.stdout


@pytest.mark.parametrize("i", [pytest.param(0, marks=pytest.mark.long), 1, pytest.param(2, marks=pytest.mark.long), pytest.param(3, marks=pytest.mark.long)],
                         ids=[row[0] for row in TYPES])
def test_every_type_that_is_shipped_behaves(cluster, i):
    """Runs after the page, because the page installs the methods of the samples."""
    name, _, expected = TYPES[i]
    process = cluster.checks.get(i) or agentcheck(cluster, i)
    out, errors = process.communicate(timeout=180)
    assert process.returncode == 0 and errors == "", f"{name}\n{out}{errors}"
    assert set(re.findall(r"^warn +\d+ ms +(\S+)", out, re.M)) == expected, out
    suite = ET.parse(cluster.lab.disk_path("node1", f"/var/tmp/{i}.xml")).getroot().find("testsuite")
    assert int(suite.get("failures")) == 0 and len(suite) == int(suite.get("tests")) > 20


# The other shipped types.  DISK is a shared disk with a file system; /etc/fstab has it for /srv/data.
SYSTEM_TYPES = {
    "SUNW.SharedAddress": "HostnameList=check-host",
    "SUNW.HAStorage": "ServicePaths=DISK",
    "SUNW.HAStoragePlus": "FilesystemMountPoints=/srv/data",
    "HADS.loghost": "Disk_groups=DISK",
    "DCS.devicegroup": "Kind=rawdisk Devices=d1",
    "DCS.filesystem": "MountPoint=/global/data Device=DISK GlobalDevicePaths=check-dg",
}


@pytest.fixture(scope="module")
def disk_lab(make_lab):
    lab = make_lab("-d", nodes=1, clients=0, stage=str(BUILD / "stage"))
    lab.disk_add("data", "32M", kind="scsi")
    lab.sh("node1", "mkdir -p /srv/data /dev/did/dsk; ln -s $(realpath /dev/disk/by-path/*) /dev/did/dsk/d1; mkfs.ext4 -q -b 4096 /dev/did/dsk/d1; "
                    "echo /dev/did/dsk/d1 /srv/data ext4 noauto 0 2 >/etc/fstab")
    return lab


@pytest.mark.long
@pytest.mark.parametrize("name", SYSTEM_TYPES)
def test_the_types_for_addresses_and_disks_behave(disk_lab, name):
    options = [f"-p{text}" for text in SYSTEM_TYPES[name].replace("DISK", "/dev/did/dsk/d1").split()]
    done = disk_lab.exec("node1", "/usr/cluster/bin/agentcheck", name, *options, check=False, timeout=280)
    assert done.returncode == 0 and re.search(r"^ok .* start-stop$", done.stdout, re.M), done.stdout + done.stderr


@pytest.mark.long
def test_agentcheck_waits_for_a_monitor_that_starts_slowly(disk_lab):
    disk_lab.sh("node1", """cp -rL /usr/cluster/lib/rgm/types/filesystem /opt/slow; cd /opt/slow; mkdir real; mv filesystem_probe real
        printf '#!/bin/sh\\nsleep 1; exec /opt/slow/real/filesystem_probe "$@"\\n' >filesystem_probe; chmod 755 filesystem_probe""")
    options = [f"-p{text}" for text in SYSTEM_TYPES["DCS.filesystem"].replace("DISK", "/dev/did/dsk/d1").split()]
    done = disk_lab.exec("node1", "/usr/cluster/bin/agentcheck", "DCS.filesystem", "-b/opt/slow", "-tmonitor-killed", *options, check=False)
    assert re.search(r"^ok .* monitor-killed$", done.stdout, re.M), done.stdout + done.stderr

"""scrgadm, scswitch, scstat and cluster with a stand-in for clusterd: the requests, output and exit code of each form.  REGOLD=1 writes the
golden files again: check the diff before you commit it."""

import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import threading
import time

import pytest
from clusterd_double import ClusterdDouble, Error
from command_samples import CONFIG, JOURNAL, MORE_STATUS, NOT_MEMBER, STATUS, T0, TIMELINE_STATUS, msg

HERE = pathlib.Path(__file__).resolve().parent
SOURCE = HERE.parents[1]
BUILD = SOURCE / os.environ.get("BUILD", "build")      # an absolute $BUILD is not changed
PARHELION = BUILD / "src/cmd/parhelion"
OK, REFUSED, USAGE, DEADLINE, NO_DAEMON, PERMISSION = range(6)
CL_EINVAL, CL_EOP, CL_ENOTCLMODE = 3, 37, 51
CL = {OK: 0, REFUSED: CL_EOP, USAGE: CL_EINVAL, DEADLINE: 31, NO_DAEMON: CL_ENOTCLMODE, PERMISSION: 6}
ANSWERS = {"Status": STATUS, "Config": CONFIG, "GetType": {"name": "SUNW.LogicalHostname:3"}}


@pytest.fixture
def root(tmp_path):
    return tmp_path


@pytest.fixture
def run(root):
    def run(*argv, cwd=None, stdin=None, **env):
        return subprocess.run([PARHELION, *argv], capture_output=True, text=True, timeout=60, cwd=cwd or root, input=stdin,
                              env={**os.environ, "PARHELION_ROOT": str(root), "TZ": "UTC", **env})
    return run


def exit_of(kind, line):
    """The exit code for this error.  Each command family has its own codes."""
    return CL[kind] if line.startswith("cl") else kind


def golden(name, text):
    path = HERE / "golden" / name
    if os.environ.get("REGOLD"):
        path.write_text(text)
    assert text == path.read_text()


# ---- changes: the command line, and the resulting requests ----

def add(name, group, type_, props=None, ext=None):
    return {"op": "resource_add", "rs": name, "rg": group, "type": type_, "props": props or {}, "ext": ext or {},
            "enabled": False}


def type_add(type_, rtr, path, nodes=""):
    return {"op": "type_add", "type": type_, "rtr": rtr, "path": path, "installed_nodes": nodes}


LH = "SUNW.LogicalHostname"
REQUESTS = [
    ("scrgadm -a -t T -f {rtr}", [type_add("T", "RTR text\n", "{rtr}")]),
    ("scrgadm -a -t T -f {rtr} -h *", [type_add("T", "RTR text\n", "{rtr}")]),
    ("scrgadm -a -t T -f T.rtr -h alpha,2", [type_add("T", "RTR text\n", "{rtr}", "alpha,2")]),
    ("scrgadm -a -t ACME.reg", [type_add("ACME.reg", "registered\n", "{reg}/ACME.reg")]),
    ("scrgadm -a -t ACME.reg:2", [type_add("ACME.reg:2", "registered\n", "{reg}/ACME.reg")]),
    ("scrgadm -c -t T -h alpha", [{"op": "type_change", "type": "T", "installed_nodes": "alpha"}]),
    ("scrgadm -c -t T -h *", [{"op": "type_change", "type": "T", "installed_nodes": ""}]),
    ("scrgadm -c -t T -y RT_system=TRUE", [{"op": "type_change", "type": "T", "props": {"RT_system": "TRUE"}}]),
    ("scrgadm -c -t T -h alpha -y RT_system=false",
     [{"op": "type_change", "type": "T", "installed_nodes": "alpha", "props": {"RT_system": "false"}}]),
    ("scrgadm -r -t T", [{"op": "type_remove", "type": "T"}]),
    ("scrgadm -a -g G", [{"op": "group_add", "rg": "G", "props": {}}]),
    ("scrgadm -a -g G -h beta,alpha -y Failback=TRUE -y RG_description=a=b,c",
     [{"op": "group_add", "rg": "G", "props": {"Nodelist": "beta,alpha", "Failback": "TRUE", "RG_description": "a=b,c"}}]),
    ("scrgadm -c -g G -y Pingpong_interval=5", [{"op": "group_change", "rg": "G", "props": {"Pingpong_interval": "5"}}]),
    ("scrgadm -c -g G -h alpha -y Failback=TRUE",
     [{"op": "group_change", "rg": "G", "props": {"Nodelist": "alpha", "Failback": "TRUE"}}]),
    ("scrgadm -c -g G -h beta", [{"op": "group_change", "rg": "G", "props": {"Nodelist": "beta"}}]),
    ("scrgadm -r -g G", [{"op": "group_remove", "rg": "G"}]),
    ("scrgadm -a -j R -t T -g G", [add("R", "G", "T")]),
    ("scrgadm -ajR -gG -tT -y Retry_count=2 -x Confdir_list=/a,/b -x Empty=",
     [add("R", "G", "T", {"Retry_count": "2"}, {"Confdir_list": "/a,/b", "Empty": ""})]),
    ("scrgadm -c -j R -y Retry_count=3", [{"op": "resource_change", "rs": "R", "props": {"Retry_count": "3"}, "ext": {}}]),
    ("scrgadm -c -j R -x A{alpha}=1 -x A{2}=3", [{"op": "resource_change", "rs": "R", "props": {}, "ext": {"A{alpha}": "1", "A{2}": "3"}}]),
    ("scrgadm -c -j R -x A=1 -x B=2", [{"op": "resource_change", "rs": "R", "props": {}, "ext": {"A": "1", "B": "2"}}]),
    ("scrgadm -r -j R", [{"op": "resource_remove", "rs": "R"}]),
    ("scrgadm -a -L -g G -l web1", [add("web1", "G", LH, {}, {"HostnameList": "web1"})]),
    ("scrgadm -a -S -g G -l www,ftp", [add("www", "G", "SUNW.SharedAddress", {}, {"HostnameList": "www,ftp"})]),
    ("scrgadm -a -S -j sa -g G -l www -n eth1@1 -X gamma,4 -y R_description=x",
     [add("sa", "G", "SUNW.SharedAddress", {"R_description": "x"}, {"HostnameList": "www", "NetIfList": "eth1@1", "AuxNodeList": "gamma,4"})]),
    ("scrgadm -a -L -j ip -g G -l web1,web2 -n eth1@1,eth1@2 -y Retry_count=1",
     [add("ip", "G", LH, {"Retry_count": "1"}, {"HostnameList": "web1,web2", "NetIfList": "eth1@1,eth1@2"})]),

    ("scswitch -z -g A -h alpha", [{"op": "group_switch", "rg": "A", "nodes": ["alpha"], "preferred": False}]),
    ("scswitch -z -g A,B -h alpha,2", [{"op": "group_switch", "rg": "A", "nodes": ["alpha", "2"], "preferred": False},
                                       {"op": "group_switch", "rg": "B", "nodes": ["alpha", "2"], "preferred": False}]),
    ("scswitch -z -g A -h ''", [{"op": "group_switch", "rg": "A", "nodes": [], "preferred": False}]),
    ("scswitch -z -g A", [{"op": "group_switch", "rg": "A", "nodes": [], "preferred": True}]),
    ("scswitch -z", [{"op": "group_switch", "rg": "nfs-rg", "nodes": [], "preferred": True}]),
    ("scswitch -Z -g A,B", [{"op": "group_bring", "rg": "A"}, {"op": "group_bring", "rg": "B"}]),
    ("scswitch -Z", [{"op": "group_bring", "rg": "nfs-rg"}]),
    ("scswitch -F -g A", [{"op": "group_offline", "rg": "A"}]),
    ("scswitch -S -h alpha", [{"op": "evacuate", "node": "alpha"}]),
    ("scswitch -S -h alpha -K 60", [{"op": "evacuate", "node": "alpha", "seconds": 60}]),
    ("scswitch -s -g A", [{"op": "group_suspend", "rg": "A"}]),
    ("scswitch -r", [{"op": "group_resume", "rg": "nfs-rg"}]),
    ("scswitch -r -g A", [{"op": "group_resume", "rg": "A"}]),
    ("scswitch -Q -g A -k", [{"op": "group_quiesce", "rg": "A", "kill": True}]),
    ("scswitch -s -k -g A", [{"op": "group_suspend", "rg": "A", "kill": True}]),
    ("scswitch -Q -g A,B", [{"op": "group_quiesce", "rg": "A"}, {"op": "group_quiesce", "rg": "B"}]),
    ("scswitch -R -h alpha,beta -g A", [{"op": "group_restart", "rg": "A", "nodes": ["alpha", "beta"]}]),
    ("scswitch -e -j nfs-ip", [{"op": "resource_enable", "names": ["nfs-ip"], "monitor": False}]),
    ("scswitch -e -M -j nfs-ip", [{"op": "resource_enable", "names": ["nfs-ip"], "monitor": True}]),
    ("scswitch -n -j nfs-res,web-ip,nfs-ip", [{"op": "resource_disable", "names": ["nfs-res", "nfs-ip"], "monitor": False},
                                              {"op": "resource_disable", "names": ["web-ip"], "monitor": False}]),
    ("scswitch -n -j nfs-res,web-ip -h alpha,2", [
        {"op": "resource_disable", "names": ["nfs-res"], "monitor": False, "nodes": ["alpha", "2"]},
        {"op": "resource_disable", "names": ["web-ip"], "monitor": False, "nodes": ["alpha", "2"]}]),
    ("scswitch -e -M -j nfs-ip -h beta", [{"op": "resource_enable", "names": ["nfs-ip"], "monitor": True, "nodes": ["beta"]}]),
    ("scswitch -nM -j nfs-res", [{"op": "resource_disable", "names": ["nfs-res"], "monitor": True}]),
    ("scswitch -o -g A", [{"op": "group_manage", "rg": "A"}]),
    ("scswitch -u -g A", [{"op": "group_unmanage", "rg": "A"}]),
    ("scswitch -c -h alpha -j R,S -f STOP_FAILED", [{"op": "resource_clear", "rs": "R", "nodes": ["alpha"]},
                                                    {"op": "resource_clear", "rs": "S", "nodes": ["alpha"]}]),
]


def words(line):
    return shlex.split(line)


@pytest.fixture
def rtr(root):
    path = root / "T.rtr"
    path.write_text("RTR text\n")
    reg = root / "opt/cluster/lib/rgm/rtreg"
    reg.mkdir(parents=True)
    (reg / "ACME.reg").write_text("registered\n")
    (reg / LH).write_text("logical host\n")
    return {"rtr": str(path), "reg": str(reg)}


@pytest.mark.parametrize("line, want", REQUESTS, ids=[r[0] for r in REQUESTS])
def test_request(line, want, root, run, rtr):
    line = line.replace("{rtr}", rtr["rtr"])
    want = json.loads(json.dumps(want).replace("{rtr}", rtr["rtr"]).replace("{reg}", rtr["reg"]))
    with ClusterdDouble(root, ANSWERS) as clusterd:
        got = run(*words(line))
    assert (got.returncode, got.stdout, got.stderr) == (OK, "", "")
    assert clusterd.requests == sorted(want, key=json.dumps)
    assert all(words(p["cmd"]) == words(line) for m, p in clusterd.calls if m == "Request")


def test_verbose_output(root, run):
    with ClusterdDouble(root, ANSWERS):
        got = run("scrgadm", "-a", "-g", "G", "-v")
    assert (got.returncode, got.stdout, got.stderr) == (OK, "scrgadm:  Done - create resource group G.\n", "")


def test_logical_host_registers_its_type_first(root, run, rtr):
    if pathlib.Path("/usr/cluster/lib/rgm/rtreg", LH).exists():
        pytest.skip("an installed type comes before the one of this test")
    with ClusterdDouble(root, {"GetType": Error("NotFound", code=13, message="no")}) as clusterd:
        assert run("scrgadm", "-a", "-L", "-g", "G", "-l", "web1").returncode == OK
    ops = [p["request"]["op"] for m, p in clusterd.calls if m == "Request"]
    assert ops == ["type_add", "resource_add"]
    assert clusterd.requests[1]["rtr"] == "logical host\n"


def test_history_quotes_arguments_with_spaces(root, run):
    argv = ["scrgadm", "-c", "-g", "G", "-y", "RG_description=two 'words'", "-y", "Pathprefix="]
    with ClusterdDouble(root) as clusterd:
        run(*argv)
    assert shlex.split(clusterd.calls[0][1]["cmd"]) == argv


# ---- errors that the command itself finds: it sends no request ----

WRONG = [
    ("scrgadm", USAGE, "The options do not say what to do"),
    ("scrgadm -a", USAGE, "is missing"),
    ("scrgadm -a -g", USAGE, "-g needs an argument"),
    ("scrgadm -Q", USAGE, "There is no option -Q"),
    ("scrgadm --frob", USAGE, "There is no option --frob"),
    ("scrgadm -a -g G extra", USAGE, '"extra" is not expected here'),
    ("scrgadm -a -g G -x A=1", USAGE, "-x does not go with the other options"),
    ("scrgadm -a -c -g G", USAGE, "does not go with the other options"),
    ("scrgadm -a -g G -g H", USAGE, "-g is given twice"),
    ("scrgadm -a -g G -y Failback", USAGE, '-y takes name=value, not "Failback"'),
    ("scrgadm -a -g G -y =1", USAGE, "-y takes name=value"),
    ("scrgadm -a -g G -y A=1 -y a=2", USAGE, "Property a is given twice"),
    ("scrgadm -a -g G -h alpha -y nodelist=beta", USAGE, "-h and property Nodelist mean the same"),
    ("scrgadm -a -g G -h alpha,,beta", USAGE, "a name is empty"),
    ("scrgadm -c -g G", USAGE, "-h or -y must be given"),
    ("scrgadm -c -j R", USAGE, "-y or -x must be given"),
    ("scrgadm -a -g G --deadline 0", USAGE, "--deadline takes a number of seconds"),
    ("scrgadm -a -g G --json", USAGE, "--json does not go with"),
    ("scrgadm -a -S -g G -l h -X ''", USAGE, "-X is empty"),
    ("scrgadm -a -L -g G -l h -X alpha", USAGE, "-X"),
    ("scrgadm -a -t NO.such", REFUSED, "there is no RTR file NO.such in /usr/cluster/lib/rgm/rtreg or"),
    ("scrgadm -a -t ../etc", REFUSED, "not the name of a resource type"),
    ("scrgadm -a -t T -f /nowhere", REFUSED, "cannot open /nowhere"),
    ("scrgadm -a -t T -f /", REFUSED, "/ is not a regular file"),
    ("scswitch", USAGE, "The options do not say what to do"),
    ("scswitch -z -h alpha", USAGE, "-z with -h needs -g"),
    ("scswitch -z -Z", USAGE, "does not go with"),
    ("scswitch -F", USAGE, "-g is missing"),
    ("scswitch -S -h alpha,beta", USAGE, "-S takes one node"),
    ("scswitch -S -h ''", USAGE, "-S takes one node"),
    ("scswitch -R -h '' -g A", USAGE, "-h is empty"),
    ("scswitch -o -g ''", USAGE, "-g is empty"),
    ("scswitch -e -j ''", USAGE, "-j is empty"),
    ("scswitch -c -h alpha -j R -f BOOT_FAILED", USAGE, "BOOT_FAILED is reserved"),
    ("scswitch -c -h alpha -j R -f X", USAGE, '-f "X": only STOP_FAILED can be cleared'),
    ("scswitch -e -j nfs-ip -h ''", USAGE, "-h is empty"), ("scswitch -n -M -j nfs-ip -h ,", USAGE, "a name is empty"),
    ("scswitch -S -h alpha -K soon", USAGE, "-K takes seconds, 0 to 65535"),
    ("scswitch -z -D dg -h alpha", REFUSED, "Failed to enable device group dg - there is no object of this name"),
    ("scswitch -F -D dg", REFUSED, "Failed to take device group dg offline - there is no object"),
    ("scswitch -m -D dg", REFUSED, "Failed to disable device group dg - there is no object"),
    ("scstat -x", USAGE, "There is no option -x"),
    ("scstat -W -v", USAGE, "-v has no effect with these options"),
    ("scstat -Divv", USAGE, "use it with -n, -q or -g"),
    ("cluster", USAGE, "usage: cluster SUBCOMMAND"),
    ("cluster monitor-heartbeat", REFUSED, "(C100037) Failed to run cluster monitor-heartbeat - switching heartbeat monitoring on and off"),
    ("cluster frob", USAGE, 'cluster:  (C100003) There is no subcommand "frob"'),
    ("cluster timeline --since yesterday", USAGE, "--since takes seconds or HH:MM:SS"),
    ("cluster create", USAGE, "--nodes is missing"),
]


@pytest.mark.parametrize("line, code, text", WRONG, ids=[w[0] for w in WRONG])
def test_wrong(line, code, text, root, run):
    with ClusterdDouble(root, ANSWERS) as clusterd:
        got = run(*words(line))
    assert (got.returncode, got.stdout) == (exit_of(code, line), "")
    assert text in got.stderr
    assert re.match(r"sc\w+:  [^ ]|cl\w+:  \(C1000\d\d\) [^ ]|usage: ", got.stderr)
    assert clusterd.requests == []


def test_argument_is_not_text(root, run):
    assert "Argument 3 is not UTF-8 text" in run("scrgadm", "-a", "-g", b"\xff").stderr


def test_rtr_file_is_not_text(root, run):
    (root / "bad").write_bytes(b"RESOURCE\0TYPE")
    got = run("scrgadm", "-a", "-t", "T", "-f", "bad")
    assert got.returncode == REFUSED and "it is not a text file" in got.stderr


# ---- requests that the cluster refuses ----

def refused(text):
    return Error("Refused", code=9, message=text)


@pytest.mark.parametrize("answer, code, text", [
    (refused("resource group A is busy"), REFUSED, "scswitch:  Failed to take resource group A offline - resource group A is busy.\n"),
    (Error("org.varlink.service.PermissionDenied"), PERMISSION,
     "scswitch:  Failed to take resource group A offline - permission denied: root and members of the group cluster-admin may change the "
     "cluster, members of cluster-operate may start, stop and move its services.\n"),
    (Error("org.varlink.service.MethodNotFound", method="x"), REFUSED,
     "scswitch:  Failed to take resource group A offline - clusterd on this node does not know this request "
     "(org.varlink.service.MethodNotFound): it has another version than this command.\n"),
])
def test_refused(answer, code, text, root, run):
    with ClusterdDouble(root, {"Request": answer}):
        got = run("scswitch", "-F", "-g", "A")
    assert (got.returncode, got.stdout, got.stderr) == (code, "", text)


def test_rtr_errors_show_their_position(root, run, rtr):
    with ClusterdDouble(root, {"Request": refused("/x/T.rtr:3:7: expected ;")}):
        got = run("scrgadm", "-a", "-t", "T", "-f", rtr["rtr"])
    assert (got.returncode, got.stderr) == (REFUSED, "scrgadm:  Failed to register resource type T - /x/T.rtr:3:7: expected ;.\n")


def test_each_failure_is_reported_and_the_other_requests_are_done(root, run):
    def answer(p):
        return {} if p["request"]["rg"] in "ACE" else refused(f"{p['request']['rg']} said no")
    with ClusterdDouble(root, {"Request": answer}) as clusterd:
        got = run("scswitch", "-Z", "-g", "A,B,C,D,E")
    assert len(clusterd.requests) == 5
    assert got.returncode == REFUSED
    assert got.stderr == ("scswitch:  Failed to bring resource group B online - B said no.\n"
                          "scswitch:  Failed to bring resource group D online - D said no.\n")


def test_groups_are_processed_in_parallel(root, run):
    barrier = threading.Barrier(40, timeout=20)

    def answer(_):
        barrier.wait()
        return {}
    with ClusterdDouble(root, {"Request": answer}):
        got = run("scswitch", "-Z", "-g", ",".join(f"g{i}" for i in range(40)))
    assert (got.returncode, got.stderr) == (OK, "")


def test_more_groups_than_connections(root, run):
    with ClusterdDouble(root) as clusterd:
        got = run("scswitch", "-Z", "-g", ",".join(f"g{i}" for i in range(700)))
    assert (got.returncode, got.stderr, len(clusterd.requests)) == (OK, "", 700)


def test_unknown_resource_changes_nothing(root, run):
    with ClusterdDouble(root, ANSWERS) as clusterd:
        got = run("scswitch", "-e", "-j", "nfs-ip,none")
    assert (got.returncode, clusterd.requests) == (REFUSED, [])
    assert got.stderr == "scswitch:  Failed to enable resource none - resource none does not exist; nothing was changed.\n"


# ---- clusterd does not run, or does not answer ----

@pytest.mark.parametrize("line", ["scstat", "scrgadm -p", "scrgadm -a -g G", "scswitch -Z", "scswitch -F -g A,B,C",
                                  "scswitch -e -j R", "cluster status", "cluster timers", "cluster timeline",
                                  "scrgadm -a -L -g G -l h"])
def test_daemon_down(line, run, root):
    got = run(*words(line))
    assert (got.returncode, got.stdout) == (exit_of(NO_DAEMON, line), "")
    assert got.stderr.count("\n") == 1
    assert f"clusterd is not running on this node (no process listens at {root}/run/cluster/clusterd.sock)" in got.stderr


def test_daemon_ends(root, run):
    with ClusterdDouble(root) as clusterd:
        clusterd.answers["Request"] = lambda _: [c.shutdown(2) for c in clusterd.connections] and None
        got = run("scswitch", "-F", "-g", "A")
    assert got.returncode == NO_DAEMON and "clusterd ended before it answered" in got.stderr


def test_deadline(root, run):
    def answer(p):
        return {} if p["request"]["rg"] == "A" else None
    begin = time.monotonic()
    with ClusterdDouble(root, {"Request": answer, "Status": None}):
        got = run("scswitch", "-z", "-g", "A,B", "-h", "alpha", "--deadline", "1")
        assert (got.returncode, got.stderr) == (
            DEADLINE, "scswitch:  The request to switch resource group B to alpha may still take effect - not finished "
            "within 1 s (--deadline); the cluster continues with what it has begun; see scstat.\n")
        got = run("scstat", "--deadline", "1")
        assert (got.returncode, got.stdout) == (DEADLINE, "")
        assert got.stderr == ("scstat:  Failed to read the state of the cluster - clusterd did not answer within 1 s "
                              "(--deadline).\n")
    assert 1.9 < time.monotonic() - begin < 20


# ---- listings ----

LISTINGS = [
    ("scstat", "scstat"), ("scstat -p", "scstat"), ("scstat -pvv", "scstat-v"), ("scstat -n", "scstat-n"),
    ("scstat -g", "scstat-g"), ("scstat -q", "scstat-q"), ("scstat -D", "scstat-D"), ("scstat -gn", "scstat-ng"),
    ("scstat -h beta", "scstat-h"), ("scstat -h 2", "scstat-h"), ("scstat -g -v", "scstat-gv"), ("scstat -g -vv", "scstat-gv"),
    ("scrgadm -p", "scrgadm-p"), ("scrgadm -pv", "scrgadm-pv"), ("scrgadm -pvv", "scrgadm-pvv"),
    ("scrgadm -p -g web-rg", "scrgadm-p-g"), ("scrgadm -pv -t LogicalHostname", "scrgadm-pv-t"),
    ("scrgadm -pvv -j nfs-ip", "scrgadm-pvv-j"), ("cluster status --short", "cluster-status-short"),
]

# The sample has two nodes.  Neither of them could continue alone.
NO_DEVICE = ("scstat:  The cluster has two nodes and no quorum device: when one node fails, the other one stops, too. Add a device: clquorum add "
             "-t quorum_server -p qshost=HOST -p secret_file=/etc/scqsd/secret NAME, or for a shared disk clquorum add -p path=DEVICE NAME\n")


@pytest.mark.parametrize("line, name", LISTINGS, ids=[line for line, _ in LISTINGS])
def test_listing(line, name, root, run):
    with ClusterdDouble(root, ANSWERS):
        got = run(*words(line))
    assert (got.returncode, got.stderr) == (OK, NO_DEVICE if line.startswith("scstat") else "")
    golden(name + ".txt", got.stdout)


@pytest.mark.parametrize("line, name", [("scstat -W", "scstat-W"), ("scstat -i", "scstat-i"), ("scstat -Wi -h alpha", "scstat-Wi-h")])
def test_listing_of_optional_status_fields(line, name, root, run):
    with ClusterdDouble(root, {"Status": {**STATUS, **MORE_STATUS}}):
        got = run(*words(line))
    assert (got.returncode, got.stderr) == (OK, NO_DEVICE)
    golden(name + ".txt", got.stdout)


@pytest.mark.parametrize("letter, header", [("W", "-- Cluster Transport Paths --"), ("i", "-- IPMP Groups --")])
def test_listing_without_rows(letter, header, root, run):
    with ClusterdDouble(root, ANSWERS):
        got = run("scstat", "-" + letter)
    lines = got.stdout.splitlines()
    assert got.returncode == OK and lines[0] == header and len(lines) == 5


def test_cures_use_the_commands_of_the_same_family(root, run):
    text = "the group is not offline: scswitch -F -g web first (scswitch -c -h node1 -j RESOURCE -f STOP_FAILED)"
    with ClusterdDouble(root, {**ANSWERS, "Request": refused(text)}):
        assert text in run("scrgadm", "-r", "-g", "A").stderr
        assert "clresourcegroup offline web first (clresource clear -n node1 RESOURCE)" in run("clrg", "manage", "web-rg").stderr


def test_clinfo(root, run):
    assert run("clinfo").returncode == 1 and "does not run on this machine" in run("clinfo").stderr
    with ClusterdDouble(root, {"GetCluster": {"self_id": 2}}):
        assert [(run(*line.split()).returncode, run(*line.split()).stdout) for line in ("clinfo", "clinfo -n", "clinfo -h", "clinfo -nh")] == [
            (OK, ""), (OK, "2\n"), (OK, "64\n"), (OK, "2\n64\n")]
    assert run("scinstall", "-p").stdout == "3.3\n"
    assert run("scinstall", "-pv").stdout.startswith("Sun Cluster 3.3 interfaces, by Parhelion ")
    assert run("scinstall").returncode == REFUSED
    assert create(run, root, description(), "-n", "node2").returncode == OK
    assert (root / "etc/cluster/release").read_text().startswith("Sun Cluster 3.3 ")


def test_labels_for_scripts(root, run):
    """The words after a label, split as in a script."""
    with ClusterdDouble(root, ANSWERS):
        out = run("scstat").stdout
    assert re.findall(r"Cluster node: +(\S+) +(\S+)\n", out) == [("alpha", "Online"), ("beta", "Offline")]
    assert ("a-group-with-a-very-long-name", "beta", "Unmanaged") in re.findall(r"Group: (\S+) +(\S+) +(\S+)\n", out)
    assert "Online    Online - LogicalHostname online.\n" in out
    assert "Online_not_monitored Faulted - probe failed\n" in out


def test_json(root, run):
    with ClusterdDouble(root, ANSWERS):
        assert json.loads(run("scstat", "--json").stdout) == STATUS
        groups = json.loads(run("scstat", "-g", "--json").stdout)
        assert groups["groups"] == STATUS["groups"] and "nodes" not in groups and "quorum" not in groups
        config = json.loads(run("scrgadm", "-p", "--json").stdout)
        assert config == {"types": CONFIG["types"], "groups": CONFIG["groups"], "resources": []}
        only = json.loads(run("scrgadm", "-p", "-j", "web-ip", "--json").stdout)
        assert [r["name"] for r in only["resources"]] == ["web-ip"] and only["types"] == [] == only["groups"]
        assert json.loads(run("cluster", "status", "--json").stdout) == STATUS
        timers = json.loads(run("cluster", "timers", "--json").stdout)
        assert 0 < timers["token_ms"] < timers["takeover_ms"]


@pytest.mark.parametrize("line, text", [
    ("scrgadm -p -g none", "scrgadm:  Failed to print resource group none - there is no resource group none.\n"),
    ("scrgadm -p -j none", "scrgadm:  Failed to print resource none - there is no resource none.\n"),
    ("scrgadm -p -t none", "scrgadm:  Failed to print resource type none - there is no resource type none.\n"),
    ("scstat -h none", "scstat:  Failed to show node none - the configuration has no such node.\n"),
])
def test_listing_of_nothing(line, text, root, run):
    with ClusterdDouble(root, ANSWERS):
        got = run(*words(line))
    assert (got.returncode, got.stdout, got.stderr) == (REFUSED, "", text)


def test_not_a_member(root, run):
    with ClusterdDouble(root, {"Status": NOT_MEMBER, "Request": refused("this node is not a member of the cluster: " +
                                                                        NOT_MEMBER["waiting_for"])}):
        got = run("scstat")
        assert got.returncode == REFUSED
        assert "Cluster node:     alpha               Offline" in got.stdout
        assert got.stderr.startswith("scstat:  This node (alpha) is not a member of the cluster and may show old data - ")
        assert NOT_MEMBER["waiting_for"] in got.stderr
        got = run("scswitch", "-F", "-g", "A")
        assert got.returncode == REFUSED and "waiting for quorum" in got.stderr
        assert "! This node is not a member\n" in run("cluster", "status", "--short").stdout


def test_status_of_another_version(root, run):
    """The command must not crash if fields are missing or have another type."""
    for status in ({}, {"nodes": "x", "groups": [1, {"nodes": [2], "resources": [None]}], "quorum": []}):
        with ClusterdDouble(root, {"Status": status, "Config": status, "Journal": {"entries": [1, {"e": "msg"}, {"e": "view"}]}}):
            for line in ("scstat", "scrgadm -pvv", "cluster status", "cluster status --short", "cluster timeline"):
                assert run(*words(line)).returncode == OK


# ---- help, manual ----

COMMANDS = ["scrgadm", "scswitch", "scstat", "cluster create", "cluster corosync-conf", "cluster status", "cluster timeline",
            "cluster timers", "cluster apply", "cluster diff", "cluster export", "cluster history", "cluster show-schema",
            "cluster undo"]


@pytest.mark.parametrize("command", COMMANDS)
def test_help(command, run):
    got = run(*command.split(), "--help")
    assert got.returncode == OK and got.stderr == ""
    assert got.stdout.startswith(command + ": ") and "--deadline SECONDS" in got.stdout


def test_values_per_node_are_shown(root, run):
    workers = {"name": "Workers", "value": "4", "extension": True, "type": "INT", "tunable": "ANYTIME", "description": "",
               "values": {"beta": "8"}}
    group = CONFIG["groups"][0]
    config = {**CONFIG, "groups": [{**group, "resources": [{**group["resources"][1], "properties": [workers]}]}]}
    with ClusterdDouble(root, {"Config": config}):
        lines = run("scrgadm", "-pvv", "-j", "nfs-res").stdout.splitlines()
    assert [" ".join(line.split()) for line in lines if "property value" in line] == [
        "(nfs-rg:nfs-res:Workers) Res property value: 4", "(nfs-rg:nfs-res:Workers{beta}) Res property value: 8"]


@pytest.mark.parametrize("command", ["pmfadm", "hatimerun", "halockrun"])
def test_manual_has_every_option_of_usage(command, run):
    """These commands have no --help.  Without arguments they print their usage, in which "-av" means -a and -v."""
    page = (SOURCE / "docs/man" / f"{command}.1m.scd").read_text().replace("\\", "")
    usage = run(command).stderr
    given = re.findall(r"(?<![\w-])--?[a-zA-Z][\w-]*", usage[usage.index("usage:"):])
    options = {o for w in given for o in ([w] if w.startswith("--") else ["-" + letter for letter in w[1:]])}
    assert len(options) > 3
    for option in sorted(options):
        assert f"\n*{option}*" in page, f"{option} of {command}"


def test_called_by_its_name(root):
    link = root / "scstat"
    link.symlink_to(PARHELION)
    got = subprocess.run([link, "--help"], capture_output=True, text=True, timeout=20)
    assert got.stdout.startswith("scstat: ")


# ---- cluster timeline ----

@pytest.mark.parametrize("line, name", [("cluster timeline", "timeline"), ("cluster timeline -g nfs-rg", "timeline-g")])
def test_timeline(line, name, root, run):
    with ClusterdDouble(root, {"Status": TIMELINE_STATUS, "Journal": {"entries": JOURNAL}}) as clusterd:
        got = run(*words(line))
    assert (got.returncode, got.stderr) == (OK, "")
    golden(name + ".txt", got.stdout)
    assert clusterd.calls[-1] == ("Journal", {"since_ms": 0})


def test_timeline_json(root, run):
    with ClusterdDouble(root, {"Status": TIMELINE_STATUS, "Journal": {"entries": JOURNAL}}):
        story = json.loads(run("cluster", "timeline", "--json").stdout)
    title = [i["title"] for i in story["incidents"]]
    assert title[2] == "gamma lost: last heard 431 ms before"
    facts = story["incidents"][2]["facts"]
    assert facts[0]["delta_ms"] == 0 and facts == sorted(facts, key=lambda f: f["at"])
    assert {"group", "node", "kind", "text", "tone", "at", "delta_ms", "state", "silent_ms"} == set(facts[0])


def test_timeline_of_interruptions(root, run):
    """The journal does not say that nfs-rg ran on gamma; the reason of the decision does.  The first start fails."""
    def started(at, ok, state, rs="nfs-res"):
        return msg(at + 100, 2, t="rgm.rep", rg="nfs-rg", state=state, runs=[{"rs": rs, "method": "Start", "at": T0 + at, "ms": 90, "ok": ok}])

    journal = [e for e in JOURNAL if e["w"] < T0 + 210] + [
        msg(210, 1, t="rgm.dec", rg="nfs-rg", do="online", node=2, why="gamma died (lease)"),
        started(219, False, "OFFLINE"), started(5309, True, "ONLINE"),
        msg(9000, 1, t="rgm.dec", rg="nfs-rg", do="rs_restart", rs="nfs-res", node=2, why="resource nfs-res asked."),
        msg(9001, 1, t="rgm.dec", rg="nfs-rg", do="rs_restart", rs="other", node=2),
        started(9010, True, "ONLINE"), started(9110, True, "ONLINE", "other"),
        msg(15000, 1, t="rgm.dec", rg="nfs-rg", do="offline", node=2, why="by root")]
    with ClusterdDouble(root, {"Status": {**TIMELINE_STATUS, "groups": []}, "Journal": {"entries": journal}}):
        assert [line for line in run("cluster", "timeline", "--short").stdout.splitlines() if line.startswith(" ")] == [
            "  nfs-rg was interrupted for 5.830 s (gamma died): detection 0.431, lease 0.209, failed 0.100, wait 5.000, start 0.090",
            "  nfs-rg was interrupted for at least 0.200 s (resource nfs-res asked): start 0.200",
            "  nfs-rg stopped (by root); the journal has no later start"]
        story = json.loads(run("cluster", "timeline", "--json", "--at", f"@{T0 - 300}").stdout)
        assert story["before"]["gamma"] == {"node": "UP", "group nfs-rg": "ONLINE"}
        assert [incident["at"] - T0 for incident in story["incidents"]] == [0]
        assert "has none at that time" in run("cluster", "timeline", "--at", "@5").stderr
        assert "--at takes seconds" in run("cluster", "timeline", "--at", "@x").stderr


def test_timeline_of_a_restart_that_is_faster_than_its_decision(root, run):
    """This node has read the decision only after the other one has begun both methods."""
    runs = [{"rs": "r", "method": "Stop", "at": T0 + 80, "ms": 10, "ok": True}, {"rs": "r", "method": "Start", "at": T0 + 90, "ms": 60, "ok": True}]
    journal = [JOURNAL[0], msg(0, 2, t="rgm.rep", rg="g", state="ONLINE"), msg(100, 1, t="rgm.dec", rg="g", do="rs_restart", rs="r", node=2),
               msg(160, 2, t="rgm.rep", rg="g", state="ONLINE", runs=runs)]
    with ClusterdDouble(root, {"Status": {**TIMELINE_STATUS, "groups": []}, "Journal": {"entries": journal}}):
        assert "g was interrupted for 0.070 s" in run("cluster", "timeline", "--short").stdout


def test_timeline_has_one_incident_for_a_death(root, run):
    """Half of the groups wait for heartbeat_timeout, and the starts end 3 s apart.  What follows the takeover is another incident."""
    journal = [e for e in JOURNAL if e["w"] < T0 + 210]
    for i in range(10):
        decided, ms = 210 if i < 5 else 10000, 3000 * (i + 1)
        journal += [msg(decided, 1, t="rgm.dec", rg=f"g{i}", do="online", node=2, why="gamma died (lease)"),
                    msg(decided + 1, 2, t="rgm.rep", rg=f"g{i}", state="PENDING_ONLINE"),
                    msg(decided + ms + 2, 2, t="rgm.rep", rg=f"g{i}", state="ONLINE",
                        runs=[{"rs": f"r{i}", "method": "Start", "at": T0 + decided + 1, "ms": ms, "ok": True}])]
    journal += [msg(50000, 1, t="rgm.dec", rg="g0", do="offline", node=2, why="by root"), msg(53000, 2, t="rgm.rep", rg="g0", state="OFFLINE"),
                msg(53001, 1, t="rgm.dec", rg="g0", do="online", node=1, why="by root"),
                msg(53100, 1, t="rgm.rep", rg="g0", state="ONLINE", runs=[{"rs": "r0", "method": "Start", "at": T0 + 53002, "ms": 90}])]
    with ClusterdDouble(root, {"Status": {**TIMELINE_STATUS, "groups": []}, "Journal": {"entries": sorted(journal, key=lambda e: e["w"])}}):
        incidents = [i for i in json.loads(run("cluster", "timeline", "--short", "--json").stdout)["incidents"] if i["at"] >= T0]
        assert [(i["at"] - T0, len(i["interruptions"])) for i in incidents] == [(0, 10), (50000, 1), (53000, 0)]
        assert incidents[0]["title"].startswith("gamma lost")
        switch = json.loads(run("cluster", "timeline", "--json", "--at", f"@{T0 + 50000}").stdout)
        assert [incident["at"] - T0 for incident in switch["incidents"]] == [50000, 53000]


@pytest.mark.parametrize("on_alpha, interrupted", [("ONLINE", False), ("OFFLINE", True)])
def test_timeline_knows_the_other_nodes_of_a_group(on_alpha, interrupted, root, run):
    """Only the status tells that the group also ran on alpha."""
    group = {"name": "g", "moved_at": T0, "nodes": [{"node": "alpha", "state": on_alpha}]}
    journal = [JOURNAL[0], msg(0, 1, t="rgm.dec", rg="g", do="offline", node=2), msg(1, 2, t="rgm.rep", rg="g", state="PENDING_OFFLINE")]
    with ClusterdDouble(root, {"Status": {**TIMELINE_STATUS, "groups": [group]}, "Journal": {"entries": journal}}):
        assert ("g stopped" in run("cluster", "timeline", "--short").stdout) == interrupted


@pytest.mark.parametrize("lost_quorum, epoch, formed, lengths", [
    (True, 5, True, ["40.000"]),
    (True, 6, True, ["at most 40.000"]),        # the others had an epoch without this node
    (False, 5, True, ["at most 69.000"]),       # a power cut leaves no entry
    (True, 6, False, []), (False, 6, False, [])])
def test_timeline_of_a_total_outage(lost_quorum, epoch, formed, lengths, root, run):
    journal = [e for e in JOURNAL if e["w"] < T0] + lost_quorum * [{"w": T0, "e": "cmm", "text": "CMM: Cluster lost operational quorum; ..."}] + [
        {"w": T0 + 20000, "e": "view", "nodes": [1], "first": True},
        {"w": T0 + 39990, "e": "epoch", "epoch": epoch, "members": [1, 2], "formed": formed}, msg(40000, 2, t="ready"), msg(40010, 1, t="ready")]
    with ClusterdDouble(root, {"Status": TIMELINE_STATUS, "Journal": {"entries": journal}}):
        assert re.findall("the whole cluster was down for (.*) s, from .* to ", run("cluster", "timeline", "--short").stdout) == lengths


def test_timeline_after_a_reboot(root, run):
    journal = [JOURNAL[0], {"w": T0, "e": "view", "nodes": [1], "silent": {}, "first": True}]
    with ClusterdDouble(root, {"Status": TIMELINE_STATUS, "Journal": {"entries": journal}}):
        got = run("cluster", "timeline").stdout
    assert "new view: alpha\n" in got and "lost" not in got


def test_timeline_of_a_timeout(root, run):
    waits = "pid 7 (mount.nfs) waits in rpc_wait, uninterruptible; 2 other processes"
    journal = JOURNAL + [
        msg(21000, 2, t="rgm.rep", v=1, rg="nfs-rg", state="ERROR_STOP_FAILED", runs=[
            {"rs": "nfs-res", "method": "Stop", "at": T0 + 20900, "ms": 60012, "ok": False, "timed_out": True, "stuck": waits}]),
        msg(22000, 1, t="rgm.req", id="1-9-2", op="resource_change", rs="nfs-res", by="root@alpha", cmd="clrs set -p a=b nfs-res"),
        msg(23000, 2, t="rgm.ran", v=1, id="1-9-2", exit=-1, timed_out=True, output="noise", stuck=waits)]
    with ClusterdDouble(root, {"Status": TIMELINE_STATUS, "Journal": {"entries": journal}}):
        got = run("cluster", "timeline").stdout
    assert f"  beta: Stop of nfs-res, 60012 ms, timed out: {waits}\n" in got
    assert re.search(rf"  beta times out on .*nfs-res: {re.escape(waits)}\n", got)


@pytest.mark.parametrize("since, back_s", [("90", 90), ("00:00:00", None)])
def test_timeline_since(since, back_s, root, run):
    with ClusterdDouble(root, {"Status": STATUS, "Journal": {"entries": []}}) as clusterd:
        assert run("cluster", "timeline", "--since", since).returncode == OK
    asked = clusterd.calls[-1][1]["since_ms"] / 1000
    want = time.time() - back_s if back_s else time.time() // 86400 * 86400
    assert abs(asked - want) < 5


def read_terminal(fd):
    """All that was written to a terminal whose other side is closed.  One read may give only a part."""
    data = b""
    with pytest.raises(OSError):        # EIO is the end
        while part := os.read(fd, 65536):
            data += part
    return data.decode()


def test_timeline_has_colour_only_on_a_terminal(root):
    import pty
    with ClusterdDouble(root, {"Status": TIMELINE_STATUS, "Journal": {"entries": JOURNAL}}):
        parent, child = pty.openpty()
        env = {**os.environ, "PARHELION_ROOT": str(root)}
        env.pop("NO_COLOR", None)
        subprocess.run([PARHELION, "cluster", "timeline", "-g", "other-rg"], stdout=child, timeout=20, env=env, check=True)
        os.close(child)
        text = read_terminal(parent)
        os.close(parent)
    assert "\033[31mfailed: scswitch" in text


# ---- cluster create, cluster corosync-conf ----

KEY = bytes(range(128))


def description(**changes):
    d = {"name": "demo", "takeover_time_ms": 640, "cluster_id": "0x3908EE1C", "authkey": KEY.hex(), "nodes": [
        {"name": "node1", "id": 1, "links": ["10.88.1.1", "10.88.2.1"]},
        {"name": "node2", "id": 2, "links": ["10.88.1.2", {"adapter": "eth2", "address": "10.88.2.2"}], "votes": 0}]}
    d.update(changes)
    return {k: v for k, v in d.items() if v is not None}


def create(run, root, d, *args):
    (root / "cluster.json").write_text(json.dumps(d))
    return run("cluster", "create", "-i", "cluster.json", *args)


def mode(path):
    return path.stat().st_mode & 0o7777


def test_create(root, run):
    got = create(run, root, description(), "-n", "node2")
    assert (got.returncode, got.stdout, got.stderr) == (OK, "", "")
    table, nodeid = root / "etc/cluster/ccr/global/infrastructure", root / "etc/cluster/nodeid"
    key = root / "etc/corosync/authkey"
    golden("infrastructure.txt", table.read_text())
    assert (nodeid.read_text(), key.read_bytes()) == ("2\n", KEY)
    assert (mode(table), mode(key), mode(nodeid), mode(table.parent)) == (0o600, 0o400, 0o644, 0o700)
    assert sorted(p.name for p in table.parent.iterdir()) == ["infrastructure"]

    before = table.read_text()
    got = create(run, root, description(name="other"), "-n", "node2")
    assert got.returncode == CL_EOP and "already is a node of a cluster" in got.stderr
    assert table.read_text() == before


def test_create_writes_the_same_table_on_all_nodes(root, run):
    """All nodes start with generation 1, so their tables must be equal.  They must not depend on the node or the time."""
    tables = []
    for node in ("node1", "node2"):
        assert create(run, root, description(cluster_id=None), "-n", node).returncode == OK
        tables.append((root / "etc/cluster/ccr/global/infrastructure").read_bytes())
        shutil.rmtree(root / "etc")
        time.sleep(1.1)
    assert tables[0] == tables[1]
    assert re.search(rb"cluster_id\t0x[0-9A-F]{8}\n", tables[0])


def test_create_keys(root, run):
    (root / "key").write_bytes(KEY)
    assert create(run, root, description(authkey=None, authkey_file="key"), "-n", "node1").returncode == OK
    (root / "etc/cluster/ccr/global/infrastructure").unlink()
    assert create(run, root, description(authkey=None), "-n", "node1").returncode == OK         # uses the existing key
    (root / "etc/cluster/ccr/global/infrastructure").unlink()
    got = create(run, root, description(authkey="00" * 128), "-n", "node1")
    assert got.returncode == CL_EOP and "authkey exists with other content" in got.stderr
    got = create(run, root, description(), "-n", "node2")
    assert got.returncode == CL_EOP and "nodeid exists with other content" in got.stderr


def node(**changes):
    return [{"name": "node1", "id": 1, "links": ["10.88.1.1"], **changes}]


@pytest.mark.parametrize("changes, text", [
    ({"name": "a b"}, "is not a valid cluster name"),
    ({"name": None}, "is not a valid cluster name"),
    ({"takeover_time_ms": 10}, "takeover_time 10 ms is outside 220 to 60000 ms"),
    ({"takeover_time_ms": -1}, "is outside"),
    ({"takeover_time_ms": 10**12}, "is outside"),
    ({"takeover_time_ms": "640"}, "not a whole number"),
    ({"heartbeat_timeout_ms": 1000}, "from 2640 to 120000, or equal to takeover_time_ms"),
    ({"heartbeat_timeout_ms": "10000"}, "is a whole number"),
    ({"cluster_id": "demo"}, "is not a 32-bit number"),
    ({"cluster_id": "0x1FFFFFFFF"}, "is not a 32-bit number"),
    ({"nodes": None}, 'has no "nodes"'),
    ({"nodes": ["node1"]}, "is not a JSON object"),
    ({"nodez": []}, 'unknown member "nodez"'),
    ({"nodes": node(link=[])}, 'node "node1" has an unknown member "link"'),
    ({"nodes": node(id=0)}, '"id" must be a number from 1 to 64'),
    ({"nodes": node(id=65)}, '"id" must be a number from 1 to 64'),
    ({"nodes": node(name="x\ty")}, "is not a valid node name"),
    ({"nodes": node(links=[])}, '"links" must hold 1 to 8'),
    ({"nodes": node(links=["1.2.3.%d" % i for i in range(9)])}, '"links" must hold 1 to 8'),
    ({"nodes": node(links=["host"])}, '"host" is not an IP address'),
    ({"nodes": node(votes=2)}, '"votes" must be 0 or 1'),
    ({"nodes": node() + node()}, "id 1 is already used by another node"),
    ({"nodes": node() + node(id=2)}, "name node1 is already used by another node"),
    ({"nodes": node() + node(id=2, name="node2")}, "address 10.88.1.1 is already used by another node"),
    ({"nodes": node() + node(id=2, name="node2", links=["1.1.1.1", "1.1.1.2"])}, "the nodes before it have 1"),
    ({"nodes": node(name="other")}, "the description has no node node1"),
    ({"authkey": "00"}, '"authkey" must be 256 hexadecimal digits'),
    ({"authkey": "x" * 256}, '"authkey" must be 256 hexadecimal digits'),
    ({"authkey_file": "key"}, "exclude each other"),
    ({"authkey": None, "authkey_file": "none"}, "cannot open ./none"),
])
def test_create_wrong(changes, text, root, run):
    got = create(run, root, description(**changes), "-n", "node1")
    assert got.returncode == CL_EOP
    assert got.stderr.startswith("cluster:  (C100037) Failed to create the cluster - ") and text in got.stderr
    assert not (root / "etc/cluster/ccr/global/infrastructure").exists()


def test_create_generates_the_key_on_the_first_node(root, run):
    got = create(run, root, description(authkey=None), "-n", "node2")
    assert got.returncode == CL_EOP and "the key of the interconnect is missing" in got.stderr and "on its first node" in got.stderr
    got = create(run, root, description(authkey=None), "-n", "node1", "--dry-run")
    assert (got.returncode, got.stdout.count("would ")) == (OK, 7) and not (root / "etc").exists()
    got = create(run, root, description(authkey=None), "-n", "node1")
    assert got.returncode == OK and "cluster create -i /root/description.json" in got.stdout
    assert "no quorum device" in got.stdout and "clquorum add" in got.stdout
    made = root / "etc/cluster/description.json"
    assert mode(made) == 0o600
    assert json.loads(made.read_text()) == description(authkey=(root / "etc/corosync/authkey").read_bytes().hex())
    shutil.copy(made, root / "cluster.json")
    shutil.rmtree(root / "etc")
    got = run("cluster", "create", "-i", "cluster.json", "-n", "node2")
    assert (got.returncode, got.stdout, got.stderr) == (OK, "", "")


def test_create_undoes_its_changes_after_an_error(root, run):
    """The table is written last.  If that fails, all other files are removed."""
    (root / "etc/cluster/ccr").mkdir(parents=True)
    (root / "etc/cluster/ccr/global").write_text("in the way")
    got = create(run, root, description(authkey=None), "-n", "node1")
    assert got.returncode == CL_EOP and "ccr/global" in got.stderr
    assert [p.name for p in (root / "etc").rglob("*") if p.is_file()] == ["global"]


JOIN = {"join": "node3", "generation": 12, "authkey": KEY.hex(), "table": {
    "cluster.name": "demo", "cluster.nodes.1.name": "node1", "cluster.nodes.3.name": "node3"}}


def test_create_from_a_join_description(root, run):
    assert create(run, root, JOIN).returncode == OK
    assert (root / "etc/cluster/nodeid").read_text() == "3\n"
    assert (root / "etc/cluster/ccr/global/infrastructure").read_text().startswith("ccr_gennum\t12\n")


@pytest.mark.parametrize("changes, text", [
    ({"table": None}, "not a join description"), ({"generation": 0}, "not a join description"),
    ({"table": {"cluster.nodes.3.name": 3}}, "is not a text"), ({"join": "node4"}, "has no node node4"),
])
def test_create_from_a_wrong_join_description(changes, text, root, run):
    got = create(run, root, {**JOIN, **changes})
    assert got.returncode == CL_EOP and text in got.stderr
    assert not (root / "etc/cluster").exists()


def test_create_from_invalid_json(root, run):
    (root / "cluster.json").write_text('{\n  "name": }')
    got = run("cluster", "create", "-i", "cluster.json")
    assert got.returncode == CL_EOP and "cluster.json:2:" in got.stderr


def test_corosync_conf(root, run):
    create(run, root, description(), "-n", "node1")
    got = run("cluster", "corosync-conf")
    assert (got.returncode, got.stderr) == (OK, "")
    golden("corosync.conf", got.stdout.replace(str(root), ""))
    got = run("cluster", "corosync-conf", "-w")
    assert (got.returncode, got.stdout, got.stderr) == (OK, "", "")
    conf = root / "etc/corosync/corosync.conf"
    assert conf.read_text().replace(str(root), "") == (HERE / "golden/corosync.conf").read_text()
    assert mode(conf) == 0o644
    assert run("cluster", "corosync-conf", "-w").returncode == OK       # again, replaces the old file


@pytest.mark.skipif(os.geteuid() != 0 or not shutil.which("corosync") or not shutil.which("unshare"),
                    reason="needs root, corosync and unshare")
@pytest.mark.parametrize("takeover_ms", [480, 640, 3000, 60000])
def test_corosync_accepts_its_configuration(takeover_ms, root, run):
    create(run, root, description(takeover_time_ms=takeover_ms), "-n", "node1")
    assert run("cluster", "corosync-conf", "-w").returncode == OK
    got = subprocess.run(["unshare", "-nm", "sh", "-c", "mount -t tmpfs none /var/lib; mkdir /var/lib/corosync; "
                          "ip link set lo up; ip addr add 10.88.1.1/24 dev lo; "
                          f"ip addr add 10.88.2.1/24 dev lo; exec corosync -t -c {root}/etc/corosync/corosync.conf"],
                         capture_output=True, text=True, timeout=60)
    assert got.returncode == 0, got.stderr


def test_corosync_conf_without_a_cluster(root, run):
    got = run("cluster", "corosync-conf")
    assert got.returncode == CL_EOP and "this machine is not a node of a cluster" in got.stderr
    create(run, root, description(), "-n", "node1")
    table = root / "etc/cluster/ccr/global/infrastructure"
    table.write_text(table.read_text().replace("node1", "node9"))
    got = run("cluster", "corosync-conf", "-w")
    assert got.returncode == CL_EOP and "checksum" in got.stderr
    assert not (root / "etc/corosync/corosync.conf").exists()

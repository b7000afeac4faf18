"""The commands of the 2.x API with a stand-in for clusterd: each form, what it prints, and which requests it sends."""
import copy
import subprocess

import pytest
from clusterd_double import ClusterdDouble
from command_samples import outside
from hads_samples import ANSWERS, CONFIG, STATUS
from test_commands import BUILD, SOURCE, golden, root, run, words  # noqa: F401

USAGE, REFUSED, PERMISSION, NO_CLUSTER = 1, 2, 3, 4

PRINTED = [
    ("haget -f syslog_facility", "daemon"), ("haget -f pathprefix hahost1", "/hahost1"), ("haget -f pathprefix -h hahost1", "/hahost1"),
    ("haget -S -a 2.0 -f names_on_subnets -h hahost1", "hahost1 hahost1-b"), ("haget -f names_on_subnets -h beta", "beta"),
    ("haget -f vfstab_file -h hahost1", "/etc/opt/SUNWcluster/conf/hanfs/vfstab.hahost1"), ("haget -f master -h hahost1", "alpha"),
    ("haget -f master -h hahost2", ""), ("haget -f all_logical_hosts", "hahost1\nhahost2\nhahost3"), ("haget -S -f all_logical_hosts", "hahost1 hahost2 hahost3"),
    ("haget -f all_physical_hosts", "alpha\nbeta"), ("haget -f mastered", "hahost1"), ("haget -f not_mastered", "hahost2\nhahost3"),
    ("haget -f physical_hosts -h hahost2", "beta\nalpha"), ("haget -f private_links -h beta", "beta-priv0\nbeta-priv1"),
    ("haget -f is_maint -h hahost1", "0"), ("haget -f is_maint -h hahost2", "1"), ("haget -f service_is_on -s hainnamed", "1"),
    ("haget -f service_is_on -s web", "0"),
    ("hareg", "hainnamed\ton\nweb\toff"), ("hareg -q hainnamed -M start_net", "/opt/x/start_net"), ("hareg -q hainnamed -M START_NET", "/opt/x/start_net"),
    ("hareg -q hainnamed -T start_net", "60"), ("hareg -q hainnamed -M abort", ""), ("hareg -q hainnamed -D", "web"), ("hareg -q hainnamed -V", "1.1"),
    ("hareg -q hainnamed -A", "2.0"), ("hareg -q hainnamed -P", "bind9\ndig"), ("hareg -q hainnamed -B", "/opt/x"),
    ("hactl -f cluster_key", "41"), ("hactl -f min_probe_timeout_secs", "60"),
]


@pytest.mark.parametrize("line, text", PRINTED, ids=[row[0] for row in PRINTED])
def test_values(line, text, root, run):  # noqa: F811
    with ClusterdDouble(root, ANSWERS):
        got = run(*words(line))
    assert (got.returncode, got.stderr, got.stdout) == (0, "", text + "\n" if text or line.startswith("hareg") else "")


@pytest.mark.parametrize("line, name", [("hareg -q hainnamed", "hareg-q"), ("scconf demo -p", "scconf-hads-p")])
def test_listings(line, name, root, run):  # noqa: F811
    with ClusterdDouble(root, ANSWERS):
        got = run(*words(line))
    assert (got.returncode, got.stderr) == (0, "")
    golden(name + ".txt", got.stdout)


def test_hastat(root, run):  # noqa: F811
    with ClusterdDouble(root, ANSWERS):
        text = run("hastat", "-m", "5").stdout
    titles = [line for line in text.splitlines() if line.isupper()]
    assert titles == [
        "HIGH AVAILABILITY CONFIGURATION AND STATUS", "CURRENT MEMBERS OF THE CLUSTER", "CONFIGURATION STATE OF THE CLUSTER",
        "UPTIME OF NODES IN THE CLUSTER", "LOGICAL HOSTS MASTERED BY THE CLUSTER MEMBERS", "LOGICAL HOSTS IN MAINTENANCE STATE",
        "STATUS OF PRIVATE NETS IN THE CLUSTER", "STATUS OF PUBLIC NETS IN THE CLUSTER",
        "STATUS OF SERVICES RUNNING ON LOGICAL HOSTS IN THE CLUSTER", "RECENT ERROR MESSAGES FROM THE CLUSTER"]
    assert "LIST OF NODES CONFIGURED IN demo CLUSTER" in text and "alpha is a cluster member" in text


def change(rg, **props):
    return {"op": "group_change", "rg": rg, "props": props}


def switch(rg, node):
    return {"op": "group_switch", "rg": rg, "nodes": [node]}


ON = {"op": "resource_enable", "names": ["web-hahost2"]}
OFF = {"op": "resource_disable", "names": ["hainnamed-hahost1"]}
REQUESTS = [
    ("haswitch beta hahost1", [switch("hahost1", "beta")]),
    ("haswitch beta hahost1 hahost2", [change("hahost2", Auto_start_on_new_cluster="TRUE"), switch("hahost1", "beta"), switch("hahost2", "beta")]),
    ("haswitch -m hahost1", [change("hahost1", Auto_start_on_new_cluster="FALSE"), {"op": "group_offline", "rg": "hahost1"}]),
    ("haswitch -r", [{"op": "reconfigure"}]),
    ("scadmin switch demo beta hahost1", [switch("hahost1", "beta")]),
    ("scadmin switch demo -m hahost1", [change("hahost1", Auto_start_on_new_cluster="FALSE"), {"op": "group_offline", "rg": "hahost1"}]),
    ("scadmin switch demo -r", [{"op": "reconfigure"}]),
    ("hactl -g -s hainnamed -l hahost1 -k 40", [{"op": "control", "tag": "GIVEOVER", "rg": "hahost1", "rs": "hainnamed-hahost1"}]),
    ("hactl -n -g -s hainnamed -l hahost1", [{"op": "control", "tag": "CHECK_GIVEOVER", "rg": "hahost1", "rs": "hainnamed-hahost1"}]),
    ("hactl -g -s hainnamed -p alpha -L severe", [switch("hahost1", "beta")]),
    ("hactl -t -s hainnamed -l hahost1", []), ("hactl -t -s hainnamed -p beta", [switch("hahost3", "alpha")]),
    ("hactl -r -s hainnamed -k 41", [{"op": "reconfigure"}]), ("hactl -n -r -s hainnamed -k 41", []),
    ("hactl -n -g -s hainnamed -l hahost1 -L minor -k 41", [{"op": "control", "tag": "CHECK_GIVEOVER", "rg": "hahost1", "rs": "hainnamed-hahost1"}]),
    ("hactl -t -s hainnamed -l hahost3 -L severe", [switch("hahost3", "alpha")]),
    ("hareg -y web", [ON]), ("hareg -y hainnamed", []), ("hareg -n hainnamed", [OFF]), ("hareg -Y", [ON]), ("hareg -N", [OFF]),
    ("scconf demo -l 7200", [{"op": "cluster_set", "props": {"loghost_timeout": "7200"}}]),
    ("scconf demo -T 800", [{"op": "cluster_set", "props": {"transition_timeout": "800"}}]),
    ("scconf demo -s hainnamed hahost2", [{"op": "resource_add", "rs": "hainnamed-hahost2", "type": "HADS.hainnamed", "rg": "hahost2", "enabled": False,
                                           "props": {"Resource_dependencies": "hahost2-disks", "Resource_dependencies_weak": "web-hahost2"}}]),
    ("scconf demo -s -r web hahost2", [{"op": "resource_remove", "rs": "web-hahost2"}]),
]


@pytest.mark.parametrize("line, requests", REQUESTS, ids=[row[0] for row in REQUESTS])
def test_requests(line, requests, root, run):  # noqa: F811
    with ClusterdDouble(root, ANSWERS) as clusterd:
        got = run(*words(line))
        assert (got.returncode, got.stderr) == (0, "")
        assert sorted(map(str, clusterd.requests)) == sorted(map(str, requests))


def test_this_node_knows_what_it_masters(root, run):  # noqa: F811
    """hahost1 is still ONLINE here by the replicated state, and hahost2 not yet."""
    with ClusterdDouble(root, {**ANSWERS, "Status": {**STATUS, "mastered": ["hahost2"]}}):
        got = [run(*words("haget -S -f " + field)).stdout for field in ("mastered", "not_mastered", "master hahost1", "master hahost2", "master hahost3")]
    assert got == ["hahost2\n", "hahost1 hahost3\n", "", "alpha\n", "beta\n"]


def test_register(root, run):  # noqa: F811
    """All options end in the declaration of the type."""
    with ClusterdDouble(root, ANSWERS) as clusterd:
        got = run(*words("hareg -r x -m start=s,stop=t -m FM_CHECK=/c -b /b -t start=9,stop=8 -d web,hainnamed -h hahost2 -v 1.5 -a 1.0 -p one,two"))
        assert (got.returncode, got.stderr) == (0, "")
        rtr = next(r["rtr"] for r in clusterd.requests if r["op"] == "type_add")
        added = [r for r in clusterd.requests if r["op"] == "resource_add"]
    for text in ('RESOURCE_TYPE = "x"', 'RT_VERSION = "1.5"', "API_VERSION = 1;", 'RT_BASEDIR = "/b"', 'PKGLIST = "one", "two"', 'Prenet_start = "s"',
                 'Postnet_stop = "t"', 'Monitor_check = "/c"', 'Prenet_start_timeout; DEFAULT = "9"', 'Postnet_stop_timeout; DEFAULT = "8"',
                 'Monitor_check_timeout; DEFAULT = "60"', 'DEFAULT = "web", "hainnamed"'):
        assert text in rtr
    assert [r["rg"] for r in added] == ["hahost2"]


def test_services_of_the_site(root, run):  # noqa: F811
    folder = root / "etc/cluster/hads.d"
    folder.mkdir(parents=True)
    (folder / "own.conf").write_text("# a comment\nbasedir=/own\nmethod.start_net=go\ntimeout.start_net=12\n")
    with ClusterdDouble(root, ANSWERS) as clusterd:
        got = run(*words("hareg -s -r own -h hahost1"))
        assert (got.returncode, got.stderr) == (0, "")
        assert 'Start_timeout; DEFAULT = "12"' in next(r["rtr"] for r in clusterd.requests if r["op"] == "type_add")


def test_library(root, run, tmp_path):  # noqa: F811
    """A program that is compiled with the options of the manual page."""
    stage = BUILD / "stage/usr/cluster"
    subprocess.run(["cc", "-Wall", "-Wextra", "-Werror", "-I", stage / "lib/SUNWcluster/include", SOURCE / "tests/conformance/hads_program.c", "-o",
                    tmp_path / "program", "-L", stage / "lib/SUNWcluster/lib", "-lthread", "-lhads", "-lintl", "-ldl", "-lnsl", "-lccd", "-lclustm", "-lcdb",
                    "-lcluster", f"-Wl,-rpath,{stage}/lib"], check=True)
    assert (stage / "lib/SUNWcluster/lib/libhads.so").resolve().parent == (stage / "lib").resolve()
    environment = {"PARHELION_ROOT": str(root)}
    with ClusterdDouble(root, ANSWERS):
        text = subprocess.run([tmp_path / "program", "hainnamed"], capture_output=True, text=True, env=environment, check=True).stdout
        unknown = subprocess.run([tmp_path / "program", "nix"], capture_output=True, text=True, env=environment, check=True).stdout
    golden("hads-program.txt", text)
    assert "nix: there is no such service" in unknown
    alone = subprocess.run([tmp_path / "program"], capture_output=True, text=True, env=environment, check=False)
    assert (alone.returncode, alone.stdout) == (1, "ha_open: this node is not a member of a cluster\n")


def test_create_a_logical_host(root, run):  # noqa: F811
    with ClusterdDouble(root, ANSWERS) as clusterd:
        got = run(*words("scconf demo -L lh -n alpha,beta -g /dev/sdc -i eth0,eth1,lh -i eth2,eth2,lh-b -m"))
        assert (got.returncode, got.stderr) == (0, "")
        sent = {r.get("rs", r["op"]): r for r in clusterd.requests}
    assert sent["group_add"]["props"]["Failback"] == "FALSE" and sent["group_add"]["props"]["Pathprefix"] == "/lh"
    assert sent["lh-disks"]["ext"] == {"Disk_groups": "/dev/sdc"}
    assert sent["lh-net1"]["ext"] == {"HostnameList": "lh", "NetIfList": "eth0@alpha,eth1@beta"}
    assert sent["lh-net2"]["ext"] == {"HostnameList": "lh-b", "NetIfList": "eth2@alpha,eth2@beta"}
    assert [change["start"] for change in clusterd.changes] == [["lh"]]


def test_a_disk_set_gets_the_preferences_of_its_logical_host(root, run):  # noqa: F811
    with ClusterdDouble(root, ANSWERS) as clusterd:
        got = run(*words("scconf demo -L lh -n alpha,beta -g dg1 -i eth0,eth0,lh"))
        assert (got.returncode, got.stderr) == (0, "")
        assert sorted((r for r in clusterd.requests if r.get("rg") == "dg1"), key=lambda r: r["op"]) == \
            [change("dg1", Nodelist="alpha,beta", Failback="TRUE"), switch("dg1", "alpha")]


REFUSALS = [
    ("haget -f nix", USAGE, "there is no field"), ("haget -f master", USAGE, "needs -h"), ("haget -f master nix", REFUSED, "there is no logical host"),
    ("haget -f private_links -h hahost1", REFUSED, "there is no physical host"), ("haget -f service_is_on", USAGE, "needs -s"),
    ("hareg -u hainnamed", REFUSED, "switch it off first"), ("hareg -u web", REFUSED, "service hainnamed depends on it"),
    ("hareg -n web", REFUSED, "service hainnamed depends on it and is on"), ("hareg -q hainnamed -M nix", USAGE, "there is no method"),
    ("hareg -r x", USAGE, "-m is missing"), ("hareg -s -r x -m start=/x", USAGE, "does not go with"),
    ("haswitch beta", USAGE, "is missing"), ("haswitch beta nix", REFUSED, "there is no logical host"),
    ("hactl -g -l hahost1", USAGE, "-s is missing"), ("hactl -g -s hainnamed -l hahost1 -k 39", PERMISSION, "has changed since this key"),
    ("hactl -g -s hainnamed -l hahost1 -k x", USAGE, "is no cluster key"), ("hactl -g -s hainnamed -l hahost1 -L bad", USAGE, "severity is"),
    ("hactl -g -s web -l hahost1", 5, "does not use it"), ("hactl -t -s web -l hahost2", REFUSED, "maintenance mode"), ("hactl -f nix", USAGE, "there is no field"),
    ("scadmin fly", USAGE, "there is no operation"), ("scadmin startnode -m", USAGE, "go only with switch"),
    ("scadmin abortpartition alpha demo", REFUSED, "quorum decides"), ("scadmin reldisks", REFUSED, "reserves its shared disks"),
    ("scadmin startcluster nix demo", REFUSED, "run the command there"), ("scadmin continuepartition alpha demo", REFUSED, "quorum decides"),
    ("scadmin resdisks", REFUSED, "reserves its shared disks"), ("scadmin reserve", REFUSED, "reserves its shared disks"), ("scadmin -a stopnode", REFUSED, "on each node"),
    ("scconf other -p", REFUSED, 'this cluster has the name "demo"'), ("scconf demo -L hahost1 -n alpha -i eth0,x", REFUSED, "already"),
    ("scconf demo -L hahost1 -r", REFUSED, "service hainnamed uses it"), ("scconf demo -F hahost1", REFUSED, "has a mount table already"),
    ("scconf demo -L lh -n alpha -g nix -i eth0,lh", REFUSED, "there is no device group nix"),
    ("scconf demo -L lh -n alpha,beta -i eth0,lh", USAGE, "an interface for each of the 2 nodes"), ("scconf demo -l x", USAGE, "takes seconds"),
    ("scconf demo -H alpha -d x -t y", REFUSED, "terminal concentrators"), ("hastat -m x", USAGE, "a number of lines"), ("hastat -i 0", USAGE, "takes seconds"),
]


@pytest.mark.parametrize("line, code, text", REFUSALS, ids=[row[0] for row in REFUSALS])
def test_refusals(line, code, text, root, run):  # noqa: F811
    """One clear sentence, and nothing was changed."""
    with ClusterdDouble(root, ANSWERS) as clusterd:
        got = run(*words(line))
        assert got.returncode == code and text in got.stderr
        assert [r for r in clusterd.requests if r["op"] not in ("group_add", "resource_add", "type_add")] == []


def test_a_node_that_is_no_member(root, run):  # noqa: F811
    status = {**copy.deepcopy(STATUS), **outside("quorum")}
    with ClusterdDouble(root, {**ANSWERS, "Status": status}):
        got = run("hareg")
    assert got.returncode == NO_CLUSTER and "not a member of the cluster: quorum" in got.stderr
    assert run("haget", "-f", "mastered").returncode == NO_CLUSTER


def test_a_registration_that_fails_is_undone(root, run):  # noqa: F811
    """The second logical host refuses the service."""
    from clusterd_double import Error
    config, sent = copy.deepcopy(CONFIG), []

    def answer(parameters):
        request = parameters["request"]
        sent.append(request["op"])
        if request["op"] == "resource_add" and request["rg"] == "hahost2":
            return Error("Refused", code=9, message="no")
        if request["op"] == "resource_add":
            config["groups"][0]["resources"].append({"name": request["rs"], "type": request["type"], "enabled": False, "properties": []})
        return {}
    with ClusterdDouble(root, {**ANSWERS, "Request": answer, "Config": lambda p: config}) as clusterd:
        got = run(*words("hareg -r new -m start_net=/x"))
    assert got.returncode == REFUSED and "nothing was changed" in got.stderr
    assert sent == ["type_add", "resource_add", "resource_add"] and len(clusterd.changes) == 1

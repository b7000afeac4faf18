"""scdidadm, scgdevs, scdpm and cldevice with device ids; cldevicegroup; with a stand-in for clusterd."""
import pytest

from clusterd_double import ClusterdDouble
from membership_samples import WELL, answers, committed
from test_commands import root, run, words     # noqa: F401

OK, REFUSED, USAGE = 0, 1, 2


def disk(number, identity, *paths, **more):
    return {"name": f"d{number}", "type": "scsi3", "path": "", "identity": identity, "size": "1000", "default_fencing": "global",
            "fencing": "scsi3" if len(paths) > 1 else "nofencing", "nodes": [p[0] for p in paths], "keys": [], "status": "Ok",
            "paths": [{"node": node, "path": path, "status": "Fail" if fault else "Ok", **({"fault": fault} if fault else {})}
                      for node, path, fault in paths], "proved_ms": 0, "message": "", **more}


# The paths of the documented sample.
SAMPLE = {**WELL, "disks": [disk(1, "naa.5000c50000000001", ("alpha", "/dev/rdsk/c0t0d0", "")),
                            disk(4, "naa.6001405b2c3d4e5f", ("alpha", "/dev/rdsk/c1t2d0", ""), ("beta", "/dev/rdsk/c3t2d0", "does not answer")),
                            disk(5, "", ("beta", "/dev/sdz", "this is another disk"))]}


@pytest.mark.parametrize("line, want", [
    ("scdidadm -L d1 d4", """\
1        alpha:/dev/rdsk/c0t0d0         /dev/did/rdsk/d1
4        alpha:/dev/rdsk/c1t2d0         /dev/did/rdsk/d4
4        beta:/dev/rdsk/c3t2d0          /dev/did/rdsk/d4
"""),
    ("scdidadm -l", "1        alpha:/dev/rdsk/c0t0d0         /dev/did/rdsk/d1\n4        alpha:/dev/rdsk/c1t2d0         /dev/did/rdsk/d4\n"),
    ("scdidadm -lh /dev/did/rdsk/d1", """\
Instance Physical Path                  Pseudo Path
1        alpha:/dev/rdsk/c0t0d0         /dev/did/rdsk/d1
"""),
    ("scdidadm -L -o host -o name -o diskid all", """\
alpha           d1       naa.5000c50000000001
alpha           d4       naa.6001405b2c3d4e5f
beta            d4       naa.6001405b2c3d4e5f
beta            d5       \n"""),
    ("scdidadm -L -o instance,path,asciidiskid,replication,defaultfencing,detectedfencing d4", """\
4        /dev/rdsk/c1t2d0     naa.6001405b2c3d4e5f                     none         global           scsi3
4        /dev/rdsk/c3t2d0     naa.6001405b2c3d4e5f                     none         global           scsi3
"""),
    ("scdidadm -G", "prefer3\n"),
    ("scdpm -p all:d4", "alpha:/dev/did/rdsk/d4 Ok\nbeta:/dev/did/rdsk/d4 Fail\n"),
    ("scdpm -p -F all:all", "beta:/dev/did/rdsk/d4 Fail\nbeta:/dev/did/rdsk/d5 Fail\n"),
    ("scdpm -p alpha:all d5", "alpha:/dev/did/rdsk/d1 Ok\nalpha:/dev/did/rdsk/d4 Ok\nbeta:/dev/did/rdsk/d5 Fail\n"),
    ("cldevice list -v d4", """\
DID Device          Full Device Path
----------          ----------------
d4                  alpha:/dev/rdsk/c1t2d0
                    beta:/dev/rdsk/c3t2d0
"""),
    ("cldevice status -v d4", """
=== Cluster DID Devices ===

Device Instance             Node                Status
---------------             ----                ------
d4                          alpha               Ok
                            beta                Fail

d4: scsi3, naa.6001405b2c3d4e5f, fencing: scsi3; keys: none; beta: does not answer
"""),
])
def test_listing(line, want, root, run):
    with ClusterdDouble(root, answers(SAMPLE)):
        got = run(*words(line))
    assert (got.returncode, got.stdout.rstrip("\n"), got.stderr) == (OK, want.rstrip("\n"), "")


@pytest.mark.parametrize("line, want", [
    ("scdidadm -r", [{"op": "disk_populate"}]), ("scdidadm -C", [{"op": "disk_clear"}]),
    ("scdidadm -R 4", [{"op": "disk_repair", "name": "d4"}]), ("scdidadm -R d4", [{"op": "disk_repair", "name": "d4"}]),
    ("scdidadm -R all", [{"op": "disk_repair", "name": "d5"}]),
    ("scdidadm -F useglobal d4", [{"op": "disk_set", "name": "d4", "props": {"default_fencing": "global"}}]),
    ("scdidadm -F scsi3 /dev/did/rdsk/d4", [{"op": "disk_set", "name": "d4", "props": {"default_fencing": "scsi3"}}]),
    ("scdidadm -G pathcount", [{"op": "cluster_set", "props": {"global_fencing": "pathcount"}}]),
    ("scdpm -m alpha:d4", [{"op": "disk_monitor", "name": "d4", "enabled": True, "nodes": ["alpha"]}]),
    ("scdpm -u d4", [{"op": "disk_monitor", "name": "d4", "enabled": False}]),
    ("scdpm -m beta:all", [{"op": "disk_monitor", "name": n, "enabled": True, "nodes": ["beta"]} for n in ("d4", "d5")]),
    ("scdpm -a alpha", [{"op": "node_set", "node": "alpha", "props": {"reboot_on_path_failure": "enabled"}}]),
    ("scdpm -n all", [{"op": "node_set", "node": n, "props": {"reboot_on_path_failure": "disabled"}} for n in ("alpha", "beta")]),
])
def test_request(line, want, root, run):
    with ClusterdDouble(root, answers(SAMPLE)) as clusterd:
        got = run(*words(line))
    assert (got.returncode, got.stdout, got.stderr) == (OK, "", "")
    assert [p["request"] for m, p in clusterd.calls if m == "Request"] == want


def test_list_of_paths(root, run, tmp_path):
    (tmp_path / "paths").write_text("# a comment\nm alpha:d4\n\nu all:d5\n")
    with ClusterdDouble(root, answers(SAMPLE)) as clusterd:
        assert run("scdpm", "-f", tmp_path / "paths").returncode == OK
        (tmp_path / "paths").write_text("x alpha:d4\n")
        got = run("scdpm", "-f", tmp_path / "paths")
    assert [p["request"]["enabled"] for m, p in clusterd.calls if m == "Request"] == [True, False]
    assert got.returncode == USAGE and 'Line 1 is neither "m NODE:DISK" nor "u NODE:DISK"' in got.stderr


def test_new_disks_are_printed(root, run):
    """The documented lines of scdidadm -r."""
    new = {**SAMPLE, "disks": SAMPLE["disks"] + [disk(21, "naa.5", ("alpha", "/dev/rdsk/c6t9d0", ""))]}
    scgdevs = "Configuring DID devices\n%sConfiguring the /dev/global directory (global devices)\nobtaining access to all attached disks\n"
    for line, frame in (("scdidadm -r", "%s"), ("scgdevs", scgdevs), ("cldevice populate", "%s")):
        replies = iter([SAMPLE, new])
        with ClusterdDouble(root, {**answers(), "Status": lambda _: next(replies)}):
            got = run(*words(line))
        assert got.stdout == frame % "did instance 21 created.\ndid subpath alpha:/dev/rdsk/c6t9d0 created for instance 21.\n"


def test_check(root, run):
    notes = ["d4: the disk at /dev/sdb on beta was replaced; cldevice repair d4 accepts the new one"]
    with ClusterdDouble(root, {**answers(SAMPLE), "CheckDisks": {"notes": notes}}) as clusterd:
        got = run("cldevice", "check", "-n", "beta")
        assert got.returncode == 9 and notes[0] in got.stderr
        assert run("scdidadm", "-c").returncode == REFUSED
    assert [p for m, p in clusterd.calls if m == "CheckDisks"] == [{"nodes": ["beta"]}, {}]
    with ClusterdDouble(root, {**answers(SAMPLE), "CheckDisks": {"notes": []}}):
        assert (run("cldevice", "check").returncode, run("scdidadm", "-c").stderr) == (OK, "")


@pytest.mark.parametrize("line, code, text", [
    ("cldevice check d4", 3, 'It looks at all disks, so "d4" is not expected here'),
    ("scdidadm", USAGE, "The options do not say what to do"), ("scdidadm -L -o frob", USAGE, '-o takes instance, path, fullpath'),
    ("scdidadm -ui", REFUSED, "Linux needs no driver for device ids"), ("scdidadm -i", REFUSED, "Linux needs no driver for device ids"),
    ("scdidadm -L d9", REFUSED, "Failed to find disk d9"), ("scdidadm -R", USAGE, "path|instance|all is missing"),
    ("scdidadm -T beta -e truecopy", REFUSED, "replicated disks are not built yet"), ("scdidadm -b d4", REFUSED, "replicated disks are not built yet"),
    ("scdidadm -t d4:d5 -e truecopy -g grp", REFUSED, "replicated disks are not built yet"),
    ("scdpm -p d9", REFUSED, "Failed to find disk path d9"), ("scdpm -p beta:d1", REFUSED, "Failed to find disk path beta:d1 - no node has it"),
    ("scdpm -m", USAGE, "[node:]disk is missing"), ("scdpm -f /nowhere", REFUSED, "cannot open /nowhere"),
])
def test_wrong(line, code, text, root, run):
    with ClusterdDouble(root, answers(SAMPLE)) as clusterd:
        got = run(*words(line))
    assert got.returncode == code and text in got.stderr and clusterd.requests == []


# ---- device groups ----

def group(name, states, managed=True, **properties):
    return {"name": name, "moved": 1, "moved_at": 0, "managed": managed, "admin_offline": False, "suspended": False, "why": "its preferred node",
            "nodes": [{"node": n, "state": s} for n, s in states.items()],
            "resources": [{"name": f"{name}-devices", "type": "DCS.devicegroup:1", "nodes": []}],
            "properties": {"Kind": "lvm", "Devices": "", "Nodelist": ",".join(states), "Failback": "FALSE", "Numsecondaries": "1", **properties}}


GROUPS = {**SAMPLE, "device_groups": [group("nfs-dg", {"alpha": "ONLINE", "beta": "OFFLINE"}),
                                      group("old-dg", {"beta": "UNMANAGED", "alpha": "UNMANAGED"}, managed=False, Kind="rawdisk", Devices="d4",
                                            Preferenced="FALSE"),
                                      group("bad-dg", {"alpha": "ERROR_STOP_FAILED"})]}


@pytest.mark.parametrize("line, want", [
    ("cldevicegroup list", "nfs-dg\nold-dg\nbad-dg\n"), ("cldg list -n beta", "nfs-dg\nold-dg\n"), ("cldg list -t rawdisk", "old-dg\n"),
    ("cldg list --type=lvm --node=beta nfs-dg", "nfs-dg\n"),
    ("cldg list -v old-dg", "Device group        Type           Node list\n------------        ----           ---------\n"
     "old-dg              rawdisk        beta,alpha\n"),
    ("cldg status nfs-dg old-dg", """
=== Cluster Device Groups ===

--- Device Group Status ---

Device Group Name     Primary     Secondary     Status
-----------------     -------     ---------     ------
nfs-dg                alpha       beta          Online
old-dg                --          --            Maintenance

--- Spare, Inactive, and In Transition Nodes ---

Device Group Name   Spare Nodes   Inactive Nodes   In Transition Nodes
-----------------   -----------   --------------   -------------------
nfs-dg              --            --               --
old-dg              --            beta, alpha      --

--- Multi-owner Device Group Status ---

Device Group Name           Node Name           Status
-----------------           ---------           ------
"""),
    ("cldg show old-dg", """
=== Device Groups ===

Device Group Name:                              old-dg
  Type:                                           rawdisk
  failback:                                       false
  Node List:                                      beta,alpha
  preferenced:                                    false
  numsecondaries:                                 1
  device names:                                   d4
"""),
    ("scstat -D", """\
-- Device Group Servers --

                         Device Group        Primary             Secondary
                         ------------        -------             ---------
  Device group servers:  nfs-dg              alpha               beta
  Device group servers:  old-dg              -                   -
  Device group servers:  bad-dg              alpha               -

-- Device Group Status --

                              Device Group        Status
                              ------------        ------
  Device group status:        nfs-dg              Online
  Device group status:        old-dg              Maintenance
  Device group status:        bad-dg              Error

-- Multi-owner Device Groups --
                              Device Group        Online Status
                              ------------        -------------
"""),
])
def test_device_groups(line, want, root, run):
    with ClusterdDouble(root, committed(GROUPS)):
        got = run(*words(line))
    assert (got.returncode, got.stdout.rstrip("\n"), got.stderr) == (OK, want.rstrip("\n"), "")


@pytest.mark.parametrize("line", ["cldg status", "scstat -D"])
@pytest.mark.parametrize("node, degraded", [("alpha", True), ("beta", False)])
def test_only_the_primary_reports_a_missing_copy(line, node, degraded, root, run):
    pair = group("r0", {"alpha": "ONLINE", "beta": "OFFLINE"}, Kind="drbd")
    pair["resources"][0]["nodes"] = [{"node": node, "status": "DEGRADED"}]
    with ClusterdDouble(root, answers({**SAMPLE, "device_groups": [pair]})):
        assert (" Degraded\n" if degraded else " Online\n") in run(*words(line)).stdout


@pytest.mark.parametrize("line", ["cldg status", "scstat -D"])
@pytest.mark.parametrize("devices, secondary", [("d1", "beta"), ("d1,d4", "-")])
def test_a_secondary_can_take_the_disks(line, devices, secondary, root, run):
    data = group("data", {"alpha": "ONLINE", "beta": "OFFLINE"}, Kind="rawdisk", Devices=devices)
    with ClusterdDouble(root, answers({**SAMPLE, "device_groups": [data]})):
        assert f"data alpha {secondary}" in " ".join(run(*words(line)).stdout.split())


@pytest.mark.parametrize("primary, stale, status, secondary", [("alpha", "TRUE", "DEGRADED", "-"), ("alpha", "FALSE", "DEGRADED", "beta"),
                                                               ("alpha", "TRUE", "OK", "beta"), ("beta", "TRUE", "DEGRADED", "beta")])
def test_a_stale_peer_counts_while_its_monitor_says_so(primary, stale, status, secondary, root, run):
    data = group("data", {"alpha": "ONLINE", "beta": "OFFLINE"}, Kind="drbd", Devices="")
    data["resources"][0].update(nodes=[{"node": "alpha", "status": status}], values={"primary": primary, "peer_stale": stale})
    with ClusterdDouble(root, answers({**SAMPLE, "device_groups": [data]})):
        assert f"data alpha {secondary}" in " ".join(run(*words("cldg status")).stdout.split())


def test_scconf_prints_device_groups(root, run):
    with ClusterdDouble(root, answers(GROUPS)):
        assert """
Device group name:                                 old-dg
  Device group type:                               rawdisk
  Device group failback enabled:                   no
  Device group node list:                          beta, alpha
  Device group ordered node list:                  no
  Device group desired number of secondaries:      1
  Device group device names:                       d4
""" in run("scconf", "-p").stdout


def bring(name):
    return {"op": "group_bring", "rg": name}


def switch(name, node):
    return {"op": "group_switch", "rg": name, "nodes": [node]}


DISABLE = [{"op": "group_offline", "rg": "nfs-dg"}, {"op": "resource_disable", "names": ["nfs-dg-devices"]}, {"op": "group_unmanage", "rg": "nfs-dg"}]
DELETE = [{"op": "resource_remove", "rs": "nfs-dg-devices"}, {"op": "group_remove", "rg": "nfs-dg"}]
TYPE = {"name": "DCS.devicegroup", "version": "1"}


@pytest.mark.parametrize("line, want", [
    ("cldg switch -n beta nfs-dg", [switch("nfs-dg", "beta")]), ("cldg online nfs-dg", [bring("nfs-dg")]),
    ("cldg online --node=beta nfs-dg", [switch("nfs-dg", "beta")]), ("cldg offline nfs-dg", DISABLE[:1]),
    ("cldg online -e old-dg", [bring("old-dg")]), ("cldg online --enable -n beta old-dg", [bring("old-dg"), switch("old-dg", "beta")]),
    ("cldg enable old-dg", [bring("old-dg")]), ("cldg disable nfs-dg", DISABLE), ("cldg disable old-dg", []),
    ("cldg offline bad-dg", [{"op": "resource_clear", "rs": "bad-dg-devices", "nodes": ["alpha"]}, {"op": "group_offline", "rg": "bad-dg"}]),
    ("cldg delete nfs-dg", DELETE), ("scswitch -m -D nfs-dg", DISABLE), ("scswitch -F -D nfs-dg", DISABLE[:1]),
    ("scswitch -z -D old-dg -h beta", [bring("old-dg"), switch("old-dg", "beta")]), ("scconf -r -D name=nfs-dg", DELETE),
    ("cldg set -p failback=enabled,numsecondaries=2 -d vg nfs-dg",
     [{"op": "group_change", "rg": "nfs-dg", "props": {"Failback": "TRUE"}},
      {"op": "resource_change", "rs": "nfs-dg-devices", "ext": {"Devices": "vg", "Numsecondaries": "2"}}]),
    ("cldg set --node=beta,alpha --device=vg --property=preferenced=true nfs-dg",
     [{"op": "group_change", "rg": "nfs-dg", "props": {"Nodelist": "beta,alpha"}},
      {"op": "resource_change", "rs": "nfs-dg-devices", "ext": {"Devices": "vg", "Preferenced": "TRUE"}}]),
    *((line, [{"op": "resource_change", "rs": "nfs-dg-devices", "ext": {"Preferenced": "FALSE"}}])
      for line in ("cldg set -p preferenced=false nfs-dg", "scconf -c -D name=nfs-dg,preferenced=false")),
    ("cldg add-node -n beta,gamma nfs-dg", [{"op": "group_change", "rg": "nfs-dg", "props": {"Nodelist": "alpha,beta,gamma"}}]),
    ("cldg remove-node --node=alpha nfs-dg", [{"op": "group_change", "rg": "nfs-dg", "props": {"Nodelist": "beta"}}]),
    ("cldg add-device -d d5 old-dg", [{"op": "resource_change", "rs": "old-dg-devices", "ext": {"Devices": "d4,d5"}}]),
    ("cldg remove-device --device=d4 old-dg", [{"op": "resource_change", "rs": "old-dg-devices", "ext": {"Devices": ""}}]),
    ("scconf -c -D name=nfs-dg,nodelist=beta:alpha,failback=disabled",
     [{"op": "group_change", "rg": "nfs-dg", "props": {"Nodelist": "beta,alpha", "Failback": "FALSE"}}]),
    ("scconf -r -D name=nfs-dg,nodelist=alpha", [{"op": "group_change", "rg": "nfs-dg", "props": {"Nodelist": "beta"}}]),
])
def test_change_of_a_device_group(line, want, root, run):
    with ClusterdDouble(root, committed(GROUPS)) as clusterd:
        got = run(*words(line))
    assert (got.returncode, got.stdout, got.stderr) == (OK, "", "")
    assert [p["request"] for m, p in clusterd.calls if m == "Request"] == want


@pytest.mark.parametrize("line", ["cldg create -t rawdisk -n alpha,beta -d d4,d5 -p failback=true new",
                                  "cldevicegroup create --type=rawdisk --node=alpha,beta --device=d4,d5 --property=failback=true new",
                                  "scconf -a -D type=rawdisk,name=new,nodelist=alpha:beta,globaldev=d4,globaldev=d5,failback=enabled"])
def test_create_a_device_group(line, root, run):
    with ClusterdDouble(root, {**committed(GROUPS), "GetType": TYPE}) as clusterd:
        got = run(*words(line))
    assert (got.returncode, got.stderr) == (OK, "")
    assert [p["request"] for m, p in clusterd.calls if m == "Request" and p["request"]["op"] != "type_add"] == [
        {"op": "group_add", "rg": "new", "props": {"Nodelist": "alpha,beta", "Failback": "TRUE"}},
        {"op": "resource_add", "rs": "new-devices", "rg": "new", "type": "DCS.devicegroup", "ext": {"Kind": "rawdisk", "Devices": "d4,d5"},
         "enabled": True}, {"op": "group_manage", "rg": "new"}]
    assert [change["start"] for change in clusterd.changes] == [["new"]]


@pytest.mark.parametrize("line, code, text", [
    ("cldg create -t svm -n alpha x", 41, "there is no Solaris Volume Manager or VxVM on Linux; use the type lvm"),
    ("cldg create -t zfs -n alpha x", 41, "the types of device groups are rawdisk, lvm, md and drbd"), ("cldg create -t lvm x", 3, "-n"),
    ("cldg create -t lvm -n alpha nfs-dg", 39, "there is a device group of this name already"), ("cldg set nfs-dg", 3, "must be given"),
    ("cldg switch -n beta old-dg", 9, "it is in maintenance; cldevicegroup enable ends that"), ("cldg online old-dg", 9, "it is in maintenance"),
    ("cldg status none", 36, "Failed to find device group none"), ("cldg set -p failback=true old-dg", 3, "failback needs a preferred node"),
    ("scconf -a -D type=lvm,name=x,nodelist=alpha,preferenced=false,failback=enabled", USAGE, "failback needs a preferred node"),
    ("cldg set -p failback=maybe nfs-dg", 3, 'failback takes true or false, not "maybe"'), ("cldg set -p x=1 nfs-dg", 15, "no such property"),
    ("cldg sync nfs-dg", 37, "nothing to synchronise"),
    ("scconf -c -D name=nfs-dg,failback=maybe", REFUSED, 'failback takes enabled or disabled, not "maybe"'),
    ("scconf -a -D name=x", USAGE, "-a -D takes type,name,nodelist"),
])
def test_wrong_device_group(line, code, text, root, run):
    with ClusterdDouble(root, answers(GROUPS)) as clusterd:
        got = run(*words(line))
    assert got.returncode == code and text in got.stderr and clusterd.requests == []


PAIR = "cldg create -t drbd -d beta:/dev/sdb,alpha:/dev/sdc"


def pair_answers(beta="UP"):
    old = group("old", {"alpha": "ONLINE", "beta": "OFFLINE"}, Kind="drbd", Devices="alpha:/dev/sda,beta:/dev/sda", Minor="100")
    nodes = [{**node, "state": beta if node["name"] == "beta" else "UP"} for node in SAMPLE["nodes"]]
    return {**committed({**SAMPLE, "nodes": nodes, "device_groups": [old]}), "GetType": TYPE,
            "Config": {"types": [], "groups": [{"name": "db-rg", "resources": []}]}}


def in_order(clusterd):
    return [params["request"] for method, params in clusterd.calls if method == "Request"]


def test_create_a_pair(root, run):
    with ClusterdDouble(root, pair_answers()) as clusterd:
        got = run(*words(f"{PAIR} --mount /data/ new"))
    assert (got.returncode, got.stderr) == (OK, "") and "Resource new-fs of group new-rg has mounted /data." in got.stdout
    assert in_order(clusterd) == [
        {"op": "group_add", "rg": "new", "props": {"Nodelist": "beta,alpha"}},
        {"op": "resource_add", "rs": "new-devices", "rg": "new", "type": "DCS.devicegroup", "enabled": True,
         "ext": {"Kind": "drbd", "Devices": "beta:/dev/sdb,alpha:/dev/sdc", "Minor": "101", "MountPoint": "/data", "Format": "TRUE"}},
        {"op": "group_manage", "rg": "new"}, {"op": "group_add", "rg": "new-rg", "props": {"Nodelist": "beta,alpha"}},
        {"op": "resource_add", "rs": "new-fs", "rg": "new-rg", "type": "SUNW.HAStoragePlus", "enabled": True,
         "ext": {"FilesystemMountPoints": "/data", "GlobalDevicePaths": "new"}},
        bring("new"), {"op": "resource_change", "rs": "new-devices", "ext": {"Format": "FALSE"}}, bring("new-rg")]


@pytest.mark.parametrize("line, code, text", [
    *((f"cldg create -t drbd -d {disks} x", 3, "two disks in two nodes") for disks in ("alpha:/a", "alpha:/a,alpha:/b", "alpha:/a,beta:b")),
    ("cldg create -t drbd -d alpha:/a,none:/a x", 36, "there is no node none"), (f"{PAIR} -n alpha x", 3, "-n must name the two nodes"),
    (f"{PAIR} --mount data x", 3, "the full path"), (f"{PAIR} --mount /data db", 39, "a resource group db-rg already"),
    ("cldg create -t lvm -n alpha --mount /data x", 3, "--mount needs two empty disks"),
    *((f"cldg create -t drbd -n alpha,beta --data /a --size {size} x", 3, "such as 20G") for size in ("20", "1.5G", "8M", "9999T")),
    ("cldg create -t drbd -n alpha --data /a --size 1G x", 3, "name them with -n"), (f"{PAIR} --data /a --size 1G x", 3, "either -d or --size"),
    ("cldg create -t lvm -n alpha,beta --data /a --size 1G x", 3, "--size needs -t drbd"),
])
def test_wrong_pair(line, code, text, root, run):
    with ClusterdDouble(root, pair_answers()) as clusterd:
        got = run(*words(line))
    assert got.returncode == code and text in got.stderr and clusterd.requests == []


@pytest.mark.parametrize("line, code, ops", [
    (f"{PAIR} x", 9, []), ("cldg delete old", OK, ["resource_remove", "group_remove"]),
])
def test_pair_while_a_node_is_down(line, code, ops, root, run):
    with ClusterdDouble(root, pair_answers(beta="DOWN")) as clusterd:
        got = run(*words(line))
    assert got.returncode == code and "beta is down" in got.stderr and [request["op"] for request in in_order(clusterd)] == ops


def test_a_device_group_in_use_is_not_deleted(root, run):
    rs = {"name": "db-disk", "type": "SUNW.HAStoragePlus:6", "properties": [{"name": "GlobalDevicePaths", "value": "x,nfs-dg"}]}
    with ClusterdDouble(root, {**answers(GROUPS), "Config": {"types": [], "groups": [{"name": "db-rg", "resources": [rs]}]}}) as clusterd:
        got = run("cldg", "delete", "nfs-dg")
    assert got.returncode == 9 and "resource db-disk of group db-rg uses it" in got.stderr and clusterd.requests == []

"""Unclaimed disks, the device groups dsk/dN, the choice of a quorum disk, and disks as XML."""
import shutil
import subprocess
import xml.etree.ElementTree as ET

import pytest

from clusterd_double import DESCRIPTION, ClusterdDouble
from membership_samples import WELL, committed
from test_commands import root, run, words     # noqa: F401
from test_device_commands import GROUPS, TYPE, bring, disk, group, switch

DTD = DESCRIPTION.parents[2] / "packaging/xml/cluster.dtd"


def shared(number, **more):
    return disk(number, f"naa.{number}", ("alpha", "/dev/sdb", ""), ("beta", "/dev/sdc", ""), **more)


NEW = shared(7, unclaimed=True, fencing="nofencing")
TAPE = disk(1024, "", ("alpha", "/dev/st0", ""), unclaimed=True, type="tape")
STATUS = {**GROUPS, "disks": [*GROUPS["disks"], NEW, TAPE]}
STORED = group("disk-d7", {"alpha": "ONLINE", "beta": "OFFLINE"}, Kind="rawdisk", Devices="d7")
USED = {**STATUS, "device_groups": [*STATUS["device_groups"], STORED]}
CLAIM = {"op": "disk_populate", "name": "d7"}


@pytest.fixture
def command(root, run):     # noqa: F811
    """Runs a command; returns its result and requests.  The status has disk-d7 after a request adds it."""
    def carry_out(line, status=STATUS):
        def requests():
            return [p["request"] for m, p in clusterd.calls
                    if m == "Request" and p["request"]["op"] != "type_add"]

        def now(_):
            added = [{**STORED, "name": r["rg"]} for r in requests() if r["op"] == "group_add"]
            return {**status, "device_groups": status.get("device_groups", []) + added}
        with ClusterdDouble(root, {**committed(), "Status": now, "GetType": TYPE}) as clusterd:
            return run(*words(line)), requests()
    return carry_out


@pytest.mark.parametrize("line, status, want", [
    ("cldg list", STATUS, "nfs-dg old-dg bad-dg"),
    ("cldg list -v -t rawdisk", STATUS, "old-dg rawdisk beta,alpha dsk/d1 rawdisk alpha dsk/d5 rawdisk beta "
                                        "dsk/d7 rawdisk alpha,beta rmt/1024 rawdisk alpha"),
    ("cldg status dsk/d7", STATUS, "dsk/d7 -- alpha Offline"),
    ("cldg status dsk/d7", USED, "dsk/d7 alpha beta Online"),
    ("cldevice show d7", STATUS, "Claimed: no"),
    ("scdidadm -l 1024", STATUS, "1024 alpha:/dev/st0 /dev/did/rmt/1024"),
])
def test_listing(line, status, want, command):
    got, _ = command(line, status)
    assert got.returncode == 0 and want in " ".join(got.stdout.split())
    assert ("dsk/" in got.stdout) == ("dsk/" in want)


CREATE = [
    CLAIM, {"op": "group_add", "rg": "disk-d7", "props": {"Nodelist": "alpha,beta"}},
    {"op": "resource_add", "rs": "disk-d7-devices", "rg": "disk-d7", "type": "DCS.devicegroup",
     "ext": {"Kind": "rawdisk", "Devices": "d7", "Preferenced": "FALSE"}, "enabled": True},
    {"op": "group_manage", "rg": "disk-d7"}]
STORAGE = {"op": "resource_add", "rs": "r", "rg": "g", "type": "SUNW.HAStorage", "props": {},
           "ext": {"ServicePaths": "nfs-dg,disk-d7"}, "enabled": False}


@pytest.mark.parametrize("line, status, want", [
    ("cldg online dsk/d7", STATUS, [*CREATE, bring("disk-d7")]),
    ("scswitch -z -D dsk/d7 -h beta", STATUS, [*CREATE, switch("disk-d7", "beta")]),
    ("cldg switch -n beta dsk/d7", USED, [switch("disk-d7", "beta")]),
    ("scconf -c -D name=dsk/d7,nodelist=beta", USED,
     [{"op": "group_change", "rg": "disk-d7", "props": {"Nodelist": "beta"}}]),
    ("cldg offline dsk/d7", STATUS, []), ("cldg delete dsk/d7", STATUS, []),
    ("scrgadm -a -j r -g g -t SUNW.HAStorage -x ServicePaths=nfs-dg,dsk/d7", STATUS, [*CREATE, STORAGE]),
    ("cldevice populate d7", STATUS, [CLAIM]),
    ("cldg add-device -d d7 old-dg", STATUS,
     [CLAIM, {"op": "resource_change", "rs": "old-dg-devices", "ext": {"Devices": "d4,d7"}}]),
    ("cldevice monitor +", STATUS,
     [{"op": "disk_monitor", "name": name, "enabled": True} for name in ("d1", "d4", "d5")]),
])
def test_request(line, status, want, command):
    got, requests = command(line, status)
    assert (got.returncode, got.stderr, requests) == (0, "", want)


@pytest.mark.parametrize("line, text", [
    ("scswitch -z -D dsk/d4 -h beta", "disk d4 is in device group old-dg"),
    ("scswitch -F -D dsk/d9", "there is no such disk"), ("cldg online rmt/1024", "a drive does not move"),
    ("cldg online --dry-run dsk/d7", "a dry run cannot show"),
    ("cldg create -t rawdisk -n alpha -d d7 dsk/d7", "choose another name"),
    ("cldevice populate d7 d9", "Failed to find disk d9"),
])
def test_wrong(line, text, command):
    got, requests = command(line)
    assert got.returncode and text in got.stderr and requests == []


def without_devices(*disks):
    return {**WELL, "quorum": {**WELL["quorum"], "devices": []}, "disks": list(disks)}


@pytest.mark.parametrize("line", ["clquorum add -a", "clquorum add --autoconfig", "scconf -a -q autoconfig"])
def test_the_smallest_fenced_disk_of_all_nodes_is_chosen(line, command):
    broken = disk(3, "naa.3", ("alpha", "/dev/sdb", ""), ("beta", "/dev/sdc", "no answer"), size="10")
    status = without_devices(GROUPS["disks"][0], broken, shared(4, size="9000"), shared(5, size="2000"), NEW)
    got, requests = command(line, status)
    assert (got.returncode, got.stdout) == (0, "Adding d5 as the quorum device.\n")
    assert requests == [{"op": "quorum_add", "name": "d5", "type": "scsi3",
                         "props": {"path": "/dev/did/rdsk/d5"}}]


@pytest.mark.parametrize("line, status, code, text", [
    ("scconf -a -q autoconfig,noop", without_devices(shared(4)), 0, "Would add d4"),
    ("clquorum add -a", without_devices(NEW), 9, "run cldevice populate"),
    ("clquorum add -a", WELL, 0, "already, so none is added"),
])
def test_no_disk_is_chosen(line, status, code, text, command):
    got, requests = command(line, status)
    assert (got.returncode, requests) == (code, []) and text in got.stdout + got.stderr


def exported(command, line):
    got, _ = command(line)
    assert (got.returncode, got.stderr) == (0, "")
    if shutil.which("xmllint"):
        subprocess.run(["xmllint", "--noout", "--nonet", "--dtdvalid", DTD, "-"], input=got.stdout, text=True,
                       check=True, capture_output=True)
    return ET.fromstring(got.stdout)


def properties(element):
    return {p.get("name"): p.get("value") for p in element.iter("property")}


def test_export_of_disks(command):
    d4, d7 = exported(command, "cldevice export -o - d4 d7").find("deviceList")
    assert (d4.get("name"), d4.get("ctd")) == ("d4", "/dev/rdsk/c1t2d0")
    assert [path.get("nodeRef") for path in d4.iter("devicePath")] == ["alpha", "beta"]
    assert properties(d4)["identity"] == "naa.6001405b2c3d4e5f" and properties(d7)["claimed"] == "false"
    both = exported(command, "cluster export -t device,dg")
    assert (len(both.find("deviceList")), len(both.find("devicegroupList"))) == (5, 3)
    assert command("cldevice export d9")[0].stdout == ""


def test_export_of_device_groups_can_be_read_again(command, tmp_path):
    assert properties(exported(command, "cldevicegroup export dsk/d7"))["autogen"] == "true"
    file = tmp_path / "groups.xml"
    assert command(f"cldevicegroup export -o {file} old-dg nfs-dg")[0].returncode == 0
    got, requests = command(f"cldevicegroup create -i {file}", {**GROUPS, "device_groups": []})
    assert (got.returncode, got.stderr) == (0, "")
    assert [r.get("props") or r["ext"] for r in requests if r["op"].endswith("_add")] == [
        {"Nodelist": "beta,alpha", "Failback": "FALSE"},
        {"Kind": "rawdisk", "Devices": "d4", "Preferenced": "FALSE", "Numsecondaries": "1"},
        {"Nodelist": "alpha,beta", "Failback": "FALSE"},
        {"Kind": "lvm", "Preferenced": "TRUE", "Numsecondaries": "1"}]


@pytest.mark.parametrize("device, name", [
    ("/dev/nfs-dg/home", "nfs-dg-home"), ("/dev/md/nfs-dg", "md-nfs-dg"),
    ("/dev/drbd/by-res/nfs-dg/0", "drbd-nfs-dg-0")])
def test_the_global_name_of_a_volume(device, name, command):
    got, _ = command(f"cldevice share --dry-run {device}", STATUS)
    assert f"MountPoint=/dev/global/.devices/{name} -p Device={device} " in got.stdout

"""Asks for each thing that docs/limits.md lists as not built."""
import re

from conftest import SOURCE, do

SETUP = """set -e; cldevice populate; clrt register SUNW.HAStoragePlus SUNW.nfs SUNW.oracle
clrg create -n node1 -p Pathprefix=/shared/nfs g; clrslh create -g g app1; clrg online -M g
mkdir -p /shared/nfs/SUNW.nfs; echo share -o sec=krb5 /shared >/shared/nfs/SUNW.nfs/dfstab.r
echo secret >/shared/password; chmod 600 /shared/password"""
CIB = """echo '<cib><configuration><nodes><node id="1" uname="node1"/></nodes>
<resources><clone id="c"><meta_attributes id="m">
<nvpair id="p" name="promotable" value="true"/><nvpair id="q" name="promoted-max" value="%d"/>
</meta_attributes>%s</clone></resources></configuration></cib>' >/run/cib
cluster import --dry-run --from-pacemaker /run/cib"""
AGENT = '<primitive id="a" class="ocf" provider="heartbeat" type="Stateful"/>'
# The beginning of an item in the manual, and the commands that ask for it.  None: no command does, or
# tests/conformance/test_clsetup.py has it.
ASK = {
    "ZFS pools": ["clrs create -g g -t SUNW.HAStoragePlus -p Zpools=tank r"],
    "fencing by NVMe": ["cldevice set -p default_fencing=scsi3 $NVME"],
    "SCSI-2 reservations": ["clquorum add $SCSI && cldevice set -p default_fencing=scsi2 $SCSI"],
    "disks that a storage system": ["cldevice replicate -D node2", "scdidadm -T node2 -e truecopy"],
    "a volume of another node": None,
    "the usual path": None,
    "striping": None,
    "NAS devices": ["clquorum add -t netapp_nas nas", "clnasdevice list", "clnas list"],
    "a file system on the whole": ["clquorum add $SOFT && cluster mount $SOFT /global/q"],
    "`clnode add -n`": ["clnode add -n node1 node4", "clnode remove -n node1"],
    "`scconf -T authtype=des`": ["scconf -c -T authtype=des"],
    "zone clusters": ["clzonecluster list", "clzc status", "cluster status -t zonecluster"],
    "the properties of Oracle": ["clrs create -g g -t SUNW.oracle -p ORACLE_SID=x -p ORACLE_HOME=/x "
                                 "-p Connect_string=x -p Password_file=/shared/password "
                                 "-p Connect_cycle=5 r"],
    "Oracle RAC": [f"clrt register SUNW.{name}" for name in (
        "rac_framework", "scalable_rac_server", "iws", "ScalDeviceGroup", "ScalMountPoint")],
    "Kerberos": ["clrs create -g g -t SUNW.nfs r"],
    "[promotable clones]": [CIB % (2, AGENT), CIB % (1, f'<group id="g">{AGENT}</group>')],
    "`cluster monitor-heartbeat`": ["cluster monitor-heartbeat"],
    "`claccess`": ["claccess list"],
    "SNMP": ["clsnmphost list", "clsnmpmib list", "clsnmpuser list", "cltelemetryattribute list"],
    "the menus of `clsetup`": None,
}
# These name the limit in other words.
WORDS = {"SCSI-2 reservations": "is a quorum device", "Kerberos": '"sec=krb5" is not supported',
         "[promotable clones]": "(exactly|only a clone of) one"}


def test_each_item_says_that_it_is_not_built(make_cluster):
    table = (SOURCE / "docs/limits.md").read_text().split("## Not built")[1]
    items = [item for row in re.findall(r"^\| .*? \| (.*) \|$", table, re.M)[1:] for item in row.split("; ")]
    assert [next((key for key in ASK if item.startswith(key)), item) for item in items] == list(ASK)
    cluster = make_cluster(nodes=3, clients=0)
    for name, kind in ("NVME", "nvme"), ("SCSI", "scsi"), ("SOFT", "scsi"):
        cluster.lab.disk_add(name.lower(), "32M", kind=kind, nodes="1,2")
    cluster.lab.sh("node1", SETUP)
    listing = do(cluster, "cldevice list -v")
    names = ""
    for name in "NVME", "SCSI", "SOFT":
        device = cluster.lab.disk_device("node1", name.lower())
        names += name + "=" + re.search(rf"(d\d+) +node1:{device}\b", listing)[1] + "; "
    wrong = []
    for key, line in ((key, line) for key, lines in ASK.items() for line in lines or ()):
        done = cluster.lab.exec("node1", "sh", "-c", names + line, check=False)
        says_so = re.search(WORDS.get(key, "not built yet"), done.stdout + done.stderr)
        if not says_so or (done.returncode == 0) != ("NVMe" in key):       # the releases have accepted that
            wrong.append(f"{line}: {done.returncode}: {done.stdout}{done.stderr}")
    assert not wrong, "\n".join(wrong)

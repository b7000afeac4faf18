"""Compares "cluster import" with Pacemaker: compare.py STAGE [--translate-only | --whole-only] FILE-OR-DIRECTORY...

First each file is translated as it is, without a cluster: the command must not crash or print a password, and must name a cure for all
that it leaves out.  --whole-only goes on with the files of which nothing is left out.

Then it is imported into a lab and started, and the nodes of each resource are compared with those that crm_simulate chooses.  For that both get
the same simplified file: all nodes are up and empty, each agent is a dummy without parameters and operations, and there are no fence devices.
All instances have the same promotion score, and ping reaches all its hosts, which are on the loopback.

    same       each resource runs on the same nodes
    tie        other nodes, but Pacemaker chooses them too if they get a thousandth of a point more
    differs    it does not; the exit code is 1 unless the file is listed in known-differences
    partial    the import reports that it leaves something out; the cluster must accept the rest, but nothing is compared
    skipped    too many nodes or resources for the lab, or crm_simulate refuses the file
"""
import collections
import copy
import os
import re
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent.parent / os.environ.get("BUILD", "build") / "tools/lab"))
from cluster_lab import Cluster
from clusterlab_lib import Lab

NODES, RESOURCES_MAX = 5, 40
EINVAL, EOP = 3, 37
AGENT = """#!/bin/sh
state=/run/dummy.$OCF_RESOURCE_INSTANCE
case $1 in
meta-data) echo '<resource-agent name="dummy"><actions><action name="promote"/><action name="demote"/></actions></resource-agent>' ;;
start) echo 0 >$state; [ -z "$PARHELION_CLONE" ] || crm_attribute -p -v 1 ;;
promote) echo 8 >$state ;;
demote) echo 0 >$state ;;
stop) : >$state ;;
monitor) test -s $state || exit 7; exit $(cat $state) ;;
esac
"""


def translate(stage, path):
    with tempfile.TemporaryDirectory() as root:     # the types of the stage are not installed on this host
        os.makedirs(f"{root}/opt/cluster/lib/rgm")
        os.symlink(os.path.abspath(f"{stage}/usr/cluster/lib/rgm/rtreg"), f"{root}/opt/cluster/lib/rgm/rtreg")
        done = subprocess.run([f"{stage}/usr/cluster/bin/cluster", "import", "--from-pacemaker", path, "--dry-run"], capture_output=True, text=True,
                              env={**os.environ, "PARHELION_ROOT": root})
    assert done.returncode in (0, EINVAL, EOP), f"{path}: exit code {done.returncode}\n{done.stderr}"
    assert not re.search(r"passw(or)?d: \(not set\) ->", done.stdout), f"{path}: a password is printed"
    for line in done.stdout.partition("Left out:\n")[2].partition("\n\n")[0].splitlines():
        assert "; " in line, f"{path}: no cure: {line}"
    return {0: "whole", EINVAL: "refused", EOP: "partial"}[done.returncode]


def pings(cib):
    return [e for e in cib.iterfind("configuration//primitive") if e.get("type") in ("ping", "pingd")]


def simplify_ping(ping):
    """Returns its node attribute, and the value when all hosts answer."""
    pairs = {e.get("name"): e for e in ping.iterfind("instance_attributes/nvpair")}
    values = {name: e.get("value", "") for name, e in pairs.items()}
    count = len(values.get("host_list", "").split())
    if count:
        pairs["host_list"].set("value", " ".join(f"127.0.0.{n + 1}" for n in range(count)))
    return values.get("name", "pingd"), count * int(values.get("multiplier", 1))


def simplify(path):
    cib = ET.parse(path).getroot()
    attributes = dict(map(simplify_ping, pings(cib)))
    attributes |= {f"master-{e.get('id')}": 1 for tag in ("clone", "master") for e in cib.iterfind(f"configuration//{tag}/primitive")}
    devices = [e for e in cib.iterfind("configuration/resources/*") if {p.get("class") for p in e.iter("primitive")} == {"stonith"}]
    ids = {e.get("id") for device in devices for e in device.iter()} - {None}
    for parent in list(cib.iter()):
        for e in list(parent):
            if (e in devices or e.tag in ("status", "operations", "op_defaults", "fencing-topology")
                    or e.get("name") in ("stonith-enabled", "fencing-enabled")
                    or (e.tag == "instance_attributes" and parent.tag != "node" and parent not in pings(cib)) or (parent.tag == "constraints" and ids & set(e.attrib.values()))):
                parent.remove(e)
            elif e.get("class") and e.get("type") not in ("remote", "ping", "pingd"):
                e.attrib.update({"class": "ocf", "provider": "test", "type": "dummy"})
    options = ET.SubElement(cib.find("configuration/crm_config"), "cluster_property_set", id="compare-options")
    ET.SubElement(options, "nvpair", id="compare-stonith", name="stonith-enabled", value="false")
    cib.set("have-quorum", "1")
    cib.set("validate-with", "none")    # the file may be newer than crm_simulate
    cib.attrib.pop("crm_feature_set", None)
    status = ET.SubElement(cib, "status")
    for node in cib.iterfind("configuration/nodes/node"):
        n = len(status)
        state = ET.SubElement(status, "node_state", id=node.get("id"), uname=node.get("uname"), in_ccm="true", crmd="online", join="member",
                              expected="member")
        values = ET.SubElement(ET.SubElement(state, "transient_attributes", id=node.get("id")), "instance_attributes", id=f"compare-node-{n}")
        for name, value in attributes.items():
            ET.SubElement(values, "nvpair", id=f"compare-{n}-{len(values)}", name=name, value=str(value))
    return cib


def pacemaker_places(cib):
    """{(resource, node)}, or None if crm_simulate refuses the file.  The promoted role of ID is the resource ID-promoted."""
    done = subprocess.run(["crm_simulate", "--simulate", "--xml-pipe"], input=ET.tostring(cib, "unicode"), capture_output=True, text=True)
    actions = re.findall(r"Resource action: (\S+?)(?::\d+)?\s+(start|promote) on (\S+)", done.stdout)
    return None if done.returncode else {(name + "-promoted" * (action == "promote"), node) for name, action, node in actions
                                         if name not in {e.get("id") for e in pings(cib)}}


def is_tie(cib, places):
    cib = copy.deepcopy(cib)
    constraints = cib.find("configuration/constraints")
    for location in constraints.iter("rsc_location"):
        for e in location.iter():
            if re.fullmatch(r"[-+]?\d{1,6}", e.get("score", "")):
                e.set("score", str(max(-900000, min(900000, int(e.get("score")) * 1000))))
    for top in cib.iterfind("configuration/resources/*"):
        members = {e.get("id") for e in top.iter("primitive")}
        for node in {node for resource, node in places if resource in members}:
            ET.SubElement(constraints, "rsc_location", id=f"compare-{len(constraints)}", rsc=top.get("id"), node=node, score="1")
        for node in {node for resource, node in places if resource in {f"{member}-promoted" for member in members}}:
            ET.SubElement(constraints, "rsc_location", id=f"compare-{len(constraints)}", rsc=top.get("id"), node=node, score="1", role="Promoted")
    return pacemaker_places(cib) == places


def is_steady(status):
    return all(on["state"] in ("ONLINE", "OFFLINE", "UNMANAGED", "PENDING_ONLINE_BLOCKED") for group in status["groups"] for on in group["nodes"])


def our_places(cluster, nodes, report):
    """Without the resources that stand for ping."""
    old_names = {new: old for old, new in re.findall(r"the name (\S+) is taken or not valid, and becomes (\S+)", report)}
    return {(old_names.get(rs["name"], rs["name"]), nodes[on["node"]]) for group in cluster.wait_for(is_steady)["groups"] for rs in group["resources"]
            if rs["type"].startswith(("OCF.test", "OCF.promoted")) for on in rs["nodes"] if on["state"].startswith("ONLINE")}


def judge(cib, ours, said):
    theirs = pacemaker_places(cib)
    if theirs is None:
        return "skipped", ""
    if ours == theirs or is_tie(cib, ours):
        return "same" if ours == theirs else "tie", f"{len(ours)} running {said}"
    return "differs", f"only here: {sorted(ours - theirs)}; only in Pacemaker: {sorted(theirs - ours)} {said}"


def clear(cluster):
    if cluster.wait_for(is_steady)["groups"]:
        cluster.cmd("node1", "clrg", "delete", "-F", "+", check=True)
    cluster.cmd("node1", "clnode", "unstandby", *cluster.nodes(), check=True)


def compare(cluster, path):
    cib = simplify(path)
    nodes = {f"node{i}": e.get("uname") for i, e in enumerate(cib.iterfind("configuration/nodes/node"), 1)}
    if not 0 < len(nodes) <= NODES or len(list(cib.iter("primitive"))) > RESOURCES_MAX:
        return "skipped", ""

    def run_import(*options):
        return cluster.lab.exec("node1", "cluster", "import", "--from-pacemaker", "-", "--node", ",".join(f"{a}={b}" for b, a in nodes.items()),
                                *options, input=ET.tostring(cib, "unicode"), check=False, timeout=300)

    done = run_import()
    if "Left out:" in done.stdout:
        done = run_import("--partial", "--dry-run")
    if done.returncode:
        return "failed", done.stderr
    if "Left out:" in done.stdout:
        return "partial", ""
    said = "".join(cluster.cmd("node1", *line.split()).stderr for line in re.findall(r"clresourcegroup online .*", done.stdout))
    verdict = judge(cib, our_places(cluster, nodes, done.stdout), said)
    clear(cluster)
    return verdict


def compare_all(stage, files):
    known = {line.split()[0] for line in (HERE / "known-differences").read_text().splitlines() if line}
    cluster, counts, good = Cluster(Lab(f"import{os.getpid()}"), stage), collections.Counter(), True
    try:
        cluster.up(nodes=NODES, clients=0, takeover_ms=2000)
        for node in cluster.nodes():
            cluster.lab.exec(node, "install", "-D", "/dev/stdin", "/usr/lib/ocf/resource.d/test/dummy", input=AGENT)
        for path in files:
            verdict, detail = compare(cluster, path)
            counts[verdict] += 1
            good &= verdict != "failed" and (verdict != "differs" or path.stem in known)
            print(f"{verdict:8} {path.stem} {detail}".rstrip(), flush=True)
    finally:
        cluster.lab.down()
    print("compared:", dict(counts))
    return good


def main():
    paths = [Path(word) for word in sys.argv[2:] if word not in ("--translate-only", "--whole-only")]
    files = [file for path in paths for file in (sorted(path.glob("*.xml")) if path.is_dir() else [path])]
    if not files:
        sys.exit('No input.  Run "apt-get source pacemaker", then "make check-import CIBS=pacemaker-VERSION/cts/scheduler/xml".')
    verdicts = {file: translate(sys.argv[1], file) for file in files}
    print("translated:", dict(collections.Counter(verdicts.values())), flush=True)
    files = [file for file in files if verdicts[file] == "whole" or "--whole-only" not in sys.argv]
    sys.exit(0 if "--translate-only" in sys.argv or compare_all(sys.argv[1], files) else 1)


if __name__ == "__main__":
    main()

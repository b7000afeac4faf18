"""Compares "cluster import" with Pacemaker: compare.py STAGE [--translate-only] FILE-OR-DIRECTORY...

First each file is translated as it is, without a cluster: the command must not crash or print a password.

Then it is imported into a lab and started, and the nodes of each resource are compared with those that crm_simulate chooses.  For that both get
the same simplified file: all nodes are up and empty, each agent is a dummy without parameters and operations, and there are no fence devices.

    same       each resource runs on the same nodes
    tie        other nodes, but Pacemaker chooses them too if they get a thousandth of a point more
    differs    it does not; the exit code is 1 unless the file is listed in known-differences
    partial    the import reports that it leaves something out; the cluster must accept the rest, but nothing is compared
    skipped    too many nodes or resources for the lab, no resources, or crm_simulate refuses the file
"""
import collections
import copy
import os
import re
import subprocess
import sys
import xml.etree.ElementTree as ET
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent.parent / os.environ.get("BUILD", "build") / "tools/lab"))
from cluster_lab import Cluster
from clusterlab_lib import Lab

NODES, RESOURCES_MAX = 4, 20
EINVAL, EOP = 3, 37
AGENT = """#!/bin/sh
state=/run/dummy.$OCF_RESOURCE_INSTANCE
case $1 in
meta-data) echo '<resource-agent name="dummy"/>' ;;
start) echo >$state ;;
stop) : >$state ;;
monitor) test -s $state || exit 7 ;;
esac
"""


def translate(stage, path):
    done = subprocess.run([f"{stage}/usr/cluster/bin/cluster", "import", "--from-pacemaker", path, "--dry-run"], capture_output=True, text=True)
    assert done.returncode in (0, EINVAL, EOP), f"{path}: exit code {done.returncode}\n{done.stderr}"
    assert not re.search(r"passw(or)?d: \(not set\) ->", done.stdout), f"{path}: a password is printed"
    return {0: "whole", EINVAL: "refused", EOP: "partial"}[done.returncode]


def simplify(path):
    cib = ET.parse(path).getroot()
    devices = [e for e in cib.iterfind("configuration/resources/*") if {p.get("class") for p in e.iter("primitive")} == {"stonith"}]
    ids = {e.get("id") for device in devices for e in device.iter()} - {None}
    for parent in list(cib.iter()):
        for e in list(parent):
            if (e in devices or e.tag in ("status", "operations", "op_defaults", "fencing-topology")
                    or e.get("name") in ("stonith-enabled", "fencing-enabled")
                    or (e.tag == "instance_attributes" and parent.tag != "node") or (parent.tag == "constraints" and ids & set(e.attrib.values()))):
                parent.remove(e)
            elif e.get("class") and e.get("type") != "remote":
                e.attrib.update({"class": "ocf", "provider": "test", "type": "dummy"})
    options = ET.SubElement(cib.find("configuration/crm_config"), "cluster_property_set", id="compare-options")
    ET.SubElement(options, "nvpair", id="compare-stonith", name="stonith-enabled", value="false")
    cib.set("have-quorum", "1")
    status = ET.SubElement(cib, "status")
    for node in cib.iterfind("configuration/nodes/node"):
        ET.SubElement(status, "node_state", id=node.get("id"), uname=node.get("uname"), in_ccm="true", crmd="online", join="member", expected="member")
    return cib


def pacemaker_places(cib):
    """{(resource, node)}, or None if crm_simulate refuses the file."""
    done = subprocess.run(["crm_simulate", "--simulate", "--xml-pipe"], input=ET.tostring(cib, "unicode"), capture_output=True, text=True)
    return None if done.returncode else set(re.findall(r"Resource action: (\S+?)(?::\d+)?\s+start on (\S+)", done.stdout))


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
    return pacemaker_places(cib) == places


def is_steady(status):
    return all(on["state"] in ("ONLINE", "OFFLINE", "UNMANAGED", "PENDING_ONLINE_BLOCKED") for group in status["groups"] for on in group["nodes"])


def compare(cluster, path):
    cib = simplify(path)
    nodes = {f"node{i}": e.get("uname") for i, e in enumerate(cib.iterfind("configuration/nodes/node"), 1)}
    if not 0 < len(nodes) <= NODES or not 0 < len(list(cib.iter("primitive"))) <= RESOURCES_MAX:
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
    old_names = {new: old for old, new in re.findall(r"the name (\S+) is taken or not valid, and becomes (\S+)", done.stdout)}
    theirs = pacemaker_places(cib)
    groups = cluster.wait_for(is_steady)["groups"]
    ours = {(old_names.get(rs["name"], rs["name"]), nodes[on["node"]])
            for group in groups for rs in group["resources"] for on in rs["nodes"] if on["state"].startswith("ONLINE")}
    for group in groups:
        cluster.cmd("node1", "clrg", "delete", "-F", group["name"], check=True)
    if theirs is None:
        return "skipped", ""
    if ours == theirs or is_tie(cib, ours):
        return "same" if ours == theirs else "tie", f"{len(ours)} running {said}"
    return "differs", f"only here: {sorted(ours - theirs)}; only in Pacemaker: {sorted(theirs - ours)} {said}"


def compare_all(stage, files):
    known = {line.split()[0] for line in (HERE / "known-differences").read_text().splitlines() if line}
    cluster, counts, good = Cluster(Lab(f"import{os.getpid()}"), stage), collections.Counter(), True
    try:
        cluster.up(nodes=NODES, clients=0)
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
    paths = [Path(word) for word in sys.argv[2:] if word != "--translate-only"]
    files = [file for path in paths for file in (sorted(path.glob("*.xml")) if path.is_dir() else [path])]
    if not files:
        sys.exit('No input.  Run "apt-get source pacemaker", then "make check-import CIBS=pacemaker-VERSION/cts/scheduler/xml".')
    print("translated:", dict(collections.Counter(translate(sys.argv[1], file) for file in files)), flush=True)
    sys.exit(0 if "--translate-only" in sys.argv or compare_all(sys.argv[1], files) else 1)


if __name__ == "__main__":
    main()

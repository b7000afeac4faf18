"""Finds the records, and boots labs from the one of rich.py."""
import gzip
import json
import pathlib
import re

import rich

HERE = pathlib.Path(__file__).resolve().parent
# What lab-setup does besides "cluster create".  The key of the cluster of rich.py is not recorded.
PREPARE = """set -e
ln -sfn /usr/cluster/lib/libnss_cluster.so.2 /usr/lib/
mkdir -p /etc/corosync
umask 077
printf %0256d 7 >/etc/corosync/authkey
"""


def find(pattern):
    """The paths that match in the folder of any release, or of a cluster that was upgraded to one."""
    return sorted([*HERE.glob(f"*/{pattern}"), *HERE.glob(f"*/upgraded/*/{pattern}")])


def name(path):
    """For example 4453622e-from-c5efcefe-mariadb."""
    parts = path.relative_to(HERE).parts
    return "-".join(part for part in parts if part not in ("upgraded", "databases", "states", "exports"))


def content(path):
    return gzip.decompress(path.read_bytes()) if path.suffix == ".gz" else path.read_bytes()


def said(folder):
    return json.loads(content(next(folder.glob("said.json*"))))


def has_storage(folder):
    return (folder / "disks/node1/etc/cluster/ccr/global/rgm_rg_files").exists()


def put_disks(lab, folder):
    for file in filter(lambda path: path.is_file(), (folder / "disks").rglob("*")):
        machine, _, path = str(file.relative_to(folder / "disks")).removesuffix(".gz").partition("/")
        with lab.popen("client1" if machine == "shared" else machine, "sh", "-c",
                       'mkdir -p "${0%/*}"; umask 077; cat >"$0"',
                       f"/shared/{path}" if machine == "shared" else f"/{path}", stdin=-1) as writer:
            writer.stdin.write(content(file))


def start(cluster, nodes):
    """Starts the cluster software on machines that have no boot hook, and waits until they are members."""
    for node in nodes:
        cluster.lab.spawn(node, "/usr/cluster/lib/sc/node-boot")
    for node in nodes:
        cluster.wait_for(lambda status: set(nodes) <= {n["name"] for n in status["nodes"] if n["member"]},
                         node, why=f"the members {nodes}")


def boot_rich(cluster, folder):
    """node1 was the last member, so it must form the cluster alone.  Then node2 joins."""
    lab = cluster.lab
    lab.up(nodes=2, stage=cluster.stage, boot_hook="")
    put_disks(lab, folder)
    rich.put_files(lab)
    rich.start_servers(lab)
    if has_storage(folder):
        rich.add_disk(lab)
    for node in cluster.nodes():
        lab.sh(node, PREPARE)
        start(cluster, [node])
    cluster.wait_members()
    cluster.wait_online("web-rg")
    cluster.wait_online("app-rg")


def is_shipped(table):
    return table.get("path", "").startswith("/usr/cluster/lib/rgm/rtreg/")


def await_shipped_types(cluster):
    """The president replaces the registered types that come with the release, one after the other."""
    def words(rtr):
        """A type keeps a text that means the same, such as one without a directive that clusterd knows."""
        return re.sub(r"(?m)^\s*#.*", "", rtr).split()

    def are_current(_status):
        return all(words(table["rtr"]) == words(pathlib.Path(cluster.stage + table["path"]).read_text())
                   for table in filter(is_shipped, rich.tables(cluster.lab).values()))
    cluster.wait_for(are_current, why="the new types")

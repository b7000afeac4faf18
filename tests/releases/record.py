#!/usr/bin/python3
"""Records what a release stores, says and offers, into tests/releases/COMMIT.  Needs root.

    record.py TREE COMMIT

TREE is the source of the release after "make stage".  The simulated machines come from this tree's build.
"""
import gzip
import json
import os
import pathlib
import shlex
import shutil
import sys

import interface
import rich

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[1] / os.environ.get("BUILD", "build") / "tools/lab"))
sys.path.insert(0, str(HERE.parent / "cluster"))

import databases  # noqa: E402
import states  # noqa: E402
from cluster_lab import Cluster  # noqa: E402
from clusterlab_lib import Lab  # noqa: E402

STORED = {"node1": ["/etc/cluster", "/var/cluster"], "node2": ["/etc/cluster", "/var/cluster"],
          "client1": ["/var/scqsd"]}
# web has private keys, which a node makes anew.
NOT_STATE = shutil.ignore_patterns("logs", "description.json", "*.sock", "release", "web")


def write(path, data):
    """Large files are compressed."""
    data = data.encode() if isinstance(data, str) else data
    path.parent.mkdir(parents=True, exist_ok=True)
    if len(data) > 40000 and path.suffix not in (".list", ".txt", ".xml"):
        path, data = path.with_name(path.name + ".gz"), gzip.compress(data, mtime=0)
    path.write_bytes(data)


def configure(cluster, prefix):
    """Uses a password in the command if the release takes one, else a file."""
    lab = cluster.lab
    rich.put_files(lab)
    rich.start_servers(lab)
    lab.sh("node1", "truncate -s 1M /shared/quorum")
    lines = rich.CONFIGURATION
    if (prefix / "bin/cldevicegroup").exists():
        rich.add_disk(lab)
        lines = lines + rich.STORAGE
    for line in lines:
        words = shlex.split(line.replace("{password}", f"passwd={rich.FENCE_PASSWORD}"))
        if "{password}" not in line or cluster.cmd("node1", *words).returncode:
            words = shlex.split(line.replace("{password}", "passwd_file=/etc/fence.secret"))
            cluster.cmd("node1", *words, check=True)


def live(cluster):
    """Gives the journal a failover, and the list of starts a crash."""
    cluster.lab.crash("node2")
    cluster.wait_members(["node1"])
    cluster.wait_online("app-rg", on="node1")
    cluster.lab.boot("node2")
    cluster.wait_members()
    cluster.wait_for(lambda s: all(len(d["keys"]) == 2 for d in s["quorum"]["devices"]), why="all keys")
    rich.start_tag(cluster.lab)


def record_exports(lab, folder):
    for name, options in (("export", []), ("export-text", ["--text"])):
        done = lab.exec("node1", "cluster", "export", *options, check=False)
        if done.returncode == 0:
            write(folder / "exports" / f"{name}.{'xml' if done.stdout[0] == '<' else 'txt'}", done.stdout)
    for family in ("clnode", "clquorum", "clrt", "clrg", "clrs"):
        write(folder / "exports" / f"{family}.xml", lab.exec("node1", family, "export", "+").stdout)


def record_running(lab, folder):
    record_exports(lab, folder)
    said = {**rich.answers(lab), "tables": rich.tables(lab)}
    write(folder / "said.json", json.dumps(said, indent=1, sort_keys=True, ensure_ascii=False) + "\n")
    for path in lab.sh("node1", "ls /run/cluster/pmf/*.json").split():
        write(folder / "pmfd" / os.path.basename(path), lab.sh("node1", f"cat {path}"))


def record_disks(cluster, folder):
    """node1 is the last member, so it may form the cluster alone.  Both lose their power."""
    lab = cluster.lab
    lab.crash("node2")
    cluster.wait_members(["node1"])
    cluster.wait_online("app-rg", on="node1")
    lab.crash("node1")
    for machine, tops in STORED.items():
        for top in tops:
            shutil.copytree(lab.disk_path(machine, top), folder / f"disks/{machine}{top}", ignore=NOT_STATE,
                            copy_function=lambda source, to: write(pathlib.Path(to),
                                                                   pathlib.Path(source).read_bytes()))
    write(folder / "disks/shared/quorum", (lab.disks / "shared/quorum").read_bytes())


def main():
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    tree, folder = pathlib.Path(sys.argv[1]).resolve(), HERE / sys.argv[2]
    prefix = tree / interface.PREFIX
    if folder.exists():
        sys.exit(f"{folder} exists.  What a release has stored does not change; remove the folder first.")
    cluster = Cluster(Lab("release"), str(tree / "build/stage"))
    try:
        for name in interface.LISTS:
            write(folder / f"{name}.list", "".join(f"{f}\n" for f in interface.facts(name, tree, prefix)))
        cluster.up(nodes=2, takeover_ms=3000)
        configure(cluster, prefix)
        live(cluster)
        record_running(cluster.lab, folder)
        record_disks(cluster, folder)
        for engine in databases.ENGINES if (prefix / "lib/rgm/rtreg/PARHELION.primary").exists() else ():
            cluster.lab.down()
            databases.record(cluster, engine, folder / "databases" / engine, write)
        for name in states.STATES if "cluster roll" in (folder / "commands.list").read_text() else ():
            cluster.lab.down()
            states.record(cluster.stage, folder / "states" / name, write)
    except BaseException:
        shutil.rmtree(folder, ignore_errors=True)
        raise
    finally:
        cluster.lab.down()


if __name__ == "__main__":
    main()

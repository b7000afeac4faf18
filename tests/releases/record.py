#!/usr/bin/python3
"""Records what a release stores, says and offers, into tests/releases/COMMIT.  Needs root.

    record.py TREE COMMIT [PART...]

TREE is the source of the release after "make stage".  The simulated machines come from this tree's build.
A PART is a folder in COMMIT, or "." for the cluster of rich.py.  The default is all that do not exist yet.
"""
import functools
import gzip
import json
import os
import pathlib
import shlex
import shutil
import sys
import tempfile

import interface
import rich

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parents[1] / os.environ.get("BUILD", "build") / "tools/lab"))
sys.path.insert(0, str(HERE.parent / "cluster"))

import databases  # noqa: E402
import states  # noqa: E402
import upgraded  # noqa: E402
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


def record_exports(lab, folder):
    for name, options in (("export", []), ("export-text", ["--text"])):
        done = lab.exec("node1", "cluster", "export", *options, check=False)
        if done.returncode == 0:
            write(folder / "exports" / f"{name}.{'xml' if done.stdout[0] == '<' else 'txt'}", done.stdout)


def record_answers(cluster, folder):
    lab = cluster.lab
    cluster.wait_for(lambda s: all(len(d["keys"]) == 2 for d in s["quorum"]["devices"]), why="all keys")
    rich.start_tag(lab)
    record_exports(lab, folder)
    said = {**rich.answers(lab), "tables": rich.tables(lab)}
    write(folder / "said.json", json.dumps(said, indent=1, sort_keys=True, ensure_ascii=False) + "\n")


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


def record_new(tree, cluster, folder):
    lab, prefix = cluster.lab, tree / interface.PREFIX
    for name in interface.LISTS:
        write(folder / f"{name}.list", "".join(f"{f}\n" for f in interface.facts(name, tree, prefix)))
    cluster.up(nodes=2, takeover_ms=3000)
    configure(cluster, prefix)
    live(cluster)
    record_answers(cluster, folder)
    for family in ("clnode", "clquorum", "clrt", "clrg", "clrs"):
        write(folder / "exports" / f"{family}.xml", lab.exec("node1", family, "export", "+").stdout)
    for path in lab.sh("node1", "ls /run/cluster/pmf/*.json").split():
        write(folder / "pmfd" / os.path.basename(path), lab.sh("node1", f"cat {path}"))
    record_disks(cluster, folder)


def record_database(engine, cluster, folder):
    databases.record(databases.create(cluster, engine), folder, write)


def record_state(name, cluster, folder):
    states.record(*states.STATES[name](cluster), folder, write)


def record_upgraded(upgrade, part, cluster, folder):
    if part == ".":
        upgraded.rich_cluster(cluster, upgrade)
        record_answers(cluster, folder)
        record_disks(cluster, folder)
    elif part == "states/services":
        states.record(*upgraded.services(cluster, upgrade), folder, write)
    else:
        databases.record(upgraded.database(cluster, upgrade, part.removeprefix("databases/")), folder, write)


def parts(tree, commit):
    """folder -> a function that takes a cluster that is not up yet, and the folder to write to."""
    found = {".": functools.partial(record_new, tree)}
    found |= {f"databases/{name}": functools.partial(record_database, name) for name in databases.ENGINES}
    found |= {f"states/{name}": functools.partial(record_state, name) for name in states.STATES}
    for name, upgrade in upgraded.UPGRADES.get(commit, {}).items():
        for part in (".", *upgrade.parts):
            folder = os.path.normpath(f"upgraded/{name}/{part}")
            found[folder] = functools.partial(record_upgraded, upgrade, part)
    return found


def main():
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    tree, commit = pathlib.Path(sys.argv[1]).resolve(), sys.argv[2]
    known = parts(tree, commit)
    missing = [part for part in known if not any((HERE / commit / part).glob("said.json*"))]
    for part in sys.argv[3:] or missing:
        if part not in missing:
            sys.exit(f"{part} is no part that {commit} lacks.  What a release has stored does not change.")
        print(part, flush=True)
        # A new cluster has the name of its lab, and the tests know that of rich.py.
        lab = Lab("release" if part == "." else f"release-{os.getpid()}")
        with tempfile.TemporaryDirectory() as folder:
            try:
                known[part](Cluster(lab, str(tree / "build/stage")), pathlib.Path(folder, "part"))
            finally:
                lab.down()
            shutil.copytree(f"{folder}/part", HERE / commit / part, dirs_exist_ok=True)


if __name__ == "__main__":
    main()

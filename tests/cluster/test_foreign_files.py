"""Files that are damaged, or that a newer release has written, are never read as empty."""
import hashlib
import json
import os
import subprocess

import pytest
from cfs_tools import FileSystem
from conftest import BUILD, SOURCE

TABLE = "/etc/cluster/ccr/global/infrastructure"


@pytest.mark.parametrize("attribute, value, why", [
    ("version", b"2", "a newer release has served this file system"),
    ("epoch", b"x", "the attribute trusted.parhelion.epoch of .parhelion is damaged"),
    ("intent", b"x", "the attribute trusted.parhelion.intent of .parhelion is damaged"),
])
def test_attributes_of_a_cluster_file_system(tmp_path, attribute, value, why):
    fs = FileSystem(BUILD, nodes=(1,), megabytes=32, folder=tmp_path)
    try:
        subprocess.run(["mount", fs.device, fs.path(1)], check=True)
        (fs.path(1) / ".parhelion").mkdir()
        os.setxattr(fs.path(1) / ".parhelion", f"trusted.parhelion.{attribute}", value)
        subprocess.run(["umount", fs.path(1)], check=True)
        with pytest.raises(RuntimeError, match=why):
            fs.serve()
    finally:
        fs.stop()


def test_files_of_a_node(make_cluster):
    cluster = make_cluster(nodes=1, clients=0)
    lab = cluster.lab

    def boot_with(path, change):
        file = lab.disk_path("node1", path)
        lab.crash("node1")
        file.write_bytes(change(file.read_bytes()))
        lab.boot("node1")

    def wait_for_log(text):
        cluster.wait_for(lambda _: text in cluster.log("node1"), why=text)

    def at_next_level(table):
        generation, _, body = table.split(b"\n", 2)
        body = body.replace(b"properties.level\t%d" % level, b"properties.level\t%d" % (level + 1))
        checksum = hashlib.md5(generation + b"\n" + body).hexdigest().encode()
        return generation + b"\nccr_checksum\t" + checksum + b"\n" + body

    boot_with("/var/cluster/journal/journal", lambda old: b"junk\n" + old)
    wait_for_log("1 damaged lines of the journal")
    boot_with("/var/cluster/cmm/starts", lambda old: old + b"junk\n")
    wait_for_log("/var/cluster/cmm/starts is damaged")
    cluster.wait_members()

    boot_with("/var/cluster/cmm/epoch", lambda old: b"x" * len(old))
    cluster.wait_for(lambda s: "DAMAGED FILES" in s["waiting_for"], why="the cure")
    lab.sh("node1", "rm /var/cluster/cmm/epoch")
    lab.reboot("node1")
    cluster.wait_members()

    level = cluster.status()["level"]
    lab.sh("node1", "touch /etc/cluster/off")
    boot_with(TABLE, at_next_level)
    done = cluster.cmd("node1", "/usr/cluster/lib/sc/clusterd", "-n")
    assert done.returncode == 1 and f"the configuration has level {level + 1}" in done.stderr


def test_state_of_the_quorum_server(tmp_path):
    recorded = next(SOURCE.glob("tests/releases/4e63efa/disks/client1/var/scqsd/*"))
    (tmp_path / recorded.name).write_text(json.dumps({**json.loads(recorded.read_text()), "version": 2}))
    done = subprocess.run(["unshare", "--net", BUILD / "src/node/quorum/scqsd", "--plain", "-d", tmp_path],
                          capture_output=True, text=True, timeout=30)
    assert done.returncode == 1 and "a newer release has written it" in done.stderr

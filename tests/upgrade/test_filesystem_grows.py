"""cluster grow while the nodes run different releases."""


def test_only_the_primary_and_the_asker_must_be_new(start):
    cluster = start("4e63efa", 3)
    cluster.lab.disk_add("files", "320M", kind="scsi")
    cluster.lab.sh("node1", """set -e; cldevice populate; mkfs.xfs -q -d size=300m /dev/did/dsk/d1
        cluster mount -t xfs d1 /global/web""")
    cluster.power_off("node3")
    cluster.boot("node3", "new")
    cluster.wait_for(lambda _: " /global/web " in cluster.lab.sh("node3", "cat /proc/mounts"), "node3",
                     why="the mount")
    done = cluster.cmd("node3", "cluster", "grow", "/global/web")
    assert done.returncode != 0 and "an older release on the primary" in done.stderr, done
    cluster.do("node3", "clrg switch -n node3 global-web-rg")
    assert "has grown" in cluster.do("node3", "cluster grow /global/web")
    cluster.do("node3", "clrg switch -n node1 global-web-rg")
    cluster.lab.sh("node2", "echo one >/global/web/file")
    assert cluster.lab.sh("node3", "cat /global/web/file") == "one\n"

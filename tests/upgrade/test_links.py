"""The encrypted links between nodes of the last release and of this tree."""
from link_tools import SIZE, TRANSFER, shows_files, write_during
from published import LAST
from test_filesystem_attributes import GROUP, TOP, upgrade


def use_links(cluster, client, server):
    address = f"10.88.1.{server[-1]}"
    cluster.lab.sh(server, "echo secret >/tmp/key")
    receiver = cluster.lab.popen(server, TRANSFER, "", "3399", "/tmp/key", "/bin/grep", "-q", "copy")
    cluster.lab.sh(client, f"""set -e; echo secret >/tmp/key; yes telltale | head -c {SIZE} >/tmp/data
        {TRANSFER} --tls {address} 3399 /tmp/key /bin/echo copy
        clrg switch -n {server} {GROUP}; pmfadm -L -h {address} | grep global-web""")
    assert receiver.wait(30) == 0


def test_links_work_in_both_directions_and_through_the_commit(start):
    cluster = start(LAST.commit, 3)
    cluster.lab.disk_add("files", "200M", kind="scsi")
    cluster.lab.sh("node1", f"""set -e; cldevice populate; mkfs.ext4 -q -b 4096 /dev/did/dsk/d1
        cluster mount d1 {TOP}; clnode set -p site=a node1 node2; clnode set -p site=b node3""")
    upgrade(cluster, "node3")
    for client, server in (("node1", "node3"), ("node3", "node1")):
        use_links(cluster, client, server)
        assert not shows_files(cluster, client)
    upgrade(cluster, "node2")
    upgrade(cluster, "node1")
    use_links(cluster, "node3", "node2")
    write_during(cluster, "scversions -c")
    use_links(cluster, "node3", "node2")
    assert not shows_files(cluster, "node3")

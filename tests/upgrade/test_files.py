"""cluster service sync between the last release and this tree."""
from published import LAST
from service_tools import each, sh, until

CHECK = "cluster check -C files"


def test_syncs_in_both_directions_and_the_commit(start):
    def check_sync(node, word, user):
        sh(cluster, f"echo {word} >/etc/app/key; setfacl -m u:{user}:r /etc/app/key", node)
        until(cluster, CHECK, "/etc/app differs", node)
        sh(cluster, f"cluster service sync app; {CHECK}", node)
        each(cluster, f"grep -x {word} /etc/app/key; getfacl -p /etc/app/key | grep user:{user}:r")

    cluster = start(LAST.commit, 3)
    each(cluster, "mkdir /etc/app; cd /etc/app; echo one >key; hostname >key~")
    sh(cluster, "cluster service add app --run 'sleep 9999' --files /etc/app; cluster service sync app")
    for node in "node2", "node3":
        cluster.reboot_with(node, "new")
    sh(cluster, CHECK)
    check_sync("node1", "two", "daemon")
    check_sync("node2", "three", "bin")
    cluster.reboot_with("node1", "new")
    sh(cluster, f"scversions -c; {CHECK}")
    check_sync("node1", "four", "sys")

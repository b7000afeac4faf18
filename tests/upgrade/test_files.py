"""cluster service sync between release 0.4.0 and this tree."""
from service_tools import each, sh, until

RELEASE_0_4 = "1a9f64a3"
CHECK = "cluster check -C files"


def test_syncs_in_both_directions_and_the_commit(start):
    def has_acl(node):
        return "user:daemon:r" in sh(cluster, "getfacl -p /etc/app/key", node)

    cluster = start(RELEASE_0_4, 3)
    each(cluster, "mkdir /etc/app; cd /etc/app; echo one | tee key >key~; setfacl -m u:daemon:r key")
    sh(cluster, "cluster service add app --run 'sleep 9999' --files /etc/app; cluster service sync app")
    for node in "node2", "node3":
        cluster.reboot_with(node, "new")
    sh(cluster, CHECK)

    sh(cluster, "echo two >/etc/app/key; cluster service sync app")
    assert sh(cluster, "cat /etc/app/key", "node2") == "two\n" and has_acl("node2")
    said = sh(cluster, f"echo three >/etc/app/key; cluster service sync app; {CHECK}", "node2")
    assert "/etc/app/key has an ACL" in said
    assert sh(cluster, "cat /etc/app/key") == "three\n" and has_acl("node3") and not has_acl("node1")

    cluster.reboot_with("node1", "new")
    until(cluster, "getfacl -p /etc/app/key", "user:daemon:r")
    sh(cluster, f"scversions -c; {CHECK}; setfacl -m u:bin:r /etc/app/key")
    until(cluster, CHECK, "/etc/app differs")
    sh(cluster, f"cluster service sync app; {CHECK}")

"""Device groups of the kinds lvm, md and drbd, while both nodes live."""

import re

import pytest

from vm_iscsi import HALVES

BY_HAND = """resource r0 {
	disk { fencing resource-and-stonith; }
	handlers { fence-peer "/usr/cluster/lib/sc/drbd_fence"; }
	net { connect-int 3; ping-int 1; ping-timeout 20; }
	device /dev/drbd0;
	disk DISK;
	meta-disk internal;
	on node1 { address 10.88.1.1:7789; }
	on node2 { address 10.88.1.2:7789; }
}
"""
# Stands before drbdsetup, and notes what ps would show.
SPY = """cp /lib/drbd/drbdsetup-84 /run/drbdsetup-84
printf '#!/bin/sh\\necho "$*" >>/run/arguments\\nexec /run/drbdsetup-84 "$@"\\n' >/run/spy
chmod +x /run/spy
mount --bind /run/spy /lib/drbd/drbdsetup-84
"""
TRACES = "ls /etc/drbd.d /sys/block; cat /etc/fstab; cldevicegroup list; clresourcegroup list"


def can_read(node, device):
    return node.succeeds(f"dd if={device} of=/dev/null count=1")


def check_switch(cluster, group, device):
    """From node1 to node2.  The switch fails while the device is mounted, and waits if it is only open briefly."""
    one, two = cluster.nodes
    switch = f"cldevicegroup switch -n node2 {group}"
    one.sh(f"mount {device} /mnt; echo moved >/mnt/moved")
    assert not one.succeeds(switch)
    assert can_read(one, device) and not can_read(two, device)
    one.sh(f"umount /mnt; sleep 4 <{device} & {switch}")
    assert two.sh(f"mount {device} /mnt; cat /mnt/moved; umount /mnt") == "moved\n" and not can_read(one, device)


def test_one_node_has_a_volume_group(cluster, volumes):
    check_switch(cluster, "vg1", "/dev/vg1/data")
    assert "Cannot access VG vg1 with system ID node2" in cluster.nodes[0].sh("! vgchange -ay vg1 2>&1")


def test_a_volume_group_is_given_up_without_a_reboot(cluster, volumes):
    """node2 has the volume group, and its corosync hangs."""
    one, two = cluster.nodes
    two.sh("touch /run/same-boot; pkill -STOP -x corosync")
    cluster.wait_for("test -s /var/cluster/logs/rejoin.log", [two])
    assert not can_read(two, "/dev/vg1/data")
    two.sh("pkill -CONT -x corosync")
    cluster.wait_for("dd if=/dev/vg1/data of=/dev/null count=1; clnode status node2 | grep Online", [one])
    two.sh("test -e /run/same-boot")


def test_last_path_of_an_inactive_volume_group(cluster, volumes):
    """The disk has a weak identity, so the cluster knows only one path to it."""
    one = cluster.nodes[0]
    one.sh(f"cldevice populate; cldevicegroup switch -n node2 vg1; cluster check-removal {one.virtio_disk('spare')}")
    assert "which device group vg1 needs" in one.sh(f"! cluster check-removal {one.virtio_disk('shared')}")


def test_one_node_has_an_array(cluster, mirror):
    """udev would run mdadm --incremental."""
    check_switch(cluster, "mirror", "/dev/md/mirror")
    assert "active" not in cluster.nodes[0].sh(f"mdadm --incremental $(realpath {HALVES[0]}) || :; cat /proc/mdstat")


@pytest.mark.long
def test_array_never_starts_with_old_data(cluster, mirror):
    """node2 goes on with one half.  node1 can take the array only when it can read that half."""
    one, two = cluster.nodes
    good, old = HALVES
    state = f"/sys/block/$(readlink {good})/device/state"
    two.sh(f"cldevicegroup switch -n node2 mirror; mdadm /dev/md/mirror --fail {old}; mount /dev/md/mirror /mnt; echo new >/mnt/moved; umount /mnt")
    cluster.wait_for("cldevicegroup status mirror | grep Degraded", [one])
    assert "may have newer data" in one.sh(f"echo offline >{state}; ! cldevicegroup switch -n node1 mirror 2>&1")
    assert "active" not in one.sh(f"cat /proc/mdstat; echo running >{state}")
    cluster.wait_for("cldevicegroup switch -n node1 mirror", [one])
    assert one.sh(f"mount /dev/md/mirror /mnt; cat /mnt/moved; umount /mnt; mdadm /dev/md/mirror --re-add {old}") == "new\n"
    cluster.wait_for("cldevicegroup status mirror | grep Online; grep UU /proc/mdstat", [one])


def test_pair_from_two_disks(cluster, pair):
    one, two = cluster.nodes
    assert one.sh("findmnt -no SOURCE /data; drbdadm dstate data; echo first >/data/file") == "/dev/drbd100\nUpToDate/UpToDate\n"
    assert "Began resync" not in one.sh("dmesg")
    assert "Multiple primaries not allowed" in two.sh("! drbdadm primary data 2>&1")
    assert two.sh("clresourcegroup switch -n node2 data-rg; cat /data/file") == "first\n"
    assert "cannot be changed" in one.sh(f"! cldevicegroup set -d {cluster.disks('spare')} data 2>&1")


def test_pair_is_degraded_without_its_second_disk(cluster, pair):
    one = cluster.nodes[0]
    one.sh("clresourcegroup switch -n node2 data-rg; drbdadm detach data")
    cluster.wait_for("cldevicegroup status data | grep -E 'node2 +-+ +Degraded'; cldevicegroup status --json | grep UpToDate/Diskless", [one])
    one.sh("drbdadm attach data")
    cluster.wait_for("cldevicegroup status data | grep Online", [one])


def test_pair_follows_a_new_key(cluster, pair):
    """The machines have no ssh, so the test takes the steps of cluster rotate-key.  Then node2 starts DRBD anew, as after a boot."""
    one, two = cluster.nodes
    secret = "drbdsetup show data | grep shared-secret"
    one.sh("clresourcegroup switch -n node1 data-rg")
    old = one.sh(secret)
    for node in cluster.nodes:
        node.sh("cluster create --serve", input='{"op": "stage", "authkey": "%s"}\n' % ("5a" * 128))
    cluster.wait_for("cluster status --json | grep next_id", cluster.nodes)
    one.sh("cluster create --serve", input='{"op": "switch"}\n')
    cluster.wait_for("test \"$(ls /etc/corosync/authkey*)\" = /etc/corosync/authkey", cluster.nodes)
    assert one.sh(secret) == two.sh(secret) != old and one.sh("drbdadm cstate data") == "Connected\n"
    two.sh("drbdadm down data; drbdadm up data")
    cluster.wait_for("cldevicegroup status data | grep Online; drbdadm dstate data | grep UpToDate/UpToDate", [one])


def test_pair_refuses_to_destroy_data(cluster, pair):
    one, two = cluster.nodes
    spare = two.virtio_disk("spare")

    def refusal(disk, point="/more"):
        return one.sh(f"! cldevicegroup create -t drbd -d node1:{spare},node2:{disk} --mount {point} more 2>&1")

    assert "is in use" in refusal(two.virtio_disk("own"))
    assert "/etc is not an empty directory" in refusal(spare, "/etc")
    two.sh(f"mkswap {spare}")
    assert "holds data (swap)" in refusal(spare)
    two.sh(f"wipefs -a {spare}")
    assert "holds data (of an unknown kind)" in refusal(spare)
    two.sh(f"dd if=/dev/zero of={spare} bs=1M count=1")


def test_a_service_takes_its_files_to_a_pair(cluster, pair):
    one, two = cluster.nodes
    two.sh("mkdir -p /srv/app; echo 41 >/srv/app/count")
    two.sh(f"cluster service add app --run 'sleep 9999' --data /srv/app --disk {cluster.disks('spare')}")
    assert one.sh("clresourcegroup switch -n node1 app-rg; findmnt -no SOURCE /srv/app; cat /srv/app/count") == "/dev/drbd101\n41\n"
    one.sh("cluster service remove app; cldevicegroup delete app-data")
    for node in cluster.nodes:
        node.sh(f"! grep /srv/app /etc/fstab; wipefs -a {node.virtio_disk('spare')}; dd if=/dev/zero of={node.virtio_disk('spare')} bs=1M count=1")


def test_failed_pair_leaves_nothing_and_shows_no_secret(cluster, pair):
    """SUNW.HAStoragePlus refuses the mount point when DRBD runs already."""
    one = cluster.nodes[0]
    traces = f"{TRACES}; wipefs {one.virtio_disk('spare')}"
    before = [node.sh(traces) for node in cluster.nodes]
    one.sh(SPY)
    said = one.sh(f"! cldevicegroup create -t drbd -d {cluster.disks('spare')} --mount /data/more more 2>&1")
    arguments = one.sh("umount /lib/drbd/drbdsetup-84; cat /run/arguments")
    assert "/data/more is inside /data" in said and "undone" in said
    assert [node.sh(traces) for node in cluster.nodes] == before
    assert "attach 101" in arguments and "secret" not in arguments
    secret = re.search(r'shared-secret\s+"(\w{48})"', one.sh("drbdsetup show data"))[1]
    assert one.sh(f"stat -c '%a %n' $(grep -rl {secret} /etc/drbd.d /etc/cluster /var/cluster /var/log/cluster)") == "600 /etc/drbd.d/data.res\n"


@pytest.mark.long
def test_loss_of_one_link(cluster, pair):
    """A pair goes on over the other link.  A resource with the addresses of this link must hold back its writes, because both nodes live."""
    one, two = cluster.nodes
    for node in cluster.nodes:
        node.sh("cat >/etc/drbd.d/r0.res; drbdadm create-md --force r0; drbdadm up r0", input=BY_HAND.replace("DISK", node.virtio_disk("spare")))
    one.sh("drbdadm wait-connect r0; drbdadm new-current-uuid --clear-bitmap r0; cldevicegroup create -t drbd -n node1,node2 r0; "
           "mkfs.ext4 -q -E nodiscard /dev/drbd0")
    check_switch(cluster, "r0", "/dev/drbd0")
    cluster.machines.cut("priv0")
    two.sh("(dd if=/dev/zero of=/dev/drbd0 bs=4k count=1 oflag=direct && touch /run/written) >/dev/null 2>&1 &")
    cluster.wait_for("drbdadm dstate r0 | grep DUnknown", cluster.nodes)
    two.sh("echo late >/data/late; sync /data/late")
    assert not one.succeeds("drbdadm primary r0") and not two.succeeds("test -e /run/written")
    cluster.machines.heal()
    cluster.wait_for("test -e /run/written; ! pidof drbd_fence", [two])
    one.sh("cldevicegroup delete r0")
    for node in cluster.nodes:
        node.sh("drbdadm down r0; rm /etc/drbd.d/r0.res")

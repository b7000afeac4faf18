"""An iSCSI disk with SCSI reservations: the kernel's own target on a third machine, and its own initiator on the nodes."""

from vm import wait

TARGET = "iqn.2026-12.vm:disks"
# The target of the kernel (LIO).  Arguments: name of the target, address, initiators.
STORAGE = r"""
modprobe -a target_core_file iscsi_target_mod
mount -t configfs configfs /sys/kernel/config
mkdir -p /var/target/pr                         # for the reservations
truncate -s 64M /var/disk
cd /sys/kernel/config/target
disk=$PWD/core/fileio_0/disk portal=$PWD/iscsi/$1/tpgt_1
mkdir -p "$disk"
echo fd_dev_name=/var/disk,fd_dev_size=67108864 >"$disk/control"
echo 1 >"$disk/enable"
echo quorum >"$disk/wwn/vpd_unit_serial"
mkdir -p "$portal/lun/lun_1" "$portal/np/$2:3260"
ln -s "$disk" "$portal/lun/lun_1/disk"
echo 0 >"$portal/attrib/authentication"
shift 2
for initiator; do
	mkdir -p "$portal/acls/$initiator/lun_1"
	ln -s "$portal/lun/lun_1" "$portal/acls/$initiator/lun_1/lun"
done
echo 1 >"$portal/enable"
"""
ADDRESS = "10.88.0.3"
QUORUM = "/dev/quorum"


def initiator(node):
    return f"iqn.2026-12.vm:{node.name}"


def serve(storage, nodes):
    storage.exec("/bin/sh", "-ec", STORAGE, "storage", TARGET, ADDRESS, *map(initiator, nodes))


def connect(node):
    """The kernel of the node logs in to the target.  QUORUM is the new disk."""
    node.sh(f"modprobe iscsi_tcp; iscsistart -i {initiator(node)} -t {TARGET} -g 1 -a {ADDRESS}")
    name = wait(lambda: node.sh("ls /sys/class/iscsi_session/session*/device/target*/*/block 2>/dev/null || :").strip(), 30, "the disk appears")
    node.sh(f"ln -s {name} {QUORUM}")

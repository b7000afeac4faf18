"""iSCSI disks with SCSI reservations: the kernel's own target on a third machine, and its own initiator on the nodes."""

from vm import wait

TARGET = "iqn.2026-12.vm:disks"
# The target of the kernel (LIO).  Arguments: name of the target, address, initiators.
STORAGE = r"""
modprobe -a target_core_file iscsi_target_mod
mount -t configfs configfs /sys/kernel/config
mkdir -p /var/target/pr                         # for the reservations
cd /sys/kernel/config/target
portal=$PWD/iscsi/$1/tpgt_1
mkdir -p "$portal/np/$2:3260"
echo 0 >"$portal/attrib/authentication"
shift 2
for n in 1 2 3; do
	disk=$PWD/core/fileio_0/disk$n
	truncate -s 128M /var/disk$n
	mkdir -p "$disk" "$portal/lun/lun_$n"
	echo fd_dev_name=/var/disk$n,fd_dev_size=134217728 >"$disk/control"
	echo 1 >"$disk/enable"
	echo $n >"$disk/wwn/vpd_unit_serial"
	ln -s "$disk" "$portal/lun/lun_$n/disk"
	for initiator; do
		mkdir -p "$portal/acls/$initiator/lun_$n"
		ln -s "$portal/lun/lun_$n" "$portal/acls/$initiator/lun_$n/lun"
	done
done
echo 1 >"$portal/enable"
"""
ADDRESS = "10.88.0.3"
QUORUM = "/dev/quorum"
HALVES = ("/dev/half1", "/dev/half2")           # for a mirror


def initiator(node):
    return f"iqn.2026-12.vm:{node.name}"


def serve(storage, nodes):
    storage.exec("/bin/sh", "-ec", STORAGE, "storage", TARGET, ADDRESS, *map(initiator, nodes))


def connect(node):
    """The kernel of the node logs in to the target.  QUORUM and HALVES are the new disks."""
    node.sh(f"modprobe iscsi_tcp; iscsistart -i {initiator(node)} -t {TARGET} -g 1 -a {ADDRESS}")
    for lun, link in enumerate([QUORUM, *HALVES], 1):
        script = f"name=$(ls /sys/class/iscsi_session/session*/device/target*/*:{lun}/block); test -b /dev/$name; ln -s $name {link}"
        wait(lambda script=script: node.succeeds(script), 30, "the disk appears")

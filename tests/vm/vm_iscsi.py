"""iSCSI disks with SCSI reservations: the kernel's own target on a third machine, and its own initiator on the nodes."""

from vm import wait

TARGET = "iqn.2026-12.vm:disks"
# The target of the kernel (LIO).  Arguments: name of the target, address, initiators.  Disk 4 has a second path, for the initiators NAME-b.
STORAGE = r"""
modprobe -a target_core_file iscsi_target_mod
mount -t configfs configfs /sys/kernel/config
mkdir -p /var/target/pr                         # for the reservations
cd /sys/kernel/config/target
portal=$PWD/iscsi/$1/tpgt_1
mkdir -p "$portal/np/$2:3260" "$portal/np/$2:3261"
echo 0 >"$portal/attrib/authentication"
shift 2
for n in 1 2 3 5 6 7 4; do
	disk=$PWD/core/fileio_0/disk$n
	truncate -s 128M /var/disk$n
	mkdir -p "$disk" "$portal/lun/lun_$n"
	echo fd_dev_name=/var/disk$n,fd_dev_size=134217728 >"$disk/control"
	echo 1 >"$disk/enable"
	echo $n >"$disk/wwn/vpd_unit_serial"
	ln -s "$disk" "$portal/lun/lun_$n/disk"
	[ $n != 4 ] || set -- "$@" $(printf '%s-b ' "$@")
	for initiator; do
		mkdir -p "$portal/acls/$initiator/lun_$n"
		ln -s "$portal/lun/lun_$n" "$portal/acls/$initiator/lun_$n/lun"
	done
done
echo 1 >"$portal/enable"
"""
ADDRESS = "10.88.0.3"
QUORUM = "/dev/quorum"
HALVES = ("/dev/half1", "/dev/half2")           # for a mirror of md
LEGS = ("/dev/leg1", "/dev/leg2")               # for one of LVM
SCSI2 = "/dev/scsi2"
PATHS = ("/dev/path1", "/dev/path2")
MULTIPATH = "/dev/mapper/multi"
# What multipathd would do.
MAP = f"""modprobe -a dm_multipath dm_round_robin
wwid=$(cut -d. -f2 /sys/block/$(readlink {PATHS[0]})/device/wwid)
dmsetup create multi --noudevsync -u mpath-3$wwid --table '0 262144 multipath 0 0 1 1 round-robin 0 2 1 {PATHS[0]} 1 {PATHS[1]} 1'
ln -sf /dev/$(dmsetup info -c --noheadings -o blkdevname multi) {MULTIPATH}
"""


def initiator(node):
    return f"iqn.2026-12.vm:{node.name}"


def serve(storage, nodes):
    storage.exec("/bin/sh", "-ec", STORAGE, "storage", TARGET, ADDRESS, *map(initiator, nodes))


def connect(node):
    """The kernel of the node logs in to the target.  QUORUM, HALVES, LEGS, SCSI2 and MULTIPATH are the new disks."""
    for suffix, port in (("", 3260), ("-b", 3261)):
        node.sh(f"modprobe iscsi_tcp; iscsistart -i {initiator(node)}{suffix} -t {TARGET} -g 1 -a {ADDRESS} -p {port}")
    for session, lun, link in [(1, 1, QUORUM), (1, 2, HALVES[0]), (1, 3, HALVES[1]), (1, 4, PATHS[0]), (2, 4, PATHS[1]), (1, 5, SCSI2),
                               (1, 6, LEGS[0]), (1, 7, LEGS[1])]:
        script = f"name=$(ls /sys/class/iscsi_session/session{session}/device/target*/*:{lun}/block); test -b /dev/$name; ln -s $name {link}"
        wait(lambda script=script: node.succeeds(script), 30, "the disk appears")
    node.sh(MAP)

/* What identifies a disk, whatever path leads to it.  Pure.
 *
 * Only an identity that is unique in the world is strong.  Two nodes that see the same strong identity see the same disk.  Weak identities are
 * serial numbers: cloned virtual machines have the same one on different disks.
 *
 *   naa.6001405b2c3d4e5f6071829301a2b3c4  eui.0025385b71b0a2f1  uuid.7f3c...     strong
 *   t10.ATA_QEMU_HARDDISK_QM00001  nvme.8086-...  serial.web1                      weak
 */
#pragma once
#define IDENTITY_MAX 256

/* Attributes of a block device in /sys/class/block/NAME; "": there is none. */
struct disk_facts {
	const char *name;               /* "sda", "nvme0n1", "dm-3" */
	const char *wwid;               /* device/wwid of SCSI, wwid of NVMe */
	const char *serial;             /* of virtio */
	const char *dm_uuid;            /* dm/uuid */
};

/* The type of the disk in the table of disks (disktable.h): "scsi3", "nvme" ...  NULL: it gets no device id, because it is not a disk of its own,
 * such as a partition or a logical volume. */
const char *identity_type(const struct disk_facts *facts);
/* The type is "cdrom" or "tape". */
bool identity_is_drive(const char *type);
/* "": the disk has no identity. */
void identity_make(const struct disk_facts *facts, char ret[static IDENTITY_MAX]);
bool identity_is_strong(const char *id);

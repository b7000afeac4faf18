#include "compat/known/directives.h"

#include "base/buf.h"
#include "base/type_name.h"

/* The directives of shipped types, for a registration file that has the name of one, but no #$holds. */
static const struct {
	const char *vendor, *base, *holds;
} registered[] = {
	{ "DCS", "devicegroup", "only disks=Devices volumes=Kind" },
	{ "DCS", "filesystem", "only disks=GlobalDevicePaths,Device" },
	{ "HADS", "loghost", "only disks=Disk_groups mounts=Mount_table" },
	{ "SUNW", "HAStorage", "only disks=ServicePaths" },
	{ "SUNW", "HAStoragePlus", "only disks=GlobalDevicePaths mounts=FilesystemMountPoints" },
	{ "SUNW", "nfs", "only server" },
};

/* OCF agents whose service is in the kernel, or in processes that another daemon starts. */
static const char *const kernel_agents[] = {
	"AoEtarget",
	"CTDB",
	"EvmsSCC",
	"Evmsd",
	"Filesystem",
	"ICP",
	"IPaddr",
	"IPaddr2",
	"IPsrcaddr",
	"IPv6addr",
	"LVM",
	"LVM-activate",
	"LinuxSCSI",
	"ManageRAID",
	"ManageVE",
	"Raid1",
	"Route",
	"SendArp",
	"ServeRAID",
	"VirtualDomain",
	"Xen",
	"ZFS",
	"controld",
	"crypt",
	"docker",
	"docker-compose",
	"drbd",
	"exportfs",
	"iSCSILogicalUnit",
	"iSCSITarget",
	"iface-bridge",
	"iface-macvlan",
	"iface-vlan",
	"ipsec",
	"iscsi",
	"lvmlockd",
	"lxc",
	"machine-info",
	"mdraid",
	"mpathpersist",
	"nfsserver",
	"nvmet-namespace",
	"nvmet-port",
	"nvmet-subsystem",
	"o2cb",
	"podman",
	"portblock",
	"rkt",
	"scsi2reservation",
	"sfex",
	"sg_persist",
	"smb-share",
	"vmware",
};

const char *known_holds(const char *vendor, const char *base)
{
	const char *dot = strrchr(base, '.');

	for (size_t i = 0; i < ARRAY_SIZE(registered); i++)
		if (streq(vendor, registered[i].vendor) && streq(base, registered[i].base))
			return registered[i].holds;
	return streq(vendor, VENDOR_OCF) && IS_ONE_OF(dot ? dot + 1 : base, kernel_agents) ? "kernel" : NULL;
}

#include "core/rgm/ocf_holds.h"

#include "base/type_name.h"

static const char *parameter(const struct rgm_rs *rs, const char *name)
{
	return rs_prop(rs, name) ?: "";
}

/* Its Start puts the address behind the gate.  The watch would not see what these parameters do. */
static bool is_plain_address(const struct rgm_rs *rs)
{
	return streq(rs->rt->base, "heartbeat.IPaddr2") && !*parameter(rs, "network_namespace") &&
	       !strieq(parameter(rs, "lvs_support"), "TRUE") &&
	       !strieq(parameter(rs, "lvs_ipv6_addrlabel"), "TRUE");
}

/* An unmount undoes it.  On DRBD that would write to a copy that is cut off from its peer. */
static bool is_plain_mount(const struct rgm_rs *rs)
{
	static const char *const types[] = { "ext2", "ext3", "ext4", "xfs", "btrfs", "nfs", "nfs4", "cifs" };

	return streq(rs->rt->base, "heartbeat.Filesystem") && IS_ONE_OF(parameter(rs, "fstype"), types) &&
	       !strstr(parameter(rs, "device"), "drbd");
}

/* Both stay watched, so an address that is not behind the gate still makes its group wait. */
const struct rt_holds *rs_holds(const struct rgm_rs *rs)
{
	static const struct rt_holds address = { 0 }, mount = { .mounts = (char *)"directory" };

	if (!rs->rt->holds.kernel || !streq(rs->rt->vendor, VENDOR_OCF) || rg_is_scalable(rs->rg))
		return &rs->rt->holds;
	return is_plain_address(rs) ? &address : is_plain_mount(rs) ? &mount : &rs->rt->holds;
}

const char *rs_ocf_address(const struct rgm_rs *rs)
{
	return streq(rs->rt->vendor, VENDOR_OCF) && streq(rs->rt->base, "heartbeat.IPaddr2")
		       ? parameter(rs, "ip")
		       : "";
}

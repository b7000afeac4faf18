#include "storage/cfs/rights.h"

#include <linux/capability.h>
#include <sys/fsuid.h>
#include <sys/syscall.h>
#include <unistd.h>

static void set_capability(unsigned capability, bool on)
{
	struct __user_cap_header_struct head = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct caps[_LINUX_CAPABILITY_U32S_3];
	uint32_t bit = 1u << capability;

	if (syscall(SYS_capget, &head, caps) < 0)
		return;
	caps[0].effective = (caps[0].effective & ~bit) | (on ? caps[0].permitted & bit : 0);
	(void)syscall(SYS_capset, &head, caps);
}

void rights_act_as(uint32_t uid, uint32_t gid)
{
	static _Thread_local uint32_t now_uid, now_gid;

	if (uid == now_uid && gid == now_gid)
		return;
	(void)setfsgid(gid); /* their results are the old ids */
	(void)setfsuid(uid);
	set_capability(CAP_SYS_RESOURCE, uid == 0);
	now_uid = uid;
	now_gid = gid;
}

void rights_keep_bits(bool keep)
{
	static _Thread_local bool clears;

	if (clears == keep)
		set_capability(CAP_FSETID, keep);
	clears = !keep;
}

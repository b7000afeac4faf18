#include "network/wake/privileges.h"

#include <errno.h>
#include <grp.h>
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#define NOBODY	 65534
#define BIT(cap) (UINT64_C(1) << (cap))
/* For the segments, large socket buffers, the table of the gate, and a rotated key. */
#define NEEDED (BIT(CAP_NET_RAW) | BIT(CAP_NET_ADMIN) | BIT(CAP_BPF) | BIT(CAP_DAC_READ_SEARCH))
/* To open a network namespace that sc_zonesd holds, and to enter it. */
#define FOR_CONTAINERS (BIT(CAP_SYS_PTRACE) | BIT(CAP_SYS_ADMIN))

static bool keep_capabilities(uint64_t wanted)
{
	struct __user_cap_header_struct head = { .version = _LINUX_CAPABILITY_VERSION_3 };
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3];

	if (syscall(SYS_capget, &head, sets) < 0)
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(sets); i++) {
		uint32_t kept = sets[i].permitted & (uint32_t)(wanted >> 32 * i);

		sets[i] = (struct __user_cap_data_struct){ .effective = kept, .permitted = kept };
	}
	return syscall(SYS_capset, &head, sets) == 0;
}

int privileges_drop(bool enters_containers, struct err *err)
{
	if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0 || prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0) < 0 ||
	    setgroups(0, NULL) < 0 || setgid(NOBODY) < 0 || setuid(NOBODY) < 0 ||
	    !keep_capabilities(NEEDED | (enters_containers ? FOR_CONTAINERS : 0)))
		return err_set(err, -errno, "cannot become the user nobody: %s", strerror(errno));
	return 0;
}

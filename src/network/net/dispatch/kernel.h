/* Puts a plan into force on this node: the kernel program and its tables, the addresses on the loopback interface, and settings of the
 * adapters.  Everything here may block. */
#pragma once
#include "base/err.h"
#include "network/net/addr.h"
#include "network/net/dispatch/plan.h"

#define DISPATCH_ADAPTERS_MAX 64

/* The networks of this node.  Filled with 0 first, so that two of them can be compared as memory. */
struct dispatch_paths {
	uint32_t self;
	struct {
		struct net_ip via;      /* the other node's address on the link that works, or worked last; family 0: none */
		struct net_ip from;     /* the address of this node on that link */
	} to[DISPATCH_NODES + 1];
	nodeset apart;                  /* nodes that only the public link reaches: they stay members, but get no packets */
	struct net_ip links[8];         /* the addresses of this node on the interconnect */
	size_t link_count;
	char   public[DISPATCH_ADAPTERS_MAX][IF_NAMESIZE];
	size_t public_count;
};

struct dispatch_kernel;                 /* what is in force */
struct dispatch_kernel *dispatch_kernel_new(void);
/* Compares the kernel with the plan, and repairs it.  A plan without groups removes everything again.
 * On an error the rest of the plan is in force as far as possible. */
int dispatch_kernel_apply(struct dispatch_kernel *kernel, const struct dispatch_plan *plan, const struct dispatch_paths *paths, struct err *err);
/* After dispatch_kernel_apply(): probe_service() for each group of the plan.  The caller frees the texts. */
void dispatch_kernel_probe(const struct dispatch_kernel *kernel, const struct dispatch_plan *plan, char *ret_faults[DISPATCH_GROUPS]);
/* Removes the filters that an earlier process has attached. */
int dispatch_kernel_detach_all(struct err *err);
/* Something that the last call had to set, such as "rp_filter of eth1"; "": the kernel was as planned. */
const char *dispatch_kernel_repaired(const struct dispatch_kernel *kernel);
/* The last plan could not remove an address, because connections to it have not ended.  Apply the plan again after a while. */
bool dispatch_kernel_waits(const struct dispatch_kernel *kernel);

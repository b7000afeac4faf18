/* For the kernel programs that filter arriving packets. */
#pragma once
#include <linux/bpf.h>

#include <bpf/bpf_helpers.h>

#define VLAN_ID_MASK 0xfff /* a tag with the id 0 only has a priority */

/* A frame with a tag passes the filters of its adapter, and then, without the tag, those of its VLAN.  Only
 * the latter may act on it. */
static __always_inline int is_for_vlan(const struct __sk_buff *skb)
{
	return skb->vlan_present && skb->vlan_tci & VLAN_ID_MASK;
}

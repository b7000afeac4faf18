/* For the member sz of libbpf's structs.  libbpf refuses a struct whose padding within sz is not zero, and C
 * leaves padding undefined.  So these sizes end with the last member. */
#pragma once
#include <bpf/libbpf.h>
#include <stddef.h>

#define TC_HOOK_SIZE (offsetof(struct bpf_tc_hook, parent) + sizeof(__u32))
#define TC_OPTS_SIZE (offsetof(struct bpf_tc_opts, priority) + sizeof(__u32))

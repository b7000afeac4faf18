#include "base/impairment.h"

#include <string.h>

#define NO_WRITES "If another node stops or fails, the cluster may have to wait for this disk."

const char *const impairment_codes[IMPAIRMENT_COUNT] = {
	[IMPAIRMENT_NONE] = "none",
	[IMPAIRMENT_DISK_HUNG] = "disk_hung",
	[IMPAIRMENT_DISK_FAILING] = "disk_failing",
	[IMPAIRMENT_DISK_READ_ONLY] = "disk_read_only",
	[IMPAIRMENT_DISK_FULL] = "disk_full",
	[IMPAIRMENT_DISK_SLOW] = "disk_slow",
	[IMPAIRMENT_MEMORY] = "memory",
	[IMPAIRMENT_PIDS] = "pids",
	[IMPAIRMENT_DESCRIPTORS] = "descriptors",
	[IMPAIRMENT_CONNTRACK] = "conntrack",
};

const struct impairment_words impairment_words[IMPAIRMENT_COUNT] = {
	[IMPAIRMENT_NONE] = { "is no longer impaired", "", "" },
	[IMPAIRMENT_DISK_HUNG] = { "has a system disk that hangs", NO_WRITES,
				   "Check the storage of this machine. If a snapshot has left the file "
				   "system frozen, thaw it with fsfreeze -u. To move its groups, use clnode "
				   "evacuate; "
				   "if they have shared data and do not stop, switch the node off." },
	[IMPAIRMENT_DISK_FAILING] = { "has a system disk that fails", NO_WRITES,
				      "dmesg on that node shows the errors. Move its groups away, then "
				      "repair or replace the disk." },
	[IMPAIRMENT_DISK_READ_ONLY] = { "has a read-only system disk", NO_WRITES,
					"dmesg on that node shows why. Move its groups away, then check the "
					"file system and reboot." },
	[IMPAIRMENT_DISK_FULL] = { "has a full system disk", NO_WRITES,
				   "Remove files from that file system, or enlarge it. Check the quotas, "
				   "too." },
	[IMPAIRMENT_DISK_SLOW] = { "has a slow system disk", "Failovers and changes may take longer.",
				   "Check the load of that disk with iostat -x, and the storage behind it." },
	[IMPAIRMENT_MEMORY] = { "is thrashing",
				"It has too little memory, so its programs wait for the disk.",
				"Stop or move what uses the memory, or add memory. ps -eo rss,comm "
				"--sort=-rss lists the largest processes." },
	[IMPAIRMENT_PIDS] = { "is running out of process ids",
			      "At the limit, methods and services cannot start.",
			      "End the surplus processes, or raise the limit. ps -eo nlwp,ppid,comm lists "
			      "them with their threads." },
	[IMPAIRMENT_DESCRIPTORS] = { "is running out of file descriptors",
				     "At the limit, programs cannot open files or accept connections.",
				     "Find the process or the clients that hold them with lsof, or raise the "
				     "limit." },
	[IMPAIRMENT_CONNTRACK] = { "is running out of conntrack entries",
				   "At the limit, the kernel drops the packets of new connections.",
				   "Raise the limit, or exempt busy ports with a notrack rule. conntrack -L "
				   "lists the entries." },
};

enum impairment_kind impairment_kind_of(const char *code)
{
	for (enum impairment_kind kind = IMPAIRMENT_NONE; kind < IMPAIRMENT_COUNT; kind++)
		if (strcmp(code, impairment_codes[kind]) == 0)
			return kind;
	return IMPAIRMENT_NONE;
}

bool impairment_stops_writes(enum impairment_kind kind)
{
	return kind >= IMPAIRMENT_DISK_HUNG && kind <= IMPAIRMENT_DISK_FULL;
}

int impairment_weight(enum impairment_kind kind)
{
	return (kind != IMPAIRMENT_NONE) + impairment_stops_writes(kind);
}

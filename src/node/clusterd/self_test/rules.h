/* The rules of the self-test: when a node counts as impaired, and when it has recovered.  Pure. */
#pragma once
#include <stdint.h>

#include "base/impairment.h"
#include "node/clusterd/disk/space.h"

/* The verdict about one thing.  All 0 at the beginning. */
struct verdict {
	enum impairment_kind kind;
	unsigned streak;   /* measurements in a row that contradict it */
	unsigned slowness; /* of a disk: rises with each slow write, and falls with each quick one */
};

#define DISK_HUNG_MS 4000

struct disk_sample {
	int error;	  /* of the write; 0: none */
	uint64_t took_ms; /* until now, if it has not ended */
	struct space_use use;
};
void judge_disk(struct verdict *verdict, const struct disk_sample *sample);
/* True: the write may have joined the end of a slow sync of another process.  A second one tells. */
bool disk_sample_is_unclear(uint64_t took_ms);
/* True: the next test should not wait for its round. */
bool disk_is_in_doubt(const struct verdict *verdict);

/* limit 0: there is none. */
struct usage {
	uint64_t used, limit;
};
bool usage_is_higher(struct usage a, struct usage b);
/* kind: what the node has when the usage is near its limit. */
void judge_usage(struct verdict *verdict, enum impairment_kind kind, struct usage usage);

struct memory_sample {
	uint64_t at_ms;	    /* 0: there is no sample */
	struct usage usage; /* without the page cache */
	bool has_psi;
	uint64_t stalled_us; /* counter of the time in which all tasks have waited for memory */
	uint64_t refaults;   /* counter of the pages that were evicted, and read again */
};
void judge_memory(struct verdict *verdict, const struct memory_sample *before,
		  const struct memory_sample *now);

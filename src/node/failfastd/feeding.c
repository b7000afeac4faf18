#include "node/failfastd/feeding.h"

#include "base/macros.h"

#define FEEDINGS_PER_TIMEOUT 3
#define PANIC_NS	     100000000ull /* enough to log the reason */

static uint64_t latest_ns(const struct feeding *f)
{
	return f->twice ? 2 * f->timeout_ns : f->timeout_ns;
}

bool feeding_keeps_deadline(const struct feeding *f)
{
	return f->deadline_ns > f->lease_end_ns + latest_ns(f) + FEEDING_MARGIN_NS + FEEDING_EARLY_NS;
}

static uint64_t last_feeding_ns(const struct feeding *f)
{
	return f->deadline_ns - latest_ns(f) - FEEDING_MARGIN_NS - FEEDING_EARLY_NS;
}

uint64_t feeding_due_ns(const struct feeding *f, uint64_t now_ns)
{
	uint64_t regular_ns = f->fed_ns + f->timeout_ns / FEEDINGS_PER_TIMEOUT;

	if (!feeding_keeps_deadline(f))
		return regular_ns;
	if (f->fed_ns >= last_feeding_ns(f) || now_ns > last_feeding_ns(f) + FEEDING_EARLY_NS)
		return 0;
	return MIN(regular_ns, last_feeding_ns(f));
}

uint64_t feeding_panic_ns(const struct feeding *f)
{
	if (!feeding_keeps_deadline(f) || f->fed_ns < last_feeding_ns(f))
		return 0;
	return f->fed_ns + f->timeout_ns - PANIC_NS;
}

uint64_t feeding_lead_ns(uint64_t fires_ns, bool twice)
{
	return (twice ? fires_ns / 2 : 0) + FEEDING_MARGIN_NS + FEEDING_EARLY_NS + PANIC_NS;
}

/* RebootOnFailure.  The node must not end if nobody can continue: then a working part of it would be lost, and nothing gained. */
#include <errno.h>
#include <poll.h>
#include <scha.h>

#include "HAStoragePlus/probe.h"
#include "HAStoragePlus/storage.h"
#include "node/failfastd/failfast.h"
#include "api/lib/ask.h"
#include "api/lib/scha_act.h"

#define END_WAIT_MS 10000
#define LAST_READ_MS 1000

/* Would the other members have a quorum without this node? */
static int check_quorum(struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	_cleanup_shape_ const struct split_reply *split = NULL;
	_cleanup_json_ json_t *others = json_array();

	if (ASK_READ("Status", NULL, status_reply, &status, err) != SCHA_ERR_NOERR)
		return -EIO;
	FOR_ALL(node, status->nodes)
		if (node->member && !streq(node->name, status->self))
			ju_push(others, ju_string(node->name));
	if (ASK_READ("Split", ju_pack("{sO}", "side", others), split_reply, &split, err) != SCHA_ERR_NOERR)
		return -EIO;
	return !split->has.fate || streq(split->fate, "ends") ? err_set(err, -EBUSY, "the other nodes would have no quorum without it") : 0;
}

int storage_reboot(const struct method *m, struct probe *failed, const char *why, struct err *err)
{
	scha_err_t e = act_control(SCHA_CHECK_GIVEOVER, m->rg, m->rs, NULL, err);
	int r = e == SCHA_ERR_NOERR ? check_quorum(err) : -EBUSY, fd;
	char name[FAILFAST_NAME_MAX + 1];

	/* When a whole array comes back, the other nodes pass their check at that very moment. */
	if (r == 0 && failed && probe_again(failed, LAST_READ_MS) == 0)
		r = err_set(err, -EBUSY, "%s answers again", failed->what);
	if (r < 0)
		return r;
	text_printf(name, sizeof name, "storage of %s", m->rs);
	fd = failfast_register(name, 0, err);
	if (fd < 0)
		return fd;
	r = failfast_panic(fd, why);
	if (r == 0)
		(void)poll(NULL, 0, END_WAIT_MS);
	return err_set(err, r < 0 ? r : -ETIMEDOUT, "failfastd did not end it");
}

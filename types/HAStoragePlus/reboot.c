/* RebootOnFailure.  The node must not end if nobody can continue: then a working part of it would be lost, and nothing gained. */
#include <errno.h>
#include <poll.h>
#include <scha.h>

#include "HAStoragePlus/storage.h"
#include "base/json.h"
#include "node/failfastd/failfast.h"
#include "api/lib/ask.h"
#include "api/lib/scha_act.h"

#define END_WAIT_MS 10000

/* Would the other members have a quorum without this node? */
static int check_quorum(struct err *err)
{
	_cleanup_json_ json_t *status = NULL, *others = json_array(), *split = NULL;
	json_t *node;
	size_t i;

	if (ask_cluster(ASK_CLUSTER("Status"), NULL, ASK_TIMEOUT_MS, &status, err) != SCHA_ERR_NOERR)
		return -EIO;
	json_array_foreach(ju_arr(status, "nodes"), i, node)
		if (ju_bool(node, "member", false) && !streq(ju_str(node, "name", ""), ju_str(status, "self", "")))
			ju_push(others, ju_string(ju_str(node, "name", "")));
	if (ask_cluster(ASK_CLUSTER("Split"), ju_pack("{sO}", "side", others), ASK_TIMEOUT_MS, &split, err) != SCHA_ERR_NOERR)
		return -EIO;
	return streq(ju_str(split, "fate", "ends"), "ends") ? err_set(err, -EBUSY, "the other nodes would have no quorum without it") : 0;
}

int storage_reboot(const struct method *m, const char *why, struct err *err)
{
	scha_err_t e = act_control(SCHA_CHECK_GIVEOVER, m->rg, m->rs, NULL, err);
	int r = e == SCHA_ERR_NOERR ? check_quorum(err) : -EBUSY, fd;
	char name[FAILFAST_NAME_MAX + 1];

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

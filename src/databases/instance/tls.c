/* The property Replication_tls.  All servers must offer TLS before any replica insists on it. */
#include <errno.h>

#include "databases/instance/database.h"

enum tls_state instance_tls(const struct instance *in)
{
	const char *value = method_str(in->m, "Replication_tls", "");

	return tls_is_auto(value) && in->offers_tls ? TLS_OFFERED : tls_state_of_property(value);
}

void instance_choose_tls(struct instance *in)
{
	in->offers_tls = tls_is_auto(method_str(in->m, "Replication_tls", "")) && in->db->can_offer_tls(in);
}

struct instance_report instance_report_of(const struct instance *in, uint32_t node)
{
	const struct resource_instance *on = FIND(in->m->resource->nodes, node, in->names[node] ?: "");

	return report_read(on ? on->values : NULL);
}

static bool is_premature(const struct instance *in)
{
	const struct instance_report own = instance_report_of(in, in->self);

	return instance_tls(in) == TLS_REQUIRED &&
	       tls_state_of_property(method_old(in->m, "Replication_tls")) != TLS_REQUIRED && own.role &&
	       own.tls < TLS_OFFERED;
}

int instance_validate_tls(const struct instance *in, const char *obstacle, struct err *err)
{
	if (instance_tls(in) == TLS_OFF)
		return 0;
	if (obstacle)
		return err_set(err, -EINVAL,
			       "replication by TLS does not work with this value of %s; remove that setting, "
			       "or set Replication_tls=OFF",
			       obstacle);
	if (in->m->update && is_premature(in))
		return err_set(
			err, -EINVAL,
			"this server does not offer TLS yet; run: cluster database encrypt-replication %s",
			in->m->rs);
	return 0;
}

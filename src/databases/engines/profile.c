#include "databases/engines/profile.h"

#include "base/buf.h"

const struct engine_profile *const engines[] = { &postgresql_profile, &mariadb_profile, NULL };

const struct engine_profile *engine_of_type(const char *type)
{
	for (const struct engine_profile *const *engine = engines; *engine; engine++) {
		const char *version = text_after(type, (*engine)->type);

		if (version && (!*version || *version == ':'))
			return *engine;
	}
	return NULL;
}

void connection_string_add(json_t *strings, const char *client, const char *use, const char *fmt, ...)
{
	_cleanup_free_ char *text = XFORMAT(fmt);

	ju_push(strings, ju_pack("{ss,ss,ss}", "client", client, "for", use, "string", text));
}

#include "databases/engines/mariadb/gtid.h"

#include <inttypes.h>

static bool read_one(const char **list, struct gtid *ret)
{
	char *end;

	*list += strspn(*list, ", \n");
	ret->domain = (uint32_t)strtoul(*list, &end, 10);
	if (*end != '-')
		return false;
	ret->server = (uint32_t)strtoul(end + 1, &end, 10);
	if (*end != '-')
		return false;
	ret->number = strtoull(end + 1, &end, 10);
	*list = end;
	return true;
}

bool gtid_next(const char **list, struct gtid *ret)
{
	while (read_one(list, ret))
		if (ret->domain != MARIA_OWN_DOMAIN)
			return true;
	return false;
}

struct gtid gtid_find(const char *list, uint32_t domain)
{
	for (struct gtid gtid; read_one(&list, &gtid);)
		if (gtid.domain == domain)
			return gtid;
	return (struct gtid){ .domain = domain };
}

/* Each transaction raises the number of one domain, and so their sum. */
struct log_position maria_parse_position(const char *gtids)
{
	struct log_position position = { .major = gtid_find(gtids, MARIA_TERM_DOMAIN).number ?: 1 };
	struct gtid gtid;

	text_printf(position.text, sizeof position.text, "GTID %s", *gtids ? gtids : "none");
	while (gtid_next(&gtids, &gtid))
		position.minor += gtid.number;
	return position;
}

/* A session on a replica can write into the domain of the primary, by setting gtid_domain_id.
 * If the applier has brought the present term, it has also brought all that the primary wrote after it. */
char *gtid_from_primary(const char *logged, const char *applied)
{
	struct gtid term = gtid_find(logged, MARIA_TERM_DOMAIN), gtid;
	bool is_replica = term.number && gtid_find(applied, MARIA_TERM_DOMAIN).number == term.number;
	struct buf list = { 0 };

	while (gtid_next(&logged, &gtid)) {
		struct gtid brought = gtid_find(applied, gtid.domain);

		if (is_replica && gtid.server != term.server && brought.number < gtid.number)
			gtid = brought;
		if (gtid.number)
			buf_printf(&list, "%s%u-%u-%" PRIu64, list.len ? "," : "", gtid.domain, gtid.server,
				   gtid.number);
	}
	return buf_take(&list);
}

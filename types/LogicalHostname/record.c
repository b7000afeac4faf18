/* /run/cluster/logical-hostname/RESOURCE: one address per line; "?" before one that is lacking; "routed"; "metric N"; "command PATH". */
#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

#include "LogicalHostname/lh.h"
#include "base/buf.h"
#include "base/file.h"
#include "api/lib/ask.h"
#include "base/scan.h"

#define RECORD_DIR "/run/cluster/logical-hostname"

static void fclosep(FILE **f)
{
	if (*f)
		fclose(*f);
}

static char *record_path(const char *rs)
{
	_cleanup_free_ char *dir = ask_path(RECORD_DIR);

	return xasprintf("%s/%s", dir, rs);
}

int lh_record_read(const char *rs, struct lh_record *ret, struct err *err)
{
	_cleanup_free_ char *path = record_path(rs);
	_cleanup_(fclosep) FILE *f = fopen(path, "re");
	char line[sizeof ret->command + 16];

	*ret = (struct lh_record) { 0 };
	if (!f && errno == ENOENT)
		return 0;
	if (!f)
		return err_set(err, -errno, "cannot read %s: %s", path, strerror(errno));
	while (fgets(line, sizeof line, f)) {
		line[strcspn(line, "\n")] = '\0';
		ret->routed |= streq(line, "routed");
		if (text_after(line, "metric "))
			ret->metric = (uint32_t)strtoul(text_after(line, "metric "), NULL, 10);
		else if (text_after(line, "command "))
			text_printf(ret->command, sizeof ret->command, "%s", text_after(line, "command "));
		else if (ret->n < LH_ADDRESSES_MAX && net_ip_parse(line + (*line == '?'), &ret->v[ret->n]))
			ret->lacking[ret->n++] = *line == '?';
	}
	return 0;
}

/* No fsync: a reboot removes the addresses and the file together. */
int lh_record_write(const char *rs, const struct lh_record *record, struct err *err)
{
	_cleanup_free_ char *path = record_path(rs);
	_cleanup_(buf_done) struct buf lines = { 0 };

	for (size_t i = 0; i < record->n; i++) {
		char text[NET_IP_TEXT];

		buf_printf(&lines, "%s%s\n", record->lacking[i] ? "?" : "", net_ip_text(&record->v[i], text));
	}
	if (record->routed)
		buf_printf(&lines, "routed\nmetric %u\n", record->metric);
	if (*record->command)
		buf_printf(&lines, "command %s\n", record->command);
	return file_replace(path, lines.len ? lines.s : "", err);
}

void lh_record_remove(const char *rs)
{
	_cleanup_free_ char *path = record_path(rs);

	(void)unlink(path);                     /* may fail: a record of removed addresses does no harm */
}

bool lh_record_has(const struct lh_record *record, const struct net_ip *ip)
{
	for (size_t i = 0; i < record->n; i++)
		if (net_ip_equal(&record->v[i], ip))
			return true;
	return false;
}

bool lh_is_recorded(const struct net_ip *ip)
{
	_cleanup_free_ char *dir = ask_path(RECORD_DIR);
	struct lh_record record;

	FOR_NAMES(rs, "%s", dir)
		if (lh_record_read(rs, &record, NULL) == 0 && lh_record_has(&record, ip))
			return true;
	return false;
}

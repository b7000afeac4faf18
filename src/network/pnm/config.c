#include "network/pnm/config.h"

#include <errno.h>
#include <stdio.h>

#include "base/buf.h"

#define GROUP "nafo"

bool pnm_name_ok(const char *name)
{
	int n;

	return strncmp(name, GROUP, strlen(GROUP)) == 0 && number_parse(name + strlen(GROUP), 0, 255, &n) == 0;
}

static bool has_adapter(const struct pnm_config *config, const char *name)
{
	for (size_t g = 0; g < config->n; g++)
		for (size_t i = 0; i < config->group[g].n; i++)
			if (streq(config->group[g].adapter[i].name, name))
				return true;
	return false;
}

static int read_group(const char *line, struct pnm_config *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist words = { 0 }, adapters = { 0 };
	struct pnm_group *g = &ret->group[ret->n];

	strlist_split(&words, line, " \t");
	if (words.n != 2 || !pnm_name_ok(words.v[0]))
		return err_set(err, -EINVAL, "\"%.80s\" is no group; a line has a name and adapters, such as nafo0 eth0:eth2", line);
	if (ret->n == PNM_GROUPS_MAX)
		return err_set(err, -EINVAL, "more than %d groups", PNM_GROUPS_MAX);
	for (size_t i = 0; i < ret->n; i++)
		if (streq(ret->group[i].name, words.v[0]))
			return err_set(err, -EINVAL, "there are two groups %s", words.v[0]);
	pnm_init(g, words.v[0]);
	ret->n++;
	strlist_split(&adapters, words.v[1], ":");
	for (size_t i = 0; i < adapters.n; i++) {
		if (!*adapters.v[i] || strlen(adapters.v[i]) >= IF_NAMESIZE || has_adapter(ret, adapters.v[i]))
			return err_set(err, -EINVAL, "adapter \"%.20s\" of group %s: the name is not valid, or the adapter is in two groups",
				       adapters.v[i], g->name);
		if (pnm_add(g, adapters.v[i]) == PNM_ADAPTERS_MAX)
			return err_set(err, -EINVAL, "group %s has more than %d adapters", g->name, PNM_ADAPTERS_MAX);
	}
	return 0;
}

int pnm_config_read(const char *text, struct pnm_config *ret, struct err *err)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	int r = 0;

	ret->n = 0;
	strlist_split(&lines, text, "\n");
	for (size_t i = 0; i < lines.n && r == 0; i++)
		if (*lines.v[i] && *lines.v[i] != '#')
			r = read_group(lines.v[i], ret, err);
	return r;
}

int pnm_params_read(const char *text, struct pnm_params *ret, struct err *err)
{
	const struct { const char *name; int *value, min; } rows[] = {
		{ "inactive_time", &ret->inactive_time, 1 }, { "ping_timeout", &ret->ping_timeout, 1 }, { "repeat_test", &ret->repeat_test, 1 },
		{ "slow_network",  &ret->slow_network,  0 }, { "warmup_time",  &ret->warmup_time,  0 },
	};
	_cleanup_(strlist_done) struct strlist lines = { 0 };

	strlist_split(&lines, text, "\n");
	for (size_t i = 0; i < lines.n; i++) {
		const char *equals = strchr(lines.v[i], '=');
		size_t row = 0;

		if (!*lines.v[i] || *lines.v[i] == '#')
			continue;
		while (row < ARRAY_SIZE(rows) && !(equals && strlen(rows[row].name) == (size_t)(equals - lines.v[i]) &&
						   strncmp(lines.v[i], rows[row].name, strlen(rows[row].name)) == 0))
			row++;
		if (row == ARRAY_SIZE(rows) || number_parse(equals + 1, rows[row].min, 3600, rows[row].value) < 0)
			return err_set(err, -EINVAL, "\"%.80s\" is not valid; write one of inactive_time, ping_timeout, repeat_test, slow_network "
				       "and warmup_time, \"=\", and a number", lines.v[i]);
	}
	return 0;
}

char *pnm_config_text(const struct pnm_config *config)
{
	struct buf b = { 0 };

	for (size_t g = 0; g < config->n; g++) {
		buf_printf(&b, "%s ", config->group[g].name);
		for (size_t i = 0; i < config->group[g].n; i++)
			buf_printf(&b, "%s%s", i ? ":" : "", config->group[g].adapter[i].name);
		buf_puts(&b, "\n");
	}
	return buf_take(&b);
}

#include "network/pnm/config.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/text.h"

#define GROUP     "nafo"
#define PARAM_MAX 3600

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

static int read_adapters(char *list, struct pnm_config *config, struct pnm_group *g, struct err *err)
{
	for (const char *name; (name = strsep(&list, TEXT_BLANKS ":,"));) {
		if (!*name)
			continue;
		if (strlen(name) >= IF_NAMESIZE || !text_is_ascii(name) || strchr(name, '#') || has_adapter(config, name))
			return err_set(err, -EINVAL, "adapter \"%.20s\" of group %s: the name is not valid, or the adapter is in two groups", name,
				       g->name);
		if (pnm_add(g, name) == PNM_ADAPTERS_MAX)
			return err_set(err, -EINVAL, "group %s has more than %d adapters", g->name, PNM_ADAPTERS_MAX);
	}
	return g->n ? 0 : err_set(err, -EINVAL, "group %s has no adapters; write them as in nafo0 eth0:eth2", g->name);
}

static int read_group(char *line, void *ctx, struct err *err)
{
	struct pnm_config *config = ctx;
	char *name = strsep(&line, TEXT_BLANKS);
	int r;

	for (char *s = name; *s; s++)
		*s = (char)tolower((unsigned char)*s);
	if (!pnm_name_ok(name))
		return err_set(err, -EINVAL, "\"%.80s\" is no group; a line has a name and adapters, such as nafo0 eth0:eth2", name);
	if (config->n == PNM_GROUPS_MAX)
		return err_set(err, -EINVAL, "more than %d groups", PNM_GROUPS_MAX);
	for (size_t i = 0; i < config->n; i++)
		if (streq(config->group[i].name, name))
			return err_set(err, -EINVAL, "there are two groups %s", name);
	pnm_init(&config->group[config->n++], name);
	r = read_adapters(line, config, &config->group[config->n - 1], err);
	config->n -= r < 0;
	return r;
}

static int read_param(char *line, void *ctx, struct err *err)
{
	struct pnm_params *ret = ctx;
	const struct { const char *name; int *value, min; } rows[] = {
		{ "inactive_time", &ret->inactive_time, 1 }, { "ping_timeout", &ret->ping_timeout, 1 }, { "repeat_test", &ret->repeat_test, 1 },
		{ "slow_network",  &ret->slow_network,  0 }, { "warmup_time",  &ret->warmup_time,  0 },
	};
	const char *value = text_cut_value(line);

	for (size_t i = 0; value && i < ARRAY_SIZE(rows); i++)
		if (strieq(line, rows[i].name))
			return number_parse(value, rows[i].min, PARAM_MAX, rows[i].value) == 0 ? 0 :
			       err_set(err, -EINVAL, "%s is a number from %d to %d, not \"%.80s\"", rows[i].name, rows[i].min, PARAM_MAX, value);
	return err_set(err, -EINVAL, "\"%.80s\" is not valid; write one of inactive_time, ping_timeout, repeat_test, slow_network "
		       "and warmup_time, \"=\", and a number", line);
}

/* A wrong line does not cost the node its other groups and settings. */
static int read_lines(const char *text, int (*read_line)(char *line, void *ctx, struct err *err), void *ctx, struct err *err)
{
	int first = 0;

	FOR_TEXT_LINES(line, text) {
		text_cut_comment(line.text);
		if (read_line(line.text, ctx, first ? NULL : err) < 0 && !first)
			first = err_prefix(err, -EINVAL, "line %u", line.number);
	}
	return first;
}

int pnm_config_read(const char *text, struct pnm_config *ret, struct err *err)
{
	ret->n = 0;
	return read_lines(text, read_group, ret, err);
}

int pnm_params_read(const char *text, struct pnm_params *ret, struct err *err) { return read_lines(text, read_param, ret, err); }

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

#include "databases/backups/lineage.h"

#include "base/buf.h"

static void add_branch(struct lineage *lineage, uint64_t major, uint64_t end)
{
	lineage->v = xrealloc(lineage->v, (lineage->n + 1) * sizeof *lineage->v);
	lineage->v[lineage->n++] = (struct branch){ major, end };
}

void lineage_parse(const char *text, uint64_t major, struct lineage *ret)
{
	_cleanup_(strlist_done) struct strlist lines = { 0 };

	*ret = (struct lineage){ .text = xstrdup(text) };
	strlist_split(&lines, text, "\n");
	for (size_t i = 0; i < lines.n; i++) {
		char *rest;
		uint64_t parent = strtoull(lines.v[i], &rest, 10), high = strtoull(rest, &rest, 16);

		if (streq(lines.v[i], LINEAGE_RESTORED))
			ret->n = 0;
		else if (parent && *rest == '/')
			add_branch(ret, parent, high << 32 | strtoull(rest + 1, NULL, 16));
	}
	add_branch(ret, major, LINEAGE_OPEN);
}

void lineage_done(struct lineage *lineage)
{
	free(lineage->v);
	free(lineage->text);
	*lineage = (struct lineage){ 0 };
}

uint64_t lineage_major(const struct lineage *lineage)
{
	return lineage->v[lineage->n - 1].major;
}

uint64_t lineage_end_of(const struct lineage *lineage, uint64_t major)
{
	for (size_t i = 0; i < lineage->n; i++)
		if (lineage->v[i].major == major)
			return lineage->v[i].end;
	return 0;
}

bool lineage_has(const struct lineage *lineage, uint64_t major, uint64_t minor)
{
	uint64_t end = lineage_end_of(lineage, major);

	return end && minor <= end;
}

uint64_t lineage_major_at(const struct lineage *lineage, uint64_t minor)
{
	size_t i = 0;

	while (i + 1 < lineage->n && lineage->v[i].end <= minor)
		i++;
	return lineage->v[i].major;
}

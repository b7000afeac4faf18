/* The directives that are lists of words:
 *
 *   #$holds only disks=GlobalDevicePaths mounts=FilesystemMountPoints
 *   #$tools log compare */
#include "compat/known/directives.h"
#include "core/rgm/rtr_parse.h"

void rt_holds_done(struct rt_holds *holds)
{
	free(holds->text);
	strlist_done(&holds->disks);
	free(holds->mounts);
	free(holds->volumes);
	*holds = (struct rt_holds){ 0 };
}

static bool read_property(const struct rt *rt, const char *name, char **slot)
{
	if (*slot || !rt_param_find(rt, name))
		return false;
	*slot = xstrdup(name);
	return true;
}

static bool read_disks(const struct rt *rt, const char *names, struct strlist *disks)
{
	if (disks->n)
		return false;
	strlist_split(disks, names, ",");
	for (size_t i = 0; i < disks->n; i++)
		if (!rt_param_find(rt, disks->v[i]))
			return false;
	return disks->n;
}

static bool read_word(const struct rt *rt, const char *word, struct rt_holds *holds)
{
	if (text_after(word, "disks="))
		return read_disks(rt, text_after(word, "disks="), &holds->disks);
	if (text_after(word, "mounts="))
		return read_property(rt, text_after(word, "mounts="), &holds->mounts);
	if (text_after(word, "volumes="))
		return read_property(rt, text_after(word, "volumes="), &holds->volumes);
	holds->kernel |= streq(word, "kernel");
	holds->server |= streq(word, "server");
	holds->only |= streq(word, "only");
	return streq(word, "only") || streq(word, "kernel") || streq(word, "server");
}

/* Returns the word that is wrong; NULL: none is, and rt->holds is set. */
static const char *read_words(struct rt *rt, const struct strlist *words)
{
	bool is_nothing = words->n == 1 && streq(words->v[0], "nothing");

	for (size_t i = 0; i < words->n && !is_nothing; i++)
		if (!read_word(rt, words->v[i], &rt->holds)) {
			rt_holds_done(&rt->holds);
			return words->v[i];
		}
	rt->holds.only |= is_nothing;
	rt->holds.text = words->n ? strlist_join(words, " ") : NULL;
	return words->n ? NULL : "";
}

void rtr_read_holds(struct rtr_parser *p)
{
	_cleanup_(strlist_done) struct strlist known = { 0 };
	const char *wrong = read_words(p->rt, &p->lexer.holds);
	char shown[SHOWN_SIZE];

	if (!wrong)
		return;
	if (p->lexer.holds_pos.line)
		rtr_warn(&p->lexer, p->lexer.holds_pos,
			 "#$holds is ignored because of %s: write nothing alone, or any of disks=PROPERTY, "
			 "mounts=PROPERTY, kernel, server and only, with properties of this type",
			 value_shown(shown, wrong, strlen(wrong)));
	strlist_split(&known, known_holds(p->rt->vendor, p->rt->base) ?: "", " ");
	(void)read_words(p->rt, &known); /* another type of the same name is watched */
}

void rtr_read_tools(struct rtr_parser *p)
{
	p->rt->tools = p->lexer.tools;
	p->lexer.tools = (struct strlist){ 0 };
}

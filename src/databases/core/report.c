#include "databases/core/report.h"

#include <inttypes.h>
#include <stddef.h>

#include "base/buf.h"
#include "base/values.h"

/* Each list is in the order of its enum. */
static const char *const roles[] = { "",	"primary",   "standby_leader", "replica",  "catching_up",
				     "copying", "rewinding", "upgrading",      "creating", "waiting",
				     NULL };
static const char *const said[] = { "", "no", "yes", "unknown", NULL };
static const char *const readers[] = { "", "no", "yes", "last", NULL };
static const char *const links[] = { "", "streaming", "absent", NULL };
static const char *const archives[] = { "", "ok", "off", "failing", "unknown", "foreign", NULL };
static const char *const stay_causes[] = { "", "unlogged", "slots", "both", "settings", "rules", NULL };
static const char *const tasks[] = { "", "backup", "restore", NULL };
static const char *const tls_states[] = { "", "needs_restart", "offered", "required", NULL };
static const char *const steps[] = { "",	"serving", "stopping", "stopped", "converting", "converted",
				     "waiting", "working", "failed",   "done",	  NULL };
static const char *const yes[] = { "", "yes", NULL }, *const needed[] = { "", "needed", NULL };

enum kind { TEXT, WORD, FLAG, NUMBER, FIGURE };

#define OF(name) ((struct instance_report *)0)->name
#define KIND(x) \
	_Generic(x, char * : TEXT, unsigned : WORD, bool : FLAG, int64_t : NUMBER, struct figure : FIGURE)
#define MEMBER(name) #name, offsetof(struct instance_report, name), sizeof OF(name), KIND(OF(name))

static const struct member {
	const char *name;
	size_t offset, size;
	enum kind kind;
	enum urgency urgency;
	const char *const *words;
} members[] = {
	{ MEMBER(serves), URGENCY_NOW, readers },
	{ MEMBER(role), URGENCY_NUMBERS, roles },
	{ MEMBER(protected), URGENCY_NOW, said },
	{ MEMBER(always_waits), URGENCY_NOW, yes },
	{ MEMBER(peer_lost_at), URGENCY_NUMBERS },
	{ MEMBER(upstream), URGENCY_NUMBERS },
	{ MEMBER(timeline), URGENCY_SETTLED },
	{ MEMBER(loss_bytes), URGENCY_NUMBERS },
	{ MEMBER(log_end), URGENCY_NUMBERS },
	{ MEMBER(lag_bytes), URGENCY_NUMBERS },
	{ MEMBER(lag_seconds), URGENCY_NUMBERS },
	{ MEMBER(copied_percent), URGENCY_NUMBERS },
	{ MEMBER(routine), URGENCY_SETTLED, yes },
	{ MEMBER(starting), URGENCY_NOW, yes },
	{ MEMBER(peer), URGENCY_NOW, links },
	{ MEMBER(ready), URGENCY_NOW, said },
	{ MEMBER(obstacle), URGENCY_NOW },
	{ MEMBER(lacks), URGENCY_NOW },
	{ MEMBER(silent_ms), URGENCY_NONE },
	{ MEMBER(left_behind), URGENCY_NOW },
	{ MEMBER(at_risk), URGENCY_NOW },
	{ MEMBER(access), URGENCY_NOW },
	{ MEMBER(altered), URGENCY_NOW },
	{ MEMBER(tls), URGENCY_NOW, tls_states },
	{ MEMBER(tls_unchecked), URGENCY_NOW, yes },
	{ MEMBER(certificate), URGENCY_NOW, expiry_state_names },
	{ MEMBER(certificate_until), URGENCY_NOW },
	{ MEMBER(restart_keeps), URGENCY_NOW, yes },
	{ MEMBER(stays), URGENCY_NOW, stay_causes },
	{ MEMBER(follower), URGENCY_NOW, links },
	{ MEMBER(slots), URGENCY_NOW },
	{ MEMBER(slots_unsafe), URGENCY_NOW },
	{ MEMBER(slot_bytes), URGENCY_NOW },
	{ MEMBER(slot_limit_bytes), URGENCY_NOW },
	{ MEMBER(slot_copies), URGENCY_NOW },
	{ MEMBER(archive), URGENCY_NOW, archives },
	{ MEMBER(backlog_bytes), URGENCY_NUMBERS },
	{ MEMBER(backlog_seconds_left), URGENCY_NUMBERS },
	{ MEMBER(backup_at), URGENCY_NOW },
	{ MEMBER(backup_mark), URGENCY_NOW },
	{ MEMBER(backup_task), URGENCY_NOW, tasks },
	{ MEMBER(restored_at), URGENCY_NOW },
	{ MEMBER(restore_seconds), URGENCY_NOW },
	{ MEMBER(untried), URGENCY_NOW },
	{ MEMBER(upgrade), URGENCY_NOW, upgrade_phase_names },
	{ MEMBER(upgrade_step), URGENCY_NOW, steps },
	{ MEMBER(upgrade_end), URGENCY_NOW },
	{ MEMBER(old_copy), URGENCY_NOW },
	{ MEMBER(restart), URGENCY_NOW, needed },
	{ MEMBER(copy), URGENCY_NOW },
	{ MEMBER(elected_by), URGENCY_NUMBERS },
	{ MEMBER(complete), URGENCY_NOW, said },
	{ MEMBER(term), URGENCY_SETTLED },
	{ MEMBER(configured), URGENCY_NOW },
};
static_assert(sizeof members / sizeof *members <= VALUES_MAX, "the cluster would refuse a full report");

static unsigned find_word(const char *const *words, const char *text)
{
	for (unsigned i = 0; words[i]; i++)
		if (streq(words[i], text))
			return i;
	return 0;
}

static void read_member(const struct member *m, const char *text, void *to)
{
	switch (m->kind) {
	case TEXT:
		text_printf(to, m->size, "%s", text);
		break;
	case WORD:
		*(unsigned *)to = find_word(m->words, text);
		break;
	case FLAG:
		*(bool *)to = find_word(m->words, text) != 0;
		break;
	case NUMBER:
		*(int64_t *)to = strtoll(text, NULL, 10);
		break;
	case FIGURE:
		*(struct figure *)to = FIGURE(strtoull(text, NULL, 10));
		break;
	}
}

struct instance_report report_read(const json_t *values)
{
	struct instance_report report = { 0 };

	for (const struct member *m = members; values && m < members + ARRAY_SIZE(members); m++) {
		const char *text = ju_str(values, m->name, "");

		if (*text)
			read_member(m, text, (char *)&report + m->offset);
	}
	return report;
}

const char *report_elected_by(const json_t *values)
{
	return ju_str(values, "elected_by", NULL);
}

#define NUMBER_BYTES 24

static const char *text_of(const struct member *m, const struct instance_report *report,
			   char room[static NUMBER_BYTES])
{
	const void *at = (const char *)report + m->offset;

	*room = '\0';
	if (m->kind == TEXT)
		return at;
	if (m->words)
		return m->words[m->kind == FLAG ? *(const bool *)at : *(const unsigned *)at];
	if (m->kind == NUMBER && *(const int64_t *)at)
		text_printf(room, NUMBER_BYTES, "%" PRId64, *(const int64_t *)at);
	if (m->kind == FIGURE && ((const struct figure *)at)->is_known)
		text_printf(room, NUMBER_BYTES, "%" PRIu64, ((const struct figure *)at)->n);
	return room;
}

json_t *report_write(const struct instance_report *report)
{
	json_t *values = json_object();

	for (const struct member *m = members; m < members + ARRAY_SIZE(members); m++) {
		char room[NUMBER_BYTES];
		const char *text = text_of(m, report, room);

		if (*text)
			ju_set_str(values, m->name, text);
	}
	return values;
}

enum urgency report_compare(const struct instance_report *a, const struct instance_report *b)
{
	enum urgency urgency = URGENCY_NONE;
	char room[2][NUMBER_BYTES];

	for (const struct member *m = members; m < members + ARRAY_SIZE(members); m++)
		if (m->urgency > urgency && !streq(text_of(m, a, room[0]), text_of(m, b, room[1])))
			urgency = m->urgency;
	return urgency;
}

const char *instance_role_name(enum instance_role role)
{
	return roles[role];
}

const char *archive_state_name(enum archive_state state)
{
	return archives[state];
}

enum archive_state archive_state_of(const char *name)
{
	return find_word(archives, name);
}

const char *backup_task_name(enum backup_task task)
{
	return tasks[task];
}

enum tls_state tls_state_of_property(const char *value)
{
	return strieq(value, "REQUIRED") ? TLS_REQUIRED : strieq(value, "OFFERED") ? TLS_OFFERED : TLS_OFF;
}

/* With two copies, the loss of either would stop the commits. */
const char *durability_in_force(const char *value, size_t nodes)
{
	return !strieq(value, "AUTO") ? value : nodes > 2 ? "ALWAYS" : "WHILE_POSSIBLE";
}

bool tls_is_auto(const char *value)
{
	return strieq(value, "AUTO");
}

char *why_stays(enum stays stays, const char *left_behind, const char *database)
{
	if (!stays)
		return NULL;
	if (stays == STAYS_RULES)
		return xasprintf("database %1$s has other access rules on a replica; give all nodes the "
				 "same: cluster database set --access FILE %1$s",
				 database);
	if (stays == STAYS_SETTINGS)
		return xasprintf(
			"database %1$s has other values of ALTER SYSTEM on a replica; give each one in "
			"postgresql.auto.conf to all nodes: cluster database set -s NAME=VALUE %1$s",
			database);
	return xasprintf(
		"database %1$s would lose %2$s; to give that up, run: cluster database set%3$s%4$s %1$s",
		database, left_behind, stays & STAYS_UNLOGGED ? " -p Empty_unlogged=TRUE" : "",
		stays & STAYS_SLOTS ? " -p Drop_slots=TRUE" : "");
}

bool report_has_copy(const struct instance_report *report)
{
	return *report->copy && !streq(report->copy, COPY_NONE) && !streq(report->copy, COPY_UNKNOWN);
}

#include "databases/instance/memory.h"

#include <errno.h>

#include "base/file.h"
#include "base/log.h"
#include "base/record.h"

#define MEMORY_DIR     "/var/cluster/replicas"
#define MEMORY_VERSION 1

static const char *const state_names[] = { "broken", "behind", "complete" };
static const struct record_field fields[] = {
	NAME_FIELD(struct memory, state, state_names),
	CHARS_FIELD(struct memory, identity),
	FIELD(struct memory, progress),
	FIELD(struct memory, major_offset),
	FIELD(struct memory, promotion, .optional = true),
	{ 0 },
};

/* Without a readable file the data count as unknown.  That loses nothing. */
void memory_load(struct instance *in)
{
	_cleanup_free_ char *path = xasprintf(MEMORY_DIR "/%s", in->m->rs);
	_cleanup_json_ json_t *json = json_load_file(path, 0, NULL);

	if (ju_int(json, "version", 0) == MEMORY_VERSION &&
	    record_read(fields, 0, json, &in->memory, NULL) == 0)
		return;
	in->memory = (struct memory){ 0 };
	if (access(path, F_OK) == 0)
		log_warn("%s is damaged or of a newer release; this node must catch up before it counts",
			 path);
}

int memory_save(struct instance *in, const struct memory *memory, struct err *err)
{
	_cleanup_free_ char *path = xasprintf(MEMORY_DIR "/%s", in->m->rs), *text = NULL;
	_cleanup_json_ json_t *json = ju_pack("{si}", "version", MEMORY_VERSION);
	int r;

	record_write(fields, memory, json);
	text = ju_dump(json);
	r = file_write(path, text, strlen(text), 0644, true, err);
	if (r == 0)
		in->memory = *memory;
	return r;
}

int memory_set_state(struct instance *in, int state, struct err *err)
{
	struct memory memory = in->memory;

	memory.state = state;
	memory.progress = 0;
	return memory_save(in, &memory, err);
}

static int stands(enum standing standing, const struct instance *in, const char *why, struct err *err)
{
	(void)err_set(err, -ENODATA, "%s %s", in->data_dir, why);
	return (int)standing;
}

int memory_judge(struct instance *in, struct err *err)
{
	struct memory memory = in->memory;
	struct data_facts facts = { 0 };
	int r = in->db->inspect(in, &facts, err);

	if (r < 0)
		return r;
	if (memory.state == DATA_COMPLETE && (!streq(facts.identity, memory.identity) || facts.is_backup ||
					      facts.progress < memory.progress)) {
		log_warn("the data in %s are gone, or were replaced by older ones", in->data_dir);
		r = memory_set_state(in, DATA_BEHIND, err);
		if (r < 0)
			return r;
	}
	if (!facts.exists)
		return stands(STANDING_EMPTY, in, "is empty", err);
	if (!*memory.identity || (*facts.identity && !streq(facts.identity, memory.identity)))
		return stands(STANDING_UNKNOWN, in, "has data that this resource does not know", err);
	if (in->memory.state == DATA_BROKEN || !*facts.identity)
		return stands(STANDING_BROKEN, in, "needs a new copy", err);
	if (in->memory.state == DATA_BEHIND)
		return stands(STANDING_BEHIND, in, "has not caught up with a primary", err);
	memory.progress = facts.progress;
	if (memory.progress != in->memory.progress)
		(void)memory_save(in, &memory, NULL); /* an older value only notices less */
	return STANDING_COMPLETE;
}

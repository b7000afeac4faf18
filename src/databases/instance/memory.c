#include "databases/instance/memory.h"

#include <errno.h>
#include <fcntl.h>

#include "base/file.h"
#include "base/log.h"
#include "base/record.h"

#define MEMORY_DIR     "/var/cluster/replicas"
#define MEMORY_VERSION 1
#define SECTOR_BYTES   512

static const char *const state_names[] = { "broken", "behind", "complete" };
static const struct record_field fields[] = {
	NAME_FIELD(struct memory, state, state_names),
	CHARS_FIELD(struct memory, identity),
	FIELD(struct memory, progress),
	FIELD(struct memory, major_offset),
	FIELD(struct memory, promotion, .optional = true),
	FIELD(struct memory, promoted_major, .optional = true),
	FIELD(struct memory, unchecked, .optional = true),
	FIELD(struct memory, was_complete, .optional = true),
	FIELD(struct memory, creating, .optional = true),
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
		log_warn("%s is damaged or of a newer release; this node must catch up before it can be "
			 "promoted",
			 path);
}

/* A full disk must not prevent a promotion.  One sector is written whole or not at all. */
static bool overwrite(const char *path, const char *text)
{
	_cleanup_close_ int fd = open(path, O_WRONLY | O_DSYNC | O_CLOEXEC);
	_cleanup_free_ char *sector = xasprintf("%-*s", SECTOR_BYTES, text);

	assert(strlen(sector) == SECTOR_BYTES);
	return fd >= 0 && write(fd, sector, SECTOR_BYTES) == SECTOR_BYTES;
}

int memory_save(struct instance *in, const struct memory *memory, struct err *err)
{
	_cleanup_free_ char *path = xasprintf(MEMORY_DIR "/%s", in->m->rs), *text = NULL;
	_cleanup_json_ json_t *json = ju_pack("{si}", "version", MEMORY_VERSION);
	struct err why = { 0 };
	int r;

	record_write(fields, memory, json);
	text = ju_dump(json);
	r = file_write(path, text, strlen(text), 0644, true, &why);
	if (r < 0 && (r != -ENOSPC || !overwrite(path, text)))
		return err_set(err, r, "%s", why.text);
	in->memory = *memory;
	return 0;
}

int memory_set_state(struct instance *in, int state, struct err *err)
{
	struct memory memory = in->memory;

	memory.state = state;
	memory.progress = 0;
	return memory_save(in, &memory, err);
}

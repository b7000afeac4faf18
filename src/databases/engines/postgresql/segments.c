/* Which segments of a lineage the archive has. */
#include <errno.h>
#include <inttypes.h>

#include "databases/engines/postgresql/pgbackrest.h"

#define DIR_NAME_BYTES 16 /* the archive has a directory for the segments that share so many digits */
#define SIZE_LABEL     "Bytes per WAL segment:"

/* The segment in which a timeline begins has the name of that timeline, and the end of its parent. */
void segment_name(const struct segments *segments, uint64_t number, char ret[static SEGMENT_NAME_BYTES])
{
	uint64_t last_byte = (number + 1) * segments->size - 1;

	text_printf(ret, SEGMENT_NAME_BYTES, "%08X%08X%08X",
		    (unsigned)lineage_major_at(segments->lineage, last_byte), (unsigned)(last_byte >> 32),
		    (unsigned)((last_byte & UINT32_MAX) / segments->size));
}

void segments_add_limits(const struct lineage *lineage, uint64_t size, struct buf *text)
{
	for (size_t i = 0; i < lineage->n; i++)
		buf_printf(text, "%08X %08X%08X\n", (unsigned)lineage->v[i].major,
			   (unsigned)(lineage->v[i].end >> 32),
			   (unsigned)((lineage->v[i].end & UINT32_MAX) / size));
}

/* The number in the eight digits at this offset. */
static uint64_t part_of(const char *name, size_t offset)
{
	char digits[9];

	text_printf(digits, sizeof digits, "%.8s", name + offset);
	return strtoull(digits, NULL, 16);
}

/* A file is named SEGMENT-CHECKSUM.zst, or ends with .tmp while it is written. */
static void note_files(const struct segments *segments, const struct strlist *files, json_t *found)
{
	FOR_ALL(file, *files) {
		char wanted[SEGMENT_NAME_BYTES];
		uint64_t number;

		if (strspn(file, "0123456789ABCDEF") != SEGMENT_NAME_BYTES - 1 ||
		    file[SEGMENT_NAME_BYTES - 1] != '-' || text_ends_with(file, ".tmp"))
			continue;
		number = (part_of(file, 8) << 32) / segments->size + part_of(file, 16);
		segment_name(segments, number, wanted);
		if (number >= segments->first && text_after(file, wanted))
			ju_set_str(found, wanted, file);
	}
}

int segments_find(struct repository *repo, const char *series, struct segments *segments, struct err *err)
{
	_cleanup_(strlist_done) struct strlist dirs = { 0 };
	_cleanup_json_ json_t *found = json_object();
	char name[SEGMENT_NAME_BYTES];
	int r = pg_backups.list_series(repo, series, &dirs, err);

	segment_name(segments, segments->first, name);
	FOR_ALL(dir, dirs) {
		_cleanup_(strlist_done) struct strlist files = { 0 };
		_cleanup_free_ char *path = xasprintf("%s/%s", series, dir);

		if (r == 0 && strspn(dir, "0123456789ABCDEF") == DIR_NAME_BYTES &&
		    strncmp(dir, name, DIR_NAME_BYTES) >= 0 &&
		    lineage_end_of(segments->lineage, part_of(dir, 0)))
			r = pg_backups.list_series(repo, path, &files, err);
		note_files(segments, &files, found);
	}
	for (segments->missing = segments->first; json_object_get(found, name);) {
		text_printf(segments->last_file, sizeof segments->last_file, "%s", ju_str(found, name, ""));
		segment_name(segments, ++segments->missing, name);
	}
	segments->has_later = json_object_size(found) > segments->missing - segments->first;
	return r;
}

uint64_t pg_segment_size(const struct instance *in)
{
	AS_USER(in);

	return wal_segment_size(in->data_dir);
}

int pg_read_segment_size(struct repository *repo, const char *bin_dir, const char *dir, uint64_t *ret,
			 struct err *err)
{
	_cleanup_free_ char *program = xasprintf("%s/pg_controldata", bin_dir), *output = NULL;
	int r = repository_run(repo, (const char *const[]){ program, "-D", dir, NULL }, &output, err);
	const char *at = r == 0 ? strstr(output, SIZE_LABEL) : NULL;

	*ret = at ? strtoull(at + strlen(SIZE_LABEL), NULL, 10) : 0;
	return r ?: *ret ? 0 : err_set(err, -EIO, "%s does not tell the size of a segment", program);
}

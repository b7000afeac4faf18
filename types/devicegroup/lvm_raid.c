/* The last primary may have gone on with only the leg that is missing here.  So the legs that are present
 * must know that the missing ones have failed.  The kernel notes that in each volume NAME_rmeta_LEG:
 *
 *     byte 0    "DmRd"
 *     byte 24   the legs that have failed: 64 bits, little endian
 */
#include "devicegroup/lvm_raid.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/program.h"

#define BLOCK	  4096 /* O_DIRECT needs whole blocks */
#define FAILED_AT 24
#define LEGS_MAX  64

/* Extents of a disk. */
struct piece {
	char volume[128], disk[256];
	int leg; /* -1: they are free, or not part of a RAID volume */
	bool is_metadata, missing;
	int64_t offset_bytes;
};

/* "[data_rmeta_0]", "[data_rimage_1_imeta]".  LVM allows these words in no other names. */
static void read_leg(const char *name, struct piece *p)
{
	const char *metadata = strstr(name, "_rmeta_"), *kind = metadata ?: strstr(name, "_rimage_");

	p->leg = kind ? (int)strtol(strchr(kind + 1, '_') + 1, NULL, 10) : -1;
	p->is_metadata = metadata;
	name += strspn(name, " [");
	text_printf(p->volume, sizeof p->volume, "%.*s", kind ? (int)(kind - name) : 0, name);
}

/* "  [data_rmeta_0],0,1048576,0,4194304,/dev/sda" */
static bool read_piece(const char *line, struct piece *ret)
{
	_cleanup_(strlist_done) struct strlist field = { 0 };

	strlist_split(&field, line, ",");
	if (field.n != 6)
		return false;
	read_leg(field.v[0], ret);
	ret->missing = !streq(field.v[1], "0");
	ret->offset_bytes =
		strtoll(field.v[2], NULL, 10) + strtoll(field.v[3], NULL, 10) * strtoll(field.v[4], NULL, 10);
	text_printf(ret->disk, sizeof ret->disk, "%s", field.v[5]);
	return ret->leg < LEGS_MAX;
}

static uint64_t read_failed_legs(const struct piece *metadata)
{
	alignas(BLOCK) char block[BLOCK];
	_cleanup_close_ int fd = open(metadata->disk, O_RDONLY | O_DIRECT | O_CLOEXEC);
	uint64_t failed = 0;

	if (fd >= 0 && pread(fd, block, sizeof block, metadata->offset_bytes) == BLOCK &&
	    memcmp(block, "DmRd", 4) == 0)
		memcpy(&failed, block + FAILED_AT, sizeof failed);
	return le64toh(failed);
}

static bool is_known_as_failed(const struct strlist *lines, const struct piece *lost)
{
	struct piece p;

	for (size_t i = 0; i < lines->n; i++)
		if (read_piece(lines->v[i], &p) && p.is_metadata && !p.missing &&
		    streq(p.volume, lost->volume) && (read_failed_legs(&p) >> lost->leg & 1))
			return true;
	return false;
}

int lvm_raid_check_current(const char *vg, struct err *err)
{
	_cleanup_free_ char *selection = xasprintf("vg_name=\"%s\"", vg), *text = NULL;
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	const char *columns = "lv_name,pv_missing,pe_start,pvseg_start,vg_extent_size,pv_name";
	const char *const pvs[] = { "pvs",	 "--segments", "--foreign", "--noheadings", "--separator=,",
				    "--units=b", "--nosuffix", "--binary",  "-o",	    columns,
				    "--select",	 selection,    NULL };
	int r = program_do(pvs, &text, err);
	bool lacks_some = false;
	struct piece p;

	if (r < 0)
		return r;
	if (strlen(text) + 1 >= PROGRAM_OUTPUT_MAX)
		return err_set(err, -E2BIG, "there are too many volumes to check: connect the missing disk");
	strlist_split(&lines, text, "\n");
	for (size_t i = 0; i < lines.n; i++) {
		if (!read_piece(lines.v[i], &p))
			return err_set(err, -EPROTO, "cannot read this line of pvs: %s", lines.v[i]);
		if (p.missing && p.leg >= 0 && !is_known_as_failed(&lines, &p))
			return err_set(err, -EIO,
				       "a missing disk may have newer data of volume %s: connect it, or see "
				       "cldevicegroup(1m)",
				       p.volume);
		lacks_some |= p.missing;
	}
	return lacks_some ? 0 : err_set(err, -EAGAIN, "vgs says that a disk is missing, but pvs does not");
}

#include "core/dev/identity.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"

#define MPATH "mpath-"

static bool begins(const char *text, const char *with) { return strncmp(text, with, strlen(with)) == 0; }

/* ---- which devices are disks ---- */

static const struct { const char *prefix, *type; } types[] = {
	{ "sd", "scsi3" }, { "nvme", "nvme" }, { "vd", "virtio" }, { "xvd", "xen" }, { "dasd", "dasd" }, { "sr", "cdrom" },
};

const char *identity_type(const struct disk_facts *f)
{
	if (begins(f->dm_uuid, MPATH))
		return "multipath";
	for (size_t i = 0; i < ARRAY_SIZE(types); i++)
		if (begins(f->name, types[i].prefix))
			return types[i].type;
	/* st0a, st0l and st0m are other modes of the tape drive st0. */
	return begins(f->name, "st") && f->name[2] && !f->name[2 + strspn(f->name + 2, "0123456789")] ? "tape" : NULL;
}

bool identity_is_drive(const char *type) { return streq(type, "cdrom") || streq(type, "tape"); }

/* ---- identities ---- */

/* Blanks become one "_", and nothing but printable ASCII remains. */
static void copy_clean(const char *from, char *to, size_t size)
{
	size_t n = 0;

	for (; *from && n + 1 < size; from++) {
		bool blank = isspace((unsigned char)*from);

		if (blank && (n == 0 || to[n - 1] == '_' || to[n - 1] == '.'))
			continue;
		to[n++] = blank ? '_' : isgraph((unsigned char)*from) && (unsigned char)*from < 0x80 ? *from : '?';
	}
	while (n && to[n - 1] == '_')
		n--;
	to[n] = '\0';
}

/* multipathd names a device by the number of its page 83 designator, and sysfs by a word. */
static const struct { char number; const char *word; } designators[] = { { '3', "naa." }, { '2', "eui." }, { '1', "t10." } };

static void make_from_multipath(const char *uuid, char *ret)
{
	const char *rest = uuid + strlen(MPATH);

	for (size_t i = 0; i < ARRAY_SIZE(designators); i++)
		if (rest[0] == designators[i].number && !strchr(rest, '.')) {
			_cleanup_free_ char *id = xasprintf("%s%s", designators[i].word, rest + 1);

			copy_clean(id, ret, IDENTITY_MAX);
			return;
		}
	copy_clean(rest, ret, IDENTITY_MAX);
}

void identity_make(const struct disk_facts *f, char ret[static IDENTITY_MAX])
{
	_cleanup_free_ char *serial = xasprintf("serial.%s", f->serial);

	ret[0] = '\0';
	if (begins(f->dm_uuid, MPATH))
		make_from_multipath(f->dm_uuid, ret);
	else if (*f->wwid)
		copy_clean(f->wwid, ret, IDENTITY_MAX);
	else if (*f->serial)
		copy_clean(serial, ret, IDENTITY_MAX);
}

/* ---- strength ---- */

static bool has_digits(const char *hex)
{
	return strspn(hex, "0123456789abcdefABCDEF-") == strlen(hex) && strspn(hex, "0-") != strlen(hex) && strlen(hex) >= 16;
}

/* NAA 3 means that an administrator has assigned the number. */
static bool naa_is_strong(const char *hex) { return has_digits(hex) && hex[0] != '3'; }

/* In an EUI-64 the second bit of the first byte says that the number is assigned locally.  qemu gives such numbers to its disks, the same in each
 * virtual machine.  A number of 32 digits is an NGUID, which begins with digits of the vendor. */
static bool eui_is_strong(const char *hex)
{
	char first[3] = { hex[0], hex[0] ? hex[1] : '\0', '\0' };

	return has_digits(hex) && (strlen(hex) != 16 || !(strtoul(first, NULL, 16) & 2));
}

/* Disks on an ATA controller cannot be shared, and those of qemu all have the same serial number. */
static bool t10_is_strong(const char *text) { return !begins(text, "ATA") && !begins(text, "QEMU") && strlen(text) > 8; }

bool identity_is_strong(const char *id)
{
	static const struct { const char *prefix; bool (*is_strong)(const char *rest); } kinds[] = {
		{ "naa.", naa_is_strong }, { "eui.", eui_is_strong }, { "uuid.", has_digits }, { "t10.", t10_is_strong },
	};

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (begins(id, kinds[i].prefix))
			return kinds[i].is_strong(id + strlen(kinds[i].prefix));
	return false;
}

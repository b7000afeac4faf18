/* Which block devices are disks, and what identifies them.  The values are those of real disks, virtual machines and their defaults. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/macros.h"
#include "core/dev/identity.h"

static const struct { struct disk_facts facts; const char *type, *id; bool strong; } disks[] = {
	{ { "sda", "naa.5000c50015ea71aa", "", "" },                       "scsi3",     "naa.5000c50015ea71aa", true },
	{ { "sdb", "naa.6001405b2c3d4e5f6071829301a2b3c4", "", "" },       "scsi3",     "naa.6001405b2c3d4e5f6071829301a2b3c4", true },
	{ { "sdc", "", "", "" },                                           "scsi3",     "", false },
	/* scsi_debug: assigned locally */
	{ { "sdd", "naa.3333333000001388", "", "" },                       "scsi3",     "naa.3333333000001388", false },
	/* qemu with an ATA controller */
	{ { "sde", "t10.ATA     QEMU HARDDISK                           QM00001             ", "", "" }, "scsi3",
	  "t10.ATA_QEMU_HARDDISK_QM00001", false },
	{ { "sdf", "t10.LIO-ORG block0:4fa7c3d2", "", "" },                "scsi3",     "t10.LIO-ORG_block0:4fa7c3d2", true },
	{ { "sdg", "naa.0000000000000000", "", "" },                       "scsi3",     "naa.0000000000000000", false },
	{ { "nvme0n1", "eui.0025385b71b0a2f1", "", "" },                   "nvme",      "eui.0025385b71b0a2f1", true },
	{ { "nvme0n2", "uuid.3f8e2d9c-11aa-4b52-9d3e-0a1b2c3d4e5f", "", "" }, "nvme",   "uuid.3f8e2d9c-11aa-4b52-9d3e-0a1b2c3d4e5f", true },
	/* qemu: the same in each virtual machine */
	{ { "nvme1n1", "eui.5254000000000001", "", "" },                   "nvme",      "eui.5254000000000001", false },
	{ { "nvme2n1", "nvme.1b36-6465616462656566-51454d55-00000001", "", "" }, "nvme", "nvme.1b36-6465616462656566-51454d55-00000001", false },
	{ { "vda", "", "web1", "" },                                       "virtio",    "serial.web1", false },
	{ { "vdb", "", "", "" },                                           "virtio",    "", false },
	{ { "dm-3", "", "", "mpath-36001405b2c3d4e5f6071829301a2b3c4" },   "multipath", "naa.6001405b2c3d4e5f6071829301a2b3c4", true },
	{ { "dm-4", "", "", "mpath-eui.0025385b71b0a2f1" },                "multipath", "eui.0025385b71b0a2f1", true },
	{ { "dm-5", "", "", "LVM-abcdef" }, NULL, "", false },
	{ { "dm-6", "", "", "part1-mpath-36001405b2c3d4e5f6071829301a2b3c4" }, NULL, "", false },
	{ { "loop0", "", "", "" }, NULL, "", false },
	{ { "sr0", "t10.ATA QEMU DVD-ROM QM00003", "", "" }, "cdrom", "t10.ATA_QEMU_DVD-ROM_QM00003", false },
	{ { "st12", "naa.500104f000123456", "", "" }, "tape", "naa.500104f000123456", true },
	{ { "st0a", "", "", "" }, NULL, "", false }, { { "nst0", "", "", "" }, NULL, "", false },
	/* text from outside cannot break a listing */
	{ { "sdh", "t10.evil\tname\x1b[2J\xff of a disk", "", "" },        "scsi3",     "t10.evil_name?[2J?_of_a_disk", true },
};

static void test_identities(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(disks); i++) {
		const char *type = identity_type(&disks[i].facts);
		char id[IDENTITY_MAX];

		identity_make(&disks[i].facts, id);
		assert_string_equal(type ? type : "none", disks[i].type ? disks[i].type : "none");
		assert_string_equal(id, disks[i].id);
		assert_int_equal(identity_is_strong(id), disks[i].strong);
	}
}

/* A long name is cut, and never written behind the end. */
static void test_long_identity(void **state)
{
	char wwid[1000], id[IDENTITY_MAX];

	(void)state;
	memset(wwid, 'x', sizeof wwid);
	wwid[sizeof wwid - 1] = '\0';
	identity_make(&(struct disk_facts) { "sda", wwid, "", "" }, id);
	assert_int_equal(strlen(id), IDENTITY_MAX - 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_identities), cmocka_unit_test(test_long_identity) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}

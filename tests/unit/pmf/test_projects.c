/* The lines of /etc/project, and the sizes of processor sets. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/macros.h"
#include "base/project.h"
#include "node/pmfd/psets.h"

static void lines_of_the_file(void **state)
{
	static const struct {
		const char *text;
		int code, shares, cap;
		const char *said;
	} rows[] = {
		{ "db:100::::", 0, 1, 0, "" },
		{ "db2:1::::project.cpu-shares=(privileged,9,none)\n"
		  "db:100:no "
		  "#1:oracle::project.cpu-shares=(privileged,20,none);project.cpu-cap=(priv,150,deny)",
		  0, 20, 150, "" },
		{ "# db:1\n db:100::::project.cpu-shares = 7; project.cpu-cap=5  # few", 0, 7, 5, "" },
		{ "db:100::::project.max-shm-memory=(priv,4G,deny);project.cpu-shares=0", 0, 0, 0,
		  "project.max-shm-memory" },
		{ "db2:100::::", -ENOENT, 1, 0, "project db is not in /etc/project" },
		{ "\ndb:100", -EINVAL, 1, 0, "line 2: write NAME:ID" },
		{ "db:100::::project.cpu-cap=5;project.cpu-shares=65536", -EINVAL, 1, 0, "from 0 to 65535" },
		{ "db:100::::project.cpu-cap=(priv,5", -EINVAL, 1, 0, "project.cpu-cap takes" },
		{ "db:100::::project.cpu-cap", -EINVAL, 1, 0, "project.cpu-cap takes" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct project_entry entry;
		struct err err = { 0 };
		int r = project_find(rows[i].text, "db", &entry, &err);

		if (r != rows[i].code || entry.shares != rows[i].shares || entry.cap != rows[i].cap ||
		    !(r ? strstr(err.text, rows[i].said) != NULL : streq(entry.ignored, rows[i].said)))
			fail_msg("%s: %d, %d shares, cap %d, %s%s", rows[i].text, r, entry.shares, entry.cap,
				 entry.ignored, err.text);
	}
}

static void sizes_of_sets(void **state)
{
	static const struct {
		int processors;
		struct pset wanted[3];
	} rows[] = {
		{ 16, { { 1, 4, 4 }, { 2, 2, 2 }, { 0, 0, 0 } } },
		{ 5, { { 1, 4, 3 }, { 1, 4, 2 }, { 0, 0, 0 } } },
		{ 3, { { 2, 8, 2 }, { 2, 2, 0 }, { 1, 1, 1 } } },
		{ 4, { { 3, 1, 3 }, { 1, 9, 1 }, { 0, 0, 0 } } },
		{ -1, { { 1, 1, 0 }, { 0, 0, 0 }, { 0, 0, 0 } } },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct pset sets[3];

		for (size_t k = 0; k < 3; k++)
			sets[k] = (struct pset){ rows[i].wanted[k].min, rows[i].wanted[k].max, -1 };
		psets_divide(sets, 3, rows[i].processors);
		if (memcmp(sets, rows[i].wanted, sizeof sets) != 0)
			fail_msg("row %zu: %d %d %d", i, sets[0].size, sets[1].size, sets[2].size);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(lines_of_the_file),
					    cmocka_unit_test(sizes_of_sets) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}

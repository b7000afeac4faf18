/* Tests the output log of a resource that writes faster than the disk. */
#include <poll.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/file.h"
#include "base/paths.h"
#include "base/program.h"
#include "node/pmfd/output_log.h"

static bool has_note(void)
{
	_cleanup_free_ char *text = NULL;
	size_t len;

	return file_read(path_state(PATH_RESOURCE_LOGS "/rg/rs/" OUTPUT_FILE), 4 << 20, &text, &len, NULL) ==
		       0 &&
	       strstr(text, " bytes of output were dropped]\n");
}

/* The burst fills the pipe with whole pages, so no short read marks the end of the backlog. */
static void test_a_gap_is_noted_before_later_output(void **state)
{
	static char burst[16 << 20];
	char root[] = "/tmp/output-log-XXXXXX";
	bool is_noted = false;

	assert_non_null(mkdtemp(root));
	assert_int_equal(setenv("PARHELION_ROOT", root, 1), 0);
	memset(burst, 'x', sizeof burst);
	output_log_init("rg,rs");
	output_log_add(burst, sizeof burst);
	for (int i = 0; i < 1000 && !(is_noted = has_note()); i++)
		(void)poll(NULL, 0, 10);
	output_log_finish();
	assert_int_equal(program_do((const char *const[]){ "rm", "-r", root, NULL }, NULL, NULL), 0);
	assert_true(is_noted);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_a_gap_is_noted_before_later_output) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}

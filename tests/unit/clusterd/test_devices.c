/* A request for a disk builds the configurations of the child processes only if their input has changed. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/json.h"
#include "base/shapes/effects.h"
#include "core/dev/disktable.h"
#include "core/dev/unclaimed.h"
#include "node/clusterd/jobs/child.h"
#include "node/clusterd/jobs/devices.h"

static struct devices *devices; /* lives as long as the process */
static json_t *tables;
static unsigned configurations, requests;

/* ---- replacements for the CCR and for child.c ---- */

const json_t *fake_table(const struct ccr *ccr, const char *table) __asm__("__wrap_ccr_table");

const json_t *fake_table(const struct ccr *ccr, const char *table)
{
	return json_object_get(tables, table);
}

struct child *child_new(uv_loop_t *loop, const char *path,
			void (*ended)(void *ctx, const json_t *request, const json_t *result), void *ctx)
{
	return NULL;
}

void child_watch(struct child *child) {}

bool child_is_needed(const struct child *child)
{
	return true;
}

void child_configure(struct child *child, json_t *config)
{
	configurations++;
	json_decref(config);
}

void child_request(struct child *child, const json_t *request, json_t *message)
{
	requests++;
	json_decref(message);
}

/* ---- tests ---- */

static bool request_configures(void)
{
	configurations = requests = 0;
	devices_request(devices, NULL,
			&(struct device_work){ .core = "fencing", .op = "check", .name = "d1" });
	assert_int_equal(requests, 1);
	return configurations > 0;
}

static void expect_one_configuration(const char *change)
{
	if (!request_configures())
		fail_msg("%s: the first request did not configure the children", change);
	if (request_configures())
		fail_msg("%s: the second request configured the children again", change);
}

static void test_each_change_is_configured_once(void **state)
{
	static const struct {
		const char *table, *key, *value;
	} changes[] = {
		{ "infrastructure", "cluster.nodes.1.name", "node1" },
		{ DISKTABLE, "1.name", "d1" },
		{ DISKTABLE, "1.name", "d2" },
		{ UNCLAIMED_TABLE, "3.name", "d3" },
	};
	_cleanup_json_ json_t *report = ju_pack("{s[]}", "links");

	tables = json_object();
	devices = devices_new(NULL, 1, NULL, NULL);
	for (size_t i = 0; i < ARRAY_SIZE(changes); i++) {
		ju_set_new(tables, changes[i].table, ju_pack("{ss}", changes[i].key, changes[i].value));
		expect_one_configuration(changes[i].value);
	}
	devices_links(devices, report);
	expect_one_configuration("links");
	devices_links(devices, report);
	assert_false(request_configures());
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_each_change_is_configured_once) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}

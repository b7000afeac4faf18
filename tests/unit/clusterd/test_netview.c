/* Network reports of the nodes: what listings show, and what the journal records. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "base/buf.h"
#include "base/json.h"
#include "node/clusterd/engine/netview.h"

static json_t *infrastructure(void)
{
	json_t *table = json_object();

	for (unsigned id = 1; id <= 3; id++) {
		_cleanup_free_ char *name = xasprintf("cluster.nodes.%u.name", id), *node = xasprintf("n%u", id);

		ju_set_str(table, name, node);
		for (unsigned k = 1; k <= 2; k++) {
			_cleanup_free_ char *key = xasprintf("cluster.nodes.%u.adapters.%u.name", id, k);
			_cleanup_free_ char *address = xasprintf("cluster.nodes.%u.adapters.%u.properties.ip_address", id, k);
			_cleanup_free_ char *adapter = xasprintf("p%u", k - 1), *ip = xasprintf("10.0.%u.%u", k, id);

			ju_set_str(table, key, adapter);
			ju_set_str(table, address, ip);
		}
	}
	return table;
}

static json_t *parse(const char *text)
{
	json_t *o = json_loads(text, 0, NULL);

	assert_non_null(o);
	return o;
}

/* "FT FT FF": the links of the paths in order, T online. */
static char *paths(const struct netview *view, const json_t *table)
{
	json_t *list = netview_paths(view, table, 0), *v;
	char *text = xcalloc(json_array_size(list) + 1, 1);
	size_t i;

	json_array_foreach(list, i, v)
		text[i] = streq(ju_str(v, "status", ""), "Path online") ? 'T' : 'F';
	json_decref(list);
	return text;
}

#define UP(a, b) "{\"links\":{\"" #a "\":[true,true],\"" #b "\":[true,true]},\"adapters\":[{\"name\":\"eth0\",\"up\":true}]}"

static void test_paths(void **state)
{
	/* Reports of node 1, 2, 3, NULL: none.  Paths: 1-2 p0, p1, 1-3 p0, p1, 2-3 p0, p1. */
	static const struct { const char *report[3], *want; } rows[] = {
		{ { NULL, NULL, NULL }, "FFFFFF" },
		{ { UP(2, 3), UP(1, 3), UP(1, 2) }, "TTTTTT" },
		/* a node without a report does not count */
		{ { UP(2, 3), NULL, NULL }, "TTTTFF" },
		{ { UP(2, 3), UP(1, 3), NULL }, "TTTTTT" },
		/* nor does one that has read only its adapters */
		{ { UP(2, 3), "{\"links\":{},\"adapters\":[]}", UP(1, 2) }, "TTTTTT" },
		/* a path is faulted if one end reports it as down */
		{ { "{\"links\":{\"2\":[false,true],\"3\":[true,true]}}", UP(1, 3), UP(1, 2) }, "FTTTTT" },
		{ { UP(2, 3), "{\"links\":{\"1\":[true,false],\"3\":[true]}}", UP(1, 2) }, "TFTTTF" },
		{ { UP(2, 3), "{\"links\":{\"1\":7,\"3\":[1,\"x\"]},\"adapters\":7}", UP(1, 2) }, "FFTTFF" },
	};
	json_t *table = infrastructure();

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct netview *view = netview_new();
		_cleanup_free_ char *got = NULL;

		for (unsigned k = 0; k < 3; k++) {
			json_t *report = rows[i].report[k] ? parse(rows[i].report[k]) : NULL;

			netview_set(view, k + 1, report);
			json_decref(report);
		}
		got = paths(view, table);
		if (!streq(got, rows[i].want))
			fail_msg("row %zu: %s, not %s", i, got, rows[i].want);
		netview_free(view);
	}
	json_decref(table);
}

static void test_listings(void **state)
{
	static const char adapters[] =
		"{\"links\":{},\"adapters\":[{\"name\":\"eth0\",\"up\":true,\"group\":\"nafo3\",\"status\":\"OK\"},"
		"{\"name\":\"eth1\",\"up\":false,\"group\":\"nafo3\",\"status\":\"OK\",\"active\":false}]}";
	json_t *table = infrastructure(), *report = parse(adapters);
	struct netview *view = netview_new();
	json_t *ipmp, *list;
	_cleanup_free_ char *groups = NULL, *first = NULL;

	(void)state;
	netview_set(view, 2, report);
	ipmp = netview_ipmp(view, table);
	groups = ju_dump(ipmp);
	assert_string_equal(groups,
		"[{\"active\":true,\"adapter\":\"eth0\",\"adapter_status\":\"Online\",\"address\":\"\",\"group\":\"sc_ipmp3\","
		"\"moved\":0,\"nafo\":\"nafo3\",\"nafo_status\":\"OK\",\"node\":\"n2\",\"status\":\"Online\"},"
		"{\"active\":false,\"adapter\":\"eth1\",\"adapter_status\":\"Offline\",\"address\":\"\",\"group\":\"sc_ipmp3\","
		"\"moved\":0,\"nafo\":\"nafo3\",\"nafo_status\":\"OK\",\"node\":\"n2\",\"status\":\"Online\"}]");
	list = netview_paths(view, table, 0);
	first = ju_dump(json_array_get(list, 5));
	assert_string_equal(first, "{\"a\":\"n2:p1\",\"b\":\"n3:p1\",\"link\":2,\"status\":\"Path faulted\"}");
	json_decref(list);
	json_decref(ipmp);
	list = netview_paths(view, NULL, 0);
	assert_int_equal(json_array_size(list), 0);
	json_decref(list);
	json_decref(report);
	netview_free(view);
	json_decref(table);
}

/* Successive reports of node 1 to the same netview.  want NULL: no journal entry. */
static const struct { const char *report; nodeset peers; uint32_t gone; const char *want; } steps[] = {
	/* first reports are not recorded, in any order */
	{ "{\"links\":{\"2\":[true,false]},\"adapters\":[{\"name\":\"eth0\",\"up\":true}]}", 3, 0, NULL },
	{ "{\"links\":{\"2\":[true,true]},\"adapters\":[{\"name\":\"eth0\",\"up\":true}]}", 3, 0, NULL },
	{ "{\"links\":{\"2\":[true,false]},\"adapters\":[{\"name\":\"eth0\",\"up\":true}]}", 3, 0,
	  "{\"adapters\":[],\"e\":\"net\",\"node\":1,\"paths\":[{\"adapter\":\"p1\",\"to\":2,\"up\":false}]}" },
	{ "{\"links\":{\"2\":[true,false]},\"adapters\":[{\"name\":\"eth0\",\"up\":true}]}", 3, 0, NULL },
	{ "{\"links\":{\"2\":[true,true]},\"adapters\":[{\"name\":\"eth0\",\"up\":false}]}", 3, 0,
	  "{\"adapters\":[{\"name\":\"eth0\",\"up\":false}],\"e\":\"net\",\"node\":1,"
	  "\"paths\":[{\"adapter\":\"p1\",\"to\":2,\"up\":true}]}" },
	/* node 2 crashes: its links go down, and come up when it returns; this is expected and not recorded */
	{ "{\"links\":{\"2\":[false,false]},\"adapters\":[{\"name\":\"eth0\",\"up\":false}]}", 1, 2, NULL },
	{ "{\"links\":{\"2\":[true,false]},\"adapters\":[{\"name\":\"eth0\",\"up\":false}]}", 3, 0, NULL },
	{ "{\"links\":{\"2\":[true,true]},\"adapters\":[{\"name\":\"eth0\",\"up\":true}]}", 3, 0,
	  "{\"adapters\":[{\"name\":\"eth0\",\"up\":true}],\"e\":\"net\",\"node\":1,\"paths\":[]}" },
	{ "{\"links\":{\"2\":[false,true]},\"adapters\":[{\"name\":\"eth0\",\"up\":true}]}", 3, 0,
	  "{\"adapters\":[],\"e\":\"net\",\"node\":1,\"paths\":[{\"adapter\":\"p0\",\"to\":2,\"up\":false}]}" },
};

static void test_news(void **state)
{
	json_t *table = infrastructure();
	struct netview *view = netview_new();

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		json_t *report = parse(steps[i].report), *news;
		_cleanup_free_ char *text = NULL;

		if (steps[i].gone)
			netview_set(view, steps[i].gone, NULL);
		news = netview_news(view, 1, steps[i].peers, report, table);
		text = news ? ju_dump(news) : NULL;
		if (!text != !steps[i].want || (text && !streq(text, steps[i].want)))
			fail_msg("step %zu: %s", i, text ? text : "nothing");
		json_decref(news);
		json_decref(report);
	}
	netview_free(view);
	json_decref(table);
}

static void test_cut_off(void **state)
{
	static const struct { const char *what, *reports[3]; nodeset cut_off; } rows[] = {
		{ "all have a network", { "{\"adapters\":[{\"up\":true}]}", "{\"adapters\":[{\"up\":true}]}" }, 0 },
		{ "one has lost both",  { "{\"adapters\":[{\"up\":true}]}", "{\"adapters\":[{\"up\":false},{\"up\":false}]}" }, 0x02 },
		{ "one of two is left", { "{\"adapters\":[{\"up\":true}]}", "{\"adapters\":[{\"up\":false},{\"up\":true}]}" }, 0 },
		{ "all have lost it",   { "{\"adapters\":[{\"up\":false}]}", "{\"adapters\":[{\"up\":false}]}" }, 0 },
		{ "no public adapter",  { "{\"adapters\":[{\"up\":true}]}", "{\"adapters\":[]}" }, 0 },
		{ "no report",          { "{\"adapters\":[{\"up\":true}]}", NULL }, 0 },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct netview *view = netview_new();

		for (uint32_t id = 1; id <= 2; id++) {
			json_t *report = rows[i].reports[id - 1] ? parse(rows[i].reports[id - 1]) : NULL;

			netview_set(view, id, report);
			json_decref(report);
		}
		if (netview_cut_off(view) != rows[i].cut_off)
			fail_msg("%s", rows[i].what);
		netview_free(view);
	}
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_cut_off), cmocka_unit_test(test_paths), cmocka_unit_test(test_listings), cmocka_unit_test(test_news),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

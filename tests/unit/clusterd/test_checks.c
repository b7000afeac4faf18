/* When the groups are checked, and how the rules of a firewall are read. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/buf.h"
#include "node/clusterd/jobs/check_schedule.h"
#include "node/nodecheck/ruleset.h"

#define DAY_S 86400

static void schedule(void **state)
{
	static const struct {
		const char *name;
		uint64_t at_s, commit;
		nodeset nodes;
		bool presides, has_findings, incomplete;
		const char *request;
		uint64_t disk_losses, disk_gains;
	} table[] = {
		{ "the cluster forms", 1, 1, 3, true, false, false, "all" },
		{ "a change without findings", 2, 2, 3, true, false, false, "" },
		{ "a node leaves", 3, 2, 1, true, false, false, "" },
		{ "it joins", 4, 2, 3, true, false, false, "all" },
		{ "first pause", 13, 2, 3, true, true, false, "" },
		{ "after it", 14, 2, 3, true, true, false, "again" },
		{ "second pause", 33, 2, 3, true, true, false, "" },
		{ "after it", 34, 2, 3, true, true, false, "again" },
		{ "a change with findings", 35, 3, 3, true, true, false, "again" },
		{ "the pause is short again", 45, 3, 3, true, true, false, "again" },
		{ "all is mended", DAY_S + 3, 3, 3, true, false, false, "" },
		{ "a day later, and a group moves", DAY_S + 4, 3, 3, true, false, true, "all" },
		{ "so once more", DAY_S + 44, 3, 3, true, false, false, "all" },
		{ "another node presides", DAY_S + 50, 3, 7, false, true, false, "" },
		{ "and dies", DAY_S + 51, 3, 3, true, true, false, "" },
		{ "a disk fails", DAY_S + 52, 3, 3, true, false, false, "all", 1, 0 },
		{ "it returns", DAY_S + 53, 3, 3, true, true, false, "again", 1, 1 },
		{ "a new disk without findings", DAY_S + 54, 3, 3, true, false, false, "", 1, 2 },
	};
	struct check_schedule s = { 0 };

	for (size_t i = 0; i < ARRAY_SIZE(table); i++) {
		const struct check_facts facts = { table[i].at_s * 1000,  table[i].commit,
						   table[i].nodes,	  table[i].presides,
						   table[i].has_findings, table[i].disk_losses,
						   table[i].disk_gains };
		_cleanup_json_ json_t *request = check_schedule_request(&s, &facts);

		if (!streq(table[i].request, !request				? ""
					     : ju_bool(request, "again", false) ? "again"
										: "all"))
			fail_msg("row %zu: %s", i, table[i].name);
		assert_null(check_schedule_request(&s, &facts));
		if (request)
			check_schedule_answered(&s, facts.now_ms, !table[i].incomplete);
	}
}

#define IN_TABLE	   "'family':'inet','table':'t'"
#define INPUT(policy)	   "{'chain':{" IN_TABLE ",'name':'in','hook':'input','policy':'" policy "'}}"
#define RULE(chain, parts) ",{'rule':{" IN_TABLE ",'chain':'" chain "','expr':[" parts "]}}"
#define PORTS(protocol, op, ports)                                         \
	"{'match':{'op':'" op "','left':{'payload':{'protocol':'" protocol \
	"','field':'dport'}},'right':" ports "}},"
#define TCP(ports)  PORTS("tcp", "==", ports)
#define ADAPTER	    "{'match':{'op':'==','left':{'meta':{'key':'iifname'}},'right':'eth0'}},"
#define ACCEPT	    "{'accept':null}"
#define DROP	    "{'counter':{}},{'drop':null}"
#define JUMP(chain) "{'jump':{'target':'" chain "'}}"

static void rulesets(void **state)
{
	static const struct {
		const char *name, *objects;
		bool admits;
	} table[] = {
		{ "no rules", "", true },
		{ "policy", INPUT("drop"), false },
		{ "the port", INPUT("drop") RULE("in", TCP("80") ACCEPT), true },
		{ "another port", INPUT("drop") RULE("in", TCP("81") ACCEPT), false },
		{ "another protocol", INPUT("drop") RULE("in", PORTS("udp", "==", "80") ACCEPT), false },
		{ "a range in a set", INPUT("drop") RULE("in", TCP("{'set':[22,{'range':[70,80]}]}") ACCEPT),
		  true },
		{ "a named set",
		  INPUT("drop") ",{'set':{" IN_TABLE
				",'name':'web','elem':[80]}}" RULE("in", TCP("'@web'") ACCEPT),
		  true },
		{ "all but ssh", INPUT("accept") RULE("in", PORTS("tcp", "!=", "22") DROP), false },
		{ "the first rule wins", INPUT("accept") RULE("in", TCP("80") DROP) RULE("in", ACCEPT),
		  false },
		{ "a last rule for all", INPUT("accept") RULE("in", ADAPTER ACCEPT) RULE("in", DROP), false },
		{ "a zone", INPUT("drop") RULE("in", ADAPTER JUMP("zone")) RULE("zone", TCP("80") ACCEPT),
		  true },
		{ "a chain for others", INPUT("accept") RULE("in", ADAPTER JUMP("bad")) RULE("bad", DROP),
		  true },
		{ "a circle", INPUT("accept") RULE("in", JUMP("in")), true },
	};

	for (size_t i = 0; i < ARRAY_SIZE(table); i++) {
		_cleanup_free_ char *text = xasprintf("{'nftables':[%s]}", table[i].objects);
		_cleanup_json_ json_t *ruleset = NULL;

		for (char *c = text; (c = strchr(c, '\''));)
			*c = '"';
		ruleset = json_loads(text, 0, NULL);
		if (!ruleset || ruleset_admits(ruleset, "tcp", 80) != table[i].admits)
			fail_msg("%s", table[i].name);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(schedule), cmocka_unit_test(rulesets) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* Each place of a reply that can hold the output of an application, and texts that only look like one. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/secret.h"
#include "node/clusterd/api/output_filter.h"

/* JSON with ' for ".  The filter must replace each @ and nothing else. */
static const char *const replies[] = {
	"{'nodes':[{'status':'FAULTED','message':'@'},{'status':'OK','message':'Service is online.'}]}",
	"{'status':'OFFLINE','message':'Stop failed: @'}",
	"{'t':'rgm.status','status':'DEGRADED','msg':'@'}",
	"{'rs':{'data':{'s':'START_FAILED','st':'FAULTED','m':'@'}},'runs':[{'output':'@'},{'output':''}]}",
	"{'on':{'1':{'status':2,'message':'@'},'2':{'status':1,'message':'fine'},'3':{'said':'@'}}}",
	"{'why':'resource a failed to start on node1:web: @'}",
	"{'why':'resource a gave over from n1: @; stays offline: n2: down','reason':{'offline':'no_node'}}",
	"{'code':'start_failed','resource':'a','detail':'@','cause':'resource a failed to start on n1: @'}",
	"{'why':'resource a failed to start on n1; stays offline: n2: node is down'}",
	"{'code':'node_died','node':'n1','detail':'its lease has ended'}",
	"{'t':'rgm.rsp','text':'Validate refused the change on n1: @'}",
	"{'t':'rgm.rsp','text':'n1 is not fit: resource a fails the check validate (Validate fails: @'}",
	"{'e':'cmm','text':'fencing of n2 failed: no answer'}",
	"{'check':'validate','text':'Validate fails: @'}",
	"{'kind':'method','why':'@'}",
	"{'kind':'status','to':'FAULTED','why':'@'}",
	"{'kind':'resource','why':'@'}",
	"{'kind':'resource','why':'the cluster started','reason':{'code':'started'}}",
	"{'answers':[{'answer':'refused','text':'@'},{'answer':'given','text':'0/1'}],'no_position':'@'}",
	"{'t':'rgm.position','given':false,'text':'@'}",
	"{'why':'n1 died; stays offline: none; @','reason':{'offline':'election','hindrances':'none; @'}}",
	"{'code':'waits_election','what':'no position; @'}",
};

static char *fill(const char *reply, const char *output)
{
	struct buf text = { 0 };

	for (const char *c = reply; *c; c++)
		if (*c == '@')
			buf_puts(&text, output);
		else
			buf_add(&text, *c == '\'' ? "\"" : c, 1);
	return buf_take(&text);
}

static void test_replies(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(replies); i++) {
		_cleanup_free_ char *given = fill(replies[i], "Start failed: no; stays offline: secret");
		_cleanup_free_ char *wanted = fill(replies[i], OUTPUT_HIDDEN);
		_cleanup_json_ json_t *before = json_loads(given, 0, NULL),
				      *after = json_loads(wanted, 0, NULL);
		_cleanup_json_ json_t *filtered = output_filter(json_incref(before));
		_cleanup_free_ char *got = ju_dump(filtered);

		if (!json_equal(filtered, after))
			fail_msg("%s: %s", replies[i], got);
		assert_int_equal(json_equal(before, after), !strchr(replies[i], '@'));
	}
}

static void test_text(void **state)
{
	_cleanup_(buf_done) struct buf text = { 0 };

	buf_puts(&text, "[1,{\"output\":\"secret\"}");
	output_filter_text(&text, strlen("[1,"));
	output_filter_text(&text, text.len);
	assert_string_equal(text.s, "[1,{\"output\":\"" OUTPUT_HIDDEN "\"}");
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_replies), cmocka_unit_test(test_text) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}

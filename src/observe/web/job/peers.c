/* Each node is asked over all links at once, so a broken link and a dead node cost the same short time. */
#include "observe/web/job/peers.h"

#include <errno.h>
#include <pthread.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/paths.h"
#include "core/ccr/ccr.h"

#define SILENCE_S 1
#define FILE_MAX  (16u << 20)

struct attempt {
	const struct pmf_key *key;
	const char *address;
	unsigned node;
	struct pmf_question question;
	json_t *answer;
	pthread_t thread;
	bool has_thread;
};

int peers_init(struct peers *peers, struct err *err)
{
	_cleanup_free_ char *id = NULL, *text = NULL;
	uint64_t generation;
	size_t length;
	int r;

	*peers = (struct peers){ 0 };
	r = pmf_key_read(&peers->key, err);
	if (r >= 0)
		r = file_read("/etc/cluster/nodeid", FILE_MAX, &id, &length, err);
	if (r >= 0)
		r = file_read(PATH_CCR "/infrastructure", FILE_MAX, &text, &length, err);
	if (r >= 0)
		r = ccr_parse(text, length, &generation, &peers->table, err);
	if (r < 0)
		return r;
	peers->self = (unsigned)strtoul(id, NULL, 10);
	for (unsigned n = infra_next_node(peers->table, 0); n; n = infra_next_node(peers->table, n))
		peers->nodes |= n == peers->self ? 0 : node_bit(n);
	return 0;
}

void peers_done(struct peers *peers)
{
	json_decref(peers->table);
	explicit_bzero(peers, sizeof *peers);
}

static void *ask(void *ctx)
{
	struct attempt *attempt = ctx;

	/* After an error the answer stays NULL. */
	(void)pmf_ask(attempt->address, &attempt->question, attempt->key, SILENCE_S, &attempt->answer, NULL);
	return NULL;
}

/* "": the node is not asked over this link. */
static const char *address_of(const struct peers *peers, unsigned node, size_t link)
{
	return infra_link_enabled(peers->table, link) ? infra_link(peers->table, node, link, LINK_ADDRESS)
						      : "";
}

json_t *peers_ask(struct peers *peers, const char *owner, const char *tag)
{
	_cleanup_free_ struct attempt *attempts = xcalloc((size_t)NODE_ID_MAX * LINKS_MAX, sizeof *attempts);
	struct attempt *end = attempts;
	struct pmf_question question = { 0 };
	json_t *answers = json_object();

	text_printf(question.owner, sizeof question.owner, "%s", owner);
	text_printf(question.tag, sizeof question.tag, "%s", tag);
	FOR_EACH_NODE(node, peers->nodes)
		for (size_t link = 0; link < LINKS_MAX; link++)
			if (*address_of(peers, node, link))
				*end++ = (struct attempt){ &peers->key, address_of(peers, node, link), node,
							   question };
	for (struct attempt *a = attempts; a < end; a++) {
		a->has_thread = pthread_create(&a->thread, NULL, ask, a) == 0;
		if (!a->has_thread)
			ask(a);
	}
	peers->nodes = 0;
	for (struct attempt *a = attempts; a < end; a++) {
		if (a->has_thread)
			(void)pthread_join(a->thread, NULL); /* fails only for a wrong thread */
		if (!a->answer)
			continue;
		peers->nodes |= node_bit(a->node);
		ju_set_new(answers, infra_node(peers->table, a->node, NODE_NAME), a->answer);
	}
	return answers;
}

#include "core/cmm/corosync_conf.h"

#include <errno.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "core/cmm/config.h"

#define COROSYNC_MTU  1000u     /* of the interface, IP header included */
#define CONF_WORD_MAX 255       /* characters of a name or an address that are read back */
#define CONF_WORD     "255"

/* After each message the token would make 30 rounds before it rests, which takes the processor from the methods that the message starts.
 * Here it makes 4.  A node must ask for a lost message within them, and the token must not rest while one does. */
#define EARLY_REST "\tseqno_unchanged_const: 4\n\tcancel_token_hold_on_retransmit: yes\n"
/* Request a lost message in the first round of the token.  During a rotation of the key, the second round is too late: the other nodes
 * have dropped the old key by then. */
#define ASK_AT_ONCE "\tmiss_count_const: 1\n"

bool corosync_conf_is_calm(const json_t *table)
{
	return streq(infra_cluster(table, CLUSTER_CALM_RING), "enabled");
}

/* token_retransmits_before_loss_const: an idle token makes so many rounds within its timeout, and a lost one is sent again as often.  With
 * a short token, 4 rounds would double the cost of an idle node.
 * knet_ping_precision: the round trip that knet reports is the mean of so many pings.  With the default it lags by minutes.
 * knet_mtu: small frames also pass a path whose MTU has become smaller.  knet detects such a change only after a minute, and all larger
 * messages would wait for that. */
static void add_totem(struct buf *b, const json_t *table, const char *keyfile, const struct cmm_timers *t)
{
	bool is_calm = corosync_conf_is_calm(table);

	buf_printf(b, "totem {\n"
		      "\tversion: 2\n"
		      "\tcluster_name: %s\n"
		      "\ttransport: knet\n"
		      "\tcrypto_cipher: aes256\n"
		      "\tcrypto_hash: sha256\n"
		      "\tkeyfile: %s\n"
		      "\ttoken: %u\n"
		      "\ttoken_coefficient: 0\n"
		      "\tconsensus: %u\n"
		      "\tjoin: %u\n"
		      "\ttoken_retransmits_before_loss_const: %u\n"
		      "\tknet_mtu: %u\n"
		      "\tlink_mode: active\n", infra_cluster(table, CLUSTER_NAME), keyfile,
		   is_calm ? cmm_calm_token_ms(t) : t->token_ms, t->consensus_ms, t->join_ms, is_calm ? 4u : 1u, COROSYNC_MTU);
	if (is_calm)
		buf_puts(b, EARLY_REST);
	buf_puts(b, ASK_AT_ONCE);
	for (size_t k = 0; k < LINKS_MAX; k++)
		if (infra_link_complete(table, k))
			buf_printf(b, "\tinterface {\n"
				      "\t\tlinknumber: %zu\n"
				      "\t\tknet_ping_interval: 50\n"
				      "\t\tknet_ping_timeout: 1000\n"
				      "\t\tknet_ping_precision: 8\n"
				      "\t\tknet_pong_count: 1\n"
				      "\t}\n", k);
	buf_puts(b, "}\n\n");
}

static void add_node(struct buf *b, const json_t *table, unsigned id, const char *name)
{
	buf_puts(b, "\tnode {\n");
	for (size_t k = 0; k < LINKS_MAX; k++)
		if (infra_link_complete(table, k))
			buf_printf(b, "\t\tring%zu_addr: %s\n", k, infra_link(table, id, k, LINK_ADDRESS));
	buf_printf(b, "\t\tname: %s\n\t\tnodeid: %u\n\t}\n", name, id);
}

static int check_links(const json_t *table, struct err *err)
{
	unsigned id = infra_next_node(table, 0);
	bool used = false;

	for (size_t k = 0; k < LINKS_MAX; k++)
		used |= infra_link_complete(table, k);
	if (!id)
		return err_set(err, -EINVAL, "infrastructure table: there are no nodes");
	for (; id && !used; id = infra_next_node(table, id))
		if (!*infra_link(table, id, 0, LINK_ADDRESS))
			return err_set(err, -EINVAL, "infrastructure table: node %s has no address on the interconnect",
				       infra_node(table, id, NODE_NAME));
	return used ? 0 : err_set(err, -EINVAL, "infrastructure table: no private network connects all nodes");
}

int corosync_conf(const json_t *table, const char *keyfile, char **ret, struct err *err)
{
	struct buf out = { 0 }, nodes = { 0 };
	struct cmm_timers timers;
	struct cmm_votes votes;
	int r;

	cmm_votes_read(table, 0, &votes);
	r = cmm_timers_derive(votes.takeover_ms, cmm_has_race(&votes), &timers, err);
	if (r < 0)
		return err_prefix(err, -EINVAL, "infrastructure table");
	r = check_links(table, err);
	for (unsigned id = infra_next_node(table, 0); id; id = infra_next_node(table, id))
		add_node(&nodes, table, id, infra_node(table, id, NODE_NAME));
	if (r == 0) {
		buf_puts(&out, "# Made from the infrastructure table by \"cluster corosync-conf -w\"; changes here are lost.\n");
		add_totem(&out, table, keyfile, &timers);
		buf_printf(&out, "nodelist {\n%s}\n\n", nodes.s);
		/* The priority of corosync is set from outside: real-time, but below failfastd, which must be able to panic a node whose
		 * corosync runs in an endless loop. */
		buf_puts(&out, "system {\n\tsched_rr: no\n}\n\n");
		buf_puts(&out, "logging {\n\tto_syslog: no\n\tto_stderr: yes\n\ttimestamp: hires\n}\n");
		*ret = buf_take(&out);
	}
	buf_done(&nodes);
	return r;
}

/* ---- a change of addresses ---- */

#define NODE_BEGIN "\tnode {\n"
#define NODE_END   "\t}\n"

/* The first node in the text; caller frees.  NULL: there is none.  *text moves behind it. */
static char *next_node(const char **text)
{
	const char *begin = strstr(*text, NODE_BEGIN), *end = begin ? strstr(begin, NODE_END) : NULL;

	if (!end)
		return NULL;
	*text = end + strlen(NODE_END);
	return xstrndup(begin, (size_t)(*text - begin));
}

/* Do both have a line with this beginning, and is the rest different? */
static bool differ_at(const char *a, const char *b, const char *beginning)
{
	a = strstr(a, beginning);
	b = strstr(b, beginning);
	return a && b && strncmp(a, b, strcspn(a, "\n") + 1) != 0;
}

static bool has_moved(const char *node, const char *before)
{
	bool moved = false;

	for (char *old; (old = next_node(&before)); free(old))
		for (unsigned k = 0; k < LINKS_MAX && !differ_at(node, old, "nodeid: "); k++) {
			_cleanup_free_ char *link = xasprintf("ring%u_addr: ", k);

			moved |= differ_at(node, old, link);
		}
	return moved;
}

char *corosync_conf_step(const char *before, const char *goal)
{
	struct buf out = { 0 };
	const char *copied = goal;

	for (char *node; (node = next_node(&goal)); free(node))
		if (has_moved(node, before)) {
			buf_add(&out, copied, (size_t)(goal - copied) - strlen(node));
			copied = goal;
		}
	buf_puts(&out, copied);
	return buf_take(&out);
}

/* ---- from corosync.conf to the infrastructure table ---- */

struct reader {
	json_t  *table;
	bool     is_named;
	unsigned token_ms, consensus_ms, join_ms, id;
	char     name[CONF_WORD_MAX + 1], address[LINKS_MAX][CONF_WORD_MAX + 1];        /* of the current node */
};

static void begin_node(struct reader *r)
{
	r->id = 0;
	r->name[0] = '\0';
	memset(r->address, 0, sizeof r->address);
}

static void end_node(struct reader *r)
{
	if (r->id < 1 || r->id > CMM_NODE_ID_MAX || !r->name[0])
		return;
	infra_set_node(r->table, r->id, NODE_NAME, r->name);
	infra_set_node(r->table, r->id, NODE_VOTES, "1");
	for (unsigned k = 0; k < LINKS_MAX; k++)
		infra_set_link(r->table, r->id, k, LINK_ADDRESS, r->address[k]);
	begin_node(r);
}

static void read_line(struct reader *r, const char *line)
{
	char word[CONF_WORD_MAX + 1];
	unsigned n;

	if (streq(line, "\tnode {"))
		begin_node(r);
	else if (streq(line, "\t}"))
		end_node(r);
	else if (sscanf(line, "\tcluster_name: %" CONF_WORD "s", word) == 1) {
		infra_set_cluster(r->table, CLUSTER_NAME, word);
		r->is_named = true;
	}
	else if (sscanf(line, "\t\tring%u_addr: %" CONF_WORD "s", &n, word) == 2 && n < LINKS_MAX)
		(void)snprintf(r->address[n], sizeof r->address[n], "%s", word);
	else if (sscanf(line, "\t\tname: %" CONF_WORD "s", word) == 1)
		(void)snprintf(r->name, sizeof r->name, "%s", word);
	else if (sscanf(line, "\t\tnodeid: %u", &n) == 1)
		r->id = n;
	else if (sscanf(line, "\ttoken: %u", &n) == 1)
		r->token_ms = n;
	else if (sscanf(line, "\tconsensus: %u", &n) == 1)
		r->consensus_ms = n;
	else if (sscanf(line, "\tjoin: %u", &n) == 1)
		r->join_ms = n;
}

/* The takeover_time from which these timers were derived, with a quorum device or without.  0: none. */
static uint32_t takeover_of(const struct reader *r, bool *ret_is_calm)
{
	for (uint32_t ms = TAKEOVER_TIME_MIN_MS; ms <= TAKEOVER_TIME_MAX_MS; ms++)
		for (int device = 0; device <= 1; device++) {
			struct cmm_timers t;

			if (cmm_timers_derive(ms, device, &t, NULL) < 0 || t.consensus_ms != r->consensus_ms || t.join_ms != r->join_ms)
				continue;
			*ret_is_calm = cmm_calm_token_ms(&t) == r->token_ms;
			if (*ret_is_calm || t.token_ms == r->token_ms)
				return t.takeover_ms;
		}
	return 0;
}

int corosync_conf_read(const char *text, json_t **ret_table, struct err *err)
{
	struct reader r = { .table = json_object() };
	struct strlist lines = { 0 };
	uint32_t takeover_ms;
	bool is_calm = false;

	strlist_split(&lines, text, "\n");
	for (size_t i = 0; i < lines.n; i++)
		read_line(&r, lines.v[i]);
	strlist_done(&lines);
	takeover_ms = takeover_of(&r, &is_calm);
	if (!takeover_ms || !r.is_named) {
		json_decref(r.table);
		return err_set(err, -EINVAL, "this corosync.conf was not made from an infrastructure table");
	}
	_cleanup_free_ char *takeover = xasprintf("%u", takeover_ms), *level = xasprintf("%u", CMM_LEVEL_MIN);

	infra_set_cluster(r.table, CLUSTER_TAKEOVER_MS, takeover);
	infra_set_cluster(r.table, CLUSTER_LEVEL, level);       /* unknown; a lower one would keep the node from joining the last release */
	if (!is_calm)
		infra_set_cluster(r.table, CLUSTER_CALM_RING, "disabled");
	*ret_table = r.table;
	return 0;
}

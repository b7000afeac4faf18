/* The server sees only the address of the pooler, so the pooler must apply the rules.  But PgBouncer skips
 * each line that it does not understand, also one that rejects.  So it gets only the simplest form: names in
 * quotes, a network, and "md5" (which takes SCRAM for a SCRAM secret) or "reject".
 *
 * Where it is not known whether a rule matches, the rule may only reject.  Pure. */
#include "databases/engines/postgresql/pooler_rules.h"

#include <arpa/inet.h>
#include <ctype.h>

#include "databases/engines/postgresql/hba.h"

#define SCRAM_PREFIX "SCRAM-SHA-256$"

enum match { MATCH_NO, MATCH_MAYBE, MATCH_YES };

struct rule {
	const char *type;		 /* for PgBouncer */
	struct strlist databases, users; /* words with their quotes */
	struct strlist networks;
	enum match address; /* MATCH_MAYBE: the networks only include the clients of the rule */
	bool takes_scram, takes_md5;
};

static void rule_done(struct rule *rule)
{
	strlist_done(&rule->databases);
	strlist_done(&rule->users);
	strlist_done(&rule->networks);
}

/* ---- addresses ---- */

struct address {
	int family, bits; /* family 0: it is none */
	uint8_t bytes[16];
};

static struct address address_parse(const char *text)
{
	_cleanup_free_ char *host = xstrndup(text, strcspn(text, "/"));
	struct address a = { strchr(host, ':') ? AF_INET6 : AF_INET, strchr(host, ':') ? 128 : 32 };

	return inet_pton(a.family, host, a.bytes) == 1 ? a : (struct address){ 0 };
}

static bool has_bit(const struct address *a, int bit)
{
	return a->bytes[bit / 8] & (0x80 >> bit % 8);
}

/* -1: it has holes, or is no mask. */
static int prefix_of_mask(const char *text)
{
	const struct address mask = address_parse(text);
	int prefix = 0;

	while (prefix < mask.bits && has_bit(&mask, prefix))
		prefix++;
	for (int bit = prefix; bit < mask.bits; bit++)
		if (has_bit(&mask, bit))
			return -1;
	return mask.family ? prefix : -1;
}

static int prefix_after_slash(const char *text)
{
	int prefix;

	return strchr(text, '/') && number_parse(strchr(text, '/') + 1, 0, 128, &prefix) == 0 ? prefix : -1;
}

/* PgBouncer matches nobody if a bit beyond the prefix is set. */
static bool add_network(struct strlist *networks, struct address a, int prefix)
{
	char text[INET6_ADDRSTRLEN];

	if (!a.family || prefix < 0 || prefix > a.bits)
		return false;
	for (int bit = prefix; bit < a.bits; bit++)
		a.bytes[bit / 8] &= (uint8_t) ~(0x80 >> bit % 8);
	strlist_take(networks, xasprintf("%s/%d", inet_ntop(a.family, a.bytes, text, sizeof text), prefix));
	return true;
}

/* ---- reading a rule ---- */

static const char *take_word(char *const **words)
{
	return **words ? *(*words)++ : "";
}

static void take_list(char *const **words, struct strlist *list)
{
	for (bool goes_on = true; goes_on;) {
		const char *word = take_word(words);

		goes_on = text_ends_with(word, ",");
		strlist_take(list, xstrndup(word, strlen(word) - goes_on));
	}
}

static void take_address(char *const **words, const struct pooler_access *access, struct rule *rule)
{
	const char *word = take_word(words);
	_cleanup_free_ char *text = hba_unquote(word);
	const struct address a = address_parse(text);

	rule->address = MATCH_YES;
	if (streq(word, "samehost") || streq(word, "samenet")) {
		FOR_ALL(interface, access->server.interfaces) {
			const struct address own = address_parse(interface);

			(void)add_network(&rule->networks, own,
					  streq(word, "samenet") ? prefix_after_slash(interface) : own.bits);
		}
		return;
	}
	if (a.family &&
	    add_network(&rule->networks, a,
			strchr(text, '/') ? prefix_after_slash(text) : prefix_of_mask(take_word(words))))
		return;
	rule->address = streq(word, "all") ? MATCH_YES : MATCH_MAYBE;
	strlist_split(&rule->networks, "0.0.0.0/0 ::/0", " ");
}

/* PgBouncer logs in to the server with the proof of its client, so "trust" needs a password, too. */
static void take_method(char *const **words, struct rule *rule, struct strlist *unsupported)
{
	_cleanup_free_ char *method = hba_unquote(take_word(words));
	bool has_options = **words;

	rule->takes_md5 = !has_options && text_has_word("trust password md5", " ", method);
	rule->takes_scram = rule->takes_md5 || (!has_options && streq(method, "scram-sha-256"));
	if (!rule->takes_scram && !streq(method, "reject"))
		strlist_add_once(unsupported,
				 has_options && text_after(**words, "clientcert") ? "clientcert" : method);
}

/* NULL: no client of the pooler matches.  The pooler offers TLS exactly if the server does. */
static const char *type_of(const char *word)
{
	_cleanup_free_ char *type = hba_unquote(word);

	return streq(type, "host") || streq(type, "hostnogssenc") ? "host"
	       : streq(type, "hostssl")				  ? "hostssl"
	       : streq(type, "hostnossl")			  ? "hostnossl"
								  : NULL;
}

static bool has_pattern(const struct strlist *names)
{
	FOR_ALL(word, *names)
		if (word[*word == '"'] == '/')
			return true;
	return false;
}

static bool rule_read(char *const *words, const struct pooler_access *access, struct rule *rule,
		      struct strlist *unsupported)
{
	rule->type = type_of(take_word(&words));
	if (!rule->type)
		return false;
	take_list(&words, &rule->databases);
	take_list(&words, &rule->users);
	take_address(&words, access, rule);
	take_method(&words, rule, unsupported);
	if (rule->address == MATCH_MAYBE)
		strlist_add_once(unsupported, "host names");
	if (has_pattern(&rule->databases) || has_pattern(&rule->users))
		strlist_add_once(unsupported, "regular expressions");
	return true;
}

/* ---- names ---- */

static enum match match_name(const char *word, const char *name)
{
	_cleanup_free_ char *plain = hba_unquote(word);

	return streq(word, "all") || streq(plain, name) ? MATCH_YES : *plain == '/' ? MATCH_MAYBE : MATCH_NO;
}

static enum match match_user(const struct rule *rule, const struct pooler_user *user)
{
	enum match best = MATCH_NO;

	FOR_ALL(word, rule->users) {
		_cleanup_free_ char *role = *word == '+' ? hba_unquote(word + 1) : NULL;
		enum match one = !role				   ? match_name(word, user->name)
				 : strlist_has(&user->roles, role) ? MATCH_YES
								   : MATCH_NO;

		best = MAX(best, one);
	}
	return best;
}

static enum match match_database(const struct rule *rule, const char *name, const struct pooler_user *user)
{
	enum match best = MATCH_NO;

	FOR_ALL(word, rule->databases) {
		enum match one = MATCH_NO;

		if (streq(word, "sameuser"))
			one = streq(name, user->name) ? MATCH_YES : MATCH_NO;
		else if (streq(word, "samerole") || streq(word, "samegroup"))
			one = strlist_has(&user->roles, name) ? MATCH_YES : MATCH_NO;
		else if (!streq(word, "replication"))
			one = match_name(word, name);
		best = MAX(best, one);
	}
	return best;
}

/* A line of these files cannot have a newline. */
static bool is_writable(const char *text)
{
	while (*text && !iscntrl((unsigned char)*text))
		text++;
	return !*text;
}

static void add_quoted(struct buf *text, const char *before, const char *name)
{
	buf_printf(text, "%s\"", before);
	for (; *name; name++)
		buf_add(text, *name == '"' ? "\"\"" : name, *name == '"' ? 2 : 1);
	buf_puts(text, "\"");
}

/* ---- writing ---- */

/* The users of one database that a rule admits, or rejects.  A server connection that is in the pool already
 * has passed the check of CONNECT, so that is repeated here. */
static char *list_users(const struct rule *rule, const struct pooler_access *access,
			const struct pooler_database *database, bool admitted)
{
	struct buf list = { 0 };

	FOR_ALL(user, access->users) {
		enum match by_user, by_database;

		if (admitted !=
			    (text_after(user->secret, SCRAM_PREFIX) ? rule->takes_scram : rule->takes_md5) ||
		    !is_writable(user->name) ||
		    (database->has.users && !strlist_has(&database->users, user->name)))
			continue;
		by_user = match_user(rule, user);
		by_database = match_database(rule, database->name, user);
		if (admitted ? by_user == MATCH_YES && by_database == MATCH_YES && rule->address == MATCH_YES
			     : by_user && by_database)
			add_quoted(&list, list.len ? "," : "", user->name);
	}
	return buf_take(&list);
}

static void add_lines(struct buf *text, const struct rule *rule, struct buf *databases, const char *users,
		      bool admitted)
{
	FOR_ALL(network, rule->networks)
		if (databases->len)
			buf_printf(text, "%s %s %s %s %s\n", rule->type, databases->s, users, network,
				   admitted ? "md5" : "reject");
	buf_done(databases);
}

/* Databases in a row that have the same users share their lines. */
static void add_rule(struct buf *text, const struct rule *rule, const struct pooler_access *access,
		     bool admitted)
{
	_cleanup_free_ char *shared = xstrdup("");
	struct buf databases = { 0 };

	FOR_ALL(database, access->databases) {
		_cleanup_free_ char *users = list_users(rule, access, database, admitted);

		if (!*users || !is_writable(database->name))
			continue;
		if (!streq(users, shared)) {
			add_lines(text, rule, &databases, shared, admitted);
			free(shared);
			shared = TAKE_PTR(users);
		}
		add_quoted(&databases, databases.len ? "," : "", database->name);
	}
	add_lines(text, rule, &databases, shared, admitted);
}

char *pooler_hba_file(const struct pooler_access *access, struct strlist *ret_unsupported)
{
	_cleanup_(hba_line_done) struct hba_line line = { 0 };
	struct buf text = { 0 };

	/* In the rules of the server, these mean the node of the primary. */
	buf_puts(&text, "host all all 127.0.0.0/8 reject\nhost all all ::1/128 reject\n");
	for (const char *at = access->server.rules; hba_line_next(&at, false, &line);) {
		_cleanup_(rule_done) struct rule rule = { 0 };

		if (!line.words.n || !rule_read(line.words.v, access, &rule, ret_unsupported))
			continue;
		add_rule(&text, &rule, access, false);
		add_rule(&text, &rule, access, true);
	}
	return buf_take(&text);
}

static bool is_for_loopback(const struct rule *rule)
{
	return rule->networks.n == 1 &&
	       (text_after(rule->networks.v[0], "127.") || streq(rule->networks.v[0], "::1/128"));
}

static bool rejects_all_clients(const struct rule *rule)
{
	return !rule->takes_scram && streq(rule->type, "host") && rule->address == MATCH_YES &&
	       rule->networks.n == 2;
}

char *pooler_rules_of_server(const char *rules, const char *type, const char *network)
{
	_cleanup_(hba_line_done) struct hba_line line = { 0 };
	_cleanup_(strlist_done) struct strlist unsupported = { 0 };
	struct buf text = { 0 };

	while (hba_line_next(&rules, false, &line)) {
		_cleanup_(rule_done) struct rule rule = { 0 };
		_cleanup_(buf_done) struct buf databases = { 0 };
		_cleanup_free_ char *users = NULL;

		if (!line.words.n || !rule_read(line.words.v, &no_pooler_access, &rule, &unsupported))
			continue;
		FOR_ALL(word, rule.databases)
			if (!streq(word, "replication"))
				buf_printf(&databases, "%s%s", databases.len ? "," : "", word);
		users = strlist_join(&rule.users, ",");
		if (databases.len &&
		    (rejects_all_clients(&rule) || (rule.takes_scram && !is_for_loopback(&rule))))
			buf_printf(&text, "%s %s %s %s %s\n", type, databases.s, users, network,
				   rule.takes_scram ? "md5" : "reject");
	}
	return buf_take(&text);
}

char *pooler_auth_file(const struct pooler_access *access)
{
	struct buf text = { 0 };

	FOR_ALL(user, access->users) {
		if (!is_writable(user->name))
			continue;
		add_quoted(&text, "", user->name);
		add_quoted(&text, " ", user->secret);
		buf_puts(&text, "\n");
	}
	return buf_take(&text);
}

/* A clone of the agent ping sets a node attribute, and rules keep resources away from nodes where it is low.
 * Here the group of such a resource gets a monitor that pings the hosts itself. */
#include "compat/pacemaker/translation.h"

#define PING_TYPE "PARHELION.public_network"

bool ping_is_agent(const xmlNode *agent)
{
	const char *provider = cib_peek(agent, "provider", ""), *type = cib_peek(agent, "type", "");

	return streq(cib_peek(agent, "class", ""), "ocf") && (streq(type, "ping") || streq(type, "pingd")) &&
	       (streq(provider, "pacemaker") || streq(provider, "heartbeat"));
}

const struct cib_ping *ping_find(const struct translation *t, const char *attribute)
{
	for (size_t i = 0; i < t->ping_count; i++)
		if (t->pings[i].attribute && streq(t->pings[i].attribute, attribute))
			return &t->pings[i];
	return NULL;
}

static bool runs_everywhere(struct translation *t, xmlNode *e)
{
	_cleanup_(elements_done) struct elements meta = { 0 };

	resource_collect_meta(t, e, &meta);
	return cib_is(e->parent, "clone") && !strieq(pairs_text(&meta, "target-role", ""), "Stopped") &&
	       pairs_score(&meta, "clone-max", CIB_NODES_MAX) >= (int)t->node_count &&
	       pairs_bool(&t->options, "symmetric-cluster", true);
}

static void read_interval(struct cib_ping *ping)
{
	CIB_EACH(op, cib_child(ping->xml, "operations"), "op") {
		if (streq(cib_peek(op, "name", ""), "monitor") && ping->interval_s <= 0)
			ping->interval_s = cib_seconds(cib_peek(op, "interval", "0"));
		cib_take_all(op);
	}
}

void ping_add(struct translation *t, xmlNode *e)
{
	static const char *const tuning[] = {
		"dampen", "attempts", "timeout", "use_fping", "debug", "pidfile"
	};
	_cleanup_(elements_done) struct elements params = { 0 };
	_cleanup_(strlist_done) struct strlist words = { 0 };
	struct cib_ping *ping = &t->pings[t->ping_count++];
	bool complete = primitive_pairs(t, e, "instance_attributes", &params);
	const char *attribute = pairs_text(&params, "name", "pingd");

	*ping = (struct cib_ping){ .xml = e, .multiplier = pairs_score(&params, "multiplier", 1) };
	strlist_split(&words, pairs_text(&params, "host_list", ""), " \t\n");
	FOR_ALL(word, words)
		if (*word)
			strlist_add(&ping->hosts, word);
	if (!complete || !ping->hosts.n || ping->hosts.n > PING_HOSTS_MAX || ping_find(t, attribute) ||
	    !runs_everywhere(t, e)) {
		cib_lose(&t->cib, e,
			 "this form of ping is not translated; make it a clone that runs on all nodes, with "
			 "a name of its own and 1 to %d hosts in host_list",
			 PING_HOSTS_MAX);
		return;
	}
	ping->attribute = attribute;
	read_interval(ping);
	primitive_take_agent(t, e);
	for (size_t i = 0; i < ARRAY_SIZE(tuning); i++)
		pairs_take(&params, tuning[i]);
	cib_note(&t->cib, e,
		 "is no resource here; each group with a rule on %s pings the hosts itself, with the timing "
		 "of " PING_TYPE "(5)",
		 attribute);
}

static bool is_accepted_host(const char *host)
{
	return *host != '-' && !strchr(host, ',');
}

static void set_number(json_t *table, const char *rs, const char *key, long value)
{
	_cleanup_free_ char *text = xasprintf("%ld", value);

	ju_set_strf(table, text, "rs.%s.%s", rs, key);
}

const char *ping_watch(struct translation *t, xmlNode *rule, struct cib_group *group,
		       const struct cib_ping *ping, size_t needed)
{
	_cleanup_free_ char *key = xasprintf("%s %s", group->name, ping->attribute),
			    *hosts = strlist_join(&ping->hosts, ",");
	const char *name = ju_str(t->ping_resources, key, NULL);

	if (group->clone)
		return "a scalable group cannot move away from a node that reaches no host; remove the rule";
	FOR_ALL(host, ping->hosts)
		if (!is_accepted_host(host))
			return "host_list of its ping resource is not valid; separate the hosts by blanks";
	if (!primitive_add_type(t, rule, PING_TYPE))
		return "the type " PING_TYPE " is missing; install the package parhelion-agents";
	if (!name) {
		_cleanup_free_ char *wanted = xasprintf("%s-%s", group->name, ping->attribute),
				    *chosen = name_reserve(t, wanted);

		ju_set_str(t->ping_resources, key, chosen);
		name = ju_str(t->ping_resources, key, "");
	}
	ju_set_strf(group->table, PING_TYPE, "rs.%s.type", name);
	ju_set_strf(group->table, "TRUE", "rs.%s.enabled", name);
	ju_set_strf(group->table, "TRUE", "rs.%s.monitored", name);
	ju_set_strf(group->table, hosts, "rs.%s.ext.Hosts", name);
	set_number(group->table, name, "ext.Hosts_needed",
		   MAX((long)needed,
		       strtol(ju_strf(group->table, "0", "rs.%s.ext.Hosts_needed", name), NULL, 10)));
	if (ping->interval_s > 0)
		set_number(group->table, name, "prop.Thorough_probe_interval", ping->interval_s);
	cib_note(&t->cib, rule,
		 "the resource %s moves the group when fewer than %zu of the hosts answer; if no node "
		 "reaches that many, it keeps running",
		 name, needed);
	return NULL;
}

/* The list of everything that was not translated one to one. */
#include "base/plain.h"
#include "compat/pacemaker/cib.h"

/* Reasons for elements, attributes and options that the translator does not read.  A name that is missing here counts as lost. */
static const struct { const char *names; bool lost; const char *why; } reasons[] = {
	{ "dc-version cluster-infrastructure have-watchdog last-lrm-refresh expected-quorum-votes", false, "Pacemaker's own record; not needed" },
	{ "transition-idle-timeout require_quorum", false, "an option of Heartbeat, which Pacemaker ignores" },
	{ "cluster-name", false, "the cluster keeps its name; see \"cluster rename\"" },
	{ "description", false, "only groups and resources have descriptions" },
	{ "no-quorum-policy", false, "a node without quorum always panics; two nodes need a quorum device, see clquorum(1m)" },
	{ "crmd-transition-delay crmd-integration-timeout crmd-finalization-timeout "
	  "join-integration-timeout join-finalization-timeout node-pending-timeout "
	  "cluster-recheck-interval cluster-delay dc-deadtime election-timeout transition-delay shutdown-escalation stonith-watchdog-timeout "
	  "fencing-watchdog-timeout", false, "all timers derive from takeover_time; see \"cluster timers\"" },
	{ "batch-limit node-action-limit pe-error-series-max pe-warn-series-max pe-input-series-max record-pending concurrent-fencing "
	  "load-threshold migration-limit cluster-ipc-limit", false,
	  "tunes the daemons of Pacemaker; not needed" },
	{ "stonith-action fencing-action pcmk_reboot_action", false,
	  "a fence agent switches the node off; for a reboot run \"cluster set -p fencing_action=reboot\"" },
	{ "stonith-max-attempts fencing-max-attempts", false, "a fence agent is repeated until it works" },
	{ "fence-reaction fencing-reaction", false, "a node that the others have excluded stops its services by itself" },
	{ "pcmk_delay_max pcmk_delay_base priority-fencing-delay", false, "only the side with quorum fences, so no delay is needed" },
	{ "resource-discovery multiple-active", false, "each node probes its resources when it joins, and stops those that are active" },
	{ "start-delay interval-origin", false, "actions run without delay, and probes begin after the start" },
	{ "requires", false, "every start waits for quorum, and until lost nodes are dead" },
	{ "stop-orphan-resources stop-orphan-actions stop-removed-resources cancel-removed-actions", false,
	  "a resource is always stopped before it is deleted" },
	{ "start-failure-is-fatal", true, "a group fails over at the first failed start; remove the option if that is acceptable" },
	{ "startup-fencing", true, "fencing_policy of cluster(1m) decides when a missing node counts as dead; remove the option" },
	{ "collocated", true, "the resources of a group always run together; take them out of the group" },
	{ "require-all clone-min", true, "a resource waits for all its dependencies, and for one instance of a clone; remove the setting" },
	{ "node-health-strategy node-health-base node-health-red node-health-yellow node-health-green", true,
	  "nodes have no health scores; remove the option, and let your monitoring run \"clnode standby\"" },
	{ "allow-migrate", true, "there is no live migration; remove the setting if a stop and a start are acceptable" },
	{ "notify", true, "only the agent of a promotable clone gets notifications; remove the setting if this one works without" },
	{ "ordered", true, "members of a group start in order, and instances of a clone at the same time; remove the setting" },
	{ "maintenance", true, "a node cannot be in maintenance; end that first, or remove it and run \"clrg suspend\" for its groups" },
	{ "shutdown-lock shutdown-lock-limit", true,
	  "groups leave a node that shuts down; remove the option, and take them offline before a reboot" },
	{ "utilization placement-strategy", true,
	  "capacities are not translated; remove them, and use Load_factors and \"clnode create-loadlimit\"" },
	{ "remote-node", true, "there are no remote or guest nodes; remove the setting, and run its resources on members" },
	{ "acls enable-acl", true, "there are no access lists; remove them, and use the groups cluster-admin, cluster-operate and cluster-read" },
	{ "alerts", true, "alerts are not translated; remove them, and put their agents into /etc/cluster/alerts.d as in alertd(1M)" },
	{ "tags", false, "there are no tags; a constraint on one holds for each of its resources" },
	{ "template", false, "no imported resource uses this template" },
};
/* Options with the value that describes what this cluster does anyway. */
#define BUILT_IN   "allow-migrate=false collocated=true enable-acl=false maintenance=false maintenance-mode=false " \
		   "node-health-strategy=none notify=false placement-strategy=default remove-after-stop=false standby=false " \
		   "start-failure-is-fatal=true startup-fencing=true shutdown-lock=false enable-startup-probes=true"
/* Elements that say nothing by themselves. */
#define CONTAINERS "configuration crm_config nodes resources constraints rsc_defaults op_defaults operations fencing-topology " \
		   "cluster_property_set meta_attributes instance_attributes"
#define LISTS      "utilization acls alerts tags"

static bool is_among(const char *name, const char *names)
{
	_cleanup_free_ char *all = xasprintf(" %s ", names), *one = xasprintf(" %s ", name);

	return strstr(all, one);
}

static void add_note(struct cib *cib, const xmlNode *e, bool lost, const char *why)
{
	const char *name = cib_peek(e, "name", cib_peek(e, "uname", cib_peek(e, "id", "")));
	_cleanup_free_ char *raw = cib_is(e, "nvpair") ? xasprintf("%s: %s", name, why)
						       : xasprintf("%s%s%s: %s", (const char *)e->name, *name ? " " : "", name, why);
	_cleanup_free_ char *text = plain_text(raw), *key = xasprintf("%010ld %s", xmlGetLineNo(e), text);

	ju_set_new(cib->notes, key, ju_pack("{sI,sb,ss}", "line", (json_int_t)xmlGetLineNo(e), "lost", lost, "text", text));
}

void cib_note(struct cib *cib, const xmlNode *e, const char *fmt, ...)
{
	_cleanup_free_ char *why = XFORMAT(fmt);

	add_note(cib, e, false, why);
}

void cib_lose(struct cib *cib, xmlNode *e, const char *fmt, ...)
{
	_cleanup_free_ char *why = XFORMAT(fmt);

	add_note(cib, e, true, why);
	cib_take_all(e);
}

static void report_name(struct cib *cib, const xmlNode *e, const char *name, bool attribute)
{
	const char *why = cib_is(e->parent->parent, "node") ? "nodes have no attributes; remove it if no agent needs it"
							    : "this setting, or its value, has no counterpart; correct it, or remove it";
	bool lost = true;

	for (size_t i = 0; i < ARRAY_SIZE(reasons); i++)
		if (is_among(name, reasons[i].names)) {
			why = reasons[i].why;
			lost = reasons[i].lost;
		}
	_cleanup_free_ char *text = attribute ? xasprintf("%s: %s", name, why) : xstrdup(why);

	add_note(cib, e, lost, text);
}

static bool is_built_in(const xmlNode *pair)
{
	const char *value = cib_peek(pair, "value", "");
	int truth = cib_truth(value);
	bool is_clone = cib_is(pair->parent->parent, "clone") || cib_is(pair->parent->parent, "master");
	_cleanup_free_ char *setting = xasprintf("%s=%s", cib_peek(pair, "name", ""), truth < 0 ? value : truth ? "true" : "false");

	return is_among(setting, BUILT_IN) || streq(setting, is_clone ? "ordered=false" : "ordered=true");
}

static void report_unread(struct cib *cib, xmlNode *e)
{
	const char *name = (const char *)e->name;
	bool container = is_among(name, CONTAINERS);

	if (cib_is_taken(e) || is_built_in(e) || (is_among(name, LISTS) && !cib_child(e, NULL) && !cib_peek(e, "id-ref", NULL)))
		return;
	if (container && cib_child(e, "rule")) {
		add_note(cib, e, true, "settings cannot depend on a rule; remove the rule, or the whole set");
	} else if (!container && !e->_private) {
		report_name(cib, e, cib_is(e, "nvpair") ? cib_peek(e, "name", "") : name, false);
	} else {
		for (const xmlAttr *a = e->properties; a; a = a->next)
			if (!a->_private && !streq((const char *)a->name, "id"))
				report_name(cib, e, (const char *)a->name, true);
		CIB_EACH(child, e, NULL)
			report_unread(cib, child);
	}
}

json_t *cib_report(struct cib *cib)
{
	const xmlNode *status = cib_next(cib->configuration, "status");
	json_t *notes = json_array();

	if (cib_child(status, NULL))
		add_note(cib, status, false, "the present places and failures of resources are not imported");
	report_unread(cib, cib->configuration);
	_cleanup_free_ const char **keys = ju_keys(cib->notes);

	for (size_t i = 0; keys[i]; i++)
		json_array_append(notes, json_object_get(cib->notes, keys[i]));
	return notes;
}

#include "cmd/forecast/site_loss.h"

#include "base/json.h"
#include "base/shapes/events.h"
#include "cmd/common/client.h"
#include "cmd/forecast/simulate.h"

#define NAMES_SHOWN 5

static struct strlist site_names(const struct status_reply *status)
{
	struct strlist names = { 0 };

	FOR_ALL(node, status->nodes)
		if (node->has.site && !strlist_has(&names, node->site))
			strlist_add(&names, node->site);
	FOR_ALL(device, status->quorum.devices)
		if (device->has.site && !strlist_has(&names, device->site))
			strlist_add(&names, device->site);
	return names;
}

static bool has_disks(const struct status_reply *status, const char *group)
{
	static const char *const kinds[] = { "fenced_disk", "unfenced_disk",	  "unknown_disk",
					     "drbd",	    "network_filesystem", "waived" };

	return IS_ONE_OF(ju_str(ju_obj(status->group_data, group), "kind", ""), kinds);
}

static json_t *judge(const struct status_reply *status, const char *site, const json_t *simulated)
{
	_cleanup_shape_ const struct forecast *forecast = forecast_read(simulated);
	_cleanup_(strlist_done) struct strlist stranded = { 0 }, with_disks = { 0 };
	bool has_members = json_array_size(ju_arr(simulated, "nodes"));

	FOR_ALL(group, forecast->groups)
		if (forecast_strands(group))
			strlist_add(&stranded, group->group);
	FOR_ALL(group, status->groups)
		if (has_disks(status, group->name) && !strlist_has(&stranded, group->name))
			strlist_add(&with_disks, group->name);
	return site_loss_json(&(struct site_loss){
		.site = site,
		.is_lost = !has_members && FIND(status->nodes, site, site),
		.keeps_quorum = ju_bool(json_array_get(ju_arr(simulated, "sides"), 0), "survives", false),
		.stranded = stranded,
		.with_disks = with_disks,
		.needs_fencing = status->fencing_required && has_members });
}

int site_losses(const struct cmdline *line, const struct status_reply *status, json_t **ret)
{
	_cleanup_(strlist_done) struct strlist sites = site_names(status);
	_cleanup_json_ json_t *all = json_array();

	FOR_ALL(site, sites) {
		_cleanup_json_ json_t *simulated = NULL;
		int r = simulate_site(line, site, &simulated);

		if (r != EXIT_OK)
			return r;
		ju_push(all, judge(status, site, simulated));
	}
	*ret = TAKE_PTR(all);
	return EXIT_OK;
}

/* ---- words ---- */

static void add_names(struct buf *text, const struct strlist *names)
{
	for (size_t i = 0; i < MIN(names->n, (size_t)NAMES_SHOWN); i++)
		buf_printf(text, "%s%s", i ? ", " : "", names->v[i]);
	if (names->n > NAMES_SHOWN)
		buf_printf(text, " and %zu more", names->n - NAMES_SHOWN);
}

char *site_loss_text(const struct site_loss *loss)
{
	struct buf text = { 0 };

	if (loss->is_lost)
		return xstrdup("it is lost now: none of its nodes is a member");
	if (!loss->keeps_quorum)
		return xstrdup("the cluster stops: the other sites have no quorum");
	buf_puts(&text, loss->stranded.n ? "the cluster goes on, but without "
					 : "the cluster and all its groups go on");
	add_names(&text, &loss->stranded);
	if (loss->needs_fencing)
		buf_puts(&text, "; takeovers wait until its nodes are fenced, so their fence devices must "
				"stay reachable");
	if (loss->with_disks.n)
		buf_puts(&text, "; it is not known whether the storage of these survives: ");
	add_names(&text, &loss->with_disks);
	return buf_take(&text);
}

/* Takes title. */
static void add(json_t *findings, const char *node, const char *group, char *title, const char *detail,
		const char *cure)
{
	ju_push(findings, finding_json(&(struct finding){ .check = "sites",
							  .node = node,
							  .group = group,
							  .title = title,
							  .detail = detail,
							  .cure = cure }));
	free(title);
}

static bool is_elected(const struct status_reply *status, const char *name)
{
	FOR_ALL(resource, (FIND(status->groups, name, name) ?: &no_group_status)->resources)
		if (resource->has.election)
			return true;
	return false;
}

static void add_of_site(const struct status_reply *status, const struct site_loss *loss, json_t *findings)
{
	const char *node = (FIND(status->nodes, site, loss->site) ?: &no_node_status)->name;
	_cleanup_free_ char *steps = xasprintf("cluster simulate --site %s shows why.", loss->site);

	if (loss->is_lost) {
		add(findings, node, NULL, xasprintf("Site %s is lost", loss->site),
		    "None of its nodes is a member.", "Bring its nodes back.");
		return;
	}
	if (!loss->keeps_quorum) {
		add(findings, node, NULL,
		    xasprintf("The cluster would not survive the loss of site %s", loss->site),
		    "The other sites would have no quorum.",
		    FIND(status->nodes, state, "DOWN") || FIND(status->quorum.devices, status, "Offline")
			    ? "Bring back the nodes and quorum devices that are missing."
			    : "Spread the votes over three sites, so that none has half of them. The third "
			      "one needs only a quorum server.");
		return;
	}
	FOR_ALL(group, loss->stranded)
		add(findings, node, group,
		    xasprintf("%s would not survive the loss of site %s", group, loss->site), steps,
		    is_elected(status, group)
			    ? "Add nodes of other sites to its Nodelist, and let commits wait for them; see "
			      "cluster database status."
			    : "Let the group, and those that it needs, run on nodes of another site.");
}

void site_findings(const struct status_reply *status, const json_t *losses, json_t *findings)
{
	FOR_EACH_READ(site_loss, loss, losses)
		add_of_site(status, loss, findings);
	if (!json_array_size(losses))
		return;
	FOR_ALL(node, status->nodes)
		if (!node->has.site)
			add(findings, node->name, NULL, xasprintf("%s has no site", node->name),
			    "It is taken to survive the loss of every site.",
			    "Name its site: clnode set -p site=NAME NODE.");
	FOR_ALL(device, status->quorum.devices)
		if (!device->has.site)
			add(findings, "", NULL, xasprintf("Quorum device %s has no site", device->name),
			    "It is taken to survive the loss of every site.",
			    "Name its site: clquorum set -p site=NAME DEVICE.");
}

#include "observe/events/metrics.h"

#include "base/buf.h"
#include "base/type_name.h"
#include "databases/core/report.h"
#include "observe/availability/states.h"
#include "observe/events/status.h"

static const double bounds_s[] = { 0.01, 0.05, 0.1, 0.25, 0.5, 1, 1.5, 2, 3, 5, 10, 30, 60, 120, 300, 900 };

/* These exist from the start, because Prometheus does not see the first increase of a new series. */
static const char *const causes[] = { "node_failure", "resource_failure", "move", "restart" };
static const enum reason_kind stale_reasons[] = { REASON_PARKED, REASON_NO_QUORUM, REASON_NO_RING, REASON_OUTSIDE, REASON_HAS_LEFT };
static const char *const methods[] = { "Prenet_start", "Start", "Monitor_start", "Monitor_stop", "Stop", "Postnet_stop" };

struct histogram { unsigned at_most[ARRAY_SIZE(bounds_s)], count; double sum_s; };

struct metrics {
	struct histogram gaps[ARRAY_SIZE(causes)], durations[ARRAY_SIZE(methods)];
	unsigned failures[ARRAY_SIZE(methods)];
	json_t  *last_gap_ms;           /* by group */
	json_t  *interruptions;         /* by group; a planned move is none */
	const struct availability_reply *availability;          /* NULL: not known */
};

/* ---- events ---- */

static void observe(struct histogram *h, const struct event *event)
{
	double seconds = (double)event->ms / 1000;

	for (size_t i = 0; i < ARRAY_SIZE(bounds_s); i++)
		h->at_most[i] += seconds <= bounds_s[i];
	h->count++;
	h->sum_s += seconds;
}

void metrics_event(struct metrics *m, const struct event *event)
{
	for (size_t i = 0; i < ARRAY_SIZE(causes); i++)
		if (streq(event->kind, "recovery") && streq(event->name, causes[i])) {
			observe(&m->gaps[i], event);
			ju_set_int(m->last_gap_ms, event->group, event->ms);
			ju_set_int(m->interruptions, event->group, ju_int(m->interruptions, event->group, 0) + !streq(event->name, "move"));
		}
	for (size_t i = 0; i < ARRAY_SIZE(methods); i++)
		if (streq(event->kind, "method") && streq(event->name, methods[i])) {
			observe(&m->durations[i], event);
			m->failures[i] += !streq(event->to, "OK");
		}
	if (streq(event->kind, "config") && streq(event->to, "removed")) {
		json_object_del(m->last_gap_ms, event->group);
		json_object_del(m->interruptions, event->group);
	}
}

void metrics_availability(struct metrics *m, const json_t *reply)
{
	shape_free(m->availability);
	m->availability = reply ? availability_reply_read(reply) : NULL;
}

/* ---- the text format ---- */

enum family {
	MEMBER, STALE, PROBLEMS, COMMIT, LEASE, TAKEOVER, VOTES, NODE_UP, NODE_VOTES, NODE_CLOCK, DEVICE_UP, LINK_UP, LINK_RTT, LINK_MTU, ADAPTER_UP,
	DISK_UP, SPACE_LOW, GROUP_WANTED, GROUP_PRIMARIES, GROUP_SPARES, GROUP_STATE, GROUP_GAP, RESOURCE_STATE, GAPS, DURATIONS,
	DATABASE_ARCHIVE, DATABASE_BACKUP, DATABASE_FOREIGN, DATABASE_RESTORED, DATABASE_RESTORE_TIME, DATABASE_UNTRIED, PROBLEM, GROUP_INTERRUPTIONS,
	FAILURES, DATABASE_ROLE, DATABASE_TIMELINE, DATABASE_LAG, DATABASE_LAG_TIME, DATABASE_LOSS, DATABASE_PROTECTED, DATABASE_READY,
	DATABASE_PEER, DATABASE_BACKLOG, DATABASE_TIME_LEFT, CERTIFICATE, MANAGER_CERTIFICATE,
	DATABASE_SLOTS, DATABASE_SLOTS_UNSAFE, DATABASE_SLOT_BYTES, DATABASE_SLOT_LIMIT,
	DATABASE_UPGRADE, NODE_IMPAIRED, NODE_PAUSES, NODE_PAUSED, NODE_PATIENCE, RESOURCE_SERVES, JOB_LAST, JOB_NEXT, JOB_OUTCOME, JOB_INTERRUPTIONS,
	SERVICE_RATIO, SERVICE_LOST, SERVICE_UNKNOWN, SERVICE_INTERRUPTIONS,
	HA_QUORATE, HA_VOTES, HA_MEMBER_VOTES, HA_RING_ERRORS, HA_NODES, HA_RESOURCES, HA_SCRAPE, FAMILY_COUNT
};

/* type NULL: gauge. */
static const struct { const char *name, *help, *type; } families[FAMILY_COUNT] = {
	[MEMBER]          = { "parhelion_member", "1 if this node is a member with a current state. Only then it reports the state." },
	[STALE]           = { "parhelion_stale", "1 for the reason why the state of this node is not current." },
	[PROBLEMS]        = { "parhelion_problems", "Number of problems that the manager shows." },
	[PROBLEM]         = { "parhelion_problem", "1 for the level, group and node of each of these problems." },
	[COMMIT]          = { "parhelion_config_commit", "Number of the last change of the configuration." },
	[LEASE]           = { "parhelion_lease_slack_seconds", "Time that was left of the lease of this node at the last sample." },
	[TAKEOVER]        = { "parhelion_takeover_time_seconds", "Configured time from the death of a node until others take over." },
	[VOTES]           = { "parhelion_quorum_votes", "Votes that are present, needed and possible." },
	[NODE_UP]         = { "parhelion_node_up", "1 if the machine or container is a member." },
	[NODE_VOTES]      = { "parhelion_node_votes", "Configured votes of the node." },
	[NODE_CLOCK]      = { "parhelion_node_clock_offset_seconds", "How far the clock of the node is ahead of the clock of this node." },
	[NODE_IMPAIRED]   = { "parhelion_node_impaired", "1 for each impairment that the self-test of the node has found." },
	[NODE_PAUSES]     = { "parhelion_node_pauses_total", "Times that the node was silent, and went on.", "counter" },
	[NODE_PAUSED]     = { "parhelion_node_pause_seconds_total", "The length of these pauses.", "counter" },
	[NODE_PATIENCE]   = { "parhelion_node_patience_seconds", "How long the others would wait for the node after its last beat." },
	[DEVICE_UP]       = { "parhelion_quorum_device_up", "1 if the enabled quorum device works." },
	[LINK_UP]         = { "parhelion_link_up", "1 if the path of the interconnect between two members works." },
	[LINK_RTT]        = { "parhelion_link_round_trip_seconds", "Average round trip on the path." },
	[LINK_MTU]        = { "parhelion_link_mtu_bytes", "The smaller MTU of the two adapters of the path." },
	[ADAPTER_UP]      = { "parhelion_public_adapter_up", "1 if the public adapter works." },
	[DISK_UP]         = { "parhelion_disk_path_up", "1 if the monitored path from the node to the disk works." },
	[SPACE_LOW]       = { "parhelion_filesystem_low", "1 for a needed file system that is full or nearly so." },
	[GROUP_WANTED]    = { "parhelion_group_wanted", "1 if the group is managed and not switched off." },
	[GROUP_PRIMARIES] = { "parhelion_group_primaries", "Number of nodes where the group runs." },
	[GROUP_SPARES]    = { "parhelion_group_spare_nodes", "Number of other nodes in its Nodelist that could take the group." },
	[GROUP_STATE]     = { "parhelion_group_state", "1 for the state of the group on each node where it is not offline." },
	[GROUP_GAP]       = { "parhelion_group_last_gap_seconds", "Length of the last interruption of the group." },
	[GROUP_INTERRUPTIONS] = { "parhelion_group_interruptions_total", "Failovers and restarts of the group, without planned moves.", "counter" },
	[RESOURCE_STATE]  = { "parhelion_resource_state", "1 for the state and status of the resource on each node where it is not offline." },
	[RESOURCE_SERVES] = { "parhelion_resource_serves", "1 for whether the resource serves its clients there: yes, no or unknown." },
	[GAPS]            = { "parhelion_failover_gap_seconds", "Time for which a group was online nowhere, or restarted a resource.", "histogram" },
	[DURATIONS]       = { "parhelion_method_duration_seconds", "Run time of start and stop methods on all nodes.", "histogram" },
	[FAILURES]        = { "parhelion_method_failures_total", "Start and stop methods that failed or timed out, on all nodes.", "counter" },
	[DATABASE_ROLE]   = { "parhelion_database_role", "1 for the role of each instance of a replicated database." },
	[DATABASE_TIMELINE] = { "parhelion_database_timeline", "The timeline that the instance writes or receives." },
	[DATABASE_LAG]    = { "parhelion_database_lag_bytes", "The WAL or binlog that the replica has not applied." },
	[DATABASE_LAG_TIME] = { "parhelion_database_lag_seconds", "The age of the oldest change that the replica has not applied." },
	[DATABASE_PEER]   = { "parhelion_database_peer_streams", "1 if the WAL flows between this instance and the peer of its database." },
	[DATABASE_SLOTS]  = { "parhelion_database_slots", "Number of replication slots that users have on the primary." },
	[DATABASE_SLOTS_UNSAFE] = { "parhelion_database_slots_unsafe", "Number of those slots that are lost, or that a failover might lose." },
	[DATABASE_SLOT_BYTES] = { "parhelion_database_slot_bytes", "The most WAL that one of those slots keeps." },
	[DATABASE_SLOT_LIMIT] = { "parhelion_database_slot_limit_bytes", "A slot that keeps more WAL is lost." },
	[DATABASE_UPGRADE] = { "parhelion_database_upgrade", "1 for the phase of a major upgrade that has not ended." },
	[DATABASE_ARCHIVE] = { "parhelion_database_archive_ok", "1 if the primary is known to archive its WAL or binlog." },
	[DATABASE_BACKLOG] = { "parhelion_database_archive_backlog_bytes", "The WAL that waits for a late or failing archive." },
	[DATABASE_TIME_LEFT] = { "parhelion_database_archive_seconds_left", "Until that WAL fills the disk or reaches Backup_max_backlog." },
	[CERTIFICATE] = { "parhelion_certificate_expiry_timestamp_seconds", "When the certificate of a database server or a pooler expires." },
	[MANAGER_CERTIFICATE] = { "parhelion_manager_certificate_expiry_timestamp_seconds", "When the given certificate of the manager expires." },
	[DATABASE_BACKUP] = { "parhelion_database_backup_timestamp_seconds", "When the last good backup has ended." },
	[DATABASE_FOREIGN] = { "parhelion_database_archive_foreign", "1 if another cluster owns the repository, so that this one takes no backups." },
	[DATABASE_RESTORED] = { "parhelion_database_restored_timestamp_seconds", "When a restore test has last succeeded." },
	[DATABASE_RESTORE_TIME] = { "parhelion_database_restore_seconds", "How long that restore took." },
	[DATABASE_UNTRIED] = { "parhelion_database_backup_untried", "1 if the last full backup has had no restore test." },
	[DATABASE_READY]  = { "parhelion_database_ready", "1 if the instance has passed its checks in the last seconds." },
	[DATABASE_LOSS]   = { "parhelion_database_loss_bytes", "The WAL with acknowledged commits that only the primary has." },
	[DATABASE_PROTECTED] = { "parhelion_database_protected", "1 if a replica could take over from the primary." },
	[JOB_LAST]        = { "parhelion_job_last_run_timestamp_seconds", "When the last run of the job has begun." },
	[JOB_NEXT]        = { "parhelion_job_next_run_timestamp_seconds", "When its next run is due." },
	[JOB_OUTCOME]     = { "parhelion_job_outcome", "1 for how its last run has ended: ok, failed, interrupted; or running." },
	[JOB_INTERRUPTIONS] = { "parhelion_job_interruptions_total", "Runs of the job that were interrupted.", "counter" },
	[SERVICE_RATIO]   = { "parhelion_service_availability_ratio", "The share of the last 30 days, without unknown time, in which it served." },
	[SERVICE_LOST]    = { "parhelion_service_lost_seconds", "The time of the last 30 days in which it did not, by cause." },
	[SERVICE_UNKNOWN] = { "parhelion_service_unknown_seconds", "The time of the last 30 days of which that is not known." },
	[SERVICE_INTERRUPTIONS] = { "parhelion_service_interruptions", "Number of its interruptions in the last 30 days, planned or not." },
	[HA_QUORATE]      = { "ha_cluster_corosync_quorate", "1 if this node is in a cluster with quorum." },
	[HA_VOTES]        = { "ha_cluster_corosync_quorum_votes", "Votes, by the names that corosync has for them." },
	[HA_MEMBER_VOTES] = { "ha_cluster_corosync_member_votes", "Votes of each member." },
	[HA_RING_ERRORS]  = { "ha_cluster_corosync_ring_errors", "Links on which this node does not reach some member." },
	[HA_NODES]        = { "ha_cluster_pacemaker_nodes", "1 if the node has this status, in the terms of Pacemaker." },
	[HA_RESOURCES]    = { "ha_cluster_pacemaker_resources", "1 if the resource has this status, in the terms of Pacemaker." },
	[HA_SCRAPE]       = { "ha_cluster_scrape_success", "1 if the state of the cluster is known." },
};

/* The lines of a family must stand together, so each has a buffer. */
struct page { struct buf lines[FAMILY_COUNT]; const struct status_reply *status; };

/* labels: names and values in turn, then NULL. */
static void add_sample(struct page *p, enum family family, const char *suffix, double value, const char *const *labels)
{
	struct buf *out = &p->lines[family];

	buf_printf(out, "%s%s", families[family].name, suffix);
	for (size_t i = 0; labels[i]; i += 2) {
		buf_printf(out, "%s%s=\"", i ? "," : "{", labels[i]);
		for (const char *c = labels[i + 1]; *c; c++) {
			if (*c == '"' || *c == '\\' || *c == '\n')
				buf_puts(out, "\\");
			buf_add(out, *c == '\n' ? "n" : c, 1);
		}
		buf_puts(out, labels[i + 2] ? "\"" : "\"}");
	}
	buf_printf(out, " %.12g\n", value);
}

#define LABELS(...) ((const char *const[]) { __VA_ARGS__ __VA_OPT__(,) NULL })
#define SAMPLE(page, family, value, ...) add_sample(page, family, "", value, LABELS(__VA_ARGS__))

static void add_histogram(struct page *p, enum family family, const struct histogram *h, const char *label, const char *value)
{
	for (size_t i = 0; i < ARRAY_SIZE(bounds_s); i++) {
		_cleanup_free_ char *bound = xasprintf("%g", bounds_s[i]);

		add_sample(p, family, "_bucket", h->at_most[i], LABELS(label, value, "le", bound));
	}
	add_sample(p, family, "_bucket", h->count, LABELS(label, value, "le", "+Inf"));
	add_sample(p, family, "_sum", h->sum_s, LABELS(label, value));
	add_sample(p, family, "_count", h->count, LABELS(label, value));
}

/* ---- the state ---- */

struct flag { const char *name; bool on; };

static void add_node(struct page *p, const struct node_status *node)
{
	_cleanup_free_ char *id = xasprintf("%d", (int)node->id);
	const char *name = node->name;
	bool member = node->member;
	const struct flag flags[] = {
		{ "online", member }, { "standby", *node->standby }, { "standby_onfail", false }, { "maintenance", false },
		{ "pending", streq(node->state, "JOINING") }, { "unclean", streq(node->state, "LOST") }, { "shutdown", false },
		{ "expected_up", !streq(node->state, "DOWN") }, { "dc", streq(p->status->president, name) },
	};

	SAMPLE(p, NODE_UP, member, "node", name);
	SAMPLE(p, NODE_VOTES, (double)node->votes, "node", name);
	for (size_t i = 0; i < ARRAY_SIZE(flags); i++)
		SAMPLE(p, HA_NODES, flags[i].on, "node", name, "status", flags[i].name, "type", "member");
	if (node->has.pauses) {
		SAMPLE(p, NODE_PAUSES, (double)node->pauses.count, "node", name);
		SAMPLE(p, NODE_PAUSED, (double)node->pauses.total_ms / 1000, "node", name);
	}
	if (node->has.patience)
		SAMPLE(p, NODE_PATIENCE, (double)MAX(node->patience.ms, p->status->takeover_time_ms) / 1000, "node", name);
	if (!member)
		return;
	if (node->has.manager_certificate)
		SAMPLE(p, MANAGER_CERTIFICATE, (double)node->manager_certificate.until, "node", name);
	FOR_ALL(low, node->low_space)
		SAMPLE(p, SPACE_LOW, 1, "full", low->full ? "true" : "false", "lacks", low->lacks, "node", name, "path", low->path);
	FOR_ALL(found, node->impairments)
		SAMPLE(p, NODE_IMPAIRED, 1, "kind", found->kind, "node", name, "subject", found->subject);
	SAMPLE(p, NODE_CLOCK, (double)node->clock_ms / 1000, "node", name);
	SAMPLE(p, HA_MEMBER_VOTES, (double)node->votes, "local", streq(p->status->self, name) ? "true" : "false", "node", name, "node_id", id);
}

static void add_quorum(struct page *p, const struct quorum_status *quorum)
{
	const struct { const char *own, *of_corosync; int64_t n; } votes[] = {
		{ "present", "total_votes", quorum->present }, { "needed", "quorum", quorum->needed },
		{ "possible", "expected_votes", quorum->possible },
	};

	for (size_t i = 0; i < ARRAY_SIZE(votes); i++) {
		SAMPLE(p, VOTES, (double)votes[i].n, "type", votes[i].own);
		SAMPLE(p, HA_VOTES, (double)votes[i].n, "type", votes[i].of_corosync);
	}
	SAMPLE(p, HA_VOTES, (double)quorum->possible, "type", "highest_expected");
	FOR_ALL(device, quorum->devices)
		if (device->enabled)
			SAMPLE(p, DEVICE_UP, streq(device->status, "Online"), "device", device->name);
}

static void add_links(struct page *p)
{
	const struct node_status *self = status_machine(p->status, p->status->self);
	_cleanup_json_ json_t *faulty = json_object();

	FOR_ALL(path, p->status->paths) {
		_cleanup_free_ char *link = xasprintf("%d", (int)path->link);
		const char *a = path->a, *b = path->b;
		bool up = streq(path->status, "Path online");

		if (streq(path->status, "Path waiting") || !path_joins_members(p->status, path))
			continue;
		SAMPLE(p, LINK_UP, up, "a", a, "b", b, "link", link);
		if (path->rtt_us)
			SAMPLE(p, LINK_RTT, (double)path->rtt_us / 1e6, "a", a, "b", b, "link", link);
		if (path->mtu)
			SAMPLE(p, LINK_MTU, (double)path->mtu, "a", a, "b", b, "link", link);
		if (!up && (status_machine(p->status, a) == self || status_machine(p->status, b) == self))
			ju_set_bool(faulty, link, true);
	}
	SAMPLE(p, HA_RING_ERRORS, (double)json_object_size(faulty));
}

/* on is empty: the resource is offline everywhere. */
static void add_pacemaker_resource(struct page *p, const struct group_status *group, const struct resource_status *resource,
				   const struct resource_on_node *on)
{
	const char *role = streq(on->state, "STARTING") ? "starting" : streq(on->state, "STOPPING") ? "stopping" :
			   resource_runs_on(on) ? "started" : "stopped";
	bool managed = group->managed && !group->suspended;
	bool given_up = !on->json && group_is_given_up(group);
	const struct flag flags[] = {
		{ "active", resource_runs_on(on) }, { "orphaned", false }, { "blocked", streq(on->state, "STOP_FAILED") },
		{ "failed", streq(on->status, "FAULTED") || given_up }, { "failure_ignored", false },
	};

	for (size_t i = 0; i < ARRAY_SIZE(flags); i++)
		SAMPLE(p, HA_RESOURCES, flags[i].on, "agent", resource->type, "clone", "", "group", group->name, "managed",
		       managed ? "true" : "false", "node", on->node, "resource", resource->name, "role", role, "status", flags[i].name);
}

static void add_instance(struct page *p, const char *name, const struct resource_on_node *on)
{
	const struct instance_report report = report_read(on->values);
	const enum peer_link peer = report.peer ?: report.follower;
	const struct { enum family family; struct figure figure; } figures[] = {
		{ DATABASE_TIMELINE, report.timeline }, { DATABASE_LAG, report.lag_bytes }, { DATABASE_LAG_TIME, report.lag_seconds },
		{ DATABASE_SLOTS, report.slots }, { DATABASE_SLOTS_UNSAFE, report.slots_unsafe }, { DATABASE_SLOT_BYTES, report.slot_bytes },
		{ DATABASE_SLOT_LIMIT, report.slot_limit_bytes }, { DATABASE_LOSS, report.loss_bytes },
		{ DATABASE_BACKLOG, report.backlog_bytes }, { DATABASE_TIME_LEFT, report.backlog_seconds_left },
		{ DATABASE_BACKUP, { report.backup_at != 0, (uint64_t)report.backup_at } },
		{ DATABASE_RESTORED, { report.restored_at != 0, (uint64_t)report.restored_at } },
		{ DATABASE_RESTORE_TIME, { report.restored_at != 0, (uint64_t)report.restore_seconds } },
		{ DATABASE_UNTRIED, { report.restored_at || *report.untried, *report.untried != '\0' } },
		{ DATABASE_FOREIGN, { report.archive != ARCHIVE_NONE, report.archive == ARCHIVE_FOREIGN } },
		{ DATABASE_PEER, { peer != PEER_NONE, peer == PEER_STREAMING } },
		{ DATABASE_ARCHIVE, { report.archive != ARCHIVE_NONE, report.archive == ARCHIVE_OK } },
		{ DATABASE_READY, { report.ready != SAID_NOTHING, report.ready == SAID_YES } },
		{ DATABASE_PROTECTED, { report.protected != SAID_NOTHING, report.protected == SAID_YES } },
	};

	if (!*report.elected_by)
		return;
	SAMPLE(p, DATABASE_ROLE, 1, "database", name, "node", on->node, "role", instance_role_name(report.role));
	for (size_t i = 0; i < ARRAY_SIZE(figures); i++)
		if (figures[i].figure.is_known)
			SAMPLE(p, figures[i].family, (double)figures[i].figure.n, "database", name, "node", on->node);
	if (report.upgrade)
		SAMPLE(p, DATABASE_UPGRADE, 1, "database", name, "node", on->node, "phase", upgrade_phase_name(report.upgrade));
}

/* A resource of a failover group has one set of values for all nodes. */
static void add_certificate(struct page *p, const struct resource_status *resource, const struct resource_on_node *on)
{
	const char *until = ju_str(on->values ?: resource->values, "certificate_until", NULL);

	if (until)
		SAMPLE(p, CERTIFICATE, strtod(until, NULL), "node", on->node, "resource", resource->name);
}

static void add_job(struct page *p, const struct resource_status *job)
{
	const char *outcome = ju_str(job->values, "outcome", "");

	if (!job->values)
		return;
	SAMPLE(p, JOB_NEXT, strtod(ju_str(job->values, "next", ""), NULL) / 1000, "name", job->name);
	SAMPLE(p, JOB_INTERRUPTIONS, strtod(ju_str(job->values, "interruptions", ""), NULL), "name", job->name);
	if (!*outcome)
		return;
	SAMPLE(p, JOB_LAST, strtod(ju_str(job->values, "began", ""), NULL) / 1000, "name", job->name);
	SAMPLE(p, JOB_OUTCOME, 1, "name", job->name, "outcome", outcome);
}

static void add_resource(struct page *p, const struct group_status *group, const struct resource_status *resource)
{
	bool somewhere = false;

	if (text_after(resource->type, JOB_TYPE))
		add_job(p, resource);
	FOR_ALL(on, resource->nodes) {
		if (streq(on->state, "OFFLINE"))
			continue;
		SAMPLE(p, RESOURCE_STATE, 1, "group", group->name, "node", on->node, "resource", resource->name, "state",
		       on->state, "status", on->status);
		SAMPLE(p, RESOURCE_SERVES, 1, "answer", serving_names[serving_of(on->state, on->status)], "group", group->name, "node", on->node,
		       "resource", resource->name);
		add_pacemaker_resource(p, group, resource, on);
		add_instance(p, resource->name, on);
		add_certificate(p, resource, on);
		somewhere = true;
	}
	if (!somewhere)
		add_pacemaker_resource(p, group, resource, &no_resource_on_node);
}

static void add_group(struct page *p, const struct metrics *m, const struct group_status *group, const json_t *explain)
{
	const char *name = group->name;
	_cleanup_shape_ const struct explain_reply *told = explain_reply_read(ju_obj(explain, name));
	unsigned spares = 0;

	SAMPLE(p, GROUP_WANTED, group_is_wanted(group), "group", name);
	SAMPLE(p, GROUP_PRIMARIES, group_primaries(p->status, group), "group", name);
	SAMPLE(p, GROUP_INTERRUPTIONS, (double)ju_int(m->interruptions, name, 0), "group", name);
	FOR_ALL(v, told->nodes)
		spares += streq(v->state, "OFFLINE") && !v->has.no_takeover;
	if (group->nodes.n > 1)
		SAMPLE(p, GROUP_SPARES, spares, "group", name);
	if (json_object_get(m->last_gap_ms, name))
		SAMPLE(p, GROUP_GAP, (double)ju_int(m->last_gap_ms, name, 0) / 1000, "group", name);
	FOR_ALL(v, group->nodes)
		if (!streq(v->state, "OFFLINE") && !streq(v->state, "UNMANAGED"))
			SAMPLE(p, GROUP_STATE, 1, "group", name, "node", v->node, "state", v->state);
	FOR_ALL(v, group->resources)
		add_resource(p, group, v);
}

static void add_availability(struct page *p, const struct service_availability *service)
{
	int64_t known_ms = service->served_ms;

	for (enum availability_state cause = CAUSE_FIRST; cause < STATE_COUNT; cause++) {
		int64_t ms = cause_ms(service->lost_ms, cause);

		SAMPLE(p, SERVICE_LOST, (double)ms / 1000, "cause", availability_states[cause].name, "service", service->name);
		known_ms += ms;
	}
	if (known_ms)
		SAMPLE(p, SERVICE_RATIO, (double)service->served_ms / (double)known_ms, "service", service->name);
	SAMPLE(p, SERVICE_UNKNOWN, (double)service->unknown_ms / 1000, "service", service->name);
	SAMPLE(p, SERVICE_INTERRUPTIONS, (double)service->interruptions, "service", service->name);
}

/* Prometheus refuses two samples with the same labels. */
static void add_problems(struct page *p, const struct mirror_state *state)
{
	_cleanup_json_ json_t *seen = json_object();

	FOR_ALL(v, state->problems) {
		_cleanup_free_ char *labels = xasprintf("%s %s %s", v->group, v->level, v->node);

		if (!json_object_get(seen, labels))
			SAMPLE(p, PROBLEM, 1, "group", v->group, "level", v->level, "node", v->node);
		ju_set_bool(seen, labels, true);
	}
}

static void add_state(struct page *p, const struct metrics *m, const struct mirror_state *state)
{
	static const char *const levels[] = { "down", "risk", "motion" };

	for (size_t i = 0; i < ARRAY_SIZE(levels); i++) {
		unsigned n = 0;

		FOR_ALL(v, state->problems)
			n += streq(v->level, levels[i]);
		SAMPLE(p, PROBLEMS, n, "level", levels[i]);
	}
	add_problems(p, state);
	SAMPLE(p, COMMIT, (double)state->last_commit);
	SAMPLE(p, LEASE, (double)p->status->lease_left_ms / 1000);
	SAMPLE(p, TAKEOVER, (double)p->status->takeover_time_ms / 1000);
	add_quorum(p, &p->status->quorum);
	add_links(p);
	FOR_ALL(v, p->status->nodes)
		add_node(p, v);
	FOR_ALL(v, p->status->containers)
		SAMPLE(p, NODE_UP, v->member, "node", v->name);
	FOR_ALL(v, p->status->ipmp)
		SAMPLE(p, ADAPTER_UP, streq(v->adapter_status, "Online"), "adapter", v->adapter, "node", v->node);
	FOR_ALL(v, p->status->disks)
		FOR_ALL(path, v->paths)
			if (streq(path->status, "Ok") || streq(path->status, "Fail"))
				SAMPLE(p, DISK_UP, streq(path->status, "Ok"), "disk", v->name, "node", path->node);
	FOR_ALL(v, p->status->groups)
		add_group(p, m, v, state->explain);
	FOR_ALL(v, p->status->device_groups)
		add_group(p, m, v, state->explain);
	FOR_ALL(v, (m->availability ?: &no_availability_reply)->services)
		add_availability(p, v);
}

char *metrics_text(const struct metrics *m, const struct mirror_state *state)
{
	struct page p = { .status = &state->status };
	bool live = state->live;
	struct buf out = { 0 };

	SAMPLE(&p, MEMBER, live);
	SAMPLE(&p, HA_QUORATE, live);
	SAMPLE(&p, HA_SCRAPE, live, "collector", "corosync");
	SAMPLE(&p, HA_SCRAPE, live, "collector", "pacemaker");
	for (size_t i = 0; i < ARRAY_SIZE(stale_reasons); i++)
		SAMPLE(&p, STALE, reason_kind(state->stale.code) == stale_reasons[i], "reason", reason_rows[stale_reasons[i]].code);
	if (live)
		add_state(&p, m, state);
	for (size_t i = 0; i < ARRAY_SIZE(causes); i++)
		add_histogram(&p, GAPS, &m->gaps[i], "cause", causes[i]);
	for (size_t i = 0; i < ARRAY_SIZE(methods); i++) {
		add_histogram(&p, DURATIONS, &m->durations[i], "method", methods[i]);
		SAMPLE(&p, FAILURES, m->failures[i], "method", methods[i]);
	}
	for (enum family f = 0; f < FAMILY_COUNT; f++) {
		if (p.lines[f].len)
			buf_printf(&out, "# HELP %s %s\n# TYPE %s %s\n%s", families[f].name, families[f].help, families[f].name,
				   families[f].type ? families[f].type : "gauge", p.lines[f].s);
		buf_done(&p.lines[f]);
	}
	return buf_take(&out);
}

struct metrics *metrics_new(void)
{
	struct metrics *m = xcalloc(1, sizeof *m);

	m->last_gap_ms = json_object();
	m->interruptions = json_object();
	return m;
}

struct metrics *metrics_free(struct metrics *m)
{
	if (!m)
		return NULL;
	json_decref(m->last_gap_ms);
	json_decref(m->interruptions);
	shape_free(m->availability);
	free(m);
	return NULL;
}

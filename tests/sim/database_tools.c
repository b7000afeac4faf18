/* The tools that an operation runs on a node.  Those of a restore do what src/databases/backups/restore.c
 * does. */
#include "database.h"

#define SPARE_MAJORS 20

static struct restore {
	char id[32]; /* "": this node has none */
	int64_t major;
	bool is_installed;
	struct db_copy other; /* the recovered data, or after the installation the former ones */
	uint64_t yielded_term, yielded_progress;
} restores[NODES_MAX + 1];

void db_tools_begin(void)
{
	memset(restores, 0, sizeof restores);
}

static int64_t open_term(uint32_t id)
{
	return (int64_t)MAX(db_role(id)->rg->all.term, record_of(db_role(id)).term);
}

static void recover(struct restore *restore, const json_t *request)
{
	struct db_log *log = &restore->other.log;

	text_printf(restore->id, sizeof restore->id, "%s", ju_str(request, "id", ""));
	db.restored_major = (uint64_t)(restore->major = ju_int(request, "used", 0) + SPARE_MAJORS);
	restore->is_installed = false;
	restore->other = db.backup;
	log->entry[log->len++] = (struct db_entry){ ++db.entries, (uint32_t)restore->major };
}

static void exchange(struct db_node *n, struct restore *restore, bool installs)
{
	const struct db_copy data = n->data;

	if (restore->is_installed == installs)
		return;
	n->data = restore->other;
	restore->other = data;
	restore->is_installed = installs;
}

/* yield, install and undo.  False: it is refused. */
static bool change_data(uint32_t id, const char *action, const json_t *request, bool is_ours)
{
	uint64_t term = record_of(db_role(id)).term;
	struct restore *restore = &restores[id];
	struct db_node *n = &db.node[id];

	if (db_keeper_has_lock(id) || (int64_t)term != ju_int(request, "term", 0))
		return false;
	if (n->memory.state == DATA_COMPLETE && !(is_ours && restore->is_installed)) {
		restore->yielded_term = term;
		restore->yielded_progress = n->memory.progress;
	}
	n->memory.state = n->memory.state == DATA_BROKEN ? DATA_BROKEN : DATA_BEHIND;
	n->memory.progress = n->memory.was_complete = false;
	n->memory.major_offset = MAX(n->memory.major_offset, ju_int(request, "major", 0) - open_term(id));
	if (is_ours)
		exchange(n, restore, streq(action, "install"));
	if (streq(action, "install")) {
		n->memory.state = DATA_COMPLETE;
		n->memory.unchecked = false;
	} else if (streq(action, "undo") && restore->yielded_term == term && n->memory.state == DATA_BEHIND) {
		n->memory.state = DATA_COMPLETE;
		n->memory.progress = restore->yielded_progress;
		n->memory.unchecked |= is_ours;
	}
	return true;
}

static json_t *run_backup_tool(uint32_t id, const char *action, const json_t *request)
{
	static const char *const with_lock[] = { "yield", "install", "undo" };
	struct restore *restore = &restores[id];
	bool is_ours = streq(restore->id, ju_str(request, "id", "-"));
	int64_t used = MAX((int64_t)record_of(db_role(id)).position.major,
			   db.node[id].memory.major_offset + open_term(id));

	if (IS_ONE_OF(action, with_lock) && !change_data(id, action, request, is_ours))
		return NULL;
	if (streq(action, "restore"))
		recover(restore, request);
	if (streq(action, "finish") || streq(action, "discard"))
		*restore->id = '\0';
	return ju_pack("{ss,sI,sb,sI}", "state", "done", "used", (json_int_t)used, "is_prepared",
		       is_ours && !restore->is_installed, "major",
		       (json_int_t)(is_ours ? restore->major : 0));
}

static bool clean_upgrade(uint32_t id)
{
	const struct rgm *rgm = engine_rgm(w.node[id].engine);
	struct db_node *n = &db.node[id];
	struct major_upgrade u;

	(void)upgrade_parse(rs_prop(rs_find(rgm, INSTANCE), "Upgrade"), &u, NULL);
	if (upgrade_check_copy(&u, n->data.version, n->data.disabled, NULL) < 0)
		return false;
	if (!upgrade_may_go_back(&u) || rgm_node_id(rgm, u.kept) != id)
		n->spare = (struct db_copy){ 0 };
	return true;
}

json_t *db_run_tool(uint32_t id, const char *tool, const char *input)
{
	_cleanup_json_ json_t *request = json_loads(input, 0, NULL);
	const char *action = ju_str(request, "do", "");

	if (streq(tool, "peer"))
		return db_report_on_peer(id);
	if (streq(tool, "backup"))
		return run_backup_tool(id, action, request);
	if (streq(tool, "recopy") ? !db_ask_for_copy(id) : streq(action, "clean") && !clean_upgrade(id))
		return NULL;
	return json_object();
}

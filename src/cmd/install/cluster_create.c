/* cluster create and cluster corosync-conf: write the files that make this machine a node, before any daemon runs. */
#include <errno.h>
#include <stdio.h>
#include <sys/random.h>

#include "base/file.h"
#include "base/json.h"
#include "base/paths.h"
#include "core/ccr/ccr.h"
#include "cmd/cluster/cluster.h"
#include "cmd/install/commands.h"
#include "cmd/install/creation.h"
#include "cmd/install/difference.h"
#include "cmd/install/machine.h"
#include "cmd/nodes/quorum_type.h"
#include "cmd/common/client.h"
#include "cmd/common/print.h"
#include "cmd/common/release.h"
#include "cmd/groups/rtr_file.h"
#include "core/cmm/cmm.h"
#include "core/cmm/config.h"
#include "core/cmm/corosync_conf.h"

#define INFRASTRUCTURE  PATH_CCR "/infrastructure"
#define INITIAL_TABLE   "/etc/cluster/ccr/initial"      /* a copy of the first table, to recognise a repeated cluster create */
#define NODEID_FILE     "/etc/cluster/nodeid"
#define COROSYNC_CONF   "/etc/corosync/corosync.conf"
#define NSSWITCH        "/etc/nsswitch.conf"
#define NSS_SOURCE      "cluster "
#define CHRONY_DIR      "/etc/chrony/conf.d"
#define CHRONY_CONF     CHRONY_DIR "/cluster.conf"
#define DESCRIPTION     "/etc/cluster/description.json"
#define TARGET          "parhelion.target"
#define STOCK_SERVICE   "corosync.service"

/* ---- steps ---- */

/* Refuses a file with other content.  Returns 1 if the file does not exist. */
static int check_same(const char *path, const void *data, size_t len, struct err *err)
{
	_cleanup_free_ char *old = NULL;
	size_t old_len;
	int r = file_read(path, 4096, &old, &old_len, err);

	if (r < 0)
		return r == -ENOENT ? 1 : r;
	if (old_len != len || memcmp(old, data, len) != 0)
		return err_set(err, -EEXIST, "%s exists with other content: remove it if this machine belongs to no other cluster",
			       path);
	return 0;
}

/* Writes the file.  Refuses to replace a file with other content.  Returns 1 if the file did not exist before. */
static int put_same(const char *path, const void *data, size_t len, mode_t mode, struct err *err)
{
	int r = check_same(path, data, len, err);

	if (r <= 0)
		return r;
	r = file_write(path, data, len, mode, false, err);
	return r < 0 ? r : 1;
}

static bool no_key(const struct creation *c) { return !c->share.has_key; }

static int make_key(struct creation *c, struct err *err)
{
	if (getrandom(c->share.key, AUTHKEY_BYTES, 0) != AUTHKEY_BYTES)
		return err_set(err, -EIO, "cannot get random numbers for a key");
	c->share.has_key = c->made_key = true;
	return 0;
}

static int put_key(struct creation *c, struct err *err)
{
	int r = put_same(path_state(AUTHKEY_FILE), c->share.key, AUTHKEY_BYTES, 0400, err);

	c->put_key = r > 0;
	return r;
}

static void take_key(struct creation *c)
{
	if (c->put_key)
		(void)unlink(path_state(AUTHKEY_FILE));
}

static int put_id(struct creation *c, struct err *err)
{
	_cleanup_free_ char *text = xasprintf("%u\n", c->share.id);
	int r = put_same(path_state(NODEID_FILE), text, strlen(text), 0644, err);

	c->put_id = r > 0;
	return r;
}

static void take_id(struct creation *c)
{
	if (c->put_id)
		(void)unlink(path_state(NODEID_FILE));
}

/* The given description plus the new key, for the other nodes. */
static int put_description(struct creation *c, struct err *err)
{
	_cleanup_free_ char *hex = key_to_hex(c->share.key), *text = NULL;
	json_t *o = json_copy(c->share.description);

	ju_set_str(o, "authkey", hex);
	text = json_dumps(o, JSON_INDENT(2));
	json_decref(o);
	return file_write(path_state(DESCRIPTION), text, strlen(text), 0600, true, err);
}

static bool key_made_here(const struct creation *c) { return c->made_key || !c->share.has_key; }
static void take_description(struct creation *c)   { (void)c; (void)unlink(path_state(DESCRIPTION)); }

static int systemctl(const char *verb, const char *unit, struct err *err)
{
	const char *const argv[] = { "systemctl", "--quiet", verb, "--", unit, NULL };
	int r = machine_run(argv, NULL);

	return r == 0 ? 0 : err_set(err, -EIO, "systemctl %s %s failed; see systemctl status %s", verb, unit, unit);
}

static bool stock_is_enabled(const struct creation *c)
{
	return c->systemd && systemctl("is-enabled", STOCK_SERVICE, NULL) == 0;
}

static int  stop_stock(struct creation *c, struct err *err)    { (void)c; return systemctl("disable", STOCK_SERVICE, err); }
static void start_stock(struct creation *c)                    { (void)c; (void)systemctl("enable", STOCK_SERVICE, NULL); }
static bool has_systemd(const struct creation *c)              { return c->systemd; }
static int  enable_target(struct creation *c, struct err *err) { (void)c; return systemctl("enable", TARGET, err); }
static void disable_target(struct creation *c)                 { (void)c; (void)systemctl("disable", TARGET, NULL); }

static int make_directory(struct err *err)
{
	int r = path_mkdirs(path_state("/etc/cluster/ccr"), 0755);

	if (r == 0)
		r = path_mkdirs(path_state(PATH_CCR), 0700);
	return r < 0 ? err_set(err, r, "cannot make %s: %s", path_state(PATH_CCR), strerror(-r)) : 0;
}

static int put_table(struct creation *c, struct err *err)
{
	_cleanup_free_ char *text = ccr_format(c->share.generation, c->share.table);
	int r = make_directory(err);

	if (r == 0)
		r = file_write(path_state(INITIAL_TABLE), text, strlen(text), 0600, true, err);
	if (r == 0)
		r = file_write(path_state(INFRASTRUCTURE), text, strlen(text), 0600, false, err);
	if (r < 0)
		(void)unlink(path_state(INITIAL_TABLE));
	return r;
}

static void take_table(struct creation *c)
{
	(void)unlink(path_state(INFRASTRUCTURE));
	(void)unlink(path_state(INITIAL_TABLE));
}

/* The types of address resources are registered from the start.  Only the first node has these tables; the others get them when the cluster forms, as
 * nodes may have different versions of the software. */
static const char *const first_types[] = { "SUNW.LogicalHostname", "SUNW.SharedAddress" };

static bool is_first(const struct creation *c) { return c->first; }

static int put_types(struct creation *c, struct err *err)
{
	int r = make_directory(err);

	for (size_t i = 0; r == 0 && i < ARRAY_SIZE(first_types); i++) {
		_cleanup_free_ char *table = NULL, *path = NULL, *text = NULL;
		json_t *data = NULL;

		r = rtr_table(first_types[i], &table, &data, err);
		if (r == -ENOENT)
			return 0;               /* the type is registered at its first use */
		if (r < 0)
			return r;
		path = xasprintf("%s/%s", path_state(PATH_CCR), table);
		text = ccr_format(c->share.generation, data);
		json_decref(data);
		r = file_write(path, text, strlen(text), 0600, true, err);
	}
	return r;
}

static void take_types(struct creation *c)
{
	(void)c;
	for (size_t i = 0; i < ARRAY_SIZE(first_types); i++) {
		_cleanup_free_ char *table = NULL, *path = NULL;
		json_t *data = NULL;

		if (rtr_table(first_types[i], &table, &data, NULL) < 0)
			continue;
		path = xasprintf("%s/%s", path_state(PATH_CCR), table);
		(void)unlink(path);
		json_decref(data);
	}
}

/* For software that asks for the release of the cluster. */
static int put_release(struct creation *c, struct err *err)
{
	(void)c;
	return file_write(path_state(RELEASE_FILE), SC_RELEASE_TEXT "\n", strlen(SC_RELEASE_TEXT "\n"), 0644, true, err);
}

static void take_release(struct creation *c) { (void)c; (void)unlink(path_state(RELEASE_FILE)); }

/* Programs find the private host names of the nodes by libnss_cluster.  Returns the place after "hosts:", and whether the source is there. */
static char *hosts_sources(char *text, bool *ret_there)
{
	char *line = strncmp(text, "hosts:", 6) == 0 ? text : strstr(text, "\nhosts:"), *sources;
	size_t len;

	if (!line)
		return NULL;
	sources = strchr(line, ':') + 1;
	sources += strspn(sources, " \t");
	len = strlen(NSS_SOURCE);
	*ret_there = strncmp(sources, NSS_SOURCE, len) == 0;
	return sources;
}

static bool lacks_source(const struct creation *c)
{
	_cleanup_free_ char *text = NULL;
	bool there = true;
	size_t len;

	(void)c;
	return file_read(path_state(NSSWITCH), 1u << 16, &text, &len, NULL) == 0 && hosts_sources(text, &there) && !there;
}

static int change_sources(bool add, struct err *err)
{
	_cleanup_free_ char *text = NULL, *changed = NULL;
	bool there = add;
	char *sources;
	size_t len;
	int r = file_read(path_state(NSSWITCH), 1u << 16, &text, &len, err);

	sources = r == 0 ? hosts_sources(text, &there) : NULL;
	if (!sources || there == add)
		return r;
	changed = xasprintf("%.*s%s%s", (int)(sources - text), text, add ? NSS_SOURCE : "", add ? sources : sources + strlen(NSS_SOURCE));
	return file_write(path_state(NSSWITCH), changed, strlen(changed), 0644, true, err);
}

static int  put_source(struct creation *c, struct err *err) { (void)c; return change_sources(true, err); }
static void take_source(struct creation *c)                 { (void)c; (void)change_sources(false, NULL); }

/* ---- cluster time ---- */

static bool has_chrony(const struct creation *c)
{
	(void)c;
	return access(path_state(CHRONY_DIR), W_OK) == 0;
}

/* The nodes are peers of each other over the interconnect, and the first one is preferred.  If no other source answers, they agree on one of them.
 * Sources in other files of chrony stay. */
static int put_time(struct creation *c, struct err *err)
{
	const json_t *table = c->share.table;
	struct buf b = { 0 };
	int r;

	buf_puts(&b, "# Made by cluster create: the nodes of the cluster keep the same time.\n");
	for (unsigned id = infra_next_node(table, 0); id; id = infra_next_node(table, id))
		if (id != c->share.id)
			buf_printf(&b, "peer %s%s\n", infra_node(table, id, NODE_PRIVATE_NAME), id == infra_next_node(table, 0) ? " prefer" : "");
	buf_printf(&b, "allow %s/16\nlocal stratum 10 orphan\n", infra_cluster(table, CLUSTER_PRIVATE_NET));
	r = file_write(path_state(CHRONY_CONF), b.s, b.len, 0644, true, err);
	buf_done(&b);
	return r;
}

static void take_time(struct creation *c) { (void)c; (void)unlink(path_state(CHRONY_CONF)); }

/* The steps in their order.  When one fails, the earlier ones are undone in reverse order.  The table comes last, because it turns this machine into
 * a node. */
static const struct step {
	const char *what;
	bool (*needed)(const struct creation *c);       /* NULL: always */
	int  (*run)(struct creation *c, struct err *err);
	void (*undo)(struct creation *c);               /* NULL: there is nothing to undo */
} steps[] = {
	{ "create the key of the interconnect",                 no_key,           make_key,        NULL },
	{ "write the key to " AUTHKEY_FILE,                   NULL,             put_key,         take_key },
	{ "write the id of this node to " NODEID_FILE,        NULL,             put_id,          take_id },
	{ "write a description with the key to " DESCRIPTION, key_made_here,    put_description, take_description },
	{ "disable the service of corosync, " STOCK_SERVICE,  stock_is_enabled, stop_stock,      start_stock },
	{ "start the cluster at boot, " TARGET,               has_systemd,      enable_target,   disable_target },
	{ "write the release to " RELEASE_FILE,               NULL,             put_release,     take_release },
	{ "add the source cluster to the hosts in " NSSWITCH,   lacks_source,     put_source,      take_source },
	{ "write the nodes as time sources to " CHRONY_CONF,  has_chrony,       put_time,        take_time },
	{ "register the types of address resources",          is_first,         put_types,       take_types },
	{ "write the infrastructure table",                   NULL,             put_table,       take_table },
};

static bool is_needed(const struct step *step, const struct creation *c) { return !step->needed || step->needed(c); }

void creation_undo(struct creation *c)
{
	for (size_t i = ARRAY_SIZE(steps); i-- > 0;)
		if (c->done & 1u << i && steps[i].undo)
			steps[i].undo(c);
	c->done = 0;
}

int creation_run(struct creation *c, struct err *err)
{
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		int r;

		if (!is_needed(&steps[i], c))
			continue;
		r = steps[i].run(c, err);
		if (r < 0) {
			creation_undo(c);
			return r;
		}
		c->done |= 1u << i;
	}
	return 0;
}

static void print_steps(const struct creation *c)
{
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++)
		if (is_needed(&steps[i], c))
			(void)printf("would %s\n", steps[i].what);
	if (c->real)
		(void)printf("would make the certificate of the manager\n");
}

/* ---- the command ---- */

static unsigned first_node(const json_t *table)
{
	struct cmm_votes votes;

	cmm_votes_read(table, 1, &votes);
	return nodeset_next(votes.configured, 0);
}

static int read_table(const char *path, json_t **ret, struct err *err)
{
	_cleanup_free_ char *text = NULL;
	uint64_t gen;
	size_t len;
	int r = file_read(path, CCR_TABLE_BYTES_MAX, &text, &len, err);

	*ret = NULL;
	if (r < 0)
		return r == -ENOENT || r == -ENOTDIR ? 0 : r;
	r = ccr_parse(text, len, &gen, ret, err);
	if (r == 0 && !*ret)
		r = err_set(err, -EBADMSG, "the table was removed");
	return r < 0 ? err_prefix(err, r, "this machine already is a node of a cluster, but %s is damaged", path) : 0;
}

int creation_read_tables(json_t **ret_table, json_t **ret_initial, struct err *err)
{
	int r = read_table(path_state(INFRASTRUCTURE), ret_table, err);

	*ret_initial = NULL;
	return r < 0 || !*ret_table ? r : read_table(path_state(INITIAL_TABLE), ret_initial, err);
}

/* Finds the key or the id of another cluster or node. */
static int check_key_and_id(const struct share *s, struct err *err)
{
	_cleanup_free_ char *id = xasprintf("%u\n", s->id);
	int r = s->has_key ? check_same(path_state(AUTHKEY_FILE), s->key, AUTHKEY_BYTES, err) : 0;

	if (r >= 0)
		r = check_same(path_state(NODEID_FILE), id, strlen(id), err);
	return MIN(r, 0);
}

int creation_check(struct creation *c, struct strlist *notes, struct err *err)
{
	int r = 0;

	if (access(path_state(INFRASTRUCTURE), F_OK) == 0)
		return err_set(err, -EEXIST, "this machine already is a node of a cluster: %s exists", path_state(INFRASTRUCTURE));
	/* A node that joins later may have the lowest id, too. */
	c->first = c->share.generation == 1 && c->share.id == first_node(c->share.table);
	if (!c->share.has_key && !c->first)
		return err_set(err, -EINVAL, "the key of the interconnect is missing. Create the cluster on its first node, "
			       "and use the description that this writes");
	c->real = !getenv("PARHELION_ROOT");
	c->systemd = c->real && machine_has_systemd();
	if (c->real)
		r = machine_check(&c->share, notes, err);
	return r < 0 ? r : check_key_and_id(&c->share, err);
}

void creation_finish(const struct creation *c, struct strlist *notes)
{
	if (c->real && machine_run((const char *const[]) { PREFIX_SC "/webd", "--certificate", NULL }, NULL) != 0)
		strlist_add(notes, "The manager has no certificate yet. It tries again when it starts; then see: cluster manager");
}

/* The description may fit the cluster as it is, or as it was when this machine became a node. */
static int check_repetition(const struct share *s, const json_t *table, const json_t *initial, struct err *err)
{
	_cleanup_(strlist_done) struct strlist now = { 0 }, then = { 0 };
	bool with_id = json_object_get(s->description, "cluster_id") || json_object_get(s->description, "join");
	_cleanup_free_ char *list = NULL;
	int r;

	difference_of_tables(s->table, table, with_id, &now);
	difference_of_tables(s->table, initial ? initial : table, with_id, &then);
	if (!now.n || !then.n) {
		r = check_key_and_id(s, err);
		return r < 0 ? err_prefix(err, r, "this machine already is a node of a cluster, with another key or as another node") : 0;
	}
	list = strlist_join(&now, "; ");
	return err_set(err, -EEXIST, "this machine already is a node of a cluster, which differs: %s. If the node was removed there "
		       "(clnode remove), " CREATION_CLEAN_UP ", and try again", list);
}

static void say_what_next(const struct creation *c)
{
	struct cmm_votes votes;

	cmm_votes_read(c->share.table, 1, &votes);
	if (c->first && __builtin_popcountll(votes.configured) == 2 && !cmm_has_race(&votes))
		(void)fputs(CREATION_PAIR_ADVICE, stdout);
	if (c->made_key)
		(void)printf("A key was created. On each of the other nodes, with Parhelion installed:\n"
			     "    scp root@%s:%s /root/\n"
			     "    cluster create -i /root/description.json\n"
			     "The file holds the key of the interconnect: remove it from all machines afterwards.\n", c->share.name, DESCRIPTION);
	if (c->systemd)
		(void)printf("The cluster software starts at the next boot, or now with: systemctl start " TARGET "\n");
	else if (c->real)
		(void)printf("This machine does not use systemd: run " PREFIX_SC "/node-boot at each boot.\n");
}

static int create_node(struct creation *c, const struct cmdline *line, struct err *err)
{
	_cleanup_(strlist_done) struct strlist notes = { 0 };
	bool plan = cmdline_has(line, OPT_PLAN);
	int r = creation_check(c, &notes, err);

	if (r == 0 && !plan) {
		client_finish_steps();
		r = creation_run(c, err);
	}
	if (r < 0)
		return r;
	if (!plan)
		creation_finish(c, &notes);
	for (size_t i = 0; i < notes.n; i++)
		command_note(line, "%s", notes.v[i]);
	if (!cmdline_has(line, OPT_JSON))
		(plan ? print_steps : say_what_next)(c);
	return 0;
}

int cluster_create(const struct cmdline *line)
{
	_cleanup_json_ json_t *table = NULL, *initial = NULL, *result = NULL;
	struct creation c = { 0 };
	struct err err = { 0 };
	int r = share_read(cmdline_get(line, 'i'), cmdline_get(line, 'n'), &c.share, &err);

	if (r == 0)
		r = creation_read_tables(&table, &initial, &err);
	if (r == 0)
		r = table ? check_repetition(&c.share, table, initial, &err) : create_node(&c, line, &err);
	if (r == 0 && cmdline_has(line, OPT_JSON)) {
		result = ju_pack("{sb, ss, ss}", "changed", !table, "cluster", infra_cluster(table ? table : c.share.table, CLUSTER_NAME),
				 "node", c.share.name);
		print_json(result);
	} else if (r == 0 && table) {
		(void)printf("This machine already is node %s of cluster %s. Nothing was changed.\n", c.share.name,
			     infra_cluster(table, CLUSTER_NAME));
	}
	share_done(&c.share);
	return r < 0 ? command_failed(line, EXIT_REFUSED, "create the cluster", err.text) : EXIT_OK;
}

/* ---- corosync.conf ---- */

static int make_conf(char **ret, struct err *err)
{
	const char *path = path_state(INFRASTRUCTURE);
	_cleanup_free_ char *text = NULL;
	json_t *table = NULL;
	struct err why = { 0 };
	uint64_t gen;
	size_t len;
	int r = file_read(path, CCR_TABLE_BYTES_MAX, &text, &len, err);

	if (r == -ENOENT)
		return err_set(err, r, "this machine is not a node of a cluster: %s is missing; cluster create creates it", path);
	if (r < 0)
		return r;
	r = ccr_parse(text, len, &gen, &table, &why);
	if (r < 0)
		return err_set(err, r, "%s: %s; corosync.conf stays as it is, and the node gets the table from the other nodes when it joins", path,
			       why.text);
	if (table)
		r = corosync_conf(table, path_state(AUTHKEY_FILE), ret, err);
	else
		r = err_set(err, -EINVAL, "%s says that the table was removed", path);
	json_decref(table);
	return r;
}

int cluster_corosync_conf(const struct cmdline *line)
{
	_cleanup_free_ char *conf = NULL;
	struct err err = { 0 };
	int r = make_conf(&conf, &err);

	if (r == 0 && cmdline_has(line, 'w'))
		r = file_write(path_state(COROSYNC_CONF), conf, strlen(conf), 0644, true, &err);
	else if (r == 0)
		(void)fputs(conf, stdout);
	return r < 0 ? command_failed(line, EXIT_REFUSED, "make corosync.conf", err.text) : EXIT_OK;
}

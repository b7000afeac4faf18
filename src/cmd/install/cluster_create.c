/* cluster create and cluster corosync-conf: write the files that make this machine a node, before any daemon runs. */
#include <errno.h>
#include <stdio.h>
#include <sys/random.h>

#include "base/file.h"
#include "base/json.h"
#include "base/paths.h"
#include "ccr/ccr.h"
#include "cmd/cluster/cluster.h"
#include "cmd/install/machine.h"
#include "cmd/cluster/quorum_type.h"
#include "cmd/common/release.h"
#include "cmd/groups/rtr_file.h"
#include "cmm/cmm.h"
#include "cmm/config.h"
#include "cmm/corosync_conf.h"

#define INFRASTRUCTURE  PATH_CCR "/infrastructure"
#define NODEID_FILE     "/etc/cluster/nodeid"
#define COROSYNC_CONF   "/etc/corosync/corosync.conf"
#define NSSWITCH        "/etc/nsswitch.conf"
#define NSS_SOURCE      "cluster "
#define CHRONY_DIR      "/etc/chrony/conf.d"
#define CHRONY_CONF     CHRONY_DIR "/cluster.conf"
#define DESCRIPTION     "/etc/cluster/description.json"
#define TARGET          "parhelion.target"
#define STOCK_SERVICE   "corosync.service"

struct creation {
	struct share share;
	const char  *file;              /* the given description */
	bool first;                     /* this is the first node of the table */
	bool real;                      /* false: root is a directory for tests, not this machine */
	bool systemd;
	bool made_key, put_key, put_id; /* created by this run, so undo may remove it */
};

/* ---- steps ---- */

/* Writes the file.  Refuses to replace a file with other content.  Returns 1 if the file did not exist before. */
static int put_same(const char *path, const void *data, size_t len, mode_t mode, struct err *err)
{
	_cleanup_free_ char *old = NULL;
	size_t old_len;
	int r = file_read(path, 4096, &old, &old_len, err);

	if (r == -ENOENT) {
		r = file_write(path, data, len, mode, false, err);
		return r < 0 ? r : 1;
	}
	if (r < 0)
		return r;
	if (old_len != len || memcmp(old, data, len) != 0)
		return err_set(err, -EEXIST, "%s exists with other content: remove it if this machine belongs to no other cluster",
			       path);
	return 0;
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
	_cleanup_free_ char *given = NULL, *hex = key_to_hex(c->share.key), *text = NULL;
	json_t *o;
	size_t len;
	int r = file_read(c->file, 1u << 20, &given, &len, err);

	if (r < 0)
		return r;
	o = json_loadb(given, len, 0, NULL);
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

	return r < 0 ? r : file_write(path_state(INFRASTRUCTURE), text, strlen(text), 0600, false, err);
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
	{ "write the infrastructure table",                   NULL,             put_table,       NULL },
};

static bool is_needed(const struct step *step, const struct creation *c) { return !step->needed || step->needed(c); }

static int run_steps(struct creation *c, struct err *err)
{
	bool done[ARRAY_SIZE(steps)] = { 0 };
	int r = 0;

	for (size_t i = 0; r >= 0 && i < ARRAY_SIZE(steps); i++) {
		if (!is_needed(&steps[i], c))
			continue;
		r = steps[i].run(c, err);
		done[i] = r >= 0;
	}
	for (size_t i = ARRAY_SIZE(steps); r < 0 && i-- > 0;)
		if (done[i] && steps[i].undo)
			steps[i].undo(c);
	return MIN(r, 0);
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

static int prepare_node(struct creation *c, const struct cmdline *line, struct err *err)
{
	struct strlist notes = { 0 };
	int r = share_read(c->file, cmdline_get(line, 'n'), &c->share, err);

	if (r < 0)
		return r;
	if (access(path_state(INFRASTRUCTURE), F_OK) == 0)
		return err_set(err, -EEXIST, "this machine already is a node of a cluster: %s exists; if it was removed there (clnode remove), "
			       "delete /etc/cluster, /etc/corosync and /var/cluster, and try again", path_state(INFRASTRUCTURE));
	c->first = c->share.id == first_node(c->share.table);
	if (!c->share.has_key && !c->first)
		return err_set(err, -EINVAL, "%s: the key of the interconnect is missing. Create the cluster on its first node, "
			       "and use the description that this writes", c->file);
	c->real = !getenv("PARHELION_ROOT");
	c->systemd = c->real && machine_has_systemd();
	if (c->real)
		r = machine_check(&c->share, &notes, err);
	for (size_t i = 0; r == 0 && i < notes.n; i++)
		command_note(line, "%s", notes.v[i]);
	strlist_done(&notes);
	return r;
}

/* It needs the table, so it follows the steps.  A failure does no harm to the node. */
static void make_certificate(const struct cmdline *line)
{
	if (machine_run((const char *const[]) { PREFIX_SC "/webd", "--certificate", NULL }, NULL) != 0)
		command_note(line, "The manager has no certificate yet. It tries again when it starts; then see: cluster manager");
}

static void say_what_next(const struct creation *c)
{
	struct cmm_votes votes;

	cmm_votes_read(c->share.table, 1, &votes);
	if (c->first && __builtin_popcountll(votes.configured) == 2 && !cmm_has_race(&votes))
		(void)printf("With two nodes and no quorum device, a failure of one node stops the other one, too. "
			     "When the cluster runs, add a device:\n"
			     "    " QUORUM_ADD_EXAMPLE "\n");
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

int cluster_create(const struct cmdline *line)
{
	struct creation c = { .file = cmdline_get(line, 'i') };
	struct err err = { 0 };
	int r = prepare_node(&c, line, &err);

	if (r == 0 && cmdline_has(line, '5')) {
		print_steps(&c);
	} else if (r == 0) {
		r = run_steps(&c, &err);
		if (r == 0 && c.real)
			make_certificate(line);
		if (r == 0)
			say_what_next(&c);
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

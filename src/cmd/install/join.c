#include "cmd/install/join.h"

#include <ctype.h>
#include <errno.h>
#include <libgen.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/infrastructure.h"
#include "base/json.h"
#include "base/paths.h"
#include "base/text.h"
#include "cmd/install/infrastructure.h"
#include "cmd/common/client.h"
#include "cmd/common/objects.h"

#define DESCRIPTION_MAX (1u << 20)
#define JOIN_DIR        "/var/cluster"

/* ---- the key ---- */

static int hex_digit(char c)
{
	return isdigit((unsigned char)c) ? c - '0' : isxdigit((unsigned char)c) ? tolower((unsigned char)c) - 'a' + 10 : -1;
}

int key_from_hex(const char *hex, unsigned char key[AUTHKEY_BYTES], struct err *err)
{
	if (strlen(hex) != 2 * AUTHKEY_BYTES || strspn(hex, "0123456789abcdefABCDEF") != 2 * AUTHKEY_BYTES)
		return err_set(err, -EINVAL, "\"authkey\" must be %d hexadecimal digits", 2 * AUTHKEY_BYTES);
	for (size_t i = 0; i < AUTHKEY_BYTES; i++)
		key[i] = (unsigned char)(hex_digit(hex[2 * i]) << 4 | hex_digit(hex[2 * i + 1]));
	return 0;
}

char *key_to_hex(const unsigned char key[AUTHKEY_BYTES])
{
	struct buf b = { 0 };

	for (size_t i = 0; i < AUTHKEY_BYTES; i++)
		buf_printf(&b, "%02x", key[i]);
	return buf_take(&b);
}

static int read_key(const char *path, unsigned char key[AUTHKEY_BYTES], struct err *err)
{
	_cleanup_free_ char *data = NULL;
	size_t len;
	int r = file_read(path, 4096, &data, &len, err);

	if (r < 0)
		return r;
	if (len != AUTHKEY_BYTES)
		return err_set(err, -EINVAL, "%s has %zu bytes, a key has %d", path, len, AUTHKEY_BYTES);
	memcpy(key, data, AUTHKEY_BYTES);
	return 0;
}

/* The key: from the description, from a file beside it, or the one that is installed already. */
static int find_key(const json_t *description, const char *file, struct share *s, struct err *err)
{
	_cleanup_shape_ const struct cluster_description *given = cluster_description_read(description);
	_cleanup_free_ char *copy = xstrdup(file), *beside = NULL;
	const char *name = given->authkey_file;

	s->has_key = true;
	if (given->has.authkey && given->has.authkey_file)
		return err_set(err, -EINVAL, "\"authkey\" and \"authkey_file\" exclude each other");
	if (given->has.authkey)
		return key_from_hex(given->authkey, s->key, err);
	if (given->has.authkey_file) {
		beside = *name == '/' ? xstrdup(name) : xasprintf("%s/%s", dirname(copy), name);
		return read_key(beside, s->key, err);
	}
	if (access(path_state(AUTHKEY_FILE), F_OK) == 0)
		return read_key(path_state(AUTHKEY_FILE), s->key, err);
	s->has_key = false;
	return 0;
}

/* ---- a description ---- */

static int read_join(const struct join_description *join, struct share *s, struct err *err)
{
	const char *key;
	json_t *v;

	if (!join->table || join->generation < 1)
		return err_set(err, -EINVAL, "it is not a join description of clnode add");
	json_object_foreach(join->table, key, v)
		if (!json_is_string(v))
			return err_set(err, -EINVAL, "it is not a join description of clnode add: %s is not a text", key);
	s->table = json_incref(join->table);
	s->generation = (uint64_t)join->generation;
	s->name = xstrdup(join->join);
	return 0;
}

static int take_description(const json_t *description, const char *node, struct share *s, struct err *err)
{
	int r;

	if (json_object_get(description, "join")) {
		_cleanup_shape_ const struct join_description *join = join_description_read(description);

		r = read_join(join, s, err);
		if (r == 0 && node && !streq(node, s->name))
			r = err_set(err, -EINVAL, "it is for node %s, not for %s", s->name, node);
		return r;
	}
	s->generation = 1;
	s->name = xstrdup(node ? node : path_hostname());
	return infrastructure_from_description(description, &s->table, err);
}

static int find_own_id(struct share *s, struct err *err)
{
	s->id = infra_find_node(s->table, s->name);
	return s->id ? 0 : err_set(err, -EINVAL, "the description has no node %s; -n names this node", s->name);
}

int share_from_join(const struct join_description *join, struct share *ret, struct err *err)
{
	int r;

	*ret = (struct share) { .has_key = true };
	r = read_join(join, ret, err);
	if (r == 0)
		r = key_from_hex(join->authkey, ret->key, err);
	return r < 0 ? r : find_own_id(ret, err);
}

json_t *share_to_json(const struct share *s, const char *node)
{
	_cleanup_free_ char *hex = key_to_hex(s->key);

	return ju_pack("{ss, sI, sO, ss}", "join", node, "generation", (json_int_t)s->generation, "table", s->table, "authkey", hex);
}

int share_read_key(struct share *s, struct err *err)
{
	return read_key(path_state(AUTHKEY_FILE), s->key, err);
}

int share_read(const char *file, const char *node, struct share *ret, struct err *err)
{
	_cleanup_free_ char *bytes = NULL, *text = NULL;
	json_t *description;
	json_error_t where;
	size_t len;
	int r;

	*ret = (struct share) { 0 };
	r = file_read_given(file, DESCRIPTION_MAX, &bytes, &len, err) ?: text_decode(bytes, len, file, &text, err);
	if (r < 0)
		return r;
	description = json_loads(text, JSON_REJECT_DUPLICATES, &where);
	if (!description)
		return err_set(err, -EINVAL, "%s:%d:%d: %s", file, where.line, where.column, where.text);
	r = take_description(description, node, ret, err);
	if (r == 0)
		r = find_key(description, file, ret, err);
	ret->description = description;
	return r < 0 ? err_prefix(err, r, "%s", file) : find_own_id(ret, err);
}

void share_done(struct share *s)
{
	json_decref(s->table);
	json_decref(s->description);
	free(s->name);
	explicit_bzero(s, sizeof *s);
}

/* ---- clnode add ---- */

static int write_join(const char *path, const char *name, const struct get_table_reply *reply, struct err *err)
{
	struct share share = { .table = reply->data, .generation = (uint64_t)reply->generation };
	_cleanup_free_ char *text = NULL;
	json_t *o;
	int r = share_read_key(&share, err);

	if (r < 0)
		return r;
	o = share_to_json(&share, name);
	text = ju_dump(o);
	json_decref(o);
	return file_write(path, text, strlen(text), 0600, true, err);
}

int join_describe(const struct cmdline *line, const char *name)
{
	_cleanup_free_ char *path = xasprintf("%s/join-%s.json", path_state(JOIN_DIR), name);
	_cleanup_shape_ const struct get_table_reply *reply = NULL;
	struct err err = { 0 };
	int r = CLIENT_READ(line, "read the infrastructure table", "GetTable", ju_pack("{ss}", "table", "infrastructure"), get_table_reply, &reply);

	if (r == EXIT_OK && !infra_find_node(reply->data, name))
		(void)err_set(&err, -ENOENT, "the table has no node %s any more", name);
	else if (r == EXIT_OK)
		(void)write_join(path, name, reply, &err);
	if (r != EXIT_OK)
		return r;
	if (err.text[0]) {
		command_note(line, "Node %s is added, but its join description could not be written - %s", name, err.text);
		return EXIT_OK;
	}
	(void)printf("Node %s is in the configuration. On its machine, with Parhelion installed:\n"
		     "    scp root@%s:%s /root/\n"
		     "    cluster create -i /root/join-%s.json\n"
		     "The file holds the key of the interconnect: remove it from both machines afterwards.\n",
		     name, path_hostname(), path, name);
	return EXIT_OK;
}

int join_tell_groups(const struct cmdline *line, const char *name)
{
	_cleanup_(objects_done) struct objects objects = { 0 };
	_cleanup_(strlist_done) struct strlist with = { 0 };
	_cleanup_free_ char *names = NULL;
	int r = objects_read_config(line, &objects);

	if (r != EXIT_OK)
		return r;
	FOR_ALL(group, objects.config->groups) {
		_cleanup_(strlist_done) struct strlist nodes = { 0 };

		strlist_split(&nodes, group_prop(group, "Nodelist"), ",");
		if (strlist_has(&nodes, name))
			strlist_add(&with, group->name);
	}
	names = strlist_join(&with, ", ");
	if (with.n)
		(void)printf("These groups have the default Nodelist, all nodes, so they may now run on %s: %s\n"
			     "Install their applications there, or keep a group off with: clrg remove-node -n %s GROUP\n", name, names, name);
	if (with.n < objects.config->groups.n)
		(void)printf("To let %s group run there: clrg add-node -n %s GROUP\n", with.n ? "another" : "an existing", name);
	return EXIT_OK;
}

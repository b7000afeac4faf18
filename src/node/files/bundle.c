#include "node/files/bundle.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sys/file.h>
#include <sys/random.h>
#include <sys/stat.h>

#include "api/lib/ask.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/infrastructure.h"
#include "base/paths.h"
#include "base/scan.h"
#include "core/ops/service_state.h"

#define VERSION		1
#define ID_DIGITS	16	     /* behind a "b" */
#define WITH_ATTRIBUTES "attributes" /* line 2 of the file `installed`; the last release reads it */
#define SILENCE_S	2
#define UNUSED_S	3600

char *store_path(const char *group, const char *name)
{
	return xasprintf(PATH_FILES "/%s/%s", group, name);
}

bool bundle_id_is_valid(const char *id)
{
	return *id == 'b' && strlen(id + 1) == ID_DIGITS && strspn(id + 1, "0123456789abcdef") == ID_DIGITS;
}

int store_lock(const char *group, struct err *err)
{
	_cleanup_free_ char *directory = store_path(group, "");
	int r = path_mkdirs(directory, 0700);
	_cleanup_close_ int fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

	if (fd < 0 || flock(fd, LOCK_EX) < 0)
		return err_set(err, r ?: -errno, "cannot use %s: %s", directory, strerror(r ? -r : errno));
	return TAKE_FD(fd);
}

char *store_installed(const char *group)
{
	char id[ID_DIGITS + 3];

	SCAN_LINE(id, sizeof id, PATH_FILES "/%s/installed", group);
	return xstrdup(bundle_id_is_valid(id) ? id : "");
}

int store_set_installed(const char *group, const char *id, struct err *err)
{
	_cleanup_free_ char *path = store_path(group, "installed"), *before = store_installed(group),
			    *old = store_path(group, before),
			    *text = xasprintf("%s\n" WITH_ATTRIBUTES "\n", id);
	int r = file_write(path, text, strlen(text), 0600, true, err);

	if (r == 0 && *before && !streq(before, id))
		(void)unlink(old); /* else store_tidy() removes it */
	return r;
}

void store_tidy(const json_t *table)
{
	FOR_NAMES(group, PATH_FILES) {
		_cleanup_free_ char *installed = store_installed(group);
		const char *wanted = synced_bundle(table, group);

		FOR_NAMES(name, PATH_FILES "/%s", group) {
			_cleanup_free_ char *path = store_path(group, name);
			bool is_needed = *wanted && (streq(name, wanted) || streq(name, installed) ||
						     streq(name, "installed"));
			struct stat st;

			if (!is_needed && stat(path, &st) == 0 && st.st_mtime + UNUSED_S < time(NULL))
				(void)unlink(path); /* fails for the directory of the replaced files */
		}
	}
}

int bundle_keep(const char *group, const char *id, const json_t *bundle, struct err *err)
{
	_cleanup_free_ char *path = store_path(group, id), *text = ju_dump(bundle);

	if (strlen(text) > PMF_BUNDLE_MAX)
		return err_set(err, -EFBIG, "the files and their names need more than %u MiB; exclude some",
			       PMF_BUNDLE_MAX >> 20);
	return file_write(path, text, strlen(text), 0600, true, err);
}

struct file_bundle bundle_of_tree(const struct group_tree *t, bool force)
{
	return (struct file_bundle){
		.version = VERSION,
		.node = t->group->self,
		.at = realtime_ms(),
		.force = force,
		.roots = t->roots,
		.excluded = t->excluded,
		.entries = t->tree,
	};
}

int bundle_pack(const char *group, const struct file_bundle *files, char **ret_id, struct err *err)
{
	_cleanup_json_ json_t *bundle = file_bundle_json(files);
	uint64_t random;

	if (getrandom(&random, sizeof random, 0) != sizeof random)
		return err_set(err, -EIO, "cannot get random numbers from the kernel");
	*ret_id = xasprintf("b%016" PRIx64, random);
	return bundle_keep(group, *ret_id, bundle, err);
}

static const struct file_bundle *bundle_of(const json_t *json)
{
	return ju_int(json, "version", 0) == VERSION ? file_bundle_read(json) : NULL;
}

const struct file_bundle *bundle_read(const char *group, const char *id)
{
	_cleanup_free_ char *path = store_path(group, id);
	_cleanup_json_ json_t *json = *id ? json_load_file(path, 0, NULL) : NULL;

	return bundle_of(json);
}

/* Tries each link of the interconnect until the node has answered. */
static const struct file_bundle *ask_node(const json_t *infrastructure, unsigned node, const char *name,
					  const struct pmf_key *key, struct err *err)
{
	for (size_t link = 0; link < LINKS_MAX; link++) {
		const char *address = infra_link(infrastructure, node, link, LINK_ADDRESS);
		struct pmf_question question = { .owner = BUNDLE_QUESTION };
		_cleanup_json_ json_t *reply = NULL;

		text_printf(question.tag, sizeof question.tag, "%s", name);
		if (*address && pmf_ask(address, &question, key, SILENCE_S, &reply, err) == 0)
			return bundle_of(reply);
	}
	return NULL;
}

int bundle_fetch(const char *group, const char *id, const struct file_bundle **ret, struct err *err)
{
	_cleanup_free_ char *name = xasprintf("%s/%s", group, id);
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;
	_cleanup_shape_ const struct get_table_reply *table = NULL;
	struct err why = { 0 };
	struct pmf_key key;

	*ret = bundle_read(group, id);
	if (*ret)
		return 0;
	if (pmf_key_read(&key, err) < 0 || ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, err) ||
	    ASK_READ("GetTable", ju_pack("{ss}", "table", "infrastructure"), get_table_reply, &table, err))
		return -EIO;
	FOR_ALL(node, cluster->nodes)
		if (!*ret && node->id != cluster->self_id && streq(node->state, "UP"))
			*ret = ask_node(table->data, (unsigned)node->id, name, &key, &why);
	return *ret ? 0
		    : err_set(err, -ENOENT, "no member gives this node the files of the sync%s%s",
			      why.code ? ": " : "; repeat it on a node that has them", why.text);
}

int newest_bundle(const char *group, char **ret, struct err *err)
{
	_cleanup_shape_ const struct get_table_reply *table = NULL;
	struct err why = { 0 };
	scha_err_t e =
		ASK_READ("GetTable", ju_pack("{ss}", "table", SERVICE_TABLE), get_table_reply, &table, &why);

	if (e != SCHA_ERR_NOERR && e != SCHA_ERR_INVAL /* the table does not exist yet */)
		return err_set(err, -EIO, "%s", why.text);
	*ret = xstrdup(synced_bundle(table ? table->data : NULL, group));
	return 0;
}

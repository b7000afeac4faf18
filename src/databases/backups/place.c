/* The properties that say where the backups go, and their Validate. */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/random.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/scan.h"
#include "base/secret_store.h"
#include "databases/backups/backup.h"

#define LETTERS	       "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"
#define PASSPHRASE_MIN 16

static const char *const place_properties[] = {
	"Backup",	   "Backup_endpoint", "Backup_region",
	"Backup_key_file", "Backup_ca_file",  "Backup_passphrase_file"
};

/* The texts go into the configuration files of other programs, which have no quotes. */
static bool has_only(const char *text, const char *characters)
{
	return *text && !text[strspn(text, characters)];
}

static bool is_plain_path(const char *path)
{
	return *path == '/' && has_only(path, LETTERS "/-_.+@") && !strstr(path, "//") &&
	       !strstr(path, "/.") && (!path[1] || !text_ends_with(path, "/"));
}

static int read_key(struct repository *repo, struct err *err)
{
	_cleanup_free_ char *line = NULL;
	size_t len;

	if (!*method_str(repo->in->m, "Backup_key_file", ""))
		return err_set(err, -EINVAL, "S3 needs a key; give it with --backup-key FILE");
	if (instance_secret(repo->in, "Backup_key_file", &line, NULL) < 0)
		return err_set(err, -ENOKEY,
			       "this node cannot read the key for S3; give it with cluster database set "
			       "--backup-key FILE");
	len = strcspn(line, ":");
	repo->key_id = xstrndup(line, len);
	repo->key_secret = xstrdup(line + len + !!line[len]);
	if (!has_only(repo->key_id, LETTERS "-_.@") || !has_only(repo->key_secret, LETTERS "-_.+/=@:!~*,^"))
		return err_set(err, -EINVAL, "the key for S3 must be one line KEY_ID:SECRET, without blanks");
	return 0;
}

static int parse_s3(struct repository *repo, const char *rest, struct err *err)
{
	const struct method *m = repo->in->m;
	const char *ca = method_str(m, "Backup_ca_file", "");
	size_t len = strcspn(rest, "/");

	repo->bucket = xstrndup(rest, len);
	repo->path = xstrdup(rest[len] ? rest + len : "/");
	if (!has_only(repo->bucket, LETTERS "-.") || !is_plain_path(repo->path))
		return err_set(err, -EINVAL,
			       "Backup must be s3://BUCKET/PATH, of letters, digits and -_. without a slash "
			       "at its end");
	if (!has_only(method_str(m, "Backup_endpoint", ""), LETTERS "-.:"))
		return err_set(err, -EINVAL, "S3 needs -p Backup_endpoint=HOST[:PORT], which speaks HTTPS");
	if (!has_only(method_str(m, "Backup_region", ""), LETTERS "-_"))
		return err_set(err, -EINVAL, "Backup_region must be a name such as us-east-1");
	if (*ca && (!is_plain_path(ca) || access(ca, R_OK) < 0))
		return err_set(err, -EINVAL, "Backup_ca_file must be the full path of a file on each node");
	return read_key(repo, err);
}

int place_read_passphrase(struct repository *repo, struct err *err)
{
	const char *text;

	if (!*method_str(repo->in->m, "Backup_passphrase_file", ""))
		return 0;
	if (instance_secret(repo->in, "Backup_passphrase_file", &repo->passphrase, NULL) < 0)
		return err_set(err, -ENOKEY,
			       "this node cannot read the passphrase of the backups; give it with cluster "
			       "database set --backup-passphrase FILE");
	text = repo->passphrase;
	if (strlen(text) < PASSPHRASE_MIN || !has_only(text, LETTERS "-_.+/=@:!~*,^%&?#$ ") || *text == ' ' ||
	    text_ends_with(text, " "))
		return err_set(err, -EINVAL,
			       "the passphrase needs at least %d plain characters, without quotes or "
			       "brackets; make one with openssl rand -base64 32",
			       PASSPHRASE_MIN);
	return 0;
}

int place_parse(struct repository *repo, struct err *err)
{
	const char *in_data = text_after(repo->place, repo->in->data_dir);

	if (!*repo->place)
		return err_set(err, -ENOENT,
			       "the database has no backup repository; name one with cluster database set -p "
			       "Backup=PLACE");
	if (text_after(repo->place, "s3://"))
		return parse_s3(repo, text_after(repo->place, "s3://"), err);
	if (!is_plain_path(repo->place))
		return err_set(err, -EINVAL,
			       "Backup must be s3://BUCKET/PATH or the full path of a directory, of letters, "
			       "digits and -_. without a slash at its end");
	if (in_data && strchr("/", *in_data))
		return err_set(err, -EINVAL, "Backup is inside the data directory; choose another place");
	repo->path = xstrdup(repo->place);
	return 0;
}

/* A copy of the directory has the same text in the file, but another time of its last change. */
int place_read_mark(const struct repository *repo, char **ret, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/" MARK_FILE, repo->path);
	struct stat st;
	char id[32];
	AS_USER(repo->in);

	if (repo->bucket) {
		*ret = xstrdup("");
		return 0;
	}
	SCAN_LINE(id, sizeof id, "%s", path);
	if (!has_only(id, LETTERS) || stat(path, &st) < 0)
		return err_set(err, -ENOENT,
			       "%s is missing on this node; mount the directory of the backups, or if it was "
			       "emptied, run cluster database backup --take-over %s",
			       path, repo->in->m->rs);
	*ret = xasprintf("%s-%lld", id, (long long)st.st_ctime);
	return 0;
}

/* All nodes do this at the same time.  If they share the directory, only one link succeeds. */
int place_make_mark(const struct repository *repo, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/" MARK_FILE, repo->path), *text = NULL;
	uint64_t id = 0;
	int r;
	AS_USER(repo->in);

	if (repo->bucket)
		return 0;
	if (faccessat(AT_FDCWD, repo->path, W_OK | X_OK, AT_EACCESS) < 0)
		return err_set(err, -EACCES,
			       "the user %s cannot write %s (%s); mount a shared directory there on each "
			       "node, and give it to that user",
			       repo->in->user, repo->path, strerror(errno));
	if (access(path, F_OK) == 0 || method_is_check(repo->in->m))
		return 0;
	if (getrandom(&id, sizeof id, 0) != sizeof id)
		abort();
	text = xasprintf("%016" PRIx64 "\nThe nodes of a cluster know this directory by this file.\n", id);
	r = file_write(path, text, strlen(text), 0644, false, err);
	return r == -EEXIST ? 0 : r;
}

/* The retention would delete them.  A new follower will get the identity of its peer. */
int place_refuse_strangers(struct instance *in, const struct backups *backups, struct err *err)
{
	struct data_facts facts = { 0 };
	bool is_new = in->m->create && *method_str(in->m, "First_node", "") && backup_is_active(in);

	if (!backups->n || in->db->inspect(in, &facts, NULL) < 0 ||
	    (!*facts.identity && (!is_new || method_bool(in->m, "Adopt", false))))
		return 0;
	for (size_t i = 0; i < backups->n; i++)
		if (streq(backups->v[i].identity, facts.identity))
			return 0;
	return err_set(err, -EEXIST, "%s has backups of another database named %s; choose another place",
		       method_str(in->m, "Backup", ""), in->m->rs);
}

static void warn_of_owner(struct repository *repo)
{
	struct err why = { 0 };
	struct owner owner;

	if (owner_read(repo, &owner, &why) == 0 && !owner.is_us && !owner.is_offered)
		(void)owner_refuse(repo, &owner, &why);
	if (why.code)
		(void)printf("caution: %s\n", why.text);
}

static const char *passphrase_hint(const struct method *m)
{
	if (m->create)
		return "";
	if (method_given(m, "Backup_passphrase_file"))
		return " (another passphrase needs a new place)";
	return *method_str(m, "Backup_passphrase_file", "")
		       ? " (if it is not encrypted, add -p Backup_passphrase_file=)"
		       : "";
}

static int check_place(struct instance *in, struct err *err)
{
	_cleanup_(repository_done) struct repository repo = { 0 };
	_cleanup_(backups_done) struct backups backups = { 0 };
	_cleanup_free_ char *mark = NULL;
	struct err limit = { 0 };
	int r = repository_init(&repo, in, NULL, err) ?: in->db->backups->validate(&repo, err);

	if (r == 0 && !repo.bucket)
		r = place_make_mark(&repo, err) ?: place_read_mark(&repo, &mark, err);
	if (r == 0 && (secret_is_stand_in(repo.key_secret) || secret_is_stand_in(repo.passphrase))) {
		(void)printf("caution: a dry run stores no secret, so it does not open %s\n", repo.place);
		return 0;
	}
	if (r == 0 && (r = in->db->backups->list(&repo, &backups, err)) < 0)
		return err_prefix(err, r, "cannot read %s%s", repo.place, passphrase_hint(in->m));
	if (r == 0 && in->db->backups->check_recovery(in, NULL, &limit) < 0)
		(void)printf("caution: restore --to will refuse: %s\n", limit.text);
	if (r == 0 && backup_is_active(in))
		warn_of_owner(&repo);
	if (r == 0 && mark)
		(void)printf("same: %s, which all nodes must share, is the directory %s\n", repo.path, mark);
	return r
		       ?: streq(method_old(in->m, "Backup"), repo.place)
			  ? 0
			  : place_refuse_strangers(in, &backups, err);
}

static int check_durations(const struct method *m, struct err *err)
{
	static const char *const names[] = { "Backup_interval", "Backup_keep" };
	const char *keep = method_str(m, "Backup_keep", "");

	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		if (!duration_parse(method_str(m, names[i], "1d")))
			return err_set(err, -EINVAL, "%s must be a time such as 12h or 7d", names[i]);
	if (text_ends_with(keep, "m") && !streq(keep, method_old(m, "Backup_keep")))
		return err_set(
			err, -EINVAL,
			"Backup_keep=%s could mean minutes or months; write it with s, h or d, such as 30d",
			keep);
	return 0;
}

/* A store that is down must not keep other properties from changing, or a configuration from being restored.
 */
int backup_validate(struct instance *in, struct err *err)
{
	const struct method *m = in->m;
	bool changes = method_is_check(m);
	struct err why = { 0 };
	int r = check_durations(m, err);

	if (r < 0 || !backup_is_set(in))
		return r;
	for (size_t i = 0; i < ARRAY_SIZE(place_properties); i++)
		changes |= method_given(m, place_properties[i]) &&
			   !streq(method_str(m, place_properties[i], ""), method_old(m, place_properties[i]));
	if (!changes)
		return in->db->backups->validate(&(struct repository){ .in = in }, err);
	if (!m->create || *method_str(m, "First_node", ""))
		return check_place(in, err);
	if (check_place(in, &why) < 0)
		(void)printf("caution: %s\n", why.text);
	return 0;
}

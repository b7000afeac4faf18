#include "node/pmfd/keep.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/json.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/scan.h"

/* File scope: there is one directory for the whole process, opened at start. */
static int dir_fd = -1;

int keep_setup(struct err *err)
{
	const char *path = path_state(KEEP_DIR);
	int r = path_mkdirs(path, 0700);

	if (r < 0)
		return err_set(err, r, "cannot make %s: %s", path, strerror(-r));
	dir_fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	return dir_fd < 0 ? err_set(err, -errno, "cannot open %s: %s", path, strerror(errno)) : 0;
}

void keep_id(char id[KEEP_ID_LEN + 1])
{
	uint64_t random = 0;

	(void)!getrandom(&random, sizeof random, 0);            /* cannot fail: only 8 bytes, and the system has booted */
	(void)snprintf(id, KEEP_ID_LEN + 1, "%016llx", (unsigned long long)random);
}

/* Uses the descriptor of the directory, because its path may be too long for a socket address. */
static struct sockaddr_un address(const char *id)
{
	struct sockaddr_un a = { .sun_family = AF_UNIX };

	(void)snprintf(a.sun_path, sizeof a.sun_path, "/proc/self/fd/%d/%s.sock", dir_fd, id);
	return a;
}

int keep_listen(const char *id)
{
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct sockaddr_un a = address(id);

	if (fd < 0 || bind(fd, (struct sockaddr *)&a, sizeof a) < 0 || listen(fd, 1) < 0)
		return -errno;
	return TAKE_FD(fd);
}

int keep_connect(const char *id)
{
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct sockaddr_un a = address(id);

	if (fd < 0 || connect(fd, (struct sockaddr *)&a, sizeof a) < 0)
		return -errno;
	return TAKE_FD(fd);
}

void keep_write(const char *id, json_t *state)
{
	_cleanup_free_ char *name = xasprintf("%s.json", id), *text = NULL;
	int r;

	ju_set_int(state, "version", KEEP_VERSION);
	text = ju_dump(state);
	r = file_put(&(struct file_put) { .dir_fd = dir_fd, .name = name }, ".new", 0600, text);
	json_decref(state);
	if (r < 0)
		log_err("cannot write %s in " KEEP_DIR ": %s", name, strerror(-r));
}

int keep_read(const char *id, json_t **ret, struct err *err)
{
	_cleanup_free_ char *name = xasprintf("%s.json", id);
	_cleanup_close_ int fd = openat(dir_fd, name, O_RDONLY | O_CLOEXEC);
	_cleanup_json_ json_t *state = NULL;
	const json_t *version;

	if (fd < 0)
		return err_set(err, -errno, "cannot open " KEEP_DIR "/%s: %s", name, strerror(errno));
	state = json_loadfd(fd, 0, NULL);
	if (!json_is_object(state))
		return err_set(err, -EBADMSG, KEEP_DIR "/%s is damaged", name);
	version = json_object_get(state, "version");
	if (version && json_integer_value(version) != KEEP_VERSION)
		return err_set(err, -EPROTONOSUPPORT, KEEP_DIR "/%s has version %lld, and this pmfd reads version %d", name,
			       (long long)json_integer_value(version), KEEP_VERSION);
	*ret = TAKE_PTR(state);
	return 0;
}

void keep_remove(const char *id)
{
	static const char *const ends[] = { "json", "sock", "json.new" };

	for (size_t i = 0; i < ARRAY_SIZE(ends); i++) {
		_cleanup_free_ char *name = xasprintf("%s.%s", id, ends[i]);

		(void)unlinkat(dir_fd, name, 0);        /* not all of these files exist */
	}
}

void keep_list(struct strlist *ids)
{
	FOR_NAMES(name, "/proc/self/fd/%d", dir_fd)
		if (strlen(name) == KEEP_ID_LEN + 5 && streq(name + KEEP_ID_LEN, ".json"))
			strlist_take(ids, xstrndup(name, KEEP_ID_LEN));
}

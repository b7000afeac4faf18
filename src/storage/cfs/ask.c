#include "storage/cfs/ask.h"

#include <errno.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/disk_names.h"
#include "base/lines.h"
#include "base/paths.h"

int cfs_connect(struct err *err)
{
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

	text_printf(to.sun_path, sizeof to.sun_path, "%s", path_state(PATH_CFSD_SOCK));
	if (fd < 0 || connect(fd, (struct sockaddr *)&to, sizeof to) < 0)
		return err_set(err, -errno, "cfsd, which mounts the cluster file systems of this node, does not answer: %s", strerror(errno));
	return TAKE_FD(fd);
}

int cfs_ask(const char *name, const char *event, struct err *err)
{
	_cleanup_json_ json_t *request = ju_pack("{ss,ss,ss}", "op", "wait", "name", name, "for", event);
	_cleanup_free_ char *text = ju_dump(request), *line = xasprintf("%s\n", text);
	_cleanup_close_ int fd = cfs_connect(err);
	int r = fd < 0 ? fd : lines_write(fd, line);

	if (r < 0)
		return fd < 0 ? r : err_set(err, r, "cfsd has ended");
	return TAKE_FD(fd);
}

int cfs_answer(int fd, const struct hub_answer **ret, struct err *err)
{
	_cleanup_close_ int close_it = fd;
	_cleanup_json_ json_t *json = NULL;
	_cleanup_shape_ const struct hub_answer *answer = NULL;
	struct buf text = { 0 };
	char part[512];
	ssize_t n;

	while ((n = read(fd, part, sizeof part)) > 0 || (n < 0 && errno == EINTR)) {
		if (n > 0)
			buf_add(&text, part, (size_t)n);
		if (text.len && text.s[text.len - 1] == '\n')
			break;
	}
	json = json_loadb(text.len ? text.s : "", text.len, 0, NULL);
	answer = hub_answer_read(json);
	buf_done(&text);
	if (!json)
		return err_set(err, -ECONNRESET, "cfsd has ended");
	if (!streq(answer->result, "ok"))
		return err_set(err, answer->error_number > 0 ? -(int)answer->error_number : -EIO, "%s", answer->text);
	if (ret)
		*ret = TAKE_PTR(answer);
	return 0;
}

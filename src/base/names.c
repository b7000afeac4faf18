/* The helper process forks for each look-up.  When a look-up hangs or crashes, only its answer is lost:
 *
 *   daemon ── query ──> helper ── fork ──> look-up: getpwuid(), getgrnam()
 *     └────────────── answer ──────────────────┘
 *
 * A process and not a thread, because pmfd forks without exec: a lock of the C library that a thread holds at that moment would
 * be held for ever in the child. */
#include "base/names.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "base/macros.h"

#define NAME_LEN  255                   /* of a user or group; a longer name is truncated, so it is not found */
#define HELPER_FD 3

enum query_type { QUERY_USER, QUERY_GROUP, QUERY_TYPE_COUNT };

/* Used for a query and for its answer. */
struct message {
	enum query_type type;
	uint64_t number;                /* of the question; QUERY_GROUP: the index of the group */
	uint32_t id;                    /* of the user, or of the group */
	char     name[NAME_LEN + 1];    /* empty in an answer: there is no such user */
};

struct name_question {
	struct name_question *next;
	struct names *names;
	uint64_t   number;
	uid_t      uid;
	names_fn   fn;
	void      *ctx;
	uv_timer_t limit;
};

struct names {
	uv_loop_t *loop;
	int        fd;
	uv_poll_t  poll;
	uv_timer_t refresh;
	unsigned   handles;
	uint64_t   counter;
	struct name_question *questions;
	struct { const char *name; gid_t gid; } groups[NAMES_GROUPS_MAX];
	size_t     group_count;
};

/* ---- the helper ---- */

static void look_up(struct message *m)
{
	if (m->type == QUERY_USER) {
		const struct passwd *user = getpwuid(m->id);

		(void)snprintf(m->name, sizeof m->name, "%s", user ? user->pw_name : "");
	} else {
		const struct group *group = getgrnam(m->name);

		m->id = group ? group->gr_gid : (gid_t)-1;
	}
}

[[noreturn]] static void helper_main(int fd)
{
	int null = open("/dev/null", O_RDWR);
	struct message m;
	sigset_t none;

	sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);    /* clusterd blocks SIGTERM while it rejoins */
	for (int i = 0; i < 3; i++)
		(void)dup2(null, i);
	(void)dup2(fd, HELPER_FD);
	(void)syscall(SYS_close_range, HELPER_FD + 1u, ~0u, 0);
	(void)prctl(PR_SET_NAME, "user-names");
	(void)setsid();
	(void)signal(SIGCHLD, SIG_IGN);                 /* no zombies */
	while (recv(HELPER_FD, &m, sizeof m, 0) == sizeof m) {
		if (fork() != 0)
			continue;                       /* if fork() fails, the daemon gets no answer and its time limit ends the question */
		(void)signal(SIGCHLD, SIG_DFL);         /* a module of the name service may start children and wait for them */
		(void)signal(SIGALRM, SIG_DFL);
		(void)alarm(NAMES_LOOKUP_MAX_S);
		look_up(&m);
		(void)send(HELPER_FD, &m, sizeof m, MSG_NOSIGNAL);
		_exit(0);
	}
	_exit(0);
}

/* Forks twice, and the first child ends at once.  So the helper is not a child of the daemon, and does not become a zombie. */
static int start_helper(struct err *err)
{
	int pair[2], status = 1;
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) < 0)
		return err_set(err, -errno, "cannot make a socket for look-ups of names: %s", strerror(errno));
	pid = fork();
	if (pid == 0) {
		pid = fork();
		if (pid == 0)
			helper_main(pair[1]);
		_exit(pid < 0);
	}
	while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR)
		;
	close(pair[1]);
	if (pid > 0 && status == 0)
		return pair[0];
	close(pair[0]);
	return err_set(err, -EAGAIN, "cannot start a process for look-ups of names");
}

/* ---- questions ---- */

static void question_release(uv_handle_t *handle)
{
	free(handle->data);
}

void names_forget(struct name_question *q)
{
	struct name_question **at = &q->names->questions;

	while (*at != q)
		at = &(*at)->next;
	*at = q->next;
	uv_close((uv_handle_t *)&q->limit, question_release);
}

static void question_answer(struct name_question *q, const char *name)
{
	_cleanup_free_ char *number = *name ? NULL : xasprintf("uid %u", (unsigned)q->uid);
	names_fn fn = q->fn;
	void *ctx = q->ctx;

	names_forget(q);
	fn(ctx, number ? number : name);
}

static void on_limit(uv_timer_t *timer)
{
	question_answer(timer->data, "");
}

/* If the query cannot be sent, no answer comes, and the time limit of the question ends it. */
static void query(struct names *names, const struct message *m)
{
	(void)send(names->fd, m, sizeof *m, MSG_NOSIGNAL | MSG_DONTWAIT);
}

struct name_question *names_ask_user(struct names *names, uid_t uid, names_fn fn, void *ctx)
{
	struct name_question *q = xcalloc(1, sizeof *q);

	*q = (struct name_question) { .next = names->questions, .names = names, .number = ++names->counter, .uid = uid, .fn = fn,
				      .ctx = ctx };
	names->questions = q;
	q->limit.data = q;
	uv_update_time(names->loop);
	(void)uv_timer_init(names->loop, &q->limit);                            /* these two cannot fail */
	(void)uv_timer_start(&q->limit, on_limit, NAMES_WAIT_MS, 0);
	query(names, &(struct message) { .type = QUERY_USER, .number = q->number, .id = uid });
	return q;
}

/* ---- groups ---- */

static void query_group(struct names *names, size_t i)
{
	struct message m = { .type = QUERY_GROUP, .number = i };

	(void)snprintf(m.name, sizeof m.name, "%s", names->groups[i].name);
	query(names, &m);
}

static void on_refresh(uv_timer_t *timer)
{
	struct names *names = timer->data;

	for (size_t i = 0; i < names->group_count; i++)
		query_group(names, i);
}

void names_follow_group(struct names *names, const char *group)
{
	size_t i = names->group_count++;

	assert(i < NAMES_GROUPS_MAX);
	names->groups[i].name = group;
	names->groups[i].gid = (gid_t)-1;
	query_group(names, i);
}

gid_t names_group(const struct names *names, const char *group)
{
	for (size_t i = 0; i < names->group_count; i++)
		if (streq(names->groups[i].name, group))
			return names->groups[i].gid;
	return (gid_t)-1;
}

/* ---- answers ---- */

static void take_answer(struct names *names, const struct message *m)
{
	if (m->type == QUERY_GROUP) {
		if (m->number < names->group_count)
			names->groups[m->number].gid = m->id;
		return;
	}
	for (struct name_question *q = names->questions; q; q = q->next)
		if (q->number == m->number) {
			question_answer(q, m->name);
			return;
		}
}

/* If the helper was killed, it is not started again, because the daemon has threads now.  Groups stay as they are, and users are
 * known by number. */
static void on_readable(uv_poll_t *poll, int status, int events)
{
	struct names *names = poll->data;
	struct message m;
	ssize_t n = recv(names->fd, &m, sizeof m, MSG_DONTWAIT);

	if (n == sizeof m)
		take_answer(names, &m);
	else if (n >= 0 || (errno != EAGAIN && errno != EINTR))
		(void)uv_poll_stop(poll);
}

int names_new(uv_loop_t *loop, struct names **ret, struct err *err)
{
	struct names *names;
	int r, fd = start_helper(err);

	if (fd < 0)
		return fd;
	names = xcalloc(1, sizeof *names);
	names->loop = loop;
	names->fd = fd;
	names->handles = 2;
	names->poll.data = names->refresh.data = names;
	r = uv_poll_init(loop, &names->poll, fd);
	assert(r == 0);
	r = uv_poll_start(&names->poll, UV_READABLE, on_readable);
	assert(r == 0);
	(void)uv_timer_init(loop, &names->refresh);                             /* these two cannot fail */
	(void)uv_timer_start(&names->refresh, on_refresh, NAMES_REFRESH_MS, NAMES_REFRESH_MS);
	*ret = names;
	return 0;
}

static void on_closed(uv_handle_t *handle)
{
	struct names *names = handle->data;

	if (--names->handles == 0)
		free(names);
}

void names_free(struct names *names)
{
	if (!names)
		return;
	assert(!names->questions);
	uv_close((uv_handle_t *)&names->poll, on_closed);
	uv_close((uv_handle_t *)&names->refresh, on_closed);
	close(names->fd);
}

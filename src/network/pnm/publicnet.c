#include "network/pnm/publicnet.h"

#include <errno.h>
#include <net/if.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/json.h"
#include "base/log.h"
#include "base/scan.h"
#include "network/net/guard.h"
#include "network/net/move.h"
#include "network/pnm/files.h"
#include "network/pnm/probe.h"

#define RETRY_MS 1000                   /* after a move that has failed */
#define REREAD_MS 1000                  /* while a file has an error */

/* Work for the other thread.  One job runs at a time, in the order of the requests. */
struct job {
	struct job *next;
	enum { JOB_UP, JOB_DOWN, JOB_PING, JOB_MOVE, JOB_ANNOUNCE } what;
	enum pnm_ping ping;
	bool  stays_up;                         /* a move has failed, so the adapter may still have addresses and routes */
	char  adapter[IF_NAMESIZE], from[IF_NAMESIZE];
	struct strlist hosts;
	struct err err;
};

struct publicnet {
	struct publicnet_config config;
	struct pnm_params params;
	struct pnm_config groups;               /* those of the file first */
	size_t      configured;                 /* groups of the file */
	struct strlist adapters;                /* public adapters */
	uv_timer_t  timer, again, retry;
	uv_work_t   work;
	struct job *jobs;                       /* the first one is running */
	unsigned    repetitions;                /* announcements that are still to come */
	int         fd;                         /* a socket for ioctl() */
	json_t     *told;
	struct net_lost_routes lost;            /* the worker's */
	bool        retries, failed;            /* since the jobs were last done: the moves were repeated; a move has failed */
	char        fault[256];                 /* of the last move that has failed; "": all is in place */
	struct err  file_error;                 /* of the files in force */
	struct { uv_timer_t timer; uv_work_t work; struct pnm_files *files; bool busy, stale; } reread;       /* stale: a reload was faster */
};

/* After a move, the addresses are announced again at these times, because frames can be lost. */
static const unsigned repeat_after_ms[] = { 2000, 700, 200, 100 };

static void step_all(struct publicnet *p);
static void on_retry(uv_timer_t *timer);
static void on_reread(uv_timer_t *timer);

/* ---- the other thread ---- */

static void set_up(const char *adapter, bool up)
{
	_cleanup_close_ int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct ifreq request = { 0 };

	(void)snprintf(request.ifr_name, sizeof request.ifr_name, "%s", adapter);
	if (fd < 0 || ioctl(fd, SIOCGIFFLAGS, &request) < 0 || !(request.ifr_flags & IFF_UP) == !up)
		return;
	request.ifr_flags ^= IFF_UP;
	(void)ioctl(fd, SIOCSIFFLAGS, &request);        /* the carrier shows the result */
}

/* A VLAN or a bridge, which may serve another network. */
static bool carries_others(const char *adapter)
{
	FOR_NAMES(name, "/sys/class/net/%s", adapter)
		if (text_after(name, "upper_"))
			return true;
	return false;
}

static void run_job(uv_work_t *work)
{
	struct publicnet *p = work->data;
	struct job *job = p->jobs;

	if (job->what == JOB_UP)
		set_up(job->adapter, true);
	else if (job->what == JOB_DOWN && !job->stays_up && !carries_others(job->adapter))
		set_up(job->adapter, false);
	else if (job->what == JOB_PING)
		probe_send(job->ping, job->adapter, &job->hosts);
	else if (job->what == JOB_MOVE && net_guard_adapters(&job->err) == 0)
		(void)net_move(job->from, job->adapter, &p->lost, &job->err);
	if (job->what == JOB_MOVE || job->what == JOB_ANNOUNCE)
		net_announce(job->adapter);
}

static void note_failure(struct publicnet *p, const struct job *job)
{
	char fault[sizeof p->fault];

	text_printf(fault, sizeof fault, "adapter %s has not taken over everything from %s: %s", job->adapter, job->from, job->err.text);
	if (!p->retries)
		log_err("Public network: %s", fault);
	memcpy(p->fault, fault, sizeof fault);
	p->failed = true;
}

static void jobs_done(struct publicnet *p)
{
	bool news = p->retries || p->failed;

	if (p->failed) {
		uv_timer_start(&p->retry, on_retry, RETRY_MS, 0);
	} else if (p->retries) {
		log_info("Public network: all addresses and routes have moved now");
		p->fault[0] = '\0';
	}
	p->retries = p->failed = false;
	if (news)
		p->config.changed(p->config.ctx);
}

static void job_done(uv_work_t *work, int status)
{
	struct publicnet *p = work->data;
	struct job *job = p->jobs;

	(void)status;
	if (*job->err.text)
		note_failure(p, job);
	p->jobs = job->next;
	strlist_done(&job->hosts);
	free(job);
	for (job = p->jobs; job; job = job->next)
		job->stays_up = *p->fault;
	if (p->jobs)
		uv_queue_work(p->config.loop, &p->work, run_job, job_done);
	else
		jobs_done(p);
}

static struct job *add_job(struct publicnet *p, int what, const char *adapter)
{
	struct job *job = xcalloc(1, sizeof *job), **at = &p->jobs;

	while (*at)
		at = &(*at)->next;
	*at = job;
	job->what = what;
	job->stays_up = *p->fault;
	(void)snprintf(job->adapter, sizeof job->adapter, "%s", adapter);
	return job;
}

static void begin_jobs(struct publicnet *p, bool idle)
{
	if (idle && p->jobs)
		uv_queue_work(p->config.loop, &p->work, run_job, job_done);
}

/* ---- what the adapters do ---- */

static bool has_carrier(const struct publicnet *p, const char *adapter)
{
	struct ifreq request = { 0 };

	(void)snprintf(request.ifr_name, sizeof request.ifr_name, "%s", adapter);
	return ioctl(p->fd, SIOCGIFFLAGS, &request) == 0 && (request.ifr_flags & IFF_UP) && (request.ifr_flags & IFF_RUNNING);
}

static struct pnm_adapter *find(struct publicnet *p, const char *name)
{
	for (size_t g = 0; g < p->groups.n; g++)
		for (size_t i = 0; i < p->groups.group[g].n; i++)
			if (streq(p->groups.group[g].adapter[i].name, name))
				return &p->groups.group[g].adapter[i];
	return NULL;
}

static void read_adapters(struct publicnet *p)
{
	unsigned long long in, out;

	FOR_LINES(line, "/proc/thread-self/net/dev") {
		char *name = line + strspn(line, " "), *colon = strchr(name, ':');
		struct pnm_adapter *a;

		if (!colon)
			continue;
		*colon = '\0';
		a = find(p, name);
		if (a && sscanf(colon + 1, "%*s %llu %*s %*s %*s %*s %*s %*s %*s %llu", &in, &out) == 2) {
			a->in = in;
			a->out = out;
		}
	}
	for (size_t g = 0; g < p->groups.n; g++)
		for (size_t i = 0; i < p->groups.group[g].n; i++)
			pnm_carrier(&p->groups.group[g], i, has_carrier(p, p->groups.group[g].adapter[i].name));
}

/* ---- steps ---- */

json_t *publicnet_state(const struct publicnet *p)
{
	int64_t wall_s = realtime_ms() / 1000;
	json_t *all = json_array();
	uint64_t now = clock_ms(CLOCK_MONOTONIC);

	for (size_t g = 0; g < p->groups.n; g++) {
		const struct pnm_group *group = &p->groups.group[g];
		int64_t moved = group->moved_ms ? wall_s * 1000 - (int64_t)(now - group->moved_ms) : 0;

		for (size_t i = 0; i < group->n; i++)
			ju_push(all, ju_pack("{ss,ss,ss,sb,sb,sI}", "name", group->adapter[i].name, "group", group->name, "status",
					     pnm_status_names[group->status], "active", i == group->active, "up",
					     group->adapter[i].carrier && group->adapter[i].rest == PNM_IN_USE && group->status != PNM_DOWN,
					     "moved", (json_int_t)moved / 1000 * 1000));
	}
	return all;
}

static void tell(struct publicnet *p)
{
	json_t *state = publicnet_state(p);

	if (json_equal(state, p->told)) {
		json_decref(state);
		return;
	}
	json_decref(p->told);
	p->told = state;
	p->config.changed(p->config.ctx);
}

static void on_again(uv_timer_t *timer)
{
	struct publicnet *p = timer->data;
	bool idle = !p->jobs;

	for (size_t g = 0; g < p->groups.n; g++)
		if (p->groups.group[g].moved_ms && p->groups.group[g].n > 1)
			(void)add_job(p, JOB_ANNOUNCE, p->groups.group[g].adapter[p->groups.group[g].active].name);
	begin_jobs(p, idle);
	if (p->repetitions)
		uv_timer_start(timer, on_again, repeat_after_ms[--p->repetitions], 0);
}

/* From all others: if an earlier move failed, addresses may be anywhere. */
static void add_moves(struct publicnet *p, const struct pnm_group *g)
{
	for (size_t i = 0; i < g->n; i++)
		if (i != g->active) {
			struct job *job = add_job(p, JOB_MOVE, g->adapter[g->active].name);

			(void)snprintf(job->from, sizeof job->from, "%s", g->adapter[i].name);
		}
}

static void on_retry(uv_timer_t *timer)
{
	struct publicnet *p = timer->data;
	bool idle = !p->jobs;

	p->retries = true;
	for (size_t g = 0; g < p->groups.n; g++)
		if (p->groups.group[g].moved_ms)
			add_moves(p, &p->groups.group[g]);
	begin_jobs(p, idle);
	if (!p->jobs)
		jobs_done(p);
}

const char *publicnet_fault(const struct publicnet *p) { return *p->fault ? p->fault : NULL; }

static void add_ping(struct publicnet *p, enum pnm_ping ping, const char *adapter)
{
	struct job *job = add_job(p, JOB_PING, adapter);

	job->ping = ping;
	p->config.peers(p->config.ctx, &job->hosts);
}

static void take(struct publicnet *p, struct pnm_group *g, const struct pnm_actions *a)
{
	for (size_t i = 0; i < g->n; i++) {
		if (a->up & (1u << i))
			(void)add_job(p, JOB_UP, g->adapter[i].name);
		if (a->try & (1u << i))
			add_ping(p, PNM_PING_HOSTS, g->adapter[i].name);
	}
	if (a->ping != PNM_PING_NONE)
		add_ping(p, a->ping, g->adapter[a->ping_on].name);
	if (a->move) {
		add_moves(p, g);
		log_warn("Public network group %s: adapter %s takes over from %s", g->name, g->adapter[g->active].name, g->adapter[a->from].name);
		p->repetitions = ARRAY_SIZE(repeat_after_ms);
		uv_timer_start(&p->again, on_again, repeat_after_ms[--p->repetitions], 0);
	}
	for (size_t i = 0; i < g->n; i++)
		if (a->down & (1u << i))
			(void)add_job(p, JOB_DOWN, g->adapter[i].name);
}

static void step(struct publicnet *p, struct pnm_group *g, uint64_t now, uint64_t *due)
{
	enum pnm_status before = g->status;
	struct pnm_actions a;

	pnm_step(g, &p->params, now, &a);
	take(p, g, &a);
	if (g->status == PNM_DOWN && before != PNM_DOWN)
		log_err("Public network group %s is down: no adapter works", g->name);
	else if (g->status == PNM_OK && before == PNM_DOWN)
		log_info("Public network group %s works again, on %s", g->name, g->adapter[g->active].name);
	*due = *due ? MIN(*due, a.due_ms) : a.due_ms;
}

static void on_timer(uv_timer_t *timer) { step_all(timer->data); }

static void step_all(struct publicnet *p)
{
	uint64_t now = clock_ms(CLOCK_MONOTONIC), due = 0;
	bool idle = !p->jobs;

	read_adapters(p);
	for (size_t g = 0; g < p->groups.n; g++)
		if (p->groups.group[g].n)
			step(p, &p->groups.group[g], now, &due);
	begin_jobs(p, idle);
	if (due)
		uv_timer_start(&p->timer, on_timer, due > now ? due - now : 1, 0);
	else
		uv_timer_stop(&p->timer);
	tell(p);
}

/* ---- groups ---- */

static bool has_same_adapters(const struct pnm_group *a, const struct pnm_group *b)
{
	bool same = a->n == b->n && streq(a->name, b->name);

	for (size_t i = 0; i < a->n && same; i++)
		same = streq(a->adapter[i].name, b->adapter[i].name);
	return same;
}

static void use_files(struct publicnet *p, const struct pnm_files *files)
{
	struct pnm_config *old = xcalloc(1, sizeof *old);

	*old = p->groups;
	p->params = files->params;
	p->groups = files->groups;
	p->file_error = files->error;
	if (files->error.code) {
		log_err("%s", files->error.text);
		uv_timer_start(&p->reread.timer, on_reread, REREAD_MS, REREAD_MS);
	} else {
		uv_timer_stop(&p->reread.timer);
	}
	p->configured = p->groups.n;
	for (size_t g = 0; g < p->groups.n; g++)
		for (size_t i = 0; i < old->n; i++)
			if (has_same_adapters(&p->groups.group[g], &old->group[i]))
				p->groups.group[g] = old->group[i];
	for (size_t g = 0; g < old->n; g++)
		for (size_t i = 0; i < old->group[g].n; i++)
			if (old->group[g].adapter[i].rest == PNM_RESTS)         /* it may have left its group */
				(void)add_job(p, JOB_UP, old->group[g].adapter[i].name);
	free(old);
	for (size_t g = 0; g < p->groups.n; g++)
		for (size_t i = 0; i < p->groups.group[g].n; i++)
			(void)add_job(p, JOB_UP, p->groups.group[g].adapter[i].name);
}

static void free_name(const struct publicnet *p, char ret[16])
{
	for (int n = 0, used = 1; used; n++) {
		(void)snprintf(ret, 16, "nafo%d", n);
		used = 0;
		for (size_t g = 0; g < p->groups.n; g++)
			used |= streq(p->groups.group[g].name, ret);
	}
}

/* In a new group the adapter is active that has the addresses of the node. */
static void find_active(const struct publicnet *p, struct pnm_group *g)
{
	for (size_t i = 0; i < g->n && !g->look_ms && !g->test.on; i++)
		if (strlist_has(&p->adapters, g->adapter[i].name)) {
			g->active = i;
			return;
		}
}

/* Groups of single adapters come and go with their adapters. */
static void make_groups(struct publicnet *p)
{
	for (size_t g = 0; g < p->configured; g++)
		find_active(p, &p->groups.group[g]);
	for (size_t g = p->configured; g < p->groups.n;) {
		if (strlist_has(&p->adapters, p->groups.group[g].adapter[0].name)) {
			g++;
			continue;
		}
		memmove(&p->groups.group[g], &p->groups.group[g + 1], (p->groups.n - g - 1) * sizeof p->groups.group[0]);
		p->groups.n--;
	}
	for (size_t i = 0; i < p->adapters.n && p->groups.n < PNM_GROUPS_MAX; i++) {
		char name[16];

		if (find(p, p->adapters.v[i]))
			continue;
		free_name(p, name);
		pnm_init(&p->groups.group[p->groups.n], name);
		(void)pnm_add(&p->groups.group[p->groups.n++], p->adapters.v[i]);
	}
}

void publicnet_adapters(struct publicnet *p, const struct strlist *names)
{
	strlist_done(&p->adapters);
	for (size_t i = 0; i < names->n; i++)
		strlist_add(&p->adapters, names->v[i]);
	make_groups(p);
	step_all(p);
}

static void change_files(struct publicnet *p, const struct pnm_files *files)
{
	bool idle = !p->jobs;

	use_files(p, files);
	make_groups(p);
	begin_jobs(p, idle);
	step_all(p);
	p->config.changed(p->config.ctx);
}

void publicnet_reload(struct publicnet *p)
{
	_cleanup_free_ struct pnm_files *files = pnm_files_new();

	pnm_files_read(files);
	p->reread.stale = true;
	change_files(p, files);
}

static void reread_files(uv_work_t *work) { pnm_files_read(((struct publicnet *)work->data)->reread.files); }

static void reread_done(uv_work_t *work, int status)
{
	struct publicnet *p = work->data;

	p->reread.busy = false;
	if (!p->reread.stale && !streq(p->reread.files->error.text, p->file_error.text))
		change_files(p, p->reread.files);
}

static void on_reread(uv_timer_t *timer)
{
	struct publicnet *p = timer->data;

	if (p->reread.busy)
		return;
	p->reread.busy = true;
	p->reread.stale = false;
	uv_queue_work(p->config.loop, &p->reread.work, reread_files, reread_done);
}

const char *publicnet_file_fault(const struct publicnet *p) { return p->file_error.code ? p->file_error.text : NULL; }

int publicnet_switch(struct publicnet *p, const char *group, const char *adapter, struct err *err)
{
	struct pnm_actions a;
	bool idle = !p->jobs;

	read_adapters(p);
	for (size_t g = 0; g < p->groups.n; g++)
		for (size_t i = 0; i < p->groups.group[g].n && streq(p->groups.group[g].name, group); i++) {
			struct pnm_group *of = &p->groups.group[g];

			if (!streq(of->adapter[i].name, adapter))
				continue;
			if (!of->adapter[i].carrier)
				return err_set(err, -EINVAL, "%s has no carrier", adapter);
			pnm_switch(of, i, clock_ms(CLOCK_MONOTONIC), &a);
			take(p, of, &a);
			begin_jobs(p, idle);
			step_all(p);
			return 0;
		}
	return err_set(err, -EINVAL, "there is no group %s with an adapter %s on this node", group, adapter);
}

struct publicnet *publicnet_new(const struct publicnet_config *config)
{
	struct publicnet *p = xcalloc(1, sizeof *p);

	*p = (struct publicnet) { .config = *config, .params = PNM_DEFAULTS, .fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0) };
	p->timer.data = p->again.data = p->retry.data = p->work.data = p->reread.timer.data = p->reread.work.data = p;
	uv_timer_init(config->loop, &p->timer);
	uv_timer_init(config->loop, &p->again);
	uv_timer_init(config->loop, &p->retry);
	uv_timer_init(config->loop, &p->reread.timer);
	p->reread.files = pnm_files_new();
	pnm_files_read(p->reread.files);
	use_files(p, p->reread.files);
	begin_jobs(p, true);
	return p;
}

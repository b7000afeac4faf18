/* The server: Start, Stop, and the action that the process monitor runs when the server has died. */
#include "agent.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <syslog.h>
#include <unistd.h>

#define LOOK_AGAIN_MS 100
#define SERVER "/usr/cluster/lib/sc/postgresql-server"  /* its first lines explain it; your agent runs your own server here */

/* The settings that Start and Stop need. */
struct server {
	char user[TEXT_MAX], bin[TEXT_MAX], data[TEXT_MAX];
};

static int server_read(const struct agent *a, struct server *s)
{
	if (property(a, "Db_user", s->user, sizeof s->user) != 0 || property(a, "Bin_dir", s->bin, sizeof s->bin) != 0 ||
	    property(a, "Data_dir", s->data, sizeof s->data) != 0)
		return fail("cannot read the properties Db_user, Bin_dir and Data_dir");
	return 0;
}

static int note_up(const struct agent *a)
{
	int fd;

	(void)mkdir(RUN_DIR, 0755);
	fd = open(a->up, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0)
		return fail("cannot write %s: %s", a->up, strerror(errno));
	close(fd);
	return 0;
}

/* Starts the server directly, without pg_ctl, so that the process monitor monitors it and all its descendants.
 * The server listens only on the logical host name, so that several servers can run on one node,
 * and on a socket in its data directory, for the probe.  -n 0 -a: when the server has died, action() decides whether to restart it. */
static int launch(const struct agent *a, const struct server *s)
{
	char act[4 * TEXT_MAX], number[16], names[TEXT_MAX], listen_on[TEXT_MAX + 32];
	const char *words[] = { "-n", "0", "-a", act, SERVER, "run", s->user, s->bin, s->data, "-p", number, "-c", listen_on, "-k", s->data, NULL };

	if (hosts(a, names, sizeof names) != 0)
		return fail("there is no address resource in group %s: add a logical host name first", a->group);
	snprintf(act, sizeof act, "%s/postgresql_action -R %s -G %s -T %s", a->bin, a->resource, a->group, a->type);
	snprintf(number, sizeof number, "%d", port(a));
	snprintf(listen_on, sizeof listen_on, "listen_addresses=%s", names);
	return pmf("-c", a->svc, words) == 0 ? 0 : fail("cannot start %s/postgres", s->bin);
}

/* Returns 0 only when the server answers, because dependent resources start then.  There is no time limit here: recovery after a crash can
 * take long, and the cluster kills this method at Start_timeout and runs Stop. */
int svc_start(const struct agent *a)
{
	char version[TEXT_MAX + 32];
	struct server s;

	if (validate(a) != 0 || server_read(a, &s) != 0)
		return 1;
	snprintf(version, sizeof version, "%s/PG_VERSION", s.data);
	if (access(version, F_OK) != 0)
		return fail("there is no database in %s: depend on the resource of its disk, or run initdb", s.data);
	if (!pmf_has(a->svc) && launch(a, &s) != 0)
		return 1;
	while (!probe(a, NULL, 0) || !pmf_has(a->svc)) {
		if (!pmf_has(a->svc))
			return fail("the server ended during the start; see its log (log_destination in postgresql.conf)");
		pause_ms(LOOK_AGAIN_MS);
	}
	if (note_up(a) != 0)
		return 1;
	set_status(a, SCHA_RSSTATUS_OK, "The server answers");
	return 0;
}

/* Returns 0 if no process of the server is left, even if it never ran.  First it ends the monitoring.  CONT wakes a suspended server, so that
 * it can react.  Then pg_ctl asks for a fast shutdown, which disconnects the clients and writes a checkpoint.  It has 80 % of the time.  Then
 * the server is killed.  It recovers from its log at the next start: that takes time, but no data are lost. */
int svc_stop(const struct agent *a)
{
	int limit_s = number(a, "Stop_timeout", 60), rc;
	char limit[16];
	struct server s;

	(void)unlink(a->up);
	if (!pmf_has(a->svc))
		return 0;
	(void)pmf("-s", a->svc, (const char *[]) { "CONT", NULL });
	if (server_read(a, &s) == 0) {
		snprintf(limit, sizeof limit, "%d", limit_s * 8 / 10);
		rc = run(NULL, limit_s * 8 / 10, (const char *[]) { SERVER, "stop", s.user, s.bin, s.data, "-w", "-t", limit, NULL });
		if (rc == 0 && (pmf("-s", a->svc, (const char *[]) { "-w", "1", NULL }) == 0 || !pmf_has(a->svc)))
			return 0;
		note(LOG_WARNING, "the server did not shut down in time (pg_ctl: %d): killing it", rc);
	}
	if (pmf_end(a->svc, "KILL", limit_s * 15 / 100) != 0)
		return fail("processes of the server are still running and cannot be killed: pmfadm -l %s", a->svc);
	return 0;
}

/* The process monitor runs this when the server has died.  0: it restarts the server at once, much sooner than the next probe.  If the server
 * dies during Start, Start fails, and the cluster acts as set in Failover_mode. */
int action(const struct agent *a)
{
	if (access(a->up, F_OK) != 0)
		return 1;
	note(LOG_ERR, "the server has died");
	set_status(a, SCHA_RSSTATUS_FAULTED, "The server has died");
	return recover(a, SCHA_RESOURCE_IS_RESTARTED);
}

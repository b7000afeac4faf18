/* A new copy, by mariadb-backup on the primary.  The replica asks for it by a sign, and listens on the port
 * of its stopped server.  The primary connects to that port.  transfer.c and mariadb_data do the rest. */
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <sys/wait.h>

#include "base/log.h"
#include "base/psk.h"
#include "databases/engines/mariadb/store.h"

#define SIGN "copy"

bool maria_has_backup(const struct instance *in)
{
	_cleanup_free_ char *backup = maria_program(in, "mariadb-backup"),
			    *stream = maria_program(in, "mbstream");

	return access(backup, X_OK) == 0 && access(stream, X_OK) == 0;
}

/* host: of the receiver, or "" to be the receiver. */
static pid_t spawn_transfer(struct instance *in, const char *host, const char *argument, struct err *err)
{
	_cleanup_(strlist_done) struct strlist argv = { 0 };
	int r = instance_write(in, "copy.key", in->secret, err);

	if (r < 0)
		return r;
	strlist_take(&argv, xasprintf("%s/mariadb_transfer", in->m->bin_dir));
	if (*host)
		strlist_add(&argv, "--tls");
	strlist_add(&argv, host);
	strlist_take(&argv, xasprintf("%d", in->port));
	strlist_take(&argv, xasprintf("%s/copy.key", in->run_dir));
	strlist_take(&argv, xasprintf("%s/mariadb_data", in->m->bin_dir));
	strlist_add(&argv, *host ? "send" : "copy");
	strlist_take(&argv, maria_program(in, ""));
	strlist_add(&argv, in->data_dir);
	strlist_add(&argv, in->run_dir);
	strlist_add(&argv, argument);
	maria_setting_dirs(in, &argv);
	return instance_spawn(in, (const char *const *)argv.v, NULL, SIGKILL, err);
}

/* ---- the replica ---- */

int maria_check_copy(struct instance *in, uint32_t primary, struct err *err)
{
	_cleanup_rows_ MYSQL_RES *row = NULL;
	int r;

	if (!maria_has_backup(in))
		return err_set(err, -ENOTSUP, "this node needs a new copy; install mariadb-backup on it");
	r = maria_connect_remote(in, primary, err);
	r = r ?: maria_query(in, &maria.remote, "select is_used_lock('" MARIA_CAN_SEND "') as id", &row, err);
	if (r == 0 && !maria_number(row, "id"))
		return err_set(err, -ENOTSUP,
			       "this node needs a new copy, which %s cannot send; install mariadb-backup "
			       "there, or switch to a node that has it",
			       in->names[primary]);
	return r;
}

static int write_login(const struct instance *in, uint32_t primary, struct err *err)
{
	enum transport transport = maria_transport_to(in, primary);
	_cleanup_free_ char *host = maria_host(in, primary, transport),
			    *tls = maria_transport_lines(in, transport);
	_cleanup_free_ char *text =
		xasprintf("[client]\nprotocol=tcp\nhost=%s\nport=%d\nuser=%s\npassword=%.*s\n%s", host,
			  in->port, REPLICATION_USER, MARIA_PASSWORD, in->secret, tls);

	return MIN(instance_write(in, "copy.cnf", text, err), 0);
}

/* The primary sends one copy for each session. */
pid_t maria_receive_copy(struct instance *in, uint32_t primary, const char *identity, struct err *err)
{
	_cleanup_free_ char *percent = xasprintf("%s/server/copy.percent", in->run_dir);
	int r;

	assert(!in->server && in->memory.state == DATA_BROKEN);
	{
		AS_USER(in);

		(void)unlink(percent); /* of the last copy */
	}
	maria_close(&maria.remote);
	r = maria_check_copy(in, primary, err) ?: write_login(in, primary, err) ?: maria_show_sign(in, SIGN, err);
	return r ?: spawn_transfer(in, "", identity, err);
}

bool maria_other_is_copying(struct instance *in)
{
	uint64_t sessions[NODE_ID_MAX + 1] = { 0 };

	(void)maria_find_signs(in, SIGN, sessions);
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		if (sessions[id] && id != in->self)
			return true;
	return false;
}

/* ---- the primary ---- */

void maria_offer_copies(struct instance *in)
{
	(void)maria_ask(in,
			maria_has_backup(in) ? "do is_used_lock('" MARIA_CAN_SEND "') <=> connection_id() or"
					       " get_lock('" MARIA_CAN_SEND "', 0)"
					     : "do release_all_locks()",
			NULL, NULL); /* maria_maintain() does it again */
}

static void note_copy_sent(const struct instance *in)
{
	maria.copies_cut = 0;
	maria_archive_soon(in);
}

/* A sender leads a group of processes, and the keeper inherits those that outlive it. */
static void reap_sender(struct instance *in, uint32_t node)
{
	_cleanup_free_ char *sql = xasprintf("kill connection %" PRIu64, maria.senders[node].session);
	pid_t pid = maria.senders[node].pid, ended;
	int status = 0;

	while ((ended = waitpid(-pid, &status, WNOHANG)) > 0)
		if (ended == pid && status == 0)
			note_copy_sent(in);
		else if (ended == pid)
			log_warn("the copy for %s has failed; see %s", in->names[node] ?: "a node",
				 in->log_path);
	if (ended == 0 || kill(pid, 0) == 0) /* it has no group yet right after its start */
		return;
	maria.senders[node].pid = 0;
	(void)maria_ask(in, sql, NULL, NULL); /* the sign goes, also if its node is dead */
}

static void begin_sender(struct instance *in, uint32_t node, uint64_t session)
{
	_cleanup_free_ char *host = instance_host(in, node), *socket = maria_socket(in);
	struct err err = { 0 };
	pid_t pid = spawn_transfer(in, host, socket, &err);

	maria.senders[node].session = session;
	maria.senders[node].pid = MAX(pid, 0);
	if (pid < 0)
		log_err("%s", err.text);
	else
		log_notice("sending a copy to %s", in->names[node]);
}

bool maria_send_copies(struct instance *in)
{
	uint64_t sessions[NODE_ID_MAX + 1] = { 0 };
	bool sends = false;

	assert(maria.primary);
	(void)maria_find_signs(in, SIGN, sessions); /* the next look finds them */
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++) {
		bool is_new = sessions[id] > maria.senders[id].session;

		if (maria.senders[id].pid && is_new)
			(void)kill(-maria.senders[id].pid, SIGKILL);
		if (maria.senders[id].pid)
			reap_sender(in, id);
		if (!maria.senders[id].pid && is_new)
			begin_sender(in, id, sessions[id]);
		sends |= maria.senders[id].pid != 0;
	}
	return sends;
}

void maria_end_copies(void)
{
	for (uint32_t id = 1; id <= NODE_ID_MAX; id++)
		if (maria.senders[id].pid)
			(void)kill(-maria.senders[id].pid, SIGKILL);
}

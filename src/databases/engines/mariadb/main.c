/* PARHELION.mariadb_replica. */
#include "databases/engines/mariadb/maria.h"
#include "databases/engines/mariadb/store.h"

struct maria maria;

int main(int argc, char **argv)
{
	static const struct database mariadb = {
		.error_marks = { "ERROR", "error:", "FATAL:" },
		.traits = { .counts_transactions = true, .asks_for_position = true },
		.tables = &maria_tables,
		.backups = &maria_backups,
		.sessions = &maria_sessions,
		.validate = maria_validate,
		.can_offer_tls = maria_can_offer_tls,
		.inspect = maria_inspect,
		.begin_job = maria_begin_job,
		.copied_percent = maria_copied_percent,
		.start = maria_start,
		.stop = maria_stop,
		.ended = maria_ended,
		.configure = maria_configure,
		.maintain = maria_maintain,
		.probe = maria_probe,
		.list_dirs = maria_list_dirs,
		.disconnect = maria_disconnect,
		.position = maria_position,
		.compare = maria_compare,
		.follow = maria_follow,
		.look_upstream = maria_look_upstream,
		.promote = maria_promote,
		.wait_for = maria_wait_for,
		.waits_for = maria_waits_for,
		.look_at_replicas = maria_look_at_replicas,
		.prepare_stop = maria_prepare_stop,
	};

	return replica_main(&mariadb, argc, argv);
}

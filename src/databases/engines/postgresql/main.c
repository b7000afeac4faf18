/* PARHELION.postgresql_replica and PARHELION.pooler. */
#include "databases/engines/postgresql/peer.h"
#include "databases/engines/postgresql/pgbackrest.h"
#include "databases/engines/postgresql/pooler.h"

struct pg pg;

int main(int argc, char **argv)
{
	static const struct database postgresql = {
		.error_marks = { "PANIC:", "FATAL:", "error:" },
		.noise_marks = { "FATAL:  the database system is ",
				 "FATAL:  could not connect to the primary" },
		.traits = { .counts_acks = true, .copies_beside = true },
		.tables = &pg_tables,
		.upgrader = &pg_upgrader,
		.backups = &pg_backups,
		.sessions = &pg_sessions,
		.validate = pg_validate,
		.can_offer_tls = pg_can_offer_tls,
		.peer_tool = peer_tool_run,
		.sound_peer = peer_sound,
		.refuse_writes = pg_refuse_writes,
		.inspect = pg_inspect,
		.begin_job = pg_begin_job,
		.copied_percent = pg_copied_percent,
		.start_loses = unlogged_can_be_kept,
		.start = pg_start,
		.stop = pg_stop,
		.ended = pg_ended,
		.leave = pg_leave_adoption,
		.configure = pg_configure,
		.maintain = pg_maintain,
		.keep_slots = pg_keep_slots,
		.list_signs = pg_list_signs,
		.probe = pg_probe,
		.list_dirs = pg_list_dirs,
		.disconnect = pg_disconnect,
		.position = pg_position,
		.compare = pg_compare,
		.follow = pg_follow,
		.look_upstream = pg_look_upstream,
		.promote = pg_promote,
		.wait_for = pg_wait_for,
		.waits_for = pg_waits_for,
		.look_at_replicas = pg_look_at_replicas,
		.prepare_stop = pg_prepare_stop,
		.end_sessions = pg_end_sessions,
	};

	if (text_after(basename(argv[0]), "pooler_"))
		return pooler_main(argc, argv);
	return replica_main(&postgresql, argc, argv);
}

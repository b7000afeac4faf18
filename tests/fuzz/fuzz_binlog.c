/* libFuzzer target: any input as a binlog of MariaDB, and as a list of GTIDs.  The reader must find each
 * transaction, and take its GTID from inside its event.  It does not look at checksums. */
#include <inttypes.h>

#include "databases/engines/mariadb/binlog.h"
#include "databases/engines/mariadb/event_status.h"
#include "input.h"
#include "scratch.h"

enum { TYPE_AT = 4, SERVER_AT = 5, SIZE_AT = 9, BODY_AT = 19, DOMAIN_AT = 27, GTID_END = 31 };
enum { EVENT_GTID = 162 };

static uint64_t number_at(const struct input *file, uint64_t offset, size_t bytes)
{
	uint64_t number = 0;

	assert(offset + bytes <= file->size);
	while (bytes--)
		number = number << 8 | file->data[offset + bytes];
	return number;
}

static uint64_t find_gtid_event(const struct input *file, uint64_t offset)
{
	while (offset < file->size && number_at(file, offset + TYPE_AT, 1) != EVENT_GTID)
		offset += number_at(file, offset + SIZE_AT, 4);
	return offset;
}

static void check_transaction(const struct input *file, uint64_t offset, const struct transaction *found)
{
	assert(found->offset == offset && number_at(file, offset + SIZE_AT, 4) >= GTID_END);
	assert(found->time == (int64_t)number_at(file, offset, 4));
	assert(found->gtid.server == number_at(file, offset + SERVER_AT, 4));
	assert(found->gtid.number == number_at(file, offset + BODY_AT, 8));
	assert(found->gtid.domain == number_at(file, offset + DOMAIN_AT, 4));
}

/* Backups take positions from binlogs, and keepers from lists of GTIDs.  Both must agree. */
static void check_position(const struct gtid_state *state)
{
	struct log_position of_log = gtid_state_position(state), of_list;
	_cleanup_(buf_done) struct buf list = { 0 };

	for (size_t i = 0; i < state->n; i++)
		buf_printf(&list, "%u-%u-%" PRIu64 ",", state->v[i].domain, state->v[i].server,
			   state->v[i].number);
	of_list = maria_parse_position(list.s ?: "");
	assert(of_list.major == (of_log.major ?: 1) && of_list.minor == of_log.minor);
}

static void read_binlog(const struct input *file)
{
	_cleanup_free_ char *path = scratch_path("binlog");
	_cleanup_(binlog_done) struct binlog log = { 0 };
	struct transaction found;
	struct err err = { 0 };
	uint64_t offset;
	int r;

	scratch_write("binlog", file->data, file->size);
	r = binlog_open(path, &log, &err);
	assert(r < 0 ||
	       (uint64_t)ftello(log.file) <= log.offset); /* the list of GTIDs ends inside its event */
	for (offset = log.offset; r >= 0 && (r = binlog_next(&log, &found, &err)) == 1; offset = log.offset)
		check_transaction(file, find_gtid_event(file, offset), &found);
	assert(r < 0 ? *err.text : find_gtid_event(file, offset) >= file->size);
	check_position(&log.state);
}

static void read_statements(void)
{
	_cleanup_free_ char *path = scratch_path("binlog");
	_cleanup_(binlog_done) struct binlog log = { 0 };
	_cleanup_json_ json_t *statuses = json_object();
	struct statement statement;
	int r = binlog_open(path, &log, NULL);

	while (r >= 0 && (r = binlog_next_statement(&log, &statement, NULL)) == 1)
		event_status_follow(statuses, statement.database, statement.text);
}

static void read_lists(struct input in)
{
	_cleanup_free_ char *logged = input_take_text(&in), *applied = input_take_text(&in);
	_cleanup_free_ char *from_primary = gtid_from_primary(logged, applied);
	_cleanup_free_ char *again = gtid_from_primary(from_primary, "");

	assert(streq(again, from_primary) && !gtid_find(from_primary, MARIA_OWN_DOMAIN).number);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	read_binlog(&(struct input){ data, size });
	read_statements();
	read_lists((struct input){ data, size });
	return 0;
}

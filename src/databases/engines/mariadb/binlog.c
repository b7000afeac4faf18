/* The file has four bytes of magic, and then events.  All numbers are little-endian.
 *
 *     event       time 4, type 1, server 4, size 4, next 4, flags 2, and its body
 *     FORMAT      ..., kind of checksum 1, checksum 4; with a kind, each event ends with 4 bytes of checksum
 *     QUERY       8, length of the database 1, 2, length of the variables 2, variables, database, NUL, text
 *     GTID        number 8, domain 4
 *     GTID_LIST   count 4, of which 28 bits count; for each: domain 4, server 4, number 8 */
#include "databases/engines/mariadb/binlog.h"

#include <errno.h>
#include <zlib.h>

enum { HEADER_BYTES = 19, EVENT_GTID = 162, EVENT_GTID_LIST = 163, EVENT_START_ENCRYPTION = 164 };
enum { EVENT_QUERY = 2, EVENT_FORMAT = 15, EVENT_PACKED_QUERY = 165, CHECKSUM_BYTES = 4 };

struct binlog_event {
	uint64_t offset;
	uint32_t time, type, server;
};

bool gtid_state_add(struct gtid_state *state, struct gtid gtid)
{
	size_t i = 0;

	while (i < state->n && state->v[i].domain != gtid.domain)
		i++;
	if (i == DOMAINS_MAX)
		return false;
	if (i == state->n || state->v[i].number < gtid.number)
		state->v[i] = gtid;
	state->n = MAX(state->n, i + 1);
	return true;
}

struct log_position gtid_state_position(const struct gtid_state *state)
{
	struct log_position position = { .major = 1 };

	for (size_t i = 0; i < state->n; i++) {
		if (state->v[i].domain == MARIA_TERM_DOMAIN)
			position.major = state->v[i].number;
		if (state->v[i].domain != MARIA_OWN_DOMAIN)
			position.minor += state->v[i].number;
	}
	return position;
}

/* The end of the file shows in feof(). */
static uint64_t read_number(struct binlog *log, int bytes)
{
	uint64_t number = 0;

	for (int i = 0; i < bytes; i++)
		number |= (uint64_t)(getc(log->file) & 0xFF) << 8 * i;
	return number;
}

static int refuse_damage(struct err *err)
{
	return err_set(err, -EBADMSG, "a binary log is damaged, or has more than %d domains", DOMAINS_MAX);
}

/* Leaves the file at the body.  0: the file ends. */
static int read_event(struct binlog *log, struct binlog_event *ret, struct err *err)
{
	uint64_t size;

	if (fseeko(log->file, (off_t)log->offset, SEEK_SET) < 0)
		return refuse_damage(err);
	if (ungetc(getc(log->file), log->file) == EOF)
		return ferror(log->file) ? refuse_damage(err) : 0;
	ret->offset = log->offset;
	ret->time = (uint32_t)read_number(log, 4);
	ret->type = (uint32_t)read_number(log, 1);
	ret->server = (uint32_t)read_number(log, 4);
	size = read_number(log, 4);
	(void)read_number(log, 6);
	log->offset += size;
	return size < HEADER_BYTES || feof(log->file) || ferror(log->file) ? refuse_damage(err) : 1;
}

/* Has a read gone past the end of the event, or of the file? */
static bool has_overrun(const struct binlog *log)
{
	return feof(log->file) || (uint64_t)ftello(log->file) > log->offset;
}

static int read_gtid_list(struct binlog *log, struct err *err)
{
	for (uint64_t count = read_number(log, 4) & 0x0FFFFFFF; count; count--) {
		struct gtid gtid;

		gtid.domain = (uint32_t)read_number(log, 4);
		gtid.server = (uint32_t)read_number(log, 4);
		gtid.number = read_number(log, 8);
		if (has_overrun(log) || !gtid_state_add(&log->state, gtid))
			return refuse_damage(err);
	}
	return has_overrun(log) ? refuse_damage(err) : 0;
}

static void read_format(struct binlog *log)
{
	log->format_end = log->offset;
	log->has_checksums = fseeko(log->file, (off_t)log->offset - CHECKSUM_BYTES - 1, SEEK_SET) == 0 &&
			     read_number(log, 1);
}

int binlog_open(const char *path, struct binlog *ret, struct err *err)
{
	char magic[sizeof BINLOG_MAGIC] = "";
	struct binlog_event event = { 0 };
	int r;

	*ret = (struct binlog){ .file = fopen(path, "re"), .offset = strlen(BINLOG_MAGIC) };
	if (!ret->file)
		return err_set(err, -errno, "cannot read %s: %s", path, strerror(errno));
	if (fread(magic, strlen(BINLOG_MAGIC), 1, ret->file) != 1 || !streq(magic, BINLOG_MAGIC))
		return refuse_damage(err);
	while ((r = read_event(ret, &event, err)) == 1) {
		if (event.type == EVENT_START_ENCRYPTION)
			return err_set(err, -ENOTSUP, "backups do not work with encrypt_binlog");
		if (event.type == EVENT_FORMAT)
			read_format(ret);
		if (event.type == EVENT_GTID_LIST)
			return read_gtid_list(ret, err);
	}
	return r ?: refuse_damage(err);
}

int binlog_next(struct binlog *log, struct transaction *ret, struct err *err)
{
	struct binlog_event event = { 0 };
	int r;

	while ((r = read_event(log, &event, err)) == 1 && event.type != EVENT_GTID)
		;
	if (r <= 0)
		return r;
	*ret = (struct transaction){ .offset = event.offset,
				     .time = event.time,
				     .gtid.server = event.server };
	ret->gtid.number = read_number(log, 8);
	ret->gtid.domain = (uint32_t)read_number(log, 4);
	return has_overrun(log) || !gtid_state_add(&log->state, ret->gtid) ? refuse_damage(err) : 1;
}

/* With log_bin_compress.  The low bits of the first byte count the bytes of the length that follows. */
static void unpack_text(char text[static STATEMENT_BYTES], size_t len)
{
	size_t header = MIN(len, (size_t)1 + (*text & 7));
	char plain[STATEMENT_BYTES] = "";

	(void)uncompress((Bytef *)plain, &(uLongf){ sizeof plain - 1 }, (const Bytef *)text + header,
			 len - header);
	memcpy(text, plain, sizeof plain);
}

int binlog_next_statement(struct binlog *log, struct statement *ret, struct err *err)
{
	struct binlog_event event = { 0 };
	size_t name_len, len;
	int64_t left;
	int r;

	while ((r = read_event(log, &event, err)) == 1 && event.type != EVENT_QUERY &&
	       event.type != EVENT_PACKED_QUERY)
		if (event.type == EVENT_FORMAT)
			read_format(log);
	if (r <= 0)
		return r;
	(void)read_number(log, 8);
	name_len = read_number(log, 3) & 0xFF;
	if (fseeko(log->file, (off_t)read_number(log, 2), SEEK_CUR) < 0 ||
	    fread(ret->database, name_len + 1, 1, log->file) != 1)
		return refuse_damage(err);
	left = (int64_t)log->offset - ftello(log->file) - (log->has_checksums ? CHECKSUM_BYTES : 0);
	if (left < 0)
		return refuse_damage(err);
	len = fread(ret->text, 1, MIN((size_t)left, sizeof ret->text - 1), log->file);
	ret->database[name_len] = ret->text[len] = '\0';
	if (event.type == EVENT_PACKED_QUERY)
		unpack_text(ret->text, len);
	return 1;
}

void binlog_done(struct binlog *log)
{
	if (log->file)
		(void)fclose(TAKE_PTR(log->file));
}

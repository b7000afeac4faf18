#include "databases/engines/postgresql/wal.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/file.h"
#include "base/scan.h"

enum { PAGE = 8192, PAGE_HEADER = 24, LONG_PAGE_HEADER = 40, SEGMENT_NAME = 24, ANCESTORS_MAX = 64 };
enum { PAGE_CONTINUES = 0x1, PAGE_OVERWRITES = 0x8, XLOG_MANAGER = 0, XLOG_SWITCH = 0x40 };
enum { XACT_MANAGER = 1, XACT_KIND = 0x70, XACT_COMMIT = 0x00, XACT_COMMIT_PREPARED = 0x30 };
enum { SEGMENT_MAX = 1 << 30 }; /* bytes, as in the server */
#define ALIGNED(lsn) (((lsn) + 7) & ~UINT64_C(7))

struct page_header {
	uint16_t magic, info;
	uint32_t timeline;
	uint64_t address;
	uint32_t rest;
};

struct record_header {
	uint32_t length, xid;
	uint64_t previous;
	uint8_t info, manager, padding[2];
	uint32_t crc;
};

/* ---- the control file and the histories ---- */

long data_version(const char *data_dir)
{
	char text[16];

	(void)scan_text(text, sizeof text, "%s/PG_VERSION", data_dir);
	return strtol(text, NULL, 10);
}

static int refuse_control(const char *data_dir, const char *path, struct err *err)
{
	long version = data_version(data_dir);

	if (version > 0 && (version < OLDEST_VERSION || version > NEWEST_VERSION))
		return err_set(
			err, -ENOTSUP,
			"%s has data of PostgreSQL %ld, and this release knows only %d to %d; use one of "
			"these versions",
			data_dir, version, OLDEST_VERSION, NEWEST_VERSION);
	return err_set(err, -ENOENT, "%s is damaged", path);
}

/* The server may write it at this moment, so it is read until it stays the same. */
int control_read(const char *data_dir, bool synced, struct control *ret, struct err *err)
{
	_cleanup_free_ char *path = xasprintf("%s/global/pg_control", data_dir);
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	char now[sizeof *ret] = { 0 }, before[sizeof *ret];
	ssize_t n;

	do {
		memcpy(before, now, sizeof now);
		n = fd < 0 ? -1 : pread(fd, now, sizeof now, 0);
	} while (n == sizeof now && memcmp(now, before, sizeof now) != 0);
	if (n < 0 || (synced && fdatasync(fd) < 0))
		return err_set(err, -errno, "cannot read %s: %s", path, strerror(errno));
	memcpy(ret, now, sizeof now);
	if (n != sizeof now || ret->version < 1300 || ret->version > 1800)
		return refuse_control(data_dir, path, err);
	return 0;
}

uint64_t lsn_parse(const char *text)
{
	char *slash;
	uint64_t high = strtoull(text, &slash, 16);

	return *slash == '/' ? high << 32 | strtoull(slash + 1, NULL, 16) : 0;
}

/* Reads the line "TIMELINE END REASON" at *text or the next such one; false: none is left. */
static bool history_next(const char **text, struct wal_end *ret)
{
	while (**text) {
		const char *line = *text;
		char *rest;

		*text += strcspn(line, "\n");
		*text += **text == '\n';
		if (*line < '0' || *line > '9')
			continue;
		ret->timeline = (uint32_t)strtoul(line, &rest, 10);
		ret->lsn = lsn_parse(rest);
		return true;
	}
	return false;
}

uint64_t history_end_of(const char *history, uint32_t timeline)
{
	for (struct wal_end end; history_next(&history, &end);)
		if (end.timeline == timeline)
			return end.lsn;
	return 0;
}

char *history_read(const char *data_dir, uint32_t timeline)
{
	_cleanup_free_ char *path = xasprintf("%s/pg_wal/%08X.history", data_dir, timeline);
	char *text = NULL;
	size_t len;

	return file_read(path, HISTORY_MAX, &text, &len, NULL) == 0 ? text : NULL;
}

static uint32_t timeline_in(const char *name)
{
	char digits[9] = "";

	return strspn(name, "0123456789ABCDEF") >= 8 ? (uint32_t)strtoul(memcpy(digits, name, 8), NULL, 16)
						     : 0;
}

uint32_t wal_newest_timeline(const char *data_dir)
{
	uint32_t newest = 0;

	FOR_NAMES(name, "%s/pg_wal", data_dir)
		if (text_ends_with(name, ".history"))
			newest = MAX(newest, timeline_in(name));
	return newest;
}

/* The size is a power of two; a file that is being written may have another one. */
uint64_t wal_segment_size(const char *data_dir)
{
	uint64_t size = 0;
	int seen = 0;

	FOR_NAMES(name, "%s/pg_wal", data_dir) {
		_cleanup_free_ char *path = xasprintf("%s/pg_wal/%s", data_dir, name);
		struct stat st;

		if (strlen(name) != SEGMENT_NAME || stat(path, &st) < 0 || st.st_size > SEGMENT_MAX ||
		    (st.st_size & (st.st_size - 1)))
			continue;
		size = MAX(size, (uint64_t)st.st_size);
		if (++seen == 3)
			break;
	}
	return size;
}

/* ---- the log ---- */

struct reader {
	const char *data_dir;
	uint64_t segment_size;
	struct {
		uint32_t timeline;
		uint64_t begin;
	} line[ANCESTORS_MAX]; /* the newest first */
	size_t line_count;
	int fd, error;
	uint64_t segment, page_at;
	size_t opened;	/* index in `line` of the timeline of that file */
	uint64_t at;	/* the next byte */
	uint64_t link;	/* where the record before the last one began */
	bool is_commit; /* the last record */
	union {
		struct page_header header;
		char bytes[PAGE];
	} page;
};

static void reader_done(struct reader *r)
{
	if (r->fd >= 0 && fdatasync(r->fd) < 0)
		r->error = errno;
	closep(&r->fd);
	r->fd = -1;
}

static void reader_init(struct reader *r, const char *data_dir, uint32_t timeline)
{
	_cleanup_free_ char *history = history_read(data_dir, timeline);
	const char *text = history ?: "";
	struct wal_end end;

	*r = (struct reader){
		.data_dir = data_dir, .segment_size = wal_segment_size(data_dir), .fd = -1, .line_count = 1
	};
	while (history_next(&text, &end)) {
		r->line[0].timeline = end.timeline;
		r->line_count = MIN(r->line_count + 1, (size_t)ANCESTORS_MAX);
		memmove(r->line + 1, r->line, (r->line_count - 1) * sizeof r->line[0]);
		r->line[0].begin = end.lsn;
	}
	r->line[0].timeline = timeline;
}

/* The first segment of a timeline has a copy of the end of its parent. */
static bool open_segment(struct reader *r, uint64_t segment)
{
	uint64_t in_4_gib = (UINT64_C(1) << 32) / r->segment_size;

	if (r->fd >= 0 && r->segment == segment)
		return true;
	reader_done(r);
	r->segment = segment;
	for (r->opened = 0; r->opened < r->line_count; r->opened++) {
		_cleanup_free_ char *path =
			xasprintf("%s/pg_wal/%08X%08X%08X", r->data_dir, r->line[r->opened].timeline,
				  (unsigned)(segment / in_4_gib), (unsigned)(segment % in_4_gib));

		if (r->line[r->opened].begin / r->segment_size > segment)
			continue;
		r->fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
		if (r->fd >= 0 || errno != ENOENT)
			break;
	}
	if (r->fd < 0 && r->opened < r->line_count)
		r->error = errno;
	return r->fd >= 0;
}

/* Loads the page of the next byte, and skips its header.  A recycled file has pages of another address. */
static bool load_page(struct reader *r)
{
	uint64_t page_at = r->at / PAGE * PAGE, offset = page_at % r->segment_size;
	ssize_t n = PAGE;

	if (page_at != r->page_at)
		n = open_segment(r, page_at / r->segment_size) ? pread(r->fd, &r->page, PAGE, (off_t)offset)
							       : 0;
	if (n < 0)
		r->error = errno;
	r->page_at = page_at;
	if (r->at == page_at)
		r->at += offset ? PAGE_HEADER : LONG_PAGE_HEADER;
	return n == PAGE && r->page.header.address == page_at;
}

static uint32_t crc32c(uint32_t crc, const void *data, size_t len)
{
	static uint32_t table[256];

	for (uint32_t i = 1; !table[255]; i++) {
		uint32_t c = i;

		for (int bit = 0; bit < 8; bit++)
			c = c >> 1 ^ (c & 1 ? 0x82F63B78 : 0);
		table[i] = c;
	}
	for (const uint8_t *byte = data; len--; byte++)
		crc = crc >> 8 ^ table[(crc ^ *byte) & 0xFF];
	return crc;
}

enum found { FOUND, TORN, OVERWRITTEN };

/* Copies the next bytes of a record, or adds them to its checksum. */
static enum found read_part(struct reader *r, size_t len, char *to, uint32_t *crc)
{
	while (len) {
		bool turns = r->at % PAGE == 0;
		size_t n;

		if (!load_page(r))
			return TORN;
		if (turns && !(r->page.header.info & PAGE_CONTINUES))
			return r->page.header.info & PAGE_OVERWRITES ? OVERWRITTEN : TORN;
		n = MIN(len, (size_t)(PAGE - r->at % PAGE));
		if (to)
			to = mempcpy(to, r->page.bytes + r->at % PAGE, n);
		else
			*crc = crc32c(*crc, r->page.bytes + r->at % PAGE, n);
		r->at += n;
		len -= n;
	}
	return FOUND;
}

/* *previous: where the last record began; 0: unknown. */
static enum found read_record(struct reader *r, uint64_t *previous)
{
	struct record_header header = { 0 };
	uint32_t crc = UINT32_MAX;
	enum found found;
	uint64_t begin;

	if (!load_page(r))
		return TORN;
	begin = r->at;
	found = read_part(r, sizeof header, (char *)&header, NULL);
	if (found != FOUND)
		return found;
	if (header.length < sizeof header ||
	    (*previous ? header.previous != *previous : header.previous >= begin))
		return TORN;
	found = read_part(r, header.length - sizeof header, NULL, &crc);
	if (found != FOUND)
		return found;
	if (~crc32c(crc, &header, offsetof(struct record_header, crc)) != header.crc)
		return TORN;
	*previous = begin;
	r->link = header.previous;
	r->is_commit = header.manager == XACT_MANAGER && ((header.info & XACT_KIND) == XACT_COMMIT ||
							  (header.info & XACT_KIND) == XACT_COMMIT_PREPARED);
	r->at = ALIGNED(r->at);
	if (header.manager == XLOG_MANAGER && (header.info & 0xF0) == XLOG_SWITCH)
		r->at = (r->at + r->segment_size - 1) / r->segment_size * r->segment_size;
	return FOUND;
}

/* A replica writes into recycled files, so an old record with a good checksum may follow the end of its log.
 * Only the link back to the record that ends at `lsn` tells a new one from it. */
static bool log_goes_on(struct reader *r, uint64_t lsn)
{
	uint64_t previous = 0;
	enum found found;

	r->at = lsn;
	while ((found = read_record(r, &previous)) == OVERWRITTEN)
		;
	if (found != FOUND)
		return false;
	r->at = r->link;
	previous = 0;
	return read_record(r, &previous) == FOUND && r->at == lsn;
}

/* from 0: from the last checkpoint, which must be there.  -ENODATA: it is not. */
static int scan(const char *data_dir, const struct control *control, uint32_t timeline, uint64_t from,
		struct wal_end *ret)
{
	_cleanup_(reader_done) struct reader r;
	uint64_t previous = 0, end = from;
	bool reads;
	size_t i;

	reader_init(&r, data_dir, timeline);
	reads = r.segment_size && (!from || log_goes_on(&r, from));
	r.at = from ?: control->checkpoint;
	for (enum found found; reads && (found = read_record(&r, &previous)) != TORN;)
		end = found == FOUND ? r.at : end;
	if (!end || !r.segment_size || !open_segment(&r, (end - 1) / r.segment_size))
		return r.error ? -r.error : -ENODATA;
	for (i = r.opened; i + 1 < r.line_count && r.line[i].begin >= end;)
		i++;
	*ret = (struct wal_end){ r.line[i].timeline, end };
	reader_done(&r);
	return -r.error;
}

/* The newest timeline whose history has `ancestor`; without one, `ancestor` itself. */
static uint32_t newest_descendant(const char *data_dir, uint32_t ancestor)
{
	uint32_t newest = ancestor;

	FOR_NAMES(name, "%s/pg_wal", data_dir) {
		uint32_t timeline = text_ends_with(name, ".history") ? timeline_in(name) : 0;
		_cleanup_free_ char *history = timeline > newest ? history_read(data_dir, timeline) : NULL;

		if (history && history_end_of(history, ancestor))
			newest = timeline;
	}
	return newest;
}

/* A checkpoint removes old segments, so the scan counts only if there was none meanwhile. */
int wal_find_end(const char *data_dir, uint64_t from, struct wal_end *ret, struct err *err)
{
	struct control before, after;
	int r = control_read(data_dir, false, &after, err), found = 0;

	for (bool again = true; r == 0 && again; again = before.checkpoint != after.checkpoint) {
		uint32_t timeline = newest_descendant(data_dir, after.timeline);

		before = after;
		found = scan(data_dir, &before, timeline, from > before.checkpoint ? from : 0, ret);
		r = control_read(data_dir, false, &after, err);
	}
	if (r == 0 && found < 0)
		return err_set(err, found, "cannot read the log in %s/pg_wal: %s", data_dir,
			       found == -ENODATA ? "the last checkpoint is missing" : strerror(-found));
	return r;
}

int wal_find_last_commit(const char *data_dir, uint32_t timeline, uint64_t segment, uint64_t limit,
			 uint64_t *ret, struct err *err)
{
	_cleanup_(reader_done) struct reader r;
	uint64_t begin = 0;
	enum found found = TORN;

	reader_init(&r, data_dir, timeline);
	r.at = segment * r.segment_size;
	limit = MIN(limit, r.at + r.segment_size);
	if (r.segment_size && load_page(&r))
		found = read_part(&r, r.page.header.info & PAGE_CONTINUES ? r.page.header.rest : 0, NULL,
				  &(uint32_t){ 0 });
	*ret = 0;
	for (r.at = ALIGNED(r.at); found != TORN && r.at < limit;)
		if ((found = read_record(&r, &begin)) == FOUND && r.is_commit && begin < limit)
			*ret = begin;
	return found == TORN ? err_set(err, -EIO, "cannot read the WAL at " LSN_FORMAT, LSN(r.at)) : 0;
}

int wal_read_tail(const char *data_dir, struct wal_end end, uint64_t limit, struct wal_tail *ret,
		  struct err *err)
{
	_cleanup_(reader_done) struct reader r;
	uint64_t segment_at;

	reader_init(&r, data_dir, end.timeline);
	segment_at = r.segment_size ? (limit - 1) / r.segment_size * r.segment_size : limit;
	for (r.at = limit - 1; limit > segment_at && r.at > segment_at && !load_page(&r); r.at = limit - 1)
		limit = r.page_at;
	ret->from = r.page_at > segment_at ? r.page_at - PAGE : segment_at;
	ret->len = (size_t)(limit - ret->from);
	if (limit <= segment_at ||
	    pread(r.fd, ret->bytes, ret->len, (off_t)(ret->from - segment_at)) != (ssize_t)ret->len)
		return err_set(err, -EIO, "cannot read the end of the log in %s/pg_wal", data_dir);
	return 0;
}

/* The server would look for the end of its log in a segment that it had only begun to receive. */
void wal_drop_empty_timelines(const char *data_dir)
{
	struct control control = { 0 };
	struct wal_end end = { 0 };
	uint32_t newest;

	if (control_read(data_dir, false, &control, NULL) < 0)
		return;
	while ((newest = wal_newest_timeline(data_dir)) > control.timeline) {
		int r = scan(data_dir, &control, newest, 0, &end);

		if (r == 0 ? end.timeline == newest : r != -ENODATA)
			return;
		FOR_NAMES(name, "%s/pg_wal", data_dir) {
			_cleanup_free_ char *path = xasprintf("%s/pg_wal/%s", data_dir, name);

			if (timeline_in(name) == newest && unlink(path) < 0)
				return;
		}
	}
}

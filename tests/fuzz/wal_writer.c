/* The layouts are those of xlogrecord.h and xlog_internal.h in PostgreSQL.  Nothing is shared with the
 * reader, so that a mistake in it shows. */
#include "wal_writer.h"

enum { INFO_AT = 2, ADDRESS_AT = 8, PAGE_HEADER = 24, LONG_PAGE_HEADER = 40 };
enum { FIRST_IS_CONTRECORD = 0x1, FIRST_IS_OVERWRITE_CONTRECORD = 0x8, XLOG_SWITCH = 0x40 };
enum { HEADER_BYTES = 24, GIVEN_BODY_MAX = 64, BODY_MAX = WAL_PAGE + 512 };

struct record {
	uint32_t length, xid;
	uint64_t previous;
	uint8_t info, manager, fate, padding;
	uint32_t crc;
	uint8_t body[BODY_MAX];
};

static size_t round_up(size_t n, size_t unit)
{
	return (n + unit - 1) / unit * unit;
}

static uint32_t crc32c(uint32_t crc, const uint8_t *bytes, size_t size)
{
	static uint32_t table[256];

	for (uint32_t i = 0; !table[255]; i++) {
		table[i] = i;
		for (int bit = 0; bit < 8; bit++)
			table[i] = table[i] >> 1 ^ (table[i] & 1) * 0x82F63B78;
	}
	while (size--)
		crc = crc >> 8 ^ table[(uint8_t)crc ^ *bytes++];
	return crc;
}

/* previous 0: it is the first record. */
static void take_record(struct input *in, uint64_t previous, struct record *ret)
{
	size_t body;

	(void)input_take(in, ret, HEADER_BYTES);
	body = (MAX(ret->length, (uint32_t)HEADER_BYTES) - HEADER_BYTES) % BODY_MAX;
	memset(ret->body, 0, body);
	(void)input_take(in, ret->body, MIN(body, (size_t)GIVEN_BODY_MAX));
	ret->length = (uint32_t)(HEADER_BYTES + body);
	ret->fate = previous ? ret->fate % FATE_COUNT : FATE_WRITTEN;
	ret->previous = previous - (ret->fate == FATE_RECYCLED ? WAL_SEGMENTS * WAL_SEGMENT : 0);
	ret->crc = ~crc32c(crc32c(UINT32_MAX, ret->body, body), (uint8_t *)ret, offsetof(struct record, crc));
	ret->crc ^= ret->fate == FATE_TORN;
}

/* Returns the offset after the header. */
static size_t begin_page(struct wal *wal, size_t at, uint16_t info)
{
	uint64_t address = wal->begin + at;

	memcpy(wal->bytes + at + INFO_AT, &info, sizeof info);
	memcpy(wal->bytes + at + ADDRESS_AT, &address, sizeof address);
	return at + (at % WAL_SEGMENT ? PAGE_HEADER : LONG_PAGE_HEADER);
}

/* Moves *at to the place of the next record.  False: only a part was written. */
static bool put_record(struct wal *wal, const struct record *record, size_t *at)
{
	for (size_t done = 0, n; done < record->length; done += n, *at += n) {
		if (*at == sizeof wal->bytes)
			return false;
		if (*at % WAL_PAGE == 0 && record->fate == FATE_ABANDONED) {
			*at = begin_page(wal, *at, FIRST_IS_OVERWRITE_CONTRECORD);
			return false;
		}
		if (*at % WAL_PAGE == 0)
			*at = begin_page(wal, *at, FIRST_IS_CONTRECORD);
		n = MIN(record->length - done, WAL_PAGE - *at % WAL_PAGE);
		memcpy(wal->bytes + *at, (const uint8_t *)record + done, n);
	}
	*at = round_up(*at, record->manager == 0 && (record->info & 0xF0) == XLOG_SWITCH ? WAL_SEGMENT : 8);
	return true;
}

void wal_write(struct input *records, uint64_t segment, size_t offset, struct wal *ret)
{
	uint64_t previous = 0;
	bool has_ended = false;
	struct record record;
	size_t at;

	memset(ret, 0, sizeof *ret);
	ret->begin = segment * WAL_SEGMENT;
	at = begin_page(ret, offset / WAL_PAGE * WAL_PAGE, 0);
	at = MAX(at, offset / 8 * 8);
	ret->checkpoint = ret->begin + at;
	while (!previous || (records->size && at < sizeof ret->bytes)) {
		size_t record_at = at = at % WAL_PAGE ? at : begin_page(ret, at, 0);

		take_record(records, previous, &record);
		if (!put_record(ret, &record, &at))
			continue;
		previous = ret->begin + record_at;
		has_ended |= record.fate == FATE_TORN || record.fate == FATE_RECYCLED;
		if (!has_ended)
			ret->end = ret->begin + at;
		if (record.fate == FATE_REPLAYED)
			ret->replayed = ret->end;
		if (record.fate == FATE_FORK)
			ret->fork = ret->end;
	}
}

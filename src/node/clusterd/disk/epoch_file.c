/* A slot is a row of 64-bit words in the byte order of the machine:
 *
 *   version 1   magic "EPOCH200"  seq  epoch  keys  synced  amnesia  sum
 *   version 2   magic "EPOCH202"  seq  epoch  keys  synced  amnesia  seen  seen_stamp  sum  clean  clean_sum
 *
 * clean_sum covers sum and clean.  A writer without that list leaves the last two words as they are; then
 * they do not fit, and no node is clean. The record with the number seq is in slot seq % 2. */
#include "node/clusterd/disk/epoch_file.h"

#include <errno.h>
#include <fcntl.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/paths.h"

#define SLOT_BYTES    ((size_t)512)
#define FILE_BYTES    (2 * SLOT_BYTES)
#define READ_MAX      65536
#define MAGIC_1	      0x45504f4348323030ULL
#define MAGIC_2	      0x45504f4348323032ULL
#define LETTERS_SHIFT 24 /* "EPOCH" stays in all versions */

enum word { MAGIC, SEQ, EPOCH, KEYS, SYNCED, AMNESIA, SEEN, SEEN_STAMP, SUM, CLEAN, CLEAN_SUM, WORD_COUNT };
enum slot_state { SLOT_EMPTY, SLOT_VALID, SLOT_DAMAGED, SLOT_NEWER };

static int epoch_fd = -1;
static uint64_t last_seq;
static struct epoch_record last_record;

static uint64_t sum_of(const uint64_t *words, size_t n)
{
	uint64_t sum = 0;

	for (size_t i = 0; i < n; i++)
		sum = (sum ^ words[i]) * 0x9e3779b97f4a7c15ULL;
	return sum;
}

/* Only the magic is wrong: with a known one the checksum fits. */
static bool has_damaged_magic(const uint64_t words[static WORD_COUNT])
{
	uint64_t copy[WORD_COUNT];

	memcpy(copy, words, sizeof copy);
	copy[MAGIC] = MAGIC_2;
	if (copy[SUM] == sum_of(copy, SUM))
		return true;
	copy[MAGIC] = MAGIC_1;
	return copy[SEEN] == sum_of(copy, SEEN);
}

static enum slot_state read_slot(const char *bytes, uint64_t words[static WORD_COUNT])
{
	static const char zero[SLOT_BYTES];

	memcpy(words, bytes, WORD_COUNT * sizeof *words);
	if (memcmp(bytes, zero, sizeof zero) == 0)
		return SLOT_EMPTY;
	if (words[MAGIC] == MAGIC_2)
		return words[SUM] == sum_of(words, SUM) ? SLOT_VALID : SLOT_DAMAGED;
	if (words[MAGIC] == MAGIC_1 && words[SEEN] == sum_of(words, SEEN)) {
		words[SEEN] = words[SYNCED];
		words[SEEN_STAMP] = 0;
		return SLOT_VALID;
	}
	if (words[MAGIC] >> LETTERS_SHIFT == MAGIC_2 >> LETTERS_SHIFT && words[MAGIC] > MAGIC_2)
		return has_damaged_magic(words) ? SLOT_DAMAGED : SLOT_NEWER;
	return SLOT_DAMAGED;
}

/* A writer of version 2 may have begun again with seq 1.  So version 2 is always the newer. */
static bool is_newer(const uint64_t *slot, const uint64_t *than)
{
	return slot[MAGIC] != than[MAGIC] ? slot[MAGIC] > than[MAGIC] : slot[SEQ] > than[SEQ];
}

static int read_slots(const char *bytes, size_t len)
{
	uint64_t best[WORD_COUNT] = { 0 };
	bool damaged = len < FILE_BYTES;

	for (size_t at = 0; at + SLOT_BYTES <= MIN(len, FILE_BYTES); at += SLOT_BYTES) {
		uint64_t words[WORD_COUNT];
		enum slot_state state = read_slot(bytes + at, words);

		if (state == SLOT_NEWER)
			return -EPROTO;
		damaged |= state == SLOT_DAMAGED;
		if (state == SLOT_VALID && is_newer(words, best))
			memcpy(best, words, sizeof best);
	}
	if (len < FILE_BYTES || (damaged && !best[MAGIC]))
		return EPOCH_FILE_DAMAGED;
	last_seq = best[SEQ];
	last_record = (struct epoch_record){ .epoch = best[EPOCH],
					     .keys = best[KEYS],
					     .synced = best[SYNCED],
					     .amnesia = best[AMNESIA],
					     .seen = best[SEEN],
					     .seen_stamp = best[SEEN_STAMP] };
	if (best[CLEAN_SUM] == sum_of(best + SUM, 2))
		last_record.clean = best[CLEAN];
	return best[MAGIC] == MAGIC_1 ? EPOCH_FILE_VERSION_1 : EPOCH_FILE_GOOD;
}

static void fill_slot(uint64_t words[static WORD_COUNT], uint64_t seq, const struct epoch_record *r)
{
	const uint64_t values[] = {
		[MAGIC] = MAGIC_2,    [SEQ] = seq,
		[EPOCH] = r->epoch,   [KEYS] = r->keys,
		[SYNCED] = r->synced, [AMNESIA] = r->amnesia,
		[SEEN] = r->seen,     [SEEN_STAMP] = r->seen_stamp,
	};

	memcpy(words, values, sizeof values);
	words[SUM] = sum_of(words, SUM);
	words[CLEAN] = r->clean;
	words[CLEAN_SUM] = sum_of(words + SUM, 2);
}

/* The whole file is replaced in one step: a power cut must not leave an empty one for a damaged one. */
static int replace_file(const char *path, bool amnesia, struct err *err)
{
	uint64_t words[FILE_BYTES / sizeof(uint64_t)] = { 0 };

	last_seq = 0;
	last_record = (struct epoch_record){ .amnesia = amnesia };
	if (amnesia)
		fill_slot(words, last_seq, &last_record);
	return file_write(path, words, sizeof words, 0600, true, err);
}

int epoch_file_open(struct err *err)
{
	_cleanup_free_ char *path = xstrdup(path_state(PATH_EPOCH)), *copy = xasprintf("%s.damaged", path);
	_cleanup_free_ char *bytes = NULL;
	size_t len = 0;
	int r = file_read(path, READ_MAX, &bytes, &len, err), state;

	if (r < 0 && r != -ENOENT)
		return r;
	state = r == -ENOENT ? EPOCH_FILE_GOOD : read_slots(bytes, len);
	if (state < 0)
		return err_set(err, state, "a newer release has written %s; install that release again",
			       path);
	if (state == EPOCH_FILE_DAMAGED)
		(void)file_write(copy, bytes, len, 0600, true, NULL); /* only for analysis */
	if (r == -ENOENT || state == EPOCH_FILE_DAMAGED)
		r = replace_file(path, state == EPOCH_FILE_DAMAGED, err);
	if (r < 0)
		return r;
	if (epoch_fd >= 0)
		(void)close(epoch_fd);
	epoch_fd = open(path, O_RDWR | O_CLOEXEC);
	if (epoch_fd < 0)
		return err_set(err, -errno, "cannot open %s: %s", path, strerror(errno));
	if (state == EPOCH_FILE_DAMAGED)
		(void)err_set(err, -EBADMSG,
			      "%s is damaged, so this node can join a cluster but not help to form one; "
			      "clusterd(1m) has the cure if no cluster forms",
			      path);
	return state;
}

struct epoch_record epoch_file_record(void)
{
	return last_record;
}

int epoch_file_write(const struct epoch_record *record)
{
	uint64_t words[WORD_COUNT], seq = last_seq + 1;

	fill_slot(words, seq, record);
	errno = 0;
	if (pwrite(epoch_fd, words, sizeof words, (off_t)(seq % 2 * SLOT_BYTES)) != (ssize_t)sizeof words)
		return errno ? -errno : -EIO;
	if (fdatasync(epoch_fd) < 0)
		return -errno;
	last_seq = seq;
	last_record = *record;
	return 0;
}

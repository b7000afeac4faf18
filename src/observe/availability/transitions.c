#include "observe/availability/transitions.h"

#include <inttypes.h>

#include "base/plain.h"

#define NAME_BYTES 256
#define AT_DIGITS  15

enum { FIELD_AT, FIELD_STATE, FIELD_SERVICE, FIELD_GROUP, FIELD_DETAIL, FIELD_COUNT };

static size_t position_of(const struct transitions *all, const char *service)
{
	size_t low = 0, high = all->service_count;

	while (low < high) {
		size_t middle = (low + high) / 2;

		if (strcmp(all->services[middle].name, service) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

const struct service_record *transitions_find(const struct transitions *all, const char *service)
{
	size_t i = position_of(all, service);

	return i < all->service_count && streq(all->services[i].name, service) ? &all->services[i] : NULL;
}

const struct transition *transitions_last(const struct service_record *record, int64_t until_ms)
{
	size_t n = record ? record->n : 0;

	while (n && (record->v[n - 1].at > until_ms || record->v[n - 1].state == STATE_PARKED))
		n--;
	return n ? &record->v[n - 1] : NULL;
}

static void write_line(const char *service, const char *group, const struct transition *t, struct buf *out)
{
	buf_printf(out, "%" PRId64 "\t%s\t%s\t%s\t%s\n", t->at, availability_states[t->state].name, service,
		   group, t->detail);
}

/* ---- dropping ---- */

static void drop_oldest(struct transitions *all, struct service_record *record, size_t n)
{
	for (size_t i = 0; i < n; i++)
		free(record->v[i].detail);
	record->n -= n;
	all->count -= n;
	memmove(record->v, record->v + n, record->n * sizeof *record->v);
}

static void drop_empty_services(struct transitions *all)
{
	size_t kept = 0;

	for (size_t i = 0; i < all->service_count; i++) {
		struct service_record *record = &all->services[i];

		if (record->n) {
			all->services[kept++] = *record;
			continue;
		}
		free(record->name);
		free(record->group);
		free(record->v);
	}
	all->service_count = kept;
}

/* The most transitions that each service may keep. */
static size_t fair_share(const struct transitions *all)
{
	size_t low = 0, high = TRANSITIONS_OF_ONE_MAX;

	while (low < high) {
		size_t share = (low + high + 1) / 2, sum = 0;

		for (size_t i = 0; i < all->service_count; i++)
			sum += MIN(all->services[i].n, share);
		if (sum <= TRANSITIONS_MAX)
			low = share;
		else
			high = share - 1;
	}
	return low;
}

/* The last transition before the limit stays, because its state lasts beyond it. */
void transitions_prune(struct transitions *all, int64_t now_ms)
{
	int64_t limit_ms = (now_ms / 86400000 - AVAILABILITY_DAYS) * 86400000;
	size_t share;

	for (size_t i = 0; i < all->service_count; i++) {
		struct service_record *record = &all->services[i];
		const struct transition *last = transitions_last(record, limit_ms);

		if (last)
			drop_oldest(all, record, (size_t)(last - record->v) + (last->state == STATE_REMOVED));
	}
	share = fair_share(all);
	for (size_t i = 0; i < all->service_count; i++)
		if (all->services[i].n > share)
			drop_oldest(all, &all->services[i], all->services[i].n - share);
	drop_empty_services(all);
}

void transitions_done(struct transitions *all)
{
	for (size_t i = 0; i < all->service_count; i++)
		drop_oldest(all, &all->services[i], all->services[i].n);
	drop_empty_services(all);
	free(all->services);
	buf_done(&all->added);
	*all = (struct transitions){ 0 };
}

/* ---- adding ---- */

static struct service_record *record_of(struct transitions *all, const char *service)
{
	size_t i = position_of(all, service);

	if (transitions_find(all, service))
		return &all->services[i];
	all->services = xrealloc(all->services, (all->service_count + 1) * sizeof *all->services);
	memmove(all->services + i + 1, all->services + i, (all->service_count++ - i) * sizeof *all->services);
	all->services[i] = (struct service_record){ .name = xstrdup(service) };
	return &all->services[i];
}

static int compare(const struct transition *a, const struct transition *b)
{
	if (a->at != b->at)
		return a->at < b->at ? -1 : 1;
	return a->state != b->state ? (int)a->state - (int)b->state : strcmp(a->detail, b->detail);
}

static void insert(struct transitions *all, const char *service, const char *group, struct transition t)
{
	struct service_record *record = record_of(all, service);
	size_t i = 0, end = record->n;

	while (i < end) {
		size_t middle = (i + end) / 2;
		int order = compare(&record->v[middle], &t);

		if (order == 0)
			return;
		if (order < 0)
			i = middle + 1;
		else
			end = middle;
	}
	if (i == 0 && record->n == TRANSITIONS_OF_ONE_MAX)
		return;
	if (i == record->n && !streq(record->group ?: "", group)) {
		free(record->group);
		record->group = xstrdup(group);
	}
	t.detail = xstrdup(t.detail);
	t.hash = (uint32_t)hash_text(
		hash_text(HASH_START ^ (uint64_t)(t.at * STATE_COUNT + t.state), service), t.detail);
	record->v = xrealloc(record->v, (record->n + 1) * sizeof *record->v);
	memmove(record->v + i + 1, record->v + i, (record->n++ - i) * sizeof *record->v);
	record->v[i] = t;
	all->count++;
	write_line(service, group, &t, &all->added);
	if (record->n > TRANSITIONS_OF_ONE_MAX)
		drop_oldest(all, record, 1);
}

void transitions_add(struct transitions *all, const char *service, const char *group, int64_t at,
		     enum availability_state state, const char *detail, struct buf *line)
{
	char plain[TRANSITION_DETAIL_BYTES + 1];
	struct transition t = { at, state, plain };

	plain_copy(plain, sizeof plain, detail);
	insert(all, service, group, t);
	if (line)
		write_line(service, group, &t, line);
}

static bool is_plain(const char *text, size_t least, size_t most)
{
	const char *c = text;

	while (*c && plain_length(c))
		c += plain_length(c);
	return !*c && (size_t)(c - text) >= least && (size_t)(c - text) <= most;
}

static bool add_line(struct transitions *all, const char *text, size_t len)
{
	char copy[TRANSITION_LINE_BYTES], *rest = copy, *field[FIELD_COUNT];
	struct transition t;
	size_t digits;

	if (len >= sizeof copy || memchr(text, '\0', len))
		return false;
	memcpy(copy, text, len);
	copy[len] = '\0';
	for (size_t i = 0; i < FIELD_COUNT; i++)
		field[i] = strsep(&rest, "\t");
	if (rest || !field[FIELD_DETAIL])
		return false;
	digits = strspn(field[FIELD_AT], "0123456789");
	t = (struct transition){ strtoll(field[FIELD_AT], NULL, 10),
				 availability_state_find(field[FIELD_STATE]), field[FIELD_DETAIL] };
	if (!digits || digits > AT_DIGITS || field[FIELD_AT][digits] || t.state == STATE_COUNT ||
	    !is_plain(field[FIELD_SERVICE], 1, NAME_BYTES) || !is_plain(field[FIELD_GROUP], 1, NAME_BYTES) ||
	    !is_plain(t.detail, 0, TRANSITION_DETAIL_BYTES))
		return false;
	insert(all, field[FIELD_SERVICE], field[FIELD_GROUP], t);
	return true;
}

size_t transitions_add_lines(struct transitions *all, const char *text, size_t len)
{
	size_t damaged = 0;

	while (len) {
		const char *end = memchr(text, '\n', len);

		if (!end)
			return damaged + 1;
		damaged += !add_line(all, text, (size_t)(end - text));
		len -= (size_t)(end + 1 - text);
		text = end + 1;
	}
	return damaged;
}

/* ---- comparing ---- */

/* Returns the index after the period of record->v[first]. */
static size_t find_period(const struct service_record *record, size_t first, char key[static 24])
{
	int64_t period = record->v[first].at / TRANSITIONS_PERIOD_MS;
	size_t end = first;

	text_printf(key, 24, "%" PRId64, period);
	while (end < record->n && record->v[end].at / TRANSITIONS_PERIOD_MS == period)
		end++;
	return end;
}

json_t *transitions_hashes(const struct transitions *all)
{
	json_t *hashes = json_object();

	for (size_t s = 0; s < all->service_count; s++)
		for (size_t i = 0; i < all->services[s].n;) {
			char key[24];
			size_t end = find_period(&all->services[s], i, key);
			int64_t sum = json_integer_value(json_object_get(hashes, key));

			for (; i < end; i++)
				sum += all->services[s].v[i].hash;
			ju_set_int(hashes, key, sum);
		}
	return hashes;
}

void transitions_write(const struct transitions *all, const json_t *hashes, struct buf *out)
{
	_cleanup_json_ json_t *own = hashes ? transitions_hashes(all) : NULL;

	for (size_t s = 0; s < all->service_count; s++) {
		const struct service_record *record = &all->services[s];

		for (size_t i = 0, end; i < record->n; i = end) {
			char key[24];

			end = find_period(record, i, key);
			if (json_equal(json_object_get(hashes, key), json_object_get(own, key)))
				continue;
			for (; i < end; i++)
				write_line(record->name, record->group, &record->v[i], out);
		}
	}
}

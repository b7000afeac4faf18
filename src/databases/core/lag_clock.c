#include "databases/core/lag_clock.h"

/* Each pair becomes one mark, with the earlier time and the later position. */
static void thin_out(struct lag_clock *clock)
{
	clock->count /= 2;
	for (size_t i = 0; i < clock->count; i++)
		clock->marks[i] =
			(struct lag_mark){ clock->marks[2 * i + 1].received, clock->marks[2 * i].at_ms };
}

/* Marks get further apart as the lag grows, so that all parts of it have some. */
static bool is_close_to_last(const struct lag_clock *clock, int64_t now_ms)
{
	return clock->count && now_ms - clock->marks[clock->count - 1].at_ms <
				       lag_clock_ms(clock, now_ms) / (int64_t)ARRAY_SIZE(clock->marks);
}

void lag_clock_note(struct lag_clock *clock, uint64_t received, uint64_t applied, int64_t now_ms)
{
	size_t done = applied >= received ? clock->count : 0;

	if (applied != clock->applied || !clock->count)
		clock->moved_ms = now_ms;
	clock->applied = applied;
	while (done < clock->count && clock->marks[done].received <= applied)
		done++;
	clock->count -= done;
	memmove(clock->marks, clock->marks + done, clock->count * sizeof *clock->marks);
	if (applied >= received || (clock->count && clock->marks[clock->count - 1].received >= received))
		return;
	if (is_close_to_last(clock, now_ms)) {
		clock->marks[clock->count - 1].received = received;
		return;
	}
	if (clock->count == ARRAY_SIZE(clock->marks))
		thin_out(clock);
	clock->marks[clock->count++] = (struct lag_mark){ received, now_ms };
}

int64_t lag_clock_ms(const struct lag_clock *clock, int64_t now_ms)
{
	return clock->count ? now_ms - clock->marks[0].at_ms : 0;
}

int64_t lag_clock_stalled_ms(const struct lag_clock *clock, int64_t now_ms)
{
	return clock->count ? now_ms - clock->moved_ms : 0;
}

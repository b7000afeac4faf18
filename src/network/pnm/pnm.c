#include "network/pnm/pnm.h"

#include <stdio.h>
#include <string.h>

#include "base/macros.h"

#define TRIAL_PING_MS 1000

const char *const pnm_status_names[PNM_STATUS_COUNT] = { "OK", "DOUBT", "DOWN" };

/* One series of pings.  Routers and hosts share ping_timeout. */
static const struct { enum pnm_ping ping; int ping_quarters, slow_quarters; } steps[] = {
	{ PNM_PING_ROUTERS, 1, 0 }, { PNM_PING_HOSTS, 3, 0 }, { PNM_PING_BROADCAST, 4, 0 }, { PNM_PING_NONE, 0, 4 },
};

void pnm_init(struct pnm_group *g, const char *name)
{
	*g = (struct pnm_group) { .status = PNM_DOUBT };
	(void)snprintf(g->name, sizeof g->name, "%s", name);
}

size_t pnm_add(struct pnm_group *g, const char *adapter)
{
	if (g->n == PNM_ADAPTERS_MAX)
		return PNM_ADAPTERS_MAX;
	(void)snprintf(g->adapter[g->n].name, sizeof g->adapter[g->n].name, "%s", adapter);
	return g->n++;
}

void pnm_carrier(struct pnm_group *g, size_t adapter, bool carrier)
{
	g->hopeful |= carrier && !g->adapter[adapter].carrier;
	g->adapter[adapter].carrier = carrier;
}

static void begin_step(struct pnm_group *g, const struct pnm_params *p, uint64_t now_ms, struct pnm_actions *ret)
{
	int quarters = steps[g->test.step].ping_quarters * p->ping_timeout + steps[g->test.step].slow_quarters * p->slow_network;

	g->test.until_ms = now_ms + (uint64_t)quarters * 250;
	ret->ping = steps[g->test.step].ping;
	ret->ping_on = g->test.adapter;
}

static void begin_test(struct pnm_group *g, const struct pnm_params *p, size_t adapter, uint64_t now_ms, struct pnm_actions *ret)
{
	g->test.on = true;
	g->test.adapter = adapter;
	g->test.step = 0;
	g->test.series = 0;
	g->test.in = g->adapter[adapter].in;
	g->test.out = g->adapter[adapter].out;
	begin_step(g, p, now_ms, ret);
}

static void watch(struct pnm_group *g, uint64_t look_ms)
{
	g->test.on = false;
	g->look_ms = look_ms;
	g->in = g->adapter[g->active].in;
	g->out = g->adapter[g->active].out;
}

static void make_active(struct pnm_group *g, size_t adapter, uint64_t now_ms, struct pnm_actions *ret)
{
	if (adapter == g->active)
		return;
	ret->move = true;
	ret->from = g->active;
	g->active = adapter;
	ret->up |= g->adapter[adapter].rest == PNM_RESTS ? 1u << adapter : 0;
	g->adapter[adapter].rest = PNM_IN_USE;
	g->moved_ms = now_ms;
}

static void take_down(struct pnm_group *g, const struct pnm_params *p, size_t adapter, uint64_t now_ms, struct pnm_actions *ret)
{
	g->adapter[adapter].rest = PNM_RESTS;
	g->adapter[adapter].trial.until_ms = now_ms + (uint64_t)p->inactive_time * 1000;
	ret->down |= 1u << adapter;
}

/* A trial takes as long as a test of the active adapter, from the moment that there is a carrier. */
static void go_on_with_trial(struct pnm_group *g, const struct pnm_params *p, size_t adapter, uint64_t now_ms, struct pnm_actions *ret)
{
	struct pnm_adapter *a = &g->adapter[adapter];

	if (!a->carrier) {
		a->trial.until_ms = 0;
		return;
	}
	if (!a->trial.until_ms) {
		a->trial.until_ms = now_ms + (uint64_t)p->repeat_test * (uint64_t)(2 * p->ping_timeout + p->slow_network) * 1000;
		a->trial.in = a->in;
		a->trial.out = a->out;
	}
	if (a->in != a->trial.in && a->out != a->trial.out) {
		a->rest = PNM_IN_USE;
	} else if (now_ms >= a->trial.until_ms && g->status == PNM_OK) {
		take_down(g, p, adapter, now_ms, ret);
	} else if (now_ms >= a->trial.ping_ms) {
		a->trial.ping_ms = now_ms + TRIAL_PING_MS;
		ret->try |= 1u << adapter;
	}
}

/* A rest ends early when the group may need the adapter. */
static void step_resting(struct pnm_group *g, const struct pnm_params *p, uint64_t now_ms, struct pnm_actions *ret)
{
	bool needed = g->status == PNM_DOWN || (g->test.on && (g->test.adapter != g->active || g->test.step || g->test.series));

	for (size_t i = 0; i < g->n; i++) {
		struct pnm_adapter *a = &g->adapter[i];

		if (a->rest == PNM_ON_TRIAL) {
			go_on_with_trial(g, p, i, now_ms, ret);
		} else if (a->rest == PNM_RESTS && (needed || now_ms >= a->trial.until_ms) && !(ret->down & (1u << i))) {
			a->rest = PNM_ON_TRIAL;
			a->trial.until_ms = 0;
			ret->up |= 1u << i;
		}
		if (a->rest != PNM_IN_USE)
			ret->due_ms = MIN(ret->due_ms, now_ms + TRIAL_PING_MS);
	}
}

/* The tested adapter works. */
static void succeed(struct pnm_group *g, const struct pnm_params *p, uint64_t now_ms, struct pnm_actions *ret)
{
	make_active(g, g->test.adapter, now_ms, ret);
	for (size_t i = 0; i < g->n; i++) {
		if (g->adapter[i].faulty && g->adapter[i].carrier)
			take_down(g, p, i, now_ms, ret);
		g->adapter[i].faulty = false;
	}
	g->status = PNM_OK;
	watch(g, now_ms + (uint64_t)(p->inactive_time + (ret->move ? p->warmup_time : 0)) * 1000);
}

/* The adapter is faulty.  The next backup in the order of the list gets a test. */
static void fail(struct pnm_group *g, const struct pnm_params *p, size_t adapter, uint64_t now_ms, struct pnm_actions *ret)
{
	g->adapter[adapter].faulty = true;
	for (size_t i = 1; i < g->n; i++) {
		size_t next = (adapter + i) % g->n;

		if (g->adapter[next].carrier && !g->adapter[next].faulty) {
			g->status = g->status == PNM_DOWN ? PNM_DOWN : PNM_DOUBT;
			begin_test(g, p, next, now_ms, ret);
			return;
		}
	}
	for (size_t i = 0; i < g->n; i++)
		g->adapter[i].faulty = false;           /* all are tested again, until one works */
	g->status = PNM_DOWN;
	g->hopeful = false;
	watch(g, now_ms + (uint64_t)p->inactive_time * 1000);
}

static void test_again(struct pnm_group *g, const struct pnm_params *p, uint64_t now_ms, struct pnm_actions *ret)
{
	g->hopeful = false;
	for (size_t i = 0; i < g->n; i++) {
		size_t next = (g->active + i) % g->n;

		if (g->adapter[next].carrier) {
			begin_test(g, p, next, now_ms, ret);
			return;
		}
	}
	g->look_ms = now_ms + (uint64_t)p->inactive_time * 1000;
}

static void go_on_testing(struct pnm_group *g, const struct pnm_params *p, uint64_t now_ms, struct pnm_actions *ret)
{
	const struct pnm_adapter *a = &g->adapter[g->test.adapter];

	if (a->carrier && a->in != g->test.in && a->out != g->test.out) {
		succeed(g, p, now_ms, ret);
		return;
	}
	if (a->carrier && now_ms < g->test.until_ms)
		return;
	if (a->carrier && ++g->test.step == ARRAY_SIZE(steps)) {
		g->test.step = 0;
		g->test.series++;
	}
	if (a->carrier && g->test.series < p->repeat_test)
		begin_step(g, p, now_ms, ret);
	else
		fail(g, p, g->test.adapter, now_ms, ret);
}

void pnm_step(struct pnm_group *g, const struct pnm_params *p, uint64_t now_ms, struct pnm_actions *ret)
{
	const struct pnm_adapter *active = &g->adapter[g->active];

	*ret = (struct pnm_actions) { .ping = PNM_PING_NONE };
	if (!g->n)
		return;
	if (g->test.on) {
		go_on_testing(g, p, now_ms, ret);
	} else if (g->status == PNM_DOWN) {
		if (g->hopeful || now_ms >= g->look_ms)
			test_again(g, p, now_ms, ret);
	} else if (!active->carrier) {
		fail(g, p, g->active, now_ms, ret);
	} else if (now_ms >= g->look_ms) {
		if (g->look_ms && active->in != g->in && active->out != g->out) {
			watch(g, now_ms + (uint64_t)p->inactive_time * 1000);
		} else {
			g->status = PNM_DOUBT;
			begin_test(g, p, g->active, now_ms, ret);
		}
	}
	ret->due_ms = g->test.on ? now_ms + PNM_LOOK_MS : g->look_ms;
	step_resting(g, p, now_ms, ret);
}

void pnm_switch(struct pnm_group *g, size_t adapter, uint64_t now_ms, struct pnm_actions *ret)
{
	*ret = (struct pnm_actions) { .ping = PNM_PING_NONE, .due_ms = now_ms };
	make_active(g, adapter, now_ms, ret);
	watch(g, 0);
}

void pnm_check(const struct pnm_group *g, const struct pnm_actions *actions)
{
	const struct pnm_adapter *tested = &g->adapter[g->test.adapter];

	assert(!g->n || g->active < g->n);
	/* 1: a test goes on only while the adapter does not both receive and send, and only a test leaves one faulty. */
	assert(!g->test.on || (!tested->faulty && (tested->in == g->test.in || tested->out == g->test.out)));
	for (size_t i = 0; i < g->n; i++)
		assert(!g->adapter[i].faulty || (g->test.on && g->status != PNM_OK));
	/* 2: addresses move only to an adapter that works. */
	assert(!actions->move || (actions->from != g->active && g->adapter[g->active].carrier && g->status == PNM_OK));
	/* 4: an adapter is taken down only while another one works. */
	assert(!actions->down || (g->status == PNM_OK && !(actions->down & (1u << g->active))));
	assert(!g->n || g->adapter[g->active].rest == PNM_IN_USE);
}

/* Makes several machines nodes: the steps that "cluster create --nodes" and "clnode add" have in common.
 *
 *   open -> check -> test_links -> install -> keep -> start -> close
 *
 * The first three steps change nothing.  If the rollout is closed before the start, all machines are as they
 * were. From the start on nothing is undone, because a node panics when the others leave it without a quorum.
 *
 * Each step prints its errors, for all machines, and returns an enum command_exit. */
#pragma once
#include "base/infrastructure.h"
#include "cmd/install/join.h"
#include "cmd/install/networks.h"
#include "cmd/install/remote.h"

struct target {
	const char *name; /* borrowed */
	bool sponsor;	  /* a member on this machine, which only takes part in the test of the links */
	struct machine_link links[LINKS_MAX]; /* set by the caller; the texts are borrowed */
	size_t link_count;
	int64_t ports[LINKS_MAX];	   /* on which it listens in the test of the links */
	const struct machine_facts *facts; /* never NULL, like reply */
	const struct serve_reply *reply;
	struct remote remote;
	json_t *request;
	bool installed;
};

struct rollout {
	const struct cmdline *line;
	const char *what; /* for "Failed to ..." */
	struct target *targets;
	size_t n;
	int interrupt; /* readable after Ctrl-C */
	bool started;
	bool allows_mixed_releases;
};

#define FOR_EACH_TARGET(t, rollout) \
	for (struct target * (t) = (rollout)->targets; (t) < (rollout)->targets + (rollout)->n; (t)++)

/* From here on Ctrl-C ends the present step, and not the program. */
void rollout_init(struct rollout *rollout, const struct cmdline *line, const char *what);
void rollout_add(struct rollout *rollout, const char *name, bool sponsor);
/* Connects to the machines, and gets their facts. */
int rollout_open(struct rollout *rollout);
/* share: the table and the key; its node does not matter. */
int rollout_check(struct rollout *rollout, const struct share *share);
/* A public link that does not work is dropped from all targets, with a note. */
int rollout_test_links(struct rollout *rollout);
/* After the test of the links: the round trip of the slowest path. */
int rollout_time_links(struct rollout *rollout, int64_t *ret_us);
int rollout_install(struct rollout *rollout, const struct share *share);
/* From here on the machines keep their files if this command is killed.  starts_alone: they then do the work
 * of rollout_start() by themselves. */
int rollout_keep(struct rollout *rollout, bool starts_alone);
/* Disables the units of --disable, and starts the nodes that have never been members. */
int rollout_start(struct rollout *rollout);
/* Waits until these nodes are members. */
int rollout_wait(struct rollout *rollout);
void rollout_close(struct rollout *rollout);

/* Sends the request of each target that has one, and waits for the replies. */
int rollout_exchange(struct rollout *rollout);
/* Fails if Ctrl-C was pressed.  Each step does this, too. */
int rollout_check_interrupt(const struct rollout *rollout);
/* Would rollout_start() change anything? */
bool rollout_has_work(const struct rollout *rollout);
/* The addresses of the machines; caller frees. */
struct networked *rollout_addresses(const struct rollout *rollout);
/* Adds the link that the machine has in the network, after network_check(). */
void target_add_link(struct target *t, const char *network);
json_t *target_links(const struct target *t); /* an array; caller decrefs */
/* Prints each node with its links, and the units that will be disabled. */
void rollout_print_plan(const struct rollout *rollout);
/* Prints to standard output, but not with --json. */
void rollout_say(const struct rollout *rollout, const char *format, ...) _printf_(2, 3);
/* Prints the error, and returns EXIT_REFUSED. */
int rollout_fail(const struct rollout *rollout, const char *format, ...) _printf_(2, 3);
void target_add_public_link(struct target *t, const char *network); /* after the others */

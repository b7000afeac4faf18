/* How long the kernel may use a name without asking cfsd.  Pure.
 *
 * cfsd cannot always take a name back from the kernel.  That needs the lock of the directory, and a program may hold this lock while it waits for
 * another node.  So cfsd lends names for a short time, and a change of the directory waits until all loans have ended or are taken back, or until
 * the directory is blocked (copies.h).
 *
 * 1. If the kernel can give names back, a directory that was not recalled for a while has long loans.
 * 2. Otherwise a loan is about as long as the time that programs have spent on lookups since the last recall.  So a directory that changes often
 *    has no loans, and its changes do not wait.
 * 3. The kernel starts the time of a loan when the thread that has asked runs again.  On a busy machine that can be much later than the answer.  So
 *    a loan counts from the moment at which that thread is known to have run.
 *
 * Directories are inode numbers; threads are ids of the kernel.  Times are milliseconds of the clock that the kernel uses for names. */
#pragma once
#include "base/buf.h"

#define LOAN_LOOKUPS_PER_MS 25          /* that cfsd can answer */
#define LOAN_MIN_MS         20
#define LOAN_MAX_MS         200
#define LOAN_LONG_MS        1000
#define LOAN_CALM_MS        10000       /* from a recall to the next long loan */
#define LOAN_ROUNDING_MS    21          /* the kernel adds up to two ticks of its clock */
#define LOAN_RUN_NS         5000000     /* processor time after which a thread has certainly returned from its lookup */
#define LOAN_THREADS_MAX    64          /* that are not known to have run; further threads get no loan */

enum loan_thread { LOAN_THREAD_UNKNOWN, LOAN_THREAD_RUNNABLE, LOAN_THREAD_ASLEEP_OR_GONE };

struct loans;

struct loan {
	uint64_t directory, file;
	const char *name;
	uint32_t thread;                /* that has looked it up */
	bool     may_be_long;
};

struct loans *loans_new(void);
struct loans *loans_free(struct loans *loans);

/* Returns how long the kernel may keep the name, in ms; often 0. */
unsigned loans_lend(struct loans *loans, const struct loan *loan, uint64_t now_ms);
/* True: a thread may not have taken its answer with a name of this file yet.  That answer also brings the attributes into the kernel. */
bool loans_is_pending(const struct loans *loans, uint64_t file);
/* The thread has sent a new request, so it has taken its last answer. */
void loans_confirm(struct loans *loans, uint32_t thread, uint64_t now_ms);
/* Asks `inspect` about each thread that has not confirmed.  ret_run_ns: the processor time of a runnable thread.  `clock_ms` is read after each
 * inspection.  Returns true if such threads are left; then call it again soon. */
bool loans_inspect(struct loans *loans, enum loan_thread (*inspect)(uint32_t thread, uint64_t *ret_run_ns), uint64_t (*clock_ms)(void));
/* The directory is going to change.  True: the kernel uses none of its names any more.  Otherwise call it again soon, and lend nothing meanwhile. */
bool loans_recall(struct loans *loans, uint64_t directory, uint64_t now_ms);
/* Adds the names that can be taken back now.  Returns a number for loans_taken_back(); 0: there are none, or a thread may still get one. */
uint64_t loans_names(const struct loans *loans, uint64_t directory, struct strlist *ret);
void loans_taken_back(struct loans *loans, uint64_t directory, uint64_t number);
/* Ends all loans of a directory.  Call it when the kernel has removed the directory from its cache. */
void loans_forget(struct loans *loans, uint64_t directory);

/* ---- changes that the kernel of this node makes in the names that it keeps ---- */

/* Before a rename: a name of `from` becomes `name` in `to`, and keeps its time. */
void loans_move(struct loans *loans, uint64_t from, uint64_t to, const char *name, uint64_t now_ms);
/* The thread gets the answer to its unlink or rename.  Until it has run, the kernel has the old names. */
void loans_change(struct loans *loans, uint64_t directory, uint32_t thread);
bool loans_is_changing(const struct loans *loans, uint64_t directory);

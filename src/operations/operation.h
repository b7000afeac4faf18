/* An operation on a database, a service, a node or the cluster: its record and a view of the cluster go in,
 * one effect comes out.  Pure.  README.md has the design. */
#pragma once
#include "base/shapes/operations.h"
#include "core/ops/operation_table.h"
#include "observe/events/status.h"

/* ---- kinds and their steps ---- */

struct runner; /* runner.h */

/* STEP_DONE is 0, so "a(r) ?: b(r)" does one thing after the other. */
enum step_result { STEP_DONE, STEP_WAITS, STEP_FAILED };
typedef enum step_result step_fn(struct runner *r);

/* Whose status messages a watcher prints meanwhile. */
enum step_shows { SHOWS_NOTHING, SHOWS_REPLICAS, SHOWS_NODE, SHOWS_HOLDER, SHOWS_UPGRADE };

struct operation_step {
	const char *name; /* is stored, so it never changes */
	const char *doing;
	bool (*is_done)(const struct runner *r); /* NULL: act() finds that out */
	step_fn *act;
	step_fn *undo; /* also of a step that was left out, or has only begun; may be NULL */
	enum step_shows shows;
	bool is_final; /* the first step past the point of no return */
	bool insists;  /* a refused request or tool is tried a few more times, as it always is in undo() */
	bool stops_clients; /* they have no database during this step, or it cannot fail over */
	bool is_of_copy;    /* it is about the new database of a restore */
};

struct operation_kind {
	const char *name;
	const char *verb;		    /* as in "VERB database NAME" */
	const struct operation_step *steps; /* the last one has no name */
	const struct shape_info *facts;	    /* their type; NULL: it has none */
	/* True if the cluster has passed the point of no return, whatever the record says.  May be NULL. */
	bool (*has_taken_effect)(const struct runner *r);
	bool is_unrepeatable; /* a second one would lose commits, so its goal stays as `untold` */
	bool creates;	      /* the database, so its undo removes that */
	/* The steps are one round, and are repeated while this is true.  Each round has its own point of no
	 * return, and only the present one is undone.  May be NULL. */
	bool (*has_work_left)(const struct runner *r);
	void (*tell_stop)(struct runner *r); /* says what a failure leaves behind; may be NULL */
	/* Both may be NULL. */
	const char *(*doing)(struct runner *r);		/* in the place of the step's own text */
	const char *(*pending)(const struct runner *r); /* the nodes whose round is to come, with commas */
};

/* NULL: this release does not know it. */
const struct operation_kind *operation_kind_find(const struct operation_status *operation);
const struct operation_step *operation_step_find(const struct operation_status *operation);

/* ---- the record ---- */

#define TONE_PLAIN_LINE "plain"
#define TONE_NOTE	"note"
#define TONE_ERROR	"error"
#define TONE_AS_IS	"as-is" /* whole lines for the standard error */
#define CODE_PLAIN	(-1)	/* in the place of a scha_err_t: the command exits with 1 */

/* The request operation_begin; caller decrefs.  last: the operation that the caller has seen. */
json_t *operation_begin_request(const struct operation_kind *kind, const char *subject,
				const struct operation_work *work, const struct operation_status *last);
/* The caller calls shape_free(). */
const struct operation_work *operation_work_get(const json_t *table, const char *subject);

/* ---- running it ---- */

struct operation_scene {
	const char *subject; /* the key of its record */
	const json_t *table; /* OPERATION_TABLE */
	const struct config_reply *config;
	const struct status_reply *status;
	int64_t now_ms;	  /* monotonic */
	bool only_prints; /* a dry run: each request counts as done, and nothing is waited for */
};

/* What a runner knows besides the record.  It begins as { 0 }, and may be lost at any time. */
struct operation_memory {
	json_t *answers, *times; /* of the present step */
	const struct operation_step *step;
	bool undoes, is_resumed;
	int64_t epoch, began_ms, acted_ms, retry_ms;
	unsigned members, retries;
};

enum operation_effect_kind {
	OPERATION_ENDED,
	OPERATION_PAUSE,      /* look again after pause_ms */
	OPERATION_WRITE,      /* send the request, which changes the record */
	OPERATION_REQUEST,    /* send the request, and call operation_answered() */
	OPERATION_EXPLAIN,    /* the same, but `request` has the parameters of Explain */
	OPERATION_CHECK_STOP, /* the same for the StopVerdict about {"node": NAME} */
	OPERATION_PASS,	      /* the same for the PassAnswer of "cluster --pass" */
};

struct operation_effect {
	enum operation_effect_kind kind;
	int pause_ms;
	int64_t limit_ms; /* then its answer is SCHA_ERR_TIMEOUT, although the request may go on; 0: none */
	json_t *request;
	char *cmd; /* the request as a command, for the history; may be NULL */
	char *key; /* of its answer */
};

/* The longer a wait has lasted, the less often anybody looks. */
int operation_pause_ms(int64_t waited_ms);
void operation_next(struct operation_memory *memory, const struct operation_scene *scene,
		    struct operation_effect *ret);
/* code: a scha_err_t; text: why, if that is not 0.  Without an answer, do not call this: the effect comes
 * again. */
void operation_answered(struct operation_memory *memory, const struct operation_effect *effect, int64_t code,
			const char *text, const json_t *reply);
void operation_effect_done(struct operation_effect *effect);
void operation_memory_done(struct operation_memory *memory);

/* Operations on a database that has recovered.  Their steps are those of src/operations. */
#pragma once
#include "database.h"
#include "operations/databases/kinds.h"

#define OPERATION_MS 150000 /* with its faults */
#define LOOK_MS	     250

/* ---- database_runner.c: the runner, and its faults ---- */

enum mishap {
	POWER_CUT,
	RUNNER_CRASHES,
	NODE_CRASHES,
	RUNNER_ENDS,
	CANCELLATION,
	TOOLS_FAIL,
	RIVALS,
	MISHAP_COUNT
};

/* What the president had at the last look. */
extern struct db_sight {
	struct operation_scene scene;
	struct database_view view;
	const struct operation_status *operation;
} seen;

extern const char *db_record; /* the name of the operation: INSTANCE, ROLL_RECORD, or that of a service */

bool db_look(void);	    /* false: there is no president now */
uint32_t runner_node(void); /* the president of the last look */
bool db_await(bool (*holds)(void), uint64_t ms);
int64_t db_ask(json_t *request); /* its code; SCHA_ERR_RECONF: no answer */
/* Calls meanwhile() when the effect is on its way.  False: the operation only waits. */
bool db_take_turn(void (*meanwhile)(void));
void db_cause(enum mishap mishap);
void db_end_runner(void);
void db_runner_done(void);

/* ---- database_operations.c ---- */

void count_operation(bool is_done);
bool db_prepare_roll(void); /* false: the database is not whole */
void sweep_run(void (*trials)(void));
bool sweep_branch(void); /* forks; true in the branch.  The caller goes on when that has ended */
bool sweep_is_branch(void);
[[noreturn]] void sweep_end_branch(void);

/* ---- roll.c ---- */

/* The reply to roll_task or check-stop; NULL: there is none.  Calls meanwhile() once. */
json_t *roll_answer(const struct operation_effect *effect, void (*meanwhile)(void));

void mend_cables(void);

/* ---- services.c ---- */

json_t *service_tool_answer(const struct operation_effect *effect); /* NULL: there is none */

/* ---- database_commands.c: when a kind may begin, and how its result looks ---- */

enum { DB_COMMANDS = 16 };

extern const struct db_command {
	const struct operation_kind *kind;
	uint64_t effects; /* about so many it has */
	bool (*is_allowed)(const char *node);
	bool (*shows)(const char *node);     /* true if it is done, and only then; may be NULL */
	void (*set_scene)(const char *node); /* may be NULL */
	bool loses;
} db_commands[DB_COMMANDS];

struct db_node *db_node_named(const char *name);
const char *db_choose_node(const struct db_command *command); /* NULL: it is not allowed now */
bool db_begin(const struct db_command *command, const char *node);
const struct db_command *db_replacement(void); /* that may end the open operation now, or NULL */

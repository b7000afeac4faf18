/* The process trees of the application (the tags of type SVC of a resource), and waiting for the death of one.
 *
 * A tree is added when this process starts it, or when the process monitor lists it.  ALIVE: watched.  DEAD: it died and was not
 * restarted.  LET_GO: an administrator or the agent has stopped its monitoring, so its end does not count as a death. */
#pragma once
#include "api/dsdl/handle.h"
#include "base/shapes/pmf.h"

enum tree_state { TREE_INVALID, TREE_ALIVE, TREE_DEAD, TREE_LET_GO, TREE_STATE_COUNT };

struct tree {
	const struct pmf_tag *spec;     /* used to start the tree again */
	struct vl_conn  *watch;         /* TREE_ALIVE: the connection that reports its death */
	enum tree_state  state;
	bool             told;          /* TREE_DEAD: trees_wait() has already returned it */
};

/* tag: as for pmf_start_tag(); borrowed.  Replaces an existing tree with the same tag. */
void trees_add(struct scds *s, const json_t *tag);
/* Reads the tags of the process monitor: adds new trees, and updates the state of all. */
int  trees_refresh(struct scds *s, struct err *err);
/* The same, but the tags of type OTHER count as trees, too, until trees_forget_others(). */
int  trees_refresh_with_others(struct scds *s, struct err *err);
void trees_forget_others(struct scds *s);
/* Waits for a dead tree that it has not returned before.  NULL: timeout, or fd (may be -1) is readable. */
struct tree *trees_wait(struct scds *s, int fd, int64_t timeout_ms);
struct tree *trees_dead(struct scds *s);                /* any dead tree; NULL: none */
bool trees_alive(const struct scds *s);                 /* is any tree alive? */
int  tree_start_again(struct tree *tree, struct err *err);
/* The end of a message about a dead tree: ": " and the last line of its output, or "." if there was no output.  Caller frees. */
char *tree_last_words(const struct tree *tree);
void trees_forget(struct scds *s);

/* Replication slots follow the primary.  "Slots" in ../README.md has the reasons. */
#pragma once
#include "databases/engines/postgresql/pg.h"
#include "databases/engines/postgresql/slot.h"

/* The slots of one server, at one moment. */
struct slots {
	PGresult *rows; /* has the texts */
	struct slot *v;
	size_t n;
	bool in_recovery, decodes; /* the latter: wal_level is logical */
	long version, most;	   /* the latter: max_replication_slots */
	uint64_t end;		   /* of the log that it has written or replayed */
	uint64_t segment_bytes, keep_bytes;
	int64_t bound_bytes; /* max_slot_wal_keep_size; below 0: none */
	const char *gate;    /* synchronized_standby_slots */
};

/* ---- slots_sql.c ---- */

int slots_read_own(struct instance *in, struct slots *ret, struct err *err);
int slots_read_remote(struct instance *in, uint32_t node, struct slots *ret, struct err *err);
void slots_done(struct slots *slots);
const struct slot *slots_find(const struct slots *slots, const char *name); /* NULL: none */
bool slots_have_failover(const struct slots *slots); /* a logical one that can follow */
uint64_t slot_kept_bytes(const struct slots *slots, const struct slot *slot);
/* A slot of the cluster, through which one node gets the log. */
char *node_slot_name(uint32_t node);  /* caller frees */
uint32_t slot_node(const char *name); /* 0: it is no such slot */
bool slot_is_users(const struct slot *slot);
/* Runs a statement on this server.  A refusal becomes a problem; only -EINTR is returned. */
int slots_change(struct instance *in, struct findings *ret, const char *fmt, ...) _printf_(3, 4);
int slot_drop(struct instance *in, const struct slot *slot, struct findings *ret);

/* ---- slots_gate.c: the slots of the nodes, and the settings ---- */

/* Makes, empties and drops the slots of the nodes.  needed: there are logical slots to follow. */
int gate_maintain(struct instance *in, const struct slot_scene *scene, const struct slots *own, bool needed,
		  struct findings *ret);
/* Why a consumer may have got log that the next primary would lack; NULL: it has not. */
const char *gate_flaw(const struct slot_scene *scene);

/* ---- slots_primary.c, slots_replica.c ---- */

int slots_keep_primary(struct instance *in, const struct slot_scene *scene, const struct slots *own,
		       struct findings *ret);
int slots_keep_replica(struct instance *in, const struct slot_scene *scene, const struct slots *own,
		       struct findings *ret);
bool slot_outgrows_disk(const struct instance *in, const struct slots *own, const struct slot *slot);
/* Names a slot that has used half of its bound or of the disk.  False: it has not. */
bool slot_check_room(const struct instance *in, const struct slots *own, const struct slot *slot,
		     struct findings *ret);
void slot_name_unused(const struct slot *slot, struct findings *ret);

/* ---- wal_hold.c ---- */

/* Ends the slot of a copy that would fill the disk. */
int wal_hold_limit(struct instance *in, const struct slots *own, struct findings *ret);

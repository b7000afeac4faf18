/* A replicated database, in about one seed of eight.  The group "vi" has its instances, and "vr" its primary
 * role. database.c is the database, database_agent.c its agent, database_admin.c its administrator. */
#pragma once
#include "core/rgm/election.h"
#include "sim.h"

#define INSTANCES "vi"
#define INSTANCE  "vi-db"
#define ROLES	  "vr"
#define ROLE	  "vr-primary"

enum { DB_LOG_MAX = 2048 };

struct db_log {
	size_t len;
	struct db_entry {
		uint32_t id, term; /* no two entries have the same id */
	} entry[DB_LOG_MAX];
};

/* Every commit is on at least `acks` of `members`. */
struct db_set {
	nodeset members;
	int64_t acks;
};

struct db_node {
	struct db_log log;
	bool runs, promoted;
	bool blank;	   /* it has lost data */
	uint64_t term;	   /* of its last promotion */
	uint64_t promised; /* the term in which it has answered last */
	uint32_t upstream;
	uint64_t lags_until;
	struct db_set config;	     /* what it waits for */
	size_t known[NODES_MAX + 1]; /* the log length that each replica has reported */
	struct {
		uint32_t primary; /* 0: no order is on its way */
		uint64_t term;
	} order;
	struct db_set recorded, goal, written;
	bool sure;	/* of `recorded` */
	size_t mark;	/* log length at the last change of config */
	uint64_t write; /* number of the open request; 0: none */
};

extern struct database {
	struct db_node node[NODES_MAX + 1];
	struct db_log acked;
	uint32_t entries;
	uint64_t loss_term; /* earlier terms promise nothing any more */
	bool loss_asked;
	uint64_t next_repair;
} db;

/* database.c */
bool db_have(const struct db_node *primary, struct db_set set, size_t len);
struct position db_position(const struct db_node *n);
void db_promote(uint32_t id, const struct replica_record *record);
void db_follow(uint32_t id);

/* database_agent.c */
const struct rgm_rs *db_role(uint32_t id); /* as the node knows it; NULL: deleted, or no member */
void db_monitor(uint32_t id);

/* database_admin.c */
void db_repair(void);

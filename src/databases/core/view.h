/* What a keeper knows of the cluster: its two resources, with ids in place of names. */
#pragma once
#include "base/shapes/cluster.h"
#include "databases/core/facts.h"

enum durability { DURABILITY_ALWAYS, DURABILITY_WHILE_POSSIBLE, DURABILITY_ASYNC };
enum wait_for { WAIT_FOR_ONE_REPLICA, WAIT_FOR_ENOUGH_REPLICAS, WAIT_FOR_OWN_SITE };

struct instances_view {
	int64_t generation; /* of the properties */
	char durability_property[16];
	enum durability durability; /* see view_settle_durability() */
	enum wait_for wait_for;
	int64_t replica_timeout_ms;
	uint64_t max_loss, max_reader_lag; /* bytes */
	bool tls_is_auto;
	enum stays keeps; /* what the user has not given up */
	bool has_first, adopts;
	uint32_t first; /* the node that brings the data */
	bool follows, has_peer, yields, encrypts;
	struct anchor handover, promotion;
	struct major_upgrade upgrade;
	uint32_t upgrade_node, upgrade_kept;

	nodeset nodes, online, offline, impaired;
	struct instance_report reports[PEER + 1];
};

struct role_view {
	nodeset nodes, enabled, online;
	int64_t term;
	bool is_open;	  /* the election of that term */
	uint32_t primary; /* 0: none is elected */
	struct answered {
		uint64_t major, minor;
	} answers[NODE_ID_MAX + 1];
	nodeset with_data; /* by their answers */
	struct record_view {
		int64_t serial, term; /* 0: there has been no election */
		uint32_t holder;
		struct ack_set set;
		bool has_strangers;    /* members that are no nodes any more */
		bool forced;	       /* a loss was accepted in this term or an earlier one */
		bool began_with_loss;  /* a loss was accepted in this term */
		uint64_t major, minor; /* the log position of the winner at its election */
		int64_t end_term;      /* its holder has answered with `end` afterwards; 0: none has */
		struct answered end;
	} record;
};

/* names: of the nodes, by their ids. */
void instances_view_read(struct instances_view *view, const struct get_resource_reply *instances,
			 char *const names[]);
void role_view_read(struct role_view *view, const struct get_resource_reply *role, char *const names[]);
void view_settle_durability(struct instances_view *view, const struct role_view *role); /* after either */

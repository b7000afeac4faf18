/* What an engine can do, for the commands.  They link only this part of it. */
#pragma once
#include "base/json.h"

/* The nodes that can be the primary, and all nodes: as "node1,node2", and as "node1:5432,node2:5432". */
struct client_hosts {
	const char *writers, *writers_with_port;
	const char *readers, *readers_with_port; /* NULL: readers have an address */
	long port;
};

struct engine_profile {
	const char *name, *title, *type;
	const char *data_dir;		    /* the name of the database follows */
	const char *debian_home, *rpm_home; /* if only the second exists, the data go below it; may be NULL */

	/* Each is NULL if the engine has the feature, or else what a user is told. */
	struct {
		const char *access_rules, *peer, *upgrade, *slots, *fractions_of_seconds, *several_acks,
			*pooler;
	} lacks;
	bool has_unlogged_tables;

	/* A restored copy gets this setting, so that it does not do the work of its original a second time.
	 */
	struct {
		const char *name, *value, *work;
	} idle;
	/* The name of a setting that rules out TLS for replication; NULL: there is none. */
	const char *(*tls_obstacle)(json_t *settings);
	bool tls_needs_restart;
	const char *tls_unchecked_cause;

	/* docs/load-balancers.md explains them. */
	void (*add_connection_strings)(json_t *strings, const struct client_hosts *hosts);
	const char *client_advice; /* may be NULL */
};

extern const struct engine_profile postgresql_profile, mariadb_profile;
extern const struct engine_profile *const engines[]; /* the first is the default; ends with NULL */

const struct engine_profile *engine_of_type(const char *type); /* with or without its version; NULL: none */
void connection_string_add(json_t *strings, const char *client, const char *use, const char *fmt, ...)
	_printf_(4, 5);

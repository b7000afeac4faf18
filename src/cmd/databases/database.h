/* cluster database: a replicated database as one object.  It consists of ordinary groups and resources. */
#pragma once
#include "cmd/common/objects.h"
#include "databases/engines/profile.h"
#include "operations/databases/view.h"

#define OPT_ONLY_PRINT '5'

enum { OPT_PEER = 'F', OPT_PEER_USER = 'G', OPT_PEER_PASSWORD = 'P', OPT_SECRET_SETTING = 'S' };

/* False: there is no database of this name. */
bool database_find(const struct objects *objects, const char *name, struct database_view *ret);
/* Reads the objects anew, and finds the database of the operand. */
int database_read(const struct cmdline *line, const char *verb, struct objects *objects,
		  struct database_view *ret);
/* True shortly before the deadline of the command, which then still has time to report its progress. */
bool database_time_is_up(const struct cmdline *line);
/* Sleeps between two status queries.  Returns false at once if database_time_is_up(). */
bool database_pause(const struct cmdline *line, int ms);
/* Does an option -p begin so, in any case? */
bool database_line_sets(const struct cmdline *line, const char *beginning);
int database_need_primary(const struct cmdline *line, const char *verb, const struct database_view *db);
/* The node of the option -n, which must have an instance.  *ret: its name. */
int database_named_node(const struct cmdline *line, const char *verb, const struct objects *objects,
			const struct database_view *db, const char **ret);
/* input may be NULL.  *ret_output: what the tool has printed, or why it has failed; caller frees. */
int database_run_tool(const struct cmdline *line, const char *tool, const char *node, const char *input,
		      bool *ret_ok, char **ret_output);
/* Puts the first line of a file into the store for secrets, from which instance_secret() takes it on each
 * node.  *ret_path: the value for a property; caller frees.  only_form: stores a stand-in of the same length,
 * for a Validate that checks no more than that. */
int database_store_secret(const struct cmdline *line, const char *file, bool only_form, char **ret_path);
/* Refuses to delete these groups if the rest of a database would stay without them. */
int database_check_removal(const struct cmdline *line, const struct objects *objects,
			   const struct group_config_list *groups);
/* The same for resources, and for a service whose group belongs to a database. */
int database_check_resource_removal(const struct cmdline *line, const struct objects *objects,
				    const struct strlist *names);
int database_check_service_removal(const struct cmdline *line, const struct objects *objects,
				   const char *service, const char *group);
/* A sentence about the applications in the group of the primary; NULL: there is none.  Caller frees. */
char *database_describe_guests(const struct database_view *db);
const struct engine_profile *database_engine(const struct database_view *db);
/* Refuses unless a database of this engine can have a peer in this cluster. */
int database_need_peers(const struct cmdline *line, const struct engine_profile *engine);
void database_add_following(struct strlist *words, const char *hosts); /* the properties of a follower */
/* Adds the properties for --peer-user and --peer-password-file. */
int database_add_peer_login(const struct cmdline *line, const struct engine_profile *engine,
			    struct strlist *words);
json_t *database_upgrade_json(const struct database_view *db); /* NULL: it has no upgrade; caller decrefs */
/* [{client, for, string}], empty if the database has an address for writers; caller decrefs. */
json_t *database_connection_strings(const struct objects *objects, const struct database_view *db);
void database_print_connection_strings(const struct objects *objects, const struct database_view *db);
void database_print_slot_summary(const struct database_view *db);
void database_print_tls(const struct database_view *db); /* nothing if all is well */
void database_add_default_tls(const struct cmdline *line, const struct engine_profile *engine,
			      const char *settings_text, struct strlist *words);
/* Applies the options -s, --secret-setting and -u.  The results are the values of Settings and of
 * Setting_files, which the caller frees.  *ret_files stays if no option is about a secret setting. */
int database_settings(const struct cmdline *line, const struct objects *objects,
		      const struct resource_config *before, char **ret, char **ret_files);
/* Reads the file of --access; *ret: the value of Access_rules, which the caller frees.  It stays without the
 * option. */
int database_access(const struct cmdline *line, const struct engine_profile *engine, char **ret);
/* The end of "cluster restore": shows the copies of each database that has no primary yet, or whose group is
 * one of new_groups.  Waits for its primary, or fails with the cure. */
int databases_await_restored(const struct cmdline *line, const struct strlist *new_groups);

int cluster_database_add_node(const struct cmdline *line);
int cluster_database_compare(const struct cmdline *line);
int cluster_database_create(const struct cmdline *line);
int cluster_database_encrypt_replication(const struct cmdline *line);
int cluster_database_follow(const struct cmdline *line);
int cluster_database_handover(const struct cmdline *line);
int cluster_database_log(const struct cmdline *line);
int cluster_database_promote(const struct cmdline *line);
int cluster_database_recopy(const struct cmdline *line);
int cluster_database_remove(const struct cmdline *line);
int cluster_database_remove_node(const struct cmdline *line);
int cluster_database_restart(const struct cmdline *line);
int cluster_database_restore(const struct cmdline *line);
int cluster_database_set(const struct cmdline *line);
int cluster_database_slots(const struct cmdline *line);
int cluster_database_status(const struct cmdline *line);
int cluster_database_switch(const struct cmdline *line);
int cluster_database_upgrade(const struct cmdline *line);
int cluster_database_upgrade_back(const struct cmdline *line);
int cluster_database_upgrade_confirm(const struct cmdline *line);

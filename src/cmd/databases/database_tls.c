/* cluster database encrypt-replication, and what create and status do about TLS. */
#include <stdio.h>

#include "cmd/common/client.h"
#include "cmd/databases/operation.h"
#include "cmd/groups/steps.h"
#include "databases/core/settings.h"

static enum tls_state wanted(const struct database_view *db)
{
	return tls_state_of_property(database_value(db, "Replication_tls"));
}

void database_add_default_tls(const struct cmdline *line, const struct engine_profile *engine,
			      const char *settings_text, struct strlist *words)
{
	_cleanup_json_ json_t *settings = NULL;
	const char *obstacle;

	(void)settings_parse(settings_text, &settings, NULL); /* this command has made them */
	obstacle = engine->tls_obstacle(settings);
	if (obstacle)
		command_note(line, "Warning: replication is not encrypted, because of the setting %s",
			     obstacle);
	else
		step_property(words, "Replication_tls", "REQUIRED");
}

void database_print_tls(const struct database_view *db)
{
	_cleanup_(buf_done) struct buf unchecked = { 0 };

	FOR_ALL(on, db->instances->nodes)
		if (report_read(on->values).tls_unchecked)
			buf_printf(&unchecked, "%s%s", unchecked.len ? ", " : "", on->node);
	if (db->instances->nodes.n < 2)
		return;
	if (wanted(db) != TLS_REQUIRED)
		(void)printf("Replication does not require TLS%s.  To change that: cluster database "
			     "encrypt-replication %s\n",
			     tls_is_auto(database_value(db, "Replication_tls"))
				     ? " until all servers run and offer it"
				     : "",
			     db->config->name);
	else if (unchecked.len)
		(void)printf("Replicas use TLS, but cannot check the identity of %s: %s.\n", unchecked.s,
			     database_engine(db)->tls_unchecked_cause);
}

int cluster_database_encrypt_replication(const struct cmdline *line)
{
	const char *verb = operation_encrypt.verb;
	const struct cmdline patient = cmdline_without_deadline(line);
	_cleanup_(objects_done) struct objects objects = { 0 };
	struct restart_facts facts = { 0 };
	struct operation_order order = { &operation_encrypt, .facts = ORDER_FACTS(restart_facts, &facts) };
	struct database_view db;
	int r = database_read(line, verb, &objects, &db);

	if (r != EXIT_OK)
		return r;
	if (!operation_preempts(line, &db, &order, &r)) {
		facts.was_off = wanted(&db) == TLS_OFF;
		r = database_need_primary(line, verb, &db);
		if (r == EXIT_OK && wanted(&db) != TLS_REQUIRED && database_engine(&db)->tls_needs_restart)
			(void)puts("Servers that have started without TLS restart one by one, the primary by "
				   "a switchover.");
		r = r ?: operation_run(line, &db, &order);
	}
	if (r != EXIT_OK || cmdline_has(line, OPT_ONLY_PRINT))
		return r;
	(void)printf("The replication of database %s is encrypted.\n", db.config->name);
	r = database_read(&patient, verb, &objects, &db);
	if (r == EXIT_OK)
		database_print_tls(&db);
	return r;
}

/* Asks PostgreSQL what it makes of configuration files.  A trial is a server in single-user mode on a scratch
 * directory.  It has no socket, and applies none of the settings that it reads. */
#pragma once
#include "databases/instance/database.h"

struct trial {
	const struct instance *in;
	char *dir;
};

/* Call trial_end() in any case. */
int trial_begin(const struct instance *in, struct trial *ret, struct err *err);
void trial_end(struct trial *trial);
/* Writes a file into the scratch directory. */
int trial_put(const struct trial *trial, const char *name, const char *text, struct err *err);

/* What the views of the server show; NULL: nothing. */
struct trial_files {
	const char *settings;	 /* the text for pg_file_settings */
	const char *hba, *ident; /* paths; relative ones are in the scratch directory */
};
int trial_ask(const struct trial *trial, const struct trial_files *files, const char *query,
	      struct strlist *ret_rows, struct err *err);
char *trial_field(const char *row, size_t index); /* "": null; caller frees */

/* The value of a setting, by "postgres -C" with these options.  The caller frees *ret.
 * -EINVAL: the server refuses the configuration, and err says why. */
int trial_setting(const struct instance *in, const char *const options[], const char *name, char **ret,
		  struct err *err);
/* The line of a program's output that says why it has failed; caller frees. */
char *trial_complaint(const char *output);

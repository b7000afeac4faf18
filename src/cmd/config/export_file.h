/* Exports of the whole configuration: writes the text form, and reads every form that a release has written.
 *
 * version  text                                           XML
 * 1        no version; properties with names like those   no version; no disks, and no settings of the
 *          of passwords are missing                       cluster and the nodes
 * 2        "# export version 2" and "# end of export"     the property "export_version", and the rest */
#pragma once
#include "cmd/config/tables.h"

#define EXPORT_VERSION 2

struct export_file {
	const char *name;    /* for messages */
	json_t *tables;	     /* {TABLE: data} */
	json_t *generations; /* {TABLE: the generation that the data was made from}; 0: a new table */
	json_t *present, *present_generations; /* the same of the cluster, when the file was read */
	int version;			       /* 1 also for a file that was written by hand */
	bool is_xml;
	bool is_part;		 /* XML that has only some kinds of objects, or some objects */
	bool is_old_text;	 /* a release has written it as version 1 */
	bool is_cut;		 /* its last line is missing */
	bool has_migrated_disks; /* the migration has made its table of disks, which so has no generation */
};

int cluster_export(const struct cmdline *line);
/* Writes an export to standard output.  Returns the exit code. */
int export_print(const struct cmdline *line, const void *text, size_t len);
/* The data of a table as exports have it, without passwords; caller decrefs. */
json_t *export_data(const char *table, const json_t *data);
/* Did text of version 1 lack this key?  Then its absence does not ask for its removal. */
bool export_lacked(const char *key);

/* Reads the file that the operand names, and the tables of the cluster, which fill in what XML does not say.
 * Returns the exit code. */
int export_file_read(const struct cmdline *line, struct export_file *ret);
void export_file_done(struct export_file *file);

/* xml_tables.c.  -EINVAL: err says what is wrong. */
int xml_tables(const char *text, size_t len, const json_t *present, const json_t *generations,
	       struct export_file *ret, struct err *err);

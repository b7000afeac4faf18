/* Reads pnmconfig and pnmparams for the daemon, which goes on with the lines that are right. */
#pragma once
#include "network/pnm/config.h"

struct pnm_files {
	const char *config_path, *params_path;
	struct pnm_config groups;
	struct pnm_params params;
	struct err error; /* the first one, with file and line */
};

struct pnm_files *pnm_files_new(void); /* caller frees */
/* May run on any thread.  A missing file is like an empty one. */
void pnm_files_read(struct pnm_files *files);

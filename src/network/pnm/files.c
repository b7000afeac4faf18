#include "network/pnm/files.h"

#include <errno.h>

#include "base/file.h"
#include "base/paths.h"

#define FILE_MAX 65536

struct pnm_files *pnm_files_new(void)
{
	struct pnm_files *files = xcalloc(1, sizeof *files);

	files->config_path = path_state(PNM_CONFIG);
	files->params_path = path_state(PNM_PARAMS);
	return files;
}

static char *read_or_empty(const char *path, struct err *first)
{
	struct err err;
	char *text;
	int r = file_read_text(path, FILE_MAX, &text, &err);

	if (r < 0 && r != -ENOENT && !first->code)
		*first = err;
	return r < 0 ? xstrdup("") : text;
}

void pnm_files_read(struct pnm_files *files)
{
	struct err first = { 0 }, err;
	_cleanup_free_ char *config = read_or_empty(files->config_path, &first);
	_cleanup_free_ char *params = read_or_empty(files->params_path, &first);

	files->params = (struct pnm_params)PNM_DEFAULTS;
	if (pnm_config_read(config, &files->groups, &err) < 0 && !first.code)
		(void)err_set(&first, err.code, PNM_CONFIG ": %s", err.text);
	if (pnm_params_read(params, &files->params, &err) < 0 && !first.code)
		(void)err_set(&first, err.code, PNM_PARAMS ": %s", err.text);
	files->error = first;
}

#include "base/hidden_line.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

bool line_sets_variable(const char *line)
{
	for (const char *equals = strchr(line, '='); equals; equals = strchr(equals + 1, '=')) {
		const char *name = equals;

		while (name > line && (isalnum((unsigned char)name[-1]) || name[-1] == '_'))
			name--;
		if (name < equals && (name == line || strchr(" \t\n;&|('\"", name[-1])))
			return true;
	}
	return false;
}

void line_exec(const char *line)
{
	bool hides = line_sets_variable(line) && setenv(LINE_VARIABLE, line, true) == 0;

	(void)execl("/bin/sh", "sh", "-c", hides ? LINE_READER : line, (char *)NULL);
}

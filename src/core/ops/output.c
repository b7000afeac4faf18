#include "core/ops/output.h"

#include <limits.h>

#include "base/buf.h"

char *output_lines(const char *output, const char *beginning)
{
	struct buf b = { 0 };

	for (const char *line = output; (line = strstr(line, beginning)); line += strcspn(line, "\n")) {
		line += strlen(beginning);
		buf_printf(&b, "%.*s\n", (int)strcspn(line, "\n"), line);
	}
	return b.len ? buf_take(&b) : NULL;
}

char *output_difference(const char *node_a, const char *a, const char *node_b, const char *b)
{
	while (*a || *b) {
		size_t n = strcspn(a, "\n"), m = strcspn(b, "\n");

		if (n != m || strncmp(a, b, n) != 0)
			return xasprintf("on %s %.*s, on %s %.*s", node_a, n ? (int)n : INT_MAX,
					 n ? a : "nothing", node_b, m ? (int)m : INT_MAX, m ? b : "nothing");
		a += n + (a[n] == '\n');
		b += m + (b[m] == '\n');
	}
	return NULL;
}

char *output_for_people(const char *output)
{
	struct buf b = { 0 };

	for (const char *line = output; *line;) {
		size_t n = strcspn(line, "\n");
		const char *id = memmem(line, n, "[ID ", 4);
		const char *end = id ? memmem(id, (size_t)(line + n - id), "] ", 2) : NULL;
		const char *text = end ? end + 2 : line;

		if (line + n > text && !text_after(text, OUTPUT_SAME) && !text_after(text, OUTPUT_COMPARE))
			buf_printf(&b, "%s%.*s", b.len ? "\n" : "", (int)(line + n - text), text);
		line += n + (line[n] == '\n');
	}
	return buf_take(&b);
}

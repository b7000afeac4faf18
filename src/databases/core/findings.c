#include <stdarg.h>
#include <stdio.h>

#include "base/plain.h"
#include "databases/core/facts.h"

/* Half of a word may read as another name. */
static void cut_at_word(char finding[static FINDING_BYTES])
{
	char *blank = memrchr(finding, ' ', MIN(strlen(finding), FINDING_BYTES - sizeof " ..."));

	if (blank)
		memcpy(blank, " ...", sizeof " ...");
}

/* Names in a database may have any bytes, and the cluster takes only plain text. */
void finding_add(char finding[static FINDING_BYTES], const char *fmt, ...)
{
	char added[2 * FINDING_BYTES];
	_cleanup_free_ char *all = NULL;
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(added, sizeof added, fmt, args);
	va_end(args);
	if (!*added)
		return;
	all = xasprintf("%s%s%s", finding, *finding ? "; " : "", added);
	plain_copy(finding, FINDING_BYTES, all);
	if (strlen(all) >= FINDING_BYTES)
		cut_at_word(finding);
}

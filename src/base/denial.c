/* The kernel gives its audit records to auditd, or else writes them to its own log. */
#include "base/denial.h"

#include <errno.h>
#include <fcntl.h>

#include "base/buf.h"
#include "base/plain.h"

#define TAIL_BYTES 65536 /* of the log of auditd; also more than one record of the kernel */
#define TICK_MS	   10	 /* the clock of the records may be this much behind */

/* A value is in quotes, or in hexadecimal if it has blanks or other special characters.  NULL: none. */
static char *value_of(const char *record, const char *key)
{
	const char *at = strstr(record, key);
	struct buf value = { 0 };

	if (!at)
		return NULL;
	at += strlen(key);
	if (*at == '"')
		return xstrndup(at + 1, strcspn(at + 1, "\""));
	for (size_t n = strspn(at, "0123456789ABCDEF"); n >= 2; n -= 2, at += 2)
		buf_add(&value, &(char){ (char)strtol((char[]){ at[0], at[1], 0 }, NULL, 16) }, 1);
	return buf_take(&value);
}

/* From "audit(1800000000.123:45)". */
static double time_ms(const char *record)
{
	const char *at = strstr(record, "audit(");

	return at ? 1000 * strtod(at + strlen("audit("), NULL) : 0;
}

static void note(const char *record, int64_t since_ms, char **last)
{
	_cleanup_free_ char *profile = NULL, *operation = NULL, *name = NULL, *text = NULL;

	if (!strstr(record, " apparmor=\"DENIED\"") || time_ms(record) < (double)(since_ms - TICK_MS))
		return;
	profile = value_of(record, " profile=");
	operation = value_of(record, " operation=");
	name = value_of(record, " name=") ?: value_of(record, " capname=");
	if (!profile || !operation)
		return;
	text = xasprintf("the AppArmor profile %.60s has denied \"%.20s%s%.120s\"; allow that in "
			 "/etc/apparmor.d/local",
			 profile, operation, name ? " " : "", name ?: "");
	free(*last);
	*last = plain_text(text);
}

char *denial_since(int64_t since_ms)
{
	_cleanup_close_ int kernel = open("/dev/kmsg", O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	_cleanup_close_ int auditd = open("/var/log/audit/audit.log", O_RDONLY | O_CLOEXEC);
	_cleanup_free_ char *text = xcalloc(1, TAIL_BYTES + 1);
	char *last = NULL, *rest = NULL;
	ssize_t n;

	/* Each read gives one record.  EPIPE: the kernel has overwritten unread records; go on. */
	while ((n = read(kernel, text, TAIL_BYTES)) > 0 || (n < 0 && errno == EPIPE)) {
		text[MAX(n, (ssize_t)0)] = '\0';
		note(text, since_ms, &last);
	}
	(void)lseek(auditd, -TAIL_BYTES, SEEK_END); /* a shorter file is read from its start */
	n = read(auditd, text, TAIL_BYTES);
	text[MAX(n, (ssize_t)0)] = '\0';
	for (char *line = strtok_r(text, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest))
		note(line, since_ms, &last);
	return last;
}

#include "api/dsdl/url_probe.h"

#include <ctype.h>

#include "base/buf.h"

char *url_of_probe(const char *command)
{
	_cleanup_(buf_done) struct buf url = { 0 };
	const char *s = text_after(command, URL_PROBE_BEGIN);
	bool is_quoted = false;

	for (; s && *s && (is_quoted || *s != ' '); s++) {
		if (*s == '\'')
			is_quoted = !is_quoted;
		else if (!is_quoted && text_after(s, "\\'"))
			buf_add(&url, ++s, 1);
		else if (is_quoted || isalnum((unsigned char)*s) || strchr("-_=,./:@+%", *s))
			buf_add(&url, s, 1);
		else
			return NULL;
	}
	return s && streq(s, PROBE_END) && url.len && strncasecmp(url.s, "http", 4) == 0 ? buf_take(&url)
											 : NULL;
}

char *url_host(const char *url, int *ret_port)
{
	const char *begin = strstr(url, "://") ? strstr(url, "://") + strlen("://") : url;
	const char *at = memrchr(begin, '@', strcspn(begin, "/?#")), *host = at ? at + 1 : begin;
	bool is_ipv6 = *host == '[';
	size_t length = strcspn(host + is_ipv6, is_ipv6 ? "]" : ":/?#");
	const char *rest = host + is_ipv6 + length;

	rest += *rest == ']';
	*ret_port = *rest == ':'			? (int)strtol(rest + 1, NULL, 10)
		    : strncasecmp(url, "https", 5) == 0 ? 443
							: 80;
	return xstrndup(host + is_ipv6, length);
}

/* The Probe_command that asks for a URL.  Pure. */
#pragma once

/* The URL stands between them, as one word of the shell.  Exit status 1 would be only a hundredth of a
 * failure.  curl does not check the certificate, because a restart does not mend it. */
#define URL_PROBE_BEGIN "curl -qfgksS --noproxy '*' -o /dev/null "
#define PROBE_END	" || exit 100"

/* NULL: it is another command.  Caller frees. */
char *url_of_probe(const char *command);
/* Without the brackets of an IPv6 address.  Caller frees. */
char *url_host(const char *url, int *ret_port);

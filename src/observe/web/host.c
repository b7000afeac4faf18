#include "observe/web/host.h"

#include <arpa/inet.h>
#include <ctype.h>

#include "base/buf.h"

#define HOST_MAX 253            /* the limit of DNS */

size_t host_address(const char *host, unsigned char ret[16])
{
	return inet_pton(AF_INET, host, ret) == 1 ? 4 : inet_pton(AF_INET6, host, ret) == 1 ? 16 : 0;
}

char *host_parse(const char *text)
{
	bool bracket = *text == '[';
	size_t length = strcspn(text + bracket, bracket ? "]" : ":");
	_cleanup_free_ char *host = xstrndup(text + bracket, length);
	const char *rest = text + bracket + length;
	unsigned char address[16];
	int port;

	for (char *c = host; *c; c++)
		*c = (char)tolower((unsigned char)*c);
	if (bracket && (*rest++ != ']' || host_address(host, address) != 16))
		return NULL;
	if (!bracket && (!isalnum((unsigned char)*host) || length > HOST_MAX || host[strspn(host, "abcdefghijklmnopqrstuvwxyz0123456789-_.")]))
		return NULL;
	if (*rest && (*rest != ':' || number_parse(rest + 1, 1, UINT16_MAX, &port) < 0))
		return NULL;
	return TAKE_PTR(host);
}

char *host_of_url(const char *url)
{
	return strncmp(url, HTTPS, strlen(HTTPS)) == 0 ? host_parse(url + strlen(HTTPS)) : NULL;
}

/* libnss_cluster: the source "cluster" of /etc/nsswitch.conf.  It answers the private host names of the nodes, such as clusternode2-priv, from the
 * file that clusterd writes (net/private.h).  Runs in every process that looks up a name, so it uses nothing but the C library. */
#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <nss.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#define HOSTS "/run/cluster/private-hosts"
#define FOUND_MAX 8                     /* addresses of one name */

typedef enum nss_status nss_status;

#define EXPORT __attribute__((visibility("default")))
EXPORT nss_status _nss_cluster_gethostbyname_r(const char *name, struct hostent *ret, char *buffer, size_t size, int *errnop, int *herrnop);
EXPORT nss_status _nss_cluster_gethostbyname2_r(const char *name, int family, struct hostent *ret, char *buffer, size_t size, int *errnop,
						int *herrnop);
EXPORT nss_status _nss_cluster_gethostbyaddr_r(const void *address, socklen_t len, int family, struct hostent *ret, char *buffer, size_t size,
					       int *errnop, int *herrnop);

/* The addresses of the name, or the name of the address; the first answer wins.  0: there is none. */
static size_t search(const char *name, const struct in_addr *address, char found_name[64], struct in_addr found[FOUND_MAX])
{
	FILE *f = fopen(HOSTS, "re");
	char line[128], text[INET_ADDRSTRLEN], of[64];
	size_t n = 0;

	while (f && n < FOUND_MAX && fgets(line, sizeof line, f)) {
		struct in_addr a;

		if (sscanf(line, "%15s %63s", text, of) != 2 || inet_pton(AF_INET, text, &a) != 1)
			continue;
		if (name ? strcasecmp(name, of) != 0 : a.s_addr != address->s_addr)
			continue;
		memcpy(found_name, of, sizeof of);
		found[n++] = a;
		if (!name)
			break;
	}
	if (f)
		(void)fclose(f);
	return n;
}

/* Puts the answer into the buffer of the caller: pointers first, because they need alignment. */
static nss_status answer(const char *name, const struct in_addr *found, size_t n, struct hostent *ret, char *buffer, size_t size, int *errnop,
			 int *herrnop)
{
	size_t shift = (sizeof(char *) - (uintptr_t)buffer % sizeof(char *)) % sizeof(char *), len = strlen(name) + 1;
	char **pointers, *text;

	if (n == 0) {
		*errnop = ENOENT;
		*herrnop = HOST_NOT_FOUND;
		return NSS_STATUS_NOTFOUND;
	}
	if (size < shift + (n + 2) * sizeof(char *) + n * sizeof *found + len) {
		*errnop = ERANGE;
		*herrnop = NETDB_INTERNAL;
		return NSS_STATUS_TRYAGAIN;             /* the caller tries again with a larger buffer */
	}
	pointers = (char **)(void *)(buffer + shift);
	text = (char *)(pointers + n + 2);
	memcpy(text, found, n * sizeof *found);
	for (size_t i = 0; i < n; i++)
		pointers[i] = text + i * sizeof *found;
	pointers[n] = pointers[n + 1] = NULL;
	text += n * sizeof *found;
	memcpy(text, name, len);
	*ret = (struct hostent) { .h_name = text, .h_aliases = &pointers[n + 1], .h_addrtype = AF_INET, .h_length = sizeof *found,
				  .h_addr_list = pointers };
	*errnop = 0;
	*herrnop = NETDB_SUCCESS;
	return NSS_STATUS_SUCCESS;
}

nss_status _nss_cluster_gethostbyname2_r(const char *name, int family, struct hostent *ret, char *buffer, size_t size, int *errnop, int *herrnop)
{
	struct in_addr found[FOUND_MAX];
	char official[64] = "";
	size_t n = family == AF_INET || family == AF_UNSPEC ? search(name, NULL, official, found) : 0;

	return answer(official, found, n, ret, buffer, size, errnop, herrnop);
}

nss_status _nss_cluster_gethostbyname_r(const char *name, struct hostent *ret, char *buffer, size_t size, int *errnop, int *herrnop)
{
	return _nss_cluster_gethostbyname2_r(name, AF_INET, ret, buffer, size, errnop, herrnop);
}

nss_status _nss_cluster_gethostbyaddr_r(const void *address, socklen_t len, int family, struct hostent *ret, char *buffer, size_t size, int *errnop,
					int *herrnop)
{
	struct in_addr found[FOUND_MAX], wanted;
	char official[64] = "";
	size_t n = 0;

	if (family == AF_INET && len == sizeof wanted) {
		memcpy(&wanted, address, sizeof wanted);
		n = search(NULL, &wanted, official, found);
	}
	return answer(official, found, n, ret, buffer, size, errnop, herrnop);
}

#include "devicegroup/pair_config.h"

#include <arpa/inet.h>
#include <errno.h>
#include <glob.h>
#include <nettle/base16.h>
#include <nettle/hmac.h>

#include "base/digest.h"
#include "base/file.h"
#include "base/infrastructure.h"
#include "base/paths.h"
#include "base/pmf_wire.h"
#include "api/lib/ask.h"
#include "network/net/private.h"

void pair_done(struct pair *pair)
{
	char *const texts[] = { pair->disk, pair->peer, pair->file, pair->disk_link, pair->meta_link, pair->device, pair->directory,
				pair->device_link };

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		free(texts[i]);
}

/* Without a secret, any user of a node could connect in place of the other node, and read the disk. */
static int derive_secret(const char *name, struct drbd_link *link, struct err *err)
{
	_cleanup_free_ char *purpose = xasprintf("parhelion drbd %s", name);
	uint8_t digest[sizeof link->secret / 2];
	struct hmac_sha256_ctx hmac;
	struct pmf_key key;

	if (pmf_key_read(&key, err) < 0)
		return -EIO;
	hmac_sha256_set_key(&hmac, key.len, key.bytes);
	hmac_sha256_update(&hmac, strlen(purpose), (const uint8_t *)purpose);
	hmac_sha256_finish(&hmac, sizeof digest, digest);
	base16_encode_update(link->secret, sizeof digest, digest);
	return 0;
}

/* A connection between private addresses outlives the loss of a link. */
static struct sockaddr_in private_address(const json_t *table, const char *node, int minor)
{
	uint32_t host = private_host(ntohl(inet_addr(infra_cluster(table, CLUSTER_PRIVATE_NET))), infra_find_node(table, node));

	return (struct sockaddr_in) { .sin_family = AF_INET, .sin_port = htons((uint16_t)(PORT_OF_MINOR_0 + minor)), .sin_addr = { htonl(host) } };
}

static int read_disks(const struct devices *d, const char *self, struct pair *pair, struct err *err)
{
	for (size_t i = 0; i < d->disks.n; i++) {
		const char *entry = d->disks.v[i], *colon = strstr(entry, ":/");
		_cleanup_free_ char *node = colon ? xstrndup(entry, (size_t)(colon - entry)) : NULL;

		if (node && streq(node, self) && !pair->disk)
			pair->disk = xstrdup(colon + 1);
		else if (node && !streq(node, self) && !pair->peer)
			pair->peer = TAKE_PTR(node);
	}
	if (d->disks.n != 2 || !pair->disk || !pair->peer)
		return err_set(err, -EINVAL, "device group %s needs two nodes with one disk each, as NODE:DISK, and can have no other node", d->name);
	return 0;
}

int pair_read(const struct devices *d, struct pair *pair, struct err *err)
{
	_cleanup_shape_ const struct status_reply *status = NULL;
	_cleanup_shape_ const struct get_table_reply *reply = NULL;

	*pair = (struct pair) {
		.file = xasprintf("/etc/drbd.d/%s.res", d->name), .disk_link = xasprintf("/etc/drbd.d/%s.disk", d->name),
		.device = xasprintf("/dev/drbd%d", d->minor), .directory = xasprintf("/dev/drbd/by-res/%s", d->name),
		.device_link = xasprintf("/dev/drbd/by-res/%s/0", d->name), .meta_link = xasprintf("/etc/drbd.d/%s.meta", d->name),
	};
	if (ASK_READ("Status", NULL, status_reply, &status, err) != SCHA_ERR_NOERR ||
	    ASK_READ("GetTable", ju_pack("{ss}", "table", "infrastructure"), get_table_reply, &reply, err) != SCHA_ERR_NOERR)
		return -EIO;
	if (read_disks(d, status->self, pair, err) < 0)
		return -EINVAL;
	pair->link.own = private_address(reply->data, status->self, d->minor);
	pair->link.peer = private_address(reply->data, pair->peer, d->minor);
	return derive_secret(d->name, &pair->link, err);
}

/* ---- files ---- */

/* A name that the disk keeps after a boot, if udev has one; caller frees. */
static char *lasting_name(const char *disk)
{
	_cleanup_free_ char *real = realpath(disk, NULL);
	glob_t names = { 0 };
	char *found = NULL;

	if (real && streq(real, disk))
		(void)glob("/dev/disk/by-{id,path}/*", GLOB_BRACE, NULL, &names);       /* there may be none */
	for (size_t i = 0; i < names.gl_pathc && !found; i++) {
		_cleanup_free_ char *target = realpath(names.gl_pathv[i], NULL);

		if (target && streq(target, disk))
			found = xstrdup(names.gl_pathv[i]);
	}
	globfree(&names);
	return found ? found : xstrdup(disk);
}

int pair_link_disk(const struct pair *pair, struct err *err)
{
	_cleanup_free_ char *name = lasting_name(pair->disk);

	(void)unlink(pair->disk_link);          /* exists only if the disk was replaced */
	return symlink(name, pair->disk_link) < 0 ? err_set(err, -errno, "cannot create %s: %s", pair->disk_link, strerror(errno)) : 0;
}

static void put_host(struct buf *b, const char *name, const struct sockaddr_in *address)
{
	char text[INET_ADDRSTRLEN];

	buf_printf(b, "\ton \"%s\" { address %s:%u; }\n", name, inet_ntop(AF_INET, &address->sin_addr, text, sizeof text), ntohs(address->sin_port));
}

int pair_write(const struct devices *d, const struct pair *pair, struct err *err)
{
	_cleanup_(buf_done) struct buf b = { 0 };

	buf_printf(&b, "# The cluster writes this file at each boot; see cldevicegroup(1m).\nresource \"%s\" {\n", d->name);
	buf_printf(&b, "\tvolume 0 { device minor %d; disk \"%s\"; meta-disk %s; }\n", d->minor, pair->disk_link,
		   d->size_mib ? pair->meta_link : "internal");
	buf_puts(&b, "\tdisk { fencing resource-and-stonith; }\n\thandlers { fence-peer \"" DRBD_HANDLER "\"; }\n");
	buf_printf(&b, "\tnet {\n\t\tprotocol C; connect-int %d; ping-int %d; ping-timeout %d;\n", DRBD_CONNECT_S, DRBD_PING_S, DRBD_PING_TIMEOUT_DS);
	buf_printf(&b, "\t\tcram-hmac-alg " DRBD_HMAC "; shared-secret \"%s\";\n\t}\n", pair->link.secret);
	put_host(&b, path_hostname(), &pair->link.own);
	put_host(&b, pair->peer, &pair->link.peer);
	buf_puts(&b, "}\n");
	return file_write(pair->file, b.s, b.len, 0600, true, err);
}

/* The two meet in a file for each resource.  The asker holds its lock until it knows. */
#include "network/net/early_probe.h"

#include <fcntl.h>
#include <sys/file.h>

#include "base/buf.h"
#include "base/clock.h"
#include "base/paths.h"

#define FRESH_MS      250
#define SHORT_WAIT_MS 2

struct asked {
	int64_t at_ms;	 /* CLOCK_BOOTTIME */
	uint64_t silent; /* digest_of() the targets; 0: not known yet, or somebody has answered */
};

static int64_t now_ms(void)
{
	return (int64_t)clock_ms(CLOCK_BOOTTIME);
}

/* In any order.  A container may have an interface of the same name, so the MAC address counts, too. */
static uint64_t digest_of(const struct announce_target *targets, size_t n)
{
	uint64_t digest = 0;

	for (const struct announce_target *t = targets; t < targets + n; t++) {
		char ip[NET_IP_TEXT];
		const uint8_t *mac = t->on.mac;
		_cleanup_free_ char *text =
			xasprintf("%s %s %x:%x:%x:%x:%x:%x", net_ip_text(&t->ip, ip), t->on.name, mac[0],
				  mac[1], mac[2], mac[3], mac[4], mac[5]);

		digest += hash_text(HASH_START, text);
	}
	return digest;
}

static char *asked_dir(void)
{
	return xasprintf("%s/run/cluster/early-probes", getenv("PARHELION_ROOT") ?: "");
}

void early_probe_run(const char *resource, const struct announce_target *targets, size_t n)
{
	_cleanup_free_ char *dir = asked_dir(), *path = xasprintf("%s/%s", dir, resource);
	_cleanup_(announce_freep) struct announce *announce = NULL;
	_cleanup_close_ int fd = -1; /* closed before the sockets, which take long */
	struct asked asked = { .at_ms = now_ms() };

	(void)path_mkdirs(dir, 0700);
	(void)unlink(path);
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0 || flock(fd, LOCK_EX | LOCK_NB) < 0 || pwrite(fd, &asked, sizeof asked, 0) < 0)
		return;
	if (announce_new(targets, n, &announce, NULL) == 0 &&
	    announce_probe(announce, ANNOUNCE_PROBE_WAIT_MS, NULL) == 0) {
		asked.silent = digest_of(targets, n);
		(void)!pwrite(fd, &asked, sizeof asked, 0);
	}
	(void)flock(fd, LOCK_UN); /* a new child of this process may have the descriptor, too */
}

static bool read_fresh(int fd, struct asked *ret)
{
	return pread(fd, ret, sizeof *ret, 0) == sizeof *ret && now_ms() - ret->at_ms < FRESH_MS;
}

int early_probe_confirm(const char *resource, const struct announce_target *targets, size_t n,
			struct announce *announce, struct err *err)
{
	_cleanup_free_ char *dir = asked_dir(), *path = xasprintf("%s/%s", dir, resource);
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);
	struct asked asked;

	(void)unlink(path); /* it counts for one start */
	if (read_fresh(fd, &asked)) {
		int64_t left_ms = asked.at_ms + ANNOUNCE_PROBE_WAIT_MS - now_ms();
		int r = announce_probe(announce, (int)MAX(left_ms, (int64_t)SHORT_WAIT_MS), err);

		if (r < 0 || (flock(fd, LOCK_SH) == 0 && read_fresh(fd, &asked) &&
			      asked.silent == digest_of(targets, n)))
			return r;
	}
	return announce_probe(announce, ANNOUNCE_PROBE_WAIT_MS, err);
}

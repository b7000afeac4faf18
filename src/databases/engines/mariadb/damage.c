/* Tables that may lack rows, although the position counts them: after a replication filter, and after a crash
 * if they are not InnoDB's.  The server's own tables change seldom; but a power cut after a dump was loaded
 * leaves their files empty. */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>

#include "base/file.h"
#include "base/log.h"
#include "base/scan.h"
#include "databases/engines/mariadb/maria.h"

#define LOG_FLAGS_OFFSET 21 /* in the first event */
#define LOG_IN_USE	 1

/* It outlasts a restart, and a new copy or a promotion removes it. */
static char *mark_path(const struct instance *in)
{
	return xasprintf("/var/cluster/replicas/%s:damaged", in->m->rs);
}

static bool read_bytes(const char *dir, const char *name, off_t offset, uint8_t *bytes, size_t size)
{
	_cleanup_free_ char *path = xasprintf("%s/%s", dir, name);
	_cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);

	return pread(fd, bytes, size, offset) == (ssize_t)size;
}

static bool has_crashed(const struct instance *in)
{
	uint8_t flags = 0;

	FOR_LINES(file, "%s/binlog.index", in->data_dir)
		if (!read_bytes(in->data_dir, file, LOG_FLAGS_OFFSET, &flags, 1))
			flags = LOG_IN_USE;
	return flags & LOG_IN_USE;
}

static bool has_unsafe_tables(const struct instance *in)
{
	static const char *const ends[] = { ".MYI", ".MAI", ".CSV", ".ARZ" };

	FOR_NAMES(schema, "%s", in->data_dir) {
		if (streq(schema, "mysql") || streq(schema, "sys"))
			continue;
		FOR_NAMES(file, "%s/%s", in->data_dir, schema)
			if (strrchr(file, '.') && IS_ONE_OF(strrchr(file, '.'), ends))
				return true;
	}
	return false;
}

static void list_broken_system_tables(const struct instance *in, struct strlist *names)
{
	_cleanup_free_ char *dir = xasprintf("%s/mysql", in->data_dir);
	AS_USER(in);

	FOR_NAMES(file, "%s", dir) {
		uint8_t magic[2];

		if ((text_ends_with(file, ".MAI") || text_ends_with(file, ".MYI")) &&
		    (!read_bytes(dir, file, 0, magic, sizeof magic) || magic[0] != 0xFE || magic[1] != 0xFE))
			strlist_take(names, xstrndup(file, strspn(file, "abcdefghijklmnopqrstuvwxyz_")));
	}
}

static bool may_be_damaged(const struct instance *in)
{
	_cleanup_(strlist_done) struct strlist broken = { 0 };
	AS_USER(in);

	if (!has_crashed(in))
		return false;
	list_broken_system_tables(in, &broken);
	return broken.n || has_unsafe_tables(in);
}

int maria_look_for_damage(struct instance *in, struct err *err)
{
	_cleanup_free_ char *mark = mark_path(in);
	int r = may_be_damaged(in) ? file_write(mark, "", 0, 0644, true, err) : 0;

	maria.own_writes.differ = maria.crash_damage = access(mark, F_OK) == 0;
	return r;
}

/* A killed replica answers in no election before it has caught up, and the mark makes that a copy. */
int maria_refuse_filters(struct instance *in, MYSQL_RES *status, struct err *err)
{
	static const char *const filters[] = {
		"Replicate_Do_DB",	  "Replicate_Ignore_DB",     "Replicate_Do_Table",
		"Replicate_Ignore_Table", "Replicate_Wild_Do_Table", "Replicate_Wild_Ignore_Table",
		"Replicate_Rewrite_DB",	  "Replicate_Do_Domain_Ids", "Replicate_Ignore_Domain_Ids"
	};
	_cleanup_free_ char *mark = NULL;

	for (size_t i = 0; i < ARRAY_SIZE(filters) && maria.receives; i++) {
		if (!*maria_text(status, filters[i]))
			continue;
		mark = mark_path(in);
		log_err("the replica is killed and copied anew, because somebody has set %s", filters[i]);
		(void)file_write(mark, "", 0, 0644, true, NULL); /* it is killed in any case */
		(void)kill(in->server, SIGKILL);
		return err_set(err, -ENODATA, "a replication filter may have dropped commits");
	}
	return 0;
}

void maria_forget_damage(struct instance *in)
{
	_cleanup_free_ char *mark = mark_path(in);

	(void)unlink(mark); /* if it stays, it costs one more copy */
}

/* Their rows are gone.  But a table that cannot be opened also stops each dump that is loaded. */
void maria_accept_damage(struct instance *in)
{
	_cleanup_(strlist_done) struct strlist broken = { 0 };

	if (!maria.crash_damage)
		return;
	log_warn("this node has crashed, so its tables that are not InnoDB's may lack rows; "
		 "run cluster database compare");
	list_broken_system_tables(in, &broken);
	FOR_ALL(name, broken) {
		_cleanup_free_ char *sql = xasprintf("repair local table mysql.`%s` use_frm", name);

		log_warn("the table mysql.%s was lost in that crash, and is made anew", name);
		(void)maria_insist(in, sql, MARIA_CHANGE_MS, NULL);
	}
	maria_forget_damage(in);
	maria.crash_damage = false;
}

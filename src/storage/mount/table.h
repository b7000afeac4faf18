/* Lines of mount tables: of /etc/fstab, of /etc/vfstab, and of the properties that have the same form.  Pure.
 *
 * A line of vfstab has seven columns: device, device to check, mount point, type, pass of fsck, mount at boot, options.  One of fstab has four to
 * six: device, mount point, type, options, dump, pass of fsck.  "-" stands for an empty column.  Blanks inside a column are written as \040.
 * libmount reads the lines of fstab, so they mean what they mean to mount(8). */
#pragma once
#include "base/buf.h"
#include "base/err.h"
#include "base/paths.h"

#define PATH_MOUNT_FAULT "/run/cluster/mount-fault"     /* from "cluster mount --all" for clusterd: the first error in a table */
#define MOUNTS_MAX 64

struct mount_line {
	char *device, *check /* NULL: no fsck */, *point, *type, *options /* NULL: none */;
	bool  at_boot;                  /* the system mounts it when it boots */
};
struct mount_table { struct mount_line v[MOUNTS_MAX]; size_t n; };

void mount_line_done(struct mount_line *line);
bool mount_line_has(const struct mount_line *line, const char *option);
bool mount_line_is_bind(const struct mount_line *line);
bool mount_line_is_global(const struct mount_line *line);       /* of a cluster file system */
/* Does the file system need a disk of this node?  Not a bind mount, and not one from the network or in memory. */
bool mount_line_has_disk(const struct mount_line *line);
bool mount_device_is_tag(const char *device);           /* "UUID=...", "LABEL=..." */
/* The text in the form of /etc/vfstab, without newline; caller frees. */
char *mount_line_text(const struct mount_line *line);

/* The lines of *ret are in the order in which they can be mounted: a file system comes after those that have its mount point, or its device, such as
 * the source of a bind mount.  -EINVAL: a line is wrong; -ELOOP: there is no such order.  Then *ret is empty. */
int  mount_table_read(const char *text, const char *separator, struct mount_table *ret, struct err *err);
void mount_table_done(struct mount_table *table);
/* Puts the lines into that order. */
int  mount_table_sort(struct mount_table *table, struct err *err);
/* In the form of /etc/vfstab, with this text after each line; caller frees. */
char *mount_table_text(const struct mount_table *table, const char *separator);

/* 1: the line has the option global or the type cfs, and is now in *ret.  0: it is another line, of any kind.  -EINVAL: it is global, but wrong. */
int  mount_line_read_global(const char *text, struct mount_line *ret, struct err *err);

/* Finds the line of a mount point in the text of a file, and ignores the others, which may be of any kind (swap, proc).  name: of the file, for err.
 * -ENOENT: there is none; -EEXIST: there are two; -EINVAL: the line is wrong. */
int  mount_table_find(const char *text, const char *name, const char *point, struct mount_line *ret, struct err *err);

/* -EINVAL: not a full path below /, or not in its shortest form.  Trailing slashes are removed from path first. */
int  mount_point_check(char *path, struct err *err);
/* "a\040b" -> "a b", up to the first blank; caller frees.  The kernel writes paths in the same form. */
char *mount_unescape(const char *text);

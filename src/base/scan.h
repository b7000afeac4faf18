/* Reads directories, and the files of /proc and /sys.  The path is a format of printf().  What cannot be
 * opened is empty, because processes and devices come and go. */
#pragma once
#include <dirent.h>
#include <stdio.h>
#include <sys/types.h>

#include "base/buf.h"

/* One read(); a NUL follows the text.  Returns its length, or a negative errno with an empty text. */
ssize_t scan_text(char *text, size_t size, const char *fmt, ...) _printf_(3, 4);
/* The first line of that text, without its newline. */
#define SCAN_LINE(text, size, ...) (scan_text(text, size, __VA_ARGS__), (text)[strcspn(text, "\n")] = '\0')

struct scan_loop {
	DIR *dir;
	FILE *file;
	char *text;
	size_t size;
	int end; /* the character that ends a part of the file; 0: this is a directory */
	bool begun;
};
struct scan_loop scan_open(int end, const char *fmt, ...) _printf_(2, 3);
char *scan_next(struct scan_loop *loop);
void scan_close(struct scan_loop *loop);
#define SCAN_EACH(v, end, ...)                                                              \
	for (_cleanup_(scan_close) struct scan_loop v##_loop = scan_open(end, __VA_ARGS__); \
	     !v##_loop.begun;)                                                              \
		for (char *v; ((v) = scan_next(&v##_loop));) /* NOLINT(bugprone-macro-parentheses) */

/* Loops that declare v, and that break or return may leave.  Names that begin with "." are left out. */
#define FOR_NAMES(v, ...) SCAN_EACH(v, 0, __VA_ARGS__)
#define FOR_LINES(v, ...) SCAN_EACH(v, '\n', __VA_ARGS__)
#define FOR_WORDS(v, ...) SCAN_EACH(v, ' ', __VA_ARGS__)

struct process_stat {
	char name[64], state;
	pid_t parent;
	int terminal;		  /* 0: none */
	unsigned long long start; /* identifies a process, together with its pid */
};
/* Of a process or a thread.  False: it is gone. */
bool scan_process(pid_t id, struct process_stat *ret);
/* Does a daemon hang that has not answered for so many seconds?  One that waits for a disk does not: another
 * one would wait, too. */
bool scan_hangs(pid_t id, unsigned silent_s);
/* Does this process or thread wait to write to a frozen file system?  False also if the kernel hides it. */
bool scan_waits_for_thaw(pid_t id);
/* Sends KILL to the children of our first thread, as quickly as possible. */
void kill_children(void);

/* System messages in the documented form: "TAG: [ID nnnnnn daemon.level] text", to syslog if there is one, and to stderr.
 * Control characters in a text are written as \n or \x1b, so that text from outside cannot forge a log line.
 * Without the log thread, lines are dropped while syslog or a pipe takes none.  Only a file as stderr can then block the caller.
 * The ID is a hash of the format text (100000-999999), so the same message always has the same ID. */
#pragma once
#include <syslog.h>

#include "base/macros.h"

#define LOG_TAG_MAX 255         /* bytes; a longer tag is truncated */

/* tag: "Cluster.RGM.rgmd" and the like; kept by reference.  Lines to stderr carry a time stamp and the tag. */
void log_open(const char *tag);
/* Messages above this level are dropped.  The default is LOG_INFO, or LOG_DEBUG when PARHELION_DEBUG is set. */
void log_set_max_level(int level);
/* Write to stderr only if there is no syslog. */
void log_set_quiet(void);
/* tag NULL: the one given to log_open().  No newline in fmt. */
void log_tagged(const char *tag, int level, const char *fmt, ...) _printf_(3, 4);
/* Logs a text that is already formatted.  id_of: the format that it was made from, for the ID of the message. */
void log_text(const char *tag, int level, const char *id_of, const char *text);
uint32_t log_message_id(const char *fmt);
/* From now on a separate thread writes the lines, so that a slow or hanging log disk does not block callers.
 * At most LOG_QUEUE_MAX lines wait.  Further ones are dropped, and their number is logged.  Negative errno. */
#define LOG_QUEUE_MAX 4096
int log_start_thread(void);
/* Waits until all lines are written, but at most timeout_ms. */
void log_flush(unsigned timeout_ms);

#define log_err(...)    log_tagged(NULL, LOG_ERR, __VA_ARGS__)
#define log_warn(...)   log_tagged(NULL, LOG_WARNING, __VA_ARGS__)
#define log_notice(...) log_tagged(NULL, LOG_NOTICE, __VA_ARGS__)
#define log_info(...)   log_tagged(NULL, LOG_INFO, __VA_ARGS__)
#define log_debug(...)  log_tagged(NULL, LOG_DEBUG, __VA_ARGS__)

/* What the keeper and the probe know of each other.  Each writes a small file in the run directory, so that
 * neither waits for the other. */
#pragma once
#include "databases/core/health.h"
#include "databases/instance/database.h"

/* A report that is missing reads as zeros. */
void keeper_report_write(const char *role, const struct keeper_report *report);
struct keeper_report keeper_report_read(const char *role);
void probe_report_write(const char *role, const struct probe_report *report);
struct probe_report probe_report_read(const char *role);

/* Keeper and probe sleep for long while all is well.  So each tells the other when its report has news. */
void news_tell(const char *role);
int news_open(const char *role); /* a descriptor for poll(2); -1: the caller must read the reports in turns */
void news_take(int fd);
void news_await(int fd, int other_fd, int64_t ms); /* takes them; returns also when the other is readable */

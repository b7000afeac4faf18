/* Runs probes in a child process that lasts, so that the monitor can look and act while one hangs. */
#pragma once
#include <sys/types.h>

#include "api/monitor/monitor.h"

struct prober {
	const struct monitored *service;
	pid_t pid;	/* 0: none runs */
	int fd;		/* readable when the result is there */
	int64_t end_ms; /* the latest time for it; 0: no probe runs */
};

void prober_begin(struct prober *prober, int64_t limit_ms);
/* Does not wait. */
bool prober_has_result(struct prober *prober, struct probe_result *ret);
void prober_end(struct prober *prober);

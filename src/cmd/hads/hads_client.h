/* Shared by the commands of the 2.x API. */
#pragma once
#include "base/infrastructure.h"
#include "cmd/common/client.h"
#include "api/hads/hads.h"

/* The logical hosts and services.  EXIT_OK, or the exit code after an error message, also when this node is not a member. */
int hads_fetch(const struct cmdline *line, const char *what, struct hads *ret);
/* A property of the cluster: seconds. */
int hads_seconds(const struct cmdline *line, enum infra_cluster_field field, int dflt);
/* A copy of the command line whose deadline is the transition timeout (scconf -T), unless --deadline was given.  It owns nothing. */
struct cmdline hads_patient(const struct cmdline *line);
/* Prints the status messages of the services in these logical hosts.  A service that has no configuration, or failed to stop, does not keep
 * its logical host from moving.  So the command succeeds, but the administrator must know. */
void hads_tell_messages(const struct cmdline *line, const struct strlist *hosts);
/* NULL after an error message. */
const struct logical_host *hads_need_host(const struct cmdline *line, const struct hads *hads, const char *what, const char *name);
const struct data_service *hads_need_service(const struct cmdline *line, const struct hads *hads, const char *what, const char *name);

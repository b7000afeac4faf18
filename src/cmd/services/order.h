/* A change of a service that needs more than one request.  The command collects the requests, and the cluster
 * carries them out as an operation (src/operations/services). */
#pragma once
#include "cmd/services/service.h"
#include "operations/services/kinds.h"

#define OPT_KEEP    'K'
#define OPT_GO_BACK 'B'

struct service_order {
	const struct operation_kind *kind;
	const struct objects *objects;
	const char *name;
	struct change_facts facts; /* owns its JSON */
};
void service_order_done(struct service_order *order);

/* ---- collecting; the steps are printed, and nothing is sent ---- */

void order_request(struct service_order *order, json_t *request /* taken */, bool starts);
/* Closes the batch, and adds its steps as the request of that edit. */
void order_batch(const struct cmdline *line, struct service_order *order, struct service_edit edit);
void order_switch_resources(const struct cmdline *line, struct service_order *order,
			    const struct strlist *names, bool enables);
void order_restart(const struct cmdline *line, struct service_order *order,
		   const struct resource_config *service);
/* Decides whether the change is watched, and whether it goes back.  is_program: it may bring another version.
 */
void order_watch(const struct cmdline *line, struct service_order *order, bool is_program);
/* These return EXIT_OK, or the exit code after an error message. */
int order_device_group(const struct cmdline *line, struct service_order *order,
		       const struct service_data *data);
/* The same as order_batch(), but the cluster checks the request first.  So a mistake begins no operation. */
int order_checked_batch(const struct cmdline *line, struct service_order *order, bool starts);

/* ---- volume.c.  nodes: those of the device group.  NULL: no request is needed ---- */

json_t *volume_check_request(const struct objects *objects, const struct service_data *data,
			     const char *nodes);
json_t *volume_copy_request(const struct objects *objects, const struct service_data *data,
			    const char *nodes);
/* For a device group that exists. */
void order_volume_check(struct service_order *order, const struct service_data *data);
void order_volume_copy(const struct cmdline *line, struct service_order *order,
		       const struct service_data *data);
/* Fails unless this node has mounted the further directories.  A failure of Update is only a warning. */
void order_volume_proof(struct service_order *order, const struct service_data *data);
/* The checks before a growth; in a dry run also those of the nodes. */
int volume_try_growth(const struct cmdline *line, const char *what, const struct objects *objects,
		      const struct service_data *data);
void order_volume_growth(struct service_order *order, const struct service_data *data);

/* ---- carrying out ---- */

int order_check_options(const struct cmdline *line);
/* True: another operation of the service is open, or this one is, and the command is over. */
bool order_meets_open(const struct cmdline *line, const struct service_order *order, int *ret_code);
/* Does nothing in a dry run. */
int order_run(const struct cmdline *line, const struct service_order *order);

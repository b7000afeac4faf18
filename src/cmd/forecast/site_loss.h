/* Would the cluster, and each group, survive the loss of each site?  The answers are those of "cluster
 * simulate --site". */
#pragma once
#include "base/shapes/forecast.h"
#include "cmd/common/options.h"

/* An array of struct site_loss, empty without sites; caller decrefs.  Returns the exit code. */
int site_losses(const struct cmdline *line, const struct status_reply *status, json_t **ret);
/* Appends a struct finding for each thing that does not survive. */
void site_findings(const struct status_reply *status, const json_t *losses, json_t *findings);
/* One line for people; caller frees. */
char *site_loss_text(const struct site_loss *loss);

/* cluster_simulate.c: the output of "cluster simulate --site SITE --json", without the times of methods;
 * caller decrefs. */
int simulate_site(const struct cmdline *line, const char *site, json_t **ret);

/* The files of public network management on this node.
 *
 * /etc/cluster/pnmconfig:  a line for each group with its adapters: "nafo0 eth0:eth2"
 * /etc/cluster/pnmparams:  lines "inactive_time=5"; see struct pnm_params */
#pragma once
#include "base/err.h"
#include "network/pnm/pnm.h"

#define PNM_GROUPS_MAX 16
#define PNM_CONFIG "/etc/cluster/pnmconfig"
#define PNM_PARAMS "/etc/cluster/pnmparams"

struct pnm_config { struct pnm_group group[PNM_GROUPS_MAX]; size_t n; };

/* Text of the files to structs.  -EINVAL: err names the first wrong line; the other lines count.  What was not read keeps its value. */
int pnm_config_read(const char *text, struct pnm_config *ret, struct err *err);
int pnm_params_read(const char *text, struct pnm_params *ret, struct err *err);
char *pnm_config_text(const struct pnm_config *config);         /* caller frees */
bool pnm_name_ok(const char *name);                             /* nafo0 to nafo255 */

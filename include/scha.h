/* The resource management API.  Link with -lscha.
 *
 * A handle is a view of one object.  Values from a get function belong to the handle and are valid until it is closed.
 * SCHA_ERR_SEQID: the object has changed since it was opened, but the value was returned.  To get consistent values, close the
 * handle, open it again and read them again.  All functions are thread-safe. */
#ifndef SCHA_H
#define SCHA_H

#include <scha_err.h>
#include <scha_tags.h>
#include <scha_types.h>

#ifdef __cplusplus
extern "C" {
#endif

scha_err_t scha_cluster_open(scha_cluster_t *handle);
scha_err_t scha_cluster_get(scha_cluster_t handle, const char *tag, ...);
scha_err_t scha_cluster_close(scha_cluster_t handle);
scha_err_t scha_cluster_getlogfacility(int *logfacility);
scha_err_t scha_cluster_getnodename(char **nodename);           /* free(3) it */
scha_err_t scha_cluster_getzone(char **zonename);               /* "node1", in a container "node1:web"; free(3) it */

/* rgname may be NULL. */
scha_err_t scha_resource_open(const char *rname, const char *rgname, scha_resource_t *handle);
scha_err_t scha_resource_get(scha_resource_t handle, const char *tag, ...);
scha_err_t scha_resource_close(scha_resource_t handle);
scha_err_t scha_resource_setstatus(const char *rname, const char *rgname, scha_rsstatus_t status, const char *status_msg);
scha_err_t scha_resource_setstatus_zone(const char *rname, const char *rgname, const char *zonename,
					scha_rsstatus_t status, const char *status_msg);

scha_err_t scha_resourcegroup_open(const char *rgname, scha_resourcegroup_t *handle);
scha_err_t scha_resourcegroup_get(scha_resourcegroup_t handle, const char *tag, ...);
scha_err_t scha_resourcegroup_close(scha_resourcegroup_t handle);

scha_err_t scha_resourcetype_open(const char *rtname, scha_resourcetype_t *handle);
scha_err_t scha_resourcetype_get(scha_resourcetype_t handle, const char *tag, ...);
scha_err_t scha_resourcetype_close(scha_resourcetype_t handle);

/* Returns when the action is complete.  A calling fault monitor is often stopped before that. */
scha_err_t scha_control(const char *tag, const char *rgname, const char *rname);
scha_err_t scha_control_zone(const char *tag, const char *rgname, const char *rname, const char *zonename);

/* For a resource whose type has the method Position; scha_election_get(3ha).  All values are of one moment. */
scha_err_t scha_election_get(const char *rname, scha_election_t **election);
void       scha_election_free(scha_election_t *election);
/* Only for the primary.  It succeeds if the record is still `base`, and when the new one is on the disk of every member of the cluster.
 * members: names of nodes, ended by NULL. */
scha_err_t scha_record_set(const char *rname, const scha_record_t *base, const char *const *members, uint_t acks);

/* The same for a container of this machine: the handle answers as in that container.
 * There are no zone clusters, so cluster must be such a container, NULL, "global" or the name of this cluster.  Else they return
 * SCHA_ERR_CLUSTER. */
scha_err_t scha_cluster_open_zone(const char *cluster, scha_cluster_t *handle);
scha_err_t scha_cluster_get_zone(const char *cluster, scha_cluster_t handle, const char *tag, ...);
scha_err_t scha_cluster_close_zone(const char *cluster, scha_cluster_t handle);
scha_err_t scha_resource_open_zone(const char *cluster, const char *rname, const char *rgname, scha_resource_t *handle);
scha_err_t scha_resource_get_zone(const char *cluster, scha_resource_t handle, const char *tag, ...);
scha_err_t scha_resource_close_zone(const char *cluster, scha_resource_t handle);
scha_err_t scha_resourcegroup_open_zone(const char *cluster, const char *rgname, scha_resourcegroup_t *handle);
scha_err_t scha_resourcegroup_get_zone(const char *cluster, scha_resourcegroup_t handle, const char *tag, ...);
scha_err_t scha_resourcegroup_close_zone(const char *cluster, scha_resourcegroup_t handle);
scha_err_t scha_resourcetype_open_zone(const char *cluster, const char *rtname, scha_resourcetype_t *handle);
scha_err_t scha_resourcetype_get_zone(const char *cluster, scha_resourcetype_t handle, const char *tag, ...);
scha_err_t scha_resourcetype_close_zone(const char *cluster, scha_resourcetype_t handle);

char *scha_strerror(scha_err_t err);            /* never NULL; not to be freed */
char *scha_strerror_i18n(scha_err_t err);       /* translated according to LC_MESSAGES, if there is a message catalogue */

#ifdef __cplusplus
}
#endif
#endif

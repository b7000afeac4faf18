/* The data of a callback method: its arguments, and the properties of its resource.  For the methods that we ship. */
#pragma once
#include <scha_types.h>

#include "base/err.h"
#include "base/serving.h"
#include "base/shapes/cluster.h"

struct method {
	const char *name;               /* last part of argv[0] */
	char       *bin_dir;            /* directory of the program */
	const char *rs, *rt, *rg, *zone;        /* from argv; zone NULL: not given */
	bool        create, update;     /* Validate: -c, -u */
	const struct get_resource_reply *resource;      /* empty before method_load() and during Validate -c */
	json_t     *given;              /* new values from -r, -x and -X of Validate: an object of texts, names in lower case */
	json_t     *given_extension;    /* {name: true} for each of them from -x or -X.  With -X the name contains the node */
	json_t     *given_group;        /* new values from -g */
	char       *log_tag;            /* "SC[type,rg,rs,method]"; logging is open */
};

/* Reads argv and opens the log.  Sends no request, so that methods such as Stop also work without the cluster. */
int method_init(struct method *m, int argc, char **argv, struct err *err);
void method_done(struct method *m);
/* Reads the resource from the cluster; may be called again.  Does nothing with -c, because the resource does not exist yet. */
int method_load(struct method *m, struct err *err);
/* Asks the cluster whether the resource may be waiting for global storage that fails over (core/health/storage_wait.h). */
bool method_awaits_storage(const struct method *m);

/* The value of a property; in Validate the new value.  NULL: there is no such property. */
const char *method_prop(const struct method *m, const char *name);
const char *method_str(const struct method *m, const char *name, const char *dflt);
int64_t     method_int(const struct method *m, const char *name, int64_t dflt);
bool        method_bool(const struct method *m, const char *name, bool dflt);
void        method_list(const struct method *m, const char *name, struct strlist *ret);
/* The property that has the address of an OCF agent such as IPaddr2.  NULL: it is another type. */
const char *ocf_address_property(const char *type);
/* Appends the names of the resources in a dependency list (a property) that this resource depends on while it runs on this node. */
void        method_dependencies(const struct method *m, const char *prop, struct strlist *ret);
bool        method_given(const struct method *m, const char *name);     /* on the command line of Validate */
/* Of Thorough_probe_interval and Probe_timeout: is the value another one than the default of the type? */
bool        method_has_chosen(const struct method *m, const char *name);
bool        method_is_check(const struct method *m);                    /* Validate without a change, for cluster check */
/* In Validate: the value before the change; "" if the resource does not exist yet. */
const char *method_old(const struct method *m, const char *name);
/* These are about this node, as of the last (re)load: NUM_RESOURCE_RESTARTS, NUM_RG_RESTARTS, and whether the resource is online. */
int64_t     method_restarts(const struct method *m);    /* includes those before a refused giveover, so pauses can grow */
int64_t     method_group_restarts(const struct method *m);
bool        method_is_online(const struct method *m);

/* An address resource and its host names. */
struct network { char *resource; struct strlist hosts; bool enabled; /* on this node */ };
struct networks { struct network *v; size_t n; bool implied; /* the resource names none, so these are all of its group */ };
void networks_done(struct networks *networks);
/* All address resources of a group, except the resource `but` (may be NULL). */
scha_err_t group_networks(const char *rg, const char *but, struct networks *ret, struct err *err);
/* The address resources that the resource uses: those in Network_resources_used; if there are none, those among its dependencies; else all of
 * its group; else the addresses of OCF agents among its dependencies. */
scha_err_t method_networks(const struct method *m, struct networks *ret, struct err *err);
/* The host names of these address resources. */
int method_hostnames(const struct method *m, struct strlist *ret, struct err *err);

/* For Validate: prints a caution if a new resource cannot share a node with that of another group. */
void method_warn_of_neighbours(const struct method *m);

/* Sets the status of the resource.  Errors are only logged, because the status is only information. */
void method_status(const struct method *m, scha_rsstatus_t status, const char *text);
/* The same with more; both may be NULL.  found: what a resource that has started has detected by itself.  If it differs from the last start, the
 * status message reports that instead of text.  values: name -> text, for programs; borrowed.  If the cluster refuses them, the rest is set. */
void method_publish(const struct method *m, scha_rsstatus_t status, const char *text, const char *found, json_t *values);

/* The main() of a program that contains several methods.  Runs the method that argv[0] names, and returns the exit code. */
struct method_row { const char *name; int (*fn)(struct method *m, struct err *err); };
int method_main(int argc, char **argv, const struct method_row *rows, size_t n);

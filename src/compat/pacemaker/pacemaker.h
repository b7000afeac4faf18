/* Translates the configuration of Pacemaker (the CIB) into tables of this cluster.  Reads no file and changes nothing. */
#pragma once
#include "base/err.h"
#include "base/json.h"

#define CIB_MAX_BYTES (32 << 20)

struct pacemaker_input {
	const char   *text;
	size_t        len;
	const json_t *infrastructure;   /* of the cluster; NULL: assume a cluster with the nodes of the file */
	const json_t *node_names;       /* name in the file -> name in the cluster, where they differ */
	bool          has_groups;       /* the cluster has resource groups already */
	/* The RTR text of a type, which the translator frees; or an error, and resources of the type are left out.  Called once for each type. */
	int         (*read_type)(void *ctx, const char *type, char **ret_text, struct err *err);
	void         *ctx;
};

/* *ret, which the caller decrefs, is an ImportResult (base/shapes/commands.varlink), and contains no secret.
 * -EINVAL: the text is not a CIB, or its nodes are not those of the cluster. */
int pacemaker_translate(const struct pacemaker_input *input, json_t **ret, struct err *err);

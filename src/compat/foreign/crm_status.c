/* The stand-ins that describe the nodes and the clone.  Names of nodes and resources need no quoting in XML.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "compat/foreign/crm_tools.h"

static bool read_cluster(const struct get_cluster_reply **ret, struct err *err)
{
	return ASK_READ("GetCluster", json_object(), get_cluster_reply, ret, err) == SCHA_ERR_NOERR;
}

static bool is_member(const struct node_config *node)
{
	return streq(node->state, "UP");
}

static const char *truth(bool value)
{
	return value ? "true" : "false";
}

enum crm_exit crm_node(const struct crm_call *call, struct err *err)
{
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;
	int verb = crm_choice(call, "nilp");
	const char *separator = "";

	if (verb <= 0)
		return CRM_FAIL(err, CRM_USAGE, "give one of --name, --cluster-id, --list and --partition");
	if (!read_cluster(&cluster, err))
		return CRM_ERROR;
	FOR_ALL(node, cluster->nodes) {
		bool self = streq(node->name, cluster->self);

		if (verb == 'l') {
			(void)printf("%" PRId64 " %s %s\n", node->id, node->name,
				     is_member(node) ? "member" : "lost");
		} else if (verb == 'i' && self) {
			(void)printf("%" PRId64, node->id);
		} else if ((verb == 'n' && self) || (verb == 'p' && is_member(node))) {
			(void)printf("%s%s", separator, node->name);
			separator = " ";
		}
	}
	if (verb != 'l')
		(void)putchar('\n');
	return CRM_OK;
}

/* Agents search this text with patterns, so the attributes have the order that Pacemaker gives them. */
static void print_instance(const struct get_resource_reply *clone, const struct resource_instance *on)
{
	bool active = clone_is_active(on);
	const char *role = clone_role(on) == ROLE_PROMOTED ? "Promoted" : active ? "Unpromoted" : "Stopped";

	(void)printf(
		"      <resource id=\"%s\" role=\"%s\" active=\"%s\" orphaned=\"false\" managed=\"true\" "
		"failed=\"%s\" nodes_running_on=\"%d\">\n",
		clone->name, role, truth(active), truth(clone_has_failed(on)), active);
	if (active)
		(void)printf("        <node name=\"%s\"/>\n", on->node);
	(void)puts("      </resource>");
}

enum crm_exit crm_mon(const struct crm_call *call, struct err *err)
{
	_cleanup_shape_ const struct get_resource_reply *clone = NULL;
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;
	const char *root = call->given['X'] ? "crm_mon" : "pacemaker-result";

	if (!streq(call->given['o'] ?: call->given['X'] ? "xml" : "", "xml"))
		return CRM_FAIL(err, CRM_USAGE, "this stand-in prints only XML; give --output-as=xml");
	if (!read_cluster(&cluster, err) || clone_read(call->rs, &clone, err) < 0)
		return CRM_ERROR;
	(void)printf("<%s>\n  <nodes>\n", root);
	FOR_ALL(node, cluster->nodes)
		(void)printf("    <node name=\"%s\" id=\"%" PRId64 "\" online=\"%s\"/>\n", node->name,
			     node->id, truth(is_member(node)));
	(void)printf(
		"  </nodes>\n  <resources>\n    <clone id=\"%s\" multi_state=\"true\" unique=\"false\">\n",
		clone->group);
	FOR_ALL(on, clone->nodes)
		print_instance(clone, on);
	(void)printf("    </clone>\n  </resources>\n</%s>\n", root);
	return CRM_OK;
}

/* The shell library of the agents calls this before each crm_mon. */
enum crm_exit cibadmin(const struct crm_call *call, struct err *err)
{
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;

	if (!call->given['Q'])
		return CRM_FAIL(err, CRM_USAGE, "this stand-in only lists the nodes; give --query");
	if (!read_cluster(&cluster, err))
		return CRM_ERROR;
	(void)puts("<cib>\n  <configuration>\n    <nodes>");
	FOR_ALL(node, cluster->nodes)
		(void)printf("      <node id=\"%" PRId64 "\" uname=\"%s\"/>\n", node->id, node->name);
	(void)puts("    </nodes>\n  </configuration>\n</cib>");
	return CRM_OK;
}

/* The shell library of the agents asks crm_node for the name of the node only if this answers. */
enum crm_exit pacemakerd(const struct crm_call *call, struct err *err)
{
	if (!call->given['$'])
		return CRM_FAIL(err, CRM_USAGE, "this stand-in only prints a version; give --version");
	(void)puts("Pacemaker 2.1.5");
	return CRM_OK;
}

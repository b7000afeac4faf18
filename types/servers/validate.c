/* Validate and Monitor_check. */
#include <errno.h>
#include <pwd.h>

#include "api/dsdl/handle.h"
#include "servers/server.h"

static int check_ports(struct agent *a, struct err *err)
{
	for (int i = 0; i < a->addresses->num_netaddrs; i++) {
		const scds_port_t *port = &a->addresses->netaddrs[i].port_proto;

		if (probe_protocol(a->server, port) == PROTOCOL_NONE)
			return err_set(err, -EINVAL, "Port_list: this type has no UDP; write %d/tcp", port->port);
		if (a->server->one_port && port->port != agent_port(a))
			return err_set(err, -EINVAL, "Port_list: this server has only one port; remove the others");
	}
	return 0;
}

static int check_directories(struct agent *a, struct err *err)
{
	static const char *const names[] = { "Bin_dir", "Confdir_list", "Data_dir" };

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		const char *value = agent_property(a, names[i]);

		if (*value && (*value != '/' || strchr(value, ',')))
			return err_set(err, -EINVAL, "%s must be one absolute path, not \"%s\"", names[i], value);
	}
	return 0;
}

static int check_user(struct agent *a, struct err *err)
{
	const char *name = agent_user(a);
	const struct passwd *user;

	if (!*name)
		return 0;
	user = getpwnam(name);
	if (!user)
		return err_set(err, -ENOENT, "there is no user %s; create it, or correct User", name);
	/* Packages choose the id when they are installed.  With another id, the files on the disk would belong to another user. */
	if (a->validating)
		printf("same: the user %s has the id %u\n", name, (unsigned)user->pw_uid);
	return 0;
}

/* A page of another host would restart this server for the faults of that one. */
static int check_pages(struct agent *a, struct err *err)
{
	_cleanup_(strlist_done) struct strlist uris = { 0 }, hosts = { 0 };

	strlist_split(&uris, agent_property(a, "Monitor_Uri_List"), ",");
	strlist_split(&hosts, agent_hosts(a), ",");
	for (size_t i = 0; i < uris.n; i++) {
		_cleanup_(page_done) struct page page = { 0 };

		if (page_parse(uris.v[i], &page, err) < 0)
			return err_prefix(err, -EINVAL, "Monitor_Uri_List");
		if (!strlist_has(&hosts, page.host))
			return err_set(err, -EINVAL, "Monitor_Uri_List: %s is not a host name of the resource; use %s", page.host, agent_hosts(a));
	}
	return 0;
}

int validate_node(struct agent *a, struct err *err)
{
	int (*const checks[])(struct agent *, struct err *) = {
		agent_load_addresses, check_ports, check_directories, check_pages, a->server->check_node, check_user,
	};
	int r = 0;

	for (size_t i = 0; i < ARRAY_SIZE(checks) && r == 0; i++)
		r = checks[i](a, err);
	return r;
}

int validate_all(struct agent *a, struct err *err)
{
	scds_hasp_status_t storage;
	int r = validate_node(a, err);
	scha_err_t e;

	if (r < 0)
		return r;
	method_warn_of_neighbours(&scds_of(a->h)->m);
	e = scds_hasp_check(a->h, &storage);
	if (e != SCHA_ERR_NOERR)
		return err_set(err, -EIO, "cannot read the state of the resources that this one depends on: %s", scds_error_string(e));
	if (storage == SCDS_HASP_NOT_ONLINE || storage == SCDS_HASP_ONLINE_NOT_LOCAL)
		return 0;
	return a->server->check_files(a, err);
}

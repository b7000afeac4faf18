/* Properties, files and commands, for the files of the servers. */
#include <errno.h>
#include <ifaddrs.h>
#include <pwd.h>
#include <sys/stat.h>

#include "api/dsdl/handle.h"
#include "api/lib/hosts.h"
#include "base/program.h"
#include "base/service_clock.h"
#include "servers/server.h"

static const char *keep(struct agent *a, char *text)
{
	strlist_take(&a->texts, text);
	return text;
}

const char *agent_text(struct agent *a, const char *format, ...)
{
	const char *text;

	text = keep(a, XFORMAT(format));
	return text;
}

const char *agent_quote(struct agent *a, const char *word)
{
	_cleanup_(strlist_done) struct strlist parts = { 0 };

	strlist_split(&parts, word, "'");
	return agent_text(a, "'%s'", keep(a, strlist_join(&parts, "'\\''")));
}

const char *agent_property(struct agent *a, const char *name)
{
	scha_extprop_value_t *v = NULL;
	struct buf text = { 0 };

	if (scds_get_ext_property(a->h, name, SCHA_PTYPE_STRING, &v) == SCHA_ERR_NOERR)
		buf_puts(&text, v->val.val_str);
	else if (scds_get_ext_property(a->h, name, SCHA_PTYPE_ENUM, &v) == SCHA_ERR_NOERR)
		buf_puts(&text, v->val.val_enum);
	else if (scds_get_ext_property(a->h, name, SCHA_PTYPE_INT, &v) == SCHA_ERR_NOERR)
		buf_printf(&text, "%d", v->val.val_int);
	else if (scds_get_ext_property(a->h, name, SCHA_PTYPE_STRINGARRAY, &v) == SCHA_ERR_NOERR)
		for (size_t i = 0; i < v->val.val_strarray->array_cnt; i++)
			buf_printf(&text, "%s%s", i ? "," : "", v->val.val_strarray->str_array[i]);
	scds_free_ext_property(v);
	return keep(a, buf_take(&text));
}

const char *agent_path(struct agent *a, const char *property, const char *file)
{
	return agent_text(a, "%s/%s", agent_property(a, property), file);
}

/* RHEL has some servers in /usr/libexec. */
static const char *program_path(struct agent *a, const char *name)
{
	const char *path = agent_path(a, "Bin_dir", name), *other = agent_text(a, "/usr/libexec/%s", name);

	return streq(agent_property(a, "Bin_dir"), "/usr/sbin") && access(path, F_OK) < 0 && access(other, X_OK) == 0 ? other : path;
}

const char *agent_program(struct agent *a, const char *name)
{
	return agent_quote(a, program_path(a, name));
}

/* Debian's user bind is named on RHEL and SUSE. */
const char *agent_user(struct agent *a)
{
	const char *user = agent_property(a, "User");

	return streq(user, "bind") && !getpwnam(user) && getpwnam("named") ? "named" : user;
}

const char *agent_as_user(struct agent *a, const char *program)
{
	const char *user = agent_quote(a, agent_property(a, "User"));

	return agent_text(a, "setpriv --reuid=%s --regid=\"$(id -g %s)\" --init-groups %s", user, user, agent_program(a, program));
}

const char *agent_hosts(struct agent *a)
{
	_cleanup_(strlist_done) struct strlist hosts = { 0 };

	for (int i = 0; i < a->addresses->num_netaddrs; i++)
		if (!strlist_has(&hosts, a->addresses->netaddrs[i].hostname))
			strlist_add(&hosts, a->addresses->netaddrs[i].hostname);
	return keep(a, strlist_join(&hosts, ","));
}

static bool is_up_here(const struct addrinfo *address, char ret_text[static NI_MAXHOST])
{
	struct ifaddrs *list = NULL;
	char own[NI_MAXHOST];
	bool up = false;

	if (getnameinfo(address->ai_addr, address->ai_addrlen, ret_text, NI_MAXHOST, NULL, 0, NI_NUMERICHOST) != 0 || getifaddrs(&list) < 0)
		return false;
	for (const struct ifaddrs *i = list; i && !up; i = i->ifa_next)
		up = i->ifa_addr && i->ifa_addr->sa_family == address->ai_family &&
		     getnameinfo(i->ifa_addr, address->ai_addrlen, own, sizeof own, NULL, 0, NI_NUMERICHOST) == 0 && streq(own, ret_text);
	freeifaddrs(list);
	return up;
}

const char *agent_listen_addresses(struct agent *a)
{
	_cleanup_(strlist_done) struct strlist hosts = { 0 }, all = { 0 };

	strlist_split(&hosts, agent_hosts(a), ",");
	FOR_ALL(host, hosts) {
		struct addrinfo *known = NULL;
		char text[NI_MAXHOST];
		size_t before = all.n;

		(void)hosts_known(host, NULL, &(struct addrinfo) { .ai_socktype = SOCK_STREAM }, &known);
		for (const struct addrinfo *address = known; address; address = address->ai_next)
			if (is_up_here(address, text))
				strlist_add(&all, text);
		if (known)
			freeaddrinfo(known);
		if (all.n == before)
			strlist_add(&all, host);
	}
	return keep(a, strlist_join(&all, ","));
}

int agent_port(const struct agent *a)
{
	return a->addresses->netaddrs[0].port_proto.port;
}

static bool names_addresses(const struct agent *a)
{
	_cleanup_(networks_done) struct networks networks = { 0 };

	return method_networks(&scds_of(a->h)->m, &networks, NULL) == SCHA_ERR_NOERR && !networks.implied;
}

int agent_load_addresses(struct agent *a, struct err *err)
{
	scha_err_t e;

	if (a->follows_config) {
		a->addresses = a->addresses ?: xcalloc(1, sizeof *a->addresses);
		return 0;
	}
	scds_free_netaddr_list(TAKE_PTR(a->addresses));
	e = scds_get_netaddr_list(a->h, &a->addresses);
	if (e != SCHA_ERR_NOERR)
		return err_set(err, -EINVAL, "cannot read the addresses and the Port_list of the resource: %s", scds_error_string(e));
	if (!a->addresses || a->addresses->num_netaddrs == 0)
		return err_set(err, -EINVAL, "the resource needs a Port_list and an address: create one in its group with clreslogicalhostname, "
			       "or name a shared address or that of an OCF agent in Resource_dependencies");
	a->names_addresses = strchr(agent_hosts(a), ',') && names_addresses(a);
	return 0;
}

bool agent_tag_runs(const struct agent *a, scds_pmf_type_t type)
{
	scds_pmf_status_t status;

	return scds_pmf_get_status(a->h, type, 0, &status) == SCHA_ERR_NOERR && status == SCDS_PMF_MONITORED;
}

bool agent_server_runs(const struct agent *a) { return agent_tag_runs(a, SCDS_PMF_TYPE_SVC); }

int agent_need_program(struct agent *a, const char *name, struct err *err)
{
	const char *path = program_path(a, name);
	_cleanup_free_ char *version = NULL;

	if (access(path, X_OK) < 0)
		return err_set(err, -ENOENT, "cannot run %s: %s; install it, or correct Bin_dir", path, strerror(errno));
	if (a->validating && (version = program_version(path)))
		printf("compare: %s %s\n", path, version);
	return 0;
}

int agent_need_file(struct agent *a, const char *property, const char *file, struct err *err)
{
	const char *path = agent_path(a, property, file);

	if (access(path, R_OK) == 0)
		return 0;
	return err_set(err, -ENOENT, "cannot read %s: %s; correct %s, or make the resource depend on its storage", path, strerror(errno), property);
}

int agent_make_user_dir(struct agent *a, const char *path, struct err *err)
{
	const struct passwd *user = getpwnam(agent_user(a));

	if (!user)
		return err_set(err, -ENOENT, "cannot look up the user %s", agent_property(a, "User"));
	if (mkdir(path, 0755) < 0 ? errno != EEXIST : chown(path, user->pw_uid, user->pw_gid) < 0)
		return err_set(err, -errno, "cannot create %s: %s", path, strerror(errno));
	return 0;
}

int agent_run(struct agent *a, const char *command, const char **ret_output, struct err *err)
{
	const char *const argv[] = { "/bin/sh", "-c", agent_text(a, "exec 2>&1; export LC_ALL=C; %s", command), NULL };
	_cleanup_(strlist_done) struct strlist lines = { 0 };
	_cleanup_free_ char *output = NULL;
	int status, r = program_run(argv, &output, &status, err);

	if (ret_output)
		*ret_output = agent_text(a, "%s", r < 0 ? "" : output);
	if (r < 0 || status == 0)
		return r;
	if (!*output)
		return err_set(err, -EIO, "this command failed without a message: %s", command);
	strlist_split(&lines, output, "\n\t");
	return err_set(err, -EIO, "%s", keep(a, strlist_join(&lines, " ")));
}

bool agent_recovery_advances(struct agent *a)
{
	uint64_t before = a->recovery_work;

	a->recovery_work = a->server->recovery_work ? a->server->recovery_work(a) : 0;
	return a->recovery_work != before;
}

void agent_set_status(struct agent *a, scha_rsstatus_t status, const char *text)
{
	a->status_set = true;
	/* The status is only information, so an error changes nothing. */
	(void)scha_resource_setstatus(scds_get_resource_name(a->h), scds_get_resource_group_name(a->h), status, text);
}

int64_t agent_now_ms(void)
{
	return service_clock_ms();
}

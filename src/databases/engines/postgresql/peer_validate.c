/* Validate: the properties of the peer, and the changes of direction. */
#include <errno.h>

#include "api/lib/ask.h"
#include "databases/engines/postgresql/peer.h"

#define LETTERS	       "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_"
#define PASSWORD_LEAST 32

static bool changes(const struct instance *in, const char *name)
{
	return !in->m->create && !streq(method_str(in->m, name, ""), method_old(in->m, name));
}

bool peer_is_promotion(const struct instance *in)
{
	static const char *const its_own[] = { "follows", "promotion", "ticket", "handover" };
	const char *name;
	json_t *value;

	json_object_foreach(in->m->given_extension, name, value)
		if (!IS_ONE_OF(name, its_own) && changes(in, name))
			return false;
	return changes(in, "Promotion");
}

/* So an old export, or an undo, can neither turn a primary back into a follower nor promote one. */
static int check_direction(const struct instance *in, struct err *err)
{
	const struct anchor before = anchor_parse(method_old(in->m, "Promotion"));
	const char *promotion = method_str(in->m, "Promotion", ""),
		   *handover = method_str(in->m, "Handover", "");
	bool promotes = changes(in, "Follows") && !method_bool(in->m, "Follows", false);

	if ((*promotion && !anchor_parse(promotion).id) || (*handover && !anchor_parse(handover).id))
		return err_set(err, -EINVAL,
			       "the cluster sets Promotion and Handover itself; leave them out");
	if (promotes != changes(in, "Promotion") || (promotes && anchor_parse(promotion).id != before.id + 1))
		return err_set(
			err, -EINVAL,
			"only cluster database promote, follow and handover change Follows and Promotion; "
			"leave them as they are");
	return 0;
}

int peer_check_hosts(const struct instance *in, struct err *err)
{
	_cleanup_(strlist_done) struct strlist hosts = { 0 };

	method_list(in->m, "Peer", &hosts);
	FOR_ALL(item, hosts) {
		int port;
		_cleanup_free_ char *host = peer_split(in, item, &port);

		if (!host)
			return err_set(err, -EINVAL,
				       "Peer: \"%s\" is no host; write HOST, HOST:PORT or [IPV6]:PORT", item);
	}
	if (hosts.n > PEER_HOSTS_MAX)
		return err_set(err, -EINVAL,
			       "Peer has more than %d hosts; name only those that can be its primary",
			       PEER_HOSTS_MAX);
	if (!hosts.n && method_bool(in->m, "Follows", false))
		return err_set(err, -EINVAL,
			       "a database that follows needs the hosts of its Peer; to make it writable: "
			       "cluster database promote %s",
			       in->m->rs);
	return 0;
}

static int check_login(const struct instance *in, struct err *err)
{
	const char *user = method_str(in->m, "Peer_user", ""),
		   *authority = method_str(in->m, "Peer_ca_file", "");
	bool encrypts = method_bool(in->m, "Peer_encryption", true);

	if (user[strspn(user, LETTERS)] || streq(user, REPLICATION_USER))
		return err_set(err, -EINVAL,
			       "Peer_user has letters, digits, . - and _, and is not " REPLICATION_USER
			       "; choose another user");
	if (*authority && (*authority != '/' || authority[strspn(authority, LETTERS "/")]))
		return err_set(err, -EINVAL,
			       "Peer_ca_file must be a full path of letters, digits, . - and _");
	if (!encrypts && (*authority || streq(user, PEER_USER)))
		return err_set(err, -EINVAL, "%s needs encryption; leave out Peer_encryption=FALSE",
			       *authority ? "Peer_ca_file" : "the link between two clusters");
	AS_USER(in);

	if (*authority && eaccess(authority, R_OK) < 0)
		return err_set(err, -errno, "cannot read Peer_ca_file %s: %s", authority, strerror(errno));
	return 0;
}

/* pg_scram_verifier() does not slow down guessing.  A restored configuration lacks the file: the status says
 * so. */
static int check_password(struct instance *in, struct err *err)
{
	const char *password;

	if (method_bool(in->m, "Follows", false) && !*method_str(in->m, "Peer_password_file", ""))
		return err_set(err, -EINVAL,
			       "a database that follows needs a password; give --peer-password-file FILE");
	peer_load_password(in);
	if (in->peer.trouble.code && (!in->m->create || *method_str(in->m, "First_node", "")))
		return err_set(err, -ENOENT, "%s", in->peer.trouble.text);
	password = peer_is_cluster(in) ? in->peer.password : NULL;
	if (password && (strlen(password) < PASSWORD_LEAST || password[strspn(password, LETTERS "+/=")]))
		return err_set(
			err, -EINVAL,
			"the password between two clusters needs %d random letters and digits, and no blank; "
			"make one "
			"with: "
			"head -c 30 /dev/urandom | base64.  For another kind of server, give --peer-user",
			PASSWORD_LEAST);
	return 0;
}

static int check_server(const struct instance *in, const struct sounding *primary, struct err *err)
{
	long own = 0, version = primary->facts.version;
	_cleanup_free_ char *program = pg_program_of(in, version, "postgres"), *said = NULL;

	if (version < OLDEST_VERSION || version > NEWEST_VERSION)
		return err_set(err, -ENOTSUP,
			       "%s runs PostgreSQL %ld; a follower needs one of the versions %d to %d",
			       primary->host, version, OLDEST_VERSION, NEWEST_VERSION);
	if (instance_run(in, (const char *const[]){ program, "--version", NULL }, &said, NULL) == 0)
		own = strtol(said + strcspn(said, "0123456789"), NULL, 10);
	if (own != version)
		return err_set(
			err, -ENOTSUP,
			"%s runs PostgreSQL %ld; install that version on this node, or set Bin_dir to it",
			primary->host, version);
	if (!primary->facts.has_superuser)
		return err_set(
			err, -EPERM,
			"the cluster logs in to its copy as %s; run on %s: create role %s superuser login",
			in->user, primary->host, in->user);
	return 0;
}

/* Each node may become the standby leader, so each must reach the peer. */
static int check_reach(struct instance *in, struct err *err)
{
	_cleanup_(peer_search_end) struct peer_search search;
	struct err why = { 0 };

	peer_search_begin(in, &search);
	peer_search_all(in, &search);
	for (size_t i = 0; i < search.count; i++)
		if (!search.hosts[i].err.code && !search.hosts[i].facts.in_recovery)
			return check_server(in, &search.hosts[i], err);
	peer_explain(&search, &why);
	return err_set(
		err, -EAGAIN, "no primary to follow (%s); check the hosts, and %s", why.text,
		peer_is_cluster(in)
			? "that cluster database set --peer-password-file has given it the same password"
			: "that they admit this node with encryption, to replication and to the database "
			  "postgres; without Peer_ca_file the password must use SCRAM");
}

/* Whoever sets Follows gives up the commits that the peer lacks.  A handover gives up none. */
static int check_demotion(struct instance *in, struct err *err)
{
	_cleanup_shape_ const struct get_resource_reply *role = NULL;

	if (!changes(in, "Follows") || !method_bool(in->m, "Follows", false) ||
	    (changes(in, "Handover") && *method_str(in->m, "Handover", "")))
		return 0;
	if (ASK_READ("GetResource", ju_pack("{ss}", "resource", method_str(in->m, "Role", "")),
		     get_resource_reply, &role, err) != SCHA_ERR_NOERR)
		return -EIO;
	if (role->election.record.term && !*role->election.primary)
		return err_set(err, -EAGAIN,
			       "without a primary, the database cannot be compared with its peer; start it, "
			       "and run cluster database follow");
	return instance_node(in, role->election.primary) == in->self ? peer_check_follow(in, err) : 0;
}

int peer_validate(struct instance *in, struct err *err)
{
	int r = check_direction(in, err);

	if (r < 0 || peer_is_promotion(in))
		return r;
	r = peer_check_hosts(in, err) ?: check_login(in, err) ?: check_password(in, err);
	r = r ?: check_demotion(in, err);
	if (r < 0 || !in->m->create || !method_bool(in->m, "Follows", false) ||
	    !*method_str(in->m, "First_node", ""))
		return r;
	if (method_bool(in->m, "Adopt", false))
		return err_set(
			err, -EINVAL,
			"a follower copies its peer; adopt the data first, then run cluster database follow");
	return check_reach(in, err);
}

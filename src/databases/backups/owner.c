/* Which cluster may write to a repository.  The ledger has the file "owner": {identity, cluster, offered}. */
#include <errno.h>
#include <inttypes.h>
#include <sys/random.h>

#include "api/lib/ask.h"
#include "base/plain.h"
#include "core/ccr/ccr.h"
#include "core/ops/operation_table.h"
#include "databases/backups/backup.h"

static bool read_identity(struct repository *repo)
{
	_cleanup_shape_ const struct get_table_reply *table = NULL;

	if (ASK_READ("GetTable", ju_pack("{ss}", "table", OPERATION_TABLE), get_table_reply, &table, NULL) ==
	    SCHA_ERR_NOERR)
		text_printf(repo->identity, sizeof repo->identity, "%s",
			    ju_str(table->data, CLUSTER_IDENTITY, ""));
	return *repo->identity;
}

/* If several nodes propose one, the first counts. */
int owner_load_identity(struct repository *repo, bool creates, struct err *err)
{
	_cleanup_free_ char *name = NULL;
	uint64_t bits[2];

	if (read_identity(repo) || !creates)
		return 0;
	if (getrandom(bits, sizeof bits, 0) != sizeof bits)
		abort();
	name = xasprintf("c%016" PRIx64 "%016" PRIx64, bits[0], bits[1]);
	(void)ask_cluster(ASK_CLUSTER("Request"),
			  ju_pack("{s{ss,ss}}", "request", "op", "identity_set", "name", name),
			  ASK_TIMEOUT_MS, NULL, NULL);
	return read_identity(repo) ? 0 : err_set(err, -EIO, "the cluster has not stored its identity yet");
}

int owner_read(struct repository *repo, struct owner *ret, struct err *err)
{
	_cleanup_json_ json_t *json = NULL;
	int r;

	*ret = (struct owner){ 0 };
	r = ledger_read(repo, "owner", &json, err);
	ret->is_us = streq(ju_str(json, "identity", "-"), repo->identity);
	ret->is_offered = ju_bool(json, "offered", !json);
	plain_copy(ret->cluster, sizeof ret->cluster, ju_str(json, "cluster", ""));
	return r;
}

static int owner_write(struct repository *repo, bool is_offered, struct err *err)
{
	_cleanup_shape_ const struct get_cluster_reply *cluster = NULL;

	if (ASK_READ("GetCluster", NULL, get_cluster_reply, &cluster, err) != SCHA_ERR_NOERR)
		return -EIO;
	return ledger_write(repo, "owner",
			    ju_pack("{ss,ss,sb}", "identity", repo->identity, "cluster", cluster->name,
				    "offered", is_offered),
			    err);
}

int owner_refuse(const struct repository *repo, const struct owner *owner, struct err *err)
{
	return err_set(err, NOT_OWNER,
		       "it takes no backups, because another cluster%s%s owns the repository; set another "
		       "Backup, or if that "
		       "cluster is gone for good, run cluster database backup --take-over %s",
		       *owner->cluster ? " named " : "", owner->cluster, repo->in->m->rs);
}

int owner_check(struct repository *repo, struct err *err)
{
	struct owner owner;

	return owner_read(repo, &owner, err) ?: owner.is_us ? 0 : owner_refuse(repo, &owner, err);
}

/* A copy that was restored from the repository has the same identity, but its lineage lacks the backup.
 * The identity is compared first, because open() writes if it differs. */
static int open_as_heir(struct repository *repo, const struct owner *owner, struct source *ret,
			struct err *err)
{
	const struct database *db = repo->in->db;
	_cleanup_(backups_done) struct backups backups = { 0 };
	struct data_facts facts = { 0 };
	int r = db->backups->list(repo, &backups, err) ?: db->inspect(repo->in, &facts, err);
	const struct backup *newest = backups.n ? &backups.v[backups.n - 1] : NULL;

	if (r == 0 && newest && !streq(newest->identity, facts.identity))
		return owner_refuse(repo, owner, err);
	r = r ?: db->backups->open(repo, ret, err);
	if (r == 0 && newest && !lineage_has(&ret->lineage, newest->major, newest->last))
		return owner_refuse(repo, owner, err);
	return r;
}

int owner_open(struct repository *repo, struct source *ret, struct err *err)
{
	struct owner owner;
	int r = owner_read(repo, &owner, err);

	if (r < 0 || (!owner.is_us && !owner.is_offered))
		return r ?: owner_refuse(repo, &owner, err);
	r = owner.is_us ? repo->in->db->backups->open(repo, ret, err) : open_as_heir(repo, &owner, ret, err);
	return r ?: owner.is_offered ? owner_write(repo, false, err) : 0;
}

int owner_take_over(struct repository *repo, struct err *err)
{
	_cleanup_(backups_done) struct backups backups = { 0 };
	int r = place_make_mark(repo, err) ?: repo->in->db->backups->list(repo, &backups, err);

	return r ?: place_refuse_strangers(repo->in, &backups, err) ?: owner_write(repo, false, err);
}

int owner_offer(struct instance *in, const json_t *request, json_t **ret, struct err *err)
{
	_cleanup_(repository_done) struct repository repo = { 0 };
	int r = repository_init(&repo, in, NULL, err) ?: owner_check(&repo, err);

	return r == NOT_OWNER ? 0 : r ?: owner_write(&repo, true, err);
}

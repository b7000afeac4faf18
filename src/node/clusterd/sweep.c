#include "node/clusterd/sweep.h"

#include <errno.h>

#include "base/file.h"
#include "base/paths.h"
#include "base/varlink.h"
#include "core/ccr/ccr.h"
#include "network/gate/adapters.h"
#include "node/clusterd/network/routes.h"
#include "node/clusterd/ring/ring_mute.h"

#define CONNECT_MS 1000

static int check_stopped(struct err *err)
{
	const char *const sockets[] = { PATH_CLUSTERD_SOCK, PATH_PMFD_SOCK };

	for (size_t i = 0; i < ARRAY_SIZE(sockets); i++) {
		struct vl_conn *conn;
		int r = vl_conn_open(path_state(sockets[i]), CONNECT_MS, &conn, NULL);

		if (r == 0)
			vl_conn_close(conn);
		if (r != -ENOENT && r != -ECONNREFUSED)
			return err_set(err, -EBUSY,
				       "the cluster software runs; stop it first: " PREFIX_SC
				       "/node-service stop");
	}
	return 0;
}

static int sweep_private_network(uint32_t self, struct err *err)
{
	_cleanup_json_ json_t *table = NULL;
	_cleanup_free_ char *text = NULL;
	uint64_t generation;
	size_t len;
	int r = file_read(path_state(PATH_CCR "/infrastructure"), CCR_TABLE_BYTES_MAX, &text, &len, err);

	r = r ?: ccr_parse(text, len, &generation, &table, err);
	(void)path_mkdirs(path_state("/run/cluster"), 0755); /* for the empty list of private host names */
	return r ?: routes_sweep(table, self, err);
}

int sweep_kernel(uint32_t self, struct err *err)
{
	int r = check_stopped(err) ?: gate_adapters_release(err) ?: dispatch_kernel_detach_all(err);

	if (r == 0 && ring_is_muted())
		r = ring_mute_set(false, err);
	return r ?: sweep_private_network(self, err);
}

/* What the server of a SUNW.nfs resource means for placement and for a rejoin.  Private to src/core/rgm. */
#pragma once
#include "core/rgm/model.h"

bool rg_has_nfs_server(const struct rgm_rg *rg);
/* Its server is known to be NFS-Ganesha, which leaves nothing in the kernel. */
bool rs_runs_ganesha(const struct rgm_rs *rs);
/* A resource of `other` whose NFS server cannot run beside one of `rg`.  NULL: there is none. */
const struct rgm_rs *nfs_rival(const struct rgm_rg *rg, const struct rgm_rg *other);

/* Passes the engine's requests for quorum devices and shared disks to quorumd and devd, and tells cfsd about the cluster file systems.  Private to
 * src/node/clusterd. */
#pragma once
#include <jansson.h>
#include <uv.h>

struct ccr;
struct rgm;
struct device_work;
struct devices;
/* ended runs in the loop, once for each request; request and result (engine_device()) are borrowed. */
struct devices *devices_new(uv_loop_t *loop, uint32_t self,
			    void (*ended)(void *ctx, const json_t *request, const json_t *result), void *ctx);
/* Sends the tables of quorum devices and shared disks to quorumd, if they have changed. */
void devices_configure(struct devices *devices, const struct ccr *ccr);
/* Both are for the next devices_filesystems().  report: the NetReport of this node. */
void devices_links(struct devices *devices, const json_t *report);
/* The interconnect is not private: this node has no other adapter, or its default route leads there.  table: the infrastructure. */
bool devices_share_interconnect(const struct devices *devices, const json_t *table);
void devices_park(struct devices *devices, bool parked);
/* Sends the cluster file systems, the members and the level in force to cfsd, if they have changed. */
void devices_filesystems(struct devices *devices, const struct ccr *ccr, const struct rgm *rgm, uint32_t level);
/* A request of engine_update.device.  May call ended before it returns. */
void devices_request(struct devices *devices, const struct ccr *ccr, const struct device_work *request);

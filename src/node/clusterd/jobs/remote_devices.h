/* The disks and drives that only other nodes have a path to, for devd and globald.  Pure. */
#pragma once
#include <jansson.h>
#include <stdint.h>

/* A list of RemoteDevice; caller decrefs.  disks: claimed and unclaimed.  links: as in NetReport, or NULL. */
json_t *remote_devices(const json_t *infrastructure, const json_t *disks, const json_t *links, uint32_t self);
bool remote_devices_has_tape(const json_t *disks, const char *node);

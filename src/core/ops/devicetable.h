/* Reads the quorum devices in the infrastructure table.  The functions for names, properties and places are for shared disks, too.  Pure. */
#pragma once
#include <jansson.h>

#include "core/cmm/cmm.h"

const char *devicetable_name(const json_t *table, uint32_t id);         /* "": no device has this id */
uint32_t devicetable_free_id(const json_t *table);                      /* above CMM_DEVICE_ID_MAX: no id is free */
bool devicetable_is_enabled(const json_t *table, uint32_t id);

bool devicetable_name_fits(const char *name);
const char *devicetable_name_cure(const char *name);                    /* as name_cure() */
bool devicetable_fencing_fits(const char *value);                       /* of default_fencing */
/* Is the property for the driver of the device?  The others are for cmm, or descriptive. */
bool devicetable_is_for_quorumd(const char *property);
/* Do the properties say which disk or server it is? */
bool devicetable_has_place(const char *type, const json_t *props);
/* Do the properties of two devices name the same disk or server? */
bool devicetable_is_same_place(const json_t *props, const json_t *others);

#include "core/ops/devicetable.h"

#include "base/buf.h"
#include "base/infrastructure.h"
#include "base/json.h"

#define NAME_MAX_BYTES 59

const char *devicetable_name(const json_t *table, uint32_t id)
{
	return infra_device(table, id, DEVICE_NAME);
}

uint32_t devicetable_free_id(const json_t *table)
{
	uint32_t id = 1;

	while (id <= CMM_DEVICE_ID_MAX && *devicetable_name(table, id))
		id++;
	return id;
}

bool devicetable_is_enabled(const json_t *table, uint32_t id)
{
	return !streq(infra_device(table, id, DEVICE_STATE), "disabled");
}

/* ---- names, values, properties ---- */

bool devicetable_name_fits(const char *name)
{
	return *name && strlen(name) <= NAME_MAX_BYTES &&
	       strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.") == strlen(name);
}

const char *devicetable_name_cure(const char *name) { return name_cure(name, NAME_MAX_BYTES, "use letters, digits, -, _ and dots"); }

bool devicetable_fencing_fits(const char *value)
{
	static const char *const values[] = { "global", "prefer3", "scsi2", "scsi3", "pathcount", "nofencing", "nofencing-noscrub" };

	return IS_ONE_OF(value, values);
}

bool devicetable_is_for_quorumd(const char *property)
{
	static const char *const ours[] = { "votecount", "type", "added_by", "gdevname", "access_mode", "role", "default_fencing", "site" };

	return !IS_ONE_OF(property, ours) && strncmp(property, "path_", 5) != 0;
}

/* ---- places ---- */

static const char *const place_properties[] = { "path", "portal", "target", "lun", "host", "port" };

static const char *place_default(const char *property)
{
	return streq(property, "lun") ? "0" : "";
}

bool devicetable_has_place(const char *type, const json_t *props)
{
	if (streq(type, "iscsi"))
		return *ju_str(props, "portal", "") && *ju_str(props, "target", "");
	return *ju_str(props, streq(type, "quorum_server") ? "host" : "path", "");
}

bool devicetable_is_same_place(const json_t *props, const json_t *others)
{
	for (size_t i = 0; i < ARRAY_SIZE(place_properties); i++) {
		const char *property = place_properties[i], *dflt = place_default(property);

		if (!streq(ju_str(props, property, dflt), ju_str(others, property, dflt)))
			return false;
	}
	return true;
}

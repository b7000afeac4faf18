#include "core/dev/message.h"

static const struct record_field take[] = {
	FIELD(struct disk_take, epoch), FIELD(struct disk_take, take), FIELD(struct disk_take, disk), { 0 }
};
static const struct record_field taken[] = {
	FIELD(struct disk_taken, epoch), FIELD(struct disk_taken, take), FIELD(struct disk_taken, disk),
	FIELD(struct disk_taken, error, .optional = true), { 0 }
};
static const struct record_field key[] = {
	FIELD(struct disk_key, disk), FIELD(struct disk_key, good), FIELD(struct disk_key, idle, .optional = true),
	FIELD(struct disk_key, removed, .optional = true), FIELD(struct disk_key, wiped, .optional = true), { 0 }
};
static const struct record_field report[] = { FIELD(struct disk_report, disks), { 0 } };

const struct message_kind disk_messages[DISK_MESSAGE_COUNT + 1] = {
	[DISK_TAKE]  = MESSAGE_KIND("disk.take", struct disk_take, take),
	[DISK_TAKEN] = MESSAGE_KIND("disk.taken", struct disk_taken, taken),
	[DISK_KEY]   = MESSAGE_KIND("disk.key", struct disk_key, key),
};

const struct message_kind inventory_messages[INVENTORY_MESSAGE_COUNT + 1] = {
	[DISK_REPORT] = MESSAGE_KIND("disk.report", struct disk_report, report),
};

#include "databases/core/major_upgrade.h"

#include <errno.h>
#include <inttypes.h>
#include <stddef.h>

#include "base/buf.h"
#include "databases/core/settings.h"

#define BIT(phase) (1U << (phase))

const char *const upgrade_phase_names[] = { "",		 "converting", "switched", "unconfirmed",
					    "confirmed", "back",       NULL };

static const unsigned next_phases[UPGRADE_PHASE_COUNT] = {
	[UPGRADE_NONE] = BIT(UPGRADE_CONVERTING),
	[UPGRADE_CONVERTING] = BIT(UPGRADE_SWITCHED) | BIT(UPGRADE_BACK),
	[UPGRADE_SWITCHED] = BIT(UPGRADE_UNCONFIRMED) | BIT(UPGRADE_BACK),
	[UPGRADE_UNCONFIRMED] = BIT(UPGRADE_CONFIRMED) | BIT(UPGRADE_BACK),
	[UPGRADE_CONFIRMED] = BIT(UPGRADE_NONE),
	[UPGRADE_BACK] = BIT(UPGRADE_NONE),
};

#define MEMBER(name) #name, offsetof(struct major_upgrade, name)
static const struct member {
	const char *name;
	size_t offset;
} numbers[] = { { MEMBER(from) }, { MEMBER(to) }, { MEMBER(began) }, { MEMBER(end) }, { MEMBER(term) } },
  texts[] = {
	  { MEMBER(identity) }, { MEMBER(node) }, { MEMBER(kept) }, { MEMBER(old_bin) }, { MEMBER(new_bin) }
  };

int upgrade_parse(const char *text, struct major_upgrade *ret, struct err *err)
{
	_cleanup_json_ json_t *given = NULL;
	struct major_upgrade upgrade = { 0 };

	*ret = upgrade;
	if (!*text)
		return 0;
	(void)settings_parse(text, &given, NULL); /* then it has no phase */
	for (enum upgrade_phase phase = 0; phase < UPGRADE_PHASE_COUNT; phase++)
		if (streq(ju_str(given, "phase", ""), upgrade_phase_names[phase]))
			upgrade.phase = phase;
	for (size_t i = 0; i < ARRAY_SIZE(numbers); i++) {
		int64_t number = strtoll(ju_str(given, numbers[i].name, ""), NULL, 10);

		memcpy((char *)&upgrade + numbers[i].offset, &number, sizeof number);
	}
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		text_printf((char *)&upgrade + texts[i].offset, UPGRADE_TEXT_BYTES, "%s",
			    ju_str(given, texts[i].name, ""));
	if (!upgrade.phase || upgrade.from <= 0 || upgrade.to <= upgrade.from || !*upgrade.node ||
	    !*upgrade.kept)
		return err_set(err, -EINVAL, "only cluster database upgrade sets Upgrade; leave it out");
	*ret = upgrade;
	return 0;
}

char *upgrade_format(const struct major_upgrade *upgrade)
{
	_cleanup_json_ json_t *given = ju_pack("{ss}", "phase", upgrade_phase_names[upgrade->phase]);

	if (!upgrade->phase)
		return xstrdup("");
	for (size_t i = 0; i < ARRAY_SIZE(numbers); i++) {
		char text[24];
		int64_t number;

		memcpy(&number, (const char *)upgrade + numbers[i].offset, sizeof number);
		text_printf(text, sizeof text, "%" PRId64, number);
		ju_set_str(given, numbers[i].name, text);
	}
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		ju_set_str(given, texts[i].name, (const char *)upgrade + texts[i].offset);
	return settings_format(given);
}

const char *upgrade_phase_name(enum upgrade_phase phase)
{
	return upgrade_phase_names[phase];
}

int64_t upgrade_version(const struct major_upgrade *upgrade)
{
	if (!upgrade->phase)
		return 0;
	return upgrade->phase == UPGRADE_CONVERTING || upgrade->phase == UPGRADE_BACK ? upgrade->from
										      : upgrade->to;
}

bool upgrade_may_go_back(const struct major_upgrade *upgrade)
{
	return upgrade->phase == UPGRADE_SWITCHED || upgrade->phase == UPGRADE_UNCONFIRMED;
}

int upgrade_check_step(const struct major_upgrade *before, const struct major_upgrade *after, struct err *err)
{
	bool is_same = before->began == after->began &&
		       (before->end == after->end || after->phase == UPGRADE_SWITCHED);

	if ((next_phases[before->phase] & BIT(after->phase)) && (!before->phase || !after->phase || is_same))
		return 0;
	return err_set(err, -EINVAL,
		       "only cluster database upgrade changes Upgrade, and one such command at a time; see "
		       "cluster database status");
}

int upgrade_check_copy(const struct major_upgrade *upgrade, int64_t version, bool disabled, struct err *err)
{
	if (!upgrade->phase)
		return 0;
	if (upgrade->phase == UPGRADE_CONVERTING)
		return err_set(err, -EBUSY,
			       "the database is being upgraded; if that was interrupted, repeat cluster "
			       "database upgrade");
	if (version && version != upgrade_version(upgrade))
		return err_set(err, -ENODATA, "its data are of version %" PRId64 ", not of %" PRId64, version,
			       upgrade_version(upgrade));
	return disabled ? err_set(err, -EBUSY, "the conversion of its data is not undone yet") : 0;
}

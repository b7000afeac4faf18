#include "compat/foreign/rtr_text.h"

#include <ctype.h>
#include <errno.h>

#include "base/paths.h"
#include "base/type_name.h"
#include "compat/foreign/foreign.h"

char *rtr_text_escape(const char *text)
{
	struct buf out = { 0 };

	for (const char *s = text; *s; s++) {
		if (isspace((unsigned char)*s))
			continue;
		if (out.len && isspace((unsigned char)s[-1]))
			buf_puts(&out, " ");
		if (*s == '"' || *s == '\\')
			buf_puts(&out, "\\");
		buf_add(&out, *s > ' ' && *s <= '~' ? s : "?", 1);
	}
	return buf_take(&out);
}

void rtr_text_head(struct buf *out, const struct rtr_head *head)
{
	static const char *const methods[] = { "start", "stop", "validate", "update", "monitor_start", "monitor_stop" };
	const struct { const char *name; int seconds; } times[] = {
		{ "Start_timeout", head->start_s }, { "Stop_timeout", head->stop_s }, { "Validate_timeout", head->validate_s },
		{ "Monitor_check_timeout", head->validate_s }, { "Update_timeout", 60 }, { "Monitor_start_timeout", 60 },
		{ "Monitor_stop_timeout", 60 }, { "Retry_interval", head->retry_interval_s },
	};
	_cleanup_free_ char *description = rtr_text_escape(head->description), *version = rtr_text_escape(head->version);

	buf_printf(out, "RESOURCE_TYPE = \"%s\";\nVENDOR_ID = %s;\nRT_DESCRIPTION = \"%s\";\nRT_VERSION = \"%s\";\n%s",
		   head->base, head->vendor, description, version, head->more ? head->more : "");
	buf_puts(out, "API_VERSION = 7;\nFAILOVER = FALSE;\nRT_BASEDIR = \"" PREFIX_LIB "/rgm/types/foreign\";\n");
	for (size_t i = 0; i < ARRAY_SIZE(methods); i++)
		buf_printf(out, "%s = %s_%s;\n", methods[i], head->program, methods[i]);
	buf_printf(out, "monitor_check = %s_validate;\n", head->program);
	for (size_t i = 0; i < ARRAY_SIZE(times); i++)
		buf_printf(out, "{ PROPERTY = %s; DEFAULT = %d; TUNABLE = ANYTIME; }\n", times[i].name, times[i].seconds);
	buf_puts(out, "{ PROPERTY = Failover_mode; DEFAULT = SOFT; TUNABLE = ANYTIME; }\n"
		      "{ PROPERTY = Retry_count; DEFAULT = 2; TUNABLE = ANYTIME; }\n"
		      "{ PROPERTY = Scalable; DEFAULT = FALSE; TUNABLE = AT_CREATION; }\n");
}

static int unit_rtr(const char *unit, struct buf *out, struct err *err)
{
	_cleanup_free_ char *description = xasprintf("The systemd unit %s", unit);
	const char *at = strchr(unit, '@');
	bool valid = isalpha((unsigned char)*unit);

	for (const char *s = unit; *s; s++)
		valid &= isalnum((unsigned char)*s) || strchr("-_.@", *s);
	if (!valid)
		return err_set(err, -EINVAL, "write the name of a unit as systemd:UNIT, with a letter, then letters, "
			       "digits and \"-_.@\", for example systemd:nginx");
	if (at && (!at[1] || at[1] == '.'))
		return err_set(err, -EINVAL, "%s is a template; write the name of an instance after the \"@\"", unit);
	rtr_text_head(out, &(struct rtr_head) {
		.vendor = VENDOR_SYSTEMD, .base = unit, .description = description, .version = "1", .program = "unit",
		.more = "SINGLE_INSTANCE = TRUE;\nfini = unit_fini;\n", .start_s = 300, .stop_s = 300, .validate_s = 60, .retry_interval_s = 370 });
	buf_puts(out, "{ PROPERTY = Thorough_probe_interval; MIN = 1; MAX = 3600; DEFAULT = 60; TUNABLE = ANYTIME; }\n"
		      "{ PROPERTY = Probe_command; EXTENSION; STRING; DEFAULT = \"\"; TUNABLE = ANYTIME;\n"
		      "  DESCRIPTION = \"Command line that checks the service, as for SUNW.gds\"; }\n"
		      "{ PROPERTY = Probe_timeout; EXTENSION; INT; MIN = 2; DEFAULT = 30; TUNABLE = ANYTIME;\n"
		      "  DESCRIPTION = \"Timeout of a probe, in seconds\"; }\n"
		      RTR_OUTAGE_LIMIT
		      "{ PROPERTY = Local_files; EXTENSION; STRINGARRAY; DEFAULT = \"\"; TUNABLE = ANYTIME;\n"
		      "  DESCRIPTION = \"Files and directories that the service writes, and that need not move with it\"; }\n");
	return 0;
}

/* One type serves all agents, because its resource has nothing of the agent but the timeouts. */
static const char promoted_rtr[] =
	"RESOURCE_TYPE = promoted;\nVENDOR_ID = " VENDOR_OCF ";\nRT_DESCRIPTION = \"The promoted role of a clone of an OCF agent\";\n"
	"RT_VERSION = \"1\";\nAPI_VERSION = 7;\nFAILOVER = TRUE;\nRT_BASEDIR = \"" PREFIX_LIB "/rgm/types/foreign\";\n"
	"start = ocf_promote;\nstop = ocf_demote;\nposition = ocf_position;\nvalidate = ocf_check_role;\n"
	"{ PROPERTY = Start_timeout; DEFAULT = 300; TUNABLE = ANYTIME; }\n"
	"{ PROPERTY = Stop_timeout; DEFAULT = 300; TUNABLE = ANYTIME; }\n"
	"{ PROPERTY = Validate_timeout; DEFAULT = 60; TUNABLE = ANYTIME; }\n"
	"{ PROPERTY = Position_timeout; DEFAULT = 300; TUNABLE = ANYTIME; }\n"
	"{ PROPERTY = Failover_mode; DEFAULT = SOFT; TUNABLE = ANYTIME; }\n"
	"{ PROPERTY = Election_needs; DEFAULT = ANY_ANSWER; TUNABLE = NONE; }\n";

bool foreign_is_type(const char *type)
{
	return type_name_after(type, VENDOR_OCF) || type_name_after(type, VENDOR_SYSTEMD);
}

int foreign_rtr(const char *type, char **ret_text, char **ret_note, struct err *err)
{
	_cleanup_(buf_done) struct buf out = { 0 };
	const char *unit = type_name_after(type, VENDOR_SYSTEMD);
	char *note = NULL;
	int r = 0;

	if (streq(type, OCF_PROMOTED_TYPE))
		buf_puts(&out, promoted_rtr);
	else
		r = unit ? unit_rtr(unit, &out, err) : ocf_rtr(type, &out, &note, err);
	if (r < 0)
		return r;
	*ret_text = buf_take(&out);
	*ret_note = note;
	return 0;
}

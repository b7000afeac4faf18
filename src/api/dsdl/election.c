/* Elections and records, for the agents of replicated services. */
#include <scha.h>
#include <stdio.h>

#include "api/dsdl/handle.h"
#include "api/lib/scha_election.h"
#include "base/log.h"

static scha_err_t logged(scha_err_t e, const char *what, const struct err *err)
{
	if (e != SCHA_ERR_NOERR)
		log_err("Cannot %s: %s.", what, err->code ? err->text : scha_strerror(e));
	return e;
}

scha_err_t scds_get_election(scds_handle_t handle, const char *rname, scha_election_t **election)
{
	const struct scds *s = scds_of(handle);
	struct err err = { 0 };

	if (!s)
		return SCHA_ERR_INVAL;
	return logged(election_get(rname ?: s->m.rs, election, &err), "read the election", &err);
}

void scds_free_election(scha_election_t *election)
{
	scha_election_free(election);
}

scha_err_t scds_set_record(scds_handle_t handle, const char *rname, const scha_record_t *base,
			   const char *const *members, uint_t acks)
{
	const struct scds *s = scds_of(handle);
	struct err err = { 0 };

	if (!s)
		return SCHA_ERR_INVAL;
	return logged(record_set(rname ?: s->m.rs, base, members, acks, &err), "change the record", &err);
}

scha_err_t scds_print_position(longlong_t major_part, longlong_t minor_part, const char *text)
{
	if (major_part < 0 || minor_part < 0 || (text && strchr(text, '\n')))
		return SCHA_ERR_INVAL;
	/* The first newline ends a line that the method may have begun. */
	if (printf("\nposition: %lld %lld %s\n", major_part, minor_part, text ?: "") < 0 ||
	    fflush(stdout) != 0)
		return SCHA_ERR_INTERNAL;
	return SCHA_ERR_NOERR;
}

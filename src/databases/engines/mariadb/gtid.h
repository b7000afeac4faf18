/* Lists of GTIDs, each domain-server-number.  Pure.  Only gtid_find() sees MARIA_OWN_DOMAIN. */
#pragma once
#include "databases/instance/database.h"

#define MARIA_TERM_DOMAIN 2000000000U /* its sequence number is `major` */
#define MARIA_OWN_DOMAIN  2000000001U /* of the sessions of a replica */

struct gtid {
	uint32_t domain, server;
	uint64_t number;
};
bool gtid_next(const char **list, struct gtid *ret);
struct gtid gtid_find(const char *list, uint32_t domain); /* number 0: there is none */
struct log_position maria_parse_position(const char *gtids);
/* The part of the log that has come from a primary.  applied: gtid_slave_pos.  Caller frees. */
char *gtid_from_primary(const char *logged, const char *applied);

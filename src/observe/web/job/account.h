/* A user of this machine: password, groups, role.  These calls may wait for a directory service. */
#pragma once
#include <sys/types.h>

#include "observe/web/routes.h"

#define ACCOUNT_GROUPS_MAX 1024         /* as in clusterd; a user with more groups has no role */

struct account {
	char      name[256];            /* as the name service writes it */
	uid_t     uid;
	gid_t     gid, groups[ACCOUNT_GROUPS_MAX];
	int       group_count;
	enum role role;
};

/* Asks PAM whether the password is right and the account may be used.  password NULL: checks only the account.  address: of the client. */
bool account_verify(const char *user, const char *password, const char *address);
/* The role is ROLE_NONE for an unknown user, for a user in none of the groups, and for root. */
void account_look_up(const char *user, struct account *ret);
/* Gives up root for good.  Negative errno. */
int account_become(const struct account *account);

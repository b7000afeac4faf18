#include "observe/web/job/account.h"

#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <security/pam_appl.h>
#include <sys/prctl.h>

#include "base/buf.h"

#define PAM_SERVICE_NAME "parhelion"

/* Answers each hidden prompt with the password.  Other questions fail, because the login form cannot ask them. */
static int converse(int count, const struct pam_message **messages, struct pam_response **ret, void *password)
{
	for (int i = 0; i < count; i++)
		if (messages[i]->msg_style == PAM_PROMPT_ECHO_ON || (messages[i]->msg_style == PAM_PROMPT_ECHO_OFF && !password))
			return PAM_CONV_ERR;
	*ret = xcalloc((size_t)count, sizeof **ret);
	for (int i = 0; i < count; i++)
		if (messages[i]->msg_style == PAM_PROMPT_ECHO_OFF)
			(*ret)[i].resp = xstrdup(password);
	return PAM_SUCCESS;
}

bool account_verify(const char *user, const char *password, const char *address)
{
	const struct pam_conv conversation = { converse, (void *)password };
	const int flags = PAM_SILENT | PAM_DISALLOW_NULL_AUTHTOK;
	const void *verified = NULL;
	pam_handle_t *pam;
	bool valid;
	int r;

	if (pam_start(PAM_SERVICE_NAME, user, &conversation, &pam) != PAM_SUCCESS)
		return false;
	r = pam_set_item(pam, PAM_RHOST, address);
	if (r == PAM_SUCCESS && password)
		r = pam_authenticate(pam, flags);
	r = r ?: pam_acct_mgmt(pam, flags) ?: pam_get_item(pam, PAM_USER, &verified);
	valid = r == PAM_SUCCESS && verified && streq(verified, user);  /* a module may have switched to another user, such as a guest */
	(void)pam_end(pam, r);          /* only frees memory */
	return valid;
}

void account_look_up(const char *user, struct account *ret)
{
	const struct passwd *entry = getpwnam(user);

	*ret = (struct account) { .group_count = ACCOUNT_GROUPS_MAX };
	if (!entry || entry->pw_uid == 0)
		return;
	text_printf(ret->name, sizeof ret->name, "%s", entry->pw_name);
	ret->uid = entry->pw_uid;
	ret->gid = entry->pw_gid;
	if (getgrouplist(ret->name, ret->gid, ret->groups, &ret->group_count) < 0)
		return;
	for (enum role role = ROLE_READ; role < ROLE_COUNT; role++) {
		const struct group *group = getgrnam(roles[role].group);

		for (int i = 0; group && i < ret->group_count; i++)
			if (ret->groups[i] == group->gr_gid)
				ret->role = role;
	}
}

int account_become(const struct account *account)
{
	if (setgroups((size_t)account->group_count, account->groups) < 0 || setresgid(account->gid, account->gid, account->gid) < 0 ||
	    setresuid(account->uid, account->uid, account->uid) < 0 || prctl(PR_SET_DUMPABLE, 0) < 0 || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0)
		return -errno;
	return 0;
}

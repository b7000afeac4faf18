/* The few declarations of libpam.so.0 that a login needs; its ABI is stable.  The package with the real headers requires exactly the same
 * version of the library.  So installing it would often upgrade the login system of the machine that builds Parhelion. */
#pragma once

#define PAM_SUCCESS               0
#define PAM_CONV_ERR              19
#define PAM_PROMPT_ECHO_OFF       1     /* styles of messages */
#define PAM_PROMPT_ECHO_ON        2
#define PAM_USER                  2     /* items */
#define PAM_RHOST                 4
#define PAM_DISALLOW_NULL_AUTHTOK 0x0001
#define PAM_SILENT                0x8000

struct pam_handle;
struct pam_message  { int msg_style; const char *msg; };
struct pam_response { char *resp; int resp_retcode; };
struct pam_conv {
	int (*conv)(int count, const struct pam_message **messages, struct pam_response **ret, void *ctx);
	void *appdata_ptr;
};

int pam_start(const char *service, const char *user, const struct pam_conv *conversation, struct pam_handle **ret);
int pam_set_item(struct pam_handle *pam, int item, const void *value);
int pam_get_item(const struct pam_handle *pam, int item, const void **ret);
int pam_authenticate(struct pam_handle *pam, int flags);
int pam_acct_mgmt(struct pam_handle *pam, int flags);
int pam_end(struct pam_handle *pam, int status);

/* service_probe USER: asks for the URL in the variable PROBE_URL whenever its monitor says so; see probe.h.
 * It does what the command of api/dsdl/url_probe.h does. */
#include <curl/curl.h>
#include <grp.h>
#include <pwd.h>
#include <sys/socket.h>
#include <unistd.h>

#include "api/monitor/probe.h"
#include "base/buf.h"
#include "base/log.h"
#include "base/plain.h"
#include "base/program.h"
#include "core/health/fm_action.h"

static size_t discard(char *data, size_t size, size_t count, void *ctx)
{
	return size * count;
}

static bool become(const char *name)
{
	const struct passwd *user = getpwnam(name);

	if (!user && name[strspn(name, "0123456789")] == '\0')
		user = getpwuid((uid_t)strtoul(name, NULL, 10));
	return geteuid() != 0 ||
	       (user && setgroups(0, NULL) == 0 && setgid(user->pw_gid) == 0 && setuid(user->pw_uid) == 0);
}

/* Each probe has a new connection, because a server can hang before it accepts one. */
static bool prepare(CURL *curl, const char *url, char *error)
{
	return !curl_easy_setopt(curl, CURLOPT_URL, url) && !curl_easy_setopt(curl, CURLOPT_NOPROXY, "*") &&
	       !curl_easy_setopt(curl, CURLOPT_FAILONERROR, 1L) &&
	       !curl_easy_setopt(curl, CURLOPT_FORBID_REUSE, 1L) &&
	       !curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, 0L) &&
	       !curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, 0L) &&
	       !curl_easy_setopt(curl, CURLOPT_CAINFO, NULL) &&
	       !curl_easy_setopt(curl, CURLOPT_USERAGENT, "curl/" LIBCURL_VERSION) &&
	       !curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, error) &&
	       !curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, discard);
}

/* The program curl may have another TLS library, which is more tolerant.  Start has trusted that one. */
static bool passes_with_program(const char *url, int64_t limit_ms)
{
	_cleanup_free_ char *limit = xasprintf("-m%.3f", (double)limit_ms / 1000);
	const char *const argv[] = {
		"curl", "-qfgks", "--noproxy", "*", "-o", "/dev/null", limit, url, NULL
	};
	int status;

	return program_run_on(argv, -1, -1, -1, &status, NULL) == 0 && status == 0;
}

static bool may_be_of_tls(const char *url, CURLcode code)
{
	return strncasecmp(url, "https", strlen("https")) == 0 && code != CURLE_OPERATION_TIMEDOUT &&
	       code != CURLE_HTTP_RETURNED_ERROR && code != CURLE_COULDNT_CONNECT;
}

static void ask(CURL *curl, const char *url, int64_t limit_ms, const char *error, struct probe_result *ret)
{
	CURLcode code = curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, (long)limit_ms) ?: curl_easy_perform(curl);
	long status = 0;

	if (code == CURLE_OK || (may_be_of_tls(url, code) && passes_with_program(url, limit_ms)))
		return;
	ret->outcome = code == CURLE_OPERATION_TIMEDOUT ? PROBE_SILENT : PROBE_FAILED;
	ret->weight = FM_COMPLETE;
	if (code == CURLE_HTTP_RETURNED_ERROR && !curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status))
		text_printf(ret->cause, sizeof ret->cause, "the status is %ld", status);
	else if (code == CURLE_COULDNT_CONNECT)
		text_printf(ret->cause, sizeof ret->cause, "it cannot connect");
	else
		plain_copy(ret->cause, sizeof ret->cause, *error ? error : curl_easy_strerror(code));
}

int main(int argc, char **argv)
{
	const char *url = getenv("PROBE_URL") ?: "";
	char error[CURL_ERROR_SIZE] = "";
	CURL *curl = argc == 2 && become(argv[1]) ? curl_easy_init() : NULL;
	int64_t limit_ms;

	if (!curl || !prepare(curl, url, error)) {
		log_err("the probe cannot change its user, or cannot set up libcurl");
		return 1;
	}
	while (recv(PROBER_FD, &limit_ms, sizeof limit_ms, 0) == sizeof limit_ms) {
		struct probe_result result = { PROBE_PASSED };

		ask(curl, url, limit_ms, error, &result);
		(void)send(PROBER_FD, &result, sizeof result, MSG_NOSIGNAL);
	}
	curl_easy_cleanup(curl);
	return 0;
}

/* labfence: the fence agent of a lab.  A node calls it as fence_clusterlab, by the FenceAgentAPI.
 *
 * It sends "ACTION NODE" to the power switch of the lab (clusterlab_power.py).  The answer is "on", "off", or
 * the text of an error. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "base/macros.h"

#define SWITCH_SOCKET "/shared/.power"
#define WORD_MAX      64
#define ANSWER_MAX    512

enum { DONE, FAILED, STATUS_IS_OFF };

static const char metadata[] =
	"<?xml version=\"1.0\"?>\n"
	"<resource-agent name=\"fence_clusterlab\" shortdesc=\"The power switch of a clusterlab\">\n"
	"<parameters>\n"
	"<parameter name=\"action\"><content type=\"string\" default=\"reboot\"/></parameter>\n"
	"<parameter name=\"plug\" required=\"1\"><content type=\"string\"/></parameter>\n"
	"</parameters>\n"
	"<actions>\n"
	"<action name=\"on\" automatic=\"0\"/><action name=\"off\"/><action name=\"reboot\"/>\n"
	"<action name=\"status\"/><action name=\"monitor\"/><action name=\"metadata\"/>\n"
	"</actions>\n"
	"</resource-agent>\n";

struct request {
	char action[WORD_MAX], plug[WORD_MAX];
};

static void take_value(const char *line, const char *key, char ret[WORD_MAX])
{
	if (strncmp(line, key, strlen(key)) == 0)
		(void)snprintf(ret, WORD_MAX, "%s", line + strlen(key));
}

/* The last value of a name counts. */
static struct request read_request(void)
{
	struct request request = { .action = "reboot" };
	_cleanup_free_ char *line = NULL;
	size_t room = 0;

	while (getline(&line, &room, stdin) > 0) {
		line[strcspn(line, "\r\n")] = '\0';
		take_value(line, "action=", request.action);
		take_value(line, "plug=", request.plug);
	}
	return request; /* NOLINT(clang-analyzer-unix.Malloc): _cleanup_free_ frees the line */
}

static int ask_switch(const struct request *request, char answer[ANSWER_MAX])
{
	const struct sockaddr_un address = { .sun_family = AF_UNIX, .sun_path = SWITCH_SOCKET };
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
	char text[2 * WORD_MAX];
	ssize_t n = snprintf(text, sizeof text, "%s %s", request->action, request->plug);

	if (fd < 0 || connect(fd, (const struct sockaddr *)&address, sizeof address) < 0 ||
	    send(fd, text, (size_t)n, MSG_NOSIGNAL) < 0)
		return -errno;
	n = recv(fd, answer, ANSWER_MAX - 1, 0);
	if (n <= 0)
		return n < 0 ? -errno : -ECONNRESET;
	answer[n] = '\0';
	return 0;
}

int main(void)
{
	struct request request = read_request();
	char answer[ANSWER_MAX] = "";
	int r;

	if (streq(request.action, "metadata"))
		return fputs(metadata, stdout) < 0 ? FAILED : DONE;
	r = ask_switch(&request, answer);
	if (r < 0) {
		(void)fprintf(stderr, "the power switch of the lab does not answer: %s\n", strerror(-r));
		return FAILED;
	}
	if (!streq(answer, "on") && !streq(answer, "off")) {
		(void)fprintf(stderr, "%s\n", answer);
		return FAILED;
	}
	return streq(request.action, "status") && streq(answer, "off") ? STATUS_IS_OFF : DONE;
}

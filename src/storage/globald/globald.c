/* globald: gives this node the disks and tape drives that only other nodes have, and gives those nodes its
 * tape drives.  It is a child of clusterd, which sends GlobaldRequest over descriptor 0. */
#include <signal.h>
#include <stdio.h>

#include "base/json.h"
#include "base/lines.h"
#include "base/log.h"
#include "storage/globald/files.h"
#include "storage/globald/tape_server.h"

[[noreturn]] static void end(int signal)
{
	(void)signal;
	files_unmount(); /* NOLINT(bugprone-signal-handler): it is one system call */
	_exit(0);	 /* not exit(): threads may still wait for a tape */
}

static void on_request(const json_t *json)
{
	const struct globald_request *request = globald_request_read(json);
	_cleanup_free_ char *answer = xasprintf("{\"id\":%lld,\"result\":\"ok\"}\n", (long long)request->id);

	if (request->serves_tapes)
		tape_server_start();
	files_configure(request);
	if (lines_write(STDIN_FILENO, answer) < 0)
		end(0);
}

int main(int argc, char **argv)
{
	char *line = NULL;
	size_t size = 0;

	(void)argv;
	log_open("Cluster.globald");
	if (argc > 1) {
		log_err("usage: globald; clusterd starts it, with a socket as descriptor 0");
		return 2;
	}
	(void)signal(SIGPIPE, SIG_IGN);
	(void)signal(SIGTERM, end);
	while (getline(&line, &size, stdin) > 0) {
		_cleanup_json_ json_t *json = json_loads(line, 0, NULL);

		if (json_is_object(json))
			on_request(json);
		else
			log_err("clusterd has sent a line that is not a JSON object");
	}
	end(0);
}

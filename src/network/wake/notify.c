#include "network/wake/notify.h"

#include <sys/socket.h>

#include "base/buf.h"
#include "base/paths.h"

struct sockaddr_un wake_socket_address(void)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };

	text_printf(address.sun_path, sizeof address.sun_path, "%s", path_state("/run/cluster/waked.sock"));
	return address;
}

void wake_notify(bool routed)
{
	_cleanup_close_ int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct sockaddr_un to = wake_socket_address();

	/* If the queue is full, waked has yet to look at the addresses anyway. */
	(void)!sendto(fd, &routed, 1, 0, (struct sockaddr *)&to, sizeof to);
}

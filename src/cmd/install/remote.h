/* A conversation with "cluster create --serve" on one machine, over one connection of the system's ssh.
 * Only the name of the machine is on a command line; all data goes through standard input. */
#pragma once
#include <sys/types.h>

#include "base/buf.h"
#include "base/err.h"
#include "base/shapes/install.h"

/* The name of the protocol: the oldest release that speaks it.  A new value makes rotate-key and copy-key
 * fail during an upgrade. */
#define SERVE_PROTOCOL "0.5.0"

struct remote {
	pid_t pid;  /* 0: closed */
	int socket; /* its standard input and output */
	int errors; /* a file with its standard error */
	struct buf input;
	char release[32];
};

/* How long to wait.  The wait also ends when the descriptor `interrupt` is readable; -1: none. */
struct patience {
	int ms, interrupt;
};

/* Connects, and checks the protocol there.  host NULL: this machine, without ssh.  Under sudo, the user who
 * ran sudo logs in; if that fails, root does.  Errors as below. */
int remote_open(struct remote *remote, const char *host, struct patience patience, struct err *err);
/* Fails unless both machines have the same release. */
int remote_check_release(const struct remote *remote, struct err *err);
/* A failure shows when the reply is read. */
void remote_send(struct remote *remote, const json_t *request);
/* *ret: the caller calls shape_free().
 * -EINTR: interrupted; -ETIMEDOUT; -EIO: the conversation has ended, and is closed. */
int remote_receive(struct remote *remote, struct patience patience, const struct serve_reply **ret,
		   struct err *err);
/* True if the other side has carried out all requests, and has ended in order. */
bool remote_close(struct remote *remote);

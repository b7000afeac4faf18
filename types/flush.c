/* Writes files to their disk, for scripts.  It fails if the disk does; the sync of rust-coreutils does not.
 *
 *	flush [-f] [--] FILE...		-f: the whole file system of each FILE */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>

#include "base/macros.h"

static int usage(void)
{
	(void)fputs("usage: flush [-f] [--] FILE...\n", stderr);
	return 2;
}

int main(int argc, char **argv)
{
	int (*flush)(int fd) = fsync;
	int status = 0;

	for (int option; (option = getopt(argc, argv, "f")) != -1;) {
		if (option != 'f')
			return usage();
		flush = syncfs;
	}
	if (optind == argc)
		return usage();
	for (int i = optind; i < argc; i++) {
		_cleanup_close_ int fd = open(argv[i], O_RDONLY | O_NONBLOCK | O_CLOEXEC);

		if (fd < 0 || flush(fd) < 0) {
			(void)fprintf(stderr, "error: cannot write %s to its disk: %s\n", argv[i],
				      strerror(errno));
			status = 1;
		}
	}
	return status;
}

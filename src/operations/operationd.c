/* operationd SUBJECT ID: runs one operation until it has ended.  clusterd starts it on the president. */
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>

#include "operations/driver.h"

int main(int argc, char **argv)
{
	_cleanup_(driver_done) struct operation_driver driver = { 0 };
	struct err err = { 0 };

	if (argc != 3) {
		(void)fputs("usage: operationd SUBJECT ID; only clusterd runs it\n", stderr);
		return 2;
	}
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	driver.scene.subject = argv[1];
	while (driver_look(&driver, &err) == 0) {
		if (driver.operation->id != strtoll(argv[2], NULL, 10) ||
		    !operation_is_open(driver.operation))
			return 0;
		(void)poll(NULL, 0, driver_act(&driver));
	}
	(void)fprintf(stderr, "operationd: %s\n", err.text);
	return 1;
}

/* let_go THING...: removes what a stop method has left.  A thing is a mount point, or the key of an address.
 * The RGM runs it like a method (core/rgm/let_go.h). */
#include <stdio.h>

#include "node/footprint/undo.h"

int main(int argc, char **argv)
{
	const struct strlist names = { .v = argv + 1, .n = (size_t)argc - 1 };
	struct err err = { 0 };

	if (footprint_remove(&names, &err) == 0)
		return 0;
	(void)fprintf(stderr, "%s\n", err.text);
	return 1;
}

/* Divides a number of processors among processor sets.  Pure. */
#pragma once
#include <stddef.h>

struct pset {
	int min, max;
	int size; /* the result; 0: not even min is left for it */
};

/* Each set gets its minimum, in the given order.  The rest goes to those below their maximum, in turn. */
void psets_divide(struct pset *sets, size_t n, int processors);

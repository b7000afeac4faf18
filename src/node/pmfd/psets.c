#include "node/pmfd/psets.h"

void psets_divide(struct pset *sets, size_t n, int processors)
{
	for (size_t i = 0; i < n; i++) {
		sets[i].size = sets[i].min <= processors ? sets[i].min : 0;
		processors -= sets[i].size;
	}
	for (bool grew = true; grew;) {
		grew = false;
		for (size_t i = 0; i < n && processors > 0; i++)
			if (sets[i].size && sets[i].size < sets[i].max) {
				sets[i].size++;
				processors--;
				grew = true;
			}
	}
}

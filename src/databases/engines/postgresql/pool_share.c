#include "databases/engines/postgresql/pool_share.h"

#include "base/macros.h"

static long connections_with(const int *demands, size_t count, int size)
{
	long sum = 0;
	int largest = 0;

	for (size_t i = 0; i < count; i++) {
		sum += MIN(demands[i], size);
		largest = MAX(largest, demands[i]);
	}
	return sum + MAX(size - largest, 0);
}

int pool_share(const int *demands, size_t count, int budget, int most)
{
	int size = MIN(most, budget);

	while (size > 1 && connections_with(demands, count, size) > budget)
		size--;
	return MAX(size, 1);
}

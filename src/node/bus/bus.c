#include "node/bus/bus.h"

#include <errno.h>

int bus_send(struct bus *bus, const void *data, size_t len)
{
	if (len > BUS_MESSAGE_MAX)
		return -EMSGSIZE;
	return bus->ops->send(bus, data, len);
}

bool bus_hangs(const struct bus *bus) { return bus && bus->ops->hangs && bus->ops->hangs(bus); }

nodeset bus_ring_nodes(const struct bus *bus) { return bus ? bus->ring_nodes : 0; }

void bus_free(struct bus *bus, bool leave)
{
	if (bus)
		bus->ops->free(bus, leave);
}

void bus_abandon(struct bus *bus)
{
	if (bus && bus->ops->abandon)
		bus->ops->abandon(bus);
}

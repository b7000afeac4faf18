#include "base/resident.h"

#include <errno.h>
#include <link.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Code that has never run, such as that of a failover, is still on the disk. */
static int lock_object(struct dl_phdr_info *object, size_t size, void *unused)
{
	for (size_t i = 0; i < object->dlpi_phnum; i++) {
		const ElfW(Phdr) *segment = &object->dlpi_phdr[i];

		if (segment->p_type == PT_LOAD)
			(void)syscall(SYS_mlock, object->dlpi_addr + segment->p_vaddr, segment->p_filesz);
	}
	return 0;
}

int stay_resident(void)
{
	if (mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) < 0)
		return -errno;
	return dl_iterate_phdr(lock_object, NULL);
}

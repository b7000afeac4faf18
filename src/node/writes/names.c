#include "node/writes/names.h"

#include <fcntl.h>
#include <sys/vfs.h>

#include "base/macros.h"
#include "base/shape.h"

static int open_file_system(const void *id, const struct strlist *file_systems)
{
	struct statfs st;

	FOR_ALL(directory, *file_systems)
		if (statfs(directory, &st) == 0 && memcmp(&st.f_fsid, id, sizeof st.f_fsid) == 0)
			return open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	return -1;
}

int name_open(const struct fanotify_event_metadata *event, const struct strlist *file_systems)
{
	struct fanotify_event_info_fid *info = (struct fanotify_event_info_fid *)(event + 1);
	struct file_handle *handle = (struct file_handle *)info->handle;
	_cleanup_close_ int top = -1, directory = -1;

	if (event->event_len <= sizeof *event || info->hdr.info_type != FAN_EVENT_INFO_TYPE_DFID_NAME ||
	    ((event->mask & FAN_ONDIR) && !(event->mask & FAN_MOVED_TO)))
		return -1;
	top = open_file_system(&info->fsid, file_systems);
	directory = top < 0 ? -1 : open_by_handle_at(top, handle, O_PATH | O_CLOEXEC);
	return directory < 0 ? -1
			     : openat(directory, (const char *)handle->f_handle + handle->handle_bytes,
				      O_PATH | O_NOFOLLOW | O_CLOEXEC);
}

/* Each request has a thread, so one that waits for a tape or for the cluster delays no other.  The directory
 * lists nothing: a program that reads all files below /dev must not open the disks. */
#define FUSE_USE_VERSION 312
#include "storage/globald/files.h"

#include <errno.h>
#include <fuse.h>
#include <pthread.h>
#include <sys/mount.h>

#include "base/disk_names.h"
#include "base/log.h"
#include "base/paths.h"
#include "storage/globald/first_use.h"
#include "storage/globald/tape_client.h"

#define THREADS_MAX 1024

static pthread_mutex_t config_lock = PTHREAD_MUTEX_INITIALIZER;
static const struct globald_request *config;

/* A copy, which outlasts the configuration; caller frees with shape_free().  NULL: no such device. */
static const struct remote_device *device_at(const char *path)
{
	_cleanup_free_ char *name = disk_name_whole(path + 1);
	const struct remote_device *found;
	_cleanup_json_ json_t *copy = NULL;

	pthread_mutex_lock(&config_lock);
	found = FIND(config->devices, name, name);
	copy = found ? json_deep_copy(found->json) : NULL;
	pthread_mutex_unlock(&config_lock);
	return copy ? remote_device_read(copy) : NULL;
}

static struct tape *tape_of(const struct fuse_file_info *file)
{
	return (struct tape *)(uintptr_t)file->fh; /* NOLINT(performance-no-int-to-ptr) */
}

/* A disk that is shared is a link, for programs that have resolved its name before they opened it. */
static int get_attributes(const char *path, struct stat *st, struct fuse_file_info *file)
{
	_cleanup_shape_ const struct remote_device *device = file ? NULL : device_at(path);

	*st = (struct stat){ .st_mode = S_IFREG | 0600, .st_nlink = 1 };
	if (file)
		return 0;
	if (streq(path, "/"))
		st->st_mode = S_IFDIR | 0700;
	else if (!device)
		return -ENOENT;
	else if (!device->tape && first_use_is_over(device->name))
		st->st_mode = S_IFLNK | 0777;
	else if (!device->tape && streq(device->name, path + 1))
		st->st_size = strtoll(device->size, NULL, 10);
	return 0;
}

static int read_link(const char *path, char *target, size_t size)
{
	_cleanup_free_ char *point = disk_name_mount_point(path + 1);

	text_printf(target, size, "%s%s", point, path);
	return 0;
}

static int list_nothing(const char *path, void *list, fuse_fill_dir_t add, off_t offset,
			struct fuse_file_info *file, enum fuse_readdir_flags flags)
{
	(void)path, (void)offset, (void)file, (void)flags;
	return add(list, ".", NULL, 0, 0) || add(list, "..", NULL, 0, 0) ? -ENOMEM : 0;
}

/* After ESTALE the kernel resolves the path again, and then finds the shared disk. */
static int open_file(const char *path, struct fuse_file_info *file)
{
	_cleanup_shape_ const struct remote_device *device = device_at(path);
	struct tape *tape = NULL;
	int r;

	if (!device)
		return -ENOENT;
	if (!device->tape)
		return first_use(device, fuse_get_context()->pid) ?: -ESTALE;
	r = tape_open(device, file->flags, &tape);
	file->fh = (uintptr_t)tape;
	file->direct_io = file->nonseekable = true;
	return r;
}

static int read_record(const char *path, char *data, size_t size, off_t offset, struct fuse_file_info *file)
{
	(void)path, (void)offset;
	return tape_read(tape_of(file), data, size);
}

static int write_record(const char *path, const char *data, size_t size, off_t offset,
			struct fuse_file_info *file)
{
	(void)path, (void)offset;
	return tape_write(tape_of(file), data, size);
}

static int control(const char *path, unsigned command, void *argument, struct fuse_file_info *file,
		   unsigned flags, void *data)
{
	(void)path, (void)argument;
	return flags & FUSE_IOCTL_DIR ? -ENOTTY : tape_control(tape_of(file), command, data);
}

static int flush(const char *path, struct fuse_file_info *file)
{
	(void)path;
	return tape_flush(tape_of(file));
}

static int sync_file(const char *path, int only_data, struct fuse_file_info *file)
{
	(void)only_data;
	return flush(path, file);
}

static int release(const char *path, struct fuse_file_info *file)
{
	(void)path;
	tape_close(tape_of(file));
	return 0;
}

static void *start(struct fuse_conn_info *connection, struct fuse_config *options)
{
	(void)connection;
	options->entry_timeout = options->attr_timeout = 0;
	return NULL;
}

static const struct fuse_operations operations = {
	.init = start,
	.getattr = get_attributes,
	.readlink = read_link,
	.readdir = list_nothing,
	.open = open_file,
	.read = read_record,
	.write = write_record,
	.ioctl = control,
	.flush = flush,
	.fsync = sync_file,
	.release = release,
};

/* clusterd starts another globald, which mounts again. */
static void *serve(void *fuse)
{
#if FUSE_MINOR_VERSION >= 12
	struct fuse_loop_config *loop = fuse_loop_cfg_create();

	fuse_loop_cfg_set_max_threads(loop, THREADS_MAX);
#else
	struct fuse_loop_config *loop = &(struct fuse_loop_config){ .max_idle_threads = THREADS_MAX };
#endif
	(void)fuse_loop_mt(fuse, loop);
	log_warn("another program has unmounted " PATH_GLOBAL_REMOTE);
	_exit(1);
}

static bool mount_files(void)
{
	char name[] = "globald", options[] = "-ofsname=globald,subtype=globald", *argv[] = { name, options };
	struct fuse_args args = FUSE_ARGS_INIT(ARRAY_SIZE(argv), argv);
	struct fuse *fuse = fuse_new(&args, &operations, sizeof operations, NULL);
	pthread_t thread;

	fuse_opt_free_args(&args);
	files_unmount(); /* that of a globald that was killed */
	if (fuse && path_mkdirs(PATH_GLOBAL_REMOTE, 0755) == 0 && fuse_mount(fuse, PATH_GLOBAL_REMOTE) == 0 &&
	    pthread_create(&thread, NULL, serve, fuse) == 0)
		return true;
	log_warn("cannot mount " PATH_GLOBAL_REMOTE ", so this node cannot open the devices of other nodes; "
		 "it needs /dev/fuse");
	files_unmount();
	if (fuse)
		fuse_destroy(fuse);
	return false;
}

void files_configure(const struct globald_request *request)
{
	static bool mounted;

	pthread_mutex_lock(&config_lock);
	shape_free(config);
	config = request;
	pthread_mutex_unlock(&config_lock);
	if (!mounted && request->devices.n)
		mounted = mount_files();
}

void files_unmount(void)
{
	(void)umount2(PATH_GLOBAL_REMOTE, MNT_DETACH);
}

"""One program on one node, for cfs_model.py: it carries out file operations in its working directory.

It reads pickled (user, operation, arguments) and writes the pickled result, or the name of the error.
A result has nothing in it that may differ between two correct file systems, such as an inode number.
A file is a name, or the number of a slot that holds an open file.
"Limits" marks what avoids one of the limits in src/storage/cfs/README.md.
"""
import contextlib
import ctypes
import errno
import fcntl
import mmap
import os
import pickle
import stat
import struct
import sys
import zlib

USERS = {0: [0], 1001: [1001, 2000], 1002: [1002, 2000], 1003: [1003]}          # uid: its groups
OLD = 1_000_000                 # times below this were set by utime()
LIBC = ctypes.CDLL(None, use_errno=True)


def digest(data):
    return len(data), zlib.crc32(data)


def attributes(st):
    size = None if stat.S_ISDIR(st.st_mode) else st.st_size
    mtime = st.st_mtime if st.st_mtime < OLD else 'recent'
    return oct(st.st_mode), st.st_nlink, st.st_uid, st.st_gid, size, mtime


def written(call, *args):
    """A full disk is a write of 0 bytes."""
    try:
        return call(*args)
    except OSError as e:
        if e.errno != errno.ENOSPC:
            raise
        return 0


def flock_struct(kind, start, length):
    return struct.pack('hhqqi4x', kind, os.SEEK_SET, start, length, 0)


class Actor:
    def __init__(self):
        self.slots, self.mappings = {}, {}

    @contextlib.contextmanager
    def opened(self, file, flags):
        if isinstance(file, int):
            yield self.slots[file]
            return
        fd = os.open(file, flags, 0o666)
        try:
            yield fd
        finally:
            os.close(fd)

    def target(self, file):
        return self.slots.get(file, file)

    # ---- names ----

    mkdir, rmdir, unlink, symlink, readlink = os.mkdir, os.rmdir, os.unlink, os.symlink, os.readlink

    def link(self, old, new):
        os.link(old, new, follow_symlinks=False)

    def rename(self, old, new, flags):
        there = os.path.lexists(old), os.path.lexists(new)          # Limits: look first, like mv(1)
        at_cwd = -100
        if LIBC.renameat2(at_cwd, old.encode(), at_cwd, new.encode(), flags):
            raise OSError(ctypes.get_errno(), 'rename')
        return there

    def give_name(self, slot, name):
        at_cwd, follow = -100, 0x400
        if LIBC.linkat(at_cwd, b'/proc/self/fd/%d' % self.slots[slot], at_cwd, name.encode(), follow):
            raise OSError(ctypes.get_errno(), 'linkat')

    def list(self, directory):
        return sorted(os.listdir(self.target(directory)))

    def list_long(self, directory):
        with os.scandir(directory) as entries:
            return sorted((e.name, e.is_symlink(), e.is_dir(follow_symlinks=False),
                           e.inode() == os.lstat(e).st_ino, attributes(os.lstat(e))) for e in entries)

    # ---- attributes ----

    def stat(self, file):
        return attributes(os.fstat(self.slots[file]) if file in self.slots else os.lstat(file))

    def birth(self, name):
        """Whether it has a birth time, and that is not after its last change."""
        at_cwd, no_follow, ctime, btime = -100, 0x100, 0x80, 0x800
        found = ctypes.create_string_buffer(256)
        if LIBC.statx(at_cwd, name.encode(), no_follow, ctime | btime, found):
            raise OSError(ctypes.get_errno(), 'statx')
        mask = struct.unpack_from('I', found)[0]
        born, changed = (struct.unpack_from('qI', found, at) for at in (80, 96))
        return bool(mask & btime), (OLD, 0) < born <= changed

    def access(self, name):
        return [os.access(name, how, effective_ids=True) for how in (os.R_OK, os.W_OK, os.X_OK)]

    def chmod(self, file, mode):
        os.chmod(self.target(file), mode)

    def chown(self, file, uid, gid):
        os.chown(self.target(file), uid, gid)

    def utime(self, file, time):
        os.utime(self.target(file), None if time is None else (time, time))

    def set_xattr(self, file, key, value):
        os.setxattr(self.target(file), key, value)

    def remove_xattr(self, file, key):
        os.removexattr(self.target(file), key)

    def xattrs(self, file):
        return {key: os.getxattr(self.target(file), key) for key in os.listxattr(self.target(file))}

    # ---- data ----

    def open(self, slot, name, flags, mode):
        self.slots[slot] = os.open(name, flags, mode)

    def close(self, slot):
        os.close(self.slots.pop(slot))
        os.statvfs('.')         # Limits: its locks end in the background.  This call goes the same way

    def replace(self, name, data):
        with self.opened(name, os.O_WRONLY | os.O_CREAT | os.O_TRUNC) as fd:
            return written(os.write, fd, data)

    def append(self, name, data):
        with self.opened(name, os.O_WRONLY | os.O_APPEND) as fd:
            return written(os.write, fd, data)

    def write(self, file, offset, data):
        with self.opened(file, os.O_WRONLY) as fd:
            return written(os.pwrite, fd, data, offset)

    def read(self, file, offset, length):
        with self.opened(file, os.O_RDONLY) as fd:
            return digest(os.pread(fd, length, offset))

    def truncate(self, file, size):
        os.truncate(self.target(file), size)

    def fsync(self, file):
        with self.opened(file, os.O_RDONLY) as fd:
            os.fsync(fd)

    def fallocate(self, file, mode, offset, length):
        with self.opened(file, os.O_WRONLY) as fd:
            if LIBC.fallocate64(fd, mode, ctypes.c_int64(offset), ctypes.c_int64(length)):
                raise OSError(ctypes.get_errno(), 'fallocate')

    def holes(self, file, exact):
        """Whether the holes have only zeros, and if exact, where they are."""
        with self.opened(file, os.O_RDONLY) as fd:
            data, holes, at = os.pread(fd, 1 << 22, 0), [], 0
            while at < len(data) and (start := os.lseek(fd, at, os.SEEK_HOLE)) < len(data):
                try:
                    at = os.lseek(fd, start, os.SEEK_DATA)
                except OSError as e:
                    if e.errno != errno.ENXIO:
                        raise
                    at = len(data)
                assert at > start
                holes.append((start, at))
            return not any(data[a:b].strip(b'\0') for a, b in holes), holes if exact else None

    # ---- shared mappings ----

    def map(self, slot, writable):
        self.mappings[slot] = mmap.mmap(self.slots[slot], 0, prot=mmap.PROT_READ | mmap.PROT_WRITE * writable)
        return len(self.mappings[slot])

    def unmap(self, slot):
        self.mappings.pop(slot).close()

    def load(self, slot, start, end):
        return digest(self.mappings[slot][start:end])

    def store(self, slot, start, data):
        self.mappings[slot][start:start + len(data)] = data

    def msync(self, slot):
        self.mappings[slot].flush()

    # ---- locks ----

    def lock(self, slot, command, kind, start, length):
        fcntl.fcntl(self.slots[slot], command, flock_struct(kind, start, length))

    def test_lock(self, slot, command, kind, start, length):
        """Only whether a lock is in the way: any of several may be reported."""
        found = fcntl.fcntl(self.slots[slot], command, flock_struct(kind, start, length))
        return struct.unpack_from('h', found)[0] != fcntl.F_UNLCK

    def flock(self, slot, how):
        fcntl.flock(self.slots[slot], how | fcntl.LOCK_NB)

    # ---- a full disk ----

    def fill(self, directory, what):
        """Ends with ENOSPC."""
        os.mkdir(directory)
        if what == 'inodes':
            for i in range(100000):
                os.close(os.open(f'{directory}/{i}', os.O_CREAT))
        with self.opened(f'{directory}/blocks', os.O_WRONLY | os.O_CREAT | os.O_APPEND) as fd:
            free = os.statvfs(directory)
            os.posix_fallocate(fd, 0, free.f_bavail * free.f_frsize)
            for size in (1 << 20, 4096):
                while written(os.write, fd, bytes(size)):
                    os.fsync(fd)
            os.write(fd, bytes(1 << 20))

    def empty(self, directory):
        for name in os.listdir(directory):
            os.unlink(f'{directory}/{name}')
        os.rmdir(directory)


def become(user):
    os.seteuid(0)
    os.setgroups(USERS[user])
    os.setegid(user)
    os.seteuid(user)


def main():
    actor = Actor()
    os.umask(0o002)
    while sys.stdin.buffer.peek(1):
        user, operation, args = pickle.load(sys.stdin.buffer)
        become(user)
        try:
            result = getattr(actor, operation)(*args)
        except OSError as e:
            result = errno.errorcode[e.errno]
        pickle.dump(result, sys.stdout.buffer)
        sys.stdout.buffer.flush()


if __name__ == '__main__':
    main()

"""Random file operations on two nodes and on plain ext4, while the server dies now and then.

All results must be equal.  Each node has one program (cfs_actor.py), and that has a twin on ext4.
One operation at a time: the simulator tests concurrent ones.
cfs_model.py SEED [STEPS] runs one seed; test_cfs.py runs some.  JOURNAL=N shows N operations of a failure.
"Limits" marks what avoids one of the limits in src/storage/cfs/README.md.
"""
import collections
import contextlib
import dataclasses
import fcntl
import os
import pickle
import random
import stat
import struct
import subprocess
import sys
from pathlib import Path

import cfs_actor
from cfs_tools import FileSystem

DISK = {'megabytes': 100, 'mkfs': ['-N', '400', '-m', '1']}         # write-behind needs 64 MiB of free space
NODES = (1, 2)
SLOTS = range(4)
ACCESS_ACL, DEFAULT_ACL = 'system.posix_acl_access', 'system.posix_acl_default'
KEEP_SIZE, PUNCH_HOLE, ZERO_RANGE = 1, 2, 16
NO_REPLACE, EXCHANGE = 1, 2
WRITES = ('replace', 'append', 'write')                             # their last argument is the data
NEED_SPACE = ('replace', 'open', 'mkdir', 'symlink', 'link', 'give_name', 'set_xattr')


class Program:
    def __init__(self, directory):
        self.process = subprocess.Popen([sys.executable, '-B', '-S', os.path.abspath(cfs_actor.__file__)], cwd=directory,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def call(self, user, operation, *args):
        pickle.dump((user, operation, args), self.process.stdin)
        self.process.stdin.flush()
        return pickle.load(self.process.stdout)

    def end(self):
        self.process.kill()
        self.process.communicate()


@dataclasses.dataclass
class Mapping:
    length: int
    writable: bool
    size: int                   # of the file, after the last step
    was_extended: bool = False  # by another node


def tree(top):
    """All that is to be known about the files below top."""
    found, first_name = {}, {}
    for path in sorted(top.rglob('*')):
        st, name = path.lstat(), str(path.relative_to(top))
        contents = os.readlink(path) if path.is_symlink() else path.is_file() and cfs_actor.digest(path.read_bytes())
        xattrs = {key: os.getxattr(path, key) for key in os.listxattr(path, follow_symlinks=False)}
        found[name] = cfs_actor.attributes(st), first_name.setdefault(st.st_ino, name), contents, xattrs
    return found


class Model:
    def __init__(self, fs, plain, seed):
        self.fs, self.random, self.top = fs, random.Random(seed), plain / 'top'
        for root in (plain, fs.path(1)):
            (root / 'top').mkdir()
            (root / 'top').chmod(0o777)
        self.ours = {node: Program(fs.path(node) / 'top') for node in NODES}
        self.twins = {node: Program(self.top) for node in NODES}
        self.slots = {node: {} for node in NODES}       # slot: the inode number on ext4
        self.mapped = {}                                # (node, slot): Mapping
        self.vague = set()          # inodes, preallocated or mapped, whose holes on ext4 depend on the page cache
        self.full = False
        self.node, self.user = 1, 0
        self.journal = []
        self.seen = collections.Counter()               # (operation, "ok" or its error)

    def end(self):
        for program in (*self.ours.values(), *self.twins.values()):
            program.end()

    def do(self, operation, *args):
        """Carries it out on the node and on ext4.  Returns whether it succeeded."""
        shown = ', '.join(f'{len(a)} bytes' if isinstance(a, bytes) and len(a) > 60 else repr(a) for a in args)
        self.journal.append(f'node {self.node}, user {self.user}: {operation}({shown})')
        got = self.ours[self.node].call(self.user, operation, *args)
        self.journal[-1] += f' = {got!r:.200}'
        failed = isinstance(got, str) and got.startswith('E')
        self.seen[operation, got if failed else 'ok'] += 1
        # No two disks are full at the same byte.  So ext4 has room, and leaves out what found none here.
        if self.full and got == 'ENOSPC' and self.may_need_space(operation, args):
            return False
        if self.full and operation in WRITES and not failed:
            args = (*args[:-1], args[-1][:got])
        want = self.twins[self.node].call(self.user, operation, *args)
        assert got == want, f'{self.journal[-1]}\ncluster: {got!r}\next4:    {want!r}'
        return not failed

    def may_need_space(self, operation, args):
        if operation == 'remove_xattr':                 # ext4 shares equal blocks of extended attributes
            return bool(self.twins[self.node].call(0, 'xattrs', args[0]))
        return operation in NEED_SPACE or (operation == 'rename' and not os.path.lexists(self.top / args[1]))

    def compare(self):
        want = tree(self.top)
        for node in NODES:
            got = tree(self.fs.path(node) / 'top')
            wrong = [f'{name}\ncluster: {got.get(name)}\next4:    {want.get(name)}'
                     for name in sorted({*got, *want}) if got.get(name) != want.get(name)]
            assert not wrong, f'node {node} sees: ' + '\n'.join(wrong)

    # ---- arguments ----

    def name(self, fits=os.path.lexists):
        """Most often one that fits."""
        r = self.random
        for _ in range(r.choice([1, 20, 20, 20, 20])):
            name = r.choice(['', '', 'd1/', 'd2/', 'd1/d3/']) + r.choice(['d1', 'd2', 'd3', 'f1', 'f2', 'f3', 'f4'])
            if fits(self.top / name):
                break
        return name

    def new_name(self, letter='f'):
        return self.name(lambda p: p.name[0] == letter and os.path.isdir(p.parent) and not os.path.lexists(p))

    def file_name(self):
        return self.name(os.path.isfile)

    def directory(self):
        return self.random.choice(['.', self.name(os.path.isdir), self.name(os.path.isdir)])

    def slot_or(self, name):
        slots = sorted(self.slots[self.node])
        return self.random.choice(slots) if slots and self.random.random() < 0.5 else name

    def inode(self, file):
        with contextlib.suppress(OSError):
            return self.slots[self.node].get(file) or os.stat(self.top / file).st_ino
        return None

    def is_mapped(self, file):
        return any(self.slots[node][slot] == self.inode(file) for node, slot in self.mapped)

    def offset(self):
        return self.random.choice([0, self.random.randrange(30000), self.random.randrange(40) * 4096])

    def data(self):
        return self.random.randbytes(self.random.choice([1, 100, 4096, 5000, 70000, 140000]))

    def mode(self):
        return self.random.choice([0o600, 0o644, 0o666, 0o755, 0o770, 0o777, 0o777, 0o1777, 0o2777, 0o6777])

    def acl(self):
        """Entries are (tag, id).  Tags: 1 owner, 2 user, 4 group, 8 another group, 16 mask, 32 others."""
        r = self.random
        named = [(1, -1), (2, r.choice([1001, 1003])), (4, -1), (8, 2000), (16, -1), (32, -1)]
        entries = r.choice([named, named, [(1, -1), (4, -1), (32, -1)]])
        return struct.pack('<I', 2) + b''.join(struct.pack('<HHi', tag, r.choice([0, 4, 5, 6, 7, 7]), who)
                                               for tag, who in entries)

    # ---- steps ----

    def change_names(self):
        r = self.random
        self.do(*r.choice([
            ('mkdir', self.new_name('d'), self.mode()),
            ('mkdir', self.new_name('d'), 0o777),
            ('rmdir', self.name(os.path.isdir)),
            ('unlink', self.name()),
            ('unlink', self.name()),
            ('rename', self.name(), self.name(), r.choice([0, 0, NO_REPLACE, EXCHANGE])),
            ('rename', self.name(), self.new_name(r.choice('df')), r.choice([0, 0, NO_REPLACE])),
            ('link', self.file_name(), self.new_name()),
            ('symlink', r.choice(['f1', '../f2', 'nowhere', 'long' * 30]), self.new_name())]))

    def change_attributes(self):
        r, file = self.random, self.slot_or(self.name())
        change = r.choice([
            ('chmod', file, self.mode()),
            ('chown', file, r.choice([-1, *cfs_actor.USERS]), r.choice([-1, 1001, 2000])),
            ('utime', file, None if self.is_mapped(file) else r.choice([None, r.randrange(cfs_actor.OLD)])),
            ('set_xattr', file, 'user.x', r.randbytes(r.choice([0, 50, 1000]))),
            ('set_xattr', file, ACCESS_ACL, self.acl()),
            ('set_xattr', self.directory(), DEFAULT_ACL, self.acl()),
            ('remove_xattr', file, r.choice(['user.x', ACCESS_ACL, DEFAULT_ACL]))])
        if self.full and change[0] == 'chmod' and ACCESS_ACL in self.twins[self.node].call(0, 'xattrs', file):
            return                  # without room for the new ACL, ext4 fails and has changed the mode
        if change[0] == 'chown' and self.user and self.has_idle_setgid_bit(file):
            return
        self.do(*change)

    def has_idle_setgid_bit(self, file):
        """Limits: it stays after a chown."""
        with contextlib.suppress(OSError):
            st = self.twin_of(file) if file in self.slots[self.node] else os.stat(self.top / file)
            return st.st_mode & (stat.S_ISGID | stat.S_IXGRP) == stat.S_ISGID
        return False

    def look(self):
        question = self.random.choice([
            ('stat', self.slot_or(self.name())),
            ('stat', self.slot_or(self.new_name())),
            ('access', self.name()),
            ('birth', self.name()),
            ('readlink', self.name(os.path.islink)),
            ('xattrs', self.slot_or(self.name())),
            ('list', self.slot_or(self.directory())),
            ('list_long', self.directory())])
        for _ in range(self.random.choice([1, 3])):     # the kernel keeps what is asked for again
            self.do(*question)

    def read(self):
        file = self.slot_or(self.file_name())
        self.do(*self.random.choice([
            ('read', file, 0, 1 << 22),
            ('read', file, self.offset(), 5000),
            ('holes', file, self.inode(file) not in self.vague)]))

    def write(self):
        r, file = self.random, self.slot_or(self.file_name())
        if self.full:
            self.user = 0           # also a write that finds no room takes away the set-user-ID bit of a user's file
        kind = r.choice(['replace', 'replace', 'append', 'write', 'write', 'truncate', 'fsync'])
        if kind == 'replace':
            name = r.choice([self.file_name(), self.new_name()])
            if self.do('replace', name, self.data()) and not self.is_mapped(name):
                self.vague.discard(self.inode(name))
        elif kind == 'append':
            self.do('append', self.file_name(), self.data())
        elif kind == 'write':
            for _ in range(r.choice([1, 4])):           # from the second one on, writes can be early
                self.do('write', file, self.offset(), self.data())
        elif kind == 'truncate':
            self.do('truncate', file, self.offset())
        else:
            self.do('fsync', file)

    def allocate(self):
        if self.full:
            return                  # it may be done in part, and does not say how far
        file = self.slot_or(self.file_name())
        mode = self.random.choice([0, KEEP_SIZE, PUNCH_HOLE | KEEP_SIZE, PUNCH_HOLE | KEEP_SIZE, ZERO_RANGE])
        if self.do('fallocate', file, mode, self.offset(), self.offset() + 1) and not mode & PUNCH_HOLE:
            self.vague.add(self.inode(file))

    def open_or_close(self):
        """Files stay open while others rename and remove them."""
        r, slots = self.random, self.slots[self.node]
        slot = r.choice(SLOTS)
        if self.mapped.pop((self.node, slot), None):
            self.do('unmap', slot)
        if slot in slots:
            self.do('stat', slot)
            self.do('close', slot)
            del slots[slot]
        in_use = [inode for node in NODES for inode in self.slots[node].values()]
        name, flags = r.choice([
            (self.name(lambda p: self.inode(p) in in_use and p.is_file()), os.O_RDWR),       # so that locks meet
            (self.name(lambda p: self.inode(p) in in_use and p.is_file()), r.choice([os.O_RDWR, os.O_RDONLY])),
            (self.name(), r.choice([os.O_RDONLY, os.O_RDWR, os.O_WRONLY | os.O_APPEND, os.O_RDWR | os.O_TRUNC])),
            (self.directory(), os.O_RDWR | os.O_TMPFILE | r.choice([0, 0, os.O_EXCL])),
            (self.new_name(), os.O_RDWR | os.O_CREAT | r.choice([0, os.O_EXCL, os.O_SYNC]))])
        if self.do('open', slot, name, flags, self.mode()):
            slots[slot] = self.twin_of(slot).st_ino

    def twin_of(self, slot, node=None):
        twin = self.twins[node or self.node]
        return os.stat(f'/proc/{twin.process.pid}/fd/{twin.call(0, "target", slot)}')

    def file_slot(self):
        slots = [slot for slot in sorted(self.slots[self.node]) if stat.S_ISREG(self.twin_of(slot).st_mode)]
        return self.random.choice(slots) if slots else None

    def give_name(self):
        if (slot := self.file_slot()) is not None:
            self.do('give_name', slot, self.new_name())

    def use_mapping(self):
        r = self.random
        if (slot := self.file_slot()) is None or not (size := self.twin_of(slot).st_size):
            return
        if (self.node, slot) not in self.mapped:
            writable, self.user = r.random() < 0.8, 0
            self.do('utime', slot, None)        # POSIX leaves open when a store changes the time
            if not self.do('map', slot, writable):
                return
            self.mapped[self.node, slot] = Mapping(size, writable, size)
        mapping = self.mapped[self.node, slot]
        if mapping.was_extended:                # Limits: only stat tells the kernel the new size
            self.do('stat', slot)
            mapping.was_extended = False
        end = min(size, mapping.length)         # behind the end of the file there is SIGBUS
        start = r.randrange(end)
        if mapping.writable and not self.full and r.random() < 0.6:
            self.do('store', slot, start, self.data()[:end - start])
            self.vague.add(self.inode(slot))
        else:
            self.do(*r.choice([('load', slot, 0, end), ('load', slot, start, end), ('msync', slot)]))

    def lock(self):
        """Limits: locks on directories connect only the programs of one node."""
        r = self.random
        if (slot := self.file_slot()) is None:
            return
        span = r.randrange(10), r.randrange(10)
        kinds = [fcntl.F_RDLCK, fcntl.F_WRLCK]
        self.do(*r.choice([
            ('lock', slot, fcntl.F_SETLK, r.choice([*kinds, fcntl.F_UNLCK]), *span),
            ('lock', slot, fcntl.F_OFD_SETLK, r.choice([*kinds, fcntl.F_UNLCK]), *span),
            ('test_lock', slot, r.choice([fcntl.F_GETLK, fcntl.F_OFD_GETLK]), r.choice(kinds), *span),
            ('flock', slot, r.choice([fcntl.LOCK_SH, fcntl.LOCK_EX, fcntl.LOCK_UN]))]))

    def step(self):
        r = self.random
        if r.random() < 0.3:        # a node that works alone for a while gets delegations
            self.node = r.choice(NODES)
        self.user = r.choice([0, 0, 0, *cfs_actor.USERS])
        steps = {self.change_names: 5, self.change_attributes: 3, self.look: 5, self.read: 3, self.write: 4,
                 self.allocate: 1, self.open_or_close: 2, self.lock: 5, self.use_mapping: 5, self.give_name: 0.5}
        r.choices(list(steps), steps.values())[0]()
        for (node, slot), mapping in self.mapped.items():
            size = self.twin_of(slot, node).st_size
            mapping.was_extended |= size > mapping.size and node != self.node
            mapping.size = size
        self.close_removed_directories()

    def close_removed_directories(self):
        """Limits: they give EIO once their inode number is used again."""
        acting = self.node
        for self.node in NODES:
            for slot in list(self.slots[self.node]):
                if stat.S_ISDIR((st := self.twin_of(slot)).st_mode) and not st.st_nlink:
                    for operation in ('stat', 'list', 'close'):
                        self.do(operation, slot)
                    del self.slots[self.node][slot]
        self.node = acting

    # ---- events ----

    def fail_over(self, how):
        self.journal.append(how)
        getattr(self.fs, how)()

    def fill(self, what):
        self.user = 0
        for node, slot in self.mapped:          # Limits: a store reserves no space
            self.node = node
            self.do('msync', slot)
        assert not self.do('fill', '../ballast', what) and self.journal[-1].endswith("'ENOSPC'"), self.journal[-1]
        assert self.twins[1].call(0, 'empty', '../ballast') is None
        self.full = True

    def empty(self):
        self.journal.append('the ballast is removed')
        assert self.ours[self.node].call(0, 'empty', '../ballast') is None
        self.full = False

    def play(self, steps):
        """Rounds of 500 steps.  The disk is full in a fifth of each."""
        r = self.random
        for i in range(steps):
            self.step()
            if i % 500 in (150, 350):
                self.fail_over(r.choice(['crash', 'crash', 'switch']))
            elif i % 500 == 300:
                self.fill(r.choice(['blocks', 'blocks', 'inodes']))
            elif i % 500 == 400:
                self.empty()
            if i % 100 == 99:
                self.compare()
        self.fail_over('crash')
        self.compare()


class NewFiles(Model):
    """Makes files as tar does, so that their attributes are early; but as any user, and in any order."""

    def change_new_file(self, slot, name):
        r, creator = self.random, self.node
        file = r.choice([slot, slot, name])
        if self.user and self.has_idle_setgid_bit(slot):
            return
        if r.random() < 0.1:
            self.node, file = r.choice(NODES), name
        self.do(*r.choice([
            ('write', file, r.choice([0, self.offset()]), self.data()),
            ('chmod', file, r.choice([0o644, self.mode()])),
            ('chown', file, r.choice([-1, *cfs_actor.USERS]), r.choice([-1, 1001, 2000])),
            ('utime', file, r.choice([None, r.randrange(cfs_actor.OLD)])),
            r.choice([('stat', file), ('xattrs', file), ('access', name), ('fsync', file)]),
            r.choice([('stat', file), ('truncate', file, self.offset()), ('link', name, self.new_name()),
                      ('set_xattr', file, ACCESS_ACL, self.acl()), ('append', name, self.data())])]))
        if self.node != creator:
            self.do('stat', name)               # Limits: the kernel checks some rights by what it saw last
            self.node = creator
            self.do('stat', slot)

    def step(self):
        r, name = self.random, self.new_name()
        if r.random() < 0.2:
            self.node = r.choice(NODES)
        self.user = r.choice([0, *cfs_actor.USERS])
        if self.do('open', 0, name, os.O_RDWR | os.O_CREAT | os.O_EXCL, r.choice([0o600, self.mode()])):
            self.slots[self.node][0] = self.twin_of(0).st_ino
            for _ in range(r.randrange(12)):
                self.user = r.choice([self.user, self.user, 0, *cfs_actor.USERS])
                self.change_new_file(0, name)
            self.do('close', 0)
            del self.slots[self.node][0]
        self.user = 0
        self.do('unlink', self.file_name())
        self.do(*r.choice([
            ('mkdir', self.new_name('d'), r.choice([0o777, 0o2777])),
            ('rmdir', self.name(os.path.isdir)),
            ('set_xattr', self.directory(), DEFAULT_ACL, self.acl()),
            ('remove_xattr', self.directory(), DEFAULT_ACL),
            ('list_long', self.directory())]))

    def play(self, steps):
        for i in range(steps):
            self.step()
            if i % 50 == 49:
                self.fail_over(self.random.choice(['crash', 'crash', 'switch']))
                self.compare()


@contextlib.contextmanager
def plain_ext4(folder):
    image, point = folder / 'plain.img', folder / 'plain'
    point.mkdir()
    subprocess.run(['mkfs.ext4', '-q', '-b', '4096', *DISK['mkfs'], image, f'{DISK["megabytes"]}M'], check=True,
                   capture_output=True)
    subprocess.run(['mount', '-o', 'loop', image, point], check=True)
    try:
        yield point
    finally:
        subprocess.run(['umount', '-l', point], check=True)


def run(build, folder, seed, steps, kind=Model):
    """Returns how often each operation had which outcome."""
    with contextlib.ExitStack() as stack:
        fs = FileSystem(build, folder=folder, **DISK)
        stack.callback(fs.stop)
        fs.start()
        model = kind(fs, stack.enter_context(plain_ext4(fs.folder)), seed)
        stack.callback(model.end)
        try:
            model.play(steps)
        except BaseException:
            print(f'seed {seed}, the last operations:', *model.journal[-int(os.environ.get('JOURNAL', 40)):], sep='\n')
            raise
        return model.seen


if __name__ == '__main__':
    outcomes = run(os.environ.get('BUILD', 'build'), Path('/dev/shm'), int(sys.argv[1]),
                   int(sys.argv[2]) if len(sys.argv) > 2 else 1500)
    print(*(f'{operation} {outcome}: {n}' for (operation, outcome), n in sorted(outcomes.items())), sep=', ')
    print('seed', sys.argv[1], 'passed')

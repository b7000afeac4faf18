"""Random file operations on two nodes, compared with a model in memory, while the server dies now and then.

cfs_model.py SEED [OPERATIONS] runs one seed; test_cfs.py runs some.  One operation at a time: the simulator tests concurrent ones.
"""
import os
import random
import shutil
import sys
from pathlib import Path


class Model:
    """The same operations on an ordinary directory; its behaviour is the expected one."""

    def __init__(self, seed, paths, model):
        self.random, self.paths, self.model = random.Random(seed), paths, model
        self.open = []                                          # pairs of descriptors: (of the cluster file system, of the model)
        self.journal = []

    def name(self):
        folder = self.random.choice(['', '', 'd1/', 'd2/', 'd1/d3/'])
        return folder + self.random.choice(['d1', 'd2', 'd3', 'f1', 'f2', 'f3', 'f4'])

    def both(self, text, operation):
        """Carries it out on a random node and on the model; results and errors must be equal."""
        root = self.random.choice(self.paths)
        got = []
        for at in (root, self.model):
            try:
                got.append(operation(Path(at)))
            except OSError as e:
                got.append(f'errno {e.errno}')
        self.journal.append(f'{Path(root).name}: {text}: {got[1]!r:.60}')
        assert got[0] == got[1], f'{self.journal[-1]}, but got {got[0]!r:.200}'

    def step(self):
        r = self.random
        a, b, n = self.name(), self.name(), r.randrange(30000)
        data = bytes([r.randrange(1, 256)]) * r.choice([1, 100, 5000, 70000])
        link_target = r.choice(['f1', '../f2', 'nowhere'])
        mode = r.choice([0o600, 0o644, 0o755])
        operations = {
            'write': (5, lambda p: (p / a).write_bytes(data)),
            'read': (5, lambda p: (p / a).read_bytes()),
            'mkdir': (2, lambda p: os.mkdir(p / a)),
            'rmdir': (1, lambda p: os.rmdir(p / a)),
            'unlink': (2, lambda p: os.unlink(p / a)),
            'rename': (4, lambda p: self.rename(p / a, p / b)),
            'link': (2, lambda p: os.link(p / a, p / b, follow_symlinks=False)),
            'symlink': (1, lambda p: os.symlink(link_target, p / a)),
            'readlink': (1, lambda p: os.readlink(p / a)),
            'truncate': (2, lambda p: os.truncate(p / a, n)),
            'append': (3, lambda p: self.append(p / a, data)),
            'write at': (4, lambda p: self.write_at(p / a, data, n)),
            'chmod': (1, lambda p: os.chmod(p / a, mode)),
            'utime': (1, lambda p: os.utime(p / a, (n, n))),
            'list': (3, lambda p: sorted(x for x in os.listdir((p / a).parent) if x != 'lost+found')),
            'stat': (3, lambda p: self.stat(p / a)),
            'set xattr': (1, lambda p: os.setxattr(p / a, 'user.x', data[:50])),
            'get xattr': (1, lambda p: os.getxattr(p / a, 'user.x')),
        }
        name = r.choices(list(operations), [weight for weight, _ in operations.values()])[0]
        self.both(f'{name} {a} {b} {n} {len(data)}', operations[name][1])
        if r.random() < 0.1:
            self.open_or_close(a)

    @staticmethod
    def rename(a, b):
        """Like mv(1), which looks at both names first.  See the limits in src/storage/cfs/README.md."""
        return os.path.lexists(a), os.path.lexists(b), os.rename(a, b)

    @staticmethod
    def append(path, data):
        fd = os.open(path, os.O_WRONLY | os.O_APPEND)
        try:
            return os.write(fd, data)
        finally:
            os.close(fd)

    @staticmethod
    def write_at(path, data, offset):
        fd = os.open(path, os.O_WRONLY)
        try:
            return os.pwrite(fd, data, offset)
        finally:
            os.close(fd)

    @staticmethod
    def stat(path):
        st = os.lstat(path)
        return oct(st.st_mode), st.st_nlink, None if path.is_dir() and not path.is_symlink() else st.st_size

    def open_or_close(self, name):
        """Files stay open while others rename and remove them."""
        if len(self.open) > 3:
            fds = self.open.pop(self.random.randrange(len(self.open)))
            data = [os.pread(fd, 1 << 20, 0) for fd in fds]
            assert data[0] == data[1], 'an open file has other contents'
            for fd in fds:
                os.close(fd)
            return
        root = self.random.choice(self.paths)
        if (self.model / name).is_file():
            self.open.append(tuple(os.open(Path(at) / name, os.O_RDWR) for at in (root, self.model)))
            for fd in self.open[-1]:
                os.pwrite(fd, b'open', 100)

    def compare(self):
        """The whole tree, seen from each node."""
        def tree(root):
            return {str(p.relative_to(root)): (self.stat(p), p.read_bytes() if p.is_file() else None)
                    for p in sorted(Path(root).rglob('*')) if p.name != 'lost+found'}
        want = tree(self.model)
        for path in self.paths:
            got = tree(path)
            assert got == want, f'{path}: ' + ', '.join(k for k in set(got) | set(want) if got.get(k) != want.get(k))


def run(fs, seed, operations=1500):
    model = fs.folder / 'model'
    shutil.rmtree(model, ignore_errors=True)
    model.mkdir()
    m = Model(seed, [fs.path(1), fs.path(2)], model)
    try:
        for i in range(operations):
            m.step()
            if i % 300 == 150:
                m.random.choice([fs.crash, fs.crash, fs.switch])()
            if i % 300 == 299:
                m.compare()
        for fds in m.open:
            for fd in fds:
                os.close(fd)
        m.compare()
    except BaseException:
        print('\n'.join(m.journal[-25:]))
        raise


if __name__ == '__main__':
    from cfs_tools import FileSystem
    file_system = FileSystem(os.environ.get('BUILD', 'build'))
    try:
        file_system.start()
        run(file_system, int(sys.argv[1]), int(sys.argv[2]) if len(sys.argv) > 2 else 1500)
        print('seed', sys.argv[1], 'passed')
    finally:
        file_system.stop()

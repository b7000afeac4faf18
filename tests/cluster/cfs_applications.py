"""Real programs that work in rounds, and check their data afterwards.  All use the working directory.

    cfs_applications.py NAME            prints the number of each finished round, until its input ends
    cfs_applications.py NAME ROUNDS     fails unless the data of these rounds is there
"""
import itertools
import os
import random
import select
import sqlite3
import subprocess
import sys
import tempfile
from pathlib import Path


def rounds():
    for n in itertools.count():
        yield n
        print(n + 1, flush=True)
        if select.select([sys.stdin], [], [], 0)[0]:
            return


def value(*key):
    r = random.Random(repr(key))
    return r.randbytes(r.choice([10, 3000, 20000]))


def run(*argv):
    return subprocess.check_output(argv, stdin=subprocess.DEVNULL, text=True)


def records(done):
    """What a database has after these rounds.  Each round writes 5 of 200 keys."""
    last = {key % 200: key // 5 for key in range(done * 5)}
    return {key: value(key, n) for key, n in last.items()}


def changes(n):
    return [(key % 200, value(key % 200, n)) for key in range(n * 5, n * 5 + 5)]


class Sqlite:
    """In WAL mode.  A second connection reads each commit through the shared index."""

    def work(self):
        db = sqlite3.connect('db')
        assert db.execute('pragma journal_mode = wal').fetchone() == ('wal',)
        db.executescript('pragma synchronous = full; pragma wal_autocheckpoint = 100;'
                         'create table records (key integer primary key, value); create table rounds (n)')
        reader = sqlite3.connect('db')
        for n in rounds():
            with db:
                db.executemany('replace into records values (?, ?)', changes(n))
                db.execute('insert into rounds values (?)', (n,))
            assert reader.execute('select count(*) from rounds').fetchall() == [(n + 1,)]

    def verify(self, done):
        db = sqlite3.connect('db')
        assert db.execute('pragma integrity_check').fetchall() == [('ok',)]
        found = db.execute('select count(*) from rounds').fetchone()[0]
        assert found in (done, done + 1)
        assert dict(db.execute('select * from records')) == records(found)


class Lmdb:
    """Writes with write(), and reads through a mapping."""
    writemap = False

    def open(self):
        import lmdb
        return lmdb.open('db', map_size=32 << 20, writemap=self.writemap)

    def work(self):
        db = self.open()
        for n in rounds():
            with db.begin(write=True) as transaction:
                assert int(transaction.get(b'rounds', b'0')) == n
                for key, data in changes(n):
                    transaction.put(b'%d' % key, data)
                transaction.put(b'rounds', b'%d' % (n + 1))

    def verify(self, done):
        with self.open().begin() as transaction:
            all_keys = dict(transaction.cursor())
        found = int(all_keys.pop(b'rounds'))
        assert found in (done, done + 1)
        assert {int(key): data for key, data in all_keys.items()} == records(found)


class LmdbWritemap(Lmdb):
    """Writes through the mapping, too."""
    writemap = True


class Qemu:
    """A qcow2 image that stays open and locked.  Each round writes one of 500 places, and flushes."""

    @staticmethod
    def place(n):
        return f'-P {n % 251 + 1} {n * 37 % 500 * 100}k 68k'

    def work(self):
        run('qemu-img', 'create', '-f', 'qcow2', 'image', '64M')
        with subprocess.Popen(['qemu-io', '-f', 'qcow2', '-t', 'writeback', 'image'], text=True, bufsize=1,
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT) as qemu:
            assert self.answer(qemu) == ''
            for n in rounds():
                for command in (f'write -q {self.place(n)}', 'flush', f'read -q {self.place(n)}'):
                    print(command, file=qemu.stdin)
                    assert (said := self.answer(qemu)) == '', said
            qemu.communicate('quit\n')
        assert qemu.returncode == 0

    @staticmethod
    def answer(qemu):
        """What it prints before its next prompt."""
        text = ''
        while not text.endswith('qemu-io> '):
            character = qemu.stdout.read(1)
            assert character, text
            text += character
        return text.removesuffix('qemu-io> ')

    def verify(self, done):
        only_leaks = 3
        assert subprocess.run(['qemu-img', 'check', '-q', 'image'], check=False).returncode in (0, only_leaks)
        reads = [f'-cread -q {self.place(n)}' for n in range(max(0, done - 499), done)]
        assert run('qemu-io', '-f', 'qcow2', *reads, 'image') == ''


def files(done):
    return {f'd{key % 7}/f{key}': data for key, data in records(done).items()}


def change_files(top, n):
    for key, data in changes(n):
        path = Path(top, f'd{key % 7}/f{key}')
        path.parent.mkdir(exist_ok=True)
        path.write_bytes(data)


def files_in(top):
    return {str(path.relative_to(top)): path.read_bytes() for path in Path(top).glob('d*/*')}


class Git:
    def __init__(self):
        os.environ.update(GIT_CONFIG_GLOBAL='/dev/null', GIT_CONFIG_NOSYSTEM='1')

    def work(self):
        run('git', 'init', '-q', '-b', 'main')
        for n in rounds():
            change_files('.', n)
            run('git', 'add', '.')
            run('git', '-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '-qm', str(n))
            if n % 4 == 3:
                run('git', 'checkout', '-q', 'HEAD~3')
                run('git', 'checkout', '-q', 'main')
                run('git', 'gc', '-q')

    def verify(self, done):
        run('git', 'fsck', '--full', '--strict')
        assert run('git', 'log', '--reverse', '--format=%s').split() == [str(n) for n in range(done)]
        assert run('git', 'status', '--porcelain') == ''
        assert files_in('.') == files(done)


class Rsync:
    """Copies a changing tree from a local disk.  Then a comparison by checksums must find nothing."""

    def work(self):
        with tempfile.TemporaryDirectory() as source:
            for n in rounds():
                change_files(source, n)
                Path(source, f'round{n - 1}').unlink(missing_ok=True)
                Path(source, f'round{n}').symlink_to('d0')
                options = ['-a', '--delete', '--checksum', f'{source}/', 'copy']
                run('rsync', *options, *[[], ['--inplace'], ['--no-whole-file', '--fsync']][n % 3])
                assert run('rsync', '--dry-run', '--itemize-changes', *options) == ''

    def verify(self, done):
        assert files_in('copy') == files(done)
        assert [path.name for path in Path('copy').glob('round*')] == [f'round{done - 1}']


APPLICATIONS = {'sqlite': Sqlite, 'lmdb': Lmdb, 'lmdb-writemap': LmdbWritemap, 'qemu-io': Qemu, 'git': Git,
                'rsync': Rsync}

if __name__ == '__main__':
    application = APPLICATIONS[sys.argv[1]]()
    if len(sys.argv) > 2:
        application.verify(int(sys.argv[2]))
    else:
        application.work()

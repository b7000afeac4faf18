"""The cluster file system with real daemons: two nodes and a server on this machine, and a file system on a loop device.

cfs_tools.py plays clusterd.  The simulator (tests/sim-cfs) tests the decisions; this proves the rest: FUSE, the network, the disk.
"""
import contextlib
import errno
import fcntl
import hmac
import mmap
import os
import signal
import socket
import struct
import subprocess
import sys
import time

import cfs_model
import pytest
from cfs_tools import FileSystem
from conftest import BUILD

WRITER = os.path.join(os.path.dirname(__file__), 'cfs_writer.py')


def test_both_nodes_see_the_same(fs):
    a, b = fs.path(1), fs.path(2)
    assert os.listdir(a) == ['lost+found']              # not the directory of the server
    (a / 'text').write_text('one')
    assert (b / 'text').read_text() == 'one'
    (b / 'text').write_text('two')
    assert (a / 'text').read_text() == 'two'            # node 1 had it in its cache
    os.mkdir(a / 'directory', 0o750)
    os.rename(b / 'text', b / 'directory/new')
    os.symlink('directory/new', a / 'link')
    os.link(a / 'directory/new', a / 'second')
    os.chown(b / 'second', 1, 2)
    os.setxattr(a / 'second', 'user.colour', b'blue')
    assert sorted(os.listdir(a)) == ['directory', 'link', 'lost+found', 'second']
    assert (a / 'link').read_text() == 'two'
    st = os.stat(a / 'link')
    assert (st.st_nlink, st.st_uid, st.st_gid, st.st_size) == (2, 1, 2, 3)
    assert os.stat(b / 'directory').st_mode & 0o7777 == 0o750
    assert os.getxattr(b / 'directory/new', 'user.colour') == b'blue'
    with pytest.raises(FileExistsError):
        os.close(os.open(b / 'second', os.O_CREAT | os.O_EXCL))
    with pytest.raises(PermissionError):
        os.mkdir(a / '.parhelion')
    os.unlink(a / 'second')
    os.unlink(a / 'directory/new')
    with pytest.raises(FileNotFoundError):
        (b / 'link').read_text()


def is_answered_by_the_kernel(fs, path):
    """Whether node 1 can stat the file several times without a request to its cfsd."""
    def answers():
        with open(f'/proc/{fs.node[1].process.pid}/io') as f:
            return [line for line in f if line.startswith('syscw')]
    before = answers()
    for _ in range(10):
        os.stat(path)
    return answers() == before


CHANGES = {
    'chmod': lambda d: os.chmod(d / 'sub/file', 0o600),
    'write': lambda d: (d / 'sub/file').write_text('longer than before'),
    'link': lambda d: os.link(d / 'sub/file', d / 'second'),
    'rename': lambda d: os.rename(d / 'sub/file', d / 'sub/new'),
    'replace': lambda d: os.rename(d / 'other', d / 'sub/file'),
    'rename the directory': lambda d: os.rename(d / 'sub', d / 'new'),
}


def test_the_kernel_keeps_nothing_that_has_changed(fs):
    def look(directory):
        try:
            st = os.stat(directory / 'sub/file')
            return st.st_ino, st.st_mode, st.st_nlink, st.st_size
        except FileNotFoundError:
            return None
    for name, change in CHANGES.items():
        a, b = fs.path(1) / name, fs.path(2) / name
        (b / 'sub').mkdir(parents=True)
        (b / 'sub/file').write_text('old')
        (b / 'other').write_text('other')
        assert any(is_answered_by_the_kernel(fs, a / 'sub/file') for _ in range(2000)), name
        before = look(a)
        change(b)
        assert before != look(a) == look(b), name


def test_attributes_that_came_with_a_name_are_dropped(fs):
    """The directory does not change, so node 1 borrows each name, and gets the attributes with it."""
    names = [str(i) for i in range(30)]
    for name in names:
        (fs.path(2) / name).touch()
    assert any(is_answered_by_the_kernel(fs, fs.path(1) / 'lost+found') for _ in range(2000))
    for name in names:
        for _ in range(3):
            os.close(os.open(fs.path(1) / name, os.O_PATH))     # only a lookup
        os.truncate(fs.path(2) / name, 2)
        assert os.stat(fs.path(1) / name).st_size == 2


def test_two_nodes_change_a_directory_whose_names_both_keep(fs):
    """Each node holds the lock of the directory while it waits for the drop of the other one."""
    code = 'import os, sys\nfor i in range(5):\n for _ in range(3000): os.stat("file")\n os.mkdir(f"{sys.argv[1]}.{i}")'
    (fs.path(1) / 'file').write_text('x')
    programs = [subprocess.Popen([sys.executable, '-c', code, str(node)], cwd=fs.path(node)) for node in (1, 2)]
    assert [p.wait(120) for p in programs] == [0, 0]


def test_a_mapping_follows_the_writes_of_another_node(fs):
    (fs.path(1) / 'file').write_bytes(b'x')
    with open(fs.path(1) / 'file', 'r+b') as writer, open(fs.path(2) / 'file') as f, mmap.mmap(f.fileno(), 1, prot=mmap.PROT_READ) as mapping:
        for value in range(200):
            os.pwrite(writer.fileno(), bytes([value]), 0)
            assert mapping[0] == value


THIEF = """
import os, sys
os.setuid(65534)
for name in sys.stdin:
    try:
        print(os.fstat(os.open(name.strip(), os.O_RDWR | os.O_CREAT)).st_uid, flush=True)
    except PermissionError:
        print('refused', flush=True)
"""


def test_a_create_does_not_open_the_new_file_of_another_user(fs):
    os.chmod(fs.path(1), 0o777)
    with subprocess.Popen([sys.executable, '-c', THIEF], cwd=fs.path(2), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as thief:
        for i in range(200):
            print(i, file=thief.stdin, flush=True)
            os.close(os.open(fs.path(1) / str(i), os.O_RDWR | os.O_CREAT, 0o600))
            assert thief.stdout.readline() in ('65534\n', 'refused\n')


def test_unlinked_open_file(fs):
    with open(fs.path(1) / 'file', 'w+') as f:
        f.write('still here')
        f.flush()
        os.unlink(fs.path(2) / 'file')
        f.seek(0)
        assert f.read() == 'still here'


def test_unmount(fs):
    (fs.path(1) / 'file').write_text('x')
    with open(fs.path(1) / 'file'):
        fs.node[1].say(op='unmount', name='fs')
        with pytest.raises(RuntimeError, match='busy'):
            fs.node[1].wait_for('unmounted')
    fs.node[1].say(op='unmount', name='fs')
    fs.node[1].wait_for('unmounted')
    assert os.listdir(fs.path(1)) == []
    assert (fs.path(2) / 'file').read_text() == 'x'
    fs.node[1].say(op='mount', name='fs', self=1, path=str(fs.path(1)))
    fs.node[1].wait_for('mounted')
    assert (fs.path(1) / 'file').read_text() == 'x'


def test_no_directory_to_mount_on(fs):
    fs.node[1].say(op='mount', name='other', self=1, path=str(fs.folder / 'missing'))
    fs.node[1].say(op='server', name='other', epoch=1, addresses=[], port=0)
    with pytest.raises(RuntimeError, match='needs addresses'):
        fs.node[1].wait_for('mounted')
    fs.node[1].say(op='unmount', name='fs')
    fs.node[1].wait_for('unmounted')
    fs.node[1].say(op='mount', name='fs', self=1, path=str(fs.folder / 'missing'))
    with pytest.raises(RuntimeError, match='No such file'):
        fs.node[1].wait_for('mounted')


def test_small_blocks(tmp_path):
    fs = FileSystem(BUILD, folder=tmp_path, block=1024)
    try:
        with pytest.raises(RuntimeError, match='mkfs.ext4 -b 4096'):
            fs.start()
    finally:
        fs.stop()


def test_a_hanging_server(fs, tmp_path):
    """Programs that use another file system go on."""
    other = FileSystem(BUILD, folder=tmp_path, name='other', daemons=fs.node)
    try:
        other.start()
        fs.server.process.send_signal(signal.SIGSTOP)
        blocked = subprocess.Popen(['touch', fs.path(1) / 'file'])
        (other.path(1) / 'file').write_text('x')
        assert (other.path(2) / 'file').read_text() == 'x'
        assert blocked.poll() is None
        fs.server.process.send_signal(signal.SIGCONT)
        assert blocked.wait(20) == 0
    finally:
        other.stop()


def test_the_port_is_in_the_range_for_firewalls(fs):
    assert 7500 <= fs.port <= 7699


@pytest.mark.parametrize('fs, wanted', [
    ({'mkfs': ('-e', 'continue')}, 'errors=remount-ro'),
    ({'options': 'errors=continue'}, 'errors=continue')], indirect=['fs'])
def test_what_the_disk_does_at_an_error(fs, wanted):
    with open(f'/proc/fs/ext4/{os.path.basename(fs.device)}/options') as options:
        assert wanted in options.read().split()


def test_a_node_without_tls_is_refused(fs):
    """Its hello is the one that a node sends inside TLS, with the right key."""
    hello = struct.pack('<32x64s4I2Q', fs.name.encode(), 3, 2, fs.epoch, 0, time.time_ns(), 0)
    key = (fs.root / 'etc/corosync/authkey').read_bytes()
    with socket.create_connection(('127.0.0.1', fs.port), 5) as server:
        challenge = server.recv(32, socket.MSG_WAITALL)
        server.sendall(hmac.digest(key, b'parhelion cfs node\0' + challenge + hello, 'sha256') + hello)
        assert server.recv(1) == b''


def test_strangers(fs):
    """Connections without the key of the cluster do no harm."""
    strangers = [socket.create_connection(('127.0.0.1', fs.port)) for _ in range(300)]
    for s in strangers[::2]:
        try:
            s.sendall(os.urandom(1000))
        except OSError:
            pass                                        # closed already
    (fs.path(1) / 'file').write_text('x')
    assert (fs.path(2) / 'file').read_text() == 'x'
    fs.server.say(op='members', members=[1, 2])         # it is still there
    for s in strangers:
        s.close()
    fs.crash()
    assert (fs.path(2) / 'file').read_text() == 'x'


def lock(path, kind=fcntl.LOCK_EX | fcntl.LOCK_NB):
    """A process that holds the lock, or None."""
    code = f'import fcntl, sys\nf = open({str(path)!r}, "r+")\nfcntl.lockf(f, {int(kind)})\nprint("locked", flush=True)\nsys.stdin.read()'
    p = subprocess.Popen([sys.executable, '-c', code], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True)
    if kind & fcntl.LOCK_NB and p.stdout.readline() != 'locked\n':
        p.wait()
        return None
    return p


def test_locks_of_a_dead_node(fs):
    (fs.path(1) / 'file').write_text('x')
    holder = lock(fs.path(1) / 'file')
    assert holder and not lock(fs.path(2) / 'file')
    waiting = lock(fs.path(2) / 'file', fcntl.LOCK_EX)
    begin = time.monotonic()
    fs.node_dies(1)
    assert waiting.stdout.readline() == 'locked\n'
    assert time.monotonic() - begin < 2
    for p in (holder, waiting):
        p.kill()
        p.wait()


@pytest.mark.parametrize('flags', [os.O_SYNC, os.O_DSYNC | os.O_APPEND])
def test_a_synchronous_write_survives_its_node_and_the_server(fs, flags):
    fd = os.open(fs.path(2) / 'log', os.O_WRONLY | os.O_CREAT | flags)
    os.write(fd, b'committed')
    fs.power_cut()
    fs.node_dies(2)
    with contextlib.suppress(OSError):          # its cfsd is dead
        os.close(fd)
    fs.serve()
    assert (fs.path(1) / 'log').read_bytes() == b'committed'


@pytest.mark.parametrize('flags', [0, os.O_DSYNC])
def test_a_synced_log_survives_its_node_and_the_server(fs, flags):
    """After a few records the node ends fsync itself, and the server bypasses its cache."""
    records = [bytes([i]) * size for i, size in enumerate([4096] * 40 + [96, 4000] + [8192] * 20)]
    fd = os.open(fs.path(2) / 'log', os.O_WRONLY | os.O_CREAT | flags)
    for record in records:
        os.write(fd, record)
        if not flags:
            os.fsync(fd)
    fs.power_cut()
    fs.node_dies(2)
    with contextlib.suppress(OSError):          # its cfsd is dead
        os.close(fd)
    fs.serve()
    assert (fs.path(1) / 'log').read_bytes() == b''.join(records)


TOO_FAR = 1 << 50                               # ext4 has no files of this size, but only the server knows that


def open_delegated(path, flags=0):
    """The second write brings the delegation."""
    fd = os.open(path, os.O_RDWR | os.O_CREAT | flags)
    os.write(fd, b'a')
    os.write(fd, b'b')
    return fd


def error_of(call, *args):
    try:
        call(*args)
    except OSError as e:
        return e.errno
    return 0


def test_early_writes_reach_the_next_server_before_a_reader(fs):
    """The writer is a process of its own: a child of this one would close the file, and so wait for the server."""
    code = ('import os\nfd = os.open("file", os.O_RDWR | os.O_CREAT)\n'
            'while text := input(): print(os.pwrite(fd, text.encode(), 0), flush=True)')
    writer = subprocess.Popen([sys.executable, '-c', code], cwd=fs.path(1), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)

    def write(*texts):
        for text in texts:
            print(text, file=writer.stdin, flush=True)
            assert int(writer.stdout.readline()) == len(text)
    write('a', 'b')
    fs.power_cut()
    write('xxx', 'yy', 'z')                     # there is no server
    fs.serve()
    assert os.stat(fs.path(2) / 'file').st_size == 3
    assert (fs.path(2) / 'file').read_text() == 'zyx'
    writer.communicate('\n')


def test_the_delegation_of_a_dead_node_ends(fs):
    fd = open_delegated(fs.path(1) / 'file')
    os.write(fd, b'c')
    os.close(os.dup(fd))                        # now the server has it
    fs.node_dies(1)
    assert (fs.path(2) / 'file').read_bytes() == b'abc'
    assert error_of(os.close, fd)


def test_each_writer_hears_of_a_failed_early_write(fs):
    first, second = (open_delegated(fs.path(1) / 'file') for _ in range(2))
    reader = os.open(fs.path(1) / 'file', os.O_RDONLY)
    os.pwrite(first, b'x', TOO_FAR)
    os.close(reader)
    assert error_of(os.close, os.dup(first)) == errno.EFBIG             # as in a child process; the parent must still hear of it
    assert [error_of(os.write, first, b'c') for _ in range(2)] == [errno.EFBIG, 0]
    assert [error_of(os.fsync, first) for _ in range(2)] == [errno.EFBIG, 0]
    assert [error_of(os.close, fd) for fd in (first, second)] == [0, errno.EFBIG]


@pytest.mark.parametrize('fs, flags', [({'options': 'syncdir'}, 0), ({'options': 'sync'}, 0), ({}, os.O_DIRECT), ({}, os.O_SYNC)], indirect=['fs'])
def test_writes_that_wait_for_the_server(fs, flags):
    fd = open_delegated(fs.path(1) / 'file', flags)
    assert error_of(os.pwrite, fd, b'x', TOO_FAR) == errno.EFBIG
    os.close(fd)


@pytest.mark.parametrize('fs', [{'megabytes': 100}], indirect=True)
def test_write_itself_reports_a_full_disk(fs):
    fd = open_delegated(fs.path(1) / 'file')
    while not (error := error_of(os.write, fd, b'x' * (1 << 20))):
        pass
    assert error == errno.ENOSPC
    assert os.stat(fs.path(2) / 'file').st_size >= os.lseek(fd, 0, os.SEEK_CUR)
    os.close(fd)


def test_a_failover_keeps_mode_and_times(fs):
    copy, edited = fs.path(1) / 'copy', fs.path(1) / 'edited'
    for path in (copy, edited):
        path.write_text('old')
        os.chmod(path, 0o4755 if path == copy else 0o644)
        os.utime(path, (1000, 1000))
    with open(edited, 'r+b', buffering=0) as f:
        f.write(b'new')
        os.fsync(f.fileno())
    fs.crash()
    st = os.stat(fs.path(2) / 'copy')
    assert (st.st_mode & 0o7777, st.st_mtime) == (0o4755, 1000)
    assert os.stat(fs.path(2) / 'edited').st_mtime > 1000


def test_a_forced_unmount_frees_the_locks(fs):
    (fs.path(1) / 'file').write_text('x')
    holder = lock(fs.path(1) / 'file')
    subprocess.run(['umount', '--force', '--lazy', fs.path(1)], check=True)
    fs.node[1].wait_for('unmounted')
    waiting = lock(fs.path(2) / 'file', fcntl.LOCK_EX)
    assert waiting.communicate('', timeout=30)[0] == 'locked\n'
    holder.communicate('')


def test_primary_dies(fs):
    """The machine with the server dies, with its programs.  Those of the other node go on; what was synced is there."""
    for node in (1, 2):
        (fs.path(node) / f'file{node}').write_text('not synced')
    with open(fs.path(1) / 'synced', 'w') as f:
        f.write('synced')
        f.flush()
        os.fsync(f.fileno())
    holder, waiting = lock(fs.path(1) / 'synced'), lock(fs.path(2) / 'synced', fcntl.LOCK_EX)
    fs.power_cut()
    fs.node_dies(1)
    fs.serve()
    assert waiting.stdout.readline() == 'locked\n'
    assert (fs.path(2) / 'file2').read_text() == 'not synced'
    assert (fs.path(2) / 'synced').read_text() == 'synced'
    for p in (holder, waiting):
        p.kill()
        p.wait()


def test_a_lock_outlasts_the_server(fs):
    with open(fs.path(2) / 'file', 'w') as f:
        os.fsync(f.fileno())
    holder = lock(fs.path(2) / 'file')
    fs.power_cut()
    fs.serve()
    assert holder and not lock(fs.path(1) / 'file')
    holder.communicate()
    heir = lock(fs.path(1) / 'file')
    assert heir
    heir.communicate()


def check_writers(fs, writers, least=20):
    """Everything that the programs have written is there, once, and in order."""
    rounds, deadline = {}, time.monotonic() + 60
    for node, p in writers.items():
        while (fs.path(node) / f'records{node}').stat().st_size <= 8 * least:
            assert p.poll() is None and time.monotonic() < deadline
            time.sleep(0.05)
        out, _ = p.communicate('\n', timeout=30)
        assert p.returncode == 0
        rounds[node], longest = int(out.split()[0]), float(out.split()[1])
        print(f'node {node}: {rounds[node]} rounds, the longest took {longest:.3f} s')
    log = (fs.path(1) / 'log').read_text().splitlines()
    for node, n in rounds.items():
        other = fs.path(3 - node)
        assert struct.unpack(f'{n}Q', (other / f'records{node}').read_bytes()) == tuple(range(1, n + 1))
        assert [line for line in log if line.startswith(f'{node} ')] == [f'{node} {i}' for i in range(n)]
    assert len(log) == sum(rounds.values())
    assert all(n > least for n in rounds.values())


def start_writers(fs):
    writers = {n: subprocess.Popen([sys.executable, WRITER, fs.path(n), str(n)], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
               for n in (1, 2)}
    for p in writers.values():
        assert p.stdout.readline() == 'ready\n'
    return writers


def test_broken_connections(fs):
    """No message is lost or carried out twice when connections break."""
    fs.proxied = True
    fs.switch()
    writers = start_writers(fs)
    for _ in range(10):
        time.sleep(0.3)
        fs.proxy.break_all()
    check_writers(fs, writers, least=5)         # the proxy is slow, too


@pytest.mark.parametrize('cuts', [3, pytest.param(40, marks=pytest.mark.long)])
def test_power_cuts(fs, cuts):
    """The server loses power while two nodes write.  A new one starts from the disk.  The programs notice only a pause."""
    writers = start_writers(fs)
    for i in range(cuts):
        time.sleep(0.2 + i % 7 / 10)                    # the programs write
        fs.power_cut()
        fs.serve()
        fs.server.wait_for('state', state='open')
    fs.switch()
    fs.server.wait_for('state', state='open')
    check_writers(fs, writers)


@pytest.mark.parametrize('seed, steps', [(1, 500), *(pytest.param(n, 2000, marks=pytest.mark.long) for n in range(2, 14))])
def test_random_operations_give_the_results_of_ext4(tmp_path, seed, steps):
    seen = cfs_model.run(BUILD, tmp_path, seed, steps)
    assert {'EACCES', 'EAGAIN', 'ENOSPC'} <= {outcome for operation, outcome in seen if operation != 'fill'}
    assert seen['store', 'ok'] and seen['load', 'ok']


STRESSORS = ['lockf', 'fcntl', 'flock', 'rename', 'hdd', 'chmod', 'utime', 'seek', 'link', 'symlink', 'dir']
VERIFIERS = {
    'stress-ng': '--temp-path . --verify --timeout 20 --hdd-bytes 32m --seek-size 16m --mmap 1 --mmap-file --mmap-bytes 8m ' +
                 ' '.join(f'--{s} 1' for s in STRESSORS),
    'fio': '--name=v --rw=randwrite --bs=4k --size=64m --verify=crc32c --fsync=32 --rate_iops=,1000',
}


@pytest.mark.long
@pytest.mark.parametrize('program', VERIFIERS)
def test_programs_that_verify_while_the_server_dies(fs, program):
    p = subprocess.Popen([program, *VERIFIERS[program].split()], cwd=fs.path(1), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    for _ in range(3):
        with pytest.raises(subprocess.TimeoutExpired):
            p.communicate(timeout=3)
        fs.crash()
        fs.server.wait_for('state', state='open')
    said = p.communicate(timeout=240)[0]
    assert p.returncode == 0 and 'fail:' not in said, said

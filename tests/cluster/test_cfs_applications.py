"""Real programs work through three power cuts of the file server.  Another node checks their data."""
import contextlib
import os
import signal
import subprocess
import sys
import time

import cfs_applications
import pytest

pytestmark = pytest.mark.long
PROGRAM = [sys.executable, '-B', cfs_applications.__file__]
DATABASES = ['sqlite', 'lmdb', 'lmdb-writemap', 'qemu-io']          # they sync each round


class Worker:
    """An application on node 1."""

    def __init__(self, fs, name):
        self.process = subprocess.Popen([*PROGRAM, name], cwd=fs.path(1), bufsize=0, start_new_session=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.done = 0

    def work(self, rounds, part):
        """Waits for new rounds, and then for a part of the next one."""
        os.set_blocking(self.process.stdout.fileno(), False)
        self.count(self.process.stdout.read() or b'')
        os.set_blocking(self.process.stdout.fileno(), True)
        begin = time.monotonic()
        for _ in range(rounds):
            line = self.process.stdout.readline()
            assert line, 'the application has ended'
            self.count(line)
        time.sleep((time.monotonic() - begin) / rounds * part)

    def count(self, lines):
        self.done += lines.count(b'\n')

    def finish(self):
        self.count(self.process.communicate(timeout=120)[0])
        return self.process.returncode

    def kill(self):
        if self.process.returncode is None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGKILL)


@pytest.fixture
def worker(fs, name):
    """It has worked through three crashes, and goes on."""
    made, rounds = Worker(fs, name), 50 if name in DATABASES else 5
    try:
        for part in (0.2, 0.5, 0.8):
            made.work(rounds, part)
            fs.crash()
            fs.server.wait_for('state', state='open')
        made.work(rounds, 0.5)
        yield made
    finally:
        made.kill()


def verify(fs, name, worker):
    return subprocess.call([*PROGRAM, name, str(worker.done)], cwd=fs.path(2), timeout=120)


@pytest.mark.parametrize('name', cfs_applications.APPLICATIONS)
def test_a_program_notices_nothing(fs, name, worker):
    assert worker.finish() == 0
    fs.crash()
    assert verify(fs, name, worker) == 0


@pytest.mark.parametrize('name', DATABASES)
def test_commits_survive_their_node_and_the_server(fs, name, worker):
    assert worker.process.poll() is None
    fs.power_cut()
    fs.node_dies(1)
    worker.kill()
    worker.finish()
    fs.serve()
    assert verify(fs, name, worker) == 0

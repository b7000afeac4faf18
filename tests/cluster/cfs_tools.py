"""Plays clusterd for the daemons of the cluster file system: starts cfsd and cfs_serve, and tells them who serves what.

A real file system on a loop device, all on this machine.  The nodes are cfsd processes with different mount points.
"""
import array
import fcntl
import json
import os
import select
import signal
import socket
import struct
import subprocess
import tempfile
import threading
import time
from pathlib import Path

EXT4_IOC_SHUTDOWN = 0x8004587d
NO_LOG_FLUSH = 2                        # what is not on the disk is lost, as in a power cut


class Daemon:
    """One JSON object per line, both ways, over descriptor 0."""

    def __init__(self, program, root, log):
        self.root = root
        self.ours, theirs = socket.socketpair()
        env = dict(os.environ, PARHELION_ROOT=str(root))
        self.process = subprocess.Popen([program], stdin=theirs, stdout=log, stderr=log, env=env)
        theirs.close()
        self.read = b''

    def say(self, /, **request):
        self.ours.sendall(json.dumps(request).encode() + b'\n')

    def wait_for(self, event, seconds=20, **fields):
        """The next event of this kind; others are skipped, except a failure."""
        end = time.monotonic() + seconds
        while True:
            while b'\n' not in self.read:
                if not select.select([self.ours], [], [], max(0, end - time.monotonic()))[0]:
                    raise TimeoutError(f'no event "{event}" in {seconds} s')
                self.read += self.ours.recv(65536) or b'{"event":"end"}\n'
            line, self.read = self.read.split(b'\n', 1)
            got = json.loads(line)
            if got['event'] == event and all(got.get(k) == v for k, v in fields.items()):
                return got
            if got['event'] in ('failed', 'end'):
                raise RuntimeError(f'waiting for "{event}": {got}')

    def kill(self):
        self.process.send_signal(signal.SIGKILL)
        self.process.wait()

    def end(self):
        """clusterd closes descriptor 0."""
        self.ours.close()
        self.process.wait(10)


class Proxy:
    """Carries TCP connections to a port, and breaks them on request, with all data that is on its way."""

    def __init__(self, port):
        self.to, self.pairs = port, []
        self.flows = threading.Event()          # cleared: data waits
        self.flows.set()
        self.listener = socket.create_server(('127.0.0.1', 0))
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            try:
                a = self.listener.accept()[0]
                b = socket.create_connection(('127.0.0.1', self.to))
            except OSError:
                return
            self.pairs.append((a, b))
            for x, y in ((a, b), (b, a)):
                threading.Thread(target=self.carry, args=(x, y), daemon=True).start()

    def carry(self, source, target):
        try:
            while data := source.recv(4096):
                self.flows.wait()
                target.sendall(data)
        except OSError:
            pass
        for s in (source, target):
            try:
                s.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass

    def break_all(self):
        while self.pairs:
            for s in self.pairs.pop():
                s.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
                try:
                    s.shutdown(socket.SHUT_RDWR)
                except OSError:
                    pass


def make_root(root):
    """Each test has its own key, so that its cfsd cannot join the server of another test that reuses the port."""
    key = root / 'etc/corosync/authkey'
    key.parent.mkdir(parents=True)
    key.write_bytes(os.urandom(128))
    return root


class FileSystem:
    def __init__(self, build, nodes=(1, 2), fstype='ext4', megabytes=400, block=4096, folder='/dev/shm', name='fs', daemons=None, options='',
                 mkfs=()):
        """daemons: the cfsd of another FileSystem, which then have both."""
        self.name, self.daemons, self.build, self.fstype, self.members, self.epoch = name, daemons, Path(build), fstype, list(nodes), 0
        self.folder = Path(tempfile.mkdtemp(prefix='cfs.', dir=folder))
        self.log = open(self.folder / 'log', 'w')
        self.root = daemons[nodes[0]].root if daemons else make_root(self.folder / 'root')
        (self.folder / 'disk').mkdir()
        image = self.folder / 'image'
        with open(image, 'wb') as f:
            f.truncate(megabytes << 20)
        subprocess.run([f'mkfs.{fstype}', '-q', *(['-b', str(block)] if fstype == 'ext4' else []), *mkfs, image], check=True,
                       capture_output=True)
        self.device = subprocess.run(['losetup', '--find', '--show', image], check=True, capture_output=True, text=True).stdout.strip()
        self.server = None
        self.options = options
        self.proxied = False                    # connections of later servers go through self.proxy
        self.node = {}
        for node in nodes:
            self.add_node(node)

    def path(self, node):
        return self.folder / f'node{node}'

    def add_node(self, node):
        self.path(node).mkdir(exist_ok=True)
        self.node[node] = self.daemons[node] if self.daemons else Daemon(self.build / 'src/storage/cfs/cfsd', self.root, self.log)
        self.node[node].say(op='mount', name=self.name, self=node, path=str(self.path(node)), options=self.options)

    def tell_server(self, node):
        self.node[node].say(op='server', name=self.name, epoch=self.epoch, addresses=['127.0.0.1'], port=self.port)

    def serve(self):
        self.epoch += 1
        self.server = Daemon(self.build / 'src/storage/cfs/cfs_serve', self.root, self.log)
        self.server.say(op='serve', name=self.name, epoch=self.epoch, self=1, device=self.device, fstype=self.fstype, options=self.options,
                        directory=str(self.folder / 'disk'), members=self.members, address='127.0.0.1', port=0)
        self.port = self.server.wait_for('listening')['port']
        if self.proxied:
            self.proxy = Proxy(self.port)
            self.port = self.proxy.port
        for node in self.members:
            self.tell_server(node)

    def start(self):
        self.serve()
        for node in self.members:
            self.node[node].wait_for('mounted', name=self.name)

    def power_cut(self):
        """The server stops, the caches of the disk are lost, and the server dies.  In this order: it must not hear of anything after the cut."""
        self.server.process.send_signal(signal.SIGSTOP)
        fd = os.open(f'/proc/{self.server.process.pid}/root{self.folder}/disk', os.O_RDONLY)
        fcntl.ioctl(fd, EXT4_IOC_SHUTDOWN, array.array('I', [NO_LOG_FLUSH]))
        os.close(fd)
        self.server.kill()
        self.server = None

    def crash(self):
        """A power cut, and a new server."""
        self.power_cut()
        self.serve()

    def node_dies(self, node):
        self.node.pop(node).kill()
        subprocess.run(['umount', '-l', self.path(node)], check=False)
        self.members.remove(node)
        if self.server:
            self.server.say(op='members', members=self.members)

    def switch(self):
        self.server.say(op='drain')
        self.server.wait_for('drained')
        self.server.process.wait(10)
        self.serve()

    def stop(self):
        for node, daemon in self.node.items():
            if not self.daemons:
                daemon.kill()                   # first, or it may mount again
            subprocess.run(['umount', '-l', self.path(node)], check=False, capture_output=True)
        if self.server:
            self.server.kill()
        subprocess.run(['losetup', '--detach', self.device], check=False)
        self.log.close()
        subprocess.run(['rm', '-rf', '--one-file-system', self.folder], check=False)

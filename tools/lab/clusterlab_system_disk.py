"""The system disk of a node: an ext4 that holds the upper layers of its overlays, so all that it writes.

    overlay in the node ── ext4, mounted on the host ── loop device ── cable (disk.c) ── image file

The cable ends when pid 1 of the node closes the power line, a FIFO.  Then the page cache can no longer
reach the image.  power_cycle() mounts the image again, with a new cable.
"""
import contextlib
import ctypes
import errno
import fcntl
import json
import os
import pathlib
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterator

from clusterlab_disks import LOOP_MAJOR, SIGNALS, DiskError

FAULTS = ("hang", "freeze", "slow", "full", "fail", "read-only", "ok")
SIZE = 4 << 30          # the image is sparse
BLOCK = 4096
SLOW_SIGNAL, SLOW_SYNC_S = signal.SIGALRM, 1.0          # see disk.c
PROOF_TIMEOUT_S, SILENCE_S = 10.0, 0.1
FIFREEZE, FITHAW = 0xC0045877, 0xC0045878
SYS_PROCESS_MADVISE, MADV_PAGEOUT = 440, 21

Connect = Callable[[pathlib.Path, pathlib.Path], tuple[int, int]]


def _run(*command: object) -> None:
    done = subprocess.run(list(map(str, command)), capture_output=True, text=True, check=False)
    if done.returncode:
        raise DiskError(f"{command[0]}: {done.stderr.strip()}")


@contextlib.contextmanager
def _opened(path: pathlib.Path, flags: int = os.O_RDONLY) -> Iterator[int]:
    fd = os.open(path, flags, 0o600)
    try:
        yield fd
    finally:
        os.close(fd)


class SystemDisk:
    """The caller holds the lock of the lab.  directory: that of the node on the host."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.node = directory.name
        self.image, self.top = directory / "system.img", directory / "system"
        self.power_line, self.state = directory / "power-line", directory / "cable.json"
        self.programs, self.filler = self.top / "programs", self.top / "filler"

    def _cable(self) -> dict[str, int]:
        return dict(json.loads(self.state.read_text()))

    def has_power(self) -> bool:
        with contextlib.suppress(OSError):
            words = pathlib.Path(f"/proc/{self._cable()['pid']}/cmdline").read_bytes().split(b"\0")
            return os.fsencode(self.image) in words
        return False

    def _signal(self, number: int) -> None:
        """Waits until the cable has read the signal, because pending signals have no order."""
        with contextlib.suppress(OSError):      # the cable has ended with its node
            process = pathlib.Path(f"/proc/{self._cable()['pid']}")
            if self.has_power():
                os.kill(int(process.name), number)
            while self.has_power() and f"ShdPnd:\t{0:016}" not in (process / "status").read_text():
                time.sleep(0.001)

    def _control(self, request: int) -> int:
        """Returns 0 or an errno."""
        with _opened(self.top) as fd:
            if os.major(os.fstat(fd).st_dev) != LOOP_MAJOR or not os.path.ismount(self.top):
                return errno.ENODEV     # never freeze a file system of the host
            try:
                return fcntl.ioctl(fd, request, 0)
            except OSError as error:
                return error.errno or errno.EIO

    # ---- power ----

    def power_cycle(self, connect: Connect) -> None:
        """Mounts the disk without a fault; the node is down.  The first call creates the disk.

        connect(image, power line): starts a cable, and returns its pid and its loop device."""
        self.unmount()
        if not self.image.exists():
            self.image.touch()
            os.truncate(self.image, SIZE)
            _run("mkfs.ext4", "-q", "-m0", f"-b{BLOCK}", "-Elazy_itable_init,lazy_journal_init", self.image)
        self.power_line.unlink(missing_ok=True)
        os.mkfifo(self.power_line)
        pid, loop = connect(self.image, self.power_line)
        self.state.write_text(json.dumps({"pid": pid, "loop": loop}))
        self.top.mkdir()
        try:
            _run("mount", "-text4", "-onoatime,noinit_itable,errors=remount-ro", f"/dev/loop{loop}", self.top)
        finally:
            _run("losetup", "-d", f"/dev/loop{loop}")   # takes effect at the unmount
        self.filler.unlink(missing_ok=True)

    def unmount(self) -> None:
        """Writes nothing more to the image."""
        if not self.top.exists():
            return
        self._signal(signal.SIGKILL)
        self._control(FITHAW)
        if os.path.ismount(self.top):
            _run("umount", "--lazy", self.top)
        self.top.rmdir()        # also removes the copies of the mount in other mount namespaces

    def install(self, prefix: str) -> None:
        """Copies /usr/cluster to the disk."""
        _run("rm", "-rf", self.programs)
        _run("cp", "-a", prefix, self.programs)

    def flush(self) -> None:
        _run("sync", "--file-system", self.top)

    # ---- faults ----

    def release(self) -> None:
        """Lets all processes continue that wait for the disk."""
        if self.top.exists():
            self._signal(SIGNALS["ok"])
            self._control(FITHAW)

    def set_fault(self, fault: str) -> bool:
        """Replaces the fault, and proves the new one.  False: "ok" needs a boot."""
        if fault not in FAULTS:
            raise DiskError(f"{fault}: no such fault of a system disk; use {', '.join(FAULTS)}")
        self.release()
        if not os.path.ismount(self.top):       # else the fault would hit the disk of the host
            raise DiskError(f"the system disk of {self.node} is mounted in another mount namespace")
        with contextlib.suppress(OSError):      # not full, or read-only
            self.filler.unlink()
            self.flush()        # ext4 frees the blocks at the next commit
        if fault == "ok":
            return self._write() == 0
        begin = {"hang": self._hang, "freeze": self._freeze, "slow": self._slow, "full": self._fill,
                 "fail": self._fail, "read-only": self._make_read_only}[fault]
        if not begin():
            raise DiskError(f"{self.node}: the fault '{fault}' of its system disk has no effect; "
                            f"after 'fail' or 'read-only', clusterlab reboot {self.node}")
        return True

    def _write(self) -> int:
        """Appends a block to a file, and syncs it.  Returns 0 or an errno."""
        try:
            with _opened(self.top / "proof", os.O_WRONLY | os.O_CREAT | os.O_APPEND) as fd:
                os.write(fd, bytes(BLOCK))
                os.fsync(fd)
        except OSError as error:
            return error.errno or errno.EIO
        return 0

    def _start_read(self) -> subprocess.Popen[bytes]:
        reader = subprocess.Popen(["dd", f"if=/dev/loop{self._cable()['loop']}", "iflag=direct", "count=1"],
                                  stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                                  stderr=subprocess.DEVNULL)
        threading.Thread(target=reader.wait, daemon=True).start()
        return reader

    def _hang(self) -> bool:
        self._signal(SIGNALS["hung"])
        reader, deadline = self._start_read(), time.monotonic() + PROOF_TIMEOUT_S
        in_flight = pathlib.Path(f"/sys/block/loop{self._cable()['loop']}/inflight")
        while in_flight.read_text().split() == ["0", "0"]:      # the read may wait behind a write
            if reader.returncode is not None or time.monotonic() > deadline:
                return False
            time.sleep(0.005)
        time.sleep(SILENCE_S)
        return reader.returncode is None

    def _freeze(self) -> bool:
        return self._control(FIFREEZE) == 0 and self._control(FIFREEZE) == errno.EBUSY

    def _slow(self) -> bool:
        self._signal(SLOW_SIGNAL)
        start = time.monotonic()
        return self._write() == 0 and time.monotonic() - start >= SLOW_SYNC_S

    def _fill(self) -> bool:
        self.flush()            # delayed allocations reserve more blocks than they will use
        with contextlib.suppress(OSError), _opened(self.filler, os.O_WRONLY | os.O_CREAT) as fd:
            step = SIZE
            while step >= BLOCK:
                try:
                    os.posix_fallocate(fd, os.fstat(fd).st_size, step)
                except OSError:
                    step //= 2
        return self._write() == errno.ENOSPC

    def _fail(self) -> bool:
        self._signal(SIGNALS["pulled"])
        error = self._write()
        with contextlib.suppress(DiskError):
            self.flush()        # aborts the journal now, and not at some time in the next 5 s
        return error in (errno.EIO, errno.EROFS) and self._start_read().wait() != 0

    def _make_read_only(self) -> bool:
        """As ext4 does after an error.  A remount would fail, because files are open for writing."""
        pathlib.Path(f"/sys/fs/ext4/loop{self._cable()['loop']}/trigger_fs_error").write_text("clusterlab")
        return self._write() == errno.EROFS

    # ---- the page cache ----

    def evict(self, pids: list[int]) -> None:
        """Drops the clean pages of this disk, also those that one of these processes has mapped."""
        for pid in pids:
            with contextlib.suppress(OSError):  # the process has ended
                _page_out(pid, f"{LOOP_MAJOR:02x}:{self._cable()['loop']:02x}")
        for directory, _, names in os.walk(self.top):
            for path in (pathlib.Path(directory, name) for name in names):
                with contextlib.suppress(OSError):      # the file is gone, or the disk has failed
                    if not path.is_symlink() and path.is_file():
                        with _opened(path) as fd:
                            os.posix_fadvise(fd, 0, 0, os.POSIX_FADV_DONTNEED)


def _page_out(pid: int, device: str) -> None:
    """The kernel refuses that for locked pages, and skips pages that several processes have mapped."""
    lines = [line.split() for line in pathlib.Path(f"/proc/{pid}/maps").read_text().splitlines()]
    pidfd = os.pidfd_open(pid)
    for words in lines:
        if words[3] == device:
            start, end = (int(address, 16) for address in words[0].split("-"))
            vector = (ctypes.c_size_t * 2)(start, end - start)
            ctypes.CDLL(None).syscall(SYS_PROCESS_MADVISE, pidfd, vector, ctypes.c_size_t(1), MADV_PAGEOUT, 0)
    os.close(pidfd)

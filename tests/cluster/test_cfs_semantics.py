"""Programs get from the cluster file system what they would get from ext4."""
import concurrent.futures
import errno
import fcntl
import os
import shutil
import signal
import struct
import subprocess
import sys

import pytest

NOBODY = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]


def sh(directory, script, user=()):
    return subprocess.run([*user, "sh", "-c", script], cwd=directory, capture_output=True, text=True)


FILL = "cat /dev/zero >$0.big; i=0; while echo x >$0.$i; do i=$((i + 1)); done"


@pytest.mark.parametrize("fs", [{"megabytes": 16, "mkfs": ["-N", "128"]}], indirect=True)
@pytest.mark.parametrize("fill", [FILL, FILL.partition("; ")[2]], ids=["blocks", "inodes"])
def test_a_full_file_system_is_served_and_can_be_emptied(fs, fill):
    for name in ("one", "two"):
        (fs.path(1) / name).write_text(name)
    assert sh(fs.path(1), fill).stderr
    fs.crash()
    os.rename(fs.path(2) / "one", fs.path(2) / "two")      # the first change of this node
    assert (fs.path(1) / "two").read_text() == "one"
    assert sh(fs.path(2), "rm sh.* two").stderr == ""
    (fs.path(1) / "new").write_bytes(b"x" * 1000000)


@pytest.mark.parametrize("fs", [{"megabytes": 32, "mkfs": ["-m", "20"]}], indirect=True)
def test_users_leave_the_reserve_of_root(fs):
    os.chmod(fs.path(1), 0o777)
    assert "No space" in sh(fs.path(1), "cat /dev/zero >big", NOBODY).stderr
    assert sh(fs.path(2), "head -c 4M /dev/zero >root").stderr == ""


@pytest.mark.parametrize("fs", [{"megabytes": 16}], indirect=True)
def test_a_write_that_does_not_fit_changes_nothing(fs):
    (fs.path(1) / "file").write_text("old")
    done = sh(fs.path(1), "cat /dev/zero >big 2>&-; dd if=/dev/zero of=file bs=512K conv=notrunc")
    assert "No space" in done.stderr
    assert (fs.path(2) / "file").read_text() == "old"


def test_only_root_keeps_the_setuid_bit_of_a_file_that_it_writes(fs):
    change = "echo x >>file; stat -c %a file; fallocate -l 100 file; stat -c %a file"
    assert sh(fs.path(1), f"touch file; chmod 4777 file; {change}").stdout == "4777\n4777\n"
    assert sh(fs.path(1), change, NOBODY).stdout == "777\n777\n"


@pytest.mark.long
def test_limits_a_running_program_is_busy_only_on_its_node(fs):
    shutil.copy("/bin/cat", fs.path(1))
    with subprocess.Popen([fs.path(1) / "cat"], stdin=subprocess.PIPE):
        assert "Text file busy" in sh(fs.path(1), ": >>cat").stderr
        assert sh(fs.path(2), ": >>cat").returncode == 0


@pytest.mark.long
def test_limits_only_its_own_node_breaks_a_lease(fs):
    (fs.path(1) / "file").touch()
    with open(fs.path(1) / "file") as file:
        fcntl.fcntl(file, fcntl.F_SETSIG, signal.SIGURG)        # which is ignored
        fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_RDLCK)
        (fs.path(2) / "file").write_text("new")
        assert fcntl.fcntl(file, fcntl.F_GETLEASE) == fcntl.F_RDLCK
        with pytest.raises(BlockingIOError):
            os.open(fs.path(1) / "file", os.O_WRONLY | os.O_NONBLOCK)
        assert fcntl.fcntl(file, fcntl.F_GETLEASE) == fcntl.F_UNLCK


@pytest.mark.long
@pytest.mark.parametrize("flag", ["+a", "+i"])
def test_limits_chattr_fails(fs, flag):
    done = sh(fs.path(1), f"touch file; chattr {flag} file")
    assert done.returncode and "not supported" in done.stderr


def test_fstrim_is_for_root(fs):
    fitrim = "import fcntl, os; fcntl.ioctl(os.open('.', 0), 0xc0185879, bytes(24))"
    assert "not permitted" in sh(fs.path(1), f'/usr/bin/python3 -c "{fitrim}"', NOBODY).stderr
    assert int(sh(fs.path(1), "/sbin/fstrim -v .").stdout.partition("(")[2].split()[0]) > 1 << 20


CHURN = """import os, sys, time
for i in range(150):
    if sys.argv[1] == 'unlink':
        try:
            os.unlink('name')
        except FileNotFoundError:
            time.sleep(0.002)
        continue
    os.symlink('file', 'new') if sys.argv[1] == 'link' else open('new', 'w').write('text')
    os.rename('new', 'name')
"""
USES = {"file": lambda name: (name.read_text(), name.stat().st_size) == ("text", 4),
        "link": lambda name: (os.readlink(name), name.read_text()) == ("file", "text"),
        "unlink": lambda name: os.close(os.open(name, os.O_CREAT | os.O_WRONLY | os.O_TRUNC)) is None}


@pytest.mark.parametrize("kind", USES)
def test_a_name_that_another_node_replaces_is_always_there(fs, kind):
    here = fs.path(2)
    (here / "file").write_text("text")
    (os.symlink if kind == "link" else os.link)("file" if kind == "link" else here / "file", here / "name")
    with subprocess.Popen([sys.executable, "-c", CHURN, kind], cwd=fs.path(1)) as churn:
        def use():
            while churn.poll() is None:
                assert USES[kind](here / "name")

        with concurrent.futures.ThreadPoolExecutor() as pool:
            for user in [pool.submit(use) for _ in range(3)]:
                user.result()
    assert churn.returncode == 0


def test_what_is_open_and_removed_has_no_links(fs):
    os.mkdir(fs.path(1) / "directory", 0o750)
    (fs.path(1) / "file").write_text("text")
    fds = [os.open(fs.path(1) / name, os.O_RDONLY) for name in ("directory", "file")]
    assert sh(fs.path(2), "rm -r directory file").returncode == 0
    directory, file = map(os.fstat, fds)
    assert (directory.st_nlink, directory.st_mode & 0o777, file.st_nlink, file.st_size) == (0, 0o750, 0, 4)
    for fd in fds:
        os.close(fd)


def test_the_lock_of_an_open_file_ends_with_its_last_descriptor(fs):
    def lock(fd, command):
        fcntl.fcntl(fd, command, struct.pack("hhqqi4x", fcntl.F_WRLCK, 0, 0, 0, 0))

    first, other = (os.open(fs.path(node) / "image", os.O_RDWR | os.O_CREAT) for node in (1, 2))
    lock(first, fcntl.F_OFD_SETLK)
    copy = os.dup(first)
    os.close(first)
    with pytest.raises(BlockingIOError):
        lock(other, fcntl.F_OFD_SETLK)
    os.close(copy)
    lock(other, fcntl.F_OFD_SETLKW)
    os.close(other)


def acl(*entries):
    """Entries are (tag, permissions, id).  Tags: 1 owner, 2 user, 4 group, 16 mask, 32 others."""
    return struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)


def for_nobody(permissions, others):
    return acl((1, 7, -1), (2, permissions, 65534), (4, 0, -1), (16, 7, -1), (32, others, -1))


def test_acls_are_enforced_on_all_nodes(fs):
    def may_read():
        return sh(fs.path(2), "for i in $(seq 20); do read x <file || exit; done", NOBODY).returncode == 0

    (fs.path(1) / "file").write_text("text\n")
    assert may_read()
    for permissions, others, allowed in ((0, 4, False), (4, 0, True), (0, 0, False)):
        os.setxattr(fs.path(1) / "file", "system.posix_acl_access", for_nobody(permissions, others))
        assert may_read() == allowed
    member = ["setpriv", "--reuid=1234", "--regid=0", "--clear-groups"]
    assert "denied" in sh(fs.path(2), "cat file", member).stderr          # the mask is not for the group


def test_an_acl_takes_the_setgid_bit_unless_the_user_is_in_the_group(fs):
    """Otherwise the owner could make the file executable, and run it with the rights of that group."""
    program = f"import os; os.setxattr('file', 'system.posix_acl_access', {for_nobody(7, 0)!r})"
    file = fs.path(1) / "file"
    file.touch()
    for ids, gid, mode in (("--reuid=7 --regid=7 --groups=9", 8, 0o770),
                           ("--reuid=7 --regid=7 --clear-groups", 0, 0o770),
                           ("--reuid=7 --regid=8 --clear-groups", 8, 0o2770),
                           ("--reuid=7 --regid=7 --groups=6,8", 8, 0o2770), ("--clear-groups", 8, 0o2770)):
        os.chown(file, 7, gid)
        file.chmod(0o2600)
        subprocess.run(["setpriv", *ids.split(), "/usr/bin/python3", "-c", program], cwd=fs.path(1),
                       check=True)
        assert (fs.path(2) / "file").stat().st_mode & 0o7777 == mode, ids


def test_a_default_acl_overrules_the_umask(fs):
    os.mkdir(fs.path(1) / "team")
    os.setxattr(fs.path(1) / "team", "system.posix_acl_default", for_nobody(7, 0))
    modes = sh(fs.path(2), "umask 077; touch f team/f; mkdir d team/d; stat -c %a f d team/f team/d")
    assert modes.stdout.split() == ["600", "700", "660", "770"]
    assert sh(fs.path(1), "echo x >team/f && touch team/d/new", NOBODY).stderr == ""


def test_holes_and_allocated_space(fs):
    a, b = fs.path(1) / "file", fs.path(2) / "file"
    a.write_bytes(b"x" * 40000)
    assert b.read_bytes() == b"x" * 40000
    assert sh(fs.path(1), "fallocate -p -o 100 -l 20000 file; fallocate -l 8M other").stderr == ""
    fs.crash()
    assert b.read_bytes() == b"x" * 100 + bytes(20000) + b"x" * 19900
    assert (fs.path(2) / "other").stat().st_blocks * 512 >= 8 << 20
    with open(b) as f:
        assert os.lseek(f.fileno(), 0, os.SEEK_HOLE) == 4096
        assert os.lseek(f.fileno(), 4096, os.SEEK_DATA) == 16384
        with pytest.raises(OSError) as end:
            os.lseek(f.fileno(), 40000, os.SEEK_DATA)
        assert end.value.errno == errno.ENXIO
    assert "No space" in sh(fs.path(1), "fallocate -l 1G other").stderr


@pytest.mark.parametrize("fs", [{"options": "ro"}], indirect=True)
def test_read_only(fs):
    assert os.listdir(fs.path(1)) == ["lost+found"]
    assert "Read-only file system" in sh(fs.path(1), "touch file").stderr


def on_the_disk(fs, script):
    """Runs the script while no server has the file system."""
    fs.server.say(op="drain")
    fs.server.wait_for("drained")
    fs.server.process.wait(10)
    subprocess.run(["sh", "-ec", script, fs.device], check=True, capture_output=True, cwd=fs.folder)
    fs.serve()


def test_recorded_errors_are_repaired_before_the_mount(fs):
    (fs.path(1) / "file").write_text("text")
    on_the_disk(fs, "printf 'sif file links_count 7\\nssv state 3\\n' | debugfs -w -f - $0")
    assert (fs.path(2) / "file").stat().st_nlink == 1


@pytest.mark.skipif("btrfs" not in open("/proc/filesystems").read() or not shutil.which("mkfs.btrfs"),
                    reason="this machine has no btrfs")
@pytest.mark.parametrize("fs", [{"fstype": "btrfs"}], indirect=True)
def test_a_subvolume_is_not_taken_for_the_root(fs):
    on_the_disk(fs, "mount $0 disk; btrfs subvolume create disk/sub; touch disk/sub/inner; umount disk")
    assert "cross-device" in sh(fs.path(1), "ls sub").stderr
    assert sh(fs.path(1), "touch new; ls").stdout.split() == ["new", "sub"]


@pytest.mark.parametrize("script", ["exec df .", "exec cat file"])
def test_a_program_that_waits_for_a_server_can_be_killed(fs, script):
    (fs.path(2) / "file").write_text("text")
    with subprocess.Popen(["sh", "-c", f"echo; read go; {script}"], cwd=fs.path(1), text=True,
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as program:
        program.stdout.readline()
        fs.power_cut()
        program.stdin.close()
        try:
            while open(f"/proc/{program.pid}/wchan").read() != "request_wait_answer":
                assert program.poll() is None
            with pytest.raises(subprocess.TimeoutExpired):
                program.wait(0.2)
            program.terminate()
            assert program.wait(20) == -signal.SIGTERM
        finally:
            fs.serve()
    assert (fs.path(1) / "file").read_text() == "text"


AS_OLD_OWNER = """import os, struct, sys
fd = os.open("file", os.O_RDONLY)
acl = struct.pack("<I" + "HHi" * 3, 2, 1, 7, -1, 4, 7, -1, 32, 7, -1)
for _ in range(3):
    os.stat("file")
os.chown(sys.argv[1], 7, -1)
os.seteuid(65534)
"""


@pytest.mark.long
@pytest.mark.parametrize("call", ["chmod('file', 0o777)", "fchmod(fd, 0o777)", "utime(fd, (1, 1))",
                                  "setxattr(fd, 'system.posix_acl_access', acl)",
                                  "removexattr(fd, 'system.posix_acl_access')"])
def test_a_chown_on_another_node_ends_the_rights_of_the_old_owner(fs, call):
    """The kernel checks these calls against the owner that it saw last."""
    file = fs.path(1) / "file"
    file.touch(0o644)
    os.chown(file, 65534, -1)
    done = subprocess.run([sys.executable, "-c", f"{AS_OLD_OWNER}os.{call}", file], cwd=fs.path(2),
                          capture_output=True, text=True)
    assert "Operation not permitted" in done.stderr
    assert file.stat().st_mode & 0o777 == 0o644

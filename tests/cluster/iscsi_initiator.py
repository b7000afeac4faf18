"""An initiator that is no node: iscsi_initiator.py PORTAL TARGET LUN.  It keeps one session, and
answers each line of its input, "write" or "reset", with "good", "conflict" or a SCSI status."""

import ctypes
import sys

BLOCK = 512
NORMAL_SESSION = 2
CHECK_CONDITION = 2
STATUS = {0: "good", 0x18: "conflict"}

lib = ctypes.CDLL("libiscsi.so.7")
lib.iscsi_create_context.restype = ctypes.c_void_p
lib.iscsi_write10_sync.restype = ctypes.POINTER(ctypes.c_int)  # a task begins with its status
portal, target, lun = sys.argv[1].encode(), sys.argv[2].encode(), int(sys.argv[3])
session = ctypes.c_void_p(lib.iscsi_create_context(b"iqn.2026-11.test:writer"))
assert lib.iscsi_set_targetname(session, target) == 0
assert lib.iscsi_set_session_type(session, NORMAL_SESSION) == 0
assert lib.iscsi_connect_sync(session, portal) == 0
assert lib.iscsi_login_sync(session) == 0


def write():
    """A new session and each reset cause one unit attention."""
    for _ in range(5):
        status = lib.iscsi_write10_sync(session, lun, 0, bytes(BLOCK), BLOCK, BLOCK, 0, 0, 0, 0, 0)[0]
        if status != CHECK_CONDITION:
            break
    return status


for line in sys.stdin:
    result = write() if line == "write\n" else lib.iscsi_task_mgmt_lun_reset_sync(session, lun)
    print(STATUS.get(result, result), flush=True)

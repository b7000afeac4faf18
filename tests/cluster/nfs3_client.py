"""A client of NFS version 3 that only takes a lock.

    nfs3_client.py ADDRESS DIRECTORY OWNER try|hold

try: prints the answer of the lock manager.  hold: also waits for notices that the server has restarted,
reclaims the lock with the first file handle, and prints the sender and the answer."""
import socket
import struct
import sys

MOUNT, NFS, NLM, PORTMAP = (100005, 3, 20048), (100003, 3, 2049), (100021, 4, 32803), 100000
ANSWERS = {0: "granted", 1: "denied", 4: "grace"}
address, directory, owner, mode = sys.argv[1:]


def numbers(*values):
    return struct.pack(f">{len(values)}I", *values)


def opaque(data):
    return numbers(len(data)) + data + bytes(-len(data) % 4)


def connect(port):
    for own in range(700, 1000):
        try:
            link = socket.create_connection((address, port), 10, ("", own))
            # Without TIME_WAIT, which would use up these ports in a long grace period.
            link.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            return link
        except OSError as error:
            last = error
    raise last


def call(service, procedure, arguments):
    program, version, port = service
    user = numbers(1) + opaque(numbers(0) + opaque(b"client1") + numbers(0, 0, 0))
    message = numbers(1, 0, 2, program, version, procedure) + user + numbers(0, 0) + arguments
    with connect(port) as link:
        link.sendall(numbers(0x80000000 | len(message)) + message)
        length = struct.unpack(">I", link.recv(4, socket.MSG_WAITALL))[0] & 0x7fffffff
        reply = link.makefile("rb").read(length)
    assert reply[8:24] == bytes(16), reply
    return reply[24:]


def handle(reply):
    status, length = struct.unpack(">II", reply[:8])
    assert status == 0, status
    return opaque(reply[8:8 + length])


def lock(file, reclaim):
    what = opaque(b"client1") + file + opaque(owner.encode()) + numbers(sum(owner.encode())) + bytes(16)
    reply = call(NLM, 2, opaque(b"") + numbers(0, 1) + what + numbers(reclaim, 3))
    status = struct.unpack(">I", reply[-4:])[0]
    return ANSWERS.get(status, status)


def hold(file):
    """One socket is both the port mapper and the status monitor."""
    with socket.socket(type=socket.SOCK_DGRAM) as listener:
        listener.bind(("", 111))
        while True:
            request, sender = listener.recvfrom(2000)
            is_portmap = request[12:16] == numbers(PORTMAP)
            listener.sendto(request[:4] + numbers(1, 0, 0, 0, 0) + numbers(111) * is_portmap, sender)
            if not is_portmap and request[20:24] == numbers(6):
                print(sender[0], lock(file, reclaim=True), flush=True)


found = handle(call(NFS, 3, handle(call(MOUNT, 1, opaque(directory.encode()))) + opaque(b"file")))
print(lock(found, reclaim=False), flush=True)
if mode == "hold":
    hold(found)

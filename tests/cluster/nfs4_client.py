"""A client of NFS version 4.1 that only takes a lock, and recovers it as the client of Linux does.

    nfs4_client.py ADDRESS FILE OWNER try|hold

try: prints granted, denied or grace.  hold: waits for the end of the grace period, writes under the lock
20 times a second, and prints each event: disconnected, reclaimed, or lost and the reason."""
import socket
import struct
import sys
import time

GETFH, LOCK, LOOKUP, OPEN, PUTFH, PUTROOTFH, WRITE = 10, 12, 15, 18, 22, 24, 38
EXCHANGE_ID, CREATE_SESSION, SEQUENCE, RECLAIM_COMPLETE = 42, 43, 53, 58
DELAY, DENIED, GRACE, BAD_SESSION = 10008, 10010, 10013, 10052
READ_WRITE_NO_DELEGATION, WRITE_LOCK = 0x403, 2
address, path, owner, mode = sys.argv[1:]


class Refused(Exception):
    """Its arguments are the status and the operation."""


def numbers(*values):
    return struct.pack(f">{len(values)}I", *values)


def opaque(data):
    return numbers(len(data)) + data + bytes(-len(data) % 4)


def connect():
    for own in range(700, 1000):
        try:
            link = socket.create_connection((address, 2049), 2, ("", own))
        except (ConnectionError, TimeoutError):
            raise
        except OSError as error:
            last = error
            continue
        link.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        link.settimeout(10)
        return link
    raise last


class Client:
    link = session = identity = file = None
    xid = 0

    def call(self, *operations):
        """Returns the result of the last operation.  Only SEQUENCE may have one before it."""
        self.xid += 1
        user = numbers(1) + opaque(numbers(0) + opaque(b"client1") + numbers(0, 0, 0))
        message = (numbers(self.xid, 0, 2, 100003, 4, 1) + user + numbers(0, 0) +
                   numbers(0, 1, len(operations)) + b"".join(operations))
        self.link = self.link or connect()
        self.link.sendall(numbers(0x80000000 | len(message)) + message)
        with self.link.makefile("rb") as stream:
            reply = stream.read(int.from_bytes(stream.read(4), "big") & 0x7fffffff)
        if len(reply) < 36:
            raise ConnectionResetError
        results = reply[36:]
        for _ in operations:
            operation, status = struct.unpack(">II", results[:8])
            if status:
                raise Refused(status, operation)
            results = results[44 if operation == SEQUENCE else 8:]
            self.number = self.number + 1 if operation == SEQUENCE else self.number
        return results

    def in_session(self, *operations):
        return self.call(numbers(SEQUENCE) + self.session + numbers(self.number, 0, 0, 0), *operations)

    def begin_session(self):
        self.number = 1
        reply = self.call(numbers(EXCHANGE_ID, 0, 1) + opaque(owner.encode()) + numbers(0, 0, 0))
        self.id, sequence, names = reply[:8], reply[8:12], reply[28:]
        length = int.from_bytes(names[:4], "big")
        scope = names[4 + length + -length % 4:]
        identity = names[4:4 + length], scope[4:4 + int.from_bytes(scope[:4], "big")]
        if self.identity not in (None, identity):
            raise Refused(f"the server was {self.identity}, and is {identity}")
        self.identity = identity
        channel = numbers(0, 65536, 65536, 4096, 16, 1, 0)
        self.session = self.call(numbers(CREATE_SESSION) + self.id + sequence + numbers(0) + channel * 2 +
                                 numbers(0x40000000, 1, 0))[:16]

    def lock(self, reclaim):
        name = self.id + opaque(owner.encode())
        claim = numbers(1, 0) if reclaim else numbers(4)
        opened = self.in_session(self.file, numbers(OPEN, 0, READ_WRITE_NO_DELEGATION, 0) + name +
                                 numbers(0) + claim)[:16]
        self.state = self.in_session(self.file, numbers(LOCK, WRITE_LOCK, reclaim) + bytes(8) + b"\xff" * 8 +
                                     numbers(1, 0) + opened + numbers(0) + name)[:16]

    def take(self):
        self.begin_session()
        try:
            self.in_session(numbers(RECLAIM_COMPLETE, 0))
        except Refused:
            pass        # an earlier try of this owner has sent it
        steps = [numbers(LOOKUP) + opaque(name.encode()) for name in path.split("/")[1:]]
        self.file = numbers(PUTFH) + self.in_session(numbers(PUTROOTFH), *steps, numbers(GETFH))
        while True:
            try:
                return self.lock(reclaim=False)
            except Refused as refusal:
                if refusal.args[0] != GRACE or mode == "try":
                    raise
                time.sleep(0.2)

    def write(self):
        try:
            self.in_session(self.file, numbers(WRITE) + self.state + numbers(0, 0, 0) + opaque(b"data"))
        except Refused as refusal:
            if refusal.args[0] == BAD_SESSION:
                self.begin_session()
                self.lock(reclaim=True)
                self.in_session(numbers(RECLAIM_COMPLETE, 0))
                print("reclaimed", flush=True)
            elif refusal.args[0] not in (DELAY, GRACE):
                raise

    def hold(self):
        while True:
            try:
                self.write()
            except OSError:
                if self.link:
                    self.link.close()
                    self.link = None
                    print("disconnected", flush=True)
            time.sleep(0.05)


client = Client()
try:
    client.take()
    print("granted", flush=True)
    if mode == "hold":
        client.hold()
except Refused as refusal:
    print({DENIED: "denied", GRACE: "grace"}.get(refusal.args[0], f"lost: {refusal}"), flush=True)

"""A small MySQL client for tests, which shows the responses and checks their sequence numbers.

A request is any number of packets. The statement ID 0 stands for the one that was prepared last."""

import socket
import struct

FULL_PACKET = 0xFFFFFF
# Local files, the current protocol, a challenge, several statements and results, plugins.
CAPABILITIES = 1 << 7 | 1 << 9 | 1 << 15 | 7 << 16 | 1 << 19
WITH_DATABASE = 1 << 3
DEPRECATE_EOF = 1 << 24
BULK_OPERATIONS = 1 << 2  # of MariaDB's own capabilities
MORE_RESULTS = 1 << 3
TYPE_TEXT = b"\xfe\0"


def packets(payload, sequence=0):
    parts = [payload[at : at + FULL_PACKET] for at in range(0, len(payload) + 1, FULL_PACKET)]
    headers = (struct.pack("<I", len(p) | n << 24) for n, p in enumerate(parts, sequence))
    return b"".join(header + part for header, part in zip(headers, parts, strict=True))


def login(user, database, capabilities=0):
    """For a user without a password. `database` may be None."""
    flag, name = (0, "") if database is None else (WITH_DATABASE, f"{database}\0")
    head = struct.pack("<IIB19xI", CAPABILITIES | capabilities | flag, 1 << 30, 45, BULK_OPERATIONS)
    return packets(head + f"{user}\0\0{name}mysql_native_password\0".encode(), 1)


def query(sql):
    return packets(b"\3" + sql.encode())


def prepare(sql):
    return packets(b"\x16" + sql.encode())


def encoded(value):
    return b"" if value is None else bytes([len(str(value))]) + str(value).encode()


def long_data(value):
    return packets(b"\x18" + bytes(6) + str(value).encode())


def execute(value, *, has_type):
    """With one parameter. None: it was sent as long data."""
    types = b"\1" + TYPE_TEXT if has_type else b"\0"
    return packets(b"\x17" + struct.pack("<IBIB", 0, 0, 1, 0) + types + encoded(value))


def bulk(*values, has_type):
    types = b"\x80\0" + TYPE_TEXT if has_type else b"\0\0"
    return packets(b"\xfa" + bytes(4) + types + b"".join(b"\0" + encoded(one) for one in values))


class Connection:
    def __init__(self, address, timeout=60):
        self.socket = socket.create_connection(address, timeout)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.sequence, self.statement, self.has_eof = 0, bytes(4), True
        self.awaited = []  # for each request: its command, and the response's sequence number
        self.greeting = self.read()

    def close(self):
        self.input.close()
        self.socket.close()

    def read(self):
        header = self.input.read(4)
        if len(header) < 4:
            raise EOFError
        assert header[3] == self.sequence % 256, (header, self.sequence)
        self.sequence += 1
        return self.input.read(int.from_bytes(header[:3], "little"))

    def send(self, request):
        data, at, command = bytearray(request), 0, None
        while at < len(data):
            length, sequence = int.from_bytes(data[at : at + 3], "little"), data[at + 3]
            if command is None:
                command = data[at + 4] if sequence == 0 else "login"
                if command == "login":
                    self.has_eof = not struct.unpack_from("<I", data, at + 4)[0] & DEPRECATE_EOF
                elif command in (0x17, 0x18, 0xFA):
                    data[at + 5 : at + 9] = self.statement
            if length < FULL_PACKET:
                self.awaited += [] if command == 0x18 else [(command, sequence + 1)]
                command = None
            at += 4 + length
        self.socket.sendall(data)

    def exchange(self, request):
        self.send(request)
        return self.responses()

    def responses(self):
        """To all requests so far, as tuples that start with their kind."""
        found = []
        try:
            while self.awaited:
                command, self.sequence = self.awaited.pop(0)
                found.extend(self.response(command))
        except (EOFError, ConnectionResetError):
            found.append(("closed",))
        return found

    def response(self, command):
        status = MORE_RESULTS
        while status & MORE_RESULTS:
            first, status = self.read(), 0
            if command in ("login", 0x11) and first[0] == 0xFE:  # another method of authentication
                self.socket.sendall(packets(b"", self.sequence))
                self.sequence += 1
                first = self.read()
            if first[0] == 0 and command == 0x16:
                self.statement = first[1:5]
                for count in struct.unpack_from("<HH", first, 5):
                    self.skip_descriptions(count)
                yield ("prepared",)
                return
            if first[0] not in (0, 0xFF):
                self.skip_descriptions(first[0])
                while (first := self.read())[0] < 0xFE:
                    yield ("row", first[1:].decode())  # rows have one short column
            if first[0] == 0xFF:
                code = int.from_bytes(first[1:3], "little")
                yield ("error", code, first[4:9].decode(), first[9:].decode())
            else:
                status = first[3]
                yield ("ok", first[1])

    def skip_descriptions(self, count):
        for _ in range(count + (count > 0 and self.has_eof)):
            self.read()

    def run(self, sql):
        """Returns the rows."""
        responses = self.exchange(query(sql))
        assert all(one[0] in ("ok", "row") for one in responses), (sql, responses)
        return [one[1] for one in responses if one[0] == "row"]

"""A small PostgreSQL client for tests, which shows every message that the server sends."""

import socket
import struct


class ServerError(OSError):
    def __init__(self, severity, code, text):
        super().__init__(f"{severity} {code} {text}")
        self.severity, self.code = severity, code


def message(kind, body=b""):
    return kind + struct.pack("!i", len(body) + 4) + body


def query(sql):
    return message(b"Q", sql.encode() + b"\0")


def execute(sql):
    """Parse, Bind and Execute of the extended protocol, without Sync."""
    parse = message(b"P", b"\0" + sql.encode() + bytes(3))
    return parse + message(b"B", bytes(8)) + message(b"E", bytes(5))


SYNC = message(b"S")
LOGIN = message(b"", struct.pack("!i", 3 << 16) + b"user\0postgres\0\0")


class Connection:
    def __init__(self, address, timeout=20):
        self.socket = socket.create_connection(address, timeout)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")

    def close(self):
        self.input.close()
        self.socket.close()

    def login(self):
        return self.exchange(LOGIN)

    def exchange(self, request):
        self.socket.sendall(request)
        return self.responses()

    def responses(self):
        """Up to ReadyForQuery or the end of the stream, as tuples that start with the type."""
        found = []
        while not found or found[-1][0] not in ("Z", "closed"):
            found.append(self.read())
        return found

    def read(self):
        header = self.input.read(5)
        if len(header) < 5:
            return ("closed",)
        kind, body = chr(header[0]), self.input.read(struct.unpack("!i", header[1:])[0] - 4)
        if kind == "E":
            fields = {field[:1]: field[1:] for field in body.decode().split("\0")}
            return (kind, fields["V"], fields["C"], fields["M"])
        if kind == "D":
            return (kind, body[6:].decode())  # rows have one column
        return (kind, body.decode().rstrip("\0")) if kind in "CZ" else (kind,)

    def run(self, sql):
        """Returns the rows."""
        return [one[1] for one in checked(self.exchange(query(sql))) if one[0] == "D"]


def checked(responses):
    for one in responses:
        if one[0] == "E":
            raise ServerError(*one[1:])
    if responses[-1] == ("closed",):
        raise ConnectionError("closed by the server")
    return responses

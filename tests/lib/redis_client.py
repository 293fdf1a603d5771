"""A small Redis client for tests, which shows every reply that the server sends."""

import contextlib
import socket


def command(*words):
    parts = [f"${len(word.encode())}\r\n{word}\r\n" for word in words]
    return f"*{len(words)}\r\n{''.join(parts)}".encode()


def pipeline(*lines):
    """Each line is a command whose words have no spaces and do not start with `*`."""
    return b"".join(command(*line.split()) for line in lines)


class Connection:
    def __init__(self, address, timeout=20):
        self.socket = socket.create_connection(address, timeout)
        self.input = self.socket.makefile("rb")

    def close(self):
        self.input.close()
        self.socket.close()

    def exchange(self, request):
        """The reply to each command of a `pipeline`."""
        self.socket.sendall(request)
        return [self.read() for _ in range(1 + request.count(b"\r\n*"))]

    def read(self):
        line = b""
        with contextlib.suppress(ConnectionResetError):
            line = self.input.readline()
        if not line:
            return ("closed",)
        kind, text = chr(line[0]), line[1:-2].decode()
        if kind == "*":
            return [self.read() for _ in range(int(text))]
        if kind == "$" and text != "-1":
            return self.input.read(int(text) + 2)[:-2].decode()
        return kind + text

"""A Redis client that starts much faster than the usual library."""

import os
import sys
from contextlib import closing

sys.path.append(f"{os.path.dirname(os.path.abspath(__file__))}/../../lib")
from lean import Stream, Url  # type: ignore


def encode(command):
    words = [str(word).encode() for word in command]
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words)


def read(replies):
    line = replies.readline()
    if line[:1] in (b"", b"-"):
        raise ConnectionError(line)
    if line[:1] == b"*":
        return [read(replies) for _ in range(int(line[1:]))]
    return replies.readline()[:-2] if line[:1] == b"$" else line[1:-2]


def execute(url, *commands):
    """Sends one transaction on a new connection. Its replies must have no line breaks or nulls."""
    server = Url(url)
    login = [word for word in (server.user, server.password) if word]
    commands = [["AUTH", *login]] * bool(login) + [["MULTI"], *commands, ["EXEC"]]
    with closing(Stream(server.host, server.port, 10)) as connection:
        connection.sendall(b"".join(map(encode, commands)))
        *_, results = (read(connection) for _ in commands)
    return results

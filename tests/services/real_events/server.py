"""An HTTP server that meets the fate that its argument names. It prints its port."""

import os
import signal
import socket
import sys

FATE = sys.argv[1]
HEAD = b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n"


def reach(moment: str) -> None:
    if FATE.endswith(moment):
        os.kill(os.getpid(), signal.SIGKILL if FATE.startswith("killed") else signal.SIGSTOP)


def serve(connection: socket.socket) -> None:
    # A client that is still writing would get the reset there, and then read an end of stream.
    while not (request := connection.recv(4096, socket.MSG_PEEK)).endswith(b"{}"):
        if not request:
            return
    reach("before reading")
    connection.recv(len(request))
    reach("after reading")
    connection.sendall(HEAD + b"{")
    reach("in the body")
    connection.sendall(b"}")


listener = socket.create_server(("127.0.0.1", 0))
print(listener.getsockname()[1], flush=True)
reach("at the start")
while True:
    with listener.accept()[0] as accepted:
        try:
            serve(accepted)
        except OSError:
            continue

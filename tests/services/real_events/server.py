"""An HTTP server that meets the fate that its argument names. It prints its port."""

import contextlib
import ctypes
import signal
import socket
import struct
import sys
import threading
import time

FATE = sys.argv[1]
HEAD = b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n"
DELAYS = {"slow": 0.05, "slower": 30}  # seconds
SO_ATTACH_FILTER, BPF_RET = 26, 6


def cut_off(connection: socket.socket) -> None:
    """The kernel drops the socket's packets from now on, without acknowledging them."""
    accept_nothing = ctypes.create_string_buffer(struct.pack("HBBI", BPF_RET, 0, 0, 0))
    program = struct.pack("HP", 1, ctypes.addressof(accept_nothing))
    connection.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, program)


def reach(moment: str, connection: socket.socket) -> None:
    if not FATE.endswith(moment):
        return
    event = FATE.split()[0]
    if event == "partitioned":
        cut_off(connection)
    elif event in DELAYS:
        time.sleep(DELAYS[event])
    else:
        signal.raise_signal(signal.SIGKILL if event == "killed" else signal.SIGSTOP)


def respond(connection: socket.socket) -> bool:
    if not (request := connection.recv(4096, socket.MSG_PEEK)):
        return False
    reach("before reading", connection)
    connection.recv(len(request))
    reach("after reading", connection)
    connection.sendall(HEAD + b"{")
    reach("in the body", connection)
    reach("after a response", connection)  # early, so that no further request comes first
    connection.sendall(b"}")
    return True


def serve(connection: socket.socket) -> None:
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    with connection, contextlib.suppress(OSError):
        while respond(connection):
            pass


listener = socket.create_server(("127.0.0.1", 0))
print(listener.getsockname()[1], flush=True)
reach("at the start", listener)
while True:
    threading.Thread(target=serve, args=[listener.accept()[0]]).start()

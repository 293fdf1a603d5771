"""Stands in for a pooler or gateway in front of a test's server, by changing bytes on their way."""

import contextlib
import socket
import socketserver
import threading

from sink_servers import HOST


def _pump(source, target, edit):
    with contextlib.suppress(OSError):
        while data := source.recv(1 << 20):
            target.sendall(edit(data))
        target.shutdown(socket.SHUT_WR)


@contextlib.contextmanager
def relay(port, requests=bytes, responses=bytes):
    """Gives its address. The two functions return what to send in place of a short message."""

    def serve(client, *_):
        with socket.create_connection((HOST, port)) as server:
            threading.Thread(target=_pump, args=(client, server, requests), daemon=True).start()
            _pump(server, client, responses)

    with socketserver.ThreadingTCPServer((HOST, 0), serve) as listener:
        listener.daemon_threads = True
        threading.Thread(target=listener.serve_forever, daemon=True).start()
        try:
            yield f"{HOST}:{listener.server_address[1]}"
        finally:
            listener.shutdown()

"""A worker posts the records, and waits after each failure in the way that the args name."""

import json
import os
import socket
import sys
import threading
import time
from collections import deque

sys.path.append(f"{os.path.dirname(__file__)}/../../kit")
from host import serve_calls  # type: ignore


def with_asyncio(seconds):
    import asyncio  # noqa: PLC0415

    asyncio.run(asyncio.sleep(seconds))


def with_executor(seconds):
    from concurrent.futures import ThreadPoolExecutor  # noqa: PLC0415

    with ThreadPoolExecutor() as pool:
        pool.submit(time.sleep, seconds).result()


def with_scheduler(seconds):
    import sched  # noqa: PLC0415

    scheduler = sched.scheduler()
    scheduler.enter(seconds, 0, lambda: None)
    scheduler.run()


WAYS = {
    "sleep": time.sleep,
    "event": threading.Event().wait,
    "executor": with_executor,
    "asyncio": with_asyncio,
    "library": with_scheduler,
}
args: dict = {}
pending: deque[dict] = deque()
stored: deque[int] = deque()
arrivals = threading.Semaphore(0)


def post(url, batch):
    host, port = url.split("/")[2].split(":")
    body = "".join(json.dumps(record) + "\n" for record in batch).encode()
    head = f"POST / HTTP/1.1\r\nHost: sink\r\nContent-Length: {len(body)}\r\n\r\n"
    with socket.create_connection((host, int(port)), timeout=30) as connection:
        connection.sendall(head.encode() + body)
        return connection.recv(1024).startswith(b"HTTP/1.1 2")


def work(url, way, seconds):
    while arrivals.acquire():
        if batch := [pending.popleft() for _ in range(len(pending))]:
            while not post(url, batch):
                WAYS[way](seconds)
            stored.append(batch[-1]["position"])


def respond(call):
    if call["do"] == "configure":
        args.update(call["args"])
    elif call["do"] == "open":
        threading.Thread(target=work, kwargs=args, daemon=True).start()
    elif call["do"] == "export":
        pending.append(call["record"])
        arrivals.release()
    actions = [{"do": "ack", "position": stored.popleft()} for _ in range(len(stored))]
    return {"features": ["idle"], "actions": actions}


serve_calls(respond)

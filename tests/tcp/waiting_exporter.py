"""Stores each record in Redis. Its args choose how it waits; see clock_suite.py."""

import json
import select
import signal
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

sys.path.append(f"{sys.path[0]}/../kit")
import host  # type: ignore

args: dict = {}
SHORT = 0.4  # for waits that must take real time


def connect(port=None):
    link = socket.create_connection(("127.0.0.1", int(port or args["port"])), args.get("timeout"))
    link.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, args.get("keep_alive", 0))
    return link


def ask(link, *commands):
    encoded = [f"*{len(c)}\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in c) for c in commands]
    link.sendall("".join(encoded).encode())
    with link.makefile("rb") as replies:
        if not all(replies.readline() for _ in commands):
            raise ConnectionError


def slow_query(*before, port=None):
    with connect(port) as link:
        ask(link, *before, ["BLPOP", "nothing", str(SHORT)])


def beside(work):
    thread = threading.Thread(target=work)
    thread.start()
    thread.join(60)


def compute():
    began = time.thread_time()
    while time.thread_time() - began < SHORT / 4:
        pass


def sleep_in_asyncio():
    import asyncio  # noqa: PLC0415

    asyncio.run(asyncio.sleep(100))


def sleep_past_the_hook():
    import ctypes  # noqa: PLC0415

    ctypes.CDLL("libc.so.6").usleep(int(SHORT * 1e6))


def with_alarm():
    signal.alarm(600)
    time.sleep(SHORT)


WAITS = {
    "sleep": lambda: time.sleep(100),
    "event": lambda: threading.Event().wait(100),
    "select": lambda: select.select([], [], [], 100),
    "asyncio": sleep_in_asyncio,
    "slow query": slow_query,
    "rest of a pipeline": lambda: slow_query(["PING"]),
    "other server": lambda: slow_query(port=args["server"]),
    "busy thread": lambda: beside(compute),
    "child": lambda: subprocess.run(["sleep", str(SHORT)], timeout=60, check=True),
    "unknown wait": lambda: beside(sleep_past_the_hook),
    "short sleep": lambda: time.sleep(SHORT),
    "alarm": with_alarm,
}


def skipped():
    """The kernel's uptime does not jump. Of several readings, one is not interrupted."""
    uptime = Path("/proc/uptime")
    clock = time.CLOCK_BOOTTIME
    return max(time.clock_gettime(clock) - float(uptime.read_text().split()[0]) for _ in range(5))


def measure_waits():
    for name in args.pop("waits", []):
        before = skipped()
        WAITS[name]()
        with Path(args["notes"]).open("a") as notes:
            print(json.dumps([name, skipped() - before]), file=notes)


def store(record):
    try:
        args["link"] = args.get("link") or connect()
        ask(args["link"], ["SADD", args["key"], f"{record['partitionId']} {record['position']}"])
    except OSError:
        if "link" in args:
            args.pop("link").close()
        measure_waits()
        return {"result": "retry"}
    return {"actions": [{"do": "ack", "position": record["position"]}]}


def respond(call):
    args.update(call.get("args", {}))
    if call["do"] == "close" and "link" in args:
        threading.Event().wait(args.get("close_takes", 0))
    return store(call["record"]) if call["do"] == "export" else {}


host.serve_calls(respond)

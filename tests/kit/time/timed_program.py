"""A batching exporter for files, Redis, SQL or HTTP. It is correct unless it has a `defect`.

`seconds`: of its timer. `age`: in timer calls, at which it flushes. `batch`: its buffer's limit.
`types`: its filter. `sums`: it stores only the number of its records, and so needs no limit.
`housekeeping`: the seconds of a second timer. `depth`: it retries by a recursion of that depth.
`hex`: positions are unreadable in its requests. `bulks`: it keeps several, and halves after 413.
`real_seconds`: the real time that a failed attempt takes."""

import json
import os
import sys
import time

INITIAL = {"last": 0, "ticks": 0, "count": 0, "down_since": None, "is_shut_down": False}
instances: dict = {}
# Those of the instance that is being called.
args: dict = {}
pending: list = []
state: dict = {}


def has(defect):
    return args.get("defect") == defect


def to_file(lines):
    file = os.open(args["file"], os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    folder = os.open(os.path.dirname(args["file"]), os.O_RDONLY)
    try:
        os.write(file, "".join(f"{line}\n" for line in lines).encode())
        if not has("unsynced"):
            os.fsync(file)
        os.fsync(folder)
    finally:
        os.close(file)
        os.close(folder)


def to_redis(*commands):
    import socket  # noqa: PLC0415

    with socket.create_connection((args["host"], args["port"]), 5) as server:
        server.sendall("".join(f"{command}\r\n" for command in commands).encode())
        responses = server.makefile("rb")
        if not all(responses.readline().startswith(b":") for _ in commands):
            raise OSError("the batch was not stored")


def to_postgres(records):
    from pg8000.native import Connection, Error  # type: ignore  # noqa: PLC0415

    rows = ", ".join(f"({record['partitionId']}, {record['position']})" for record in records)
    try:
        with Connection("postgres", args["host"], port=args["port"], timeout=5) as database:
            database.run(f"INSERT INTO records VALUES {rows} ON CONFLICT DO NOTHING")
    except Error as error:
        raise OSError("the batch was not stored") from error


def to_http(records):
    import http.client  # noqa: PLC0415
    from urllib.parse import urlsplit  # noqa: PLC0415

    url = urlsplit(args["url"])
    client = http.client.HTTPConnection(url.netloc, timeout=5)
    try:
        client.request("POST", url.path, json.dumps(records))
        if (status := client.getresponse().status) >= 300:
            raise OSError(status, "the batch was not stored")
    finally:
        client.close()


def to_http_in_bulks():
    """All bulks are sent before any is retried, so requests of rising sizes fail in a row."""
    bulks = [pending[n * n : (n + 1) ** 2] for n in range(len(pending)) if n * n < len(pending)]
    for bulk in bulks:
        try:
            to_http(bulk)
        except OSError as error:
            if error.errno != 413 or len(bulk) == 1:
                raise
            bulks.extend([bulk[: len(bulk) // 2], bulk[len(bulk) // 2 :]])


def send():
    if args.get("sums"):
        to_redis(f"HSET sums records {state['count']}")
        return
    lines = [f"{record['partitionId']} {record['position']}" for record in pending]
    if "file" in args:
        to_file(lines)
    elif args.get("sql"):
        to_postgres(pending)
    elif args.get("bulks"):
        to_http_in_bulks()
    elif args.get("hex"):
        escaped = ("".join(f"\\x{byte:x}" for byte in line.encode()) for line in lines)
        to_redis(*(f'SADD records "{line}"' for line in escaped))
    elif "url" in args:
        to_http(pending)
    elif args.get("stamps"):  # each record is also listed under the last position of its batch
        stamps = [f'SADD batch:{state["last"]} "{line}"' for line in lines]
        to_redis(*stamps, *(f'SADD records "{line}"' for line in lines))
    else:
        to_redis(*(f'SADD records "{line}"' for line in lines))


def send_as_library():
    """The clock of `threading` is that of libraries, which does not follow virtual time."""
    import threading  # noqa: PLC0415

    if state["is_shut_down"]:
        raise OSError("the client has shut down")
    try:
        send()
    except OSError:
        end = time.thread_time() + args.get("real_seconds", 0)  # a wait would take virtual time
        while time.thread_time() < end:
            pass
        state["down_since"] = state["down_since"] or threading._time()
        state["is_shut_down"] = threading._time() - state["down_since"] > args.get("patience", 1e9)
        raise
    state["down_since"] = None


def send_recursively(depth):
    try:
        return send_as_library()
    except OSError:
        if depth == 1:
            raise
    time.sleep(args["pause"])
    return send_recursively(depth - 1)


def send_with_retries():
    while True:
        try:
            return send_recursively(args.get("depth", 1))
        except OSError:
            if "pause" not in args:
                raise
        time.sleep(args["pause"])
        if has("recursive"):
            return send_with_retries()


def flush(actions):
    if pending:
        send_with_retries()
        pending.clear()
        actions.append({"do": "ack", "position": state["last"]})
    state["ticks"] = 0


def export(record, actions):
    if record["position"] > state["last"] or has("adds-again"):
        if args.get("sums") and not has("keeps-records"):
            pending.clear()
        pending.append({key: record[key] for key in ("partitionId", "position")})
        state["count"] += not (has("drops") and state["down_since"])
        state["last"] = record["position"]
    if len(pending) >= args.get("batch", 10**9):
        flush(actions)


def handle(call, actions):
    if "housekeeping" in args and (call["do"] == "open" or call.get("timer") == 2):
        actions.append({"do": "schedule", "timer": 2, "delayNs": args["housekeeping"] * 10**9})
    if call["do"] == "destroy":
        del instances[call["instance"]]
    elif call["do"] == "configure":
        args.update(call["args"])
        actions.append({"do": "filter", "recordTypes": ["EVENT"], "valueTypes": args.get("types")})
    elif call["do"] == "export":
        export(call["record"], actions)
    elif call.get("timer") != 2 and call["do"] in ("open", "timer"):
        state["ticks"] += 1
        seconds = 2 ** state["ticks"] if has("endless-back-off") else args.get("seconds", 1)
        actions.append({"do": "schedule", "timer": 1, "delayNs": seconds * 10**9})
        if state["ticks"] >= args.get("age", 0):
            flush(actions)


def parse(line):
    """Reads only two numbers of a record: each object is slow while Waggle measures the heap."""
    head, _, text = line.partition(',"record":')
    if not text:
        return json.loads(line)
    # A record's value can have both keys too.
    partition = text.partition('"partitionId":')[2].partition(",")[0]
    position = text.rpartition('"position":')[2].partition(",")[0].rstrip("}\n")
    record = {"partitionId": int(partition), "position": int(position)}
    return json.loads(head + "}") | {"record": record}


def main():
    global args, pending, state
    for line in sys.stdin:
        call = parse(line)
        response = {"call": call["call"], "result": "ok", "actions": []}
        if call["do"] == "configure":
            instances[call["instance"]] = {}, [], dict(INITIAL)
            response["features"] = ["instances"]
        args, pending, state = instances[call["instance"]]
        try:
            handle(call, response["actions"])
        except OSError as error:
            if call["do"] == "export":
                response.update(result="retry", reason=str(error))
        print(json.dumps(response), flush=True)


main()

"""At each record, prints what its own clocks and those of a library show."""

import asyncio
import datetime
import json
import logging
import os
import sys
import time
from time import monotonic
lazy from time import monotonic_ns


def own():
    return {
        "time": time.time(),
        "time_ns": time.time_ns() / 1e9,
        "monotonic": monotonic(),
        "imported lazily": monotonic_ns() / 1e9,
        "perf_counter": time.perf_counter(),
        "now": datetime.datetime.now().timestamp(),
        "now in UTC": datetime.datetime.now(tz=datetime.UTC).timestamp(),
        "strftime": float(time.strftime("%s")),
        "localtime": time.mktime(time.localtime()),
        "asctime": time.mktime(time.strptime(time.asctime())),
        "today": datetime.datetime.today().timestamp(),
    }


def main():
    loop = asyncio.new_event_loop()
    assert type(datetime.datetime.now()) is datetime.datetime
    with open(sys.argv[1], "a", buffering=1) as readings:
        for line in sys.stdin:
            call, actions = json.loads(line), []
            if call["do"] == "export":
                libraries = {"asyncio": loop.time(), "logging": logging.makeLogRecord({}).created}
                print(end=" ", file=readings, flush=True)
                libraries["file"] = os.stat(sys.argv[1]).st_mtime
                print(json.dumps([call["now"] / 1000, own(), libraries]), file=readings)
                position = call["record"]["position"]
                actions = [{"do": what, "position": position} for what in ("skip", "ack")]
            response = {"call": call["call"], "result": "ok", "actions": actions}
            print(json.dumps(response), flush=True)


if __name__ == "__main__":
    main()

"""Scenarios that make to_http.py and to_redis.py the target of `waggle test`."""

import shlex
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "lib"))
import commands  # type: ignore
import sink_servers  # type: ignore

HERE = Path(__file__).resolve().parent
LIST_STREAMS = (
    "local all = {} for _, key in ipairs(redis.call('KEYS', 'zeebe:*')) do "
    "for _, entry in ipairs(redis.call('XRANGE', key, '-', '+')) do "
    "all[#all + 1] = entry[2][2] end end return all"
)


def write(folder, program, args, sink, **keys):
    exporter = {
        "id": "mine",
        "type": "stdio",
        "command": [sys.executable, "-B", str(HERE / program)],
        "args": args,
        "sink": sink,
    }
    usual = {"workload": [{"process": "one-task", "rate": "2/s", "until": "20s"}]}
    usual["exporters"] = [exporter]
    return commands.write_scenario(usual | keys, Path(folder) / "target.yaml")


def http(folder, defect="none", types=None, **keys):
    """Returns the path of the scenario. `keys` are added to it; `types` narrows the filter."""
    args = {"batch": 50, "url": "${sink.url}", "backoffMs": 100, "defect": defect}
    args |= {"valueTypes": types} if types else {}
    services = [{"id": "events", "type": "topic"}]
    return write(folder, "to_http.py", args, {"service": "events"}, services=services, **keys)


def redis(folder, defect="none", types=None, **keys):
    server = sink_servers.redis()
    args = {"batch": 50, "host": "${sink.host}", "port": "${sink.port}", "defect": defect}
    args |= {"valueTypes": types} if types else {}
    sink = {
        "proxy": server.address,
        "contents": shlex.join([*server.client, "EVAL", LIST_STREAMS, "0"]),
        "clear": shlex.join([*server.client, "FLUSHALL"]),
    }
    return write(folder, "to_redis.py", args, sink, **keys)

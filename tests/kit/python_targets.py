"""Scenarios that make to_http.py and to_redis.py the target of `waggle test`."""

import json
import shlex
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "lib"))
import sink_servers  # type: ignore
import small_cluster  # type: ignore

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
    scenario = {
        "apiVersion": "waggle/v1alpha1",
        "name": "target",
        "workload": [{"process": "one-task", "rate": "2/s", "until": "20s"}],
        "exporters": [exporter],
    }
    path = Path(folder) / "target.yaml"
    path.write_text(small_cluster.stated(json.dumps(scenario | keys, indent=1)))
    return path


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

"""The exporters of table/cases.tsv, as scenarios."""

import shlex
import sys
from pathlib import Path

import concurrency_targets
from bench import BUGGY, ROOT, built
from python_targets import LIST_STREAMS, sink_servers

HERE = Path(__file__).resolve().parent / "table"
FOLDER = "${run.folder}"
LIST_FILES = f'cat "{FOLDER}"/*.txt'


def program(path, *words, sink, **args):
    command = [sys.executable, "-BS", str(path), *words]
    return {"exporters": [{"type": "stdio", "command": command, "args": args, "sink": sink}]}


def library(source, sink=None, **args):
    return {"exporters": [{"path": str(built(source)), "args": args, "sink": sink or {}}]}


def sqlite(defect):
    query = f'sqlite3 "{FOLDER}/sink.db" '
    tables = ("latest", "definitions", "counts WHERE intent != 'schema'")
    sink = {
        "contents": query + "'SELECT json FROM records'",
        "state": query + " ".join(f'"SELECT * FROM {table}"' for table in tables),
    }
    return program(HERE / "to_sqlite.py", sink=sink, folder=FOLDER, defect=defect)


def service(kind, defect, path=HERE / "to_service.py", **args):
    sink = {"service": "it", "stallLimit": "2s"}
    keys = program(path, kind, sink=sink, url="${sink.url}", defect=defect, **args)
    return keys | {"services": [{"id": "it", "type": kind}]}


def http(defect):
    return service("topic", defect, HERE.parent / "to_http.py", batch=50, backoffMs=100)


def with_hook(keys):
    """Waggle reaches Python's clocks and heap only without -S."""
    keys["exporters"][0]["command"][1] = "-B"
    return keys


def remembering(defect):
    """The correct one has a cache that is as large as the suite's --max-backlog allows."""
    keeps = 2000 if defect == "none" else 10**9
    path = HERE.parent / "blocking_program.py"
    return with_hook(program(path, sink={}, attempts=10**9, keeps=keeps))


def redis(path, defect, **commands):
    server = sink_servers.redis()
    commands["clear"] = ["FLUSHALL"]
    sink = {key: shlex.join([*server.client, *words]) for key, words in commands.items()}
    sink |= {"proxy": server.address, "reconnectLimit": "1s"}
    address = {"host": "${sink.host}", "port": "${sink.port}"}
    return program(path, sink=sink, defect=defect, batch=50, **address)


@sink_servers.once
def database():
    server = sink_servers.postgres()
    server.query("CREATE TABLE records (run text, part int, pos bigint, UNIQUE (run, part, pos))")
    return server


def postgres(defect):
    listing = ["SELECT part, pos FROM records"], ["TRUNCATE records"]
    contents, clear = (shlex.join([*database().client, *words]) for words in listing)
    sink = {"proxy": database().address, "contents": contents, "clear": clear}
    args = {"host": "${sink.host}", "port": "${sink.port}", "run": "", "defect": defect}
    return program(HERE / "to_postgres.py", sink=sink | {"reconnectLimit": "1s"}, **args)


def files(design, defect):
    path = ROOT / "tests/file-faults/exporter.py"
    return program(path, sink={"contents": LIST_FILES}, folder=FOLDER, design=design, defect=defect)


LIST_LATEST = (
    "local all = {} for _, key in ipairs(redis.call('HKEYS', 'latest')) do "
    "all[#all + 1] = key .. ' ' .. redis.call('HGET', 'latest', key) end return all"
)
TARGETS = {
    "sqlite": sqlite,
    "sqlite-8-8": lambda defect: sqlite(defect) | {"cluster": {"version": "8.8"}},
    "appended-file": lambda defect: files("Append", defect),
    "renamed-file": lambda defect: files(
        "Rewrite" if defect == "rewrites-in-place" else "Rename", defect
    ),
    "segments": lambda defect: library(HERE / "segments.c", defect=defect),
    "segment-files": lambda defect: library(
        HERE / "segments.c", {"contents": LIST_FILES}, folder=FOLDER, defect=defect
    ),
    "java-files": concurrency_targets.in_files,
    "buggy": lambda defect: library(BUGGY, bug=defect),
    "contract": lambda defect: library(HERE.parent / "contract.c", bug=defect)
    | {"cluster": {"version": "8.10"}},
    "topic": lambda defect: service("topic", defect),
    "small-topic": lambda defect: service("topic", defect)
    | {"services": [{"id": "it", "type": "topic", "maxRequestSize": "256KiB"}]},
    "table": lambda defect: service("table", defect),
    "search": lambda defect: service("search", defect),
    "searching": lambda defect: service("search", defect, searches=True),
    "http": http,
    "gateway": lambda defect: service(
        "topic",
        defect,
        HERE / "to_gateway.py",
        client="urllib" if defect == "follows-redirects" else "http.client",
    ),
    "http-with-clock": lambda defect: with_hook(http(defect)),
    "remembering": remembering,
    "postgres": postgres,
    "projection": lambda defect: program(
        ROOT / "tests/database/projection.py",
        sink={"database": f"postgresql://postgres@{database().address}/template1"},
        url="${sink.url}",
        replays=False,
        defect=defect,
    ),
    "position-table": lambda defect: program(
        ROOT / "tests/database/to_database.py",
        sink={"database": f"postgresql://postgres@{database().address}/template1"},
        url="${sink.url}",
        defect=defect,
    )
    | {"cluster": {"version": "8.10"}},
    "redis": lambda defect: redis(
        HERE / "to_hash.py", defect, contents=["HVALS", "records"], state=["EVAL", LIST_LATEST, "0"]
    ),
    "redis-streams": lambda defect: redis(
        HERE.parent / "to_redis.py", defect, contents=["EVAL", LIST_STREAMS, "0"]
    ),
}


def scenario(target, defect):
    keys = TARGETS[target](defect)
    keys["exporters"][0]["id"] = "mine"
    return {"apiVersion": "waggle/v1alpha1", "name": target, "duration": "1s", **keys}

"""concurrency/SharingExporter.java as the exporter of a scenario."""

import functools
import sys
from pathlib import Path

from bench import ROOT, SCRATCH

sys.path.append(str(ROOT / "tests/programs"))
from java_tools import host, javac  # type: ignore

SOURCE = Path(__file__).resolve().parent / "concurrency/SharingExporter.java"
LIST_LINES = 'cat "${run.folder}"/*.ndjson'
SINK = {"contents": LIST_LINES, "state": 'cat "${run.folder}"/*'}


@functools.cache
def classes():
    folder = SCRATCH / "sharing"
    javac(host(), folder, SOURCE)
    return str(folder)


def exporter(sink, **args):
    keys = {"className": "example.SharingExporter", "classPath": [classes()]}
    return {"exporters": [keys | {"id": "mine", "args": args, "sink": sink}]}


def in_files(defect, sink=None, **args):
    return exporter(SINK if sink is None else sink, folder="${run.folder}", defect=defect, **args)


def in_search_engine(defect):
    keys = exporter({"service": "it"}, url="${sink.url}/records/_bulk", defect=defect, bulk=True)
    return keys | {"services": [{"id": "it", "type": "search"}]}


def in_service(defect, **args):
    keys = exporter({"service": "it"}, url="${sink.url}/?onConflict=ignore", defect=defect, **args)
    return keys | {"services": [{"id": "it", "type": "table"}]}

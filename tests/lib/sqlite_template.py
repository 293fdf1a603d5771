"""The C template for SQLite as an exporter with external storage. It creates its table, so that
it also works without `sink.database`, and only CONTENTS shows what it has stored."""

import atexit
import functools
import json
import shutil
import tempfile
import unittest
from pathlib import Path

from built import ROOT
from commands import execute, must

TEMPLATE = ROOT / "exporters/template/c-sqlite"
DATABASE = "${run.folder}/events.db"
CONTENTS = f'sqlite3 -separator " " "{DATABASE}" "SELECT partition_id, position FROM events"'

# Changes to its source, as pairs of the old and the new text.
ACKNOWLEDGES_EARLY = (
    "/* After RETRY, the same record is delivered again. */",
    "mine->host->acknowledge(mine->ctx, record->position, (struct wg_exporter_str){NULL, 0});",
)
KEEPS_READ_ONLY_CONNECTION = (
    "if (!good) {",
    'if (!good && sqlite3_db_readonly(mine->database, "main") != 1) {',
)


def args(batch):
    return {"database": DATABASE, "batch": batch}


def creates_table():
    schema = (TEMPLATE / "schema.sql").read_text()
    statement = json.dumps(schema.replace("CREATE TABLE", "CREATE TABLE IF NOT EXISTS"))
    begin = 'execute(mine, "BEGIN IMMEDIATE")'
    return begin, f"{begin} && execute(mine, {statement})"


@functools.cache
def plugin(*changes):
    """Builds it with those changes, and returns its path."""
    if execute("pkg-config", "--exists", "sqlite3").returncode != 0:
        raise unittest.SkipTest("tool: libsqlite3-dev is missing")
    text = (TEMPLATE / "exporter.c").read_text()
    for old, new in (creates_table(), *changes):
        assert text.count(old) == 1, old
        text = text.replace(old, new)
    folder = Path(tempfile.mkdtemp())
    atexit.register(shutil.rmtree, folder)
    source, library = folder / "exporter.c", folder / "libmine.so"
    source.write_text(text)
    include = f"-I{ROOT}/engine/include"
    must("cc", "-g", "-fPIC", "-shared", include, source, "-lsqlite3", "-o", library)
    return str(library)

"""What the tests of waggle/harness.h share."""

from pathlib import Path

import built
from commands import must

HERE = Path(__file__).parent
HEADERS = built.ROOT / "exporters/harness"
TEMPLATE = built.ROOT / "exporters/template"
FLUSH = "mine->host->sink_flush(mine->ctx);"
RECORDER = "exporters: [{ id: mine, type: recorder }]\n"
SQLITE = f"""exporters:
  - id: mine
    path: ./libmine.so
    args: {{ database: "${{sink.database}}", batch: 20 }}
    sink: {{ database: sqlite, schema: {TEMPLATE}/c-sqlite/schema.sql }}
"""


def build_program(source, path, *flags):
    library = built.BUILD / "packaging/libwaggle-harness.a"
    must("cc", f"-I{HEADERS}", HERE / source, library, *flags, "-o", path)
    return path


def build_exporter(old="", new="", *flags, source="exporter.c"):
    """Builds a template as ./libmine.so, with one change."""
    text = (TEMPLATE / source).read_text()
    assert old in text
    Path("exporter.c").write_text(text.replace(old, new))
    include = built.ROOT / "engine/include"
    must("cc", "-shared", "-fPIC", f"-I{include}", "exporter.c", *flags, "-o", "libmine.so")
    return "exporters: [{ id: mine, path: ./libmine.so, args: { batch: 10 } }]\n"


def build_sqlite_exporter(old="", new=""):
    build_exporter(old, new, "-lsqlite3", source="c-sqlite/exporter.c")
    return SQLITE


def build_careless_exporter():
    """It ignores a failed flush, and so loses records in an outage."""
    return build_exporter(FLUSH, f"0; {FLUSH}")

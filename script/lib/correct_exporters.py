"""Correct exporters, as arguments of `waggle plugin`. Each function builds its exporter in `out`.
They raise unittest.SkipTest if a tool is missing."""

import json
import os
import shutil
import subprocess
import sys
import unittest
import zipfile
from collections.abc import Callable
from pathlib import Path

import suite_modules
import toolchain

ROOT = Path(__file__).resolve().parents[2]
FOLDER = ["--args", '{ folder: "${run.folder}" }']


def require(program: str) -> None:
    if shutil.which(program) is None:
        raise unittest.SkipTest(f"tool: {program} is missing")


def compile_plugin(compiler: str, source: str, plugin: Path, *flags: str) -> str:
    require(compiler)
    usual = ["-O1", "-g", "-fPIC", "-shared", f"-I{ROOT}/engine/include"]
    subprocess.run([compiler, *usual, str(ROOT / source), *flags, "-o", str(plugin)], check=True)
    return str(plugin)


def c_sqlite(out: Path) -> list[str]:
    folder = "exporters/template/c-sqlite"
    plugin = compile_plugin("cc", f"{folder}/exporter.c", out / "libsqlite.so", "-lsqlite3")
    sink = ["--database", "sqlite", "--schema", str(ROOT / folder / "schema.sql")]
    return [plugin, "--args", '{ database: "${sink.database}", batch: 50 }', *sink]


def python_sqlite(_out: Path) -> list[str]:
    require("sqlite3")
    rows = 'sqlite3 "${run.folder}/sink.db" "SELECT json FROM seen" 2>/dev/null || true'
    program = [sys.executable, "-B", str(ROOT / "tests/kit/planted_store.py")]
    return [*FOLDER, "--contents", rows, "--", *program]


def go_files(out: Path) -> list[str]:
    require("go")
    build = ["go", "build", "-o", str(out / "append"), str(ROOT / "tests/file-faults/append.go")]
    subprocess.run(build, env={**os.environ, "CGO_ENABLED": "0"}, check=True)
    return ["--contents", 'cat "${run.folder}"/*.txt', "--", str(out / "append")]


def java_postgres(out: Path) -> list[str]:
    suite_modules.add_to_path()
    import sink_servers  # type: ignore  # noqa: PLC0415
    from java_tools import fetch, host, javac  # type: ignore  # noqa: PLC0415

    jar = shutil.copy(next(fetch("jdbc").glob("postgresql-*.jar")), out / "jdbc.jar")
    source = ROOT / "tests/tcp/java/JdbcExporter.java"
    javac(f"{host()}:{jar}", out / "classes", source)
    with zipfile.ZipFile(jar, "a") as archive:
        for compiled in (out / "classes").rglob("*.class"):
            archive.write(compiled, compiled.relative_to(out / "classes"))
    server = sink_servers.postgres()
    columns = "run text, part int, pos bigint, body text, PRIMARY KEY (run, part, pos)"
    server.query(f"CREATE TABLE IF NOT EXISTS records ({columns})")
    url = "jdbc:postgresql://${sink.host}:${sink.port}/postgres?user=postgres&socketTimeout=2"
    database = ["--database", f"postgresql://postgres@{server.address}/postgres"]
    args = ["--args", json.dumps({"url": url, "run": ""})]
    return [str(jar), "--class", "example.JdbcExporter", *database, *args]


def libfuzzer_flags() -> list[str]:
    found = subprocess.run(
        [toolchain.CLANG, "-print-resource-dir"], capture_output=True, check=True
    )
    runtimes = Path(found.stdout.decode().strip()) / "lib/linux"
    libfuzzer = runtimes / f"libclang_rt.fuzzer_no_main-{os.uname().machine}.a"
    flags = ["-fsanitize=fuzzer-no-link,address,undefined", "-shared-libasan"]
    flags += [f"-Wl,-rpath,{runtimes}", "-Wl,-u,LLVMFuzzerRunDriver", str(libfuzzer), "-lstdc++"]
    return flags


def c_libfuzzer(out: Path) -> list[str]:
    source = "exporters/template/exporter.c"
    return [compile_plugin(toolchain.CLANG, source, out / "libfuzz.so", *libfuzzer_flags())]


BY_LANGUAGE: dict[str, Callable[[Path], list[str]]] = {
    "c": c_sqlite,
    "python": python_sqlite,
    "go": go_files,
    "java": java_postgres,
}


def plugin_of(out: Path, source: str, *flags: str) -> str:
    compiler = "c++" if source.endswith(".cpp") else "cc"
    return compile_plugin(compiler, source, out / (source.replace("/", "-") + ".so"), *flags)


TEMPLATE = "exporters/template"
# These need no server, and are only fuzzed.
SMALL: dict[str, Callable[[Path], list[str]]] = {
    "recorder": lambda _: ["recorder"],
    "ndjson": lambda _: ["ndjson", "--args", "bulk: { size: 100, delay: 5s }"],
    "template-c": lambda out: [plugin_of(out, f"{TEMPLATE}/exporter.c"), "--args", "batch: 10"],
    "template-cpp": lambda out: [plugin_of(out, f"{TEMPLATE}/exporter.cpp")],
    "template-py": lambda _: ["python3", str(ROOT / TEMPLATE / "python/exporter.py")],
    "skips": lambda out: [plugin_of(out, "tests/own-storage/jobs_only.c")],
    "metadata": lambda out: [plugin_of(out, "tests/kit/buggy.c"), "--args", "bug: none"],
    "pending": lambda _: ["faulty", "--args", "{ mode: pending, delay: 5ms }"],
    "acks-late": lambda _: ["faulty", "--args", "{ mode: acks-late, delay: 10s }"],
}

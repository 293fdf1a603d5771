"""The quick card really kills a JVM: an imitated kill leaves the static fields of libraries."""

import functools
import shutil
from pathlib import Path

import commands
import pytest
from bench import SCRATCH
from java_tools import host, javac  # type: ignore

# isort: split
import private_servers

pytestmark = pytest.mark.slow

SOURCES = Path(__file__).resolve().parent / "library-counter"


@functools.cache
def compiled():
    folder = SCRATCH / "library-counter"
    javac(host(), folder / "classes", *SOURCES.glob("*.java"))
    library = shutil.make_archive(folder / "library", "zip", folder / "classes", "library")
    Path(library).rename(folder / "library.jar")
    shutil.rmtree(folder / "classes" / "library")
    return folder


def kill_on_the_quick_card(counts):
    shutil.copytree(compiled(), ".", dirs_exist_ok=True)
    args = {name: f"${{sink.{name}}}" for name in ("host", "port", "password", "database")}
    mine = {
        "id": "mine",
        "className": "example.Numbered",
        "classPath": ["classes", "library.jar"],
        "args": args | {"counts": counts},
        "sink": {"database": private_servers.named("redis")},
    }
    # `--only` would also run a case that the quick card lacks, so all others are skipped instead.
    table = commands.waggle("schema", "--format", "cases").stdout.splitlines()
    names = {line.split("`")[1] for line in table if line.startswith("| `")}
    skipped = ",".join(sorted(names - {"steady", "kill"}))
    load = [{"process": "one-task", "rate": "2/s", "until": "20s"}]
    target = commands.write_scenario(workload=load, exporters=[mine])
    return commands.card(target, "--quick", "--skip", skipped, "-j", 1)["kill"]


def test_ids_from_a_counter_in_a_library_fail():
    mark = kill_on_the_quick_card(counts=True)
    assert mark["verdict"] == "failed" and "(blame: plugin)" in mark["happened"], mark


@pytest.mark.campaign  # another correct exporter in Java
def test_ids_from_the_position_pass():
    mark = kill_on_the_quick_card(counts=False)
    assert mark["verdict"] == "passed", mark

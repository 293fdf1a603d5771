"""The quick card really kills a JVM: an imitated kill leaves the static fields of libraries."""

import functools
import json
import shutil
from pathlib import Path

import pytest
from harness import WAGGLE, execute, new_folder, scenario
from java_tools import host, javac  # type: ignore

# isort: split
import private_servers

pytestmark = pytest.mark.slow

SOURCES = Path(__file__).resolve().parent / "library-counter"


@functools.cache
def compiled():
    folder = new_folder()
    javac(host(), folder / "classes", *SOURCES.glob("*.java"))
    library = shutil.make_archive(folder / "library", "zip", folder / "classes", "library")
    Path(library).rename(folder / "library.jar")
    shutil.rmtree(folder / "classes" / "library")
    return folder


def kill_on_the_quick_card(counts):
    folder = shutil.copytree(compiled(), new_folder() / "exporter")
    args = {name: f"${{sink.{name}}}" for name in ("host", "port", "password", "database")}
    mine = {
        "id": "mine",
        "className": "example.Numbered",
        "classPath": ["classes", "library.jar"],
        "args": args | {"counts": counts},
        "sink": {"database": private_servers.named("redis")},
    }
    # `--only` would also run a case that the quick card lacks, so all others are skipped instead.
    table = execute(WAGGLE, "schema", "--format", "cases").stdout.splitlines()
    names = {line.split("`")[1] for line in table if line.startswith("| `")}
    skipped = ",".join(sorted(names - {"steady", "kill"}))
    options = ["--quick", "--skip", skipped, "-j", 1, "--shrink", "off", "--no-code-coverage"]
    options += ["--format", "json", "--out", folder / "card"]
    done = execute(WAGGLE, "test", scenario(mine, folder=folder), *options)
    assert done.stdout, done
    return {mark["name"]: mark for mark in json.loads(done.stdout)["situations"]}["kill"]


def test_ids_from_a_counter_in_a_library_fail():
    mark = kill_on_the_quick_card(counts=True)
    assert mark["verdict"] == "failed" and "(blame: plugin)" in mark["happened"], mark


def test_ids_from_the_position_pass():
    mark = kill_on_the_quick_card(counts=False)
    assert mark["verdict"] == "passed", mark

"""Builds the plugins of this folder, and writes their scenarios."""

import functools
import shutil
import tempfile
from pathlib import Path

import pytest
from built import ROOT
from commands import must, run_result, write_scenario

HERE = Path(__file__).resolve().parent
SCRATCH = tempfile.TemporaryDirectory()
INCLUDE = f"-I{ROOT}/engine/include"
ASAN, UBSAN, TSAN = "-fsanitize=address", "-fsanitize=undefined", "-fsanitize=thread"
ISOLATED = ", isolate: process"
BOTH = ("", ISOLATED)
BRIEF = ("--shrink", "off", "-j", "1")
SMOKE = ("--smoke", "--no-code-coverage", *BRIEF)


def need(*programs):
    for name in programs:
        if shutil.which(name) is None:
            pytest.skip(f"tool: {name} is missing")


def new_path(name):
    """It outlasts the test."""
    return Path(tempfile.mkdtemp(dir=SCRATCH.name), name)


@functools.cache
def built(source, *flags, compiler="gcc"):
    need(compiler)
    plugin = new_path("mine.so")
    must(compiler, "-g", "-w", "-fPIC", "-shared", INCLUDE, HERE / source, *flags, "-o", plugin)
    return plugin


def worker(*flags):
    return built("with_worker.c", *flags)


@functools.cache
def program(*flags):
    """The same worker, as a program."""
    path = new_path("worker")
    must("cc", "-g", "-w", "-DPROGRAM", INCLUDE, HERE / "with_worker.c", *flags, "-o", path)
    return path


def waiting(way, ms, *flags):
    return worker(HERE / "clock_waits.c", f"-DWAY={way}", f"-DMS={ms}", *flags)


def line(name, source="faults.c"):
    """The first line with that comment, as in "faults.c:12"."""
    lines = (HERE / source).read_text().splitlines()
    return f"{source}:{next(n for n, text in enumerate(lines, 1) if f'/* {name} */' in text)}"


def scenario(exporter, more="", cluster="brokers: 1, replicationFactor: 1", until=4):
    """`exporter` has the keys of the exporter `mine`, and `more` further lines."""
    return write_scenario(
        f"cluster: {{ {cluster} }}\nverify: brief\n"
        f"workload: [{{ process: one-task, rate: 2/s, until: {until}s, trickle: 4s }}]\n"
        f"exporters: [{{ id: mine, {exporter} }}]\n{more}\n"
    )


def run_with(code, exporter, more="", *words, **keys):
    return run_result(scenario(exporter, more, **keys), *BRIEF, *words, code=code)

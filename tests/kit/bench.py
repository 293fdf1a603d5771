"""What the suites of the report card share."""

import atexit
import functools
import shutil
import sys
import tempfile
import unittest
from pathlib import Path

import cases
import commands
from built import ROOT, WAGGLE  # noqa: F401 - the suites import both from here

DATA = cases.DATA
BUGGY = ROOT / "tests/kit/buggy.c"
# Options for a card whose test reads neither a shrunk scenario nor the code coverage.
VERDICT_ONLY = ("--shrink", "off", "--no-code-coverage")
SCRATCH = Path(tempfile.mkdtemp())
atexit.register(shutil.rmtree, SCRATCH)


@functools.cache
def built(source, *flags):
    plugin = Path(tempfile.mkdtemp(dir=SCRATCH)) / "libmine.so"
    command = ["cc", "-g", "-fPIC", "-shared", f"-I{ROOT}/engine/include", source, *flags]
    commands.must(*command, "-o", plugin)
    return plugin


def inline(source, *words, options="-BS"):
    """The command of an exporter in Python, whose source can import `host`."""
    start = f"import sys; sys.path.append({str(ROOT / 'tests/kit')!r})\n"
    return [sys.executable, options, "-c", start + source, *words]


def buggy(bug):
    return built(BUGGY), "--args", f"bug: {bug}"


def short_scenario(exporter, more="", cluster="brokers: 1, replicationFactor: 1"):
    """Ten seconds of load for the exporter `mine`. The arguments are YAML; `more` is in line 6."""
    load = "{ process: one-task, rate: 2/s, until: 10s, trickle: 4s }"
    text = f"cluster: {{ {cluster} }}\nworkload: [{load}]\nexporters: [{{ id: mine, {exporter} }}]"
    return str(commands.write_scenario(f"{text}\n{more}\n"))


def need_leak_sanitizer():
    """It needs ptrace, which some containers forbid."""
    done = commands.execute("/bin/true", variables={"LD_PRELOAD": "liblsan.so.0"})
    if "cannot be preloaded" in done.stderr:
        raise unittest.SkipTest("tool: liblsan is missing")
    if done.returncode != 0 or done.stderr:
        raise unittest.SkipTest("platform: LeakSanitizer cannot run")

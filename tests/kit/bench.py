"""What the suites of the report card share."""

import atexit
import functools
import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import cases
import commands
import small_cluster
from built import ROOT, WAGGLE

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
    subprocess.run([*command, "-o", plugin], check=True)
    return plugin


def buggy(bug):
    return built(BUGGY), "--args", f"bug: {bug}"


class Bench(unittest.TestCase):
    """Each test works in an empty folder, whose name needs quotes."""

    def setUp(self):
        self.folder = Path(tempfile.mkdtemp(prefix="it is ", dir=SCRATCH))
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)
        self.environment = dict(os.environ)

    def command(self, code, *words):
        return commands.execute(*words, code=code, cwd=self.folder, env=self.environment)

    def shell(self, code, line):
        return self.command(code, "sh", "-c", line)

    def waggle(self, code, *words):
        return self.command(code, WAGGLE, *words)

    def json(self, code, command, *words):
        return json.loads(self.waggle(code, command, "--format", "json", *words).stdout)

    def scenario(self, exporter, more="", cluster="brokers: 1, replicationFactor: 1"):
        (self.folder / "s.yaml").write_text(
            small_cluster.stated(
                f"apiVersion: waggle/v1alpha1\nname: s\ncluster: {{ {cluster} }}\n"
                "workload: [{ process: one-task, rate: 2/s, until: 10s, trickle: 4s }]\n"
                f"exporters: [{{ id: mine, {exporter} }}]\n{more}\n"
            )
        )
        return "s.yaml"

    def need_leak_sanitizer(self):
        """It needs ptrace, which some containers forbid."""
        done = self.shell(None, "LD_PRELOAD=liblsan.so.0 /bin/true")
        if "cannot be preloaded" in done.stderr:
            self.skipTest("tool: liblsan is missing")
        if done.returncode != 0 or done.stderr:
            self.skipTest("platform: LeakSanitizer cannot run")

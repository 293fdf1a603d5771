"""File faults reach static Go programs, Node's thread pool and JARs."""

import shutil
import unittest

import cases
import pytest
from commands import must
from file_runs import CAT, FAULTS, HERE, LATE_POWER_LOSS, Case, Run, new_folder, program
from java_tools import host, javac, jdk  # type: ignore

pytestmark = pytest.mark.slow

DROP = {"powerLoss": "drop"}
SAMPLE = tuple(FAULTS) if cases.CAMPAIGN else ("EIO", "power loss")


class Languages(Case):
    def check(self, exporter, step):
        """`exporter` makes one that syncs, or with `careless` one that does not.

        A campaign injects each fault at every `step`th operation, and CI at one."""
        self.survives(exporter(careless=False), SAMPLE, step if cases.CAMPAIGN else 10**6)
        careless = exporter(careless=True)
        careless["sink"].update(DROP)
        run = Run(careless, [LATE_POWER_LOSS])
        self.assertTrue(run.has_lost_records(), run)

    @unittest.skipUnless(shutil.which("go"), "tool: Go is missing")
    def test_static_go(self):
        built = new_folder() / "append"
        must("go", "build", "-o", built, HERE / "append.go", variables={"CGO_ENABLED": "0"})
        self.check(lambda **args: program([built], **args), step=1)

    @unittest.skipUnless(shutil.which("node"), "tool: Node.js is missing")
    @pytest.mark.costly
    def test_node(self):
        self.check(lambda **args: program(["node", HERE / "append.mjs"], **args), step=3)

    @pytest.mark.costly
    def test_java(self):
        folder, tools = new_folder(), jdk() / "bin"
        javac(host(), folder, HERE / "Append.java")
        must(tools / "jar", "cf", "append.jar", "probe", cwd=folder)
        keys = {"id": "it", "jarPath": str(folder / "append.jar"), "className": "probe.Append"}
        self.check(lambda **args: {**keys, "args": args, "sink": {"contents": CAT}}, step=4)

"""Exporters with storage of their own: under the kit, in every report, and over many seeds."""

import json
import unittest
from pathlib import Path

import cases
import commands
import pytest
import sqlite_template
from bench import ROOT, built, short_scenario
from sqlite_template import ACKNOWLEDGES_EARLY, CONTENTS

ARGS = json.dumps(sqlite_template.args(200))
KILL = "faults: [{ at: 5s, fault: broker.kill, target: { leaderOf: 1 }, for: 6s }]"
# Each would run if the process ended in any tidy way.
FAREWELL = r"""
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
static FILE *file;
__attribute__((constructor)) static void begin(void) {
    char path[4096];
    snprintf(path, sizeof path, "%s/process-%d", getenv("WAGGLE_RUN_FOLDER"), getpid());
    file = fopen(path, "w");
    fputs("buffered", file);
}
__attribute__((destructor)) static void end(void) { fclose(file); }
"""


class Storage(unittest.TestCase):
    def failover(self, keys, *changes):
        plugin = sqlite_template.plugin(*changes)
        return short_scenario(f"path: {plugin}, args: {ARGS}, {keys}", KILL, "brokers: 3")

    @pytest.mark.slow
    def test_the_card_finds_an_early_acknowledgement_only_where_it_can_see(self):
        words = ["test", sqlite_template.plugin(ACKNOWLEDGES_EARLY), "--args", ARGS]
        words += ["--only", "kill-at-acknowledge", "--shrink", "off"]
        self.assertIn("sink not seen", commands.waggle(*words, code=4).stdout)
        said = commands.waggle(*words, "--contents", CONTENTS, code=1).stdout
        self.assertIn("ack-soundness", said)

    @pytest.mark.details
    def test_every_report_says_that_the_sink_is_not_seen(self):
        names = ("junit", "md", "json")
        reporters = [word for name in names for word in ("--reporter", f"{name}={name}.out")]
        reporters += ["--reporter", "github"]
        said = commands.waggle(
            "run", self.failover("isolate: none"), "--seed", "1", *reporters, code=4
        )
        self.assertIn("s, exporter mine: sink not seen", said.stdout)
        self.assertIn("::error title=waggle::not checked: what mine stored: its", said.stderr)
        for name in names:
            self.assertIn("not seen", Path(f"{name}.out").read_text(), name)

    def test_each_broker_process_has_one_that_dies_unflushed_in_a_fresh_folder(self):
        Path("farewell.c").write_text(FAREWELL)
        plugin = built(ROOT / "exporters/template/exporter.c", Path.cwd() / "farewell.c")
        scenario = short_scenario(f"path: {plugin}, isolate: process", KILL, "brokers: 3")
        storage = Path.cwd() / "o/runs/s/1/storage"
        storage.mkdir(parents=True)
        (storage / "stale").write_text("of another run")
        commands.waggle("run", scenario, "--seed", "1", "--out", "o", "--keep-storage")
        self.assertEqual([path.read_text() for path in storage.iterdir()], [""] * 4)

    @pytest.mark.slow
    def test_a_correct_one_passes_many_seeds_with_and_without_a_listing(self):
        seeds = 100 if cases.CAMPAIGN else 3
        for code, keys in (0, f"sink: {{ contents: '{CONTENTS}' }}"), (4, "isolate: none"):
            said = commands.waggle("run", self.failover(keys), "--seeds", seeds, code=code).stdout
            self.assertIn(f"{seeds} passed, 0 failed", said)

    @pytest.mark.slow
    @pytest.mark.details
    def test_one_that_acknowledges_first_is_red_within_twenty(self):
        scenario = self.failover(f"sink: {{ contents: '{CONTENTS}' }}", ACKNOWLEDGES_EARLY)
        said = commands.waggle(
            "run", scenario, "--seeds", "20", "--max-fail", "1", "-j1", code=1
        ).stdout
        self.assertIn("ack-soundness (blame: plugin)", said)

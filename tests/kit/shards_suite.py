"""`waggle test --shard` and `waggle merge` give the card that one command gives."""

import json
import os
import re
import shutil
import sys
import unittest
from pathlib import Path
from typing import Any

import commands
import pytest
from bench import BUGGY, buggy, built, short_scenario

# isort: split
import python_packages  # type: ignore

OUTAGES = "steady,sink-down,sink-flaps,close-with-sink-down,gaps,kill,each-outage"
NO_LEAK_CHECK = ("--leaks", "ignore")  # LeakSanitizer almost doubles the cost of a card
# Has a handler for each of two cases that are in different shards.
CATCHING = """
import json, sys
for call in map(json.loads, sys.stdin):
    actions = []
    if call["do"] == "configure":
        actions = [{"do": "filter", "recordTypes": ["EVENT"], "valueTypes": ["VARIABLE"]}]
    if call["do"] == "export":
        actions = [{"do": "ack", "position": call["record"]["position"]}]
        try:
            {1: "first"}[call["record"]["partitionId"]]
        except KeyError:
            pass
        try:
            [0][len(json.dumps(call)) // 500000]
        except IndexError:
            pass
    print(json.dumps({"call": call["call"], "result": "ok", "actions": actions}), flush=True)
"""


class Shards(unittest.TestCase):
    def shard(self, part: str, *words: str | Path, out: str = "") -> int:
        options = ["--shard", part, "--out", out or f"shards/{part[0]}"]
        return int(commands.waggle("test", *options, *words, code=None).returncode)

    def outputs(self, code: int, command: str, *words: str | Path) -> dict[str, Any]:
        card = Path.cwd() / "card"
        shutil.rmtree(card, ignore_errors=True)
        found = {
            "json": commands.report(command, "--out", "card", "--junit", "j.xml", *words, code=code)
        }
        self.assertGreater(found["json"].pop("work")["total"]["runs"], 0)  # shards repeat some
        for name in ("card.html", "card-summary.txt", "../j.xml"):
            found[name] = re.sub(r' time="[\d.]+"', "", (card / name).read_text())
        return found

    def merged(self, code: int, count: int, *words: str | Path) -> Any:
        whole = self.outputs(code, "test", *words)
        for number in range(1, count + 1):
            self.assertIn(self.shard(f"{number}/{count}", *words), (0, code))
        merged = self.outputs(code, "merge", "shards")
        self.maxDiff = 4000
        for name, expected in whole.items():
            self.assertEqual(merged[name], expected, name)
        return merged["json"]

    def stored(self, number: int) -> Any:
        return json.loads(Path(f"shards/{number}/card-shard.json").read_text())

    def rejects(self, message: str, *words: str) -> None:
        self.assertRegex(commands.waggle("merge", *words, code=2).stderr, message)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_each_case_of_the_quick_card_runs_in_one_shard(self) -> None:
        options = ("--quick", *NO_LEAK_CHECK, "--max-backlog", "500")
        card = self.merged(0, 3, *buggy("none"), *options)
        parts = [[case["name"] for case in self.stored(number)["cases"]] for number in (1, 2, 3)]
        names = [case["name"] for case in card["situations"]]
        shared = names.index("short-logs") + 1
        for part in parts:
            self.assertEqual(part[:shared], names[:shared])
            self.assertLess(len(part) - shared, 0.6 * (len(names) - shared))
        self.assertCountEqual([name for part in parts for name in part[shared:]], names[shared:])

    @pytest.mark.slow
    def test_one_bug_in_several_shards_is_one_finding(self) -> None:
        only = f"{OUTAGES},sink-down-for-long"  # it follows sink-down, so it is in the other shard
        card = self.merged(1, 2, *buggy("put_unchecked"), "--quick", "--only", only, *NO_LEAK_CHECK)
        self.assertTrue(self.stored(1)["unshrunk"] and self.stored(2)["unshrunk"])
        self.assertLess(card["findings"], card["failed"])
        shutil.rmtree(Path.cwd() / "shards")
        page = Path("card/card.html").read_text()
        self.assertEqual(page.count('<div class="chart" data-seconds'), card["findings"])
        self.assertEqual(page.count("<summary>Its scenario"), card["findings"])
        for case in card["situations"]:
            if case["verdict"] == "failed":
                self.assertIn(case["invariant"], commands.shell(case["repeat"], code=1).stdout)

    @pytest.mark.slow
    def test_known_failures_are_reviewed_over_all_shards(self) -> None:
        gap = "gaps liveness,export-at-least-once because later"
        entries = (gap, "kill,sink-down liveness because fixed")
        known = [word for entry in entries for word in ("--known-failure", entry)]
        only = ("--only", "gaps,kill,sink-down")
        card = self.merged(0, 3, *buggy("gap"), *only, *known, *NO_LEAK_CHECK)
        self.assertEqual([one["status"] for one in card["known_failures"]], ["occurred", "gone"])

    def test_only_the_merged_card_can_have_tested_nothing(self) -> None:
        words = (*buggy("none"), "--only", "leaks", "--leaks", "ignore")
        self.merged(4, 2, *words)
        self.assertEqual(self.shard("1/2", *words), 0)

    @pytest.mark.slow
    def test_scenarios_of_the_user_are_divided(self) -> None:
        text = Path(short_scenario("args: {}")).read_text()
        Path("t.yaml").write_text(text.replace("name: s", "name: t"))
        scenarios = ("--scenario", "s.yaml", "--scenario", "t.yaml")
        self.merged(0, 2, *buggy("none"), *scenarios, *NO_LEAK_CHECK)
        self.assertEqual([one["name"] for one in self.stored(2)["cases"]], ["steady", "scenario-t"])

    @pytest.mark.slow
    def test_a_failure_of_steady_in_one_shard_fails_the_card(self) -> None:
        for part, mode in (("1/2", "none"), ("2/2", "last_words")):
            os.environ["BUG"] = mode
            self.shard(part, built(BUGGY), "--args", "bug: '${env.BUG}'", "--only", "steady")
        self.assertEqual(commands.report("merge", "shards", code=1)["failed"], 1)

    @pytest.mark.slow
    def test_a_program_with_a_relative_path_is_merged(self) -> None:
        Path("mine.py").write_text(CATCHING)
        options = ("--only", "huge-record", "--no-code-coverage")
        self.assertEqual(self.merged(4, 2, *options, "--", sys.executable, "mine.py")["failed"], 0)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_code_coverage_is_added_up(self) -> None:
        Path("mine.py").write_text(CATCHING)
        os.environ["PYTHONPATH"] = str(python_packages.install("coverage"))
        options = ("--only", "two-partitions,huge-record", "--require-handlers")
        card = self.merged(4, 3, *options, "--", sys.executable, "mine.py")  # it has no sink
        self.assertEqual(len(card["code_coverage"]["handlers"]), 2)
        for number in (1, 2, 3):
            handlers = self.stored(number)["coverage"]["handlers"]
            self.assertFalse(all(one["caught"] for one in handlers))

    @pytest.mark.slow
    def test_a_wrong_set_of_shards_is_rejected(self) -> None:
        words = (*buggy("none"), "--only", "steady", *NO_LEAK_CHECK)
        self.shard("1/2", *words)
        self.rejects("shard 2 of 2 is missing", "shards")
        self.rejects("do not apply to a card", "shards", "--allow-missing")
        for message, part, others in (
            ("shard 1 appears twice", "1/2", words),
            ("3 shards, not 2", "2/3", words),
            ("differ in --seed", "2/2", (*words, "--seed", "2")),
            ("differ in --args", "2/2", (*buggy("gap"), *words[3:])),
            ("different exporter code", "2/2", (built(BUGGY, "-g0"), *words[1:])),
        ):
            self.shard(part, *others, out="shards/2")
            self.rejects(message, "shards")
        self.shard("2/2", *words, "-j", "1")
        self.rejects("neither empty nor a merged card", "shards", "--out", "shards/1")
        for _ in range(2):
            commands.waggle("merge", "shards", "--out", "shards/merged")
        self.assertEqual(self.shard("3/2", *words), 2)

    def test_an_unfinished_or_damaged_shard_is_rejected(self) -> None:
        self.shard("1/1", *buggy("none"), "--only", "steady")
        good = self.stored(1)
        for message, change in (
            ("is unfinished", {"cases": None}),
            ("`cases` is damaged", {"cases": [good["cases"][0] | {"verdict": 1}]}),
            ("`settings` is damaged", {"settings": 1}),
            ("does not have the schema", {"shard": [2, 1]}),
        ):
            Path("shards/1/card-shard.json").write_text(json.dumps(good | change))
            self.rejects(f"shards/1/card-shard.json: .*{message}", "shards")

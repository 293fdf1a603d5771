"""The order of the report card's cases, `--fail-fast`, `--quick` and the progress line."""

import os
import pty
import re
import subprocess
import unittest

import commands
import pytest
from bench import WAGGLE, buggy

ACKS_EARLY = ["faulty", "--args", "{ mode: acks-early }"]


class Order(unittest.TestCase):
    @pytest.mark.slow
    def test_the_quick_cases_are_the_first_of_the_whole_card(self):
        quick = commands.report("test", "recorder", "--quick")
        names = [mark["name"] for mark in quick["situations"]]
        self.assertEqual([name.split("-")[0] for name in names[1:6]], 5 * ["mixed"])
        del names[1:6]
        only = ("--only", ",".join(["failover", *sorted(names)]))
        whole = commands.report(
            "test", *ACKS_EARLY, *only, "--fail-fast", "--shrink", "off", code=1
        )
        order = [*names[:-1], "failover", "chaos"]  # both cards end with drawn plans
        self.assertEqual([mark["name"] for mark in whole["situations"]], order)
        self.assertNotIn("purge", names)  # it might empty a shared sink in every build
        self.assertEqual(names[:3], ["steady", "short-logs", "sink-down"])
        self.assertFalse(quick["complete"])

    @pytest.mark.slow
    def test_fail_fast_ends_after_the_same_case_with_any_number_of_workers(self):
        cards = [
            commands.report("test", *ACKS_EARLY, "--fail-fast", "-j", n, "--out", n, code=1)
            for n in (1, 4)
        ]
        one, four = ([(m["name"], m["verdict"]) for m in card["situations"]] for card in cards)
        self.assertEqual(one, four)
        verdicts = [verdict for _, verdict in one]
        self.assertEqual(set(verdicts[verdicts.index("failed") + 1 :]), {"skipped"})
        reasons = {mark["happened"] for mark in cards[0]["situations"]}
        self.assertIn("not run, because of --fail-fast", reasons)

    def first_two(self, code: int, bug: str, *words: str) -> list[str]:
        card = commands.report(
            "test",
            *buggy(bug),
            "--quick",
            "--shrink",
            "off",
            "--leaks",
            "ignore",
            *words,
            code=code,
        )
        return [mark["name"] for mark in card["situations"]][:2]

    @pytest.mark.slow
    def test_the_case_that_failed_last_time_runs_first_until_it_passes(self) -> None:
        usual, both = ["sink-down", "gaps"], ("--only", "gaps,sink-down")
        self.assertEqual(self.first_two(1, "gap", *both, "--fail-fast"), usual)
        self.assertEqual(self.first_two(1, "gap", *both), usual)
        self.first_two(0, "gap", "--only", "steady")
        self.assertEqual(self.first_two(0, "none", *both, "--fail-fast"), usual[::-1])
        self.assertEqual(self.first_two(0, "none", *both, "--fail-fast"), usual)

    @pytest.mark.slow
    def test_an_enumerated_case_that_failed_follows_its_logs(self) -> None:
        self.first_two(1, "put_unchecked", "--out", "card", "--only", "each-outage")
        words = ("--out", "card", "--only", "sink-down,each-outage", "--fail-fast")
        self.assertEqual(self.first_two(1, "put_unchecked", *words), ["short-logs", "each-outage"])

    @pytest.mark.slow
    def test_the_total_on_a_terminal_stays_the_same(self):
        ours, theirs = pty.openpty()
        command = [WAGGLE, "test", "recorder", "--quick", "-j", "1"]
        shown = b""
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=theirs):
            os.close(theirs)
            try:
                while more := os.read(ours, 4096):
                    shown += more
            except OSError:  # the terminal has been closed
                os.close(ours)
        counts = [tuple(map(int, pair)) for pair in re.findall(rb"(\d+)/(\d+) runs", shown)]
        self.assertEqual(len({total for _, total in counts}), 1, shown)
        self.assertEqual(counts, sorted(counts))

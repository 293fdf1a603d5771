"""Waggle gives the right verdict for a few drawn exporters, and a wrong one would be noticed."""

import os
import sys
import tempfile
import unittest
from pathlib import Path

import drawn_batch
import drawn_settings
from drawn_batch import FALSE_ALARM, FALSE_PASS, NO_VERDICT, NOT_PROVOKED, RIGHT
from drawn_defects import DEFECTS
from drawn_delivery import DELIVERY_DEFECTS
from drawn_description import draw

sys.path.append(str(Path(__file__).resolve().parents[1] / "lib"))
import cases  # type: ignore

WAGGLE = sys.argv[1]
full_tier = unittest.skipUnless(os.environ.get("WAGGLE_TEST_FULL"), cases.ONLY_FULL)


def defect_of(description):
    return description["defect"] and description["defect"]["name"]


class FixedDraws(unittest.TestCase):
    def check(self, seed, server, defect, reason):
        description = draw(seed)
        self.assertEqual((description["server"], defect_of(description)), (server, defect))
        folder = Path(self.enterContext(tempfile.TemporaryDirectory())) / "draw"
        outcome = drawn_batch.run_draw(WAGGLE, description, folder)
        self.assertEqual(outcome.kind, RIGHT, outcome.reason + (folder / "log").read_text())
        self.assertRegex(outcome.reason, reason)

    def test_a_correct_exporter_passes(self):
        self.check(3, "sqlite", None, "^passed")

    def test_counting_twice_fails(self):
        self.check(1, "redis", "twice/re-delivery", "^re-delivery: ")

    @full_tier
    def test_listed_rows_get_the_model_without_a_server(self):
        embedded = {"server": "sqlite", "read_by": "rows", "schema_by": "exporter"}
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        wrong = drawn_batch.run_draw(WAGGLE, draw(9111) | embedded, folder / "wrong")
        self.assertRegex(wrong.reason, "^sample-log: .*misses the end")
        embedded |= {"defect": None, "cases": ["steady", "sample-log", "power-loss"]}
        correct = drawn_batch.run_draw(WAGGLE, draw(9111) | embedded, folder / "correct")
        self.assertEqual(correct, (RIGHT, "passed"))

    @full_tier
    def test_a_random_field_of_a_hash_does_not_hide_the_counter_beside_it(self):
        self.check(10611, "redis", "drop/end-of-batch", "offset: value is|sum of `value`")

    @full_tier
    def test_variables_under_the_key_of_their_instance_show_an_early_acknowledgement(self):
        self.check(10556, "redis", "early/one-table", r"no row for instance \d+ of VARIABLE")

    @full_tier
    def test_the_order_of_members_is_no_sign_of_an_early_acknowledgement(self):
        self.check(9024, "postgresql", None, "^passed")

    @full_tier
    def test_an_ignored_ending_is_found_if_batches_merge_their_changes(self):
        self.check(9091, "mariadb", "always/ignores-cancellation", "misses the end")

    @full_tier
    def test_an_empty_time_of_update_does_not_excuse_an_ignored_ending(self):
        self.check(9111, "postgresql", "always/ignores-cancellation", "misses the end")

    @full_tier
    def test_random_bytes_in_an_open_row_are_no_state(self):
        self.check(20191, "postgresql", "always/ignores-cancellation", "misses the end")

    @full_tier
    def test_a_variable_is_expected_under_a_key_with_its_name(self):
        self.check(9139, "redis", "always/drops-long-variables", "no row for VARIABLE")

    @full_tier
    def test_a_variable_is_expected_among_the_fields_of_its_scope(self):
        self.check(9266, "redis", "always/drops-long-variables", "no row for VARIABLE")
        folder = Path(self.enterContext(tempfile.TemporaryDirectory())) / "draw"
        correct = drawn_batch.run_draw(WAGGLE, draw(9266) | {"defect": None}, folder)
        self.assertEqual(correct.kind, RIGHT, correct.reason)

    @full_tier
    def test_escapes_before_a_key_in_a_line_do_not_hide_its_row(self):
        self.check(7029, "sqlite", None, "^passed")

    @full_tier
    def test_a_batch_needs_a_limit_in_bytes(self):
        self.check(737, "mariadb", "size/no-byte-limit", "^large-burst: ")
        self.check(1610, "mariadb", None, "^passed")

    @full_tier
    def test_a_setting_takes_the_text_with_which_it_is_compared(self):
        self.check(292, "files", drawn_settings.DEFECT, "^arguments: ")
        self.check(209, "files", None, "^passed")

    @full_tier
    def test_a_wrong_time_in_seconds_does_not_pass_for_a_rounded_one(self):
        self.check(321, "postgresql", "always/twelve-hour-clock", "copies timestamp")


class Generator(unittest.TestCase):
    def test_each_defect_is_drawn(self):
        drawn = {defect_of(draw(seed)) for seed in range(600)}
        self.assertEqual(drawn, {None, *DEFECTS, *DELIVERY_DEFECTS, drawn_settings.DEFECT})

    def test_verdicts_are_compared_with_the_witness(self):
        rows = [
            (None, 0, "kill", "passed", "", RIGHT),
            (None, 1, "kill", "failed", "", FALSE_ALARM),
            (None, 3, "kill", "failed", "", FALSE_ALARM),
            (None, 1, "kill", "skipped", "", NO_VERDICT),
            ("a defect", 1, "kill", "failed", "damage", RIGHT),
            ("a defect", 1, "kill", "failed", "", FALSE_ALARM),
            ("a defect", 0, "kill", "passed", "damage", FALSE_PASS),
            ("a defect", 0, "kill", "passed", "", NOT_PROVOKED),
            ("a defect", 0, "kill", "passed", "early", NOT_PROVOKED),
            ("a defect", 0, "each-acknowledgement", "passed", "early", FALSE_PASS),
            ("a defect", 0, "kill", "skipped", "damage", FALSE_PASS),
            ("a defect", 0, "kill", "skipped", "", NO_VERDICT),
            ("a defect", 2, "kill", "error", "damage", NO_VERDICT),
        ]
        for row in rows:
            defect, code, name, verdict, witnessed, expected = row
            description = {"defect": defect, "cases": ["steady", name]}
            case = {"name": name, "verdict": verdict, "happened": "", "applies": True}
            card = {"situations": [case]}
            outcome = drawn_batch.classify(description, code, card, set(witnessed.split()))
            self.assertEqual(outcome.kind, expected, row)


cases.main(sys.argv[2:])

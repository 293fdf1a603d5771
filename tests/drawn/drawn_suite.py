"""Waggle gives the right verdict for a few drawn exporters, and a wrong one would be noticed."""

import json
import tempfile
import unittest
from pathlib import Path

import built
import drawn_batch
import drawn_expectations
import drawn_settings
import pytest
import searches  # type: ignore
from drawn_batch import FALSE_ALARM, FALSE_PASS, NO_VERDICT, NOT_PROVOKED, RIGHT
from drawn_defects import DEFECTS
from drawn_delivery import DELIVERY_DEFECTS
from drawn_description import draw
from drawn_shapes import SOURCES

WAGGLE = str(built.WAGGLE)


def defect_of(description):
    return description["defect"] and description["defect"]["name"]


def chosen(seed):
    return draw(seed) | {"whole_card": False}


def jobs_in_columns():
    """Draw 9111, which ignores cancellations, with columns in place of its binary encoding."""
    description = chosen(9111)
    table = description["tables"][0]
    del table["columns"]["payload"]
    table["columns"] |= {role: f"job_{role}" for role in SOURCES["jobs"][2]}
    table["encoding"] = "columns"
    return description


class FixedDraws(unittest.TestCase):
    def check(self, seed, server, defect, reason):
        description = chosen(seed)
        self.assertEqual((description["server"], defect_of(description)), (server, defect))
        folder = Path(self.enterContext(tempfile.TemporaryDirectory())) / "draw"
        outcome = drawn_batch.run_draw(WAGGLE, description, folder)
        self.assertEqual(outcome.kind, RIGHT, outcome.reason + (folder / "log").read_text())
        self.assertRegex(outcome.reason, reason)

    @pytest.mark.slow
    def test_a_correct_exporter_passes(self):
        self.check(3, "sqlite", None, "^passed")

    @pytest.mark.slow
    def test_counting_twice_fails(self):
        self.check(1, "redis", "twice/re-delivery", "^re-delivery: ")

    @pytest.mark.slow
    def test_listed_rows_get_the_model_without_a_server(self):
        embedded = {"server": "sqlite", "read_by": "rows", "schema_by": "exporter"}
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        wrong = drawn_batch.run_draw(WAGGLE, jobs_in_columns() | embedded, folder / "wrong")
        self.assertRegex(wrong.reason, "^sample-log: .*misses the end")
        embedded |= {"defect": None, "cases": ["steady", "sample-log", "power-loss"]}
        correct = drawn_batch.run_draw(WAGGLE, jobs_in_columns() | embedded, folder / "correct")
        self.assertEqual(correct, (RIGHT, "passed"))

    @pytest.mark.slow
    def test_an_unguarded_table_fails_as_its_description_predicts(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory())) / "draw"
        description = chosen(108) | {"cases": ["steady", "frozen-leader"]}
        self.assertEqual(drawn_batch.run_draw(WAGGLE, description, folder), (RIGHT, "passed"))
        card = json.loads((folder / "card.json").read_text())
        self.assertEqual(card["known_failures"][0]["status"], "occurred")

    @pytest.mark.slow
    def test_a_random_field_of_a_hash_does_not_hide_the_counter_beside_it(self):
        self.check(10611, "redis", "drop/end-of-batch", "offset: value is|sum of `value`")

    @pytest.mark.slow
    def test_variables_under_the_key_of_their_instance_show_an_early_acknowledgement(self):
        self.check(10556, "redis", "early/one-table", r"no row for instance \d+ of VARIABLE")

    @pytest.mark.slow
    def test_the_order_of_members_is_no_sign_of_an_early_acknowledgement(self):
        self.check(9024, "postgresql", None, "^passed")

    @pytest.mark.slow
    def test_an_ignored_ending_is_found_if_batches_merge_their_changes(self):
        self.check(9091, "mariadb", "always/ignores-cancellation", "misses the end")

    @pytest.mark.slow
    def test_an_empty_time_of_update_does_not_excuse_an_ignored_ending(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory())) / "draw"
        outcome = drawn_batch.run_draw(WAGGLE, jobs_in_columns(), folder)
        self.assertEqual(outcome.kind, RIGHT, outcome.reason)
        self.assertIn("misses the end", outcome.reason)

    @pytest.mark.slow
    def test_random_bytes_in_an_open_row_are_no_state(self):
        self.check(20191, "postgresql", "always/ignores-cancellation", "misses the end")

    @pytest.mark.slow
    def test_a_variable_is_expected_under_a_key_with_its_name(self):
        self.check(9139, "redis", "always/drops-long-variables", "no row for VARIABLE")

    @pytest.mark.slow
    def test_a_variable_is_expected_among_the_fields_of_its_scope(self):
        self.check(9266, "redis", "always/drops-long-variables", "no row for VARIABLE")
        folder = Path(self.enterContext(tempfile.TemporaryDirectory())) / "draw"
        correct = drawn_batch.run_draw(WAGGLE, chosen(9266) | {"defect": None}, folder)
        self.assertEqual(correct.kind, RIGHT, correct.reason)

    @pytest.mark.slow
    def test_escapes_before_a_key_in_a_line_do_not_hide_its_row(self):
        self.check(7029, "sqlite", None, "^passed")

    @pytest.mark.slow
    def test_a_batch_needs_a_limit_in_bytes(self):
        self.check(737, "mariadb", "size/no-byte-limit", "^large-burst: ")
        self.check(1610, "mariadb", None, "^passed")

    @pytest.mark.slow
    def test_a_setting_takes_the_text_with_which_it_is_compared(self):
        self.check(292, "files", drawn_settings.DEFECT, "^arguments: ")
        self.check(209, "files", None, "^passed")

    @pytest.mark.slow
    def test_a_wrong_time_in_seconds_does_not_pass_for_a_rounded_one(self):
        self.check(321, "postgresql", "always/twelve-hour-clock", "copies timestamp")


class Generator(unittest.TestCase):
    @pytest.mark.slow
    def test_each_defect_is_drawn(self):
        drawn = {defect_of(draw(seed)) for seed in range(600)}
        self.assertEqual(drawn, {None, *DEFECTS, *DELIVERY_DEFECTS, drawn_settings.DEFECT})
        self.assertTrue(all(map(drawn_expectations.symptoms_of, drawn - {None})))

    def test_verdicts_are_compared_with_the_witness(self):
        rows = [
            (None, 0, "kill", "passed", "", RIGHT),
            (None, 1, "kill", "failed", "", FALSE_ALARM),
            (None, 3, "kill", "failed", "", FALSE_ALARM),
            (None, 1, "kill", "skipped", "", NO_VERDICT),
            ("early/on-receipt", 1, "kill", "failed", "damage", RIGHT),
            ("early/on-receipt", 1, "kill", "failed", "", FALSE_ALARM),
            ("early/on-receipt", 0, "kill", "passed", "damage", FALSE_PASS),
            ("early/on-receipt", 0, "kill", "passed", "", NOT_PROVOKED),
            ("early/on-receipt", 0, "kill", "passed", "early", NOT_PROVOKED),
            ("early/on-receipt", 0, "each-acknowledgement", "passed", "early", FALSE_PASS),
            ("early/on-receipt", 0, "kill", "skipped", "damage", FALSE_PASS),
            ("early/on-receipt", 0, "kill", "skipped", "", NO_VERDICT),
            ("early/on-receipt", 2, "kill", "error", "damage", NO_VERDICT),
        ]
        for row in rows:
            defect, code, name, verdict, witnessed, expected = row
            description = {"defect": defect and {"name": defect}, "cases": ["steady", name]}
            case = {"name": name, "verdict": verdict, "happened": "", "applies": True}
            card = {"situations": [case | {"failure": f"{name} ack-soundness/acked-record-lost"}]}
            outcome = drawn_batch.classify(description, code, card, set(witnessed.split()))
            self.assertEqual(outcome.kind, expected, row)

    def test_one_draw_in_ten_runs_the_whole_quick_card(self):
        programs = [each for each in map(draw, range(300)) if "setting" not in each]
        commands = [drawn_batch.card_command("waggle", each, Path(), ([], {})) for each in programs]
        self.assertIn(sum("--only" not in command for command in commands), range(20, 41))

    def test_a_failure_must_describe_the_defect(self):
        for defect, failure, expected in [
            ("stall/at-record", "* liveness/exporter-stuck", RIGHT),
            ("stall/at-record", "* sink-state/lines-extra", "wrong reason"),
            ("order/reversed-batch", "burst sink-state/out-of-order", RIGHT),
            ("order/reversed-batch", "burst sink-state/swapped-columns", "wrong reason"),
        ]:
            case = {"name": "burst", "verdict": "failed", "happened": "", "failure": failure}
            description = {"defect": {"name": defect}}
            outcome = drawn_batch.classify(description, 1, {"situations": [case]}, {"damage"})
            self.assertEqual(outcome.kind, expected, (defect, failure))

    def test_only_unprotected_rows_excuse_a_late_write(self):
        for shape, columns, deletes, positions, expected in [
            ("entities", [], False, None, 1),
            ("entities", ["last_position"], False, None, 0),
            ("entities", ["last_position"], True, None, 1),
            ("entities", [], True, {"name": "progress"}, 0),
            ("records", [], False, None, 0),
        ]:
            table = draw(3)["tables"][0] | {"shape": shape, "columns": columns, "deletes": deletes}
            description = draw(3) | {"tables": [table], "positions": positions, "whole_card": True}
            self.assertEqual(len(drawn_expectations.known_failures(description)), expected, table)

    @pytest.mark.slow
    def test_binary_encodings_and_afternoons_are_drawn(self):
        draws = [draw(seed) for seed in range(1500)]
        self.assertTrue(any(each["today"][11:] > "12" for each in draws if "today" in each))
        kinds = {
            (each["tables"][each["defect"]["table"]]["encoding"] == "binary", outcome.kind)
            for each in draws
            if defect_of(each) == "always/rounds-integers"
            for outcome in [drawn_batch.classify(each, 0, {}, {"damage"})]
        }
        self.assertEqual(kinds, {(True, "known miss"), (False, FALSE_PASS)})

    def test_misses_fail_a_batch_and_a_search_if_they_are_frequent(self):
        seeds = [seed for seed in range(60) if draw(seed)["defect"]][:20]
        log = Path(self.enterContext(tempfile.TemporaryDirectory())) / "log"
        for kind, count, tried, expected in [
            (NOT_PROVOKED, 2, 20, True),
            (NOT_PROVOKED, 7, 20, False),
            (NO_VERDICT, 7, 20, False),
            ("known miss", 7, 20, False),
            ("no server", 7, 13, True),
            ("wrong reason", 1, 20, False),
        ]:
            kinds = dict.fromkeys(seeds, RIGHT) | dict.fromkeys(seeds[:count], kind)
            summary, passes = drawn_batch.summarise(kinds)
            log.write_text(f"{kind}: command  # why\n" * count + summary)
            findings = searches.Findings(verdicts=(searches.RightVerdicts("defective"),))
            searches.add_batch(findings, len(seeds), log)
            actual = (findings.tried, passes, findings.is_acceptable())
            self.assertEqual(actual, (tried, expected, expected), kind)

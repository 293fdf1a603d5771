"""The generator of exporters, and how a wrong verdict for one of them would be noticed."""

import tempfile
import unittest
from pathlib import Path

import drawn_batch
import drawn_expectations
import drawn_settings
import pytest
import searches  # type: ignore
from drawn_batch import FALSE_ALARM, FALSE_PASS, NO_VERDICT, NOT_PROVOKED, RIGHT
from drawn_defects import DEFECTS
from drawn_delivery import DELIVERY_DEFECTS
from drawn_description import draw


def defect_of(description):
    return description["defect"] and description["defect"]["name"]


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

    @pytest.mark.slow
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

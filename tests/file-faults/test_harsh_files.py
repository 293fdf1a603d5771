"""Defects that need a power loss after a failed sync or a removal, or values that stay large when
they are compressed. Each has a correct twin."""

import pytest
from file_runs import LATE_POWER_LOSS, Run, needs_sqlite, python, scenario

pytestmark = pytest.mark.slow


def verdict_of(card, exporter, case):
    return card(scenario(exporter), "--quick", "--only", case)[case]["verdict"]


@pytest.mark.parametrize(
    "defect", ["repeats-sync", pytest.param("repeats-sync-later", marks=pytest.mark.costly)]
)
def test_the_quick_card_follows_a_failed_sync_with_a_power_loss(card, defect):
    assert verdict_of(card, python("Batches", defect=defect), "each-file-error") == "failed"


def test_writing_the_batch_again_survives_that(card):
    assert verdict_of(card, python("Batches"), "each-file-error") == "passed"


@needs_sqlite
@pytest.mark.parametrize(
    ("setting", "keys", "code"),
    [("FULL", {}, 1), ("EXTRA", {}, 0), ("FULL", {"writtenFor": "0.10.0"}, 1)],
)
def test_the_last_commit_of_sqlite_needs_a_sync_of_the_folder(setting, keys, code):
    exporter = python(
        "Sqlite", pragmas=f"PRAGMA synchronous = {setting}", sink={"powerLoss": "drop"}
    )
    run = Run(exporter, [{**LATE_POWER_LOSS, "at": "5s"}], partitions=1, **keys)
    assert run.code == code, run


@pytest.mark.parametrize(
    ("defect", "keys", "code"),
    [("one-buffer", {}, 1), (None, {}, 0), ("one-buffer", {"writtenFor": "0.10.0"}, 1)],
)
def test_a_large_variable_is_hard_to_compress(defect, keys, code):
    load = [{"process": "wait", "rate": "1/s", "until": "2s", "variables": "200KiB"}]
    run = Run(python("Compressing", defect=defect), workload=load, **keys)
    assert run.code == code, run

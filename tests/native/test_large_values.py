"""A large value does not compress to nothing, so a defect in large compressed batches is found."""

from pathlib import Path

import pytest
from commands import ONE_BROKER, said, write_scenario
from plugins import built

pytestmark = pytest.mark.slow

CONTENTS = 'gzip -dc "${run.folder}"/*.gz'


def scenario(bug, contents=CONTENTS):
    plugin = built("with_gzip.c", f"-DBUG={bug}", "-ljansson", "-lz")
    exporter = {"id": "mine", "path": str(plugin), "args": {"url": "${run.folder}"}}
    content = {
        "cluster": ONE_BROKER,
        "workload": [{"process": "one-task", "rate": "1/s", "until": "3s", "variables": "200KiB"}],
        "exporters": [{**exporter, "sink": {"contents": contents}}],
        "verify": "brief",
    }
    return write_scenario(content, "large.yaml", small=False)


def test_a_scenario_finds_the_damaged_file_and_quotes_its_reader():
    said("run", scenario("none"), "--seed", 1, code=0)
    text = said("run", scenario("one_buffer"), "--out", "out", "--seed", 1, code=1)
    assert "the listing breaks off" in text and "unexpected end of file" in text
    (answers,) = Path("out").glob("runs/*/1/answers*")
    replay = said("replay", "large.yaml", "--answers", answers, "--seed", 1, code=1)
    assert "unexpected end of file" in replay


def test_the_card_finds_it(card):
    words = ["--quick", "--only", "mixed-values", "--shrink", "off", "-j", 1]
    card(scenario("none"), *words, code=0)
    found = card(scenario("one_buffer"), *words, code=1)["mixed-values"]
    assert (found["verdict"], found["invariant"]) == ("failed", "ack-soundness")


@pytest.mark.parametrize(
    "more",
    ['; test $(cat "${run.folder}"/*.gz | wc -c) -lt 100000', " | head -n 5; false"],
    ids=["nothing is missing", "it has never worked"],
)
def test_otherwise_a_command_that_fails_is_an_error(more):
    assert "ended with code 1" in said(
        "run", scenario("none", CONTENTS + more), "--seed", 1, code=2
    )

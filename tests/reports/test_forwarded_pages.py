"""One HTML file is complete on its own."""

import re
import sys
from pathlib import Path

import pytest
from report_case import ONLY_ACKNOWLEDGES, write_usual

pytestmark = pytest.mark.slow
SECRET = "c0rrect-horse-battery"


def test_the_page_of_a_card_has_the_timeline_and_the_scenario(waggle):
    words = ("--args", "mode: acks-early", "--smoke", "--fail-fast", "--out", "card")
    said = waggle("test", "faulty", *words, code=1).stdout
    page = Path("card/card.html").read_text()
    scenario = Path(re.search(r"card/[\w-]+\.yaml", said)[0])
    assert not re.search(r'href="(?!#|https:|data:)', page)
    assert '<div class="chart" data-seconds' in page
    assert f"Its scenario, {scenario.name}" in page and "apiVersion: waggle/v1alpha1" in page
    assert "the * stands for any case" in page


def test_that_scenario_has_no_password(waggle):
    Path("drops.py").write_text(ONLY_ACKNOWLEDGES)
    words = ("--args", f"password: {SECRET}", "--only", "steady", "--contents", "true")
    waggle("test", *words, "--out", "card", "--", sys.executable, "drops.py", code=1)
    page = Path("card/card.html").read_text()
    assert "password:" in page and SECRET not in page


def test_every_failing_scenario_of_a_sweep_has_details_and_an_anchor(waggle):
    names = [f"slow-{number}" for number in range(5)]
    for name in names:
        write_usual(
            [{"process": "one-task", "rate": "1/s", "until": "10s"}],
            f"{name}.yaml",
            faults=[{"at": "2s", "fault": "sink.down", "for": "5s"}],
            expect=[{"that": "figure", "name": "timeUntilStored", "max": "1s"}],
        )
    waggle("run", *(f"{name}.yaml" for name in names), "--seeds", 2, "--out", "out", code=1)
    page = Path("out/report.html").read_text()
    anchors = re.findall(r'<details[^>]* id="([^"]+)"', page)
    assert {anchor.rpartition("-")[0] for anchor in anchors} == set(names)
    assert sorted(re.findall(r'href="#([^"]+)">details', page)) == sorted(anchors)
    assert page.count('<div class="chart" data-seconds') == len(anchors)

"""The benchmarks understand what the report card prints."""

import sys

import bench_cards
import built

# Only the card of an isolated exporter announces a failure.
CRASHES = """
import json, sys
for call in map(json.loads, sys.stdin):
    assert call["do"] != "export"
    print(json.dumps({"call": call["call"], "result": "ok"}), flush=True)
"""


def test_a_failure_counts_from_its_announcement():
    program = [sys.executable, "-c", CRASHES]
    words = ["--only", "kill", "--shrink", "off", "--no-code-coverage", "--", *program]
    card = bench_cards.run_card(str(built.WAGGLE), words)
    # Without an announcement, both are equal. On a busy machine, it may be read after the end.
    assert card.failed["kill"] != card.times.wall

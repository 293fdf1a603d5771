"""The benchmarks understand what the report card prints."""

import bench_cards
import built


def test_a_failure_counts_from_its_announcement():
    words = ["faulty", "--args", "mode: acks-early", "--only", "kill", "--shrink", "off"]
    card = bench_cards.run_card(str(built.WAGGLE), words)
    # Without an announcement, both are equal. On a busy machine, it may be read after the end.
    assert card.failed["kill"] != card.times.wall

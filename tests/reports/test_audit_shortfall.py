"""The headline of `waggle audit` for a sink that is behind the log, or lacks types of records."""

import json
from pathlib import Path

from dumps import lines, record, zdb

MINUTE = 60_000


def audit(waggle, logs, sink, *words, code=0):
    for number, log in enumerate(logs):
        Path(f"log{number}.json").write_text(zdb(log), encoding="utf-8")
    Path("sink.ndjson").write_text(lines(sink), encoding="utf-8")
    paths = (f"log{number}.json" for number in range(len(logs)))
    return waggle("audit", *paths, "sink.ndjson", *words, code=code).stdout


def log_of(partition):
    return [record(n, partition, timestamp=10**12 + n * MINUTE) for n in range(1, 41)]


def test_a_sink_that_has_stopped(waggle):
    one, two = log_of(1), log_of(2)
    said = audit(waggle, [one], one[:10], "--reporter", "html=page.html", code=4)
    lag = "the sink ends at position 10, which is 30 records and 30 min behind the log"
    assert f": the audit is incomplete; {lag}; to complete it" in said
    assert lag in Path("page.html").read_text("utf-8").split("</h1>")[0]
    said = audit(waggle, [one, two], one[:10] + two[:35], code=4)
    assert "in 2 partitions, the sink is 35 records and up to 30 min behind the log" in said
    said = audit(waggle, [one, two], one + two[:35], "--format", "json")
    first, second = json.loads(said)["partitions"]
    assert "records_behind" not in first
    assert (second["records_behind"], second["behind_ms"]) == (5, 5 * MINUTE)
    assert audit(waggle, [one], one[10:]).endswith(": no defect found\n")


def test_types_that_the_sink_lacks_are_named_and_are_no_lag(waggle):
    log = [*log_of(1), record(41, recordType="COMMAND")]
    sink = [each for each in log[:40] if each["valueType"] != "VARIABLE"]
    said = audit(waggle, [log], sink)
    assert said.endswith("no defect found; the sink lacks all VARIABLE events and all commands\n")
    types = json.loads(audit(waggle, [log], sink, "--format", "json"))["lacking_types"]
    assert sorted(tuple(each.values()) for each in types) == [
        ("INCIDENT", "COMMAND"),
        ("VARIABLE", "EVENT"),
    ]

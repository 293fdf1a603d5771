"""Scenarios, records and dumps as people bring them."""

import base64
import gzip
import json
import os
import subprocess
from pathlib import Path
from unittest import SkipTest

import cases
import pytest
from commands import execute
from wire_suite import ENTRY, RECORD, real_dump

SCENARIO = """apiVersion: waggle/v1alpha1
name: typed
question: Prüfung \u2013 a\u00a0leader dies
workload: [{ process: one-task, rate: 2/s, until: 2500ms }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 1s, fault: broker.kill, target: { leaderOf: 1 }, for: 2s }
"""


def refusal(bench, *arguments, stdin=b""):
    return bench.run(*arguments, expect=2, stdin=stdin)[1]


def scenario(bench, old="", new="", encoding="utf-8"):
    return bench.write("typed.yaml", SCENARIO.replace(old, new).encode(encoding))


@pytest.mark.slow
def test_one_scenario_in_many_spellings(bench):
    def trace(path):
        out, _ = bench.run("replay", path, "--seed", "1", "--trace", "--run-timeout", "1m30s")
        return [line for line in out.splitlines() if line.startswith(b"[")]

    plain = trace(scenario(bench))
    assert trace(scenario(bench, "2500ms", "0h1.5s1000ms")) == plain
    assert trace(scenario(bench, "2500ms", "1000ms")) != plain
    assert trace(scenario(bench, "\n", "\r\n", "utf-16")) == plain
    for wrong, told in ("1m30", "has no unit"), ("1x30s", "not a unit"), ("99999d1s", "between"):
        assert told in refusal(bench, "check", scenario(bench, "2500ms", wrong)), wrong
    assert "in UTF-8" in refusal(bench, "check", scenario(bench, encoding="cp1252"))


@pytest.mark.slow
def test_flags_and_exporter_arguments_have_the_syntax_of_scenarios(bench):
    def trace(delay, limit):
        bulk = f"{{ size: 1000, delay: {delay}, memoryLimit: {limit} }}"
        path = scenario(bench, "type: recorder", f"type: recorder, args: {{ bulk: {bulk} }}")
        out, _ = bench.run("replay", path, "--seed", "1", "--trace", "--run-timeout", "1.5m")
        return [line for line in out.splitlines() if line.startswith(b"[")]

    plain = trace("1500ms", "1536KiB")
    assert trace("1s500ms", "1.5MiB") == trace("0.025m", "1572864B") == plain
    assert trace("1s", "1536KiB") != plain


def test_lookalikes_are_named_in_their_place(bench):
    for old, new, place, name in (
        ("name: ", "name:\u00a0", ":2:6:", "no-break space"),
        ("  - {", "  \u2013 {", ":7:3:", "U+2013"),
        ("  - {", "\t- {", ":7:1:", "a tab"),
        ("name: ", "name\uff1a", ":2:5:", "full-width colon"),
        ("at: 1s", "at: \u201c1s\u201d", "column 11", "curly quote"),
        ("one-task", "one\u2011task", "column 26", "U+2011"),
        ("apiVersion", "```yaml\napiVersion", ":1:1:", "Markdown"),
    ):
        told = refusal(bench, "check", scenario(bench, old, new))
        assert place in told and name in told, told
    told = refusal(bench, "check", scenario(bench, "2s }", '"a\u00a0b" ] # \u00a0'))
    assert "no-break" not in told, told


def test_bytes_as_windows_saves_them(bench):
    dump = "".join(f"{at:08x}: {ENTRY[at : at + 16].hex()}\r\n" for at in range(0, len(ENTRY), 16))
    for text in ENTRY.hex(), base64.b64encode(ENTRY).decode(), dump:
        for encoding in "utf-8-sig", "utf-16":
            saved = f"{text}\r\n".encode(encoding)
            assert bench.records("record", "decode", stdin=saved) == [RECORD], encoding


def test_no_file_is_left_out(bench):
    assert len(bench.records("record", "decode", *[bench.write("one", ENTRY)] * 300)) == 300


def test_the_wrong_kind_of_file_is_named(bench):
    def line(**changes):
        return json.dumps(dict(RECORD, **changes)).encode()

    into_journal = ("journal", "import", "-", bench.path("journal"))
    for command, given, told in (
        (("record", "decode"), line(), "already JSON"),
        (("record", "decode"), gzip.compress(ENTRY, mtime=0), "gzip"),
        (("record", "decode"), b"", "empty"),
        (("record", "encode"), b"SLF4J: no logger\n" + line(), "-:1: it contains no records"),
        (("record", "encode"), line(key=5.0), "without a point"),
        (into_journal, gzip.compress(b"[]"), "gzip"),
        (into_journal, b'{"index": "1", "term": 1}', "index must be an integer, not a text"),
        (into_journal, line(index=1, term=1), "a single record"),
    ):
        assert told in refusal(bench, *command, stdin=given), told


def test_files_that_users_brought(bench):
    folder = cases.OWN_DATA / "saved-files"
    three = bench.records("record", "decode", folder / "records-three.b64")
    assert [record["position"] for record in three] == [5, 6, 7]
    for name in "records-bom.ndjson", "records-array.json", "records-elasticdump.ndjson":
        encoded, _ = bench.run("record", "encode", folder / name)
        assert bench.records("record", "decode", stdin=encoded) == three, name
    assert len(bench.records("record", "decode", folder / "record.xxd")) == 1
    broken = folder / "records-line-2-broken.ndjson"
    assert "ndjson:2:" in refusal(bench, "record", "encode", broken)
    for name, first in ("2.4-array", 1), ("powershell-utf-16", 1), ("log-begins-later", 123178900):
        dump = folder / f"zdb-{name}.json"
        bench.run("journal", "import", dump, bench.path(name), "--segment-bytes", "65536")
        told = bench.run("journal", "verify", bench.path(name))[0].decode()
        assert "4 entries, 9 records" in told and f"indexes {first} to" in told, told
    bench.run("check", folder / "duration-1m30s.yaml")
    for name, told in (
        ("no-break-space", ":2:6: error[WG0101]: not YAML: found a no-break space"),
        ("dash-from-a-word-processor", ":6:3: error[WG0101]: not YAML: found a dash (U+2013)"),
        ("tab-indent", ":6:1: error[WG0101]: not YAML: found a tab"),
    ):
        assert told in refusal(bench, "check", folder / f"{name}.yaml"), name


def feed_more_than_the_limit(bench, arguments, piece):
    command = [bench.binary, *arguments]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as run:
        size = number = 0
        while size < (10**9 if cases.CAMPAIGN else 10**8):
            number += 1
            size += run.stdin.write(piece(number))
        # The peak that wait4 tells would include this program's, from before the exec.
        peak_kib = int(Path(f"/proc/{run.pid}/status").read_text().split("VmHWM:")[1].split()[0])
        run.stdin.close()
        _, run.returncode, usage = os.wait4(run.pid, 0)
    speed = size / 1e6 / (usage.ru_utime + usage.ru_stime)
    print(f"        {' '.join(arguments[:2])}: {speed:.0f} MB a CPU second, {peak_kib >> 10} MiB")
    assert run.returncode == 0 and peak_kib <= 64 << 10


def skip_with_sanitizers(bench):
    if b"__asan_report" in Path(bench.binary).read_bytes():  # every build mentions __asan_init
        raise SkipTest("platform: too slow with sanitizers")


@pytest.mark.slow
def test_a_large_input_streams(bench):
    skip_with_sanitizers(bench)
    (entries,) = json.loads(Path(real_dump()).read_text()).values()
    batches = [entry["entries"] for entry in entries if "entries" in entry]
    lines = "".join(json.dumps(r, separators=",:") + "\n" for b in batches for r in b).encode()
    feed_more_than_the_limit(bench, ["record", "encode"], lambda _: lines)

    def with_open_numbers(batch):
        records = [dict(record, position=f"<N>{i:03}<>") for i, record in enumerate(batch)]
        text = json.dumps({"index": "<N><>", "term": 1, "entries": records}, separators=",:")
        return text.replace('<>"', "").encode().split(b'"<N>')

    forms = [with_open_numbers(batch) for batch in batches]
    command = ["journal", "import", "-", bench.path("journal")]
    feed_more_than_the_limit(bench, command, lambda n: str(n).encode().join(forms[n % len(forms)]))


@pytest.mark.slow
@pytest.mark.costly
def test_an_endless_value_is_rejected(bench):
    skip_with_sanitizers(bench)
    limits = "ulimit -v 3500000; ulimit -t 120"
    feed = f"""{limits}; (printf %s "$1"; tr '\\0' 1 </dev/zero) | "$0" record encode"""
    # In the first record, a triple-quoted string reaches the limit for input without records.
    after_a_record = json.dumps(RECORD) + '\n{"a":"""'
    too_large = b"a value is too large"
    advice = b", so reading stopped. Pass only the lines that contain records"
    for beginning, error in [
        ('{"a":"', b"1: " + too_large),
        ('{"a":', b"1: " + too_large),
        ("{\u201ca\u201d:", b"1: " + too_large),
        ('{"a":"""', b"1: no record was found in the first 64 MiB or 5 million lines" + advice),
        (after_a_record, b"2: " + too_large),
    ]:
        done = execute("sh", "-c", feed, bench.binary, beginning, code=2)
        assert done.stderr.encode() == b"waggle: -:" + error + b"\n"

"""Dumps that passed through other tools: Kibana, SQL clients, container runtimes, jq. The audit
must find exactly the planted defects; `record encode` and `sink.contents` must read them too."""

import csv
import gzip
import io
import json
import random
import re
import sys

import cases
import pytest
from dumps import STREAMS, address, hit, lines, record, search, zdb
from report_case import DATA, WITH_HOST, Case

pytestmark = pytest.mark.slow

SEEDS = range(40 if cases.CAMPAIGN else 3)
CLEAN = [record(position) for position in range(1, 31)]
SQL_COLUMNS = ["id", "partition_id", "position", "record_key", "value_type", "intent", "value"]
ACKNOWLEDGES_ALL = (
    WITH_HOST
    + """import shutil
def respond(call):
    if call["do"] == "open":
        shutil.copy("listing", "stored")
    if "record" in call:
        with open("offered", "a") as offered:
            print(host.dumps(call["record"]), file=offered)
        return [{"do": "ack", "position": call["record"]["position"]}]
host.serve_calls(respond)
"""
)


def as_csv(rows, **dialect):
    out = io.StringIO()
    csv.writer(out, **dialect).writerows(rows)
    return out.getvalue()


def sql_rows(records):
    names = ["partitionId", "position", "key", "valueType", "intent"]
    return [
        [i, *(one[name] for name in names), json.dumps(one["value"])]
        for i, one in enumerate(records)
    ]


def kibana(records, comma=",", **dialect):
    def row(one):
        numbers = [f"{one[name]:,}".replace(",", comma) for name in ("partitionId", "position")]
        return ["May 28, 2026 @ 20:26:40.000", *address(one).values(), *numbers, "-"]

    header = ["timestamp", "_index", "_id", "partitionId", "position", "valueType.keyword"]
    return as_csv([header, *map(row, records)], **dialect)


def aligned(records, border):
    rows = [
        f"{border} " + " | ".join(f"{cell:>14}" for cell in row) + f" {border}"
        for row in [SQL_COLUMNS, *sql_rows(records)]
    ]
    footer = f"{len(records)} rows in set (0.01 sec)" if border else f"({len(records)} rows)"
    return "\n".join([rows[0], "+------+------+", *rows[1:], footer, "", ""])


def with_body(records, bar):
    names = "partitionId", "position", "valueType"
    rows = ([*(str(one[name]) for name in names), json.dumps(one)] for one in records)
    return "".join(bar.join(row) + "\n" for row in rows)


def only_body(records):
    return "  body\n--------\n" + "".join(f" {json.dumps(one)}\n" for one in records) + "(9 rows)\n"


def pieces(one, size):
    text = f"12:00:01 DEBUG exporter - {json.dumps(one)}"
    return [text[at : at + size] for at in range(0, len(text), size)]


def docker(records):
    entries = [{"log": "Starting {broker}\n", "stream": "stdout", "time": "t"}]
    for one in records:
        *first, last = pieces(one, 100)
        entries += [{"log": part, "stream": "stdout", "time": "t"} for part in first]
        entries += [{"log": "a warning between the parts\n", "stream": "stderr", "time": "t"}]
        entries += [{"log": last + "\n", "stream": "stdout", "time": "t"}]
    return lines(entries)


def kubernetes(records):
    out = []
    for one in records:
        *first, last = pieces(one, 100)
        out += [f"P {part}" for part in first] + [f"F {last}"]
    return "".join(f"2026-05-28T20:26:40.123456789Z stdout {line}\n" for line in out)


def console(records):
    def triple(found):
        text = json.loads(found[0])
        return f'"""{text}"""' if '"' in text else found[0]

    response = re.sub(r'"(?:[^"\\]|\\.)*"', triple, search(list(map(hit, records)), indent=2))
    return "#! this request accesses system indices\n" + response


def with_metadata(one):
    fields = {name: str(value) for name, value in one.items() if name != "value"}
    return {"metadata": fields, "value": one["value"]}


def only_fields(one):
    names = "partitionId", "position", "valueType"
    return {"_index": "all", "_id": "x", "fields": {name: [one[name]] for name in names}}


def pairs(records, separator):
    return "".join(f"{one['partitionId']}{separator}{one['position']}\r\n\r\n" for one in records)


# Those that hold whole records.
WHOLE = {
    "quoted cell": lambda rs: as_csv([["id", "body"], *([7, json.dumps(r)] for r in rs)]),
    "no header": lambda rs: as_csv([json.dumps(r, indent=None)] for r in rs),
    "cell of many lines": lambda rs: as_csv(
        [["partition", "position", "record"]]
        + [[r["partitionId"], r["position"], json.dumps(r, indent=1)] for r in rs]
    ),
    "psql -At": lambda rs: "".join(f"{r['position']}|{json.dumps(r)}\n" for r in rs),
    "psql -At with text": lambda rs: with_body(rs, "|"),
    "psql -t": lambda rs: with_body(rs, " | "),
    "psql, one column": only_body,
    "log with bars": lambda rs: "".join(f"12:00:01|INFO|7|{json.dumps(r)}\n" for r in rs),
    "console": console,
    "docker": docker,
    "kubernetes": kubernetes,
    "json log": lambda rs: lines({"message": f"Exported {json.dumps(r)}"} for r in rs),
    "metadata": lambda rs: lines(map(with_metadata, rs)),
}
IN_ORDER = {"docker", "kubernetes", "json log", "log with bars", "metadata"}
TABLES = {
    "sql": lambda rs: as_csv([SQL_COLUMNS, *sql_rows(rs)]),
    "upper case": lambda rs: as_csv([[c.upper() for c in SQL_COLUMNS], *sql_rows(rs)]),
    "excel": lambda rs: "sep=;\n" + as_csv([SQL_COLUMNS, *sql_rows(rs)], delimiter=";"),
    "tabs": lambda rs: "\n".join("\t".join(map(str, r)) for r in [SQL_COLUMNS, *sql_rows(rs)]),
    "psql": lambda rs: aligned(rs, ""),
    "mysql": lambda rs: aligned(rs, "|"),
    "sqlite": lambda rs: "partition  position\n---------  --------\n" + pairs(rs, "     "),
    "json": lambda rs: json.dumps([dict(zip(SQL_COLUMNS, r, strict=True)) for r in sql_rows(rs)]),
    "names": lambda rs: as_csv(
        [["partition", "position", "name"], *([r["partitionId"], r["position"], "row"] for r in rs)]
    ),
    "pairs": lambda rs: pairs(rs, "|"),
}
HITS = {
    "kibana": kibana,
    "german kibana": lambda rs: kibana(rs, ".", delimiter=";", quoting=csv.QUOTE_ALL),
    "fields": lambda rs: search(list(map(only_fields, rs))),
    "ids": lambda rs: search(list(map(address, rs))),
}
FORMATS = WHOLE | TABLES | HITS


def rounded(records):
    """As JavaScript prints them."""

    def number(value):
        digits, _, exponent = repr(float(value)).partition("e+")
        whole = digits.replace(".", "").ljust(int(exponent) + 1, "0") if exponent else digits[:-2]
        return int(whole)

    return [one | {name: number(one[name]) for name in ("key", "sequence")} for one in records]


class ToolDumps(Case):
    def audit(self, *args, codes=(0, 1)):
        said = self.waggle("audit", "--format", "json", *args, codes=codes)
        self.report = json.loads(said)
        self.unknown = " ".join(self.report["cannot_say"])
        found = self.report["findings"] | {"broken": self.report["broken"]}
        return {kind: one["count"] for kind, one in found.items() if one["count"]}

    def of(self, content, *args, **more):
        return self.audit(self.write("dump", content), *args, **more)

    def test_each_format_shows_exactly_the_planted_defects(self):
        for seed in SEEDS:
            rng = random.Random(seed)
            first = rng.choice([1, 990, 10**9])
            log = [record(first + i) for i in range(rng.randrange(30, 400))]
            lost = rng.sample(log[4:-4], rng.randrange(4))
            commands = [one for one in log[4:-4:7] if one not in lost]
            for one in commands:
                one |= {"recordType": "COMMAND", "valueType": "TIMER"}
            kept = [one for one in log if one not in lost and one not in commands]
            self.write("log", zdb(log))
            for name, write in FORMATS.items():
                rows = kept if name in IN_ORDER else rng.sample(kept, len(kept))
                wanted = {"missing": len(lost)} if lost else {}
                self.assertEqual(self.of(write(rows), "log"), wanted, f"{name}, seed {seed}")
                self.assertEqual(self.report["compared"], len(log) - len(commands), name)

    def test_a_row_twice_is_stored_twice_but_two_dumps_only_overlap(self):
        for name, write in TABLES.items():
            self.assertEqual(self.of(write(CLEAN + CLEAN[:2])), {"stored_twice": 2}, name)
            other = self.write("other", write(CLEAN[:5]))
            self.assertEqual(self.of(write(CLEAN), other), {"read_twice": 5}, name)

    def test_log_lines_with_bars_are_no_table(self):
        write = WHOLE["log with bars"]
        self.assertEqual(self.of(write(CLEAN + CLEAN[-2:])), {"delivered_again": 2})
        twice = lines(CLEAN + CLEAN[-2:])
        stamped = "".join(f"1700000000|42|INFO|{line}\n" for line in twice.splitlines())
        self.assertEqual(self.of(stamped), {"delivered_again": 2})
        titled = self.of("Exporter log\n------------\n" + twice)
        self.assertEqual(titled, {"delivered_again": 2, "broken": 2})

    def test_numbers_before_a_record_make_a_row_only_if_one_is_its_position(self):
        swapped = [CLEAN[1], CLEAN[0], *CLEAN[2:]]
        for prefix in "{time} | ", "{time}|42|":

            def log(records, prefix=prefix):
                numbered = enumerate(map(json.dumps, records), 1714564800000)
                return "".join(f"{prefix.format(time=time)}{text}\n" for time, text in numbered)

            self.assertEqual(self.of(log(CLEAN + CLEAN[-2:])), {"delivered_again": 2})
            self.assertEqual(self.of(log(swapped), "--order", "arrival"), {"out_of_order": 1})
        self.assertEqual(self.of(WHOLE["psql -At"](swapped + CLEAN[-2:])), {"stored_twice": 2})

    @pytest.mark.costly
    def test_reading_stops_if_no_record_comes(self):
        too_much = 65 << 20
        for command, filler in (
            (("audit", "-"), b"\0"),
            (("audit", "-"), b"12:00:01 INFO nothing was exported\n"),
            (("record", "encode"), b"\0"),
            (("record", "encode"), b"\n"),
        ):
            text = filler * (too_much // len(filler)) + b"\n" + lines(CLEAN).encode()
            self.waggle(*command, input=text, codes=(2,))
            self.assertIn("no record was found in the first 64 MiB", self.stderr)
        long_pause = lines(CLEAN[:9]) + " " * too_much + lines(CLEAN[9:])
        self.assertEqual(self.of(long_pause), {})

    def test_keys_are_said_to_be_unchecked_without_types(self):
        self.of(TABLES["sql"](CLEAN))
        self.assertIn("Whether keys are unique", self.unknown)
        self.of(WHOLE["quoted cell"](CLEAN))
        self.assertNotIn("Whether keys are unique", self.unknown)

    def test_an_unknown_escape_in_a_name_is_malformed(self):
        self.assertEqual(self.of(lines(CLEAN).replace('"intent"', r'"\sa"', 1)), {"broken": 1})
        self.assertEqual(self.of(lines(CLEAN).replace('"intent"', r'"\u00e4\n"', 1)), {})

    def test_a_malformed_row_is_named_and_costs_no_other(self):
        rows = [SQL_COLUMNS, *sql_rows(CLEAN)]
        rows[3], rows[6][2] = rows[3][:2], "six"
        self.assertEqual(self.of(as_csv(rows), codes=(4,)), {"broken": 2, "gaps": 2})
        self.assertEqual([one["line"] for one in self.report["broken"]["examples"]], [4, 7])
        self.assertEqual(self.of(as_csv(rows[:3]) + '9,1,9,"open'), {"broken": 1})

    def test_incomplete_searches_claim_no_loss(self):
        log, hits = self.write("log", zdb(CLEAN)), [hit(one) for one in CLEAN]
        some = hits[:10] + hits[12:]
        whole = search(some)
        for text, cause in (
            (whole.replace('"total": 7777', '"total": 2, "failed": 1'), "_shards.failed"),
            (whole.replace('"took": 3', '"timed_out": true'), "timed out"),
            (search(some, total=30), "have 28 hits, but it found 30"),
            (whole.replace('"eq"', '"gte"'), "at least 28"),
        ):
            self.assertEqual(self.of(text, log, codes=(4,)), {"not_returned": 2})
            self.assertIn(cause, self.unknown)
            self.assertEqual(self.of(text, "--unfiltered", codes=(4,)), {"not_returned": 2})
        self.assertIn("losses are unknown", self.waggle("audit", "dump", log, codes=(4,)))
        twice = hit(CLEAN[0], **address(CLEAN[0], date="2026-01-02"))
        self.assertEqual(self.of(search([*hits, twice], total=99)), {"split_by_date": 1})

    def test_all_pages_of_a_search_do_show_a_loss(self):
        log, some = self.write("log", zdb(CLEAN)), [hit(one) for one in CLEAN[:10] + CLEAN[12:]]
        pages = [self.write(f"p{i}", search(some[i::3], total=28)) for i in range(3)]
        self.assertEqual(self.audit(*pages, log), {"missing": 2})
        self.assertEqual(set(self.audit(*pages[:2], log, codes=(4,))), {"not_returned"})
        other = self.write("other", search([hit(record(i, 2)) for i in range(1, 60)]))
        self.assertEqual(set(self.audit(*pages[:2], other, log, codes=(4,))), {"not_returned"})

    def test_two_searches_with_the_same_total_are_not_pages_of_one(self):
        files = []
        for partition in (1, 2):
            log = [record(i, partition) for i in range(1, 31)]
            page = search([hit(one) for one in log[:10] + log[-10:]], total=30)
            files.append(self.write(f"search{partition}", page))
        self.assertEqual(self.audit(*files, "--unfiltered", codes=(4,)), {"not_returned": 20})

    def test_rounded_numbers_are_not_reused_ones(self):
        for partition in (4, 5, 9, 40):
            exact = [
                record(i, partition, valueType="JOB", sequence=(partition << 51) + i)
                for i in range(1, 90)
            ]
            self.assertEqual(self.of(lines(rounded(exact))), {})
            self.assertIn("they are rounded", self.unknown)
            self.assertEqual(self.of(lines(rounded(exact)), self.write("log", zdb(exact))), {})
            again = exact + [one | {"position": 89 + one["position"]} for one in exact]
            self.assertIn("keys_reused", self.of(lines(rounded(again))))
            exact[8]["key"] = exact[7]["key"]
            self.assertEqual(self.of(lines(exact)), {"keys_reused": 1})
            self.assertNotIn("rounded", self.unknown)
        small = [record(1), record(2, key=record(1)["key"])]
        large = rounded([record(i, 5, sequence=0) for i in range(1, 9)])
        self.assertEqual(self.of(lines(small + large)), {"keys_reused": 1})
        self.assertEqual(self.of(lines([record(i, 50, key=1.126e17) for i in (1, 2)])), {})
        self.assertIn("they are rounded", self.unknown)

    def test_one_topic_for_each_value_type(self):
        topics = sorted(CLEAN, key=lambda one: one["valueType"])
        late = 19  # all but the first topic, and position 30, which is the highest
        self.assertEqual(self.of(lines(topics)), {"ordered_by_type": late})
        self.assertEqual(self.of(lines(topics), "--order", "arrival"), {"out_of_order": late})
        topics[14], topics[15] = topics[15], topics[14]
        self.assertEqual(self.of(lines(topics)), {"ordered_by_type": late - 1, "out_of_order": 1})
        self.assertEqual(self.of(lines(topics), "--order", "none"), {})
        self.waggle("audit", "dump", "--order", "any", codes=(2,))

    def test_record_encode_reads_the_same_formats(self):
        value = {"name": "v", "value": json.dumps('a "b" | c, ' * 9000)}
        records = [record(i, valueType="VARIABLE", value=value) for i in (1, 2, 3)]
        wanted = self.waggle("record", "encode", input=lines(records).encode())
        self.assertEqual(len(wanted.split()), 3)
        for name, write in WHOLE.items():
            text = write(records).encode()
            for given in text, gzip.compress(text):
                self.assertTrue(self.waggle("record", "encode", input=given) == wanted, name)
        with_list = lines(one | {"docs": [1]} for one in records).encode()
        self.assertTrue(self.waggle("record", "encode", input=with_list) == wanted)
        for write in (TABLES["sql"], TABLES["pairs"], *HITS.values()):
            self.waggle("record", "encode", input=write(CLEAN).encode(), codes=(2,))
            self.assertIn("only some fields", self.stderr)

    def test_a_history_can_have_any_format_with_whole_records(self):
        def imported(text, code=0):
            words = ["--history", self.write("dump", text), "--only", "history", "--out", "out"]
            self.waggle("test", "recorder", *words, codes=(code,))
            return (self.folder / "out/imported-history.ndjson").read_text()

        value = {"name": "v", "value": json.dumps('a "b" | c, ' * 90)}
        records = [record(i, 2, valueType="VARIABLE", value=value) for i in (1, 2, 3)]
        wanted = imported(lines(records))
        self.assertEqual(len(wanted.splitlines()), 3)
        others = {"zdb": zdb, "elasticdump": lambda rs: lines(map(hit, rs))}
        for name, write in (WHOLE | STREAMS | others).items():
            with self.subTest(name):
                self.assertEqual(imported(write(records)), wanted)
        for write in (TABLES["sql"], TABLES["pairs"], *HITS.values()):
            imported(write(CLEAN), 2)
            self.assertIn("only some fields", self.stderr)

    def test_a_record_may_have_members_with_the_names_of_envelopes(self):
        one = record(1, value={"name": "v", "value": "1"})
        wanted = self.waggle("record", "encode", input=lines([one]).encode())
        for item in (
            {"found": False} | one,
            {"log": '{"cut": '} | one,
            {"fields": {"valueType": ["VARIABLE"]}} | hit(one),
        ):
            self.assertEqual(self.waggle("record", "encode", input=lines([item]).encode()), wanted)
            self.assertEqual(self.of(lines([item])), {})
        cut = {"message": json.dumps(record(2))[:-9]}
        self.assertEqual(self.of(lines([one, cut])), {"broken": 1})

    def run_with_listing(self, listing, verdict="passed"):
        self.write("listing", listing)
        command = [sys.executable, "-S", self.write("acknowledge.py", ACKNOWLEDGES_ALL)]
        sink = {"contents": "cat stored", "clear": ": > stored"}
        exporter = {"id": "mine", "type": "stdio", "command": command, "sink": sink}
        scenario = (
            "cluster: { brokers: 1, replicationFactor: 1 }\nverify: brief\n"
            "workload: [{ process: one-task, rate: 1/s, until: 2s }]\n"
            f"exporters: [{json.dumps(exporter)}]\n"
        )
        self.write("s.yaml", "apiVersion: waggle/v1alpha1\nname: s\n" + scenario)
        options = "--seed", 1, "--format", "json", "--shrink", "off"
        run = json.loads(self.waggle("run", "s.yaml", *options, codes=(0, 1, 2)))["runs"][0]
        self.assertEqual(run["verdict"], verdict, (run.get("error"), run["violations"]))
        return run

    @pytest.mark.costly
    def test_sink_contents_reads_the_same_formats(self):
        self.run_with_listing("", "failed")
        offered = map(json.loads, (self.folder / "offered").read_text().splitlines())
        records = list({one["position"]: one for one in offered}.values())
        for name, write in FORMATS.items():
            with self.subTest(name):
                self.run_with_listing(write(records))
        found = self.run_with_listing(TABLES["psql"](records[:5] + records[6:]), "failed")
        self.assertEqual(found["violations"][0]["invariant"], "ack-soundness")
        own = lines({"docs": [1], "partition": 1, "position": r["position"]} for r in records[1:])
        self.run_with_listing(own + "1 1\n")
        page = search(list(map(hit, records[:10])), total=len(records))
        self.assertIn("more hits than it returned", self.run_with_listing(page, "error")["error"])

    @cases.with_data("operators")
    def test_the_operators_examples(self):
        folder = DATA / "operators" / "dumps"
        for names, wanted in (
            (["rounded-keys.ndjson"], {}),
            (["dev-tools.txt", "log.json"], {}),
            (["failed-shard.json", "log.json"], {"not_returned": 2}),
            (["two-topics.ndjson"], {"ordered_by_type": 2}),
            (["kibana.csv"], {"split_by_date": 1}),
            (["fields-only.json"], {}),
            (["listing.txt"], {}),
        ):
            codes = (4,) if "not_returned" in wanted else (0, 1)
            found = self.audit(*(folder / name for name in names), codes=codes)
            self.assertEqual(found, wanted, names)
            self.assertEqual(self.report["records"], 6)

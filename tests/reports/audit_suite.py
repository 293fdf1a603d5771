"""`waggle audit` on dumps into which defects were planted, and on those of real brokers."""

import gzip
import json
import lzma
import os
import random
import re
from collections import Counter

import cases
from dumps import STREAMS, address, hit, kafka, kafka_key, lines, record, search, zdb
from report_case import DATA, WAGGLE, Case, words

SEEDS = range(360 if cases.CAMPAIGN else 18)
CLEAN = [record(position) for position in range(1, 31)]


def arrivals(rng, partition, planted):
    """Positions as they reach a sink."""
    out = [rng.choice([1, 10**12])]
    for _ in range(rng.randrange(150)):
        chance, top, size = rng.random(), max(out), rng.randint(1, min(5, len(out)))
        if chance < 0.04:
            out += out[-size:]
            planted["delivered_again"] += size
        elif chance < 0.08:
            out.append(top + size + 1)
            planted["gaps"] += size
        elif chance < 0.12:
            out += [top + size + 1, *range(top + 1, top + size + 1)]
            planted["out_of_order"] += size
        else:
            out.append(top + 1)
    return [record(position, partition) for position in out]


def documents(rng, partition, planted):
    """The log, and what an index holds of its events."""
    log, hits, counters = [], [], Counter()
    for position in range(1, 80):
        kinds = "missing stored_twice split_by_date split_by_version delivered_again read_twice"
        kind = rng.choice([*kinds.split(), "sequences_reused", "keys_reused", "command"])
        kind = kind if 3 < position < 77 and rng.random() < 0.2 else "none"
        one = record(position, partition, recordType="COMMAND" if kind == "command" else "EVENT")
        one["key"] = log[0]["key"] if kind == "keys_reused" else one["key"]
        log.append(one)
        planted[kind] += kind not in ("none", "command")
        if kind in ("missing", "command"):
            continue
        counters[one["valueType"]] += kind != "sequences_reused"
        one = one | {"sequence": (partition << 51) + counters[one["valueType"]]}
        hits.append(hit(one, _version=2 if kind == "delivered_again" else 1))
        second = {
            "stored_twice": {"_id": f"auto{position}"},
            "split_by_date": address(one, date="2026-01-02"),
            "split_by_version": address(one, version="8.6.10"),
            "read_twice": {},
        }
        hits += [hit(one, **second[kind])] if kind in second else []
    return log, hits


class Audit(Case):
    def audit(self, *args, codes=(0, 1), **more):
        """The counts that are not 0; all else is in self.report."""
        said = self.waggle("audit", "--format", "json", *args, codes=codes, **more)
        self.report = json.loads(said)
        found = self.report["findings"] | {"broken": self.report["broken"]}
        return {kind: one["count"] for kind, one in found.items() if one["count"]}

    def of(self, content, *args, **more):
        return self.audit(self.write("dump", content), *args, **more)

    def test_streams_with_planted_defects(self):
        for seed in SEEDS:
            rng, planted = random.Random(seed), Counter()
            queues = [arrivals(rng, p, planted) for p in rng.sample([1, 2, 5, 4000], 3)]
            turns = [queue for queue in queues for _ in queue]
            rng.shuffle(turns)
            records = [queue.pop(0) for queue in turns]
            shape = list(STREAMS)[seed % len(STREAMS)]
            options = "--order", "arrival", "--sort-bytes", rng.choice([2000, 100000])
            found = self.of(STREAMS[shape](records), *options)
            self.assertEqual(found, planted, f"seed {seed}, {shape}")
            self.assertEqual(self.report["records"], len(records) - planted["delivered_again"])

    def test_indices_with_planted_defects(self):
        for seed in SEEDS[::2]:
            rng, planted, hits, logs = random.Random(seed), Counter(), [], []
            for partition in (1, 6):
                log, own = documents(rng, partition, planted)
                hits += own
                logs.append(self.write(f"log{partition}", zdb(log)))
            rng.shuffle(hits)
            text = rng.choice([lines(hits), search(hits), search(hits, 2)])
            self.assertEqual(self.of(text, *logs, "--sort-bytes", 2000), +planted, f"seed {seed}")

    def test_lines_cut_anywhere_are_named_and_cost_no_other(self):
        for whole in (STREAMS["ndjson"], STREAMS["kcat"], lambda rs: lines(map(hit, rs))):
            line = whole([record(10**6)]).strip()
            good = whole([record(i) for i in range(1, len(line))]).splitlines()
            text = "".join(f"{line[: i + 1]}\n{one}\n" for i, one in enumerate(good))
            self.assertEqual(self.of(text, codes=(4,)), {"broken": len(good)})
            self.assertEqual(self.report["records"], len(good))
            named = [example["line"] for example in self.report["broken"]["examples"]]
            self.assertEqual(named, list(range(1, 21, 2)))

    def test_a_broken_record_in_a_document_costs_no_other(self):
        plain = [one | {"value": {}} for one in CLEAN]
        hits = [hit(one) for one in plain]
        for text, gap in (
            (search(hits), "gaps"),
            (search(hits, 2), "gaps"),
            (zdb(plain), "log_holes"),
        ):
            broken = text.replace('"position": 9,', '"position": ?,')
            code = 1 if gap == "log_holes" else 4
            self.assertEqual(self.of(broken, codes=(code,)), {"broken": 1, gap: 1})
            cut = text[: text.index('"position": 9,')]
            self.assertEqual(self.of(cut, codes=(0 if gap == "log_holes" else 4,)), {"broken": 1})
            self.assertEqual(self.report["records"], 8)

    def test_text_as_people_bring_it(self):
        text = lines(CLEAN)
        plain = lines(one | {"value": {}} for one in CLEAN)
        for content in (
            "\n".join(map(kafka_key, CLEAN)).encode(),
            text.encode("utf-8-sig"),
            text.replace("\n", "\r\n\r\n").encode("utf-16"),
            gzip.compress(text[:999].encode()) + gzip.compress(text[999:].encode()),
            re.sub('"([^"]*)"', r"“\1”", plain).encode(),
            re.sub(r":(\d+)", r':"\1"', plain).strip().encode(),
            lines([*CLEAN[:-1], CLEAN[-1] | {"value": {"big": 'x"' * 200000}}]).encode(),
        ):
            self.assertEqual(self.audit("-", input=content), {})
            self.assertEqual(self.report["records"], 30)
        self.assertEqual(self.of(gzip.compress(text.encode())[:-6], codes=(4,)), {"broken": 1})
        self.assertEqual(self.audit(self.write("a/b.ndjson", text), "a", "./a/b.ndjson"), {})

    def test_a_log_line_that_names_columns_is_no_header(self):
        swapped = lines(record(at, valueType="JOB") for at in (1, 3, 2, *range(4, 31)))
        for first in ("INFO sorting on key, partition, position", "INFO | partitionId | position"):
            for text in (swapped, re.sub(r"(?m)^\{", "INFO exported {", swapped)):
                self.assertEqual(self.of(f"{first}\nstarted\n{text}").get("out_of_order"), 1)
                self.assertEqual(self.report["records"], 30)

    def test_what_only_looks_like_a_defect(self):
        deployed = [record(1, p, key=(1 << 51) + 1, valueType="PROCESS") for p in (1, 2)]
        self.assertEqual(self.of(lines(deployed)), {})
        self.assertEqual(self.of(lines(CLEAN[10:15] + CLEAN)), {"delivered_again": 5})
        swapped = lines([CLEAN[1], CLEAN[0], *CLEAN[2:]])
        self.assertEqual(self.of(swapped, "--order", "arrival"), {"out_of_order": 1})
        topics = [x | {"topic": f"t{i}"} for i in (1, 0) for x in kafka(CLEAN[i::2], "payload")]
        self.assertEqual(self.of(lines(topics + topics[:4])), {"read_twice": 4})
        log = self.write("log", zdb(CLEAN))
        self.assertEqual(self.of(lines(CLEAN[5:20]), log, "--trimmed"), {})
        self.assertIn("What happened to 15 records", self.report["cannot_say"][0])
        self.assertEqual(self.of(search([hit(CLEAN[0])], total=500), codes=(4,)), {})
        self.assertIn("but it found 500", self.report["cannot_say"][-1])

    def test_a_partition_that_the_sink_lacks(self):
        other = [record(position, 3) for position in range(1, 8)]
        logs = self.write("log1", zdb(CLEAN)), self.write("log3", zdb(other))
        self.assertEqual(self.of(lines(CLEAN), *logs), {"absent_partitions": 7})
        for form in ("human", "html"):
            said = self.waggle("audit", "dump", *logs, "--format", form, codes=(1,))
            self.assertIn("artition 3 absent from the sink (7 records)", said)
        commands = [one | {"recordType": "COMMAND"} for one in other]
        self.assertEqual(self.of(lines(CLEAN), logs[0], self.write("log3", zdb(commands))), {})
        self.assertIn("records of partitions 2, 3: it has none", self.report["cannot_say"][-1])

    def test_a_sink_file_without_records_fails(self):
        log, full = self.write("log", zdb(CLEAN)), self.write("full", lines(CLEAN))
        (self.folder / "nothing").mkdir()
        self.write("folder/dump.ndjson", "")
        pages, error = ("[]", search([])), '{"error": {"root_cause": []}, "status": 404}'
        failed = ("", "\ufeff\r\n", gzip.compress(b""), "error: denied", error, search([])[:-1])
        for content in (*pages, *failed):
            for others in ([log],) if content in pages else ([log], [log, full]):
                self.of(content, *others)
                self.assertEqual(self.report["empty_files"], ["dump"], content)
                self.assertEqual(self.report["verdict"], "failed")
        for sink in ("/dev/null", "nothing", "folder"):
            self.assertIn(f": no record in {sink}", self.waggle("audit", sink, log, codes=(1,)))
        self.waggle("audit", log)

    def test_the_report_may_be_redirected_into_the_folder(self):
        self.write("a.ndjson", lines(CLEAN))
        self.call("sh", "-c", '"$0" audit . --format json > audit.json', WAGGLE)
        self.assertEqual(self.read_json("audit.json")["unread_files"], [])
        self.write("audit.json", b"\x28\xb5\x2f\xfd")  # a file with data is input, here in zstd
        self.call("sh", "-c", '"$0" audit . >> audit.json', WAGGLE, codes=(2,))

    def test_a_folder_gives_the_result_of_its_data_files(self):
        text = lines(CLEAN).encode()
        for number, (name, content, code) in enumerate(
            (
                ("more.csv.xz", lzma.compress(text), 2),
                ("more.zst", b"\x28\xb5\x2f\xfd", 2),
                ("partition-2.ndjson", "", 1),
                ("cut.gz", gzip.compress(text)[:12], 1),
                ("last-page.json", "[]", 0),
            )
        ):
            files = self.write(f"{number}/a.ndjson", text), self.write(f"{number}/{name}", content)
            named = self.waggle("audit", *files, codes=(code,)), self.stderr
            self.assertEqual((self.waggle("audit", number, codes=(code,)), self.stderr), named)

    def test_input_that_was_not_read_is_in_the_verdict_and_listed(self):
        self.write("in/a.ndjson", lines(CLEAN))
        last_line = ": no defect found; only the log can rule out losses\n"
        self.assertTrue(self.waggle("audit", "in").endswith(last_line))
        other = lines(record(position, 2) for position in range(1, 9))
        unread = {
            self.write("in/cut.ndjson.gz", gzip.compress(other.encode())[:-6]): True,
            self.write("in/manifest.json", '{"id": 7}'): False,
            self.write("in/.hidden.json", other): False,
            self.write("in/more.txt", other): False,
        }
        for form in ("human", "html"):
            said = self.waggle("audit", "in", "--format", form, codes=(4,))
            self.assertIn("incomplete; 3 files skipped and 1 file read only in part", said)
            for path in unread:
                self.assertIn(path, said.split("Not read completely")[1])
        self.audit("in", codes=(4,))
        self.assertEqual({f["path"]: f["partial"] for f in self.report["unread_files"]}, unread)
        said = self.waggle("audit", "in", "in/more.txt", codes=(4,))
        self.assertIn("; 2 files skipped and", said)
        self.write("only/more.txt", other)
        self.waggle("audit", "only", codes=(4,))
        self.assertIn("1 file skipped", self.stderr)

    def test_an_empty_last_page_is_no_defect(self):
        log = self.write("log", zdb(CLEAN))
        first = self.write("page1", search([hit(one) for one in CLEAN]))
        for last in ("[]", search([], total=len(CLEAN)), search([], indent=2)):
            for others in ([first], [first, log]):
                self.assertEqual(self.of(last, *others), {})
                self.assertEqual(self.report["verdict"], "passed")

    def test_other_findings(self):
        self.assertEqual(self.of(lines(CLEAN[::2]), "--unfiltered"), {"missing": 14})
        self.assertEqual(self.of(lines([*CLEAN, record(30, key=7)])), {"positions_reused": 1})
        numbered = [record(3, sequence=1), record(3, sequence=2), record(6, sequence=7)]
        wanted = {"delivered_again": 1, "sequences_changed": 1, "sequences_skipped": 4, "gaps": 2}
        self.assertEqual(self.of(lines(numbered)), wanted)
        without_id = lines([{"index": {"_index": "all"}}, CLEAN[0]] * 2)
        self.assertEqual(self.of(without_id), {"delivered_again": 1, "stored_twice": 1})

    def test_refusals(self):
        for content, code, said in (
            ("", 4, "no record was found"),
            ("a,b\n1,2\n", 2, "dump:1: it contains no records"),
            (lines([{"position": 4, "metadata": {}}]), 2, "no partitionId"),
            ('{"a":' + "[" * 9999, 2, "2,048 deep"),
            (b"\x28\xb5\x2f\xfd", 2, "compressed with zstd"),
        ):
            self.waggle("audit", self.write("dump", content), codes=(code,))
            self.assertIn(said, self.stderr)
        self.waggle("audit", self.write("dump", lines(CLEAN)), "nowhere", codes=(2,))
        env = os.environ | {"TMPDIR": "nowhere"}
        self.waggle("audit", "dump", "--sort-bytes", 1024, env=env, codes=(2,))
        self.assertIn("cannot sort in nowhere", self.stderr)

    def test_golden_files(self):
        hits = [hit(one, _version=2 if 20 < one["position"] < 25 else 1) for one in CLEAN]
        hits[7:9] = [hit(CLEAN[3], **address(CLEAN[3], version="8.7.0"))]
        files = self.write("<hits>", lines(hits) + '{"_index":\n'), self.write("log", zdb(CLEAN))
        said = self.waggle(
            "audit", *files, "--reporter", "html=h", "--reporter", "json=j", codes=(1,)
        )
        page = (self.folder / "h").read_text()
        self.golden("audit.txt", said)
        self.golden("audit.json", (self.folder / "j").read_text())
        self.golden("audit.html", page)
        self.assertIn("2 records missing from the sink", words(self.page(page).find("h1")))

    @cases.with_data("zeebe-1.2.0-two-leader-changes.zdb.json")
    def test_keys_that_zeebe_1_2_0_gave_out_twice(self):
        self.assertEqual(
            self.audit(DATA / "zeebe-1.2.0-two-leader-changes.zdb.json"), {"keys_reused": 8}
        )
        keys = [int(key) - (1 << 51) for key in re.findall(r"key (\d+)", json.dumps(self.report))]
        self.assertEqual(keys, [9, 10, 11, 12, 15, 16, 17, 18])

    @cases.with_data("zeebe-real")
    def test_real_journals_agree_with_what_zdb_prints(self):
        folders = sorted(DATA.glob("zeebe-real/v8.*"))
        self.assertTrue(folders)
        for folder in folders if cases.CAMPAIGN else folders[:1]:
            self.assertEqual(self.audit(folder), {})
            read = {file["shape"]: file["read"] for file in self.report["files"]}
            self.assertEqual(
                read, dict.fromkeys(("journal", "printed log"), self.report["records"])
            )

    def test_a_journal_of_several_segments(self):
        log = [
            record(i, value={}, brokerVersion="8.6.0", sourceRecordPosition=-1)
            for i in range(1, 61)
        ]
        self.waggle("journal", "import", self.write("log", zdb(log)), "j", "--segment-bytes", 4096)
        self.assertEqual(self.of(lines(log[:20] + log[23:]), "j"), {"missing": 3})
        segment = next(self.folder.glob("j/*-2.log"))
        segment.write_bytes(segment.read_bytes()[:500] + b"damage" + segment.read_bytes()[506:])
        self.assertEqual(set(self.audit("j")), {"broken", "log_holes"})

"""Delivered again, stored twice, skipped and lost: every format against a count from the sink."""

import copy
import http.server
import json
import random
import re
import shutil
import sys
import threading
from collections import Counter
from xml.etree import ElementTree

import cases
import pytest
from report_case import HERE, ROOT, STORED, Case, words

LABELS = ("delivered again", "stored twice", "skipped", "lost")
KEYS = tuple(label.replace(" ", "_") for label in LABELS)
EXPECT_NAMES = ("deliveredAgain", "storedTwice", "skipped", "lost")
FORMATS = ("json", "junit", "md", "html")
CONTENTS = {"contents": 'cat "${run.folder}/rows" 2>/dev/null || true'}
SERVICES = {
    "table": {"onConflict": "ignore"},
    "topic": {},
    "ring": {"capacity": 100000},
    "receiver": {},
    "search": {"duplicates": "allowed"},
}
SINKS = ("default", "contents", "unseen", *SERVICES)
LOAD = [{"process": "one-task", "rate": "1/s", "until": "4s", "trickle": "4s"}]
KILL = {"at": "3s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "5s"}
FIGURES = ".//dl[@class='figures']"
FACT = re.compile(r"! (?:n\d+ )?p(\d+) (PLUGIN_RETURN|SINK_DURABLE|SINK_HOLDS) (.*)")
EXPORT_OK, ADDED, REPLACED = 768, 0, 1  # as in sim/base/facts.h


def scenario(sink, plan, **more):
    way = "file" if sink in ("contents", "unseen") else "put"
    command = [sys.executable, "-S", str(HERE / "drawn_exporter.py"), way, plan]
    mine = {"id": "mine", "type": "stdio", "command": command}
    keys = {"workload": LOAD, "exporters": [mine]}
    if sink == "contents":
        mine["sink"] = CONTENTS
    elif sink in SERVICES:
        mine["sink"] = {"service": "store"}
        keys["services"] = [{"id": "store", "type": sink, **SERVICES[sink]}]
    return keys | more


def yaml(keys):
    return "".join(f"{key}: {json.dumps(value)}\n" for key, value in keys.items())


def number(text):
    return None if text == "unknown" else int(text.replace(",", ""))


def in_lines(text):
    found = (re.search(rf"(?m)(?:^|- |^  ){x}\\?: mine (unknown|[\d,]*\d)", text) for x in LABELS)
    return [number(match[1]) for match in found]


def in_json(part):
    return [part["figures"][key] for key in KEYS]


def in_page(page):
    """Figures that are 0 have no tile. That of a sweep has a range, followed by the sum."""
    shown = {}
    for tile in page.find(FIGURES):
        total = re.search(r"([\d,]+) in all \d+ seeds", words(tile))
        shown[words(tile.find("dt"))] = total[1] if total else words(tile.find(".//b"))
    assert "0" not in [shown.get(label.capitalize()) for label in LABELS]
    return [number(shown.get(label.capitalize(), "0")) for label in LABELS]


class Records(Case):
    def play(self, keys, *args, codes=(0, 1)):
        self.write("s.yaml", "apiVersion: waggle/v1alpha1\nname: s\n" + yaml(keys))
        args = args or ("--seed", 1, "--out", "out")
        reporters = [x for name in FORMATS for x in ("--reporter", f"{name}=r.{name}")]
        options = ("-j", 1, "--shrink", "off", "--timelines", "all", *reporters)
        return self.waggle("run", "s.yaml", *options, *args, codes=codes)

    def text(self, name):
        return (self.folder / name).read_text()

    def headline(self):
        return words(self.page(self.text("r.html")).find("h1"))

    def assert_every_format(self, terminal, wanted):
        results = self.read_json("r.json")
        summary = results["summary"][0]
        junit = ElementTree.parse(self.folder / "r.junit").findtext(".//system-out")
        shown = {
            "terminal": in_lines(terminal),
            "markdown": in_lines(self.text("r.md")),
            "junit": in_lines(junit),
            "html": in_page(self.page(self.text("r.html"))),
            "summary": in_json(summary),
            "exporter": in_json(summary["exporters"][0]),
        }
        if len(results["runs"]) == 1:
            shown["run"] = in_json(results["runs"][0])
            shown["ndjson"] = in_json(json.loads(self.text("out/results.ndjson")))
        self.assertEqual(shown, dict.fromkeys(shown, wanted))
        self.assertEqual(summary["exporters"][0]["lost"], wanted[3])

    def delivered_in_scenario(self, trace):
        """The records before the load that `verify` adds."""
        start = float(re.search(r"([\d.]+)\] ! PHASE 1 ", trace)[1])
        end = start + self.read_json("r.json")["runs"][0]["scenario_end_ns"] / 1e9
        calls = re.findall(r"([\d.]+)\] ! n\d+ p(\d+) PLUGIN_RETURN .* (\d+)$", trace, re.M)
        return {(int(p), int(position)) for at, p, position in calls if float(at) <= end}

    def count(self, sink, plan, trace, seed):
        """The four figures and the extra copies, from the file or from the sink's own events."""
        delivered, held = Counter(), Counter()
        for partition, kind, numbers in FACT.findall(trace):
            _, b, c, d = map(int, numbers.split())
            if kind == "PLUGIN_RETURN" and c == EXPORT_OK:
                delivered[int(partition), d] += 1
            elif kind == ("SINK_DURABLE" if sink == "default" else "SINK_HOLDS"):
                record = int(partition), b
                is_new = d == ADDED or (d == REPLACED and not held[record])
                held[record] += sink == "default" or is_new
        if sink == "contents":
            rows = self.text(f"out/runs/s/{seed}/storage/rows").splitlines()
            held = Counter(tuple(map(int, row.split())) for row in rows)
        skipped = {record for record in delivered if plan[record[1] % len(plan)] == "s"}
        twice = sum(copies > 1 for copies in held.values())
        lost = sum(not held[record] for record in delivered.keys() - skipped)
        again = delivered.total() - len(delivered)
        [run] = self.read_json("r.json")["runs"]
        parts = run["accounting"]["exporters"][0]["records"]
        self.assertEqual(sum(parts.values()), run["records"]["committed"])
        self.assertEqual((parts["in_sink"], parts["skipped"]), (len(+held), len(skipped)))
        skipped &= self.delivered_in_scenario(trace)
        if sink == "unseen":
            return [again, None, len(skipped), None], None
        return [again, twice, len(skipped), lost], (+held).total() - len(+held)

    def drop_expectations(self):
        """Writes the page that the run would have had without its `expect`."""
        results = self.read_json("r.json")
        run = results["runs"][0]
        run["violations"] = [v for v in run["violations"] if v["invariant"] != "expectation"]
        run["verdict"] = "failed" if run["violations"] else "passed"
        self.write("plain/results.json", json.dumps(results))
        codes = (1,) if run["violations"] else (0, 4)  # its sink may be unseen
        self.write("r.html", self.waggle("report", "plain", "--out", "-", codes=codes))

    def check_drawn(self, sink, seed):
        rng = random.Random(seed)
        faults = rng.sample("0s23", rng.randint(2, 4))
        plan = "".join(rng.sample([*faults, *"1" * 19], len(faults) + 19))
        cluster = {"partitions": rng.randint(1, 2)}
        never = [{"that": "records", "figure": name, "min": 10**9} for name in EXPECT_NAMES]
        keys = scenario(sink, plan, cluster=cluster, faults=[KILL] * rng.randint(0, 1))
        terminal = self.play(keys | {"expect": never}, "--seed", seed, "--out", "out", codes=(1,))
        answers = ("--answers", f"out/runs/s/{seed}/answers.bin")
        trace = self.waggle("replay", "s.yaml", "--seed", seed, *answers, "--trace", codes=(1,))
        wanted, extra = self.count(sink, plan, trace, seed)
        self.assert_every_format(terminal, wanted)
        self.assertEqual(self.read_json("r.json")["runs"][0]["figures"]["extra_copies"], extra)
        self.assertEqual(in_lines(trace), wanted)
        said = [re.search(f'records: {x} by exporter "mine": ([\\w,]+)', trace) for x in LABELS]
        self.assertEqual([match and number(match[1]) for match in said], wanted)
        self.drop_expectations()
        # In a search engine, the sample log shows a dropped record even if this run has none.
        is_incomplete = sink == "search" and "only some of several equal" in self.headline()
        self.assertTrue(not is_incomplete or {"0", "s"} & set(plan), plan)
        reasons = {each["reason"] for each in self.read_json("r.json")["runs"][0]["violations"]}
        has_needless_copy = "copy-without-cause" in reasons  # that finding takes the headline
        self.assertTrue(not has_needless_copy or {"2", "3"} & set(plan), plan)
        is_intact = wanted[2:] == [0, 0] and not is_incomplete and not has_needless_copy
        self.assertEqual("nothing lost" in self.headline(), is_intact)
        if wanted[3]:
            self.assertRegex(self.headline(), f" {wanted[3]:,} records? (was |were )?lost")
        return wanted

    @pytest.mark.slow
    @pytest.mark.costly
    @pytest.mark.details
    def test_drawn_exporters(self):
        seen = set()
        for seed in range(1, len(SINKS) * (12 if cases.CAMPAIGN else 1) + 1):
            with self.subTest(seed=seed, sink=SINKS[seed % len(SINKS)]):
                shutil.rmtree(self.folder / "out", ignore_errors=True)
                figures = self.check_drawn(SINKS[seed % len(SINKS)], seed)
                seen |= {(label, bool(n)) for label, n in zip(LABELS, figures, strict=True)}
        self.assertEqual(len(seen), 2 * len(LABELS), "each figure was 0 once, and once above it")

    @pytest.mark.slow
    @pytest.mark.details
    def test_sweeps_shards_and_diffs_agree(self):
        keys = scenario("contents", "1s201", faults=[KILL])
        terminal = self.play(keys, "--seeds", 2, "--out", "all")
        runs = self.read_json("r.json")["runs"]
        total = [sum(column) for column in zip(*map(in_json, runs), strict=True)]
        self.assertTrue(all(total))
        self.assert_every_format(terminal, total)
        self.assertIn("records were lost", self.headline())
        for shard in (1, 2):
            self.play(keys, "--seeds", 2, "--shard", f"{shard}/2", "--out", shard, codes=(1, 0))
        self.assertEqual(in_lines(self.waggle("merge", 1, 2, "--out", "m", codes=(1,))), total)
        self.assertEqual(in_json(self.read_json("m/results.json")["summary"][0]), total)
        self.play(scenario("contents", "1", faults=[KILL]), "--seeds", 2, "--out", "fixed")
        changes = self.waggle("diff", "all", "fixed")
        for label, before in zip(LABELS[2:], in_json(runs[0])[2:], strict=True):
            self.assertIn(f"  {label}: {before} -> 0\n", changes)

    @pytest.mark.slow
    def test_an_expectation_about_an_unknown_figure_is_a_gap(self):
        expect = [{"that": "records", "figure": "lost", "max": 0}]
        self.play(scenario("contents", "1", expect=expect), codes=(0,))
        self.assertIn("nothing lost, nothing stored twice", self.headline())
        said = self.play(scenario("unseen", "1", expect=expect), codes=(4,))
        self.assertIn("[untested: unknown-figure, exporter: mine]", " ".join(said.split()))

    @pytest.mark.details
    def test_a_real_address_is_not_seen(self):
        class Accepts(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                self.send_response(204)
                self.end_headers()

            def log_message(self, *_):
                pass

        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Accepts))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        sink = {"url": f"http://127.0.0.1:{server.server_port}"}
        hook = {"id": "mine", "type": "webhook", "sink": sink}
        keys = {"workload": [LOAD[0] | {"failures": "90%"}], "exporters": [hook]}
        said = self.play(keys, codes=(4,))
        figures = in_lines(said)
        self.assertEqual((figures[1], figures[3]), (None, None))
        self.assert_every_format(said, figures)
        self.assertIn("the number of lost records is unknown", self.headline())

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_crashed_or_stopped_run_has_no_figures(self):
        mine = {"id": "mine", "type": "faulty", "args": {"mode": "crashes", "position": 50}}
        said = self.play({"workload": LOAD, "exporters": [mine]}, codes=(1,))
        crashed = self.read_json("r.json")["runs"][0]
        self.assertEqual(in_json(crashed), [None] * 4)
        self.assertEqual(in_page(self.page(self.text("r.html"))), [None] * 4)
        self.assertRegex(said, r"(?s) unknown +unknown +unknown.*\n  lost: unknown\n")
        self.play(scenario("contents", "10"), codes=(1,))
        results = self.read_json("r.json")
        lost = results["runs"][0]["figures"]["lost"]
        results["runs"].append(crashed | {"seed": 2})
        self.write("mixed/results.json", json.dumps(results))
        html = self.waggle("report", "mixed", "--out", "-", codes=(1,))
        page = words(self.page(html).find(FIGURES))
        self.assertRegex(page, f"twice ?unknown.*Lost ?at least {lost:,}")
        self.play({"workload": LOAD, "exporters": [{"id": "mine", "type": "recorder"}]})
        stopped = self.waggle("replay", "s.yaml", "--seed", 1, "--until", "record:50")
        self.assertEqual(in_lines(stopped), [None] * 4)

    @pytest.mark.slow
    def test_reused_positions_in_external_storage(self):
        steps = [
            {"at": "2s", "do": "takeBackup", "backup": 1},
            {"at": "15s", "do": "restoreBackup", "backup": 1},
        ]
        more = {"cluster": {"backup": {"store": "simulated"}}, "steps": steps}
        keys = scenario("contents", "1", **more)
        for way, lost in (("file", 0), ("upsert", None)):
            keys["exporters"][0]["command"][-2] = way
            self.play(keys, codes=(0 if lost == 0 else 4,))
            row = self.read_json("r.json")["runs"][0]["duplicates"][0]
            again = row["causes"]["restore"]
            self.assertGreater(again, 0)
            self.assertEqual(in_json(row), [again, again if way == "file" else 0, 0, lost])
            self.assertEqual("nothing else lost" in self.headline(), lost == 0)

    @pytest.mark.slow
    def test_alerts_that_never_came_are_lost(self):
        shutil.copy(ROOT / "scenarios/services/webhook-once.yaml", self.folder)
        reporters = ("--reporter", "html=r.html", "--reporter", "md=r.md")
        for seeds in (1, 2):
            options = ("-j", 1, "--seeds", seeds, "--out", seeds, *reporters)
            self.waggle("run", "webhook-once.yaml", *options)
            runs = self.read_json(f"{seeds}/results.json")["runs"]
            lost = sum(run["counters"]["service.pager.alertsLost"] for run in runs)
            self.assertEqual(sum(run["figures"]["lost"] for run in runs), lost)
            worst = max(run["figures"]["lost"] for run in runs)
            for headline in (self.headline(), self.text("r.md").splitlines()[0]):
                self.assertRegex(headline, rf"(?i)passed.* {worst} records (were )?lost")

    @pytest.mark.slow
    def test_what_a_service_drops_or_gets_twice(self):
        for name, figure, key in (
            ("ring-buffer", "lost", "lost"),
            ("written-and-never-heard-of", "storedTwice", "stored_twice"),
        ):
            path = ROOT / f"scenarios/services/{name}.yaml"
            self.waggle("run", path, "-j", 1, "--seed", 1, "--out", name)
            run = self.read_json(f"{name}/results.json")["runs"][0]
            counted = sum(n for x, n in run["counters"].items() if x.endswith(f".{figure}"))
            self.assertGreater(counted, 0)
            self.assertEqual(run["figures"][key], counted)

    @pytest.mark.details
    def test_skip_records_count_as_skipped(self):
        mine = {"id": "mine", "type": "recorder"}
        keys = {"cluster": {"skipRecords": [20, 30]}, "workload": LOAD, "exporters": [mine]}
        self.assert_every_format(self.play(keys, codes=(0,)), [0, 0, 2, 0])

    def test_records_after_a_loss_still_count_once_the_exporter_is_enabled_again(self):
        steps = [
            {"at": at, "do": do, "exporter": "mine"}
            for at, do in (("6s", "disableExporter"), ("12s", "enableExporter"))
        ]
        mine = {"id": "mine", "type": "faulty", "args": {"mode": "loses", "nth": 5, "times": 7}}
        tolerate = [
            {"invariant": name, "exporter": "mine", "max": 20, "reason": "it loses records"}
            for name in ("ack-soundness", "export-at-least-once")
        ]
        keys = {"workload": LOAD, "exporters": [mine], "steps": steps, "tolerate": tolerate}
        self.play(keys | {"cluster": {"partitions": 1}, "verify": "brief"})
        (run,) = self.read_json("r.json")["runs"]
        (row,) = run["duplicates"]
        self.assertGreaterEqual(run["figures"]["lost"], 7)
        self.assertEqual(row["accepted"], row["delivered"] - row["count"])

    @pytest.mark.slow
    @pytest.mark.details
    def test_the_two_ratios_have_their_own_names(self):
        keys = {"workload": LOAD, "exporters": [{"id": "mine", "type": "recorder"}]}
        keys["faults"] = [KILL]
        self.play(keys)
        row = self.read_json("r.json")["runs"][0]["duplicates"][0]
        per_delivery, per_record = (float(row[x][:-1]) for x in ("per_delivery", "per_record"))
        deliveries = row["delivered"] - row["added"]["delivered"]
        self.assertAlmostEqual(per_delivery, 100 * row["count"] / deliveries, places=3)
        records = row["accepted"] - row["added"]["delivered"]
        self.assertAlmostEqual(per_record, 100 * row["count"] / records, places=3)
        between = f"{(per_delivery + per_record) / 2:.2f}%"
        bound = {"that": "duplicates.ratio", "max": between}
        self.play(keys | {"expect": [bound | {"per": "delivery"}]}, codes=(0,))
        said = self.play(keys | {"expect": [bound]}, codes=(1,))
        both = f"{row['per_record']} per record; `per: delivery` gives {row['per_delivery']}"
        self.assertIn(both, said)

    @pytest.mark.slow
    def test_checks_that_were_not_made_qualify_a_pass(self):
        self.play(scenario("default", "1"), codes=(0,))
        results = self.read_json("r.json")
        entry = {"check": "record-sequence", "exporter": "mine", "reason": "why", "count": 3}
        results["runs"][0]["not_checked"] = [entry]
        for seeds in (1, 2):
            runs = [results["runs"][0] | {"seed": seed} for seed in range(seeds)]
            self.write("n/results.json", json.dumps(results | {"runs": runs}))
            self.write("r.html", self.waggle("report", "n", "--out", "-"))
            summary = self.page(self.text("r.html")).find("dl[@class='overview']")
            self.assertRegex(words(summary), "not checked ?record-sequence for mine")
            self.assertNotIn("nothing lost", self.headline())
            line = f"record-sequence for exporter mine, {3 * seeds} times in {seeds} run"
            self.assertIn(line, words(self.page(self.text("r.html"))))

    @pytest.mark.slow
    def test_excused_failures_are_counted_and_leave_the_headline(self):
        self.play(scenario("default", "1"), codes=(0,))
        results = self.read_json("r.json")
        entry = {"check": "backup-end", "exporter": None, "reason": "why", "count": 3}
        excused = [[entry | {"evaluations": 10}], [], [entry | {"evaluations": 30}]]
        runs = [results["runs"][0] | {"seed": i, "excused": e} for i, e in enumerate(excused)]
        self.write("n/results.json", json.dumps(results | {"runs": runs}))
        self.write("r.html", self.waggle("report", "n", "--out", "-"))
        self.assertIn("nothing lost", self.headline())
        line = "backup-end reported no failure, because why (in 2 of 3 runs: 6 times in 40 checks)"
        self.assertIn(line, self.text("r.html"))

    @pytest.mark.details
    def test_the_summary_leaves_out_what_was_excused_in_the_engine(self):
        args = {"index": {"createTemplate": False}}
        keys = {
            "workload": LOAD,
            "services": [{"id": "es", "type": "search"}],
            "exporters": [
                {"id": "mine", "type": "elasticsearch", "args": args, "sink": {"service": "es"}}
            ],
            "faults": [{"at": "1s", "fault": "broker.kill", "target": {"leaderOf": 1}}],
        }
        said = self.play(keys, codes=(0,))
        self.assertIn("excused: search-layout", said)
        self.assertNotIn("excused: answers", said)
        checks = {entry["check"] for entry in self.read_json("r.json")["runs"][0]["excused"]}
        self.assertLessEqual({"answers", "search-layout"}, checks)
        said = self.play(keys, "--seed", 1, "--out", "all", "--coverage", codes=(0,))
        self.assertIn("excused: answers", said)

    @pytest.mark.details
    def test_a_disabled_exporter_qualifies_a_pass(self):
        exporters = [{"id": name, "type": "recorder"} for name in ("mine", "other")]
        steps = [{"at": "2s", "do": "disableExporter", "exporter": "mine"}]
        said = self.play({"workload": LOAD, "exporters": exporters, "steps": steps}, codes=(0,))
        missed = self.read_json("r.json")["runs"][0]["figures"]["missed"]
        junit = ElementTree.parse(self.folder / "r.junit").findtext(".//system-out")
        for text in (said, junit):
            self.assertIn(f"missed while disabled: mine {missed:,}, other 0", text)
        for headline in (self.headline(), self.text("r.md").splitlines()[0]):
            self.assertRegex(headline, f"{missed:,} records (were )?missed ")

    @pytest.mark.details
    def test_losses_of_a_disabled_exporter_are_a_share_of_all_it_got(self):
        mine = {"id": "mine", "type": "faulty", "args": {"mode": "loses", "nth": 5, "times": 7}}
        steps = [{"at": "3s", "do": "disableExporter", "exporter": "mine"}]
        said = self.play({"workload": LOAD, "exporters": [mine], "steps": steps}, codes=(1,))
        delivered = self.read_json("r.json")["summary"][0]["exporters"][0]["delivered"]
        self.assertIn(f"lost: mine 7 of {delivered:,} records", said)

    @pytest.mark.details
    def test_a_stored_lower_bound_is_reported(self):
        keys = {"workload": LOAD, "exporters": [{"id": "mine", "type": "recorder"}]}
        self.play(keys, "--seeds", 1, "--out", "stored")
        bound = '"stored_twice": null, "at_least": {"stored_twice": 7}'
        for path in self.folder.glob("stored/*.*json"):
            path.write_text(re.sub(r'"stored_twice": ?0', bound, path.read_text()))
        merged = self.waggle("merge", "stored", "--out", "merged")
        self.assertIn("stored twice: mine at least 7", merged)

    @pytest.mark.slow
    @pytest.mark.details
    def test_shards_of_an_earlier_version_merge(self):
        mine = {"id": "mine", "type": "recorder"}
        keys = {"workload": LOAD, "exporters": [mine], "faults": [KILL]}
        for shard in (1, 2):
            self.play(keys, "--seeds", 6, "--shard", f"{shard}/2", "--out", shard)
        again = in_lines(self.waggle("merge", 1, 2, "--out", "new"))[0]
        for path in self.folder.glob("2/*.*json"):
            path.write_text(re.sub(r'"figures": ?\{[^}]*\}', '"x": 0', path.read_text()))
        merged = self.waggle("merge", 1, 2, "--out", "mixed")
        self.assertRegex(merged, rf"again: mine {again:,};.*\n  stored twice: mine at least \d")
        self.assertIn("\n  lost: mine unknown\n", merged)
        summary = self.read_json("mixed/results.json")["summary"][0]
        self.assertEqual(in_json(summary), [again, None, None, None])

    def test_results_of_an_earlier_version_claim_no_zero(self):
        results = json.loads((STORED / "results.json").read_text())
        passed = results["runs"][0] | {"verdict": "passed", "violations": []}
        self.assertNotIn("figures", passed)
        for row in passed["duplicates"]:
            row.pop("lost", None)
        self.write("old/results.json", json.dumps(results | {"runs": [passed]}))
        self.write("r.html", self.waggle("report", "old", "--out", "-"))
        wanted = [passed["records"]["duplicates"], None, None, None]
        self.assertEqual(in_page(self.page(self.text("r.html"))), wanted)
        self.assertIn("the number of lost records is unknown", self.headline())
        newer = copy.deepcopy(passed)
        for row in newer["duplicates"]:
            row["figures"] = dict.fromkeys(KEYS, 0) | {"delivered_again": row["count"]}
        self.write("new/results.json", json.dumps(results | {"runs": [newer]}))
        self.assertNotIn("->", self.waggle("diff", "old", "new"))

"""What reports say of real runs, against their traces and against what their scenarios force."""

import json
import re

import pytest
from report_case import Case, words

LOAD = "workload: [{ process: one-task, rate: 2/s, until: 40s }]\n"
KILL = "faults: [{ at: 20s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }]\n"
LINE = r"^\[ *([\d.]+)\] . (?:n\d+ )?(?:p1 )?(PHASE|APPEND|COMMIT|SINK_DURABLE) ([-\d ]+)"


def exporter(args, sink="{}"):
    return f"exporters: [{{ id: mine, type: faulty, args: {{ {args} }}, sink: {sink} }}]\n"


class Figures(Case):
    def trace(self):
        """When each record was committed, and when a flush of it began first, in seconds."""
        text = self.waggle("replay", "s.yaml", "--seed", 1, "--trace", codes=(0, 1))
        entries, committed, stored, done, start = {}, {}, {}, 0, 0
        for at, kind, numbers in re.findall(LINE, text, re.M):
            a, b, c, d = map(int, numbers.split())
            if kind == "PHASE" and a == 1:
                start = float(at)
            elif kind == "APPEND":
                entries[a] = range(max(c, 1), d + 1)
            elif kind == "SINK_DURABLE":
                stored.setdefault(b, float(at) - start)
            while kind == "COMMIT" and done < a:
                done += 1
                committed |= dict.fromkeys(entries[done], float(at) - start)
        return committed, stored

    @pytest.mark.slow
    @pytest.mark.details
    def test_delays_and_duplicates(self):
        mine = exporter("bulk: { size: 70, delay: 2 }", "{ latency: { base: 200ms, jitter: 0s } }")
        said = self.run_scenario(LOAD + KILL + mine)
        run = self.read_json("out/results.json")["runs"][0]
        committed, stored = self.trace()
        own = [position for position, at in stored.items() if at * 1e9 <= run["scenario_end_ns"]]
        delays = sorted(stored[position] + 0.2 - committed[position] for position in own)
        latency = run["latency"][0]
        self.assertEqual(latency["records"], len(delays))
        for key, share in (("median_ns", 0.5), ("p99_ns", 0.99)):
            self.assertAlmostEqual(
                latency[key] / 1e9 / delays[int(share * len(delays))], 1, delta=0.035
            )
        self.assertAlmostEqual(latency["max_ns"] / 1e9, delays[-1], delta=0.001)
        self.assertIn(
            f"\n  delivered again: mine {run['records']['duplicates']:,}; all due to failover\n",
            said,
        )

    @pytest.mark.slow
    def test_sums_over_seeds(self):
        self.run_scenario(LOAD + KILL + exporter(""), "--seeds", 3, "--out", "out")
        results = self.read_json("out/results.json")
        runs, total = results["runs"], results["summary"][0]["exporters"][0]
        latencies = [run["latency"][0] for run in runs]
        self.assertEqual(total["duplicates"], sum(run["records"]["duplicates"] for run in runs))
        self.assertEqual(total["latency"]["records"], sum(one["records"] for one in latencies))
        self.assertEqual(total["latency"]["max_ns"], max(one["max_ns"] for one in latencies))
        medians = sorted(one["median_ns"] for one in latencies)
        self.assertTrue(medians[0] <= total["latency"]["median_ns"] <= medians[-1])

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_loss_and_its_last_moments(self):
        said = self.run_scenario(
            LOAD + KILL + exporter("mode: acks-early, bulk: { size: 5000, delay: 12 }"), code=1
        )
        run = self.read_json("out/results.json")["runs"][0]
        committed, stored = self.trace()
        lost = sorted(set(committed) - set(stored))
        wanted = {"count": len(lost), "acknowledged": len(lost), "first": lost[0], "last": lost[-1]}
        self.assertEqual(run["duplicates"][0]["lost"], wanted)
        story = self.read_json("out/runs/s/1/story.json")
        text = (self.folder / "out/runs/s/1/last-moments.txt").read_text()
        steps = (
            f"wrote record {lost[0]:,}.*committed.*received the record.*acknowledged.*learned from"
        )
        self.assertRegex(text, rf"(?s){steps}.*0:20.000 \* Broker 0 was killed.*not delivered.* ! ")
        self.assertLess(text.count("\n"), 60)
        commit = next(moment for moment in story["moments"] if "committed" in moment["text"])
        self.assertAlmostEqual(commit["at_ns"] / 1e9, committed[lost[0]], delta=1e-5)
        violation = next(v for v in run["violations"] if v["invariant"] == "export-at-least-once")
        self.assertEqual(story["moments"][-1]["at_ns"], violation["at_ns"])
        self.assertEqual(sum(b["count"] for b in story["bursts"]), run["records"]["duplicates"])
        self.assertEqual(story["partitions"][0]["exporters"][0]["unstored"][-1], len(lost))
        self.assertRegex(said, r"\n  page +out/report\.html\n")
        page = (self.folder / "out/report.html").read_text()
        self.assertEqual(page, self.waggle("report", "out", "--out", "-", codes=(1,)))
        self.assertIn(f"; {len(lost):,} records were lost", words(self.page(page).find("h1")))
        self.run_scenario(LOAD + exporter(""))
        self.assertFalse((self.folder / "out/report.html").exists())

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_crash_has_last_moments_and_is_new(self):
        self.run_scenario(LOAD + KILL + exporter(""), "--seed", 1)
        said = self.run_scenario(
            LOAD + KILL + exporter("mode: crashes, position: 3000"), "--seed", 1, code=1
        )
        out = self.folder / re.search(r"\n  page +(.*)/report\.html", said)[1]
        text = (out / "runs/s/1/last-moments.txt").read_text()
        self.assertRegex(
            text, "(?s)0:20.000 +Broker 0 was killed.*became the leader.*! plugin-crash"
        )
        page = words(self.page((out / "report.html").read_text()))
        self.assertRegex(page, "Exporter mine crashed.*This is new.*Broker 0 was killed")

    @pytest.mark.slow
    @pytest.mark.details
    def test_who_holds_the_log(self):
        two = "exporters: [{ id: a, type: recorder }, { id: b, type: recorder }]\n"
        for fault, holder in (
            ("sink.down, exporter: b", "held by b"),
            ("sink.slow, exporter: a", "held by a"),
            ("sink.slow, latency: 100s, exporter: b", "held by b"),
            ("network.messageLoss", "held by outdated exporter positions on a follower"),
            ("exporting.pause", "held by an exporting pause"),
            ("sink.slow, latency: 1us", "kept until the next snapshot"),
        ):
            faults = f"faults: [{{ at: 5s, for: 100s, fault: {fault} }}]\n"
            said = self.run_scenario(LOAD.replace("40s", "100s") + two + faults)
            self.assertRegex(said, rf"\n  largest log: \d.0 MiB .*; old records were {holder}\b")
            for log in self.read_json("out/results.json")["runs"][0]["retention"]:
                unused = log["log_bytes"]["peak"] - log["used_bytes"]["peak"]
                self.assertTrue(1 << 20 < unused < 2.1 * (1 << 20), log)  # the next is prepared

    def peaks(self):
        logs = self.read_json("out/results.json")["runs"][0]["retention"]
        return [(log["log_bytes"]["peak"], log["peak"].get("held_by")) for log in logs]

    @pytest.mark.slow
    def test_an_exporter_that_changes_no_peak_holds_no_log(self):
        load = LOAD.replace("2/s, until: 40s", "5/s, until: 100s")
        for fault in (
            "at: 55s, fault: cluster.powerLoss, for: 5s",
            "at: 5s, fault: sink.down, for: 25s",
        ):
            self.run_scenario(load + exporter("") + f"faults: [{{ {fault} }}]\n")
            peaks = self.peaks()
            self.run_scenario(load + (f"faults: [{{ {fault} }}]\n" if "power" in fault else ""))
            self.assertEqual(peaks[0], self.peaks()[0])  # followers learn positions late
            self.assertEqual({holder for _, holder in peaks}, {None})

    @pytest.mark.slow
    @pytest.mark.details
    def test_outdated_positions_name_no_exporter(self):
        load = "cluster: { distributionInterval: 5m }\n" + LOAD.replace("40s", "100s")
        self.run_scenario(load + exporter(""))
        self.assertEqual({holder for _, holder in self.peaks()}, {None})
        logs = self.read_json("out/results.json")["runs"][0]["retention"]
        self.assertEqual(sum("outdated_positions_bytes" in log["peak"] for log in logs), 2)
        said = self.waggle("replay", "s.yaml", "--seed", 1)
        self.assertRegex(said, r"lowest exporter position \d+ \(exporter mine\)")
        self.assertNotIn("held by mine", said)

    @pytest.mark.slow
    def test_an_exporter_that_never_acknowledges_holds_the_log(self):
        faults = "faults: [{ at: 0s, fault: sink.down, for: 150s }]\n"
        self.run_scenario(LOAD.replace("40s", "150s") + exporter("") + faults)
        self.assertEqual({holder for _, holder in self.peaks()}, {"mine"})

    @pytest.mark.slow
    def test_the_peak_is_that_of_the_segment_files(self):
        load = LOAD.replace("2/s, until: 40s", "20/s, until: 62s")
        self.run_scenario(f"cluster: {{ logSegmentSize: 64KiB }}\n{load}")
        trace = self.waggle("replay", "s.yaml", "--seed", 1, "--trace")
        files, most = [0, 0, 0], [0, 0, 0]
        change = r"! n(\d) (?:DISK_RESIZE \d+ 65536 |(DISK_REMOVED).*-deleted)"
        for broker, removed in re.findall(change, trace):
            files[int(broker)] += -1 if removed else 1
            most = list(map(max, most, files, strict=True))
        self.assertEqual([peak for peak, _ in self.peaks()], [count << 16 for count in most])
        page = words(self.page(self.waggle("report", "out", "--out", "-")))
        shown = re.search(r"The log grew to ([\d.]+).*Largest log([\d.]+)", page)
        self.assertEqual(shown[1], shown[2])

    @pytest.mark.slow
    def test_causes_name_the_event_that_lost_the_position(self):
        load = LOAD.replace("40s", "60s")
        cut = "{ at: 45s, fault: cluster.powerLoss, for: 5s }"
        for seed in (1, 2, 3):
            causes = []
            for faults in (KILL, KILL.replace("}]", f"}}, {cut}]")):
                self.run_scenario(load + faults + exporter(""), "--seed", seed, "--out", "out")
                row = self.read_json("out/results.json")["runs"][0]["duplicates"][0]
                causes.append({cause: count for cause, count in row["causes"].items() if count})
            self.assertEqual(set(causes[1]), {"failover", "power_loss"})
            self.assertEqual(causes[1]["failover"], causes[0]["failover"])

    @pytest.mark.slow
    @pytest.mark.details
    def test_used_bytes_show_in_large_segments(self):
        said = self.run_scenario(f"cluster: {{ preset: zeebe }}\n{LOAD}{exporter('')}")
        self.assertRegex(said, r"largest log: 256.0 MiB \(\d\d?\.\d MiB used")

    @pytest.mark.slow
    def test_a_green_run_is_made_again_for_its_charts(self):
        scenario = LOAD + KILL + exporter("")
        self.run_scenario(scenario, "--seed", 1, "--out", "bare", "--reporter", "html=bare.html")
        self.run_scenario(scenario, "--seed", 1, "--out", "kept", "--timelines", "all")
        page = (self.folder / "bare.html").read_text()
        self.assertEqual(page, self.waggle("report", "kept", "--out", "-"))
        self.assertIn("Every burst of duplicates is within its bound", page)
        stored = self.folder / "bare/scenarios/s.yaml"
        stored.write_text(stored.read_text().replace("broker.kill", "broker.stop"))
        self.assertIn("There are no charts", self.waggle("report", "bare", "--out", "-"))

    @pytest.mark.slow
    def test_a_run_that_another_release_has_hashed_keeps_its_charts(self):
        self.run_scenario(LOAD + KILL + exporter(""))
        results = self.read_json("out/results.json")
        run = results["runs"][0]
        run["hash"] = run["claim_hash"] = "0123456789abcdef"
        run["counters"]["memory.peakBytes"] += 1
        self.write("out/results.json", json.dumps(results))
        self.assertIn("Every burst of duplicates", self.waggle("report", "out", "--out", "-"))
        run["events"] += 1
        self.write("out/results.json", json.dumps(results))
        self.assertIn("There are no charts", self.waggle("report", "out", "--out", "-"))

    @pytest.mark.details
    def test_a_refused_restore_is_told(self):
        store = "cluster: { backup: { store: simulated } }\n"
        restore = "steps: [{ at: 10s, do: restoreBackup }]\n"
        said = self.run_scenario(store + LOAD + restore, code=4)
        for text in (said, self.waggle("report", "out", "--out", "-", codes=(4,))):
            self.assertIn("at 0:10) failed: restore rejected: no backup is complete", text)
        self.assertEqual(said.count("no backup is complete"), 2)  # details and summary
        older = self.read_json("out/results.json")
        del older["runs"][0]["step_issues"]
        self.write("out/results.json", json.dumps(older))
        page = self.waggle("report", "out", "--out", "-", codes=(4,))
        self.assertIn("restore rejected at 0:10: no backup is complete", page)

    @pytest.mark.slow
    def test_an_audit_of_what_a_run_exported_agrees_with_its_judges(self):
        self.run_scenario(
            f"cluster: {{ partitions: 2 }}\n{LOAD}{KILL}exporters: [{{ id: file, type: ndjson }}]\n"
        )
        records = self.read_json("out/results.json")["runs"][0]["records"]
        said = self.waggle("audit", "--unfiltered", *self.folder.glob("out/**/partition-*.ndjson"))
        self.assertIn(f"\n{records['committed']:,} records: no defect found", said)
        self.assertIn(f"\n{records['duplicates']:,} records delivered again", said)

"""`waggle capacity`: a small cluster against its exact run, and answers that are not numbers."""

import re
import socket

import cases
import pytest
from capacity_case import HEAD, CapacityCase
from report_case import words

LOAD = "workload: [{ process: one-task, rate: 2/s, variables: 1KiB, until: 1h }]\n"
SEARCH = "exporters: [{ id: es, type: elasticsearch, args: { bulk: { size: 100 } } }]\n"
# The short runs of an estimate take less time with one replica.
SINGLE = "brokers: 1, replicationFactor: 1"
SLOW = f"cluster: {{ {SINGLE}, exportRate: 150/s }}\n"


class Capacity(CapacityCase):
    @pytest.mark.campaign  # another deployment; CI has capacity_property_suite.py
    def test_a_small_cluster_is_within_a_tenth(self):
        self.assert_within_a_tenth(
            "cluster: { partitions: 2, logSegmentSize: 128KiB, disk: { size: 36MiB },\n"
            "           exportRate: 150/s }\n" + LOAD.replace("2/s", "4/s") + SEARCH,
            "10m",
        )

    @pytest.mark.campaign  # another deployment; CI has capacity_property_suite.py
    def test_failovers_cause_duplicates_in_the_range(self):
        text = "cluster: { exportRate: 1000/s }\nverify: brief\n" + SEARCH
        text += "workload: [{ process: one-task, rate: 8/s, until: 35s }]\n"
        answer = self.answer(text)
        self.assertAlmostEqual(answer["measured"]["export_rate"], 1000, delta=30)
        (expected,) = answer["failover_duplicates"]
        counts = []
        for at in range(16, 31, 2):
            kill = f"faults: [{{ at: {at}s, fault: broker.kill, target: {{ leaderOf: 1 }} }}]\n"
            self.run_scenario(text + kill)
            counts.append(self.read_json("out/results.json")["runs"][0]["records"]["duplicates"])
        self.assertLessEqual(max(counts), expected["max"])
        self.assertGreater(max(counts), expected["max"] / 2)
        self.assertAlmostEqual(sum(counts) / len(counts) / expected["typical"], 1, delta=0.3)

    @pytest.mark.slow
    def test_it_says_how_it_got_there(self):
        outage = "faults: [{ at: 1m, fault: service.refused, for: 3h },\n"
        outage += "         { at: 4h, fault: service.slow, for: 5h }]\n"
        said = self.capacity(SLOW + LOAD + SEARCH + outage)
        self.assertRegex(said, r"extrapolated from 4 short runs .* `costs: production`")
        self.assertIn("after an outage of 3 h, which fills the disks", said)
        self.assertIn("run s-exact.yaml\n", said)
        exact = (self.folder / "s-exact.yaml").read_text()
        self.assertIn("  costs: production\n", exact)
        self.assertIn("    for: 3h\n", exact)
        self.assertEqual(self.capacity(SLOW + LOAD + SEARCH + outage), said)

    @pytest.mark.slow
    def test_only_a_fault_of_all_requests_is_an_outage(self):
        faults = "faults: [{ at: 1m, fault: service.busy, probability: 100%, for: 3h },\n"
        faults += "         { at: 4h, fault: service.error, probability: 5%, for: 5h }]\n"
        self.assertIn("after an outage of 3 h", self.capacity(SLOW + LOAD + SEARCH + faults))

    @pytest.mark.slow
    def test_recovery_without_reserved_space_is_uncertain(self):
        disk = "disk: { size: 64MiB, freeSpace: { processing: 0B, replication: 0B } }"
        text = f"cluster: {{ {SINGLE}, exportRate: 150/s, {disk} }}\n" + LOAD + SEARCH
        self.assertRegex(self.capacity(text, "--outage", "3h"), r"catch-up +possibly never after")

    @pytest.mark.slow
    def test_an_exporter_that_is_slower_than_the_load(self):
        disk = "logSegmentSize: 128KiB, disk: { size: 8MiB }"
        text = f"cluster: {{ {SINGLE}, exportRate: 40/s, {disk} }}\n"
        answer = self.answer(text + LOAD + SEARCH)
        self.assertEqual((answer["outage"]["catches_up"], answer["steady_bytes"]), (False, None))
        self.assertRegex(self.capacity(text + LOAD + SEARCH), r"catch-up +never because")
        self.run_scenario(text + LOAD.replace("1h", "8m") + SEARCH + "verify: brief\n")
        full = self.read_json("out/results.json")["runs"][0]["usage"]["full"]
        self.assertAlmostEqual(answer["full_without_outage_ns"] / full["from_ns"], 1, delta=0.2)

    @pytest.mark.slow
    def test_what_it_cannot_extrapolate_is_unknown(self):
        write = "write: { enabled: true, throttling: { enabled: true } }"
        cluster = f"cluster: {{ {SINGLE}, exportRate: 150/s, flowControl: {{ {write} }} }}\n"
        said = self.capacity(cluster + LOAD + SEARCH, codes=(4,))
        self.assertRegex(said, r"longest outage +unknown\n")
        self.assertIn("note 1: write throttling", said)

    @pytest.mark.slow
    def test_without_exporters_there_is_no_outage(self):
        answer = self.answer(LOAD.replace("2/s", "50/s"))
        self.assertEqual((answer["outage"], answer["failover_duplicates"]), (None, []))
        self.assertGreater(answer["needed_disk_bytes"], answer["steady_bytes"])

    def test_a_run_that_is_cut_short_gives_no_figures(self):
        for mode, invariant in (("acks-ahead", "ack-"), ("crashes", "plugin-crash")):
            with self.subTest(mode):
                faulty = (
                    f"exporters: [{{ id: f, type: faulty, args: {{ mode: {mode}, nth: 200 }} }}]"
                )
                said = self.capacity(LOAD + faulty, codes=(4,))
                self.assertRegex(said, r"disk size needed +unknown")
                self.assertIn(f"note 1: a short run violated {invariant}", said)

    def test_a_used_up_time_budget_names_the_option(self):
        said = self.capacity(LOAD + SEARCH, "--time-budget", "1us", codes=(4,))
        self.assertIn("--time-budget allows more", said)

    @pytest.mark.slow
    def test_a_load_with_hardly_any_instances(self):
        low, high = (self.answer(SLOW + LOAD.replace("2/s", r) + SEARCH) for r in ("1/h", "1/s"))
        self.assertNotIn("invalid", str(low["notes"]))
        self.assertIn("too few instances", str(low["caveats"]["disk"]))
        self.assertAlmostEqual(3600 * low["measured"]["instances_per_second"], 1, delta=0.01)
        ratio = high["sinks"][0]["bytes_per_day"] / low["sinks"][0]["bytes_per_day"]
        self.assertAlmostEqual(ratio / 3600, 1, delta=0.15)

    @pytest.mark.slow
    def test_the_first_sentence_says_what_is_unknown(self):
        one = 'cluster: { version: "8.9", brokers: 1, replicationFactor: 1, exportRate: '
        backup = "backup: { store: simulated, continuous: true, every: 5m, bandwidth: 16KiB }"
        write = "flowControl: { write: { enabled: true, throttling: { enabled: true } } }"
        faulty = "exporters: [{ id: f, type: faulty, args: { mode: never-acks, nth: 200 } }]"
        for cluster, exporter, reason in (
            ("150/s", faulty, "short run"),
            (f"150/s, {backup}", SEARCH, "backup"),
            (f"150/s, {write}", SEARCH, "write throttling"),
            (f"50/s, {write}", SEARCH, "write throttling"),
        )[: None if cases.CAMPAIGN else 3]:
            with self.subTest(cluster):
                text = f"{one}{cluster} }}\n{LOAD}{exporter}"
                words = ("--outage", "1m", "--reporter", "html=p.html")
                said = self.capacity(text, *words, codes=(4,))
                self.assertRegex(said, f"It is unknown whether .* because .*{reason}")
                self.assertRegex(said, f"note .*{reason}.*\n +.*The real (disk use|figures)")
                self.assertIn("Page: p.html", said)
                self.assertNotIn("None, under", (self.folder / "p.html").read_text())

    @pytest.mark.slow
    def test_the_safe_outage_is_rounded_down(self):
        for size in (1300, 1330):
            cluster = f"cluster: {{ {SINGLE}, exportRate: 150/s, disk: {{ size: {size}MiB }} }}\n"
            text = cluster + LOAD.replace(", variables: 1KiB", "")
            text += "exporters: [{ id: mine, type: recorder, args: { bulk: { size: 100 } } }]"
            hours = self.answer(text)["safe_outage_ns"] / 3.6e12
            shown = float(re.search(r"ends within ([\d.]+) h", self.capacity(text))[1])
            self.assertAlmostEqual(hours - shown, 0.05, delta=0.0503)

    def test_a_real_server_is_not_contacted(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            sink = f'sink: {{ url: "http://127.0.0.1:{server.getsockname()[1]}" }}'
            self.capacity(
                LOAD + f"exporters: [{{ id: es, type: elasticsearch, {sink} }}]", codes=(2,)
            )
            self.assertIn("has a `sink.url`", self.stderr)
            server.setblocking(False)
            self.assertRaises(BlockingIOError, server.accept)

    @pytest.mark.slow
    def test_continuous_backups_and_the_advised_changes(self):
        text = LOAD + 'cluster: { version: "8.9", brokers: 1, replicationFactor: 1,\n'
        text += (
            "  disk: { size: 32Mi }, backup: { store: simulated, continuous: true, every: PT1H } }"
        )
        answer = self.answer(text)
        self.assertGreater(answer["steady_bytes"], answer["measured"]["log_bytes_per_hour"])
        self.assertRegex((self.folder / "s-exact.yaml").read_text(), r"(?s)every: 1h.*continuous")
        self.assertEqual([change["from"] for change in answer["changes"]], ["32Mi", "PT1H"])
        for change in answer["changes"]:
            self.assertIn("large enough", self.capacity(text.replace(change["from"], change["to"])))

    @pytest.mark.slow
    def test_the_text_and_the_page_name_what_is_left_out_and_what_it_affects(self):
        text = "cluster: { exportRate: 150/s, brokers: 1, replicationFactor: 1 }\n" + LOAD
        text += "exporters: [{ id: db, type: rdbms }]\nsteps: [{ at: 1m, do: takeSnapshot }]\n"
        text += 'caveats: [{ text: "a <small> volume, as guessed", outage: lower }]\n'
        said = self.capacity(text, "--reporter", "html=new/page.html")
        self.assertRegex(said, r"note 1: a <small> .*\n +The real longest outage may be lower")
        self.assertEqual(said.count("a <small> volume"), 1)
        self.assertRegex(said, r"note 2: .* steps .*\n.* number of duplicates may be higher")
        page = self.page((self.folder / "new/page.html").read_text())
        self.assertIn(f"\n{words(page.find('h1'))}.\n", said)
        for figure in page.findall("dl/div"):
            name = words(figure.find("dt")).lower()
            self.assertIn(f"{name:17} {words(figure.find('dd/b'))} ", said)
        self.assertEqual(words(page).count("a <small> volume"), 1)
        self.assertIn("volume, as guessed. The real longest outage may be lower.", words(page))
        self.assertIn("limit: ", words(page.find("div[@class='chart']")))
        self.assertIn(re.search(r"db: 0 to (\S+)", said)[1], words(page))
        self.assertIn(re.search(r"db: (.* per day)", said)[1], words(page))

    @pytest.mark.slow
    def test_edits_of_the_exact_run_are_kept(self):
        exact = self.folder / "s-exact.yaml"
        self.capacity(SLOW + LOAD)
        self.capacity(SLOW + LOAD)
        self.assertEqual(list(self.folder.glob("*.bak")), [])
        edited = exact.read_text().replace("    size: ", "    size: 1", 1)
        exact.write_text(edited)
        self.write("s-exact.yaml.1.bak", "older")
        self.capacity(SLOW + LOAD)
        self.assertIn("saved as s-exact.yaml.2.bak", self.stderr)
        self.assertEqual((self.folder / "s-exact.yaml.2.bak").read_text(), edited)
        self.assertNotEqual(exact.read_text(), edited)

    def test_out_does_not_replace_helm_values(self):
        values = "orchestration:\n  clusterSize: 3\n"
        for name in ("values.yaml", "prod.yaml"):
            self.write(name, values)
        for given, message in (("values.yaml", "an input"), ("prod.yaml", "not a scenario")):
            self.waggle("capacity", "--out", "values.yaml", given, "--rate", "1/s", codes=(2,))
            self.assertIn(message, self.stderr)
            self.assertEqual((self.folder / "values.yaml").read_text(), values)

    def test_bad_input(self):
        self.write("s-exact.yaml", "mine")
        for text, args, message in (
            (SEARCH + "duration: 1m\n", (), "has no `workload`"),
            (LOAD, ("--outage", "soon"), "--outage takes a duration"),
            (LOAD, ("--outage", "15d"), "from 1s to 14d"),
            (LOAD, ("--time-budget", "0s"), "--time-budget takes a duration"),
            (LOAD, ("--out", "s.yaml"), "s.yaml"),
            (LOAD, ("--reporter", "junit=x"), "--reporter takes one html=FILE"),
            (LOAD, ("--out", "x", "--reporter", "html=s.yaml"), "s.yaml"),
            (LOAD, ("--out", "same", "--reporter", "html=same"), "same"),
            (LOAD, (), "s-exact.yaml already exists"),
        ):
            with self.subTest(message):
                self.assertEqual(self.capacity(text, *args, codes=(2,)), "")
                self.assertIn(message, self.stderr)
                self.assertTrue((self.folder / "s.yaml").read_text().startswith(HEAD + text))
        self.assertEqual((self.folder / "s-exact.yaml").read_text(), "mine")

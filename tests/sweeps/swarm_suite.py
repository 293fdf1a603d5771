"""`waggle swarm`: drawn runs replay, shrink, resume and merge like any other."""

import re
import shutil

import pytest
from sweep_case import GREEN, LOAD, RED, ROOT, SMALL, Case

pytestmark = pytest.mark.no_extra_runs

# Each must occur in some scenario.
FEATURES = [
    *("user: ", "subprocess: ", "timer: ", "message: ", "parallel: ", "choose: ", "forEach: "),
    *("sequential: ", "boundary: ", "bpmn: ", "clients: ", "burst: ", "over: ", "poison: "),
    *("mistakes: ", "redeploy: ", "flowControl: ", "continuous: ", "initializeFrom: "),
    *("sinks: dump", "type: faulty", "type: camunda", "type: elasticsearch", "type: table"),
    *('version: "8.10"', "replicationFactor: 5", "after: [", "strength: wide"),
    *("build: ", "minimumAge: ", "indexPrefix: "),
    *("heal: coreFirst", "delayPoints: ", "waitFor: ", "maxWork: "),
]


class Swarm(Case):
    def print_until(self, words, arguments=""):
        """The scenarios by seed, from 1 on, until each of the words has occurred in one."""
        texts = {}
        for first in range(1, 2000, 50):
            line = f"waggle swarm {arguments} --seed $s --print --out p >drawn; mv drawn p/$s.yaml"
            self.shell(f"for s in $(seq {first} {first + 49}); do {line}; done")
            texts |= {seed: self.read(f"p/{seed}.yaml") for seed in range(first, first + 50)}
            words = [word for word in words if not any(word in text for text in texts.values())]
            if not words:
                break
        self.assertEqual(words, [], "never drawn")
        return texts

    @pytest.mark.slow
    @pytest.mark.details
    def test_it_needs_no_scenario_and_keeps_nothing_of_passed_runs(self):
        said = self.waggle("swarm --seeds 12 --out o")
        self.assertTrue(said.endswith("12 passed, 0 failed, 0 skipped\n"))
        self.assertIn("each seed drew its own exporters", said)
        self.assertNotIn("recorder-1", said)
        rows = said[said.index("PASSED  ") :].partition("\n\n")[0]
        self.assertLessEqual(len(rows.splitlines()), 12)  # the closing line makes 13
        self.assertNotRegex(said, "(?m)^  (tolerated in|not checked in|excused:) ")
        counts = re.search(r"(\d+) tolerated, (\d+) not checked, (\d+) excused \(--list-", said)
        listed = self.waggle("swarm --seeds 12 --out o --resume --list-limits")
        kinds = ("\n  tolerated in ", "\n  not checked in ", "\n  excused: ")
        self.assertEqual(tuple(str(listed.count(kind)) for kind in kinds), counts.groups())
        self.waggle("report o")
        self.assertIn("each seed drew its own exporters", self.read("o/report.html"))
        self.assertEqual([name for name in self.tree("o") if name.startswith("runs/")], [])
        run = self.runs("o")[7]
        self.shell(f"{run['replay']} --out again")
        self.assertEqual(self.runs("again")[0]["hash"], run["hash"])

    @pytest.mark.slow
    def test_limits_on_own_exporters_stay_in_the_summary(self):
        self.scenario("mine", GREEN.replace("recorder", "camunda"))
        said = self.waggle("swarm scenarios/mine.yaml --seeds 6 --out o")
        self.assertRegex(
            said, "not checked in mine-swarm: (operator-view|reopen) for exporter mine"
        )
        self.assertIn("\n  other limits of the checks, by kind: ", said)

    @pytest.mark.slow
    def test_the_work_limit_grows_with_the_partitions(self):
        for text in self.print_until(["partitions: 17,"]).values():
            partitions = int(re.search(r"(?m)^cluster: .*?\bpartitions: (\d+)", text)[1])
            self.assertIn(f"\nmaxWork: {10_000_000 * (1 + partitions // 16)}\n", text)

    @pytest.mark.slow
    def test_a_slow_network_gets_no_state_that_it_cannot_send_in_one_period(self):
        """With 8 KiB of variables per instance, a follower of this seed never gets a snapshot."""
        line = "swarm --seed 1516021292598803"
        self.assertRegex(self.waggle(f"{line} --print"), "jitter: 300ms.*snapshotChunkSize: 4KiB")
        self.waggle(f"{line} --shrink off --out o")

    @pytest.mark.slow
    def test_slow_backups_may_fill_the_disks(self):
        """The log of this seed grows faster than the store takes uploads."""
        self.waggle("swarm --seed 3994602442209119 --shrink off --out o")
        (run,) = self.runs("o")
        found = [(one["reason"], one["blame"]) for one in run["violations"]]
        self.assertEqual(found, [("disks-full", "configuration")])

    def test_a_run_that_reaches_its_work_limit_fails_with_its_seed(self):
        self.scenario("mine", GREEN + "maxWork: 2000\n")
        said = self.waggle("swarm scenarios/mine.yaml --seed 3 --out o", 1)
        self.assertRegex(said, "(?s)FAILED mine-swarm, seed 3.*`maxWork` of 2,000")
        (run,) = self.runs("o")
        self.assertEqual([one["reason"] for one in run["violations"]], ["work-limit"])
        self.waggle("swarm scenarios/mine.yaml --seed 3 --out again --shortcuts off", 1)
        self.assertEqual(self.runs("again")[0]["hash"], run["hash"])

    @pytest.mark.slow
    def test_the_printed_scenario_is_the_one_that_runs(self):
        texts = self.print_until(FEATURES)
        seed = next(seed for seed, text in texts.items() if "bpmn: " in text)
        self.waggle(f"swarm --seed {seed} --print", says="--out DIR writes them")
        self.waggle(f"swarm --seed {seed} --print --out p")  # later seeds replaced its BPMN files
        # Some drawn steps fail, which is a gap in a user's file but not in a swarm.
        said = self.waggle(f"run p/{seed}.yaml --seed {seed} --out printed", 4)
        self.assertIn("failed-step", said)
        self.waggle(f"swarm --seed {seed} --out drawn")
        self.assertEqual(self.runs("printed")[0]["hash"], self.runs("drawn")[0]["hash"])
        self.assertEqual(self.read(f"drawn/runs/swarm/{seed}/scenario.yaml"), texts[seed])

    @pytest.mark.slow
    def test_a_failure_replays_and_shrinks(self):
        self.scenario("mine", RED)
        line = "swarm scenarios/mine.yaml --seeds 20 --max-fail 1 -j 1 --out 'o o' --shrink 20s"
        said = self.waggle(line, 1)
        run = next(run for run in self.runs("o o") if run["verdict"] == "failed")
        self.assertEqual((run["scenario"], run["path"]), ("mine-swarm", "scenarios/mine.yaml"))
        self.assertEqual(run["violations"][0]["exporter"], "mine")
        replay = next(line for line in said.split("\n") if line.startswith("  repeat  "))
        command = replay.removeprefix("  repeat").strip()
        self.assertIn(run["hash"], self.shell(f"{command} --format json", 1))
        shrunk = self.folder / f"o o/runs/mine-swarm/{run['seed']}/shrunk.yaml"
        self.assertNotIn("nemesis", shrunk.read_text())
        shrunk.unlink()
        self.waggle("shrink 'o o'")
        self.assertIn("acks-early", shrunk.read_text())

    @pytest.mark.slow
    def test_shards_merge_into_the_whole_sweep(self):
        self.scenario("mine", RED)
        line = "swarm scenarios/mine.yaml --seeds 4"
        self.waggle(f"{line} --out whole", 1)
        for shard in (1, 2, 2):
            self.waggle(f"{line} --shard {shard}/2 --out shards/{shard} --resume", (0, 1))
        self.waggle("merge shards --out merged", 1)
        self.assertEqual(self.runs("merged"), self.runs("whole"))
        failed = next(run for run in self.runs("merged") if run["verdict"] == "failed")
        self.shell(f"cd merged; {failed['replay']}", 1)

    @pytest.mark.slow
    def test_a_program_and_its_bpmn_file_are_kept(self):
        shutil.copytree(ROOT / "exporters/template/python", self.folder / "scenarios")
        shutil.copy(ROOT / "scenarios/processes/review.bpmn", self.folder / "scenarios")
        program = "exporters: [{ id: mine, type: stdio, command: [python3, exporter.py] }]\n"
        load = LOAD.replace("one-task", "review")
        self.scenario("mine", SMALL + "processes: [{ bpmn: review.bpmn }]\n" + load + program)
        completed = "ELEMENT.BUSINESS_RULE_TASK.ELEMENT_COMPLETED"
        for seed in range(1, 21):  # some seeds draw a load of which every instance is rejected
            self.waggle(f"swarm scenarios/mine.yaml --seed {seed} --out o{seed} --coverage")
            run = self.runs(f"o{seed}")[0]
            if completed in run["coverage"] and run["records"]["exported"] > 0:
                break
        else:
            self.fail("in no run did the process run and the program get records")
        self.waggle("swarm scenarios/mine.yaml --no-foreign-code", 5)

    @pytest.mark.slow
    def test_log_segments_have_room_for_a_large_bpmn_file(self):
        model = (ROOT / "scenarios/processes/assistant.bpmn").read_text()
        (self.folder / "large.bpmn").write_text(model + "<!--" + "x" * 200_000 + "-->")
        self.waggle("swarm --bpmn large.bpmn --seeds 3 --out o")
        self.assertEqual([run["verdict"] for run in self.runs("o")], ["passed"] * 3)

    @pytest.mark.slow
    def test_only_what_a_fault_can_cause_is_tolerated(self):
        services = "services: [{ id: es, type: search, syncEvery: 5s }]\n"
        exporters = "exporters: [{ id: records, type: elasticsearch, sink: { service: es } }, "
        self.scenario("mine", SMALL + LOAD + services + exporters + "{ id: b, type: recorder }]\n")
        words = ["service.restart destroys data", 'sink-duplicates, exporter: "records"']
        texts = self.print_until(words, "scenarios/mine.yaml")
        self.assertNotIn('sink-duplicates, exporter: "b"', "".join(texts.values()))

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_failover_excuses_only_exporters_that_cannot_repair_it(self):
        self.scenario(
            "mine",
            'cluster: { version: "8.9" }\n'
            + LOAD
            + "services: [{ id: database, type: database, replicationLag: 5s }]\n"
            "exporters: [{ id: eager, type: rdbms }, { id: other, type: recorder },\n"
            "  { id: waits, type: rdbms, args: { asyncReplication: { enabled: true } } }]\n",
        )
        texts = self.print_until(['sink-loss, exporter: "eager"'], "scenarios/mine.yaml")
        for text in texts.values():
            self.assertNotIn("service.restart destroys data", text)
            self.assertNotIn('sink-loss, exporter: "other"', text)
            if 'sink-loss, exporter: "waits"' in text:
                self.assertRegex(text, r'exporter\.disable|(disable|delete)Exporter.*"waits"')

    def test_the_version_can_be_chosen(self):
        line = "for s in $(seq 30); do waggle swarm --zeebe-version 8.7 --seed $s --print; done"
        clusters = [each for each in self.shell(line).splitlines() if each.startswith("cluster:")]
        self.assertEqual(['version: "8.7"' in each for each in clusters], [True] * 30)

    def test_wrong_usage(self):
        self.scenario("one")
        self.scenario("two")
        self.waggle("swarm scenarios", 2, "at most one scenario")
        self.waggle("swarm scenarios/one.yaml scenarios/two.yaml", 2, "at most one scenario")
        self.waggle("swarm --print", 2, "--print needs --seed")
        self.waggle("swarm missing.yaml", 2, "missing.yaml")
        self.waggle("swarm --resume", 2, "--out")
        self.waggle("run scenarios --print", 2, "no option --print")

"""The report card at its limits: backlogs, failed reference runs, real time and interruptions."""

import json
import os
import shlex
import signal
import subprocess
import sys
import time
import unittest
from pathlib import Path

import commands
import pytest
import python_targets
import sink_servers
from bench import ROOT, VERDICT_ONLY, WAGGLE, short_scenario

PROGRAM = [sys.executable, "-B", str(ROOT / "tests/kit/limits_program.py")]
CONTENTS = 'cat "${run.folder}/records" 2>/dev/null || true'
MAVEN_MAIN_CLASS = "org.codehaus.plexus.classworlds.launcher.Launcher"
FILE = "${run.folder}/records"
SINKS = {
    "default": ({}, {}, "sink.down"),
    "files": ({"file": FILE}, {"contents": f'cat "{FILE}"'}, "file.error"),
    "service": ({}, {"service": "it"}, "service.refused"),
}


def in_files(mode, **more):
    args = {"file": "${run.folder}/records", "mode": mode, **more}
    return ["--args", json.dumps(args), "--contents", CONTENTS]


def wait_until(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def is_alive(pid):
    try:
        return ") Z " not in Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return False


class Card(unittest.TestCase):
    def marks(self, code, *words):
        card = commands.report(
            "test", "--out", "out", *VERDICT_ONLY, *words, "--", *PROGRAM, code=code
        )
        return {one["name"]: one for one in card["situations"]}


class Backlog(Card):
    def stall(self, code, mode):
        server = sink_servers.redis()
        client = "redis-cli -h {} -p {} ".format(*server.address.split(":"))
        args = {"host": "${sink.host}", "port": "${sink.port}", "mode": mode}
        return self.marks(
            code,
            *("--args", json.dumps(args), "--proxy", server.address, "--only", "each-stall"),
            *("--contents", client + "smembers records", "--clear", client + "del records"),
        )["each-stall"]

    @pytest.mark.slow
    def test_the_first_request_after_a_backlog_is_stalled(self):
        mark = self.stall(1, "reads-ahead")
        self.assertIn("records missing: 1)", mark["happened"])
        self.assertEqual(mark["fault_points"]["tried"], 1)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_an_exporter_that_keeps_its_backlog_passes(self):
        mark = self.stall(0, "")
        self.assertEqual((mark["verdict"], mark["fault_points"]["tried"]), ("passed", 6))


class FailedReference(Card):
    """The reference run offers all records at once, which is too much for this exporter."""

    def run_with(self, code, mode):
        args = json.dumps({"file": "${run.folder}/records", "mode": mode})
        exporter = f"type: stdio, command: {json.dumps(PROGRAM)}, args: {args}, "
        scenario = short_scenario(exporter + f"sink: {{ contents: {json.dumps(CONTENTS)} }}")
        return commands.waggle("run", scenario, "--seed", 1, code=code).stdout

    @pytest.mark.slow
    @pytest.mark.details
    def test_omitted_records_are_not_called_lost(self):
        report = self.run_with(1, "events-only small-messages")
        self.assertRegex(report, "without faults, but kept failing: .*ValueError: a message of")
        self.assertNotRegex(report, r"lost: mine \d")

    @pytest.mark.slow
    def test_the_card_does_not_pass_the_case_and_shows_the_exception(self):
        words = [*in_files("events-only small-messages"), "--only", "steady"]
        words += ["--zeebe-version", "8.6"]  # later versions exceed its limit in the run itself
        mark = self.marks(None, *words)["steady"]
        self.assertEqual(mark["verdict"], "failed")
        self.assertRegex(mark["happened"], "faults, but kept failing: .*ValueError: a message of")
        self.assertRegex(mark["evidence"]["place"], r"^limits_program.py:\d+, in ")

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_loss_that_no_rule_could_explain_is_still_reported(self):
        self.assertIn("missing: 1)", self.run_with(1, "events-only small-messages loses-one"))


class OwnWorkload(unittest.TestCase):
    def card(self, cluster, keys, *words):
        commands.write_scenario(
            "exporters: [{ id: mine, type: recorder }]\n"
            f"cluster: {{ {cluster} }}\n"
            f"workload: [{{ process: one-task, rate: 1/s, from: 1m, until: 1h, {keys} }}]\n"
        )
        return commands.waggle(*words, "s.yaml", "--workload", "own", "--out", "out")

    def test_versions_are_deployed_and_deleted_within_each_case(self):
        versions = ("deployments: distributed", "redeploy: 10m, deleteAfter: 5m")
        self.card(*versions, "test", "--only", "two-partitions", "--require-complete")
        case = Path("out/two-partitions.yaml").read_text()
        self.assertIn("redeploy: 10s, deleteAfter: 5s", case)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_versions_fit_fault_points_and_fuzzing(self):
        versions = ("deployments: distributed", "redeploy: 10m, deleteAfter: 5m")
        self.card(*versions, "test", "--only", "short-logs", "--require-complete")
        self.card(*versions, "test", "--only", "each-restart", "--require-complete", "--quick")
        self.card(*versions, "fuzz", "--runs", 10)

    @pytest.mark.details
    def test_large_variables_keep_the_segments_that_they_need(self):
        done = self.card("logSegmentSize: 8MiB", "variables: 300KiB", "test", "--only", "restart")
        self.assertIn("1 passed", done.stdout)
        self.assertNotIn("are rejected", commands.waggle("check", "out/restart.yaml").stderr)

    def test_bpmn_files_are_copied_to_the_cases(self):
        model = json.dumps(str(ROOT / "scenarios/services/canary.bpmn"))
        commands.write_scenario(
            "exporters: [{ id: mine, type: recorder }]\n"
            f"processes: [{{ bpmn: {model} }}]\nworkload: [{{ process: canary, until: 5m }}]\n"
        )
        done = commands.waggle("test", "s.yaml", "--workload", "own", "--only", "kill")
        self.assertIn("1 passed", done.stdout)

    @pytest.mark.details
    def test_other_times_of_the_scenario_are_replaced(self):
        keys = "workers: { until: 2s }, trickle: 1s"
        self.card("brokers: 3", keys, "test", "--only", "restart")
        self.assertNotIn("until: 2s", Path("out/restart.yaml").read_text())


class RealTime(Card):
    @pytest.mark.slow
    def test_a_stuck_exporter_violates_liveness_and_ends_the_card(self):
        words = ["--only", "steady,kill", "--case-timeout", "25s"]
        marks = self.marks(1, *in_files("stuck", seconds=0.15), *words)
        self.assertEqual(marks["steady"]["invariant"], "liveness")
        self.assertIn("stopped early", marks["steady"]["happened"])
        self.assertEqual(marks["kill"]["happened"], "not run")

    def slow_card(self, *words):
        words = ["test", "--only", "steady", "--case-timeout", "18s", *words]
        words += ["--require-complete"]  # keeps the full load
        return commands.waggle(*words, *in_files("slow", seconds=0.25), "--", *PROGRAM, code=None)

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_slow_exporter_is_not_blamed_and_progress_is_shown(self):
        done = self.slow_card()
        self.assertRegex(done.stdout, "not tested steady +stopped at the limit.*--case-timeout")
        self.assertIn("0 passed, 0 failed", done.stdout)
        self.assertIn("waggle: still running steady, at ", done.stderr)

    @pytest.mark.slow
    @pytest.mark.costly
    def test_quiet_shows_no_progress(self):
        done = self.slow_card("--quiet")
        self.assertIn("stopped at the limit", done.stdout)
        self.assertNotRegex(done.stderr, "still running|runs, ")

    def test_fuzzing_does_not_count_a_run_that_was_stopped(self):
        words = ["fuzz", "--runs", 1, "--case-timeout", "1s"]
        done = commands.waggle(*words, *in_files("slow", seconds=2), "--", *PROGRAM, code=None)
        self.assertRegex(done.stdout, r"not checked  parts of \d+ runs; in the first, stopped at")
        self.assertIn("no run could check the exporter", done.stdout)


class Progress(Card):
    def run_of(self, code, **args):
        keys = {"command": PROGRAM, "args": {"file": FILE, **args}, "sink": {"contents": CONTENTS}}
        scenario = short_scenario("type: stdio, " + json.dumps(keys)[1:-1], "verify: brief")
        words = ["--seed", 1, "--shrink", "off", "--repeat", 0, "--run-timeout", "10s"]
        return commands.report("run", scenario, *words, code=code)["runs"][0]

    @pytest.mark.slow
    def test_a_run_waits_while_acknowledgements_arrive(self):
        self.assertGreater(self.run_of(0, mode="one-by-one")["sim_ns"], 400 * 10**9)

    @pytest.mark.slow
    def test_a_run_stops_an_exporter_whose_flush_keeps_failing(self):
        (violation,) = self.run_of(1, mode="stuck warns", seconds=0.2)["violations"]
        self.assertIn('without any fault: "parameter 6 is not bound"', violation["message"])

    @pytest.mark.slow
    @pytest.mark.costly
    def test_errors_between_acknowledgements_stop_nothing(self):
        self.run_of(0, mode="slow warns", seconds=1)


class Interruption(Card):
    def start(self, *before, **options):
        """A slow card, which is in its first run when this returns."""
        temporary = Path.cwd() / "tmp"
        temporary.mkdir()
        words = [WAGGLE, "test", "--out", "out", "--only", "steady,kill"]
        process = subprocess.Popen(
            [*before, *words, *in_files("slow", seconds=1), "--", *PROGRAM],
            env={**os.environ, "TMPDIR": str(temporary)},
            text=True,
            **options,
        )
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        wait_until(lambda: list(temporary.glob("*/records")))
        return process

    def records(self):
        """The run's own file. Waggle soon copies it into a newer folder."""
        files = Path.cwd().glob("tmp/*/records")
        return min(files, key=lambda path: path.parent.stat().st_mtime_ns)

    def test_a_later_run_removes_only_the_folders_of_a_killed_one(self):
        temporary = Path.cwd() / "tmp"
        os.environ["TMPDIR"] = str(temporary)
        later = ["run", short_scenario("type: recorder"), "--seed", 1]
        process = self.start(stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        records = self.records()
        start, space, end = records.parent.name.split("_", 2)
        creator = int(end.split("-")[0])
        commands.waggle(*later)
        self.assertTrue(records.exists())
        process.kill()
        process.wait()
        wait_until(lambda: not Path(f"/proc/{creator}").exists())
        self.assertTrue(records.exists())
        elsewhere = f"{start}_{int(space, 16) ^ 1:08x}_{end}"
        copies = [f"mine_{space}_{end}", f"waggle-kept_{space}_{end}", f"{records.parent.name}.old"]
        others = {temporary / name for name in ("waggle-notes", elsewhere, *copies)}
        for folder in others:
            folder.mkdir()
        commands.waggle(*later)
        self.assertEqual(set(temporary.iterdir()), others)

    def start_under(self, *launcher, prefix=""):
        """The launcher, and Waggle's process ID. The launcher runs the command after its script."""
        shell = ["sh", "-c", f'echo $$ >pid; exec {prefix} "$@" >card.txt 2>&1', "sh"]
        script = "import subprocess, sys; subprocess.run(sys.argv[2:])"
        process = self.start(*launcher[:1], "-c", script, *launcher[1:], *shell)
        pid = int(Path("pid").read_text())
        self.addCleanup(lambda: is_alive(pid) and os.kill(pid, signal.SIGTERM))
        return process, pid

    def java(self):
        """Waggle knows a JVM by its name, and Maven by its main class."""
        Path("java").symlink_to(Path(sys.executable).resolve())
        return Path.cwd() / "java"

    def ends_with(self, process, pid):
        process.kill()
        wait_until(lambda: not is_alive(pid))
        self.assertIn("steady: interrupted", Path("card.txt").read_text())

    def outlives(self, process, pid):
        process.kill()
        process.wait()
        records = self.records()
        for _ in range(2):  # each flush takes a second
            size = records.stat().st_size
            wait_until(lambda size=size: records.stat().st_size > size)
        self.assertTrue(is_alive(pid))

    def test_the_case_is_called_interrupted_and_leaves_no_folder(self):
        process = self.start(stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        process.terminate()
        card = process.communicate()[0]
        self.assertEqual(list(Path("tmp").iterdir()), [])
        self.assertRegex(card, "not tested +steady: interrupted\n +not tested +kill: not run")

    def test_waggle_ends_with_a_maven_that_is_not_its_parent(self):
        between = ["sh", "-c", '"$@"; exit', "sh"]
        self.ends_with(*self.start_under(self.java(), MAVEN_MAIN_CLASS, *between))

    def test_waggle_ends_with_the_jvm_that_started_it(self):
        self.ends_with(*self.start_under(self.java(), "some.Test"))

    def test_waggle_outlives_another_parent(self):
        self.outlives(*self.start_under(sys.executable, "script"))

    def test_nohup_outlives_even_maven(self):
        if signal.getsignal(signal.SIGHUP) == signal.SIG_IGN:
            self.addCleanup(signal.signal, signal.SIGHUP, signal.SIG_IGN)
            signal.signal(signal.SIGHUP, signal.SIG_DFL)
        self.outlives(*self.start_under(self.java(), MAVEN_MAIN_CLASS, prefix="nohup"))


class Silence(unittest.TestCase):
    @pytest.mark.slow
    def test_waiting_calls_count_towards_the_stall_limit(self):
        """The exporter has no timeout, and each of its idle calls waits three real seconds."""
        command = json.dumps([sys.executable, "-B", str(ROOT / "tests/kit/to_http.py")])
        args = '{ batch: 50, url: "${sink.url}", backoffMs: 2, defect: no-timeout }'
        scenario = short_scenario(
            f"type: stdio, command: {command}, args: {args}, "
            "sink: { service: events, stallLimit: 2s }",
            "services: [{ id: events, type: topic }]\nverify: brief\n"
            "faults: [{ at: 2s, fault: service.blackHole, for: 3s }]",
        )
        violation = commands.run_result(scenario, code=1)["violations"][0]
        self.assertEqual(violation["reason"], "no-timeout")
        # The silence begins after 32 s of virtual time; the calls of another 32 s are not awaited.
        self.assertLess(violation["at_ns"], 45 * 10**9)


class Blocking(unittest.TestCase):
    def run_of(self, code, kind, attempts):
        args, sink, fault = SINKS[kind]
        command = [sys.executable, "-BS", str(ROOT / "tests/kit/blocking_program.py")]
        keys = {"command": command, "args": args | {"attempts": attempts}, "sink": sink}
        more = f"verify: brief\nfaults: [{{ at: 5s, fault: {fault}, for: 10m }}]\n"
        more += "services: [{ id: it, type: topic }]" if kind == "service" else ""
        scenario = short_scenario("type: stdio, " + json.dumps(keys)[1:-1], more)
        words = ["--seed", 1, "--shrink", "off", "--out", f"out-{kind}"]
        return commands.report("run", scenario, *words, code=code)["runs"][0]

    @pytest.mark.slow
    def test_a_long_outage_ends_within_forty_attempts(self):
        for kind in SINKS:
            with self.subTest(kind):
                self.run_of(0, kind, 40)

    @pytest.mark.slow
    def test_giving_up_is_a_loss_and_is_replayed(self):
        for kind in SINKS:
            with self.subTest(kind):
                run = self.run_of(1, kind, 12)
                self.assertEqual(run["violations"][0]["invariant"], "ack-soundness")
                self.assertIn(
                    run["hash"], commands.waggle(*shlex.split(run["replay"])[1:], code=1).stdout
                )


@pytest.mark.campaign  # another exporter; the table has a row for each of these cases
class FurtherDefects(unittest.TestCase):
    def test_defects_that_have_no_row_in_the_table(self):
        rows = {"timestamp-id": "clock-jumps", "close-unopened": "close-without-open"}
        for defect, name in rows.items():
            with self.subTest(defect):
                target = python_targets.redis(Path.cwd(), defect, ["JOB"])
                commands.card(target, "--only", name, code=1)

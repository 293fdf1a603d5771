"""File faults find planted defects, spare correct exporters, and say what they did not test."""

import json
import os
import select
import signal
import struct
import subprocess
import sys
import tempfile

import built
import cases
import pytest
from commands import report
from file_runs import (
    CAT,
    DOWN,
    LATE_POWER_LOSS,
    WAGGLE,
    WAL_NORMAL,
    WITHOUT_PTRACE,
    Case,
    Run,
    at,
    needs_sqlite,
    new_folder,
    program,
    python,
    scenario,
    sqlite_example,
)

pytestmark = pytest.mark.slow

KILL = {"fault": "broker.kill", "target": "all", **DOWN}
LEADERS_POWER_LOSS = {**LATE_POWER_LOSS, "fault": "broker.powerLoss", "target": {"leaderOf": 1}}
NO_SUCH_EVENT = at("tcp.connect", 1, **KILL)  # fails the run, so that its recording is kept
EMPTY_HOLD_ENTRY = struct.pack("=II", 12, 0)  # SIM_TAPE_HOLD
# Stops at the first line that is no JSON, as jq does.
STRICT = f"""{CAT} | "{sys.executable}" -S -c 'import sys
sys.path.append("{built.ROOT}/tests/lib")
from lean import dumps, loads
for text in sys.stdin: print(dumps(loads(text)))'"""


def replay(run):
    answers = run.left / "answers.bin"
    return report("replay", run.path, "--seed", 1, "--answers", answers, code=None)["runs"][0]


class Defects(Case):
    @needs_sqlite
    def test_batch_cleared_before_commit(self):
        run = self.is_found(python("Sqlite", defect="cleared-before-commit"), "EIO")
        self.assertIn("sink.db", run.hits[0])

    @needs_sqlite
    def test_sqlite_without_a_sync_at_commit(self):
        exporter = python("Sqlite", pragmas=WAL_NORMAL, sink={"powerLoss": "drop"})
        run = Run(exporter, [LATE_POWER_LOSS])
        self.assertTrue(run.has_lost_records(), run)

    def test_missing_syncs(self):
        for design, defect in [
            ("Rename", "no-sync"),
            ("Rename", "no-folder-sync"),
            ("Shell", "no-sync"),
            ("Mapped", "no-sync"),
        ]:
            with self.subTest(f"{design} {defect}"):
                exporter = python(design, defect=defect, sink={"powerLoss": "drop"})
                run = Run(exporter, [LATE_POWER_LOSS])
                self.assertTrue(run.has_lost_records(), run)

    def test_idle_followers_do_not_prevent_a_power_loss(self):
        for defect in ("no-sync", None):
            exporter = python("Append", defect=defect, sink={"powerLoss": "drop"})
            run = Run(exporter, [LEADERS_POWER_LOSS], brokers=3, partitions=1)
            self.assertEqual((run.count("file.powerLosses"), run.untested), (1, []), run)
            self.assertTrue(run.has_lost_records() if defect else run.code == 0, run)

    def test_ignored_short_write(self):
        run = self.is_found(python("Append", defect="ignores-short-write"), "short write")
        self.assertRegex(run.hits[0], r"^write of \d+ bytes to [12]\.txt$")

    def test_ignored_sync_error(self):
        exporter = python("Append", defect="ignores-sync-error", sink={"powerLoss": "drop"})
        self.assertRegex(self.is_found(exporter, "sync error").hits[0], r"^sync of [12]\.txt$")

    def test_rewriting_in_place(self):
        self.is_found(python("Rewrite"), "kill")

    def test_a_tear_loses_unsynced_records(self):
        faults = [LATE_POWER_LOSS]
        exporter = python("Append", defect="no-sync", sink={"powerLoss": "tear"})
        runs = [Run(exporter, faults, seed=seed) for seed in range(1, 4)]
        self.assertTrue(any(run.has_lost_records() for run in runs), runs)
        self.assertTrue(all(run.code == 0 or run.has_lost_records() for run in runs), runs)


class Unsynced(Case):
    """Each design loses records with its defect, and none without."""

    def differs(self, design, defect, faults=(), wrapper=(), **args):
        contents = """find "${run.folder}" -type f ! -name '*.new' -exec cat {} +"""
        for each in (defect, None):
            keys = {"defect": each, "contents": contents, "sink": {"powerLoss": "drop"}, **args}
            exporter = python(design, **{"stage": str(new_folder()), **keys})
            run = Run(exporter, [*faults, LATE_POWER_LOSS], wrapper=wrapper, partitions=1)
            self.assertEqual(run.count("file.powerLosses"), 1, run)
            self.assertTrue(run.has_lost_records() if each else run.code == 0, (each, run))

    def test_files_from_outside(self):
        for way in (
            "rename",
            "link",
            "sync_after_link",
            "sync_after_rename",
            "overwrite",
            "whole_folder",
            "out_and_back",
            "synchronous",
            "unnamed",
            "unnamed_mapping",
        ):
            with self.subTest(way):
                self.differs("Staged", "no-sync", way=way)

    def test_a_move_from_another_file_system(self):
        writable = [path for path in ("/dev/shm", "/var/tmp") if os.access(path, os.W_OK)]
        own = new_folder().stat().st_dev
        other = next((path for path in writable if os.stat(path).st_dev != own), None)
        if other is None:
            self.skipTest("tool: there is no second file system")
        script = ['cat > "$1" && mv "$1" "$2.new" && sync "$2.new"', 'cat > "$1" && sync "$1"']
        script[0] += ' && set -- "$2.new" "$2"'
        with tempfile.TemporaryDirectory(dir=other) as stage:
            self.differs("Staged", "no-sync", way="move", stage=stage)
            self.differs("Staged", "no-sync", way="shell", stage=stage, script=script)

    def test_a_folder_from_outside_needs_a_sync_of_its_name(self):
        self.differs("Staged", "no-folder-sync", way="whole_folder")

    def test_writes_that_are_not_seen(self):
        for script in (
            ['cat > "$1" && sync "$1"', 'cat > "$1"'],
            ['cat > "$1" && sync -f "$1"', 'sync -f "$1" && cat > "$1"'],
            ['dd of="$1" oflag=dsync status=none', 'dd of="$1" status=none'],
        ):
            with self.subTest(script):
                self.differs("Staged", "no-sync", way="shell", script=script)

    def test_a_sync_of_the_wrong_range(self):
        for way in ("mapping", "write"):
            with self.subTest(way):
                self.differs("Ranges", "wrong-range", way=way)

    def test_a_sync_that_is_only_repeated(self):
        self.differs("Batches", "repeats-sync", [at("file.sync", 1, "file.syncError", times=1)])

    def test_paths_are_read_without_process_vm_readv(self):
        self.differs("Rename", "no-folder-sync", wrapper=[WITHOUT_PTRACE, "--memory"])


class Correct(Case):
    """A campaign injects the faults at every operation. file_sweep_suite.py has more designs."""

    def test_append_and_sync(self):
        self.survives(python("Append"), step=1 if cases.CAMPAIGN else 10**6)

    @needs_sqlite
    def test_the_example_in_c(self):
        self.survives(sqlite_example(), step=1 if cases.CAMPAIGN else 10**6)

    def test_recovery_in_open(self):
        run = Run(python("Journal", sink={"powerLoss": "drop"}), [LATE_POWER_LOSS])
        self.assertEqual((run.code, run.count("file.powerLosses"), run.untested), (0, 1, []), run)

    def test_a_torn_line_is_no_alarm(self):
        exporter = python("Append", contents=STRICT, sink={"powerLoss": "tear"})
        for seed in range(1, 4 if cases.CAMPAIGN else 2):
            run = Run(exporter, [at("file.sync", 3, "cluster.powerLoss", **DOWN)], seed=seed)
            self.assertEqual((run.code, run.untested), (0, []), run)

    def test_half_a_line_after_a_kill_is_no_alarm(self):
        faults = [at("file.write", 3, "file.shortWrite", times=1), at("file.write", 4, **KILL)]
        run = Run(python("Append", contents=STRICT), faults)
        self.assertEqual((run.code, run.untested), (0, []), run)
        whole, rest = (int(hit.split()[2]) for hit in run.hits)
        self.assertEqual(rest, whole - whole // 2, run)

    def test_a_kill_loses_no_written_data(self):
        run = Run(python("Append", defect="no-sync"), [at("file.write", 4, **KILL)])
        self.assertEqual(run.code, 0, run)

    def test_a_thread_of_another_broker_may_hold_a_lock(self):
        run = Run(python("Locking"), brokers=3)
        self.assertEqual(run.code, 0, run)


class Operations(Case):
    def test_an_exporter_is_killed_before_its_operation(self):
        """It writes the same lines again after its restart, so duplicates show the first write."""
        for event, has_written in (("file.write", False), ("file.sync", True)):
            run = Run(python("Append"), [at(event, 1, **KILL)], "--keep-storage")
            self.assertEqual(run.code, 0, run)
            files = (run.left / "storage").glob("*.txt")
            lines = [line for file in files for line in file.read_text().splitlines()]
            self.assertEqual(len(lines) > len(set(lines)), has_written, event)

    def test_each_operation_is_described(self):
        faults = [at("file.operation", nth, "file.error", times=1) for nth in (1, 3)]
        run = Run(python("Rename"), faults)
        self.assertEqual(run.code, 0, run)
        self.assertRegex(run.hits[0], r"^creation of [12]\.txt\.new$")
        self.assertRegex(run.hits[1], r"^write of \d+ bytes to [12]\.txt\.new$")

    def test_simultaneous_operations_are_hit_one_by_one(self):
        """The timers of both partitions fire at the same moment."""
        runs = [
            Run(python("Rename"), [at("file.operation", nth, "file.error", times=1)])
            for nth in range(1, 7)
        ]
        hits = [run.result["fault_hits"][0] for run in runs]
        self.assertEqual(len({(hit["partition"], hit["operation"]) for hit in hits}), 6, hits)

    def test_a_run_replays_without_its_exporter(self):
        faults = [at("file.write", 2, "file.shortWrite", times=1), LATE_POWER_LOSS]
        run = Run(python("Append", defect="no-sync", sink={"powerLoss": "drop"}), faults)
        self.assertTrue(run.has_lost_records(), run)
        keys = json.loads(run.path.read_text())
        keys["exporters"][0]["command"] = ["false"]
        run.path.write_text(json.dumps(keys))
        again = replay(run)
        for key in ("hash", "violations", "fault_hits", "counters"):
            self.assertEqual(again[key], run.result[key], key)

    @needs_sqlite
    def test_only_a_recorded_hold_at_an_acknowledgement_is_replayed(self):
        """Recordings of 0.2.0 have none."""
        for exporter in (python("Append"), {**sqlite_example(), "isolate": "process"}):
            run = Run(exporter, [at("exporter.ack", 1, **KILL), NO_SUCH_EVENT])
            self.assertRegex(run.hits[0], "^acknowledgement of position")
            self.assertEqual(replay(run)["hash"], run.result["hash"])
            answers = run.left / "answers.bin"
            answers.write_bytes(answers.read_bytes().replace(EMPTY_HOLD_ENTRY, b""))
            self.assertFalse(replay(run).get("fault_hits"))

    def test_a_command_ends_with_the_simulator(self):
        for number in (signal.SIGINT, signal.SIGKILL):
            pipe = new_folder() / "pipe"
            os.mkfifo(pipe)
            reader = os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)
            self.addCleanup(os.close, reader)
            path = scenario(python("Append", contents=f'(echo; sleep 100) > "{pipe}"'))
            words = [WAGGLE, "run", path, "--seed", "1", "--out", path.parent / "out", "--quiet"]
            quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
            with subprocess.Popen(words, **quiet) as waggle:
                select.select([reader], [], [], 60)
                self.assertEqual(os.read(reader, 1), b"\n")
                waggle.send_signal(number)
            select.select([reader], [], [], 20)
            self.assertEqual(os.read(reader, 1), b"")  # raises while a writer is left

    def test_a_missing_program_is_named(self):
        run = Run(program(["./no-such-program"]))
        self.assertIn("no-such-program", run.errors)
        self.assertNotIn("ptrace", run.errors)


class NotTested(Case):
    def says(self, run, *words, code=4):
        self.assertEqual(run.code, code, run)
        self.assertEqual(len(run.untested), 1, run)
        for word in ("file faults not tested: ", *words):
            self.assertIn(word, run.untested[0])

    def test_ptrace_is_refused(self):
        faults = [at("file.write", 1, "file.error", times=1), LATE_POWER_LOSS]
        wrapper = ["env", "LSAN_OPTIONS=detect_leaks=0", WITHOUT_PTRACE]  # that check needs ptrace
        run = Run(python("Append", defect="no-sync"), faults, wrapper=wrapper)
        self.says(run, "ptrace was not permitted")
        self.assertEqual(run.count("file.powerLosses"), 0)

    def test_an_exchange_with_a_file_outside(self):
        run = Run(python("Swapping", stage=str(new_folder())), [LATE_POWER_LOSS])
        self.says(run, "RENAME_EXCHANGE")
        self.assertEqual(run.count("file.powerLosses"), 0)

    def test_tracing_is_off(self):
        exporter = python("Append", defect="no-sync", sink={"fileTracing": "off"})
        self.says(Run(exporter, [LATE_POWER_LOSS]), "fileTracing is off")

    def test_another_broker_lives(self):
        exporter = python("Append", defect="no-sync", sink={"powerLoss": "drop"})
        self.says(Run(exporter, [LEADERS_POWER_LOSS], brokers=3), "still running")
        run = Run(exporter, [LATE_POWER_LOSS], brokers=3)
        self.assertTrue(run.has_lost_records(), run)
        self.assertEqual((run.count("file.powerLosses"), run.untested), (1, []))

    def test_a_follower_uses_the_files(self):
        for design in ("Locking", "Holding"):
            run = Run(python(design), [LEADERS_POWER_LOSS], brokers=3, partitions=1)
            self.says(run, "still running")

    def test_a_fault_hits_nothing(self):
        fault = {"at": "0s", "fault": "file.syncError", "for": "3s"}
        self.says(Run(python("Append", defect="no-sync"), [fault]), "file.syncError hit no sync")

    def test_a_file_is_mapped(self):
        self.says(Run(python("Mapped"), [LATE_POWER_LOSS]), "memory-mapped", code=0)

    def test_keep_drops_nothing(self):
        run = Run(python("Append", defect="no-sync", sink={"powerLoss": "keep"}), [LATE_POWER_LOSS])
        self.assertEqual((run.code, run.count("file.powerLosses"), run.untested), (0, 0, []), run)

    def test_a_wrong_command_is_still_an_error(self):
        run = Run(python("Append", contents="echo nonsense"), [LATE_POWER_LOSS])
        self.assertEqual(run.code, 2, run)

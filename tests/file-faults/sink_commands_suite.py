"""Neither the commands under `sink` nor a full disk get a correct exporter blamed."""

import shutil
import sys

import built
import pytest
from commands import execute
from file_runs import LATE_POWER_LOSS, SCRATCH, WAGGLE, Case, Run, new_folder, python, scenario

pytestmark = pytest.mark.slow

QUIETLY = " 2>/dev/null; true"


class Commands(Case):
    def test_the_folder_is_expanded_between_any_quotes(self):
        unusual = f'{SCRATCH.name}/it\'s "$odd"'
        for out, command in (
            ("ordinary", "cat '${run.folder}'/*.txt"),
            (unusual, "cat '${run.folder}'/*.txt"),
            (unusual, "cat ${run.folder}/*.txt"),
            (unusual, 'sh -c "cat \\"\\${run.folder}\\"/*.txt"'),
            (
                unusual,
                '# it\'s a list\necho "$(cat \'${run.folder}/1.txt\' "${run.folder}/2.txt")"',
            ),
        ):
            with self.subTest(command=command, out=out):
                run = Run(python("Append", contents=command + QUIETLY), (), "--out", out)
                self.assertEqual((run.code, run.untested), (0, []), run)

    def test_a_slow_listing_is_no_hang(self):
        mark = new_folder() / "slept"
        once = f'[ -s "${{run.folder}}/1.txt" ] && mkdir "{mark}" 2>/dev/null && sleep 3'
        exporter = python("Append", contents=f'{once}; cat "${{run.folder}}"/*.txt{QUIETLY}')
        run = Run(exporter, (), "--run-timeout", "2s")
        self.assertEqual((run.code, run.untested, mark.exists()), (0, [], True), run)

    def test_output_behind_zeros_is_read(self):
        padded = 'for f in "${run.folder}"/*.txt; do cat "$f"; head -c 100 /dev/zero; done'
        run = Run(python("Append", contents=padded))
        self.assertEqual((run.code, run.untested), (0, []), run)
        run = Run(python("Append", contents=padded + "; echo nonsense"))
        self.assertEqual(run.code, 2, run)

    def test_state_may_miss_a_file_that_was_never_needed(self):
        exporter = python("Selective")
        exporter["sink"] = {"state": 'cat "${run.folder}/1.txt"'}
        run = Run(exporter)
        self.assertEqual(run.code, 4, run)
        self.assertIn("No such file", " ".join(run.untested))

    def test_a_sink_that_was_never_created_differs_from_a_mistyped_script(self):
        no_table = """echo 'ERROR: %s "jobs" does not exist' >&2; false"""
        for code, sink in (
            (4, {"state": 'cat "${run.folder}/1.txt"'}),
            (4, {"state": "cat jobs-${run.id}"}),
            (4, {"state": "cat ./jobs.txt", "clear": "rm -f jobs.txt"}),
            (4, {"state": no_table % "relation", "clear": "true"}),
            (2, {"state": no_table % "role", "clear": "true"}),
            (2, {"state": "cat ./mistyped.txt", "clear": "rm -f ./jobs.txt"}),
            (2, {"state": f'"{sys.executable}" mistyped.py "${{run.folder}}"'}),
        ):
            with self.subTest(sink):
                run = Run({**python("Selective", marker="lock"), "sink": sink})
                self.assertEqual(run.code, code, run)
                self.assertIn("reference run failed" if code == 4 else "must succeed", str(run))

    def test_state_that_misses_a_lost_file_is_quoted(self):
        exporter = python("Append", defect="no-sync")
        exporter["sink"] = {"state": 'cat "${run.folder}/1.txt"', "powerLoss": "drop"}
        snapshot = [{"at": "6s", "do": "takeSnapshot"}]
        run = Run(exporter, [{**LATE_POWER_LOSS, "at": "8s"}], steps=snapshot)
        self.assertEqual(run.code, 1, run)
        self.assertRegex(run.violations[0]["message"], "sink.state failed: .*No such file")

    def test_the_time_limit_outlasts_the_output(self):
        run = Run(python("Append", sink={"clear": "exec >/dev/null 2>&1; sleep 28"}))
        self.assertEqual(run.code, 2, run)
        self.assertIn("has not ended within 20 s", str(run))


class FullDisk(Case):
    def small_disk(self):
        """Returns a folder, and the wrapper in which it has only 128 KiB left."""
        folder = new_folder()
        script = 'mount -t tmpfs -o size=256k none "$0" && fallocate -l 128k "$0/x" && exec "$@"'
        wrapper = ["unshare", "-rm", "sh", "-c", script, folder]
        if not shutil.which("unshare") or execute(*wrapper, "true").returncode != 0:
            self.skipTest("platform: unshare cannot mount a file system")
        return folder, wrapper

    def is_named(self, code, said, folder):
        self.assertEqual(code, 3, said)
        self.assertRegex(said, f"the disk with {folder}[^ ]* is full")
        self.assertNotRegex(said, "blame.*plugin|not deterministic")

    def test_a_run(self):
        folder, wrapper = self.small_disk()
        for tracing in ("on", "off"):
            exporter = python("Padded", sink={"fileTracing": tracing})
            run = Run(exporter, (), "--out", folder / "out", wrapper=wrapper)
            self.is_named(run.code, str(run), folder)

    def test_a_shared_object_that_crashes(self):
        library = str(built.file("tests/file-faults/libfixture_bad_write.so"))
        folder, wrapper = self.small_disk()
        exporter = {"id": "it", "path": library, "args": {"file": "${run.folder}/data"}}
        run = Run(exporter, (), "--out", folder / "out", wrapper=wrapper)
        self.is_named(run.code, str(run), folder)
        exporter["args"]["file"] = "${run.folder}/missing/data"
        self.assertEqual(Run(exporter).violations[0]["invariant"], "plugin-crash")

    def test_a_card(self):
        folder, wrapper = self.small_disk()
        path = scenario(python("Padded"))
        command = [*wrapper, WAGGLE, "test", path, "--out", path.parent / "out"]
        done = execute(*command, variables={"TMPDIR": folder})
        self.is_named(done.returncode, done.stdout + done.stderr, folder)

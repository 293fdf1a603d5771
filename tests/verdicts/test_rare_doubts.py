"""Examples of the doubts that need a special set-up, each beside a neighbour that passes.

examples.tsv names them, and conftest.py checks that they raise their rows."""

import socket
import sys
from pathlib import Path

import bench
import built
import pytest
import toolchain
from commands import execute, waggle
from concurrency_targets import in_service
from correct_exporters import compile_plugin, libfuzzer_flags
from doubt_rows import REMEDIES
from test_doubts import LISTED, POWER_LOSS, lines, run
from test_exit_codes import KILL, scenario

pytestmark = pytest.mark.no_extra_runs

NATIVE = built.ROOT / "tests/native"
ONE_BROKER = {"preset": "small", "brokers": 1, "replicationFactor": 1}


def load(rate, **more):
    return [{"process": "one-task", "rate": rate, **more}]


def step(seconds, action, **more):
    return {"at": f"{seconds}s", "do": action, **more}


def in_search_engine(args, **service):
    exporter = {"id": "mine", "type": "elasticsearch", "args": args, "sink": {"service": "es"}}
    return {"services": [{"id": "es", "type": "search", **service}], "exporters": [exporter]}


# --- runs ---


def test_a_limit_on_a_cleanup_needs_one_that_keeps_up():
    def cleaning(batch):
        history = {"defaultHistoryTTL": "1s", "maxHistoryCleanupInterval": "2s"}
        history["historyCleanupProcessInstanceBatchSize"] = batch
        return {
            "workload": load("5/s", until="15s"),
            "services": [{"id": "database", "type": "database"}],
            "exporters": [{"id": "db", "type": "rdbms", "args": {"history": history}}],
            "expect": [{"that": "figure", "name": "cleanupBacklog", "max": 1000}],
        }

    assert REMEDIES["limit-on-slow-task"] in run(**cleaning(1), code=4)
    run(**cleaning(100))


def test_an_upgrade_needs_stored_metadata():
    keys = in_search_engine({}) | {"workload": load("2/s", until="20s")}
    upgrade = step(5, "upgrade", exporter="mine", build={"args": {"bulk": {"size": 5}}})
    assert REMEDIES["metadata-unread"] in run(**keys, steps=[upgrade], code=4)
    run(**keys, steps=[step(4, "takeSnapshot"), upgrade])


def test_a_purge_needs_stored_records():
    keys = in_search_engine({}) | {"workload": load("2/s", until="20s")}
    assert REMEDIES["purge-unseen"] in run(**keys, steps=[step(0.1, "purge")], code=4)
    run(**keys, steps=[step(3, "purge")])


@pytest.mark.slow
def test_a_listing_must_work_after_a_power_loss():
    index = "${run.folder}/index"
    needs_index = {"contents": f"test -s {index} && {LISTED['contents']}"}
    said = run(**lines(needs_index, index=index), **POWER_LOSS, code=4)
    assert REMEDIES["crash-not-read"] in said
    assert "nothing lost" in run(**lines(LISTED, index=index), **POWER_LOSS)


def test_only_search_engines_are_compared_after_a_failback():
    def failback(exporter, service):
        removal = {"request": "PATCH /cluster?force=true", "body": '{"brokers":{"remove":[1]}}'}
        return run(
            cluster=ONE_BROKER | {"brokers": 2, "replicationFactor": 2},
            workload=load("1/s", until="40s"),
            services=[{"id": name, "type": service} for name in "ab"],
            exporters=[{"id": name, "type": exporter, "sink": {"service": name}} for name in "ab"],
            faults=[{"at": "3s", "fault": "broker.wipe", "target": {"broker": 1}, "for": "20s"}],
            steps=[
                step(5, "request", **removal),
                step(15, "disableExporter", exporter="b"),
                step(25, "pauseExporting"),
                step(28, "copySink", exporter="b", source="a"),
                step(30, "enableExporter", exporter="b", initializeFrom="a"),
                step(35, "resumeExporting"),
            ],
        )

    claim = "both sinks hold the same documents"
    said = failback("recorder", "topic")
    assert "compared only in search engines" in said and claim not in said
    assert claim in failback("elasticsearch", "search")


def test_a_backup_that_is_still_being_uploaded_is_no_violation():
    def backing_up(bandwidth):
        backup = {"store": "simulated", "bandwidth": bandwidth}
        return {
            "cluster": ONE_BROKER | {"logSegmentSize": "64KiB", "backup": backup},
            "workload": load("10/s", until="20s"),
            "steps": [step(19, "takeBackup", backup=1)],
        }

    said = run(**backing_up("4KiB"), code=4)  # for the step, whose backup is not complete
    assert "a backup was still being uploaded" in said
    run(**backing_up("1MiB"))


def test_a_file_that_takes_minutes_to_upload_is_no_violation():
    backup = {"store": "simulated", "bandwidth": "1KiB"}
    keys = {"cluster": ONE_BROKER | {"backup": backup}, "workload": load("5/s", until="4s")}
    said = run(**keys, steps=[step(3, "takeBackup", backup=1)], code=4)
    assert "a backup was still being uploaded" in said


def jobs(**args):
    command = [sys.executable, "-IS", str(Path(__file__).with_name("latest_jobs.py"))]
    exporter = {"id": "mine", "type": "stdio", "command": command, "sink": {"database": "sqlite"}}
    args["file"] = "${sink.database}"
    return {"exporters": [exporter | {"args": args}], "workload": load("2/s", until="3s")}


@pytest.mark.slow
def test_a_table_must_follow_from_the_log_whatever_its_timestamps():
    jump = {"at": "1s", "fault": "clock.jump", "by": "-1h", "target": "all", "for": "1s"}
    assert REMEDIES["timestamp-order"] in run(**jobs(by="timestamp"), faults=[jump], code=4)
    keys = {"faults": [jump], "contract": "sampleLog"}
    said = run(**jobs(by="position", columns=["source DEFAULT 'zeebe'"]), **keys)
    assert "jobs.source (unknown or never varied)" in said
    assert "not checked" not in run(**jobs(by="position"), **keys)


@pytest.mark.slow
def test_concurrent_instances_need_documents_that_name_them_and_do_not_vary():
    def concurrently(ignored, code=0, **args):
        keys = in_service("generated-id", onlyJobs=True, batch=1, **args)
        keys["exporters"][0]["sink"]["contentIgnore"] = [ignored]
        keys |= {"workload": load("1/s", until="4s"), "faults": [KILL | {"at": "3s"}]}
        return run(**keys, contract="concurrency", code=code)

    assert REMEDIES["sender-unknown"] in concurrently("^id$", partitionKey="part", code=4)
    assert REMEDIES["documents-vary"] in concurrently("^time$", code=4)
    concurrently("^id$")


# --- the card and the fuzzer ---


@pytest.mark.slow
def test_a_card_says_that_a_clock_fell_behind():
    flags = "-w", NATIVE / "clock_waits.c", "-DWAY=raw_sleep", "-DMS=1000"
    exporter = {"id": "mine", "path": str(bench.built(NATIVE / "with_worker.c", *flags))}
    path = scenario(
        workload=load("1/s", until="2s"),
        services=[{"id": "it", "type": "topic"}],
        exporters=[exporter | {"args": {"url": "${sink.url}"}, "sink": {"service": "it"}}],
        faults=[{"at": "1s", "fault": "service.error", "for": "5s"}],
    )
    words = "--scenario", path, "--only", "scenario-tiny", "-j1", "--no-code-coverage"
    assert "its clock fell behind" in waggle("test", path, *words).stdout


@pytest.fixture(scope="module")
def courier(tmp_path_factory):
    plugin = tmp_path_factory.mktemp("courier") / "libcourier.so"
    flags = "-w", *libfuzzer_flags(), "-lsqlite3", "-ljansson"
    return compile_plugin(toolchain.CLANG, str(NATIVE / "courier.c"), plugin, *flags)


def fuzz(plugin, args, runs, *words, under=()):
    options = "--args", args, "--runs", runs, "-j1", "--shrink", "off", "--leaks", "ignore"
    done = execute(*under, built.WAGGLE, "fuzz", plugin, *options, *words, code=0)
    return " ".join(done.stdout.split())


@pytest.mark.slow
def test_a_search_says_what_libfuzzer_could_not_do(courier):
    no_failures, no_guard = "the sink never failed under libFuzzer", "not fully guarded"
    assert no_failures in fuzz(courier, "mode: none", 2)
    container = built.file("tests/file-faults/without_ptrace"), "--seccomp"
    assert no_guard in fuzz(courier, "mode: none", 12, under=container)
    said = fuzz(courier, "mode: none", 12)
    assert no_failures not in said and no_guard not in said


@pytest.mark.slow
def test_records_that_contradict_each_other_leave_a_sample_undecided(courier):
    def search(mode):
        Path(mode).mkdir()
        job = '{"valueType":"JOB","intent":"COMPLETED","key":7,"value":{}}'
        Path(mode, "never-created").write_text(f"waggle-life 1\nrecord {job}\n")
        args = f'{{mode: {mode}, database: "${{sink.database}}", projects: jobs}}'
        return fuzz(courier, args, 4, "--database", "sqlite", "--corpus", mode)

    assert "no verdict on delivery" in search("needs_parent")
    assert "no verdict on delivery" not in search("none")


@pytest.mark.slow
def test_a_narrow_selection_may_leave_some_runs_empty():
    def search(kept):
        flags = "-w", f'-DKEEPS="{kept}"', "-lsqlite3", "-ljansson"
        listing = "--contents", "find ${run.folder} -name '*.txt' -exec cat {} +"
        plugin = bench.built(NATIVE / "courier.c", *flags)
        return fuzz(plugin, 'folder: "${run.folder}"', 6, *listing)

    assert "the exporter stored no record in" in search("TIMER")
    assert "the exporter stored no record in" not in search("position")


# --- capacity ---


def capacity(code=0, version="8.10", **keys):
    cluster = ONE_BROKER | {"preset": "zeebe", "version": version}
    cluster |= {"snapshotPeriod": "1m", "exportRate": "200/s"}
    path = scenario(**{"cluster": cluster, "workload": load("1/m"), "exporters": []} | keys)
    return " ".join(waggle("capacity", path, "--time-budget", "10m", code=code).stdout.split())


def test_capacity_doubts_an_ignored_setting_only_if_it_may_need_more_room():
    caveat = {"text": "A setting of the real brokers", "ignored": True}
    assert "ignores a setting" in capacity(caveats=[caveat | {"disk": "higher"}], code=4)
    assert "are large enough" in capacity(caveats=[caveat | {"disk": "lower"}])


@pytest.mark.slow
def test_capacity_does_not_extrapolate_a_log_that_grows_faster_and_faster():
    def crashing(share):
        return load("6/m", workers={"crash": share, "restartAfter": "1ms"})

    assert "open jobs accumulate" in capacity(workload=crashing("100%"), code=4)
    assert "are large enough" in capacity(workload=crashing("10%"))


@pytest.mark.slow
def test_capacity_needs_documents_to_size_a_search_engine():
    def exporting(events):  # later versions export some events in spite of this setting
        return in_search_engine({"index": {"event": events}}, diskSize="1000GiB")

    unknown = "it is unknown whether the search engine's"
    assert unknown in capacity(**exporting(False), version="8.7", code=4)
    assert unknown not in capacity(**exporting(True), version="8.7")


@pytest.mark.slow
def test_a_search_whose_faults_never_reach_the_exporter_is_no_pass():
    with socket.create_server(("127.0.0.1", 0)) as unused:
        path = scenario(**lines(LISTED | {"proxy": f"127.0.0.1:{unused.getsockname()[1]}"}))
        done = waggle("fuzz", path, "--runs", 4, "--workload", "own", "-j1", "--seed", 1, code=4)
    assert "never connected to the proxy" in " ".join(done.stdout.split())

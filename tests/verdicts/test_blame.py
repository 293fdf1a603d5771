"""What the machine does to an exporter is never a finding, but the same by its own doing is."""

import json
import os
import resource
import subprocess
from pathlib import Path

import built
import pytest
from commands import must, waggle, write_scenario

ONE_BROKER = {"preset": "small", "brokers": 1, "replicationFactor": 1}
# As a thread that waits for a disk or a processor, the parent of vfork neither runs nor sleeps.
HELD_UP = """static int calls;
if (calls++ == 0 && syscall(SYS_clone, CLONE_VFORK | SIGCHLD, 0, 0, 0, 0) == 0) {
    syscall(SYS_nanosleep, (long[]){2, 0}, 0);
    _exit(0);
}"""


@pytest.fixture(scope="module")
def halting(tmp_path_factory):
    path = tmp_path_factory.mktemp("program") / "halting"
    must("cc", "-std=c23", Path(__file__).with_name("halting.c"), "-o", path)
    return str(path)


def program(*words):
    return {"type": "stdio", "command": [str(word) for word in words]}


def plugin(statements):
    names = "linux/sched", "signal", "sys/syscall", "unistd"
    headers = "".join(f"#include <{name}.h>\n" for name in names)
    Path("mine.c").write_text(f"{headers}void on_record(void) {{ {statements} }}\n")
    flags = ["-shared", "-fPIC", f"-I{built.ROOT}/engine/include", "-o", "libmine.so"]
    must("cc", *flags, "mine.c", built.ROOT / "tests/native/with_snippet.c")
    return "./libmine.so"


def run_words(exporter, *options, cluster=ONE_BROKER):
    scenario = {
        "cluster": cluster,
        "workload": [{"process": "one-task", "rate": "5/s", "until": "1s"}],
        "exporters": [{"id": "mine", **exporter}],
        "verify": "brief",
    }
    write_scenario(scenario, small=False)
    return ["run", "s.yaml", "--seed", "1", "-j1", "--out", "out", *options]


def only_run():
    (run,) = json.loads(Path("out/results.json").read_text())["runs"]
    return run


def error_of(words, **options):
    waggle(*words, code=3, **options)
    assert not only_run().get("violations")
    return only_run()["error"]


def finding_of(words):
    waggle(*words, code=1)
    return only_run()["violations"][0]["invariant"]


def limit(kind, soft, hard=None):
    return lambda: resource.setrlimit(kind, (soft, hard or resource.getrlimit(kind)[1]))


# --- the end of a process


@pytest.mark.parametrize("script", [[], ["sh", "-c", '"$0" "$1"; exit $?']], ids=["direct", "sh"])
def test_a_killed_program_is_an_error(halting, script):
    error = error_of(run_words(program(*script, halting, "is-killed")))
    assert "an exporter's process was ended by signal 9" in error and "memory" in error
    assert finding_of(run_words(program(*script, halting, "aborts"))) == "plugin-crash"


@pytest.mark.slow
def test_a_killed_shared_object_is_an_error():
    path = plugin("raise(SIGKILL);")
    for isolate, victim in ("none", "the worker"), ("process", "an exporter's process"):
        assert f"{victim} was ended" in error_of(run_words({"path": path, "isolate": isolate}))
    card = waggle("test", path, "--only", "steady", code=3).stdout
    assert "signal 9" in card and "flaky" not in card


def test_a_kill_is_not_retried_as_a_flaky_failure(halting):
    error_of(run_words(program(halting, "is-killed"), "--retries", "2"))
    assert not only_run().get("retries")


def test_a_flaky_failure_is_an_error_for_the_sweep_and_for_its_report():
    once = plugin(f'if (symlink("x", "{Path.cwd()}/crashed") == 0) raise(SIGABRT);')
    words = run_words({"path": once, "isolate": "none"}, "--retries", "2", "--shrink", "off")
    assert waggle(*words, code=3).stdout.startswith("ERROR  s, seed 1: Exporter mine crashed")
    waggle("report", "out", code=3)
    waggle(*run_words({"type": "recorder"}, "--retries", "2"))


def test_a_plugin_that_closes_the_pipes_of_its_worker_is_still_blamed():
    path = plugin("closefrom(3); pause();")
    assert finding_of(run_words({"path": path})) == "plugin-crash"
    assert "pipe for results was closed" in only_run()["violations"][0]["message"]


# --- limits of the system


@pytest.mark.slow
def test_the_limit_on_open_files_is_raised_for_waggle_only(halting, folder):
    exporter = program(halting, "tells-limit", folder / "limit")
    words = run_words(exporter, cluster=ONE_BROKER | {"partitions": 12})
    waggle(*words, preexec_fn=limit(resource.RLIMIT_NOFILE, 70))
    assert Path("limit").read_text() == "70\n"
    assert "ulimit -n" in error_of(words, preexec_fn=limit(resource.RLIMIT_NOFILE, 70, 70))


def test_the_limit_on_file_size_is_named():
    writes = 'long fd = syscall(SYS_memfd_create, "", 0); ftruncate(fd, 1 << 30);'
    words = run_words({"path": plugin(writes)})
    assert "ulimit -f" in error_of(words, preexec_fn=limit(resource.RLIMIT_FSIZE, 1 << 24))
    waggle(*run_words({"type": "recorder"}))
    done = waggle("report", "out", code=3, preexec_fn=limit(resource.RLIMIT_FSIZE, 1000))
    assert "ulimit -f" in done.stderr


def test_a_search_writes_its_report_although_nobody_reads_its_output():
    reader, writer = os.pipe()
    os.close(reader)
    words = ["fuzz", "faulty", "--args", "mode: acks-early", "--runs", "5", "--shrink", "off"]
    subprocess.run([built.WAGGLE, *words, "--junit", "junit.xml"], stdout=writer, check=False)
    os.close(writer)
    assert "<failure" in Path("junit.xml").read_text()


# --- time


@pytest.mark.slow
def test_time_without_a_processor_is_no_hang(halting):
    """The program itself stays stopped for twice the limit."""
    waggle(*run_words(program(halting, "stops-for-a-while"), "--run-timeout", "1s"))
    assert finding_of(run_words(program(halting, "sleeps"), "--run-timeout", "1s")) == "plugin-hang"


@pytest.mark.slow
def test_a_run_that_never_gets_a_processor_is_an_error(halting):
    words = run_words(program(halting, "stops"), "--run-timeout", "1s")
    assert "the machine is too busy, or a process was stopped" in error_of(words)


@pytest.mark.slow
def test_a_shared_object_that_is_held_up_does_not_hang():
    waggle(*run_words({"path": plugin(HELD_UP)}, "--run-timeout", "1s"))

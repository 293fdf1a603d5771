"""A fault shows a client in C or Java the same as the real event that it stands for."""

import contextlib
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from commands import execute, must, waggle, write_scenario

pytestmark = pytest.mark.slow

HERE = Path(__file__).resolve().parent / "real_events"
PERIOD = 60  # seconds, of which a silent service takes 30
PATIENT, HASTY = 120_000, 400  # timeouts in milliseconds
ALWAYS = {"probability": "100%"}
SERVICES = {"services": [{"id": "events", "type": "topic"}]}
# For each fate of a server: what the client in C sees, and the faults of a service or a proxy.
FATES = {
    "spared": ("complete", [{"fault": "sink.slow"}]),
    "slow before reading": ("complete", [{"fault": "service.slow", "latency": "2s"}]),
    "slower before reading": ("head: timeout", []),  # needs a run of its own, like every stall
    "killed at the start": (
        "connect: ECONNREFUSED",
        [
            {"fault": name}
            for name in ("sink.down", "service.refused", "service.restart", "tcp.refuse")
        ],
    ),
    "killed before reading": (
        "head: ECONNRESET",
        [
            {"fault": "service.reset", **ALWAYS},
            {"fault": "tcp.reset"},
            {"fault": "tcp.responseLoss"},
        ],
    ),
    "killed after reading": ("head: end of stream", [{"fault": "service.answerLoss", **ALWAYS}]),
    "killed in the body": ("body: end of stream", [{"fault": "service.truncated", **ALWAYS}]),
    "frozen at the start": ("head: timeout", [{"fault": "service.blackHole"}]),
    "frozen after reading": ("head: timeout", [{"fault": "tcp.stall"}]),
    "frozen in the body": (
        "body: timeout",
        [{"fault": "service.truncated", "noticed": "timeout", **ALWAYS}],
    ),
}


@pytest.fixture(scope="module", params=["C", pytest.param("Java", marks=pytest.mark.campaign)])
def probe(request, tmp_path_factory):
    folder = tmp_path_factory.mktemp("probe")
    if request.param == "C":
        must("gcc", "-std=c23", HERE / "probe.c", "-o", folder / "probe")
        return [str(folder / "probe")]
    if not shutil.which("javac"):
        pytest.skip("tool: javac is missing")
    brief = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"]
    must("javac", *(f"-J{each}" for each in brief), "-d", folder, HERE / "Probe.java")
    return ["java", *brief, "-cp", str(folder), "Probe"]


@contextlib.contextmanager
def server(fate):
    command = [sys.executable, "-S", HERE / "server.py", fate]
    with subprocess.Popen(command, stdout=subprocess.PIPE) as process:
        try:
            port = int(process.stdout.readline())
            if fate == "killed at the start":
                process.wait()
            yield port
        finally:
            process.kill()


def post(fate, port):
    waits = FATES[fate][0]
    head, body = (HASTY if waits == f"{part}: timeout" else PATIENT for part in ("head", "body"))
    return f"post {port} {head} {body}"


def seen_in_reality(command, lines):
    return must(*command, input="".join(f"{line}\n" for line in lines)).splitlines()


@pytest.fixture(scope="module")
def real(probe):
    with contextlib.ExitStack() as servers:
        lines = [post(fate, servers.enter_context(server(fate))) for fate in FATES]
        seen = dict(zip(FATES, seen_in_reality(probe, lines), strict=True))
    assert len(set(seen.values())) == len({in_c for in_c, _ in FATES.values()}), seen
    assert probe[0] == "java" or seen == {fate: in_c for fate, (in_c, _) in FATES.items()}
    return seen


def seen_in_waggle(probe, steps, sink, top=None, last=(), **args):
    """Each step is a fault or None, and the line that the probe gets during it. The faults in
    `last` follow them."""
    faults = [*(fault for fault, _ in steps), *last]
    report = Path("report.json").resolve()
    args |= {"probe": probe, "lines": [line for _, line in steps], "period": PERIOD}
    exporter = {"id": "it", "type": "stdio", "command": [sys.executable, "-S", f"{HERE}/asker.py"]}
    scenario = {
        "cluster": {"brokers": 1, "partitions": 1, "replicationFactor": 1},
        "workload": [{"process": "one-task", "rate": "1/s", "until": "1s"}],
        "exporters": [{**exporter, "args": {**args, "report": str(report)}, "sink": sink}],
        "faults": [
            {"at": f"{PERIOD * number - 20}s", "for": "40s", **fault}
            for number, fault in enumerate(faults, 1)
            if fault
        ],
        "verify": "brief",
        **(top or {}),
    }
    done = waggle(
        "run", write_scenario(scenario), "--seed", 1, code=(0, 1, 4)
    )  # it stores no record
    assert report.exists(), done.stdout
    return json.loads(report.read_text())


def compare(probe, real, sink, top=None):
    foreign, port = ("service.", "${sink.port}") if "proxy" in sink else ("tcp.", "${sink.url}")
    pairs = [
        (fate, fault)
        for fate, (_, faults) in FATES.items()
        for fault in faults
        if not fault["fault"].startswith(foreign)
    ]
    steps = [(fault, post(fate, port)) for fate, fault in pairs]
    seen = zip(pairs, seen_in_waggle(probe, steps, sink, top), strict=True)
    assert {str(fault): text for (_, fault), text in seen} == {
        str(fault): real[fate] for fate, fault in pairs
    }


def test_faults_of_a_service(probe, real):
    compare(probe, real, {"service": "events"}, SERVICES)


def test_faults_of_a_connection(probe, real):
    with server("spared") as port:
        compare(probe, real, {"proxy": f"127.0.0.1:{port}"})


def test_a_service_that_is_slower_than_the_timeout(probe, real):
    fate = "slower before reading"
    steps = [({"fault": "service.slow", "latency": "35s"}, post(fate, "${sink.url}"))]
    assert seen_in_waggle(probe, steps, {"service": "events"}, SERVICES) == [real[fate]]


def on_one_connection(port):
    """The third request needs a new connection."""
    return [f"keep {port} {timeout} {PATIENT}" for timeout in (PATIENT, HASTY, PATIENT)]


@pytest.fixture(scope="module")
def partitioned(probe):
    with server("partitioned after a response") as port:
        seen = seen_in_reality(probe, on_one_connection(port))
    assert seen[0] == seen[2] == "complete" and "timeout" in seen[1].lower(), seen
    return seen


def test_a_partition_of_an_open_connection_to_a_service(probe, partitioned):
    faults = [None, {"fault": "service.blackHole"}, None]
    steps = list(zip(faults, on_one_connection("${sink.url}"), strict=True))
    assert seen_in_waggle(probe, steps, {"service": "events"}, SERVICES) == partitioned


def test_a_partition_of_an_open_connection_to_a_server(probe, partitioned):
    faults = [None, {"fault": "tcp.halfOpen", "for": f"{2 * PERIOD}s"}, None]
    steps = list(zip(faults, on_one_connection("${sink.port}"), strict=True))
    with server("spared") as port:
        assert seen_in_waggle(probe, steps, {"proxy": f"127.0.0.1:{port}"}) == partitioned


def test_a_failing_disk(probe, folder):
    """The second sync succeeds and the data can be read, but it is not on the disk."""
    if not (os.access("/dev/loop-control", os.W_OK) and shutil.which("mkfs.ext4")):
        pytest.skip("platform: this user cannot put an ext4 on a loop device")
    steps = [({"fault": "file.syncError", "times": 1}, "sync"), (None, "count")]
    steps += [({"fault": "file.error", "errno": "EIO"}, "dsync")]
    disk = folder / "disk"
    disk.mkdir()
    lines = "\n".join(f"{verb} {disk}/file" for _, verb in steps)
    script = ["unshare", "--mount", "sh", HERE / "failing_disk.sh"]
    real = must(*script, disk, lines, f"count {disk}/file", *probe).splitlines()
    assert real[0].count("complete") == 2 and real[1::2] == ["count: 8192", "count: 0"], real
    file = "${run.folder}/file"
    steps = [(fault, f"{verb} {file}") for fault, verb in steps]
    power_loss = [{"fault": "cluster.powerLoss", "for": "2s"}]
    seen = seen_in_waggle(probe, steps, {}, last=power_loss, file=file, later=f"count {file}")
    assert seen == real


def test_a_full_disk(probe, folder):
    """The disk has room for one write and a half."""
    script = 'mount -t tmpfs -o size=12k disk "$0" && touch "$0/file" && exec "$@"'
    on_small_disk = ["unshare", "--map-root-user", "--mount", "sh", "-c", script, folder]
    if execute(*on_small_disk, "true").returncode != 0:
        pytest.skip("platform: this system has no user namespaces that may mount a tmpfs")
    full = {"fault": "file.error", "errno": "ENOSPC"}
    steps = [({"fault": "file.syncError"}, "write"), ({"fault": "file.shortWrite"}, "write")]
    steps += [(full, "write"), (full, "remove")]
    real = seen_in_reality([*on_small_disk, *probe], [f"{verb} {folder}/file" for _, verb in steps])
    assert len(set(real)) == len(steps), real
    file = "${run.folder}/file"
    steps = [(fault, f"{verb} {file}") for fault, verb in steps]
    assert seen_in_waggle(probe, steps, {}, file=file) == real

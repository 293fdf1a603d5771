"""Plugins with an event loop follow virtual time, and meet each fault for as long as it lasts."""

import functools
import http.server
import json
import signal
import subprocess
import threading
import urllib.request

import pytest
from bench import WAGGLE
from native_evidence_suite import built
from threads_suite import worker

pytestmark = pytest.mark.slow

LIBRARIES = {"epoll": (), "libuv": ("-luv",), "libcurl": ("-lcurl",)}
each_loop = pytest.mark.parametrize("loop", LIBRARIES)
TWINS = {  # the case that each bug fails, and words of its finding
    "ignores_error": ("sink-down", "not in its sink"),
    "no_timeout": ("service-silent", "no timeout"),
}
ONE_BROKER = {"brokers": 1, "partitions": 1, "replicationFactor": 1}


def plugin(loop, bug="none", *flags):
    return built(f"loops/on_{loop}.c", f"-DBUG={bug}", *flags, *LIBRARIES[loop])


def scenario(folder, path, url="${sink.url}/?onConflict=ignore", sink=None, **keys):
    exporter = {"id": "mine", "path": str(path), "args": {"url": url}}
    content = {
        "apiVersion": "waggle/v1alpha1",
        "name": "loop",
        "cluster": ONE_BROKER,
        "workload": [{"process": "one-task", "rate": "2/s", "until": "45s"}],
        "exporters": [{**exporter, "sink": sink or {"service": "events"}}],
        **({} if sink else {"services": [{"id": "events", "type": "table"}]}),
        **keys,
    }
    (folder / "loop.yaml").write_text(json.dumps(content))
    return folder / "loop.yaml"


@pytest.fixture(params=["idle", "loaded"])
def load(request):
    count = 4 if request.param == "loaded" else 0
    busy = [subprocess.Popen(["sh", "-c", "while :; do :; done"]) for _ in range(count)]
    yield
    for process in busy:
        process.kill()
        process.wait()


@each_loop
@pytest.mark.usefixtures("load")
def test_it_tries_once_in_each_second_of_an_outage(waggle, tmp_path, loop):
    attempts = {"that": "service", "service": "events", "figure": "failedRequests"}
    recovery = {"that": "figure", "name": "exportingRecoveryAfterEnd", "max": "2s"}
    outage = {"at": "5s", "fault": "service.error", "for": "30s"}
    limits = [{**attempts, "min": 29, "max": 30}, recovery]
    large = "-DBATCH_BYTES=4000000"  # so that one request takes the whole backlog
    path = scenario(tmp_path, plugin(loop, "none", large), faults=[outage], expect=limits)
    waggle("run", path, "--seed", 1, "--shrink", "off")


@each_loop
@pytest.mark.costly
def test_it_passes_the_quick_card(waggle, tmp_path, loop):
    waggle("test", scenario(tmp_path, plugin(loop)), "--quick", "--no-code-coverage")


@each_loop
@pytest.mark.parametrize("bug", TWINS)
def test_its_broken_twin_fails(waggle, tmp_path, loop, bug):
    case, words = TWINS[bug]
    path = scenario(tmp_path, plugin(loop, bug))
    brief = ("--quick", "--only", case, "--shrink", "off", "--no-code-coverage")
    assert words in " ".join(waggle("test", path, *brief, code=1).stdout.split())


class Counter(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.server.requests += 1
        self.send_response(204)
        self.end_headers()

    def log_message(self, *_):
        pass


@pytest.fixture
def server():
    with http.server.HTTPServer(("127.0.0.1", 0), Counter) as counting:
        counting.requests = 0
        threading.Thread(target=counting.serve_forever, daemon=True).start()
        yield counting
        counting.shutdown()


def reports_rarely(folder, server, partitions, *flags, ms=20000):
    """Posts each record at once, but acknowledges only every `ms`, by its own clock."""
    return scenario(
        folder,
        worker(f"-DREPORT_MS={ms}", *flags),
        "${sink.url}",
        {"url": f"http://127.0.0.1:{server.server_port}", "reconnectLimit": "0s"},
        cluster={**ONE_BROKER, "partitions": partitions},
        workload=[{"process": "one-task", "rate": "1/s", "until": "15s", "trickle": "4s"}],
        expect=[{"that": "figure", "name": "catchUp", "max": "60s"}],
        tolerate=[{"untested": "unchecked-output", "reason": "the server only counts"}],
        verify="brief",
    )


@pytest.mark.parametrize("setup", [(2,), (1, "-DPINGS")], ids=["stores", "pings-alone"])
def test_a_worker_that_acknowledges_rarely_passes(waggle, tmp_path, server, setup):
    waggle("run", reports_rarely(tmp_path, server, *setup), "--seed", 1, "--shrink", "off")


def test_a_clock_that_is_held_for_a_lease_is_a_gap(waggle, tmp_path, server):
    path = reports_rarely(tmp_path, server, 2, "-DPINGS", ms=180000)  # long after the load
    said = waggle("run", path, "--seed", 1, "--shrink", "off", code=4).stdout
    assert "as if it waited for a lease" in " ".join(said.split())


def test_a_worker_that_polls_and_never_acknowledges_is_stuck(waggle, tmp_path, server):
    path = reports_rarely(tmp_path, server, 2, "-DPINGS", ms=10**12)
    said = waggle("run", path, "--seed", 1, "--shrink", "off", code=1).stdout
    assert "never-acknowledges" in said
    assert server.requests < 4000


def ask(address, route, body):
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    direct.open(f"{address}/waggle/{route}", body.encode(), 200).close()


@pytest.mark.parametrize("fault", ["sink.down", "tcp.refuse"])
def test_no_request_of_any_broker_passes_an_outage(tmp_path, server, fault):
    sink = {"proxy": f"127.0.0.1:{server.server_port}"}
    cluster = {"brokers": 3, "partitions": 3, "replicationFactor": 3}
    url = "http://${sink.host}:${sink.port}/"
    path = scenario(tmp_path, plugin("epoll"), url, sink, cluster=cluster)
    words = [WAGGLE, "live-api", path, "--seed", "1"]
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True, cwd=tmp_path) as live:
        try:
            address = next(word for word in live.stdout.readline().split() if "http://" in word)
            post = functools.partial(ask, address.split("/waggle")[0].rstrip("/.,;"))
            post("run-for", "5s")
            post("inject", f"{{ fault: {fault}, for: 30s }}")
            post("run-for", "1s")  # for requests that the server has not read yet
            before = server.requests
            post("run-for", "28s")
            assert server.requests == before > 0
            post("run-for", "10s")
            assert server.requests > before
        finally:
            live.send_signal(signal.SIGINT)
            live.communicate()

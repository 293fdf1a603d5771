"""Plugins with an event loop follow virtual time, and meet each fault for as long as it lasts."""

import functools
import http.server
import signal
import subprocess
import threading
import urllib.request

import pytest
from built import WAGGLE
from commands import ONE_BROKER, said, waggle, write_scenario
from plugins import built, worker

pytestmark = pytest.mark.slow

LIBRARIES = {"epoll": (), "libuv": ("-luv",), "libcurl": ("-lcurl",)}
OTHER_LOOPS = [pytest.param(name, marks=pytest.mark.campaign) for name in ("libuv", "libcurl")]
TWINS = {  # the case that each bug fails, and words of its finding
    "ignores_error": ("sink-down", "not in its sink"),
    "no_timeout": ("service-silent", "no timeout"),
}


def plugin(loop, bug="none", *flags):
    return built(f"loops/on_{loop}.c", f"-DBUG={bug}", *flags, *LIBRARIES[loop])


def scenario(path, url="${sink.url}/?onConflict=ignore", sink=None, **keys):
    exporter = {"id": "mine", "path": path, "args": {"url": url}}
    usual = {
        "cluster": ONE_BROKER,
        "workload": [{"process": "one-task", "rate": "1/s", "until": "40s"}],
        "exporters": [{**exporter, "sink": sink or {"service": "events"}}],
        "verify": "brief",
        **({} if sink else {"services": [{"id": "events", "type": "table"}]}),
    }
    return write_scenario(usual, small=False, **keys)


@pytest.fixture(params=["idle", pytest.param("loaded", marks=pytest.mark.campaign)])
def load(request):
    count = 4 if request.param == "loaded" else 0
    busy = [subprocess.Popen(["sh", "-c", "while :; do :; done"]) for _ in range(count)]
    yield
    for process in busy:
        process.kill()
        process.wait()


@pytest.mark.parametrize("loop", LIBRARIES)
@pytest.mark.usefixtures("load")
def test_it_tries_once_in_each_second_of_an_outage(loop):
    attempts = {"that": "service", "service": "events", "figure": "failedRequests"}
    recovery = {"that": "figure", "name": "exportingRecoveryAfterEnd", "max": "2s"}
    outage = {"at": "5s", "fault": "service.error", "for": "30s"}
    limits = [{**attempts, "min": 29, "max": 30}, recovery]
    large = "-DBATCH_BYTES=4000000"  # so that one request takes the whole backlog
    path = scenario(plugin(loop, "none", large), faults=[outage], expect=limits)
    waggle("run", path, "--seed", 1, "--shrink", "off")


@pytest.mark.parametrize("loop", LIBRARIES)
@pytest.mark.costly
def test_it_passes_the_quick_card(loop):
    waggle("test", scenario(plugin(loop)), "--quick", "--no-code-coverage")


@pytest.mark.parametrize("loop", ["epoll", *OTHER_LOOPS])
@pytest.mark.parametrize("bug", TWINS)
def test_its_broken_twin_fails(loop, bug):
    case, words = TWINS[bug]
    path = scenario(plugin(loop, bug))
    brief = ("--quick", "--only", case, "--shrink", "off", "--no-code-coverage")
    assert words in said("test", path, *brief, code=1)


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


def reports_rarely(server, partitions, *flags, ms=20000):
    """Posts each record at once, but acknowledges only every `ms`, by its own clock."""
    return scenario(
        worker(f"-DREPORT_MS={ms}", *flags),
        "${sink.url}",
        {"url": f"http://127.0.0.1:{server.server_port}", "reconnectLimit": "0s"},
        cluster={**ONE_BROKER, "partitions": partitions},
        workload=[{"process": "one-task", "rate": "1/s", "until": "15s", "trickle": "4s"}],
        expect=[{"that": "figure", "name": "catchUp", "max": "60s"}],
        tolerate=[{"untested": "unchecked-output", "reason": "the server only counts"}],
    )


@pytest.mark.parametrize("setup", [(2,), (1, "-DPINGS")], ids=["stores", "pings-alone"])
def test_a_worker_that_acknowledges_rarely_passes(server, setup):
    waggle("run", reports_rarely(server, *setup), "--seed", 1, "--shrink", "off")


def test_a_clock_that_is_held_for_a_lease_is_a_gap(server):
    path = reports_rarely(server, 2, "-DPINGS", ms=180000)  # long after the load
    assert "as if it waited for a lease" in said(
        "run", path, "--seed", 1, "--shrink", "off", code=4
    )


def test_a_worker_that_polls_and_never_acknowledges_is_stuck(server):
    path = reports_rarely(server, 2, "-DPINGS", ms=10**12)
    assert "never-acknowledges" in said("run", path, "--seed", 1, "--shrink", "off", code=1)
    assert server.requests < 4000


def ask(address, route, body):
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    direct.open(f"{address}/waggle/{route}", body.encode(), 200).close()


@pytest.mark.parametrize("fault", ["sink.down", "tcp.refuse"])
def test_no_request_of_any_broker_passes_an_outage(server, fault):
    sink = {"proxy": f"127.0.0.1:{server.server_port}"}
    cluster = {"brokers": 3, "partitions": 3, "replicationFactor": 3}
    url = "http://${sink.host}:${sink.port}/"
    path = scenario(plugin("epoll"), url, sink, cluster=cluster)
    words = [WAGGLE, "live-api", path, "--seed", "1"]
    with subprocess.Popen(words, stdout=subprocess.PIPE, text=True) as live:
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

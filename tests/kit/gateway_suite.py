"""Redirects, error pages and malformed responses, as real HTTP clients and the card meet them."""

import http.server
import json
import os
import shlex
import threading
import unittest
from pathlib import Path

import cases
import commands
import pytest
import python_targets
from bench import VERDICT_ONLY

CASES = ["service-redirects", "gateway-errors", "response-malformed"]
TOPIC = [{"id": "events", "type": "topic"}]
SMALL = {
    "cluster": {"brokers": 1, "replicationFactor": 1},
    "workload": [{"process": "one-task", "rate": "1/s", "until": "16s"}],
    "verify": "brief",
}
CERTAIN = {"probability": "100%"}
FAILS = [{"that": "reached", "event": "http.sent", "max": 0}]  # so that the recording is kept


def in_turn(*faults):
    """Each fault hits one request."""
    return [
        {"after": {"event": "http.sent", "nth": nth}, "fault": "service." + name, "times": 1} | keys
        for nth, (name, keys) in enumerate(faults, 1)
    ]


class Appender(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        with self.server.file.open("ab") as file:
            file.write(self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(200)
        self.send_header("Content-Length", "2")
        self.end_headers()
        self.wfile.write(b"{}")

    def log_request(self, *_):
        self.server.asked.add((self.command, self.path))


class Gateway(unittest.TestCase):
    def setUp(self):
        for name in [each for each in os.environ if each.lower().endswith("_proxy")]:
            del os.environ[name]

    def client(self, name, sink=None, types=None, **keys):
        args = {"url": "${sink.url}", "client": name, "valueTypes": types}
        keys |= {} if sink else {"services": TOPIC}
        sink = sink or {"service": "events"}
        return python_targets.write(Path.cwd(), "table/to_gateway.py", args, sink, **keys)

    def real_sink(self):
        self.server = server = http.server.HTTPServer(("127.0.0.1", 0), Appender)
        server.file, server.asked = Path.cwd() / "stored", set()
        server.file.touch()
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return {
            "url": f"http://127.0.0.1:{server.server_port}",
            "contents": shlex.join(["cat", str(server.file)]),
            "clear": shlex.join(["truncate", "-s", "0", str(server.file)]),
        }

    def run_of(self, code, target):
        return commands.run_result(target, "--out", "out", code=code)

    def verdicts(self, code, target, names=CASES, seed=1):
        words = ["--only", ",".join(names), "--seed", seed, "--format", "json", target]
        words += [*VERDICT_ONLY, "-j", 1]
        marks = json.loads(commands.waggle("test", *words, code=code).stdout)["situations"]
        return {mark["name"]: mark["verdict"] for mark in marks if mark["name"] in names}

    def assert_logged(self, run, patterns):
        logged = "\n".join(log["text"] for log in run["logs"])
        for pattern in patterns:
            self.assertRegex(logged, pattern)

    def assert_replays(self, target, run):
        answers = "out/runs/target/1/answers.bin"
        replayed = commands.report("replay", target, "--seed", "1", "--answers", answers, code=None)
        self.assertEqual(replayed["runs"][0]["hash"], run["hash"])


class Clients(Gateway):
    @pytest.mark.slow
    def test_a_client_receives_each_status_and_header(self):
        faults = in_turn(
            ("redirect", {}),
            ("busy", {"retryAfter": "2500ms", **CERTAIN}),
            ("gatewayError", {}),
            ("gatewayError", {"status": "tooManyRequests"}),
            ("gatewayError", {"status": "originDown", "interim": "continue"}),
            ("error", {"retryAfter": "2m"}),
        )
        patterns = [
            r"302 text/html /\.waggle/maintenance",
            r"429 application/json 3\b",
            r"503 text/html Tue, 14 Nov 2023 22:\d\d:\d\d GMT",
            r"429 text/html 1\b",
            "521 text/html",
            r"503 application/json 120\b",
        ]
        run = self.run_of(0, self.client("http.client", faults=faults, **SMALL))
        self.assert_logged(run, patterns)
        self.assertEqual(run["counters"]["service.events.storedTwice"], 0)

    @pytest.mark.slow
    def test_a_client_notices_each_violation_and_the_run_can_be_replayed(self):
        damages = ("lastChunk", "chunkSize", "garbage")
        faults = in_turn(*(("malformed", {"damage": each, **CERTAIN}) for each in damages))
        target = self.client("http.client", self.real_sink(), faults=faults, expect=FAILS, **SMALL)
        run = self.run_of(1, target)
        self.assertEqual([each["invariant"] for each in run["violations"]], ["expectation"])
        self.assert_logged(run, [r"BadStatusLine\('\\x15"])
        incomplete = sum(log["times"] for log in run["logs"] if "IncompleteRead" in log["text"])
        self.assertEqual(incomplete, 2)
        self.assert_replays(target, run)

    @pytest.mark.slow
    def test_a_followed_redirect_fails_and_never_reaches_the_server(self):
        faults = in_turn(("redirect", {}))
        target = self.client("urllib", self.real_sink(), faults=faults, expect=FAILS, **SMALL)
        run = self.run_of(1, target)
        self.assertEqual([each["invariant"] for each in run["violations"]], ["expectation"])
        self.assert_logged(run, ["503 text/html"])
        self.assertEqual(self.server.asked, {("POST", "/events")})
        self.assert_replays(target, run)


class Card(Gateway):
    @pytest.mark.slow
    def test_a_redirect_that_counts_as_a_success_is_found_with_a_real_sink(self):
        args = {"batch": 50, "url": "${sink.url}", "backoffMs": 100}
        args["defect"] = "redirect-as-success"
        args["valueTypes"] = ["JOB"]
        target = python_targets.write(Path.cwd(), "to_http.py", args, self.real_sink())
        self.assertEqual(self.verdicts(1, target, CASES[:1]), {CASES[0]: "failed"})

    @pytest.mark.slow
    def test_correct_clients_pass(self):
        passed = dict.fromkeys(CASES, "passed")
        target = self.client("http.client", self.real_sink(), ["JOB"])
        self.assertEqual(self.verdicts(0, target), passed)
        target = self.client("urllib", types=["JOB"])
        for seed in (1, 2, 3) if cases.CAMPAIGN else ():  # the table has this client
            self.assertEqual(self.verdicts(0, target, seed=seed), passed)

    @pytest.mark.campaign  # another fault for the search; the table has this defect
    @pytest.mark.details
    def test_the_fuzzer_finds_a_redirect_that_counts_as_a_success(self):
        target = python_targets.http(Path.cwd(), "redirect-as-success", ["JOB"])
        limits = ["--runs", 300, "--time-budget", "20m", "--shrink", "off", "-j", 1]
        said = commands.waggle("fuzz", target, *limits, code=1).stdout
        self.assertRegex(said, r"(?s)happened: ack-soundness.*injected: service\.redirect")

"""HTTP exchanges, simulated services, real sinks and the webhook, through the command."""

import base64
import http.server
import json
import os
import shutil
import ssl
import sys
import threading
import unittest
from pathlib import Path

import built
import cases
import pytest
from commands import must, report, waggle, write_scenario

pytestmark = [pytest.mark.sanitized, pytest.mark.no_extra_runs]

POSTER = str(built.file("tests/services/libservices_poster.so"))
HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
REPORTS = cases.OWN_DATA / "reported-exporters"
TOKEN = "made-up-for-this-test"
SMALL = {"brokers": 1, "partitions": 1, "replicationFactor": 1}
THREE = {"brokers": 3, "partitions": 1, "replicationFactor": 3}
KILL = {"at": "5s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "2s"}


def poster(**args):
    return {"id": "e", "path": POSTER, "sink": {"service": "s"}, "args": args}


def built_in(kind, **args):
    return {"id": "e", "type": kind, "sink": {"service": "s"}, "args": args}


def after(event, fault, nth=1, **more):
    return {"after": {"event": event, "nth": nth}, "fault": fault, "for": "500ms", **more}


def figure(run, name):
    return run["counters"]["service.s." + name]


class Case(unittest.TestCase):
    def setUp(self):
        for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
            del os.environ[name]
        os.environ["HOOK_TOKEN"] = TOKEN

    def write(self, exporter, *faults, service=None, **more):
        scenario = {
            "cluster": SMALL,
            "workload": [
                {
                    "process": "one-task",
                    "rate": "2/s",
                    "until": "10s",
                    "failures": "50%",
                    "trickle": "4s",
                }
            ],
            "services": [{"id": "s", "type": "topic", **(service or {})}],
            "exporters": [exporter],
            "faults": faults,
            "verify": "brief",
            **more,
        }
        write_scenario(scenario, "case.yaml")

    def runs(self, path, *words):
        shutil.rmtree("out", ignore_errors=True)
        return report("run", path, "--seed", 1, "-j", 1, "--out", "out", *words, code=None)["runs"]

    def play(self, *given, **more):
        self.write(*given, **more)
        return self.runs("case.yaml")[0]

    def passes(self, *given, **more):
        run = self.play(*given, **more)
        self.assertEqual(run["verdict"], "passed", run.get("error") or run["violations"])
        return run

    def violates(self, run, invariant, blame, pattern):
        found = [v for v in run["violations"] if v["invariant"] == invariant]
        self.assertTrue(found, run.get("error") or run["violations"])
        self.assertEqual(found[0]["blame"], blame)
        self.assertRegex(found[0]["message"], pattern)

    def recorded(self, *given, **more):
        """A run that fails by an expectation only, so that all of it is kept."""
        run = self.play(
            *given, expect=[{"that": "reached", "event": "http.sent", "max": 0}], **more
        )
        self.assertEqual([v["invariant"] for v in run["violations"]], ["expectation"], run)
        return run

    def replays(self, run):
        words = ["case.yaml", "--seed", 1, "--answers", "out/runs/case/1/answers.bin"]
        self.assertEqual(report("replay", *words, code=None)["runs"][0]["hash"], run["hash"])

    def keeps_secret(self, *secrets):
        for path in Path("out").rglob("*"):
            for secret in secrets:
                self.assertFalse(path.is_file() and secret.encode() in path.read_bytes(), path)

    def server(self, **how):
        server = Receiver(**how)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        record = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.asked.append((self.path, self.headers["Authorization"]))
        status = self.server.status(len(self.server.asked), self.path)
        if status == 200:
            self.server.records.append(record)
        if status != 0:  # as debugging servers do, it repeats what it was told
            body = json.dumps({"stored": 1, "you": self.server.asked[-1]}).encode()
            self.send_response(status)
            self.send_header("Location", "/moved")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    def log_message(self, *_):
        pass


class Receiver(http.server.HTTPServer):
    def __init__(self, status=lambda *_: 200, tls=None):
        super().__init__(("127.0.0.1", 0), Handler)
        self.status, self.asked, self.records = status, [], []
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)


class Exchanges(Case):
    @pytest.mark.slow
    def test_a_request_outlives_the_broker_that_sent_it(self):
        for event, exporter in (
            ("http.sent", poster()),
            ("http.arrived", poster(habit="later")),
            ("http.served", poster(habit="stubborn")),
            ("http.served", {**poster(habit="binary"), "isolate": "process"}),
            ("http.sent", {**poster(habit="later"), "isolate": "process"}),
        ):
            with self.subTest(event=event, exporter=exporter):
                run = self.passes(exporter, after(event, "broker.kill"))
                self.assertEqual(figure(run, "storedTwice"), 1)
                counters = run["counters"]
                self.assertEqual(
                    counters["reached.http.answered"], counters["reached.http.served"] - 1
                )

    @pytest.mark.slow
    def test_the_moment_of_a_fault_decides_about_the_duplicate(self):
        cut = {"between": [[0], ["clients"]]}
        for fault, twice in (
            (after("http.sent", "network.partition", **cut), 0),
            (after("http.served", "network.partition", **cut), 1),
            (after("http.sent", "service.refused"), 0),
            (after("http.arrived", "service.restart"), 0),
            (after("http.served", "service.blackHole"), 1),
            (after("http.sent", "service.slow", latency="5s"), 1),
        ):
            with self.subTest(fault=fault):
                run = self.passes(poster(), fault)
                self.assertEqual(figure(run, "failedRequests"), 1)
                self.assertEqual(figure(run, "storedTwice"), twice)

    @pytest.mark.slow
    def test_calls_of_several_partitions_wait_side_by_side(self):
        for isolate in ("none", "process"):
            run = self.passes(
                {**poster(habit="stubborn"), "isolate": isolate},
                {"at": "1s", "fault": "service.answerLoss", "for": "9s"},
                {**KILL, "fault": "broker.stop", "target": {"broker": 0}, "at": "2s", "for": "5s"},
                after("http.sent", "broker.kill", nth=50),
                service={"latency": "300ms"},
                cluster={**SMALL, "partitions": 3},
                verify="full",
            )
            self.assertGreater(figure(run, "storedTwice"), 0)


class Services(Case):
    def test_who_does_not_look_at_the_status_is_caught(self):
        run = self.play(poster(habit="careless"), after("http.sent", "service.error", nth=3))
        self.violates(run, "ack-soundness", "plugin", "not durable in its sink")

    @pytest.mark.slow
    def test_a_full_service_excuses_waiting_but_not_a_loss(self):
        full = {"type": "search", "diskSize": "1B"}
        run = self.play(poster(url="/jobs/_doc/1", habit="careless"), service=full)
        self.violates(run, "ack-soundness", "plugin", "not durable in its sink")
        run = self.play(poster(url="/jobs/_doc/1"), service=full)
        self.violates(run, "liveness", "configuration", "raise `diskSize`")

    def test_a_bad_request_is_a_breach(self):
        self.violates(self.play(poster(url="/a b")), "plugin-contract", "plugin", "URL with spaces")

    def test_requests_need_a_sink(self):
        self.assertIn("set `sink:", self.play({**poster(), "sink": {}})["error"])

    @pytest.mark.slow
    def test_a_restart_takes_only_what_was_not_synced(self):
        restart = {"at": "5s", "fault": "service.restart", "for": "1s"}
        self.passes(poster(), restart, service={"type": "table"})
        run = self.play(poster(), restart, service={"type": "table", "syncEvery": "1m"})
        self.violates(run, "sink-loss", "sink", f"lost {figure(run, 'lost')} record.*had confirmed")

    @pytest.mark.slow
    def test_what_is_exported_again_is_not_lost(self):
        restore = {"at": "1s", "fault": "service.restore", "for": "3s"}
        self.violates(self.play(poster(), restore), "sink-loss", "sink", "had confirmed")
        self.passes(poster(url="?onConflict=ignore"), restore, KILL, service={"type": "table"})

    def restored(self, exporter, service, backup_at, *later_steps, **more):
        steps = [{"at": backup_at, "do": "takeBackup", "backup": 1}]
        steps += [{"at": "12s", "do": "restoreBackup"}, *later_steps]
        cluster = SMALL | {"backup": {"store": "simulated"}}
        more |= {"service": service, "cluster": cluster, "steps": steps, "verify": "full"}
        return self.play(exporter, **more)

    def test_a_table_that_is_not_restored_drops_the_new_records(self):
        run = self.restored(built_in("recorder"), {"type": "table", "onConflict": "ignore"}, "3s")
        self.violates(run, "safe-operations", "configuration", "positions are used again")

    @pytest.mark.slow
    def test_a_restore_does_not_hide_overwritten_records(self):
        same_id = poster(url="${sink.url}/records/_doc/1")
        load = [{"process": "one-task", "rate": "2/s", "from": "3s", "until": "8s"}]
        disable = {"at": "40s", "do": "disableExporter", "exporter": "e"}  # before the last load
        run = self.restored(same_id, {"type": "search"}, "1s", disable, workload=load)
        self.violates(run, "sink-loss", "plugin", r"overwrote \d+ acknowledged record")

    @pytest.mark.slow
    def test_stored_twice(self):
        once = {"duplicates": "forbidden"}
        self.passes(built_in("recorder"), after("http.sent", "service.refused"), service=once)
        run = self.play(built_in("faulty", mode="doubles"), service=once)
        self.violates(run, "sink-duplicates", "plugin", "more than once")

    @pytest.mark.slow
    def test_other_content(self):
        self.assertEqual(figure(self.passes(built_in("recorder"), KILL), "reordered"), 0)
        run = self.play(built_in("faulty", mode="changes-content"), KILL)
        self.violates(run, "sink-content", "plugin", "with different content: ")

    def test_a_topic_knows_its_order_and_its_limit(self):
        run = self.play(built_in("faulty", mode="reorders", bulk={"size": 10}))
        self.assertGreater(figure(run, "reordered"), 0)
        run = self.play(poster(), service={"maxMessageSize": "100B"})
        self.violates(run, "liveness", "plugin", r"413, record \d+ has \d+ bytes")

    @pytest.mark.slow
    def test_a_writer_can_wait_for_the_reader_of_a_ring(self):
        ring = {"type": "ring", "capacity": 3, "readEvery": "1s"}
        self.violates(
            self.play(poster(), service=ring), "sink-loss", "sink", "before they were read"
        )
        self.passes(poster(url="${sink.url}/ring?overflow=fail"), service=ring)


class Reports(Case):
    def report(self, name):
        (run,) = self.runs(ROOT / "scenarios" / "services" / f"{name}.yaml")
        self.assertEqual(run["verdict"], "passed", run["violations"])
        return run

    @pytest.mark.slow
    def test_insert_only(self):
        self.violates(
            self.report("insert-only"), "liveness", "plugin", r"record \d+ was in the sink already"
        )

    @pytest.mark.slow
    def test_big_bulk(self):
        self.violates(
            self.report("big-bulk"), "liveness", "plugin", r"413.*record \d+.*\d+ attempts"
        )

    @pytest.mark.slow
    def test_ring_buffer(self):
        self.violates(
            self.report("ring-buffer"), "sink-loss", "sink", r"lost \d+ record.*: \d+-\d+"
        )
        ring = {"type": "ring", "capacity": 100, "readBatch": 20, "latency": "300us"}
        self.passes(
            built_in("recorder"),
            service=ring,
            workload=[{"process": "one-task", "rate": "1/s", "until": "1m"}],
        )

    @pytest.mark.slow
    def test_the_exporter_of_the_report_on_a_table(self):
        library = Path("libmine.so").resolve()
        source = REPORTS / "insert-only" / "exporter.c"
        must("cc", "-fPIC", "-shared", f"-I{ROOT}/engine/include", source, "-o", library)
        run = self.play(
            {**poster(), "path": str(library)}, KILL, service={"type": "table"}, cluster=THREE
        )
        self.violates(run, "liveness", "plugin", r"record \d+ was in the sink already")


SOME_LOSS = [{"that": "figure", "name": "lost", "max": 100}]


class Webhook(Case):
    def test_no_strategy_holds_up_another_exporter(self):
        services = [{"id": "s", "type": "receiver"}, {"id": "dead", "type": "receiver"}]
        dead = [
            {**built_in("webhook", strategy=name), "id": name, "sink": {"service": "dead"}}
            for name in ("once", "retry", "until-delivered")
        ]
        hole = {"at": "0s", "fault": "service.blackHole", "service": "dead", "for": "1m"}
        exporters = [*dead, built_in("webhook")]
        run = self.passes(None, hole, services=services, exporters=exporters, expect=SOME_LOSS)
        self.assertGreater(figure(run, "incidents"), 5)
        self.assertEqual(figure(run, "requests"), figure(run, "incidents"))
        self.assertLess(figure(run, "longestDelayMs"), 100)

    def test_tries_and_memory_are_bounded(self):
        receiver = {"type": "receiver", "token": "right"}
        run = self.passes(
            built_in("webhook", strategy="retry", attempts=3, token="wrong"),
            service=receiver,
            expect=SOME_LOSS,
        )
        self.assertEqual(figure(run, "requests"), 3 * figure(run, "incidents"))
        self.assertEqual(figure(run, "alertsLost"), figure(run, "incidents"))
        away = {"at": "0s", "fault": "service.refused", "for": "14s"}
        run = self.passes(
            built_in("webhook", strategy="retry", maxPending=2, token="right"),
            away,
            service=receiver,
            expect=SOME_LOSS,
        )
        self.assertEqual(figure(run, "records"), 2)


def hook(address, **args):
    return {**built_in("webhook", **args), "sink": {"url": address}}


class RealSinks(Case):
    @pytest.mark.slow
    def test_each_incident_arrives_with_the_content_of_the_log(self):
        server = self.server(status=lambda n, _: {2: 503, 4: 0}.get(n, 200))
        os.environ["HOOK_URL"] = server.url + "/hooks/a/../secret-path?x=1"
        exporters = [
            hook("${env.HOOK_URL}", strategy="until-delivered", token="${env.HOOK_TOKEN}"),
            {"id": "log", "type": "ndjson"},
        ]
        loss = {"at": "1s", "fault": "service.answerLoss", "for": "20s"}
        run = self.recorded(None, KILL, loss, exporters=exporters, cluster=THREE)
        log = [
            json.loads(line)
            for path in Path("out").rglob("*.ndjson")
            for line in path.read_text().splitlines()
        ]
        raised = {
            r["position"]: r
            for r in log
            if (r.get("valueType"), r.get("intent")) == ("INCIDENT", "CREATED")
        }
        self.assertGreater(len(raised), 3)
        self.assertEqual({r["position"]: r for r in server.records}, raised)
        self.assertEqual(set(server.asked), {("/hooks/a/../secret-path?x=1", "Bearer " + TOKEN)})
        self.keeps_secret(TOKEN, "secret-path")
        del os.environ["HOOK_TOKEN"]
        self.replays(run)
        self.assertEqual(len(server.asked), run["counters"]["reached.http.served"])

    @pytest.mark.slow
    def test_a_password_comes_from_the_environment(self):
        server = self.server(status=lambda n, _: 401 if n == 1 else 200)
        exporter = {
            **poster(habit="login", url="${sink.url}/jobs"),
            "sink": {"url": server.url + "/base/"},
        }
        self.recorded(exporter)
        login = base64.b64encode(f"me:{TOKEN}".encode()).decode()
        self.assertEqual(set(server.asked), {("/base/jobs", "Basic " + login)})
        self.keeps_secret(TOKEN, login)
        del os.environ["HOOK_TOKEN"]
        self.assertIn("HOOK_TOKEN is not set", self.play(exporter)["error"])

    @pytest.mark.slow
    def test_a_redirect_is_followed_on_request_only(self):
        server = self.server(status=lambda _, path: 200 if path == "/moved" else 307)
        self.passes(hook(server.url))
        self.assertEqual({path for path, _ in server.asked}, {"/"})
        self.passes(hook(server.url, followRedirects=True))
        self.assertTrue(server.records)

    def test_an_outage_that_names_the_exporter_reaches_its_url(self):
        outage = {"at": "0s", "fault": "sink.down", "exporter": "e", "for": "20s"}
        run = self.passes({**hook(self.server().url), "id": "e"}, outage)
        self.assertEqual([a["acted"] for a in run["actions"] if a["kind"] == "fault"], [True])

    def test_only_the_sink_is_asked(self):
        sink, other = self.server(), self.server()
        self.assertIn("a host other than", self.play(hook(sink.url, url=other.url))["error"])
        self.passes(built_in("webhook", url=other.url))
        self.assertEqual(sink.asked + other.asked, [])

    def test_a_proxy_comes_from_the_environment(self):
        sink, proxy = self.server(), self.server()
        os.environ["http_proxy"] = proxy.url
        self.passes(hook(sink.url + "/hook"))
        self.assertEqual((sink.asked, proxy.asked[0][0]), ([], sink.url + "/hook"))

    @pytest.mark.slow
    @unittest.skipUnless(shutil.which("openssl"), "tool: openssl is missing")
    def test_a_certificate_must_be_trusted(self):
        make = "req -x509 -newkey ed25519 -nodes -keyout key -out cert -subj /CN=test -addext"
        must("openssl", *make.split(), "subjectAltName=IP:127.0.0.1")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain("cert", "key")
        server = self.server(tls=tls)
        self.assertIn("certificate", self.play(hook(server.url))["error"])
        os.environ["CURL_CA_BUNDLE"] = os.path.abspath("cert")
        self.passes(hook(server.url))
        self.assertTrue(server.records)


def own_client(sink=None, **variables):
    return {
        "id": "e",
        "type": "stdio",
        "command": [sys.executable, "-S", str(HERE / "own_client.py")],
        "environment": {"SINK": "${sink.url}", **variables},
        "sink": sink or {"service": "s"},
    }


def once(fault, nth=3, event="http.sent", **more):
    return {"after": {"event": event, "nth": nth}, "fault": "service." + fault, "times": 1, **more}


def hits(run):
    return [(hit["fault"], hit["operation"]) for hit in run["fault_hits"]]


class Hits(Case):
    @pytest.mark.slow
    def test_each_fault_hits_once_and_says_what_the_exporter_got(self):
        certain = {"probability": "100%"}
        faults = [
            (once("refused"), "connection refused"),
            (once("restart"), "connection refused"),
            (once("reset", **certain), "connection reset"),
            (once("blackHole"), "no response"),
            (once("slow", latency="50ms"), "200"),
            (once("answerLoss", **certain), "connection reset"),
            (once("answerLoss", event="http.served", noticed="timeout", **certain), "no response"),
            (once("busy", **certain), "429"),
            (once("tooLarge", limit="1B"), "413"),
            (once("error", status="badGateway"), "502"),
            (once("denied", status="forbidden"), "403"),
            (once("truncated", **certain), r"200, body truncated to \d+ bytes"),
            (once("redirect", status="temporaryRedirect"), "307"),
            (once("gatewayError", status="requestTimeout", interim="continue"), "408"),
            (once("malformed", **certain), "a chunked response ended before its last chunk"),
            (once("malformed", damage="garbage", **certain), "the response was not HTTP"),
            (once("mappingError"), "400"),
            (once("readOnly"), "403"),
        ]
        for fault, response in faults:
            with self.subTest(fault):
                ((name, operation),) = hits(self.passes(poster(), fault))
                self.assertEqual(name, fault["fault"])
                self.assertRegex(operation, rf"^POST /\S* \(\d+ (record|bytes)\) -> {response}$")

    @pytest.mark.slow
    def test_only_what_a_gateway_has_forwarded_takes_effect(self):
        certain = {"probability": "100%"}
        faults = [
            (once("redirect"), 0),
            (once("gatewayError", status="unavailable"), 0),
            (once("gatewayError", status="gatewayTimeout"), 1),
            (once("malformed", damage="garbage", **certain), 0),
            (once("malformed", damage="chunkSize", **certain), 1),
        ]
        for fault, stored_twice in faults:
            with self.subTest(fault):
                self.assertEqual(figure(self.passes(poster(), fault), "storedTwice"), stored_twice)

    def test_the_host_follows_a_gateways_redirect_on_request(self):
        for follows, status in ((False, "302"), (True, "503")):
            exporter = built_in("webhook", strategy="until-delivered", followRedirects=follows)
            ((_, operation),) = hits(self.passes(exporter, once("redirect", nth=1)))
            self.assertRegex(operation, f"-> {status}$")

    @pytest.mark.slow
    def test_the_request_of_the_event_is_hit_although_others_overtake_it(self):
        given = {
            "service": {"latency": {"base": "300ms", "jitter": "300ms"}},
            "cluster": {**SMALL, "partitions": 3},
        }
        for nth in range(2, 12):
            # The first fault hits as the request arrives, before it can be overtaken.
            marker = once("slow", nth, latency="1us")
            run = self.passes(poster(), marker, once("error", nth), **given)
            first, second = run["fault_hits"]
            self.assertEqual({**first, "fault": ""}, {**second, "fault": ""})

    def test_times_counts_the_items_of_a_bulk(self):
        fault = {"at": "2s", "fault": "service.itemBusy", "probability": "100%", "times": 3}
        run = self.passes(built_in("elasticsearch"), fault, service={"type": "search"})
        self.assertEqual(run["counters"]["fault.effect.service.itemBusy"], 3)
        self.assertRegex(
            hits(run)[0][1],
            r"^POST /_bulk \(\d+ records\) -> 200 with item 1 failed: 429, and 2 more$",
        )


class SharedEngine(Case):
    @pytest.mark.slow
    def test_documents_that_are_no_records_are_reported_as_unchecked(self):
        for body, is_reported in (("RECORD", False), ('{"state": "active"}', True)):
            mine = own_client(TARGET="/mine/_doc", BODY=body, HABITS="careless")
            both = [mine, built_in("elasticsearch") | {"id": "other"}]
            run = self.play(mine, service={"type": "search"}, exporters=both)
            self.assertEqual("shares its search engine" in str(run.get("not_checked")), is_reported)


class Silence(Case):
    def printed(self):
        return next(Path("out").rglob("exporters.txt")).read_text()

    @pytest.mark.slow
    def test_the_clients_timeout_ends_the_first_silence_only(self):
        lost = once("answerLoss", 4, probability="100%", noticed="timeout")
        for habits in ("", "background"):
            self.recorded(own_client(HABITS=habits), once("blackHole"), lost, duration="1m")
            self.assertEqual(self.printed().split(), ["TimeoutError", "RemoteDisconnected"])

    @pytest.mark.slow
    def test_a_client_without_a_timeout_fails_and_is_no_hang(self):
        for habits in ("", "background"):
            sink = {"service": "s", "stallLimit": "1500ms"}
            self.write(own_client(sink, TIMEOUT="", HABITS=habits), once("blackHole"))
            (run,) = self.runs("case.yaml", "--run-timeout", "3s", "--shrink", "off")
            self.violates(run, "plugin-contract", "plugin", r"1\.5 s .*stallLimit.*no timeout seen")
            self.assertEqual([v["reason"] for v in run["violations"]], ["no-timeout"])
            self.replays(run)

    @pytest.mark.slow
    def test_a_timeout_must_cover_the_body_unless_the_client_has_no_use_for_it(self):
        stall = once("truncated", probability="100%", noticed="timeout")
        self.recorded(own_client(), stall, duration="1m")
        self.assertEqual(self.printed().split(), ["TimeoutError"])
        sink = {"service": "s", "stallLimit": "1500ms"}
        last = {**stall, "after": {"event": "http.sent", "nth": 1}}
        load = [{"process": "one-task", "rate": "1/s", "until": "1s"}]
        self.passes(own_client(sink, HABITS="ignores-body"), last, workload=load, duration="2m")
        self.write(own_client(sink, HABITS="patient-after-headers"), stall)
        (run,) = self.runs("case.yaml", "--shrink", "off")
        self.violates(run, "plugin-contract", "plugin", "the body of a response .* no timeout seen")
        self.replays(run)

    @pytest.mark.slow
    def test_the_quick_card_stalls_before_and_after_the_headers(self):
        twins = [({}, 0), ({"TIMEOUT": ""}, 1), ({"HABITS": "patient-after-headers"}, 1)]
        for variables, code in twins:
            self.write(own_client(**variables))
            words = ["--quick", "--only", "service-silent", "--no-code-coverage"]
            done = waggle("test", "case.yaml", *words, code=code)
            self.assertEqual("no timeout" in " ".join(done.stdout.split()), code == 1, done.stdout)

    @pytest.mark.slow
    def test_a_client_that_is_held_up_does_not_lack_a_timeout(self):
        variables = {"TIMEOUT": "0.1", "HABITS": "held-up", "WAGGLE_CLOCK_JUMPS": "off"}
        client = own_client({"service": "s", "stallLimit": "200ms"}, **variables)
        self.passes(client, once("blackHole"))

    @pytest.mark.slow
    def test_another_request_does_not_end_a_silence(self):
        sink = {"service": "s", "stallLimit": "1500ms"}
        self.write(own_client(sink, TIMEOUT="", HABITS="parallel"), once("blackHole"))
        (run,) = self.runs("case.yaml", "--shrink", "off")
        self.assertEqual([v["reason"] for v in run["violations"]], ["no-timeout"])

    @pytest.mark.slow
    @pytest.mark.details
    def test_a_client_may_give_up_without_closing(self):
        client = own_client({"service": "s", "stallLimit": "1500ms"}, HABITS="parallel")
        self.recorded(client, once("blackHole"), duration="3m")
        self.assertNotIn("closed by the server", self.printed())

    @pytest.mark.slow
    def test_clock_jumps_allow_a_production_timeout(self):
        for habits in ("", "background"):
            self.passes(own_client(TIMEOUT="120", HABITS=habits), once("blackHole"))

    @pytest.mark.slow
    def test_the_limit_can_be_raised_for_a_long_timeout(self):
        sink = {"service": "s", "stallLimit": "1m"}
        client = own_client(sink, TIMEOUT="34", WAGGLE_CLOCK_JUMPS="off")
        self.passes(client, once("blackHole"))


class Loopback(Case):
    def program(self, **sink):
        return own_client(sink)

    @pytest.mark.slow
    def test_a_secret_in_the_path_is_masked(self):
        for folder in ("hooks", "x" * 45):  # the second puts it where a long path is cut off
            path = f"/{folder}/${{env.HOOK_TOKEN}}"
            run = self.recorded(own_client(TARGET=path), once("error"))
            self.assertIn(folder, hits(run)[0][1])
            self.assertNotIn(TOKEN[:10], json.dumps(run))
            self.keeps_secret(TOKEN[:10])

    def loses_records(self, body, **service):
        run = self.play(own_client(BODY=body, HABITS="careless"), once("error"), service=service)
        self.violates(run, "ack-soundness", "plugin", "acknowledge")

    @pytest.mark.slow
    def test_records_inside_an_envelope_are_checked(self):
        self.assertGreater(
            figure(self.passes(own_client(BODY='{"events":[RECORD]}')), "records"), 20
        )
        self.loses_records('{"events":[RECORD]}')
        self.loses_records('{"new":{"a":RECORD},"old":RECORD}', records="new.a")

    @pytest.mark.slow
    def test_compressed_and_chunked_bodies_are_read(self):
        for habits in ("gzip chunked", "deflate"):
            self.assertGreater(figure(self.passes(own_client(HABITS=habits)), "records"), 20)

    @pytest.mark.slow
    def test_what_is_not_simulated_is_not_blamed_on_the_exporter(self):
        run = self.play(own_client(HABITS="br"))
        self.violates(run, "liveness", "configuration", r"not to blame.*\[br\] is not simulated")
        run = self.play(own_client(HABITS="br dies"))
        self.violates(run, "plugin-crash", "configuration", "status 415.*not to blame")
        self.violates(self.play(own_client(HABITS="dies")), "plugin-crash", "plugin", "200$")

    @pytest.mark.slow
    def test_an_oversized_request_is_repeated_less_and_less_often(self):
        exporter = own_client(BODY="[RECORD,PADDING]")
        run = self.play(exporter, service={"maxRequestSize": "1MiB"})
        self.violates(run, "liveness", "plugin", "413")
        self.assertLess(figure(run, "requests"), run["sim_ns"] / 15e9)

    @pytest.mark.slow
    def test_a_scenario_sets_the_response(self):
        body = "${count} up to ${partitionId}/${position}"
        receipt = {"response": {"status": 202, "body": body, "contentType": "text/plain"}}
        self.recorded(own_client(HABITS="receipt"), service={"type": "table", **receipt})
        (kept,) = self.runs(shutil.copy(next(Path().glob("out/**/*.yaml")), "kept.yaml"))
        self.assertEqual([v["invariant"] for v in kept["violations"]], ["expectation"])
        self.passes(
            own_client(HABITS="no-content"), service={"response": {"status": 204, "body": ""}}
        )

    @pytest.mark.slow
    def test_a_program_with_its_own_client_is_part_of_the_world(self):
        faults = (
            after("http.served", "broker.kill"),
            after("http.served", "service.blackHole", nth=9),
        )
        given = {
            "service": {"token": TOKEN, "latency": "200ms"},
            "cluster": {**SMALL, "partitions": 2},
        }
        run = self.recorded(self.program(service="s"), *faults, **given)
        self.assertEqual(figure(run, "storedTwice"), 2)
        self.replays(run)
        self.assertEqual(
            self.passes(self.program(service="s"), *faults, **given)["hash"], run["hash"]
        )

    @pytest.mark.slow
    def test_the_port_leads_on_to_a_real_sink(self):
        server = self.server()
        run = self.recorded(self.program(url=server.url + "/hook"))
        self.replays(run)
        self.assertEqual(
            server.asked, [("/hook", "Bearer " + TOKEN)] * run["counters"]["reached.http.served"]
        )
        self.keeps_secret(TOKEN)


class Scenarios(Case):
    def refused(self, words, *given, **more):
        self.write(*given, **more)
        done = waggle("check", "case.yaml", code=2)
        self.assertRegex(done.stderr, r"case.yaml:\d+")
        self.assertIn(words, done.stderr)

    def test_mistakes_are_named_with_their_place(self):
        plain, url = built_in("recorder"), self.server().url
        self.refused("unknown service `t`", {**plain, "sink": {"service": "t"}})
        self.refused("has no `capacity`", plain, service={"capacity": 3})
        self.refused("has no `response`", plain, service={"type": "search", "response": {}})
        self.refused("between 200 and 299", plain, service={"response": {"status": 500}})
        self.refused("takes no `times`", plain, once("restore"))
        self.refused("duplicate service id", plain, services=[{"id": "s", "type": "ring"}] * 2)
        self.refused("unknown process", plain, service={"type": "receiver", "canary": "x"})
        self.refused("service of type search", plain, after("http.sent", "service.itemBusy"))
        self.refused("does not apply to services", plain, {**KILL, "service": "s"})
        self.refused("mutually exclusive", {**plain, "sink": {"service": "s", "url": url}})
        self.refused("cannot write to a `url`", {**plain, "sink": {"url": url}})
        self.refused("needs `service` or `url`", {**poster(url="${sink.url}"), "sink": {}})
        self.refused("not an HTTP or HTTPS URL", hook(url.removeprefix("http://")))
        self.refused("${env.NAME}", hook(url, token="literal"))
        self.refused("${env.NAME}", hook(url.replace("//", "//me:word@")))
        self.refused("strategy", built_in("webhook", strategy="twice"))

    def test_an_unknown_figure_fails_the_run(self):
        run = self.play(
            poster(), expect=[{"that": "service", "service": "s", "figure": "x", "max": 0}]
        )
        self.violates(run, "expectation", "configuration", "no metric x, only .*storedTwice")

"""Passes marker secrets by every route, and searches all output for them."""

import base64
import json
import re

import pytest
from project import FAILS, INCIDENTS, KILL, Project

pytestmark = pytest.mark.details

# Every marker contains this word, which no encoding but Base64 changes.
WORD = "mrk7"
AWKWARD = f'{WORD} "é/+\\&<{WORD}'
SPELLINGS = (
    "[s for v in values for s in (v, json.dumps(v), urllib.parse.quote(v), "
    "repr(v.encode()), urllib.parse.quote_plus(v), *(base64.b64encode((p + v).encode()).decode() "
    "for p in ('', 'u:', 'us:', 'use:')))]"
)
LEAK = (
    f"said = {SPELLINGS}; print(*said, sep='\\n', file=sys.stderr, flush=True); "
    "answer['actions'] += [dict(do='log', level='error', text=s) for s in said]"
)


def marker(name):
    return f"{WORD}-{name}-{WORD}"


def searched_for():
    """The word, and the part of its Base64 that does not depend on what surrounds it."""
    for offset, start, end in ((0, 0, 5), (1, 2, 6), (2, 3, 8)):
        yield base64.b64encode(b"x" * offset + WORD.encode())[start:end]
    yield WORD.encode()


class Secrets(Project):
    def assert_clean(self):
        files = [path for path in self.root.rglob("*") if path.is_file()]
        output = {"terminal": self.printed.encode()}
        output |= {path: path.read_bytes() for path in files if path.parent.name != "tests"}
        found = {
            name: data[max(0, data.index(word) - 60) :][:120]
            for name, data in output.items()
            for word in searched_for()
            if word in data
        }
        self.assertEqual(found, {})
        self.assertIn(b"****", b"".join(output.values()))

    def seen(self):
        return json.loads((self.root / "tests/seen").read_text())

    @pytest.mark.slow
    @pytest.mark.finds_causes
    @pytest.mark.shrinks_and_repeats
    def test_a_secret_in_a_kept_xml_or_properties_file(self):
        self.env["A"] = f"{WORD}&<>\"'\u00e9=:#!\\{WORD}"
        on_open = (
            "import html, xml.etree.ElementTree as tree, xml.sax.saxutils as sax; v = args['a']; "
            "node = tree.Element('e', a=v); node.text = v; "
            "stored = ''.join('\\\\' + c if c in '\\\\=:#!' else c for c in v); "
            "texts = [html.escape(v), sax.escape(v), sax.quoteattr(v), "
            "tree.tostring(node).decode(), stored, stored.replace('\\u00e9', '\\\\u00E9')]; "
            "open(args['folder'] + '/kept', 'w', encoding='utf-8').write(' '.join(texts))"
        )
        self.scenario(self.program(on_open, args={"a": "${env.A}", "folder": "${run.folder}"}))
        self.run_it(4, "--keep-storage")
        self.assertTrue(list(self.root.glob("out/runs/*/*/storage/kept")))
        self.assert_clean()

    @pytest.mark.finds_causes
    @pytest.mark.slow
    def test_every_route_to_a_program(self):
        self.env |= {name: marker(name) for name in ("ARG", "VAR", "WORD", "SH", "DB_PASSWORD")}
        self.env |= {"ODD": AWKWARD, "URL": f"db://me:{marker('in-url')}@host"}
        expected = [marker(name) for name in ("ARG", "key", "VAR", "env", "WORD", "option")]
        expected += [AWKWARD + "2", AWKWARD, marker("DB_PASSWORD"), marker("in-url"), marker("dsn")]
        on_open = (
            "e = os.environ; values = [args['a'], args['s3']['secretKey'], e['A'], e['MY_TOKEN'], "
            "sys.argv[1], sys.argv[3], args['password'], args['odd'], e['DB_PASSWORD'], "
            "e['B'][8:-5], args['dsn'][8:-5]]; "
            "json.dump([values, args['pin']], open('seen', 'w')); "
        )
        args = {
            "a": "${env.ARG}",
            "s3": {"secretKey": marker("key")},
            "password": AWKWARD + "2",
            "odd": "${env.ODD}",
            "dsn": f"db://me:{marker('dsn')}@host",
            "pin": {"password": 90817263},
        }
        contents = f'PGPASSWORD={marker("shell")} test "${{env.SH}}" = "$SH"'
        exporter = self.program(
            on_open + LEAK,
            "answer['actions'][0] = dict(do='log', level='info', text=args['a'])",
            ["${env.WORD}", "--password", marker("option")],
            args=args,
            environment={"A": "${env.VAR}", "MY_TOKEN": marker("env"), "B": "${env.URL}"},
            sink={"contents": contents},
        )
        self.scenario(exporter)
        run = self.run_it(1, "--shrink off --timelines all --save-requests")
        self.assertEqual(self.seen(), [expected, {"password": 90817263}])
        (self.root / "tests/seen").unlink()
        kept = "out/scenarios/s.yaml"
        self.assertNotIn("90817263", (self.root / kept).read_text())
        again = self.result(f"run {kept} --seed 1 --shrink off --out again", 1)
        self.assertEqual(self.seen(), [expected, {"password": 90817263}])
        self.assertEqual(again["hash"], run["hash"])
        self.waggle(f"replay {kept} --seed 1 --answers out/runs/s/1/answers.bin --trace", 1)
        self.run_it(1, "--shrink off --timelines all --save-requests --resume")
        for command in ("check tests/s.yaml", "list tests/s.yaml", "plugin info tests/s.yaml"):
            self.waggle(command, 0)
        self.waggle("report out -o later.html", 1)
        self.assert_clean()

    @pytest.mark.slow
    def test_a_crash_a_hang_and_a_protocol_violation(self):
        self.env["PASS"] = marker("long" * 30)
        value = "os.environ['DB']"
        for on_open, invariant in (
            (f"raise OSError('x' * 160 + {value})", "plugin-crash"),
            (f"print('x' * 55, {value})", "plugin-contract"),
            (f"print({value}, end='', file=sys.stderr, flush=True); time.sleep(60)", "plugin-hang"),
        ):
            with self.subTest(invariant):
                self.scenario(self.program(on_open, environment={"DB": "me:${env.PASS}@db"}))
                timeout = "--run-timeout 2s" if invariant == "plugin-hang" else ""
                run = self.run_it(1, "--shrink off " + timeout)
                self.assertEqual(run["violations"][0]["invariant"], invariant)
                self.assert_clean()

    @pytest.mark.slow
    def test_a_shared_object_is_replayed_and_shrunk(self):
        self.env["ARG"] = AWKWARD
        args = {"a": "${env.ARG}", "apiKey": marker("literal")}
        for isolate in ("none", "process"):
            with self.subTest(isolate):
                self.scenario(self.library(args=args, isolate=isolate), faults=KILL)
                run = self.run_it(1, out=isolate)
                replay = run["replay"].removeprefix("waggle ")
                self.assertEqual(self.result(replay, 1)["hash"], run["hash"])
                self.waggle(replay + " --trace", 1)
                self.assert_clean()
        self.waggle("shrink none", 0)
        self.waggle("run none/runs/s/1/shrunk.yaml --seed 1 --shrink off --out small", 1)
        self.assertNotIn("not available", self.printed)
        self.assert_clean()

    @pytest.mark.shrinks_and_repeats
    @pytest.mark.slow
    def test_rejected_args_and_the_plugin_commands(self):
        self.scenario(self.library(args={"password": marker("a"), "mode": "reject"}))
        self.assertIn("****", self.waggle("run tests/s.yaml --seed 1", 2).stderr)
        given = f"build/leaky.so --args 'password: {marker('b')}'"
        self.assertIn("*" * len(marker("b")), self.waggle(f"plugin info {given}", 0).stderr)
        self.waggle(f"fuzz {given} --runs 2 --leaks ignore -j 1 --out fuzzed", 1)
        self.scenario(self.library(args={"password": marker("a")}))
        self.waggle("test tests/s.yaml -j 1 --only steady --leaks ignore --out tested", 1)
        self.assertNotIn("not available", self.printed)
        self.assert_clean()

    def test_args_from_a_variable(self):
        self.library()
        command = "plugin info build/leaky.so --args '${env.ALL_ARGS}'"
        self.assertIn("the variable ALL_ARGS is not set", self.waggle(command, 2).stderr)
        self.env["ALL_ARGS"] = f"other: 1\npassword: {marker('b')}"
        self.assertIn("*" * len(marker("b")), self.waggle(command, 0).stderr)
        self.assert_clean()

    @pytest.mark.finds_causes
    @pytest.mark.slow
    def test_the_file_of_exporters_from(self):
        self.env["FROM_ENV"] = marker("placeholder")
        args = {"connect": {"password": marker("file")}, "token": "${FROM_ENV}"}
        self.env["DB_PASSWORD"] = WORD + "x"
        args |= {"a": "${DB_PASSWORD}", "b": "${UNSET_TOKEN:" + marker("default") + "}"}
        on_open = "values = [args.pop('connect')['password'], *args.values()]; " + LEAK
        self.scenario(expect=FAILS, **self.broker_file(args, on_open))
        self.run_it(1)
        self.assert_clean()

    def test_errors_that_quote_the_scenario(self):
        head = "apiVersion: waggle/v1alpha1\nname: s\nduration: 1s\nexporters:\n  - "
        for entry in (
            "{ id: x, type: webhook, sink: { url: 'http://h' }, args: { token: ~ } }",
            "{ id: x, type: webhook, sink: { url: 'http://me:~@h' } }",
            "{ id: x, type: stdio, command: [a, --password, ~], bogus: 1 }",
            "{ id: x, type: stdio, command: [a, --password, ~], args: { token: '~ ~' ]",
            "{ id: x, type: recorder, args: { password: ~ } }",
        ):
            text = head + entry.replace("~", marker("a"))
            (self.root / "tests/s.yaml").write_text(text)
            self.assertIn("****", self.waggle("check tests/s.yaml", 2).stderr)
        self.assert_clean()

    @pytest.mark.slow
    def test_a_server_gets_the_secret_and_echoes_it(self):
        def echo(request):
            quoted = json.dumps([request.path, str(request.headers), AWKWARD])
            return 401, quoted, {"X-Echo": request.headers["Authorization"]}

        url, requests = self.server(echo)
        self.env |= {"URL": f"{url}/{marker('path')}", "PASS": AWKWARD}
        login = {"authentication": {"username": "me", "password": "${env.PASS}"}}
        self.scenario(
            {"id": "e", "type": "elasticsearch", "sink": {"url": "${env.URL}"}, "args": login}
        )
        run = self.run_it(1)
        basic = base64.b64encode(f"me:{AWKWARD}".encode()).decode()
        self.assertEqual({r.headers["Authorization"] for r in requests}, {"Basic " + basic})
        replay = run["replay"].removeprefix("waggle ")
        self.assertEqual(self.result(replay, 1)["hash"], run["hash"])
        del self.env["PASS"], self.env["URL"]
        self.assertRegex(self.waggle(replay + " --trace", 1).stderr, "the secret env.(URL|PASS)")
        self.assert_clean()

    def test_a_password_in_the_address_of_the_sink(self):
        url, requests = self.server(lambda r: (401, r.headers["Authorization"], {}))
        self.env["PASS"] = AWKWARD + "@:#"
        sink = {"url": url.replace("//", "//me:${env.PASS}@")}
        self.scenario(
            {"id": "h", "type": "webhook", "sink": sink}, workload=INCIDENTS, expect=FAILS
        )
        self.run_it(1)
        basic = base64.b64encode(f"me:{AWKWARD}@:#".encode()).decode()
        self.assertEqual({r.headers["Authorization"] for r in requests}, {"Basic " + basic})
        self.assert_clean()

    @pytest.mark.slow
    def test_a_simulated_service_gets_the_secret(self):
        self.env["T"] = marker("token")
        send = (
            "urllib.request.urlopen(urllib.request.Request(f\"{args['url']}/{args['t']}/_doc/1\", "
            "json.dumps({args['t']: args['t']}).encode(), "
            "{'Authorization': 'Bearer ' + args['t'], 'Content-Type': 'application/json'}))"
        )
        for token in ("${env.T}", marker("literal")):
            exporter = self.program(
                send, args={"url": "${sink.url}", "t": token}, sink={"service": "s"}
            )
            self.scenario(
                exporter, services=[{"id": "s", "type": "search", "token": token}], expect=FAILS
            )
            run = self.run_it(1)
            self.assertEqual(run["violations"][0]["invariant"], "expectation", run["violations"])
            self.assert_clean()


class Behaviour(Project):
    @pytest.mark.slow
    def test_common_words_change_no_result(self):
        words = ["true", "call", "result", "position", "exporter", "failed", "hash", "1", "ok"]
        self.env |= {f"W{i}": word for i, word in enumerate(words)}
        store = "answer['actions'][0] = dict(do='put', position=position, document=args['w'][3])"
        runs = []
        for values in (words, [f"${{env.W{i}}}" for i in range(len(words))]):
            self.scenario(self.program(on_export=store, args={"w": values}), faults=KILL)
            run = self.run_it(1)
            replayed = self.result(run["replay"].removeprefix("waggle "), 1)
            self.assertEqual(replayed["hash"], run["hash"])
            runs.append(re.sub(r'"message": "(\\.|[^"])*"', "", json.dumps(run | {"wall_ns": 0})))
        self.assertEqual(*runs)

    @pytest.mark.slow
    @pytest.mark.finds_causes
    @pytest.mark.shrinks_and_repeats
    def test_a_user_name_is_not_blanked_in_responses(self):
        about = '{"version":{"distribution":"opensearch"},"errors":false}'
        url, requests = self.server(lambda _: (200, about, {}))
        self.env |= {"NAME": "opensearch", "PASS": marker("a")}
        login = {"authentication": {"username": "${env.NAME}", "password": "${env.PASS}"}}
        self.scenario({"id": "e", "type": "elasticsearch", "sink": {"url": url}, "args": login})
        self.shell("waggle run tests/s.yaml --seed 1")
        self.assertTrue(requests)
        self.assertEqual([r.path for r in requests if b'"lifecycle"' in r.body], [])

    @pytest.mark.slow
    def test_headers_expand_only_variables_of_their_exporter(self):
        url, requests = self.server()
        self.env |= {"OWN": marker("own"), "OTHER": marker("other")}
        send = (
            "urllib.request.urlopen(urllib.request.Request(args['url'], "
            "headers={'X-A': '${env.OWN} ${env.OTHER} ${env.UNSET}'}))"
        )
        exporter = self.program(
            send, args={"url": "${sink.url}", "a": "${env.OWN}"}, sink={"url": url}
        )
        other = {"id": "h", "type": "webhook", "args": {"token": "${env.OTHER}"}}
        self.scenario(exporter, other)
        self.run_it(4)
        sent = {request.headers["X-A"] for request in requests}
        self.assertEqual(sent, {marker("own") + " ${env.OTHER} ${env.UNSET}"})

    @pytest.mark.slow
    def test_settings_load_and_a_missing_variable_is_named(self):
        url, _ = self.server()
        self.scenario(
            self.program(args={"useToken": False, "password": "${env.P}"}, sink={"url": url})
        )
        self.waggle("check tests/s.yaml", 0)
        self.assertIn("variable P is not set", self.waggle("run tests/s.yaml --seed 1", 4).stderr)

    @pytest.mark.slow
    def test_a_reference_to_a_missing_variable_stays(self):
        keep = "json.dump([args['a'], sys.argv[1]], open('seen', 'w'))"
        self.scenario(self.program(keep, words=["${env.B}"], args={"a": "${env.A}"}))
        self.run_it(4)
        seen = json.loads((self.root / "tests/seen").read_text())
        self.assertEqual(seen, ["${env.A}", "${env.B}"])
        self.assertRegex(self.printed, "(?s)variable A is not set.*variable B is not set")

    def test_control_characters_in_a_secret_do_not_reveal_it(self):
        for control in ("\t", "\x1b"):
            args = {"password": f"lock\u00e9{control}smith"}
            self.scenario({**self.library(), "args": args})
            done = self.shell("waggle replay tests/s.yaml --seed 1")
            self.assertIn('printed {"password":"****', done.stdout + done.stderr)
            self.assertNotIn("smith", done.stdout + done.stderr)

    @pytest.mark.slow
    def test_the_name_of_a_field_is_not_a_secret(self):
        given = "build/leaky.so --args 'partitionKey: processInstanceKey'"
        self.library()
        self.waggle(f"test {given} -j 1 --only steady --leaks ignore --out out", 1)
        self.assertIn("processInstanceKey", (self.root / "out/target.yaml").read_text())

    @pytest.mark.slow
    def test_a_kept_scenario_without_its_original(self):
        self.scenario(self.library(args={"password": marker("a")}), faults=KILL)
        run = self.run_it(1)
        (self.root / "tests/s.yaml").unlink()
        replay = "replay out/scenarios/s.yaml --seed 1"
        self.assertIn("WAGGLE_SECRET_X_PASSWORD", self.waggle(replay, 1).stderr)
        self.env["WAGGLE_SECRET_X_PASSWORD"] = marker("a")
        self.assertEqual(self.result(replay, 1)["hash"], run["hash"])


class Redirects(Project):
    def deliver(self, respond):
        self.env["T"] = marker("a")
        url, requests = self.server(respond)
        args = {"followRedirects": True, "strategy": "retry", "token": "${env.T}"}
        exporter = {"id": "h", "type": "webhook", "sink": {"url": url}, "args": args}
        self.scenario(exporter, workload=INCIDENTS)
        self.run_it(4)  # only the test sees what the server got
        return requests

    def test_see_other_is_followed_with_get(self):
        requests = self.deliver(
            lambda r: (
                (303, "", {"Location": "/done"})
                if r.path == "/"
                else (200 if r.command == "GET" else 405, "", {})
            )
        )
        alerts = [r.body for r in requests if r.path == "/"]
        self.assertEqual(len(alerts), len(set(alerts)))
        self.assertEqual({(r.command, r.body) for r in requests if r.path != "/"}, {("GET", b"")})

    def test_another_origin_gets_the_body_but_no_credentials(self):
        other, moved = self.server()
        first = self.deliver(lambda _: (307, "", {"Location": other}))
        self.assertTrue(first)
        self.assertEqual([r.body for r in moved], [r.body for r in first])
        self.assertEqual({r.headers["Authorization"] for r in moved}, {None})

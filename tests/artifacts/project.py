"""A user's project in a temporary folder: scenarios, exporters and loopback servers."""

import json
import os
import shlex
import shutil
import sys
import tempfile
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import built
from commands import ONE_BROKER, execute, write_scenario

WAGGLE = built.WAGGLE
PROGRAM = """import os, sys, time
sys.path.append("{kit}")
from host import serve_calls
args = dict()
def respond(call):
    answer = dict(actions=[])
    if call["do"] == "configure":
        args.update(call["args"])
    if call["do"] == "open":
        {on_open}
    if call["do"] == "export":
        position = call["record"]["position"]
        answer["actions"] = [dict(do=do, position=position) for do in ("skip", "ack")]
        {on_export}
    return answer
serve_calls(respond)
"""
IMPORTED_IF_USED = ["base64", "json", "urllib.parse", "urllib.request"]
FAILS = [{"that": "reached", "event": "http.sent", "min": 1000000}]
INCIDENTS = [{"process": "one-task", "rate": "1/s", "until": "3s", "failures": "80%"}]
KILL = [{"at": "2s", "fault": "broker.kill", "target": {"broker": 0}, "for": "1s"}]
EXTRA_RUNS = ["WAGGLE_SHRINK", "WAGGLE_REPEAT", "WAGGLE_WHY"]
REPORTERS = ["junit=junit.xml", "md=report.md", "json=report.json", "html=page.html", "github"]


class Project(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.root = self.top / "checkout"
        (self.root / "tests").mkdir(parents=True)
        self.env = {"PATH": f"{WAGGLE.parent}:{os.environ['PATH']}", "WAGGLE_VERBOSE": "1"}
        self.env |= {name: os.environ[name] for name in EXTRA_RUNS if name in os.environ}
        self.printed = ""

    def shell(self, line):
        done = execute("sh", "-c", line, cwd=self.root, env=self.env)
        self.printed += done.stdout + done.stderr
        return done

    def waggle(self, line, status):
        done = self.shell("waggle " + line)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done

    def scenario(self, *exporters, **keys):
        document = {
            "cluster": ONE_BROKER,
            "workload": [{"process": "one-task", "rate": "1/s", "until": "3s", "trickle": "4s"}],
            "exporters": exporters,
            "verify": "brief",
            **keys,
        }
        write_scenario(document, self.root / "tests/s.yaml")

    def run_it(self, status, more="--shrink off", out="out"):
        """Returns the result of the run."""
        reporters = " ".join(f"--reporter {each}" for each in REPORTERS)
        out = shlex.quote(out)
        self.waggle(f"run tests/s.yaml --seed 1 -j 1 --out {out} {reporters} {more}", status)
        return json.loads((self.root / "report.json").read_text())["runs"][0]

    def result(self, line, status):
        return json.loads(self.waggle(line + " --format json", status).stdout)["runs"][0]

    def program(self, on_open="pass", on_export="pass", words=(), **keys):
        source = PROGRAM.format(kit=built.ROOT / "tests/kit", on_open=on_open, on_export=on_export)
        imports = [f"import {name}\n" for name in IMPORTED_IF_USED if f"{name}." in source]
        (self.root / "tests/exporter.py").write_text("".join(imports) + source)
        command = [sys.executable, "-BIS", "exporter.py", *words]
        return {"id": "x", "type": "stdio", "command": command, **keys}

    def library(self, **keys):
        (self.root / "build").mkdir(exist_ok=True)
        shutil.copy(
            built.file("tests/artifacts/libartifacts_leaky.so"), self.root / "build/leaky.so"
        )
        return {"id": "x", "path": "../build/leaky.so", **keys}

    def broker_file(self, args, on_open):
        """A JAR of `exportersFrom`, run by a stand-in for Java. Returns the scenario's key."""
        home = self.top / "java"
        (home / "bin").mkdir(parents=True)
        (home / "release").write_text('JAVA_VERSION="99.0.1"\n')
        (home / "host.jar").touch()
        command = shlex.join(self.program(on_open)["command"])
        (home / "bin/java").write_text(f"#!/bin/sh\nexec {command}\n")
        (home / "bin/java").chmod(0o755)
        self.env |= {"WAGGLE_JAVA_HOME": str(home), "WAGGLE_JAVA_HOST": str(home / "release")}
        (self.root / "tests/a.jar").touch()
        exporters = {"x": {"className": "A", "jarPath": "a.jar", "args": args}}
        config = json.dumps({"zeebe.broker.exporters": exporters})
        (self.root / "tests/broker.yaml").write_text(config)
        return {"exportersFrom": "broker.yaml"}

    def server(self, respond=lambda _: (200, "{}", {})):
        """Returns its URL and the list of its requests."""
        requests = []

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self):
                self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                requests.append(self)
                status, body, headers = respond(self)
                self.send_response(status)
                for name, value in {"Content-Length": len(body.encode()), **headers}.items():
                    self.send_header(name, value)
                self.end_headers()
                self.wfile.write(body.encode())

            do_PUT = do_POST = do_GET

            def log_message(self, *_):
                pass

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}", requests

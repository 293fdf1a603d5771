"""What the suites of the TCP proxy share."""

import ast
import contextlib
import itertools
import os
import shlex
import signal
import subprocess
import sys
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path += [str(HERE.parent / "programs"), str(HERE.parent / "lib")]
import harness  # type: ignore  # noqa: E402
import sink_servers  # type: ignore  # noqa: E402
from commands import report  # type: ignore  # noqa: E402

NAMES = (f"run{number}" for number in itertools.count())
# A run with a server begins in the current minute, which is part of its records and its hash.
TODAY = time.strftime("%Y-%m-%dT%H:%M:00Z", time.gmtime())
FAULTS = {  # each with the event at which it acts
    "tcp.refuse": "tcp.connect",
    "tcp.reset": "tcp.request",
    "tcp.responseLoss": "tcp.response",
    "tcp.stall": "tcp.response",
    "tcp.lateRequest": "tcp.request",
    "tcp.halfOpen": "tcp.request",
}


def wait_until(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def once(fault, nth, **keys):
    return {"after": {"event": FAULTS[fault], "nth": nth}, "fault": fault, "times": 1, **keys}


@sink_servers.once
def database(*settings):
    server = sink_servers.postgres(*settings)
    columns = "run text, part int, pos bigint, body text, PRIMARY KEY (run, part, pos)"
    server.query(f"CREATE TABLE records ({columns})")
    return server


def postgres_sink(server, name, **keys):
    query = f"SELECT part, pos FROM records WHERE run = '{name}'"
    return {"proxy": server.address, "contents": shlex.join([*server.client, query]), **keys}


def scenario(exporter, *faults, brokers=1, **keys):
    usual = {
        "cluster": {"brokers": brokers, "replicationFactor": brokers},
        "workload": [{"process": "one-task", "rate": "1/s", "until": "6s"}],
        "verify": "brief",
        "faults": list(faults),
    }
    return harness.scenario({"id": "mine", **exporter}, **{**usual, **keys})


class Run(harness.Run):
    def __init__(self, exporter, *faults, options=(), variables=None, **keys):
        variables = {"WAGGLE_TODAY": TODAY, **(variables or {})}
        super().__init__(scenario(exporter, *faults, **keys), *options, variables=variables)
        self.hits = self.result.get("fault_hits", [])
        self.errors += self.result.get("error") or ""

    def count(self, name):
        return self.result["counters"].get(name, 0)

    def verified(self):
        """It has passed with every check, including the comparison with a reference run."""
        assert not self.passes().result.get("not_checked"), self.result["not_checked"]
        assert self.count("sink.statesCompared") == 1, self.result["counters"]
        return self

    def survives(self, fault, times=None):
        effect = self.passes().count(f"fault.effect.{fault}")
        assert effect == times if times else effect > 0, (fault, effect)
        assert not self.result.get("not_checked"), self.result["not_checked"]
        return self

    def replays(self):
        """From its recording, with the same facts and findings."""
        answers = next(self.left.glob("*answers*"))
        options = ["--seed", 7, "--answers", answers]
        again = report("replay", self.result["path"], *options, code=self.code)
        again = again["runs"][0] if "runs" in again else again
        for key in ("hash", "violations", "fault_hits", "not_checked"):
            assert again.get(key) == self.result.get(key), (key, again.get(key))
        assert "hash" in again, again.keys()
        return self


def converse(server, protocol, requests, fault):
    """The responses that a client gets through the proxy, while the fault hits `times` times."""
    out = harness.new_folder() / "responses"
    args = {"protocol": protocol, "host": "${sink.host}", "port": "${sink.port}", "out": str(out)}
    script = out.with_name("requests")
    script.write_text("\n".join(request.hex() for request in requests))
    exporter = {
        "type": "stdio",
        "command": [sys.executable, "-BS", str(HERE / "conversation.py")],
        "args": args | {"requests": str(script)},
        "sink": {"proxy": server.address},
    }
    run = Run(exporter, fault, tolerate=[harness.UNSEEN]).passes()
    assert run.count(f"fault.effect.{fault['fault']}") == fault["times"], run.result["counters"]
    return ast.literal_eval(out.read_text())


@contextlib.contextmanager
def held_run(exporter):
    """A command whose run has its database, and waits. Gives the process and `${sink.database}`.

    `clear` stops the process that runs it, because it would be killed after 20 s."""
    note = harness.new_folder() / "held"
    hold = f"kill -STOP $PPID; echo $PPID ${{sink.database}} >{shlex.quote(str(note))}; sleep 19"
    target = scenario(exporter | {"sink": exporter["sink"] | {"clear": hold}})
    command = [harness.WAGGLE, "run", target, "--seed", "7", "-j", "1", "--out", f"{target}.out"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
        while not note.exists() or not note.read_text():
            assert process.poll() is None
            time.sleep(0.05)
        pid, name = note.read_text().split()
        try:
            yield process, name
        finally:
            process.terminate()
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(pid), signal.SIGCONT)

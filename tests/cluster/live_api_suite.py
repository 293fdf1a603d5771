"""Scripts of an operator against `waggle live-api`, over HTTP on this machine's own address."""

import http.client
import json
import signal
import socket
import subprocess
import time
import urllib.error
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import built
import commands
import pytest
import small_cluster
from one_run import expect

SCENARIO = """apiVersion: waggle/v1alpha1
name: live
cluster: {{ brokers: 3, partitions: 2, replicationFactor: 3, behaviour: {behaviour}{store} }}
workload:
  - {{ process: one-task, rate: 20/s, until: 10s }}
exporters:
  - {{ id: first, type: recorder }}
  - {{ id: second, type: recorder }}
{faults}
"""
STORE = ", backup: { store: simulated, latency: 1s }"
ERRORS = "tolerate: [{ untested: failed-step, reason: the script asks for errors }]\n"
KILL = "faults:\n  - {{ at: {at}s, fault: broker.kill, target: {{ broker: {broker} }}, for: 300s }}"
Answer = tuple[int, Any]


class Session:
    """One `waggle live-api`, from its start to its report."""

    def __init__(self, folder: Path, name: str, scenario: str, *options: str) -> None:
        self.out = folder / name
        path = folder / f"{name}.yaml"
        path.write_text(small_cluster.stated(scenario), encoding="utf-8")
        self.process = subprocess.Popen(
            [built.WAGGLE, "live-api", str(path), "--out", str(self.out), "--seed", "7", *options],
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            text=True,
        )
        assert self.process.stdout is not None
        self.url = self.process.stdout.readline().strip()
        self.port = int(self.url.split(":")[2].split("/")[0])

    def ask(self, method: str, path: str, body: Any = None) -> Answer:
        """Status and JSON; status 0: the connection was closed without an answer."""
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.url + path, data, method=method)
        try:
            with urllib.request.urlopen(request, timeout=60) as answer:
                status, text = answer.status, answer.read()
        except urllib.error.HTTPError as error:
            status, text = error.code, error.read()
        except http.client.RemoteDisconnected, ConnectionResetError:
            return 0, None
        return status, json.loads(text) if text else None

    def end(self) -> dict[str, Any]:
        """SIGTERM ends the visit, not the run: the result is that of any run."""
        self.process.send_signal(signal.SIGTERM)
        _, errors = self.process.communicate(timeout=120)
        expect(f"{self.out.name} ends well: {errors}", self.process.returncode == 0 and not errors)
        run: dict[str, Any] = json.loads((self.out / "results.json").read_text())["runs"][0]
        return run


def back_up(live: Session) -> list[Answer]:
    """A script for Zeebe 8.6: pause, back up, wait, resume."""
    answers = [
        live.ask("POST", "/exporting/pause?soft=true"),
        live.ask("POST", "/backups", {"backupId": 7}),
    ]
    for _ in range(30):
        answers.append(live.ask("GET", "/backups/7"))
        if answers[-1][0] == 200 and answers[-1][1]["state"] != "IN_PROGRESS":
            break
    return [*answers, live.ask("POST", "/exporting/resume")]


@pytest.mark.slow
def test_like_8_6(folder: Path) -> None:
    scenario = SCENARIO.format(behaviour="zeebe-8.6", store=STORE, faults=ERRORS)
    live = Session(folder, "new", scenario)
    answers = back_up(live)
    paused = {"body": None, "status": 204, "contentType": None}
    states = [body["state"] for status, body in answers[2:-1] if status == 200]
    expect("8.6: exporting answers 200", answers[0] == answers[-1] == (200, paused))
    expect("8.6: a backup is begun", answers[1][0] == 202)
    expect(f"8.6: it goes on, and ends: {states}", {"IN_PROGRESS", "COMPLETED"} == set(states))
    expect("8.6: it is listed", live.ask("GET", "/backups")[1][0]["backupId"] == 7)
    expect("8.6: it is deleted", live.ask("DELETE", "/backups/7") == (204, None))
    for status, method, path, body in [
        (404, "GET", "/backups/7", None),
        (409, "POST", "/backups", {"backupId": 7}),
        (400, "POST", "/backups", {"backupId": 0}),
        (400, "POST", "/backups", {}),
        (400, "GET", "/backups/seven", None),
        (405, "POST", "/backups/8", None),
        (405, "PUT", "/backups", None),
        (404, "GET", "/nothing", None),
        (400, "POST", "/exporters/third/enable", None),
        (400, "POST", "/exporters/second/enable", None),
        (200, "GET", "/partitions", None),
        (200, "POST", "/rebalance", None),
    ]:
        answer = live.ask(method, path, body)
        expect(f"8.6: {method} {path} {body}: {answer}", answer[0] == status)
    run = live.end()
    expect("the run passes", run["verdict"] == "passed")
    replay(run)


def replay(run: dict[str, Any]) -> None:
    """The line of the report repeats the run without any HTTP."""
    line = run["replay"].split()
    done = subprocess.run(
        [built.WAGGLE, *line[1:], "--format", "json"],
        capture_output=True,
        text=True,
        check=False,
    )
    again = json.loads(done.stdout)["runs"][0]
    expect("a replay is the same run", again["hash"] == run["hash"])
    expect("a replay has the same answers", again["answers"] == run["answers"])


def change_exporters(live: Session) -> None:
    for status, operation, body, state in [
        (202, "disable?dryRun=true", None, "ENABLED"),
        (202, "disable", None, "DISABLED"),
        (400, "enable", {"initializeFrom": "third"}, "DISABLED"),
        (202, "enable", {"initializeFrom": "first"}, "ENABLED"),
    ]:
        answer = live.ask("POST", f"/exporters/second/{operation}", body)
        expect(f"{operation} {body}: {answer}", answer[0] == status)
        exporters = live.ask("GET", "/exporters")[1]
        expect(f"{operation}: {exporters}", exporters[1]["status"] == state)


def test_as_documented(folder: Path) -> None:
    scenario = SCENARIO.format(behaviour="documented", store=STORE, faults=ERRORS)
    runs = []
    for name in ("old-1", "old-2"):
        live = Session(folder, name, scenario, "--step", "2500ms")
        expect("documented: exporting", live.ask("POST", "/exporting/pause") == (204, None))
        expect("documented: begun", live.ask("POST", "/backups/6") == (200, {"id": 6}))
        states: list[str] = []
        while not states or (states[-1] == "IN_PROGRESS" and len(states) < 30):
            body = curl(live.url + "/backups/6")
            states.append(body["status"])
        expect(f"documented: completed: {states}", states[-1] == "COMPLETED")
        part = body["partitions"][0]
        expect(f"documented: {part}", part["description"].keys() >= {"brokerId", "snapshotId"})
        status, body = live.ask("GET", "/backups/5")
        expect("documented: none", (status, body["status"]) == (200, "DOES_NOT_EXIST"))
        expect("documented: not twice", live.ask("POST", "/backups/6")[0] == 500)
        change_exporters(live)
        expect("documented: exporting goes on", live.ask("POST", "/exporting/resume")[0] == 204)
        runs.append(live.end())
    expect("the same requests, the same run", runs[0]["hash"] == runs[1]["hash"])
    expect("the same requests, the same answers", runs[0]["answers"] == runs[1]["answers"])


def curl(url: str) -> Any:
    done = subprocess.run(
        ["curl", "--silent", "--show-error", "--fail", "--noproxy", "*", url],
        capture_output=True,
        text=True,
        check=False,
    )
    expect(f"curl: {done.stderr}", done.returncode == 0)
    return json.loads(done.stdout)


def test_a_session_with_a_range_replays(folder: Path, waggle: Any) -> None:
    faults = "faults: [{ at: 1s..8s, fault: sink.down, for: 1s }]\nverify: brief"
    scenario = SCENARIO.format(behaviour="zeebe-8.6", store="", faults=faults)
    live = Session(folder, "range", scenario.replace("20/s", "1/s"), "--step", "1s")
    assert live.ask("GET", "/partitions")[0] == 200
    run = live.end()
    again = json.loads(waggle(*run["replay"].split()[1:], "--format", "json").stdout)["runs"][0]
    assert again["hash"] == run["hash"] and again["answers"] == run["answers"] != []
    (folder / "shifted.yaml").write_text(f"{scenario}anyMoment: 1m\n")
    assert "use ranges" in waggle("live-api", folder / "shifted.yaml", code=2).stderr


def test_trouble(folder: Path) -> None:
    """What a script meets while brokers are away, and without a store."""
    scenario = SCENARIO.format(behaviour="documented", store="", faults=KILL.format(at=2, broker=2))
    live = Session(folder, "away", scenario + ERRORS, "--step", "5s")
    for status, method, path in [
        (400, "GET", "/backups"),
        (500, "POST", "/exporting/pause"),
        (202, "POST", "/exporters/first/disable"),
        (409, "POST", "/exporters/second/disable"),
    ]:
        answer = live.ask(method, path)
        expect(f"a broker is away: {method} {path}: {answer}", answer[0] == status)
    expect("the run without broker 2 passes", live.end()["verdict"] == "passed")
    faults = KILL.format(at=2, broker=0) + KILL.format(at=2, broker=1).removeprefix("faults:")
    scenario = SCENARIO.format(behaviour="zeebe-8.6", store=STORE, faults=faults)
    live = Session(folder, "dead", scenario + ERRORS, "--step", "5s")
    for status, method, path in [
        (504, "GET", "/backups"),
        (502, "POST", "/exporters/first/disable"),
        (0, "GET", "/partitions"),
    ]:
        answer = live.ask(method, path)
        expect(f"most brokers are away: {method} {path}: {answer}", answer[0] == status)
    live.end()


@pytest.mark.slow
def test_odd_clients(folder: Path) -> None:
    scenario = SCENARIO.format(behaviour="documented", store=STORE, faults="")
    live = Session(folder, "odd", scenario, "--step", "real")
    kept = http.client.HTTPConnection("127.0.0.1", live.port, timeout=60)
    for method, path, status in [("GET", "/actuator/exporters", 200), ("HEAD", "/exporters", 200)]:
        kept.request(method, path)
        answer = kept.getresponse()
        answer.read()
        expect(f"kept alive: {method} {path}", answer.status == status and not answer.will_close)
    kept.close()
    for text in [
        b"POST /actuator/backups HTTP/1.1\r\nHost: x\r\nContent-Length: 50\r\n\r\n{",
        b"GET /actuator/backups HTTP/1.1\r\nHost: x\r\n\r\n",
        b"GET /actua",
        b"",
    ]:
        with socket.create_connection(("127.0.0.1", live.port)) as gone:
            gone.sendall(text)
    expect("a large body", live.ask("POST", "/backups", "x" * 100000)[0] in (0, 413))
    expect("a long path", live.ask("GET", "/" + "x" * 1000)[0] == 404)
    with ThreadPoolExecutor(8) as pool:
        answers = list(pool.map(lambda _: live.ask("GET", "/exporters"), range(40)))
    expect("many at once", all(answer == answers[0] for answer in answers))
    before = time.monotonic_ns()
    live.ask("GET", "/exporters")
    started = time.monotonic_ns()
    second = commands.said("live-api", "odd.yaml", "--port", live.port, code=2)
    expect("a port in use", "in use" in second)
    least = time.monotonic_ns() - started
    live.ask("GET", "/exporters")
    most = time.monotonic_ns() - before
    expect("shutdown", live.ask("POST", "/shutdown")[0] == 200)
    run = live.end()
    # The margin is for the simulated time that the earlier request took.
    pause = run["answers"][-1]["asked_ns"] - run["answers"][-2]["asked_ns"]
    expect("real time passes if that is wanted", least <= pause <= most + 50_000_000)
    replay(run)

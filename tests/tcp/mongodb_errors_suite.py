"""Each error that the proxy injects into MongoDB, next to the real one: PyMongo must raise the same
exception, with the same code and labels, and the server must end up with the same documents."""

import ast
import contextlib
import importlib
import socket
import sys
import threading
import time

import cases
import pytest
from tcp_runs import HERE, Run, harness, once, sink_servers

# isort: split
import mongodb_server  # type: ignore

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]

server = mongodb_server.replica_set
WRITES = ("insert", "update", "delete", "bulkWrite", "findAndModify")
NOT_PRIMARY, SHUTDOWN, TIME_LIMIT, UNAVAILABLE = 10107, 11600, 50, 365


def varied(everything, *in_ci):
    """Each run loads PyMongo, so CI spreads the kinds of write over the errors."""
    return everything if cases.CAMPAIGN else in_ci


def admin(*words, **keys):
    return server().admin.admin.command(*words, **keys)


def fill(client):
    for name in ("c", "other"):
        client.d[name].delete_many({})
        client.d[name].insert_many({"_id": n, "n": n} for n in (1, 2, 3))


def stored(client):
    return [list(client.d[name].find().sort("_id")) for name in ("c", "other")]


def real(script, condition, options="", on=server):
    fill(on().admin)
    scripts = importlib.import_module("mongodb_scripts")
    outcomes = scripts.Script(f"mongodb://{on().address}/?{options}", condition).run(script)
    return outcomes, stored(on().admin)


def start(script, fault, options, on=server):
    fill(on().admin)
    out = harness.new_folder() / "outcomes"
    url = "mongodb://${sink.host}:${sink.port}/?" + options
    exporter = {
        "type": "stdio",
        "command": [sys.executable, "-BS", str(HERE / "mongodb_script_exporter.py")],
        "environment": mongodb_server.environment(),
        "args": {"url": url, "script": script, "out": str(out)},
        "sink": {"proxy": on().address},
    }
    run = Run(exporter, fault, tolerate=[harness.UNSEEN])
    run.survives(fault["fault"], fault["times"])
    return run, ast.literal_eval(out.read_text())


def injected(script, fault, options="", on=server):
    return start(script, fault, options, on)[1], stored(on().admin)


def at(event, name, nth=1, times=1):
    kind = {"fault": name} if "." in name else {"fault": "db.error", "error": name}
    return {"after": {"event": event, "nth": nth}, "times": times, **kind}


def compare(script, condition, fault, sign, options=""):
    expected = real(script, condition, options)
    assert str(sign) in str(expected), expected
    got = injected(script, fault, options)
    assert got == expected, f"{script}\n{got}\n{expected}"


@contextlib.contextmanager
def fail_point(name, mode, **data):
    admin("configureFailPoint", name, mode=mode, data=data)
    yield
    admin("configureFailPoint", name, mode="off")


def fail_command(command, code):
    data = {"failCommands": [command], "errorCode": code, "appName": "script"}
    return lambda: fail_point("failCommand", "alwaysOn", **data)


def meanwhile(action, is_ready):
    thread = threading.Thread(target=action)
    thread.start()
    while not is_ready():
        assert thread.is_alive()
        time.sleep(0.01)
    return thread


def runs(**conditions):
    return lambda: admin({"currentOp": 1, **conditions})["inprog"]


@contextlib.contextmanager
def other_transaction(document=2):
    with server().admin.start_session() as session:
        session.start_transaction()
        server().admin.d.other.delete_one({"_id": document}, session=session)
        yield
        session.abort_transaction()


@contextlib.contextmanager
def waiting_schema_change():
    with other_transaction(document=1):
        change = meanwhile(
            lambda: server().admin.d.command("collMod", "other", validator={}),
            runs(waitingForLock=True),
        )
        yield
    change.join()


@contextlib.contextmanager
def election():
    """The server steps down and is elected again."""
    admin("replSetStepDown", 1, force=True, secondaryCatchUpPeriodSecs=0)
    yield


@contextlib.contextmanager
def absent_replica():
    """A second member, without a vote, that never responds."""

    def configure(members):
        config = admin("replSetGetConfig")["config"]
        admin("replSetReconfig", config | {"version": config["version"] + 1, "members": members})

    members = admin("replSetGetConfig")["config"]["members"]
    with socket.socket() as absent:  # it never listens
        absent.bind((sink_servers.HOST, 0))
        host = "{}:{}".format(*absent.getsockname())
        configure([*members, {"_id": 1, "host": host, "votes": 0, "priority": 0, "hidden": True}])
        yield
        configure(members)


def test_a_former_primary_rejects_writes():
    """The driver tries a write twice, and then uses the same connection for the next one."""
    for name in varied(WRITES, "update", "delete"):
        times = 1 if name in ("delete", "bulkWrite") else 2  # `DeleteMany` is not retried
        fault = at("db.write", "db.readOnly", times=times)
        compare(f"single {name}", fail_command(name, NOT_PRIMARY), fault, "NotWritablePrimary")
    fault, options = at("db.write", "db.readOnly"), "retryWrites=false"
    compare("single insert", fail_command("insert", NOT_PRIMARY), fault, NOT_PRIMARY, options)


def test_a_real_step_down_aborts_a_transaction():
    options = "directConnection=true"
    for script, fault in (
        ("transaction update", at("db.write", "db.readOnly", nth=2)),
        ("transaction commit", at("db.commit", "db.readOnly", times=2)),
    ):
        expected = real(script, election, options)
        mongodb_server.await_primary(server())
        got = injected(script, fault, options)
        first = 1 if "update" in script else 2
        assert got[0][first] == expected[0][first] != "ok", (got, expected)
        assert {"_id": 4} not in got[1][0] + expected[1][0] and got[1][1] == expected[1][1]


@pytest.mark.sanitized
def test_a_conflict_aborts_its_transaction():
    compare("transaction update", other_transaction, at("db.write", "conflict", 2), "WriteConflict")


def test_a_lock_timeout_aborts_its_transaction():
    fault = at("db.write", "lockTimeout", 2)
    compare("transaction update", waiting_schema_change, fault, "LockTimeout")


def test_a_time_limit():
    def condition():
        return fail_point("maxTimeAlwaysTimeOut", "alwaysOn")

    for name in varied((*WRITES, "find"), "bulkWrite", "find"):
        fault = at("db.read" if name == "find" else "db.write", "timeout")
        compare(f"single {name}", condition, fault, TIME_LIMIT, "timeoutMS=60000")


def test_a_time_limit_aborts_its_transaction():
    compare("transaction slow", contextlib.nullcontext, at("db.write", "timeout", 2), TIME_LIMIT)


def test_a_batch_succeeds_in_part():
    """The server can be made unavailable only for a `DeleteMany`, which is the second item."""

    def condition():
        name = "batchedDeleteStageThrowTemporarilyUnavailableException"
        return fail_point(name, {"times": 1}, ns="d.c")

    admin("setParameter", temporarilyUnavailableMaxRetries=0)
    names = [name + end for name in ("delete", "bulkWrite", "raw") for end in ("", "-unordered")]
    for name in varied(names, "bulkWrite", "raw-unordered"):
        expected = real(f"single {name}", condition)
        assert "raw" in name or expected[0][0]["items"] == [(1, UNAVAILABLE)], expected
        got = injected(f"single {name}", at("db.write", "partialBatch"))
        got[1][0].remove({"_id": 2, "n": 2})  # the fail point acts only after the deletion
        assert got == expected, f"{name}\n{got}\n{expected}"


def test_inserts_and_updates_succeed_in_part():
    """Next to a validator that rejects the second item: only the code may differ."""

    @contextlib.contextmanager
    def condition():
        rule = {"$nor": [{"_id": 5}, {"_id": 2, "changed": True}]}
        server().admin.d.command("collMod", "c", validator=rule)
        yield
        server().admin.d.command("collMod", "c", validator={})

    names = ("insert", "insert-unordered", "update", "update-unordered")
    for name in varied(names, "insert", "update-unordered"):
        outcomes, documents = real(f"single {name}", condition)
        assert outcomes[0]["items"] == [(1, 121)], outcomes
        outcomes[0]["items"] = [(1, UNAVAILABLE)]
        got = injected(f"single {name}", at("db.write", "partialBatch"))
        assert got == (outcomes, documents), (got, outcomes, documents)


def test_an_unconfirmed_write_takes_effect():
    faults = {
        f"last {name}": at("db.write", "unconfirmed") for name in varied(WRITES, "findAndModify")
    }
    for script, fault in (faults | {"transaction commit": at("db.commit", "unconfirmed")}).items():
        expected = real(script, absent_replica, "w=2&wtimeoutMS=20")
        got = injected(script, fault)
        assert got == expected and "64" in str(got[0]), f"{script}\n{got}\n{expected}"


def test_shutdown():
    """A real shutdown would hide the documents, so the reference is the fail point."""
    requests = (("insert", "db.write"), ("find", "db.read"))
    for name, event in varied(requests, requests[1]):
        fault, options = at(event, "db.shutdown"), "retryWrites=false&retryReads=false"
        compare(f"last {name}", fail_command(name, SHUTDOWN), fault, SHUTDOWN, options)
    expected = real("transaction update", fail_command("update", SHUTDOWN))[0][1]
    outcomes, documents = injected("transaction update", at("db.write", "db.shutdown", 2))
    assert outcomes[1] == expected and expected["labels"] == ["TransientTransactionError"]
    assert outcomes[2]["code"][1] == "NoSuchTransaction" and {"_id": 4} not in documents[0]


def test_too_many_connections():
    def small():
        return mongodb_server.standalone("--maxConns", "20")

    @contextlib.contextmanager
    def condition():
        with contextlib.ExitStack() as others:
            while small().admin.admin.command("serverStatus")["connections"]["available"] > 0:
                others.enter_context(socket.create_connection((sink_servers.HOST, small().port)))
            yield

    options = "serverMonitoringMode=poll"
    expected = real("monitored insert", condition, options, small)
    got = injected("monitored insert", at("db.connect", "db.overloaded"), options, small)
    expected[0][0]["labels"] = []  # PyMongo adds two of its own if the handshake fails
    assert got == expected and got[0][0]["class"] == "AutoReconnect", (got, expected)


def test_a_transaction_does_not_outlive_its_connection():
    for fault in (once("tcp.reset", 2), once("tcp.responseLoss", 2)):
        outcomes, documents = injected("abandoned", fault)
        assert outcomes[0] == outcomes[2] == outcomes[3] == "ok" != outcomes[1], outcomes
        assert {"_id": 4} in documents[0] and {"_id": 5} not in documents[0], documents


def test_heartbeats_are_no_operations():
    """The driver discovers the set, and would compress. The second request is the second write."""
    hashes = set()
    for mode in ("stream", "poll"):
        options = f"replicaSet=rs&heartbeatFrequencyMS=500&serverMonitoringMode={mode}"
        run = start("idle", at("db.write", "timeout", 2), options + "&compressors=zlib")[0]
        events = [run.count(f"reached.{name}") for name in ("tcp.connect", "tcp.request")]
        assert events == [1, 3], run.result["counters"]  # the third ends the session
        assert run.count("db.protocol.mongodb") and {"_id": 5} not in stored(server().admin)[0]
        hashes.add(run.result["hash"])
    assert len(hashes) == 1, hashes

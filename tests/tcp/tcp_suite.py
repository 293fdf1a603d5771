"""The TCP proxy between real servers and two exporters: a shared object that uses libpq, whose path
is in WAGGLE_POSTGRES_EXPORTER, and a program that writes to Redis."""

import os
import re
import shlex
import socket
import sys
from unittest import SkipTest

import built
import pytest
import python_targets  # type: ignore
from commands import report, waggle
from tcp_runs import (
    FAULTS,
    HERE,
    NAMES,
    Run,
    database,
    harness,
    once,
    postgres_sink,
    scenario,
    sink_servers,
)

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]
# The clients' timeouts, in seconds. On a loaded machine a short one can expire without any fault,
# so it is only for runs that must wait for it, and SHORT only where an extra retry does no harm.
LONG, MEDIUM, SHORT = 20, 2, 0.3


def timeout_for(fault, if_silent):
    return if_silent if fault in ("tcp.stall", "tcp.halfOpen") else LONG


def postgres(bug="none", timeout=LONG, **sink):
    if not built.file("tests/tcp/libpostgres_exporter.so").exists():
        raise SkipTest("tool: libpq is not installed")
    name = next(NAMES)
    connect = "host=${sink.host} port=${sink.port} user=postgres sslmode=disable gssencmode=disable"
    return {
        "path": str(built.file("tests/tcp/libpostgres_exporter.so")),
        "args": {"connect": connect, "run": name, "timeout": str(timeout), "bug": bug},
        "sink": postgres_sink(database(), name, **sink),
    }


def redis(sink=None, **args):
    server, name = sink_servers.redis(), next(NAMES)
    contents = shlex.join([*server.client, "LRANGE", name, "0", "-1"])
    return {
        "type": "stdio",
        "command": [sys.executable, "-S", str(HERE / "redis_exporter.py"), "${sink.host}"],
        "environment": {"SINK_PORT": "${sink.port}"},
        "args": {"key": name, "timeout": LONG, **args},
        "sink": {"proxy": server.address, "contents": contents, **(sink or {})},
    }


def positions(exporter):
    """In the order in which Redis got them."""
    lines = sink_servers.redis().query("LRANGE", exporter["args"]["key"], "0", "-1").splitlines()
    return [int(line.split()[1]) for line in lines if line]


def test_postgres_runs_repeat_whatever_the_port():
    first, second = Run(postgres()).passes(), Run(postgres(proxyPort=sink_servers.free_port()))
    assert first.count("reached.tcp.connect") == 1
    assert first.count("reached.tcp.request") == first.count("reached.tcp.response") > 8
    assert first.result["hash"] == second.passes().result["hash"]


def test_postgres_reference_runs_use_a_proxy_too():
    rows = "FROM records WHERE run = 'cleared'"
    commands = {"state": f"SELECT part, pos, md5(body) {rows}", "clear": f"DELETE {rows}"}
    for sink in ({}, {"proxyPort": sink_servers.free_port()}):
        exporter = postgres(**sink)
        exporter["args"]["run"] = "cleared"
        del exporter["sink"]["contents"]
        exporter["sink"] |= {k: shlex.join([*database().client, q]) for k, q in commands.items()}
        run = Run(exporter, once("tcp.reset", 5)).survives("tcp.reset", 1)
        assert run.count("sink.statesCompared") == 1, run.result["counters"]


def test_postgres_over_tls():
    server = database(*sink_servers.postgres_tls())
    exporter = postgres()
    exporter["args"]["connect"] += " sslmode=require"
    exporter["sink"] = postgres_sink(server, exporter["args"]["run"])
    run = Run(exporter, once("tcp.responseLoss", 6)).survives("tcp.responseLoss", 1)
    assert run.hits[0]["operation"].endswith("(TLS)"), run.hits


DEADLOCK = {"at": "2s", "fault": "db.error", "error": "deadlock", "times": 1}


@pytest.mark.sanitized
def test_postgres_survives_database_faults():
    for keys in ({"fault": "db.error"}, {"fault": "db.readOnly"}, {"fault": "db.shutdown"}):
        run = Run(postgres(), {"at": "2s", "for": "3s", **keys}).survives(keys["fault"]).replays()
        assert run.hits[0]["operation"] == "INSERT on connection 1", run.hits
        assert run.count("db.protocol.postgresql") == 1
    Run(postgres(), {"at": "0s", "fault": "db.overloaded", "for": "3s"}).survives("db.overloaded")
    cut_login = once("tcp.reset", 1, point="inside")
    Run(postgres(), cut_login, DEADLOCK | {"at": "4s"}).survives("db.error", 1)
    Run(postgres("drops-failed-batch"), DEADLOCK).finds("ack-soundness").replays()


def test_postgres_optional_tls_is_declined_only_for_database_faults():
    def run(mode, fault):
        exporter = postgres()
        exporter["args"]["connect"] += f" sslmode={mode}"
        server = database(*sink_servers.postgres_tls())
        exporter["sink"] = postgres_sink(server, exporter["args"]["run"])
        done = Run(exporter, fault)
        assert done.code == (4 if mode == "require" else 0), done
        return done

    assert run("prefer", once("tcp.reset", 6)).hits[0]["operation"].endswith("(TLS)")
    run("prefer", DEADLOCK).survives("db.error", 1)
    (entry,) = run("require", DEADLOCK).replays().result["not_checked"]
    assert "uses TLS" in entry["reason"], entry


@pytest.mark.details
def test_postgres_card_tests_a_database_unless_tls_is_required():
    server = database(*sink_servers.postgres_tls())
    for mode, words in [("prefer", "passed +each-db-overload"), ("require", "overload .*uses TLS")]:
        exporter = postgres()
        exporter["args"] |= {"run": "${run.id}"}
        exporter["args"]["connect"] += f" sslmode={mode}"
        exporter["sink"] = postgres_sink(server, "${run.id}")
        path = scenario(exporter)
        options = ["--only", "each-db-overload", "--quick", "-j", 1, "--out", mode]
        printed = waggle("test", path, *options, code=4 if mode == "require" else 0).stdout
        assert re.search(words, printed), printed


def test_postgres_survives_each_fault_once():
    for fault, event in FAULTS.items():
        # The second request inserts, and the third one commits.
        for nth in [1] if event == "tcp.connect" else [2, 3]:
            exporter = postgres(timeout=timeout_for(fault, MEDIUM))
            run = Run(exporter, once(fault, nth)).survives(fault, 1)
            words = {1: "connection 1", 2: "INSERT INTO records", 3: '"COMMIT"'}[nth]
            assert words in run.hits[0]["operation"], run.hits
            assert run.count("reached.tcp.connect") == 2, fault
            assert run.count("reached.sink.fault") == 1, fault
    Run(postgres(), once("tcp.reset", 2, point="inside")).survives("tcp.reset", 1).replays()


def test_postgres_survives_each_fault_for_a_while():
    for fault in [*FAULTS, "sink.down", "sink.slow"]:
        exporter = postgres(timeout=timeout_for(fault, SHORT))
        Run(exporter, {"at": "2s", "fault": fault, "for": "3s"}).survives(fault).replays()


def test_postgres_loses_the_locks_of_a_killed_broker():
    """Killed before COMMIT. Without a timeout, its successor would wait for the rows forever."""
    kill = {"after": {"event": "tcp.request", "nth": 5}, "fault": "broker.kill", "for": "20s"}
    kill["target"] = {"leaderOf": 1}
    for sink in ({}, {"proxyPort": sink_servers.free_port()}):
        run = Run(postgres("no-timeout", **sink), kill, brokers=3).passes().replays()
        assert run.count("reached.tcp.connect") == 2


def test_postgres_workers_share_a_fixed_port():
    exporter = postgres(proxyPort=sink_servers.free_port())
    del exporter["sink"]["contents"]
    path = scenario(exporter, once("tcp.reset", 3), tolerate=[harness.UNSEEN])
    waggle("run", path, "--seeds", "1..4", "-j", 2)


def test_postgres_survives_a_nemesis():
    weights = dict.fromkeys([*FAULTS, "sink.down", "sink.slow", "broker.kill", "broker.pause"], 1)
    keys = {
        "cluster": {"brokers": 3, "replicationFactor": 3, "partitions": 2},
        "workload": [{"process": "one-task", "rate": "1/s", "until": "40s"}],
        "nemesis": {"until": "40s", "every": {"mean": "3s"}, "weights": weights},
    }
    run = Run(postgres(timeout=SHORT), **keys).passes().replays()
    assert sum(run.count(f"fault.effect.{fault}") > 0 for fault in FAULTS) >= 2, run.hits


def test_postgres_bug_never_reconnects():
    exporter = postgres("never-reconnects", reconnectLimit="200ms")
    Run(exporter, once("tcp.reset", 4)).finds("liveness").replays()


def test_postgres_bug_no_timeout_is_no_hang():
    for fault in ("tcp.stall", "tcp.halfOpen"):
        exporter = postgres("no-timeout", stallLimit="3s" if fault == "tcp.stall" else "300ms")
        exporter["args"]["connect"] += " keepalives=0"  # a probe would end a half-open connection
        run = Run(exporter, once(fault, 4), options=["--run-timeout", "2s"])
        run.finds("liveness", "no timeout seen").replays()
        assert [one["reason"] for one in run.violations] == ["no-timeout"], run


@pytest.mark.sanitized
def test_redis_gets_what_each_fault_lets_through():
    clean = redis()
    Run(clean).passes()
    log = positions(clean)
    for fault, repeats in [("tcp.reset", 0), ("tcp.halfOpen", 0), ("tcp.responseLoss", 1)]:
        exporter = redis(timeout=timeout_for(fault, MEDIUM))
        Run(exporter, once(fault, 2)).survives(fault, 1).replays()
        assert sorted(set(positions(exporter))) == log
        assert (len(positions(exporter)) > len(log)) == bool(repeats), fault


def test_redis_survives_database_faults():
    for design, fault in [("sync", "db.readOnly"), ("retrying", "db.error")]:
        during = {"at": "2s", "fault": fault, "for": "9s"}
        Run(redis(design=design), during).survives(fault).replays()


def test_redis_fuzzing_draws_database_faults():
    folder = harness.new_folder()
    target = python_targets.redis(folder, "oom-ignored", types=["JOB"])
    options = ["--runs", 200, "--seed", 1, "--shrink", "off", "-j", 1]
    assert "db." in waggle("fuzz", target, *options, cwd=folder, code=1).stdout


def test_redis_is_purged_through_the_proxy():
    cluster = {"version": "8.8", "brokers": 1, "replicationFactor": 1}
    keys = {"contract": "purge", "cluster": cluster}
    exporter = redis()
    Run(exporter, **keys).passes()
    assert positions(exporter) == []
    Run(redis(bug="purges-nothing"), **keys).finds("exporter-purge", "still holds").replays()


def test_an_exporter_with_a_second_server_is_not_purged():
    cluster = {"version": "8.8", "brokers": 1, "replicationFactor": 1}
    exporter = redis({"connectsTo": [f"127.0.0.1:{sink_servers.free_port()}"]})
    run = Run(exporter, contract="purge", cluster=cluster)
    assert run.code == 4 and "might also empty" in str(run.result["not_checked"]), run
    assert positions(exporter) != []


def test_a_client_that_is_held_up_does_not_lack_a_timeout():
    exporter = redis({"stallLimit": "1s", "fileTracing": "off"}, timeout=SHORT, held_up=2)
    exporter["environment"]["WAGGLE_CLOCK_JUMPS"] = "off"
    Run(exporter, once("tcp.stall", 2)).survives("tcp.stall", 1)


def test_redis_gets_a_late_request_after_newer_ones():
    exporter = redis()
    Run(exporter, once("tcp.lateRequest", 2)).survives("tcp.lateRequest", 1)
    stored = positions(exporter)
    late = [one for i, one in enumerate(stored) if one in stored[:i]]
    start = len(stored) - 1 - stored[::-1].index(late[0])
    assert late[-1] < stored[start - 1] < stored[-1], stored


def test_redis_outage_ends_for_a_client_that_retries_inside_its_call():
    outage = {"at": "2s", "fault": "tcp.refuse", "for": "30s"}
    Run(redis(design="retrying"), outage).survives("tcp.refuse").replays()


def test_redis_client_gets_real_time_to_reconnect():
    Run(redis(pause=1), once("tcp.reset", 2)).survives("tcp.reset", 1).replays()
    impatient = redis({"reconnectLimit": "0s"}, pause=10**6)
    Run(impatient, once("tcp.reset", 2)).finds("liveness")


def test_redis_client_may_keep_failing_during_a_fault():
    """For longer than a run without faults would allow."""
    exporter = redis({"reconnectLimit": "3s"}, slow_failure=0.3)
    outage = {"at": "2s", "fault": "sink.down", "for": "30s"}
    Run(exporter, outage, options=["--run-timeout", "5s"]).survives("sink.down")


def test_redis_thread_gets_real_time_while_it_makes_progress():
    """In the reference runs too, which `state` needs."""
    exporter = redis({"reconnectLimit": "1s"}, design="threaded", linger=0.2)
    exporter["args"]["key"] = "${run.id}"
    client = "redis-cli -h {} -p {}".format(*exporter["sink"]["proxy"].split(":"))
    listing = client + " lrange ${run.id} 0 -1"
    exporter["sink"] |= {"contents": listing, "state": listing}
    load = [{"process": "one-task", "rate": "4/s", "until": "6s"}]
    result = Run(exporter, workload=load).passes().result
    assert not result.get("not_checked"), result["not_checked"]


@pytest.mark.parametrize(
    ("stalls", "instances"),
    [([3], 4), ([130, 131], 12)],
    ids=["stalls early", "stalls in its backlog"],
)
@pytest.mark.costly
def test_redis_slow_thread_holds_virtual_time_back(folder, stalls, instances) -> None:
    """With its lock, each response arrives in the call that acknowledges, as without a thread.

    Virtual time races during a stall, which a busy machine can also cause, but not after it."""
    gaps = folder / "gaps"
    exporter = redis(
        design="threaded", linger=0.03, batch=1, locks=True, stalls=stalls, gaps=str(gaps)
    )
    load = [{"process": "one-task", "rate": "2/s", "until": f"{instances // 2}s"}]
    Run(exporter, workload=load).passes().replays()
    unpaced = [timers for timers in map(int, gaps.read_text().split()) if timers > 12]
    records = len(positions(exporter))
    assert len(unpaced) < records / 3 < records - max(stalls), (records, unpaced)


def test_redis_thread_is_waited_for_again_after_a_stall(folder) -> None:
    """The load then takes about 55 requests. Without waits it takes 15, and faults hit few."""
    gaps = folder / "gaps"
    exporter = redis(design="threaded", linger=0.015, batch=100, resumes_at=20, gaps=str(gaps))
    load = [{"process": "one-task", "rate": "1/s", "until": "60s"}]
    Run(exporter, workload=load).passes()
    timers = list(map(int, gaps.read_text().split()))
    assert sum(timers[:3]) >= 20 and len(timers) > 25, timers


def test_redis_backlog_without_a_thread_is_not_waited_for() -> None:
    """Waits for the backlog would take 1.2 s."""
    path = scenario(redis(stores_every=12))
    work = report("test", path, "--only", "steady", "--quick")["work"]["total"]
    assert work["runs"] == 1 and work["waiting_ms"] < 1000, work


def test_redis_lingering_thread_has_its_memory_measured() -> None:
    """Its waits exceed the limit of a run long before the log ends."""
    exporter = redis(design="threaded", linger=0.1, batch=10000)
    load = [{"process": "one-task", "rate": "20/m", "until": "8m"}]
    run = Run(exporter, workload=load, leaks="check").passes()
    assert run.count("exporter.memoryGrowthBelow") > 0, run.result["counters"]


def test_redis_threads_survive_a_stall_and_a_failover():
    kill = {"at": "4s", "fault": "broker.kill", "target": {"leaderOf": 1}, "for": "5s"}
    exporter = redis(design="threaded", timeout=SHORT)
    Run(exporter, once("tcp.stall", 1), kill, brokers=3).passes().replays()


def thread_meets(*faults):
    """Small batches, so that a thread that wakes late still sends enough requests."""
    return Run(redis(design="threaded", batch=10), *faults).passes()


def test_redis_threads_reach_fault_points():
    for nth in (1, 3):
        thread_meets(once("tcp.reset", nth)).survives("tcp.reset", 1).replays()
    outage = {"after": {"event": "tcp.request", "nth": 2}, "fault": "sink.down", "for": "4s"}
    thread_meets(outage).survives("sink.down")


LONG_LOG = {"workload": [{"process": "one-task", "rate": "1/s", "until": "30s"}]}
STALL = {"at": "0s", "fault": "tcp.stall", "times": 1}


def test_redis_bug_loses_a_record_on_timeout_with_a_backlog():
    Run(redis(design="threaded", timeout=SHORT), STALL, **LONG_LOG).survives("tcp.stall", 1)
    exporter = redis(design="threaded", timeout=SHORT, bug="loses-next-on-timeout")
    Run(exporter, STALL, **LONG_LOG).finds("ack-soundness")


def test_redis_bug_no_timeout_in_a_thread():
    for limit in ("2s", "300ms"):  # the short one expires before the run counts as stuck
        exporter = redis({"stallLimit": limit}, design="threaded", bug="no-timeout")
        Run(exporter, STALL, **LONG_LOG).finds("liveness", "no timeout seen").replays()


def test_redis_bug_acknowledges_without_a_response():
    Run(redis(bug="acks-without-response"), once("tcp.reset", 2)).finds("ack-soundness")


def test_redis_secrets_are_masked_in_operations():
    run = Run(redis(password="hunter2-of-redis"), once("tcp.reset", 1)).survives("tcp.reset", 1)
    assert "ECHO $16 " + "*" * 16 in run.hits[0]["operation"], run.hits
    assert not any(b"hunter2" in one.read_bytes() for one in run.out.rglob("*") if one.is_file())


def test_redis_by_name_and_from_the_environment():
    port = sink_servers.redis().port
    exporter = redis({"proxy": "localhost:${env.REDIS_PORT}"})
    run = Run(exporter, variables={"REDIS_PORT": str(port)}).passes()
    run.replays()  # without the variable, so it cannot have reached the server
    Run(exporter).refuses(2, "REDIS_PORT", "not set")
    Run(exporter, variables={"REDIS_PORT": "x"}).refuses(2, "the port must be a number")


def test_redis_over_ipv6():
    port = sink_servers.redis().port
    try:
        socket.create_connection(("::1", port)).close()
    except OSError:
        raise SkipTest("platform: there is no IPv6 loopback address") from None
    Run(redis({"proxy": f"[::1]:{port}"}), once("tcp.reset", 2)).survives("tcp.reset", 1)


def test_redis_without_the_proxy_is_not_checked():
    def reasons(*exporters):
        path = harness.scenario(*exporters, cluster=harness.ONE_BROKER, verify="brief")
        run = harness.Run(path)
        assert run.code == 4, run
        return [one["reason"] for one in run.result["not_checked"]]

    direct = {"environment": {"SINK_PORT": str(sink_servers.redis().port)}}
    assert "never connected" in reasons({"id": "a", **redis(), **direct})[0]
    assert "bypasses" in reasons({"id": "a", **redis(opens_directly=sink_servers.redis().port)})[0]


def test_redis_records_stored_during_an_outage_show_a_bypass():
    for fault in ("sink.down", "tcp.refuse"):
        exporter = redis(writes_directly=sink_servers.redis().port)
        run = Run(exporter, {"at": "2s", "fault": fault, "for": "3s"})
        assert run.code == 4, run
        assert "stored records during an outage" in run.result["not_checked"][0]["reason"]


def test_redis_state_that_changes_during_an_outage_shows_a_bypass():
    def bypasses(**args):
        exporter = redis(**args)
        exporter["sink"]["state"] = exporter["sink"].pop("contents")
        run = Run(exporter, {"at": "1500ms", "fault": "sink.down", "for": "4s"})
        assert run.code in (0, 4), run
        return "stored records during an outage" in str(run.result.get("not_checked"))

    assert bypasses(writes_directly=sink_servers.redis().port)
    assert not bypasses()


@pytest.mark.details
def test_redis_card_does_not_pass_a_bypass():
    exporter = redis(writes_directly=sink_servers.redis().port, timeout=SHORT)
    clear = [*sink_servers.redis().client, "DEL", exporter["args"]["key"]]
    exporter["sink"]["clear"] = shlex.join(clear)
    path = scenario(exporter)
    options = ["--only", "steady,slow-sink,each-half-open", "--quick", "-j", 1]
    printed = waggle("test", path, *options, code=None).stdout
    assert re.search(r"passed +steady", printed), printed
    for name in ("slow-sink", "each-half-open"):
        assert re.search(f"not tested +{name}.*\\s.*bypasses the proxy", printed), printed


@pytest.mark.costly
@pytest.mark.details
def test_redis_card_tries_an_earlier_point_if_a_run_has_fewer_requests():
    for bug, expected in (("none", "passed"), ("drops-batch-on-timeout", "FAILED")):
        exporter = redis(remembers=str(harness.new_folder()), timeout=MEDIUM, bug=bug)
        clear = [*sink_servers.redis().client, "DEL", exporter["args"]["key"]]
        exporter["sink"]["clear"] = shlex.join(clear)
        path = scenario(exporter)
        options = ["--quick", "--only", "steady,each-half-open", "--out", f"{path}.card"]
        done = waggle("test", path, *options, code=None)
        assert re.search(f"{expected} +each-half-open", done.stdout), done.stdout + done.stderr
    repeated = re.search(r"repeat  .* '(.*each-half-open-[2-9].*yaml)'", done.stdout)
    assert repeated and os.path.exists(repeated[1]), done.stdout


def test_redis_requests_from_before_an_outage_are_no_bypass():
    down = {"after": {"event": "tcp.response", "nth": 3}, "fault": "sink.down", "for": "3s"}
    for design in ("sync", "retrying"):
        Run(redis(design=design), once("tcp.responseLoss", 3), down).survives("sink.down")
    thread_meets(once("tcp.responseLoss", 3), down).survives("sink.down")
    Run(redis(), once("tcp.lateRequest", 2, calls=1), down, brokers=3).survives("sink.down")


def test_configuration_errors():
    def with_sink(**sink):
        return {**redis(), "sink": sink}

    with socket.socket() as taken:
        taken.bind((sink_servers.HOST, 0))
        port = taken.getsockname()[1]
        Run(with_sink(proxy=f"127.0.0.1:{port}")).refuses(2, "cannot connect to", "refused")
        Run(redis({"proxyPort": port})).refuses(2, f"cannot listen on proxyPort {port}")
    Run(with_sink()).refuses(2, "`${sink.port}` needs `proxy`")
    Run(with_sink(proxy="localhost")).refuses(2, "the port is missing")
    Run(with_sink(proxy="redis://localhost:1")).refuses(2, "scheme")
    Run(with_sink(proxy="localhost:1", url="http://localhost:1")).refuses(2, "mutually exclusive")
    Run({"type": "recorder", "sink": {"proxyPort": 1}}).refuses(2, "`proxyPort` needs `proxy`")
    Run({"type": "recorder", "sink": {"proxy": "localhost:1"}}).refuses(2, "`sink.proxy`")
    Run({"type": "recorder"}, once("tcp.reset", 1)).refuses(2, "needs an exporter with `proxy`")

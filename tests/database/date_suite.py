#!/usr/bin/env python3
"""`cluster.date`: runs with a real server take place today, and all others on a fixed date."""

import datetime
import re

from model_suite import Run, card, exporter, harness, private_servers, scenario, violates

harness.CASES.clear()  # those of the imported suite
case = harness.case
HOUR_MS = 3_600_000
FIXED = {**harness.ONE_BROKER, "date": "fixed"}
ANOTHER_DAY = {"WAGGLE_TODAY": "2031-05-06"}
AT = "to_timestamp({timestamp} / 1000.0)"
SEEN = "CREATE TABLE seen (position bigint, at timestamptz, PRIMARY KEY (position, at))"
INSERT = f"INSERT INTO seen VALUES ({{position}}, {AT}) ON CONFLICT DO NOTHING"


def run(mine, *faults, **keys):
    return Run(mine, *faults, options=["--repeat", 0, "--shrink", "off"], **keys)


def expiring(keep_ms):
    sink = {"database": private_servers.named("redis")}
    return exporter(sink, program="expiring.py", keepMs=keep_ms)


@case
def retention_by_the_servers_clock_passes():
    outage = {"at": "3s", "fault": "sink.down", "for": "2s"}
    first = "DELETE FROM seen WHERE at < now() - interval '90 days'"
    run(exporter(schema=SEEN, also=INSERT, first=first), outage).passes()
    done = run(exporter(schema=SEEN, also=INSERT, first=first), outage, cluster=FIXED)
    violates(done, "lines-missing", "seen")


@case
def partitions_for_the_present_suffice():
    today = datetime.datetime.now(datetime.UTC).date()
    days = [f"'{today + datetime.timedelta(days)}'" for days in (-1, 2)]
    schema = (
        f"{SEEN} PARTITION BY RANGE (at);"
        f"CREATE TABLE present PARTITION OF seen FOR VALUES FROM ({days[0]}) TO ({days[1]})"
    )
    done, out = card(exporter(schema=schema, also=INSERT), "steady,neighbour-open-fails")
    assert done.returncode == 0 and "2 passed" in done.stdout, done
    written = re.search('date: "(.{10})T', (out / "steady.yaml").read_text())
    assert written and abs((datetime.date.fromisoformat(written[1]) - today).days) <= 1, written


@case
def a_wrong_expiry_fails_and_a_right_one_survives_a_long_run():
    violates(run(expiring(-HOUR_MS)), "wrong-expiry", "nothing stays in the sink today")
    jump = {"at": "2s", "fault": "clock.jump", "by": "25h", "target": "all", "for": "2s"}
    done = run(expiring(HOUR_MS // 12), jump).passes()
    assert done.count("fault.fired.clock.jump") == 1 and done.result["figures"]["lost"] == 0, done
    done, out = card(expiring(HOUR_MS // 12), "new-year")
    assert done.returncode == 0 and "1 passed" in done.stdout, done
    assert "change: date" in (out / "new-year.yaml").read_text()


@case
def the_time_of_a_record_is_compared_but_the_real_one_is_not():
    schema = "CREATE TABLE seen (position bigint PRIMARY KEY, at timestamptz, hour timestamptz)"
    insert = (
        f"INSERT INTO seen VALUES ({{position}}, {AT}, date_trunc('hour', now(), 'UTC')) "
        "ON CONFLICT (position) DO UPDATE SET at = seen.at + interval '1 second'"
    )
    kill = {"at": "3s", "fault": "broker.kill", "target": "all", "for": "1s"}
    done = run(exporter(schema=schema, also=insert, design="forgets-position"), kill)
    violates(done, "lines-missing", ": at is ")
    assert "hour generated" in done.result["sink_model"], done.result["sink_model"]


@case
def a_replay_has_the_recorded_date():
    done = run(exporter(defect="acks-early"), variables=ANOTHER_DAY)
    violates(done, "acked-entity-lost", "no row for JOB").replays()


@case
def simulated_runs_and_approved_states_do_not_depend_on_the_day():
    built_in = {"type": "recorder"}
    hashes = [run(built_in, variables=day).passes().result["hash"] for day in ({}, ANOTHER_DAY)]
    dated = run(built_in, cluster={**harness.ONE_BROKER, "date": "2031-05-06"}).passes()
    assert hashes[0] == hashes[1] != dated.result["hash"], hashes
    folder = harness.new_folder()
    mine = exporter({"approved": str(folder / "approved")}, SEEN, also=INSERT)
    harness.must(harness.WAGGLE, "plugin", "approve", scenario(mine), "--out", folder / "out")
    assert "at=2023-11-14" in (folder / "approved/state.txt").read_text()
    run(mine, variables=ANOTHER_DAY).passes()
    run(mine, cluster={**harness.ONE_BROKER, "date": "today"}).passes()


@case
def a_saved_finding_has_no_date():
    saved = harness.new_folder()
    words = ["--runs", 3, "--shrink", "off", "--save", saved, "--out", harness.new_folder()]
    target = scenario(exporter(defect="acks-early"))
    done = harness.execute(harness.WAGGLE, "plugin", "fuzz", target, *words)
    texts = [path.read_text() for path in saved.glob("*.yaml")]
    assert done.returncode == 1 and texts and "date:" not in texts[0], (done, texts)


@case
def invalid_dates_are_rejected_with_their_place():
    mine = {"type": "stdio", "command": ["true"], "sink": {"proxy": "127.0.0.1:1"}}
    for date, variables, place in (
        ("2027-02-30", {}, "cluster.date"),
        ("1999-01-01", {}, "cluster.date"),
        ("today", {"WAGGLE_TODAY": "soon"}, "WAGGLE_TODAY"),
    ):
        path = scenario(mine, cluster={"date": date})
        done = harness.execute(harness.WAGGLE, "check", path, variables=variables)
        said = done.stdout + done.stderr
        assert done.returncode == 2 and "invalid date" in said and place in said, said


if __name__ == "__main__":
    harness.main()

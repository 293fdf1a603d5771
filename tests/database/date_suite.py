"""`cluster.date`: runs with a real server take place today, and all others on a fixed date."""

import datetime
import re

import observed
import pytest
from commands import said, waggle
from model_suite import Run, card, harness, job_exporter, private_servers, scenario, violates

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]

HOUR_MS = 3_600_000
FIXED = {**harness.ONE_BROKER, "date": "fixed"}
ANOTHER_DAY = {"WAGGLE_TODAY": "2031-05-06"}
THIS_MINUTE = {"WAGGLE_TODAY": ""}  # other runs take place when the tests were collected
AT = "to_timestamp({timestamp} / 1000.0)"
SEEN = "CREATE TABLE seen (position bigint, at timestamptz, PRIMARY KEY (position, at))"
INSERT = f"INSERT INTO seen VALUES ({{position}}, {AT}) ON CONFLICT DO NOTHING"


def exporter(sink=None, schema="SELECT", **args):
    """Each has a new database, so that a copy would only cost time."""
    return job_exporter({"disposable": True, **(sink or {})}, schema, **args)


def recorded(schema, *faults, today=None, cluster=harness.ONE_BROKER, **args):
    """A recording also has the real time at which each run took place."""
    mine = observed.exporter(schema=schema, types=["JOB"], **args)
    return observed.Run(mine, *faults, today=today, cluster=cluster)


def archive(sink=None, **args):
    sink = {"database": private_servers.named("redis"), **(sink or {})}
    return job_exporter(sink, program="to_database.py", **args)


def expiring(keep_ms, **args):
    sink = {"database": private_servers.named("redis")}
    return job_exporter(sink, program="expiring.py", keepMs=keep_ms, **args)


def test_retention_by_the_servers_clock_passes():
    outage = {"at": "3s", "fault": "sink.down", "for": "2s"}
    first = "DELETE FROM seen WHERE at < now() - interval '90 days'"
    Run(exporter(schema=SEEN, also=INSERT, first=first), outage).passes()
    done = recorded(SEEN, outage, cluster=FIXED, also=INSERT, first=first)
    observed.violates(done, "lines-missing", "seen")


def partitioned(today):
    days = [f"'{today + datetime.timedelta(days)}'" for days in (-2, 2)]
    schema = (
        f"{SEEN} PARTITION BY RANGE (at);"
        f"CREATE TABLE present PARTITION OF seen FOR VALUES FROM ({days[0]}) TO ({days[1]})"
    )
    return exporter({"reconnectLimit": "200ms"}, schema, also=INSERT)


@pytest.mark.costly
@pytest.mark.details
def test_partitions_for_the_present_suffice_except_for_two_cases():
    today = datetime.datetime.now(datetime.UTC).date()
    done, _ = card(partitioned(today), "new-year", "--shrink", "off")
    assert done.returncode == 1 and "--skip new-year,odd-numbers" in done.stdout, done
    about_dates = "new-year,odd-numbers,sample-log,clock-jumps,every-type,chaos"
    only = f"steady,neighbour-open-fails,{about_dates}"
    done, out = card(partitioned(today), only, "--skip", "new-year,odd-numbers", "--quick")
    assert done.returncode == 0 and "6 passed" in done.stdout, done
    written = re.search('date: "(.{10})T', (out / "steady.yaml").read_text())
    assert written and abs((datetime.date.fromisoformat(written[1]) - today).days) <= 1, written


def test_a_correct_exporter_passes_around_midnight_of_31_december():
    kill = {"at": "3s", "fault": "broker.kill", "target": "all", "for": "1s"}
    for date in ("2025-12-31T23:59:00Z", "2026-01-01T00:29:57Z"):  # the second log spans it
        mine, cluster = (
            observed.exporter(program="predicted.py"),
            {**harness.ONE_BROKER, "date": date},
        )
        done = observed.Run(mine, kill, cluster=cluster, contract="sampleLog").passes()
        assert re.search("day [^;]*timestamp", done.result["sink_model"]), done.result


def test_old_records_may_expire_at_once():
    also = "DELETE FROM jobs WHERE {timestamp} < {now} - 7776000000"
    old = [{"change": "date", "json": "1709164800000"}]
    observed.Run(observed.exporter(also=also), rewrite=old).passes()


def test_a_second_delivery_may_note_the_day_or_the_local_time():
    kill = {"at": "3s", "fault": "broker.kill", "target": "all", "for": "1s"}
    schema = "CREATE TABLE seen (position bigint PRIMARY KEY, day date, minute timestamp)"
    insert = (
        "INSERT INTO seen VALUES ({position}) ON CONFLICT (position) DO UPDATE SET "
        "day = current_date, minute = date_trunc('minute', now() AT TIME ZONE INTERVAL '+09:00')"
    )
    done = recorded(schema, kill, also=insert, design="forgets-position").passes()
    assert "seen.day" in str(done.result["not_checked"]), done.result
    insert = insert.partition("day =")[0] + f"minute = {AT} AT TIME ZONE 'UTC'"
    done = recorded(schema, kill, also=insert, design="forgets-position")
    observed.violates(done, "lines-missing", "but null without faults")


def test_the_hour_of_a_record_is_compared_at_any_minute():
    # In its first minutes, the start of an hour counts as the real time.
    earlier = datetime.datetime.now(datetime.UTC) - datetime.timedelta(minutes=4)
    late = earlier.strftime("%Y-%m-%dT%H:45:00Z")
    schema = "CREATE TABLE seen (position bigint PRIMARY KEY, hour timestamptz)"
    insert = f"INSERT INTO seen VALUES ({{position}}, date_trunc('hour', {AT}, 'UTC'))"
    done = recorded(schema, also=insert, today=late).passes()
    assert "hour always" in done.result["sink_model"], done.result["sink_model"]
    assert "seen.hour" not in str(done.result.get("not_checked")), done.result


def test_the_servers_hour_and_day_are_left_out_once_they_have_changed():
    schema = "CREATE TABLE seen (position bigint PRIMARY KEY, hour timestamptz, day date)"
    values = "{position}, date_trunc('hour', now(), 'UTC'), (now() AT TIME ZONE 'UTC')::date"
    yesterday = datetime.datetime.now(datetime.UTC).date() - datetime.timedelta(1)
    insert = f"INSERT INTO seen VALUES ({values})"
    done = recorded(schema, also=insert, today=f"{yesterday}T23:59:00Z").passes()
    left_out = str(done.result["not_checked"])
    is_now = "hour generated" in done.result["sink_model"]  # in the first minutes of an hour
    assert (is_now or "seen.hour" in left_out) and "seen.day" in left_out, left_out


def test_a_long_timer_does_not_expire_new_entries():
    model = harness.new_folder() / "slow.bpmn"
    text = (harness.ROOT / "sim/scenario/histories/ban.bpmn").read_text()
    model.write_text(text.replace("PT0.1S", "P7D"))
    load = [{"process": "ban", "rate": "2/s", "until": "2s"}]
    mine = expiring(HOUR_MS, types=["TIMER", "JOB"])
    done = Run(mine, processes=[{"bpmn": str(model)}], workload=load).passes()
    assert done.result["figures"]["lost"] == 0 and "skippedMs" in str(done.result), done


def test_a_wrong_expiry_fails_and_a_right_one_survives_a_long_run():
    done = Run(expiring(-HOUR_MS), variables=THIS_MINUTE)
    violates(done, "wrong-expiry", "nothing stays in the sink today")
    jump = {"at": "2s", "fault": "clock.jump", "by": "25h", "target": "all", "for": "2s"}
    done = Run(expiring(HOUR_MS // 12), jump).passes()
    assert done.count("fault.fired.clock.jump") == 1 and done.result["figures"]["lost"] == 0, done
    done, out = card(expiring(HOUR_MS // 12), "new-year", "--quick")
    assert done.returncode == 0 and "1 passed" in done.stdout, done
    assert "change: date" in (out / "new-year.yaml").read_text()


def test_the_time_of_a_record_is_compared_but_the_real_one_is_not():
    schema = "CREATE TABLE seen (position bigint PRIMARY KEY, at timestamptz, minute timestamptz)"
    insert = (
        f"INSERT INTO seen VALUES ({{position}}, {AT}, date_trunc('minute', now())) "
        "ON CONFLICT (position) DO UPDATE SET at = seen.at + interval '1 second'"
    )
    kill = {"at": "3s", "fault": "broker.kill", "target": "all", "for": "1s"}
    done = recorded(schema, kill, also=insert, design="forgets-position")
    observed.violates(done, "lines-missing", ": at is ")
    assert "minute generated" in done.result["sink_model"], done.result["sink_model"]


def test_a_replay_has_the_recorded_date():
    done = Run(archive(defect="loses-one"), variables=ANOTHER_DAY)
    done.finds("ack-soundness").replays()


def test_simulated_runs_and_approved_states_do_not_depend_on_the_day(folder):
    built_in = {"type": "recorder"}
    hashes = [Run(built_in, variables=day).passes().result["hash"] for day in ({}, ANOTHER_DAY)]
    dated = Run(built_in, cluster={**harness.ONE_BROKER, "date": "2031-05-06"}).passes()
    assert hashes[0] == hashes[1] != dated.result["hash"], hashes
    mine = archive({"approved": str(folder / "approved")})
    waggle("plugin", "approve", scenario(mine))
    assert re.search(r"timestamp\W+1700000", (folder / "approved/state.txt").read_text())
    Run(mine, variables=ANOTHER_DAY).passes()
    Run(mine, cluster={**harness.ONE_BROKER, "date": "today"}).passes()


def test_invalid_dates_are_rejected_with_their_place():
    mine = {"type": "stdio", "command": ["true"], "sink": {"proxy": "127.0.0.1:1"}}
    for date, variables, place in (
        ("2027-02-30", {}, "cluster.date"),
        ("1999-01-01", {}, "cluster.date"),
        ("today", {"WAGGLE_TODAY": "soon"}, "WAGGLE_TODAY"),
    ):
        path = scenario(mine, cluster={"date": date})
        printed = said("check", path, variables=variables, code=2)
        assert "invalid date" in printed and place in printed, printed

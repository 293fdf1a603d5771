#!/usr/bin/env python3
"""Jobs, variables and orders in PostgreSQL. `defect` names a mistake, and `designs` lists correct
variations for which a rule holds in the sample log, but not in every log."""

import hashlib
import json
import re
import time

import to_database
from to_database import literal

to_database.SCHEMA = """
SELECT pg_advisory_xact_lock(1);
CREATE TABLE IF NOT EXISTS exporter_position (partition_id int PRIMARY KEY, position bigint);
CREATE TABLE IF NOT EXISTS jobs (key bigint PRIMARY KEY, process text, type text, element text,
    retries int, state text, worker text, error text, day text, seen bigint, shard int);
CREATE TABLE IF NOT EXISTS variables (id text PRIMARY KEY, instance bigint, name text, value text,
    number float8);
CREATE TABLE IF NOT EXISTS blobs (id text PRIMARY KEY, value text);
CREATE TABLE IF NOT EXISTS latest (process text PRIMARY KEY, instance bigint);
CREATE TABLE IF NOT EXISTS changes (id text PRIMARY KEY, job bigint, timeout bigint);
CREATE TABLE IF NOT EXISTS orders (key bigint PRIMARY KEY, work text, today date)"""
ENDS = ("COMPLETED", "CANCELED")


def upsert(table, row, updated):
    changes = ", ".join(f"{name} = excluded.{name}" for name in updated)
    return (
        f"INSERT INTO {table} ({', '.join(row)}) VALUES ({', '.join(map(literal, row.values()))}) "
        f"ON CONFLICT ({next(iter(row))}) DO UPDATE SET {changes};"
    )


def rounded(value):
    if isinstance(value, dict):
        return {name: rounded(member) for name, member in value.items()}
    return int(float(value)) if isinstance(value, int) else value


class Tables(to_database.Postgres):
    last_process = ""

    def has(self, name):
        return name == self.args.get("defect") or name in self.args.get("designs", ())

    def statement(self, record):
        convert = {"JOB": self.job, "VARIABLE": self.variable, "PROCESS_INSTANCE": self.element}
        if record["recordType"] != "EVENT" or record["valueType"] not in convert:
            return ""
        return convert[record["valueType"]](record, record["value"])

    def element(self, record, element):
        if element["bpmnElementType"] != "PROCESS" or record["intent"] != "ELEMENT_ACTIVATED":
            return ""
        self.last_process = element["bpmnProcessId"]
        if self.has("keeps-latest"):
            latest = {"process": self.last_process, "instance": record["key"]}
            return upsert("latest", latest, ["instance"])
        order = f"INSERT INTO orders VALUES ({record['key']}, 'pending', current_date);"
        return order if self.has("orders") else ""

    def job(self, record, job):
        intent, key = record["intent"], record["key"]
        if (
            (intent == "CANCELED" and self.has("ignores-cancellation"))
            or (intent == "TIMED_OUT" and self.has("ignores-timeouts"))
            or (intent in ENDS and "!" in job["worker"] and self.has("misses-end"))
        ):
            return ""
        if self.has("logs-changes"):
            name = hashlib.sha256(f"{key} {record['position']}".encode()).hexdigest()
            timeout = min(job["timeout"], 500_000) if self.has("caps-timeout") else job["timeout"]
            return upsert("changes", {"id": name, "job": key, "timeout": timeout}, ["job"])
        if intent in ENDS and self.has("deletes"):
            return f"DELETE FROM jobs WHERE key = {key}"
        pattern = "%G-%m-%d" if self.has("week-year") else "%Y-%m-%d"
        nulls = ("", "null") if self.has("csv") else ("",)
        row = {
            "key": key,
            "process": self.last_process if self.has("last-process") else job["bpmnProcessId"],
            "type": job["elementId"] if self.has("swaps") else job["type"].lower(),
            "element": job["type"] if self.has("swaps") else job["elementId"],
            "retries": job["retries"] % 256 if self.has("byte") else min(job["retries"], 32767),
            "state": intent.lower(),
            "worker": None if job["worker"] in nulls else job["worker"],
            "error": job["errorMessage"][:30] + "..." * (len(job["errorMessage"]) > 30),
            "day": time.strftime(pattern, time.gmtime(record["timestamp"] / 1000)),
            "seen": record["position"] % 2**31 if self.has("int-position") else record["position"],
            "shard": key % 7,
        }
        updated = ["retries", "state", "worker", "seen", *["error"] * (intent == "FAILED")]
        done = f"UPDATE orders SET work = 'done' WHERE key = {job['processInstanceKey']}"
        is_done = intent == "COMPLETED" and job["type"] == "work"
        return upsert("jobs", row, updated) + done * is_done

    def variable(self, record, variable):
        name, text = variable["name"], variable["value"]
        if record["intent"] not in ("CREATED", "UPDATED"):
            return ""
        if (name.startswith("tmp_") and self.has("drops-prefix")) or (
            name not in ("payload", "amount", "result", "limit") and self.has("knows-names")
        ):
            return ""
        value = json.loads(text)
        if self.has("rounds") or (self.has("rounds-members") and isinstance(value, dict)):
            value = rounded(value)
        text = json.dumps(value, sort_keys=True, indent=1)
        if name == "secret" and self.has("redacts"):
            text = "***"
        row = {"id": f"v{record['key'] % 2**51:x}-{record['partitionId']}"}
        if len(text) > 100 and self.has("moves-large-values"):
            return upsert("blobs", row | {"value": text}, ["value"])
        number = value if re.fullmatch(r"\d+", text) else None
        row |= {"instance": variable["processInstanceKey"], "name": name, "value": text}
        return upsert("variables", row | {"number": number}, ["value", "number"])


if __name__ == "__main__":
    to_database.BATCH = 1000
    to_database.Postgres = Tables  # type: ignore
    to_database.main()

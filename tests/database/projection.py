#!/usr/bin/env python3
"""A table of jobs in PostgreSQL. `defect` names a mistake, and `design` a correct variation.

`also` is a further statement for each stored record, with the record's members in braces,
and `now` for the exporter's clock."""

import to_database
from to_database import quote

# isort: split
from lean import dumps, loads  # type: ignore

to_database.SCHEMA = """
SELECT pg_advisory_xact_lock(1);
CREATE TABLE IF NOT EXISTS exporter_position (partition_id int PRIMARY KEY, position bigint);
CREATE TABLE IF NOT EXISTS jobs (key bigint PRIMARY KEY, process_instance_key bigint,
    element_instance_key bigint, state text, worker text, assignee text, trace text)"""
STATES = {"CREATE": "open", "COMPLE": "done", "CANCEL": "gone", "FAIL": "failed"}
STATES |= {"FAILED": "failed", "RETRIE": "open"}


class Jobs(to_database.Postgres):
    highest = ""

    def omits(self, record):
        defect = self.args.get("defect")
        return (
            record["valueType"] != "JOB"
            or record["intent"][:6] not in STATES
            or (record["recordType"] != "EVENT" and defect != "applies-commands")
            or (defect == "drops-by-key" and record["key"] % 3 == 0)
            or (defect == "drops-later" and 200 < record["key"] % 2**51 < 300)
            or (defect == "compares-text" and str(record["position"]) < self.highest)
            or (defect == "drops-headers" and record["value"]["customHeaders"])
            or record["value"]["retries"] == self.args.get("omitsRetries")
            or self.args.get("process") not in (None, record["value"]["bpmnProcessId"])
        )

    def statement(self, record):
        if self.omits(record):
            return ""
        self.highest = str(record["position"])
        job, state, defect = record["value"], STATES[record["intent"][:6]], self.args.get("defect")
        if self.args.get("design") == "open-only" and state != "open":
            return f"DELETE FROM jobs WHERE key = {record['key']}"
        keys = [job["processInstanceKey"], job["elementInstanceKey"]]
        first, second = keys[::-1] if defect == "swaps-columns" else keys
        worker = job["worker"].encode().decode("latin-1" if defect == "wrong-charset" else "utf-8")
        worker = worker.replace("\0", "")
        worker = worker.replace("%", "%%") if defect == "escapes-twice" else worker
        return (
            f"INSERT INTO jobs VALUES ({record['key']}, {first}, {second}, '{state}', "
            f"{quote(worker)}, NULL, md5(random()::text)) "
            "ON CONFLICT (key) DO UPDATE SET state = excluded.state, worker = excluded.worker;"
        ) + self.args.get("also", "").format(**record, now=self.args.get("now"))

    def position(self, partition):
        return -1 if self.args.get("design") == "forgets-position" else super().position(partition)

    def store(self, records, partition, position):
        if partition > self.args.get("partitions", partition):
            return
        if self.args.get("defect") == "deletes-last":
            records = sorted(records, key=lambda each: self.statement(each).startswith("DELETE"))
        if self.args.get("defect") == "forgets-new-jobs" and self.args.pop("has_failed", False):
            records = [each for each in records if each["intent"] != "CREATED"]
        super().store(records, partition, position)
        if self.args.get("design") == "counts-flushes":
            self.add_to_total(1, len(records))
        if self.args.get("defect") == "counts-batches":  # in place of the jobs that have ended
            intents = [each["intent"] for each in records if not self.omits(each)]
            has_end = "COMPLETED" in intents or "CANCELED" in intents
            self.add_to_total(intents.count("CREATED") - has_end, 0)
        if self.args.get("defect") == "counts-one-page":  # of 15 new jobs
            created = [r for r in records if not self.omits(r) and r["intent"] == "CREATED"]
            self.add_to_total(min(len(created), 15), 0)
        if self.args.get("design") == "keeps-25":
            newest = "SELECT key FROM jobs ORDER BY key DESC LIMIT 25"
            self.query(f"DELETE FROM jobs WHERE key NOT IN ({newest})")

    def add_to_total(self, amount, size):
        self.query(
            f"INSERT INTO flushes VALUES ('all', {amount}, {size}) ON CONFLICT (name) DO UPDATE "
            "SET total = flushes.total + excluded.total, last_size = excluded.last_size"
        )

    def purge(self):
        if self.args.get("defect") != "purges-nothing":
            self.query("TRUNCATE jobs, exporter_position")

    def close(self):
        self.args["has_failed"] = True
        super().close()


class Exporter(to_database.Exporter):
    has_job = False

    def flush(self):
        self.has_job |= any(each["valueType"] == "JOB" for each in self.pending.values())
        if self.has_job or self.args.get("defect") != "needs-a-job":
            super().flush()

    def open(self, call):
        actions = super().open(call)
        self.pending = {each["position"]: each for each in loads(call["metadata"] or "[]")}
        return actions

    def answer(self, call):
        self.args["now"] = call["now"]
        answer = super().answer(call)
        record, defect = call.get("record", {}), self.args.get("defect")
        if defect == "acks-last-event" and record.get("intent") == "CREATED":
            self.flush()
        is_last = record.get("valueType") == "JOB" and record["intent"] == "COMPLETED"
        if (record and defect == "acks-early") or (is_last and defect == "acks-last-event"):
            answer["actions"] = [{"do": "ack", "position": call["record"]["position"]}]
        if record and self.args.get("design") == "buffers-in-metadata":
            jobs = dumps([r for r in self.pending.values() if r["valueType"] == "JOB"])
            answer["actions"] = [{"do": "ack", "position": record["position"], "metadata": jobs}]
            self.acknowledged = record["position"]
        return answer


if __name__ == "__main__":
    to_database.BATCH = 1000
    to_database.Postgres, to_database.Exporter = Jobs, Exporter  # type: ignore
    to_database.main()

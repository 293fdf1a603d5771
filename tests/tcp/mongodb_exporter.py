"""An exporter for tests that stores records in MongoDB with PyMongo, a batch at a time.

Args:
  url     with the database
  design  upserts (default); inserts: unordered, and duplicates are expected; transaction: without
          a unique key, but together with the partition's position
  whole   stores all of each record
  types   the value types whose events it asks for; by default, it gets all records
  first   pairs of a database and a command that it runs when it opens; they may fail
  bug     bulk-errors-are-duplicates, drops-rejected-batch, error-means-not-written or
          ignores-write-errors"""

import contextlib
import functools
import gc
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "kit"))
import host  # type: ignore

BATCH = 25
DUPLICATE_KEY = 11000


@functools.cache
def load_pymongo():
    """On demand, because that takes long, and some processes only validate the arguments."""
    global pymongo, errors  # noqa: PLW0603
    gc.disable()
    import pymongo  # type: ignore  # noqa: PLC0415
    from pymongo import errors  # noqa: PLC0415

    gc.freeze()  # otherwise each of a card's many processes scans all of PyMongo when it exits
    gc.enable()


class Exporter:
    def configure(self, call):
        self.args, self.partition = call.given["args"], call.given["partition"]
        self.bug, self.client = self.args.get("bug"), None
        if self.args.get("types"):
            call.do("filter", recordTypes=["EVENT"], valueTypes=self.args["types"])

    def open(self, call):
        load_pymongo()
        self.batch, self.last_stored = [], None
        self.client = self.client or pymongo.MongoClient(self.args["url"])
        self.database = self.client.get_default_database()
        self.records = self.database.records
        for database, command in self.args.get("first", []):
            with contextlib.suppress(errors.OperationFailure):
                self.client[database].command(dict(command))
        call.do("schedule", timer=1, delayNs=host.SECOND)

    def key(self, document):
        return {"_id": f"{self.partition}-{document['position']}"}

    def upserts(self):
        if self.bug == "ignores-write-errors":  # a plain command raises nothing for them
            updates = [{"q": self.key(one), "u": one, "upsert": True} for one in self.batch]
            self.database.command("update", "records", updates=updates)
        else:
            self.records.bulk_write([pymongo.ReplaceOne(self.key(d), d, True) for d in self.batch])

    def inserts(self):
        try:
            self.records.insert_many((self.key(one) | one for one in self.batch), ordered=False)
        except errors.BulkWriteError as error:
            codes = {one["code"] for one in error.details["writeErrors"]}
            is_harmless = codes == {DUPLICATE_KEY} and not error.details["writeConcernErrors"]
            if not is_harmless and self.bug != "bulk-errors-are-duplicates":
                raise

    def transaction(self):
        key, positions = {"_id": self.partition}, self.database.positions
        known, self.last_stored = self.last_stored, None
        try:
            with self.client.start_session() as session, session.start_transaction():
                if known is None:  # read each time, because another leader may have written
                    known = (positions.find_one(key, session=session) or {"last": -1})["last"]
                last = max(known, self.batch[-1]["position"])
                if last > known:
                    new = (dict(one) for one in self.batch if one["position"] > known)
                    self.records.insert_many(new, session=session)
                # Also without new records: the commit confirms an earlier one that was not.
                positions.replace_one(key, {"last": last}, upsert=True, session=session)
        except errors.WriteConcernError:
            self.last_stored = known if self.bug == "error-means-not-written" else None
            raise

    def flush(self, call):
        if self.batch:
            try:
                getattr(self, self.args.get("design", "upserts"))()
            except errors.OperationFailure:
                if self.bug != "drops-rejected-batch":
                    raise
            call.do("ack", position=self.batch[-1]["position"])
            self.batch = []

    def export(self, call):
        record = call.given["record"]
        if not self.batch or self.batch[-1]["position"] < record["position"]:
            names = ("partitionId", "position", "valueType", "intent")
            self.batch.append(record if "whole" in self.args else {n: record[n] for n in names})
        if len(self.batch) >= BATCH:
            self.flush(call)

    def timer(self, call):
        with contextlib.suppress(errors.PyMongoError):
            self.flush(call)
        call.do("schedule", timer=1, delayNs=host.SECOND)

    def purge(self, call):
        load_pymongo()
        with pymongo.MongoClient(self.args["url"]) as client:
            client.get_default_database().records.delete_many({})
            client.get_default_database().positions.delete_many({})

    def close(self, call):
        if self.client is not None:
            with contextlib.suppress(errors.PyMongoError):
                self.flush(call)
            self.client.close()
            self.client = None


if __name__ == "__main__":
    host.serve(Exporter, features=["purge"])

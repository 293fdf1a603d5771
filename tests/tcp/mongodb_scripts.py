"""Conversations with MongoDB through PyMongo.

A script calls `step` with each action, and `hit` with the one that meets the error."""

import contextlib
import time

import pymongo  # type: ignore
from pymongo import DeleteMany, DeleteOne, InsertOne, UpdateOne

CHANGE = {"$set": {"changed": True}}


def describe(error):
    """What an exporter can use to decide on an error, except for its text."""
    if getattr(error, "error", None):  # `bulk_write` wraps the error of a whole command
        return describe(error.error)
    details = getattr(error, "details", None) or {}
    items = getattr(error, "write_errors", None) or details.get("writeErrors", [])
    concerns = details.get("writeConcernErrors", [])
    return {
        "class": type(error).__name__,
        "code": (details.get("code"), details.get("codeName")),
        "labels": sorted(error._error_labels),
        "items": [(item.get("index", item.get("idx")), item["code"]) for item in items],
        "concerns": [(one["code"], one["errInfo"]["wtimeout"]) for one in concerns],
        "counts": [details.get(key) for key in ("nInserted", "nModified", "nRemoved")],
    }


class Script:
    def __init__(self, url, condition=contextlib.nullcontext):
        self.client = pymongo.MongoClient(url, appname="script")
        self.c, self.condition, self.outcomes = self.client.d.c, condition, []

    def run(self, name):
        with self.client:
            name, *arguments = name.split()
            getattr(self, name)(*arguments)
        return self.outcomes

    def step(self, action):
        try:
            action()
            self.outcomes.append("ok")
        except pymongo.errors.PyMongoError as error:
            self.outcomes.append(describe(error))

    def hit(self, action):
        with self.condition():
            self.step(action)

    def action(self, name):
        ordered = not name.endswith("-unordered")
        removals = [DeleteOne({"n": 1}), DeleteMany({"n": 2}), DeleteOne({"n": 3})]
        updates = [UpdateOne({"_id": n}, CHANGE) for n in (1, 2, 3)]
        mixed = [
            InsertOne({"_id": 4}, namespace="d.c"),
            DeleteMany({"n": 2}, namespace="d.c"),
            UpdateOne({"_id": 3}, CHANGE, namespace="d.c"),
        ]
        raw = [{"q": {"n": n}, "limit": n % 2} for n in (1, 2, 3)]  # not a document sequence
        return {
            "insert": lambda: self.c.insert_many([{"_id": n} for n in (4, 5, 6)], ordered),
            "update": lambda: self.c.bulk_write(updates, ordered),
            "delete": lambda: self.c.bulk_write(removals, ordered),
            "raw": lambda: self.client.d.command("delete", "c", deletes=raw, ordered=ordered),
            "bulkWrite": lambda: self.client.bulk_write(mixed, ordered=ordered),
            "findAndModify": lambda: self.c.find_one_and_update({"_id": 2}, CHANGE),
            "find": lambda: self.c.find_one({}),
        }[name.removesuffix("-unordered")]

    def single(self, name):
        self.hit(self.action(name))
        self.step(lambda: self.c.insert_one({"_id": 9}))

    def last(self, name):
        self.hit(self.action(name))

    def monitored(self, name):
        while not self.client.topology_description.has_writable_server():
            time.sleep(0.01)
        self.last(name)

    def transaction(self, at):
        slow = {"q": {"$where": "sleep(1000) || true"}, "u": CHANGE}
        statement = slow if at == "slow" else {"q": {"_id": 2}, "u": CHANGE}
        command = {"update": "other", "updates": [statement], "maxTimeMS": 100 * (at == "slow")}
        with self.client.start_session() as session:
            session.start_transaction()
            self.step(lambda: self.c.insert_one({"_id": 4}, session=session))
            update, commit = (self.step, self.hit) if at == "commit" else (self.hit, self.step)
            update(lambda: self.client.d.command(command, session=session))
            commit(session.commit_transaction)

    def abandoned(self):
        """A transaction loses its connection, and another one then writes the same document."""
        with self.client.start_session() as lost, self.client.start_session() as later:
            lost.start_transaction()
            self.step(lambda: self.c.insert_one({"_id": 4}, session=lost))
            self.step(lambda: self.c.insert_one({"_id": 5}, session=lost))
            later.start_transaction()
            self.step(lambda: self.c.insert_one({"_id": 4}, session=later))
            self.step(later.commit_transaction)

    def idle(self):
        """Several heartbeats pass between two writes."""
        self.step(lambda: self.c.insert_one({"_id": 4}))
        time.sleep(1.7)
        self.step(lambda: self.c.insert_one({"_id": 5}))

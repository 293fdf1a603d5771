"""`sink.database` against a MongoDB that holds other data."""

import re
import sys
from pathlib import Path

import pytest

TCP = Path(__file__).resolve().parents[1] / "tcp"
from tcp_runs import Run, held_run, sink_servers  # type: ignore  # noqa: E402

# isort: split
import mongodb_server  # type: ignore  # noqa: E402
from relay import relay  # type: ignore  # noqa: E402

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("own_servers")]

KILL = {"at": "3s", "fault": "broker.kill", "target": "all", "for": "1s"}
NEW = {"cluster": {"brokers": 1, "replicationFactor": 1, "version": "8.10"}}
LOOKS_LIKE_OURS = "waggle_0123456789abcdef01234567"
THEIRS = {"admin", "config", "local", "shop", "small", "other", LOOKS_LIKE_OURS}

# With these, Waggle need not find out which collections the exporter writes.
DECIDED = {"emptyTables": ["records", "positions"], "keepTables": ["statuses", "changelog"]}
EMPTIED = {"emptyTables": ["records"]}  # the same for `small`


def describe(database):
    """Options, indexes and documents, by collection."""
    return {
        one["name"]: (
            one["options"],
            [] if one["type"] == "view" else sorted(map(str, database[one["name"]].list_indexes())),
            list(database[one["name"]].find()),
        )
        for one in database.list_collections(filter={"name": {"$not": {"$regex": "^system"}}})
    }


class Shop:
    def __init__(self):
        self.client = mongodb_server.replica_set().admin
        self.url = f"mongodb://{mongodb_server.replica_set().address}/shop?replicaSet=rs"
        self.small = self.url.replace("shop", "small")  # much cheaper to copy
        shop = self.client.shop
        shop.records.insert_one({"partitionId": 1, "position": 100000})
        shop.records.create_index("intent", partialFilterExpression={"valueType": "JOB"})
        shop.positions.insert_one({"_id": 1, "position": 100000, "last": 100000})
        shop.statuses.insert_many({"name": f"status {n}", "a": {"b": [n]}} for n in range(250))
        shop.statuses.create_index("name", unique=True)
        shop.command("collMod", "statuses", validator={"name": {"$ne": "status 0"}})
        shop.changelog.insert_one({"fileName": "0001-create.js"})
        shop.create_collection("recent", capped=True, size=4096, collation={"locale": "de"})
        shop.create_collection("ordered", clusteredIndex={"key": {"_id": 1}, "unique": True})
        shop.create_collection("series", timeseries={"timeField": "at", "metaField": "about"})
        shop.create_collection("first", viewOn="statuses", pipeline=[{"$limit": 1}])
        for name in ("small", "other", LOOKS_LIKE_OURS):
            self.client[name].records.insert_one({"theirs": True})
        self.original = self.data()

    def data(self):
        names, admin = ("shop", "small", "other", LOOKS_LIKE_OURS), self.client.admin
        settings = admin.command("getParameter", "*") | admin.command("profile", -1)
        return [
            *(describe(self.client[name]) for name in names),
            [self.client[name].command("dbHash")["md5"] for name in names],
            admin.command("usersInfo", {"forAllDBs": True})["users"],
            settings | {"$clusterTime": None, "operationTime": None},
        ]

    def created(self):
        return set(self.client.list_database_names()) - THEIRS

    def is_as_before(self):
        return self.data() == self.original and not self.created()


shop = sink_servers.once(Shop)


def exporter(database=None, sink=None, **args):
    return {
        "type": "stdio",
        "sink": {"database": database or shop().url, **(sink or {})},
        "command": [sys.executable, "-B", str(TCP / "mongodb_exporter.py")],
        "environment": mongodb_server.environment(),
        "args": {"url": "${sink.url}", **args},
    }


def job_exporter(database=None, sink=None, **args):
    """What it stores does not matter to a safeguard, and few records are cheaper to check."""
    return exporter(database, sink, types=["JOB"], **args)


def plain(database=None, sink=None, **args):
    """For safeguards that do not depend on the client library."""
    command = [sys.executable, "-BS", str(Path(__file__).with_name("mongodb_commands.py"))]
    return exporter(database, sink, **args) | {"command": command, "environment": {}}


def waiting_waggle(url=None, **sink):
    return held_run(plain(url, sink))


@pytest.mark.costly
def test_records_are_compared_without_their_object_ids():
    mine = job_exporter(design="transaction", whole=True)
    done = Run(mine, KILL, contract="purge", **NEW).verified()
    assert done.count("sink.documentsCompared") > 0 and done.count("exporter.purgesChecked") == 1
    for note in (
        "each run gets a copy of `shop` in MongoDB",
        "positions is written by the exporter",
        "statuses keeps its rows",
        "records: one row for each JOB record",
        "_id.$oid generated as an ObjectId",
    ):
        assert note in done.errors, (note, done.errors)
    assert shop().is_as_before()


@pytest.mark.sanitized
def test_the_copy_lacks_only_the_rows_of_emptied_collections():
    with waiting_waggle(emptyTables=["records", "positions"]) as (process, name):
        copy = describe(shop().client[name])
        children = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()
        maps = "".join(Path(f"/proc/{child}/maps").read_text() for child in children)
    assert "libmongoc" in maps and "/dev/shm/mongoc" not in maps, "a kill would leave that file"
    expected = shop().original[0]
    emptied = {name: (*expected[name][:2], []) for name in ("records", "positions")}
    assert copy == expected | emptied, (copy, expected)
    assert shop().is_as_before()


def test_no_command_reaches_another_database():
    """Each is a list of pairs, because its first key is its name. All work without the proxy."""
    target = {"db": "other", "coll": "records"}
    insertion = {"op": "i", "ns": "other.records", "o": {"_id": 1}}
    commands = [
        ["other", {"delete": "records", "deletes": [{"q": {}, "limit": 0}]}],
        ["other", {"aggregate": "statuses", "pipeline": [{"$out": target}], "cursor": {}}],
        ["other", {"aggregate": "first", "pipeline": [{"$merge": {"into": target}}], "cursor": {}}],
        ["other", {"drop": "records"}],
        ["admin", {"renameCollection": "other.changelog", "to": "other.moved"}],
        ["other", {"insert": "mine", "documents": [{"_id": 1}]}],
    ]
    operations = {"ops": [{"insert": 0, "document": {"_id": 1}}], "nsInfo": [{"ns": "other.bulk"}]}
    commands.append(["admin", {"bulkWrite": 1, **operations}])
    first = [[database, list(command.items())] for database, command in commands]
    url = "mongodb://${sink.host}:${sink.port}/other"
    done = Run(plain(sink=DECIDED, first=first, url=url)).verified()
    for name in ("mine", "bulk"):
        assert f"database: {name}: " in done.errors, done.errors
    for database, command, words in [
        ("small", {"applyOps": [insertion]}, "`applyOps`"),
        ("small", {"createUser": "another", "pwd": "any", "roles": []}, "`createUser`"),
        ("small", {"profile": 0, "slowms": 7}, "`profile`"),
        ("admin", {"setParameter": 1, "notablescan": True}, "`setParameter`"),
        ("other", {"find": "records"}, "second database"),
        ("small", commands[1][1], "second database"),
    ]:
        mine = plain(shop().small, EMPTIED, first=[[database, list(command.items())]])
        Run(mine).refuses(2, words, "sink.proxy")
    assert shop().is_as_before()


def test_an_exporter_that_misses_the_proxy_exports_nothing():
    direct = plain(shop().small, url=shop().small, unused="${sink.port}")
    Run(direct).refuses(2, "tried to connect to the server directly")
    assert shop().is_as_before()


def test_orphans_are_removed_and_the_databases_of_others_stay():
    url = shop().small
    with waiting_waggle(url) as (_, living), waiting_waggle(url) as (victim, orphan):
        victim.kill()
        victim.wait()
        assert shop().created() == {living, orphan}
        Run(plain(url, EMPTIED)).verified()
        assert shop().created() == {living}
    assert shop().is_as_before()


def test_behind_mongos_a_run_leaves_the_database_of_another_one():
    router = mongodb_server.router()
    router.admin.small.statuses.insert_one({"name": "open"})
    url = f"mongodb://{router.address}/small"
    with waiting_waggle(url) as (_, living):
        Run(plain(url, {"keepTables": ["statuses"]})).verified()
        assert set(router.admin.list_database_names()) - THEIRS == {living}


def test_a_gateway_that_changes_names_causes_no_deletion():
    def hide_application(data):
        return data.replace(b"waggle", b"pooler") if b"application" in data else data

    def use_one_database(data):
        return re.sub(rb"waggle_[0-9a-f]{24}", LOOKS_LIKE_OURS.encode(), data)

    port = mongodb_server.replica_set().port
    assert shop().is_as_before()
    with relay(port, use_one_database) as address:
        Run(exporter(f"mongodb://{address}/small")).refuses(2, f"arrive in `{LOOKS_LIKE_OURS}`")
    with relay(port, hide_application) as address:
        url = f"mongodb://{address}/small"
        with waiting_waggle(url) as (_, living):
            Run(plain(url, EMPTIED)).verified()
            assert shop().created() == {living}
    shop().client.drop_database(living)
    assert shop().is_as_before()


def test_a_user_logs_in_to_its_own_database_and_needs_consent():
    server = mongodb_server.standalone("--auth")
    server.admin.admin.command("createUser", "root", pwd="root", roles=["root"])
    with mongodb_server.pymongo().MongoClient(f"mongodb://root:root@{server.address}") as root:
        wide = [{"role": f"{role}AnyDatabase", "db": "admin"} for role in ("readWrite", "dbAdmin")]
        for user, roles in (("wide", wide), ("modest", ["readWrite"])):
            keys = {"pwd": "s3cr3t", "roles": roles, "mechanisms": ["SCRAM-SHA-256"]}
            root.shop.command("createUser", user, **keys)
        root.shop.old.insert_one({})
        url = f"mongodb://USER:s3cr3t@{server.address}/shop"
        Run(job_exporter(url.replace("USER", "wide"))).verified()
        modest = url.replace("USER", "modest")
        Run(exporter(modest)).refuses(2, "not authorized", "sink.disposable")
        wrong = Run(exporter(modest.replace("s3cr3t", "s3cr3t2")))
        wrong.refuses(2, "cannot connect to MongoDB", "Authentication failed")
        assert "s3cr3t" not in wrong.errors and root.shop.list_collection_names() == ["old"]
        assert root.shop.old.count_documents({}) == 1
        Run(job_exporter(modest, {"disposable": True})).verified()
        assert root.shop.old.count_documents({}) == 0 < root.shop.records.count_documents({})
        assert set(root.list_database_names()) <= THEIRS

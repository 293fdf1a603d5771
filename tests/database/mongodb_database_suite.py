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
THEIRS = {"admin", "config", "local", "shop", "other", LOOKS_LIKE_OURS}

# With these, Waggle need not find out which collections the exporter writes.
DECIDED = {"emptyTables": ["records", "positions"], "keepTables": ["statuses", "changelog"]}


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
        for name in ("other", LOOKS_LIKE_OURS):
            self.client[name].records.insert_one({"theirs": True})
        self.original = self.data()

    def data(self):
        names, admin = ("shop", "other", LOOKS_LIKE_OURS), self.client.admin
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


def run(*arguments, **keys):
    done = Run(*arguments, options=["--repeat", 0], **keys)
    done.errors += done.result.get("error") or ""
    return done


def verified(done):
    assert not done.passes().result.get("not_checked"), done.result["not_checked"]
    assert done.count("sink.statesCompared") == 1, done.result["counters"]
    return done


def waiting_waggle(url=None, **sink):
    return held_run(job_exporter(url, sink))


@pytest.mark.costly
def test_records_are_compared_without_their_object_ids():
    mine = job_exporter(design="transaction", whole=True)
    done = verified(run(mine, KILL, contract="purge", **NEW))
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
    with waiting_waggle(emptyTables=["records", "positions"]) as (_, name):
        copy = describe(shop().client[name])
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
    done = verified(run(job_exporter(sink=DECIDED, first=first, url=url)))
    for name in ("mine", "bulk"):
        assert f"database: {name}: " in done.errors, done.errors
    for database, command, words in [
        ("shop", {"applyOps": [insertion]}, "`applyOps`"),
        ("shop", {"createUser": "another", "pwd": "any", "roles": []}, "`createUser`"),
        ("shop", {"profile": 0, "slowms": 7}, "`profile`"),
        ("admin", {"setParameter": 1, "notablescan": True}, "`setParameter`"),
        ("other", {"find": "records"}, "second database"),
        ("shop", commands[1][1], "second database"),
    ]:
        mine = job_exporter(first=[[database, list(command.items())]])
        run(mine).refuses(2, words, "sink.proxy")
    assert shop().is_as_before()


def test_an_exporter_that_misses_the_proxy_exports_nothing():
    direct = exporter(url=shop().url + "&serverSelectionTimeoutMS=500", unused="${sink.port}")
    run(direct).refuses(2, "tried to connect to the server directly")
    assert shop().is_as_before()


def test_orphans_are_removed_and_the_databases_of_others_stay():
    with waiting_waggle() as (_, living), waiting_waggle() as (victim, orphan):
        victim.kill()
        victim.wait()
        assert shop().created() == {living, orphan}
        verified(run(job_exporter(sink=DECIDED)))
        assert shop().created() == {living}
    assert shop().is_as_before()


def test_the_client_library_has_no_file_that_a_kill_would_leave():
    with waiting_waggle() as (process, _):
        children = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()
        maps = "".join(Path(f"/proc/{child}/maps").read_text() for child in children)
    assert "libmongoc" in maps and "/dev/shm/mongoc" not in maps, maps


def test_behind_mongos_a_run_leaves_the_database_of_another_one():
    router = mongodb_server.router()
    router.admin.shop.statuses.insert_one({"name": "open"})
    url = f"mongodb://{router.address}/shop"
    with waiting_waggle(url) as (_, living):
        verified(run(job_exporter(url)))
        assert set(router.admin.list_database_names()) - THEIRS == {living}


def test_a_gateway_that_changes_names_causes_no_deletion():
    def hide_application(data):
        return data.replace(b"waggle", b"pooler") if b"application" in data else data

    def use_one_database(data):
        return re.sub(rb"waggle_[0-9a-f]{24}", LOOKS_LIKE_OURS.encode(), data)

    port = mongodb_server.replica_set().port
    assert shop().is_as_before()
    with relay(port, use_one_database) as address:
        run(exporter(f"mongodb://{address}/shop")).refuses(2, f"arrive in `{LOOKS_LIKE_OURS}`")
    with relay(port, hide_application) as address:
        url = f"mongodb://{address}/shop"
        with waiting_waggle(url) as (_, living):
            verified(run(job_exporter(url, DECIDED)))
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
        verified(run(job_exporter(url.replace("USER", "wide")), KILL))
        modest = url.replace("USER", "modest")
        run(exporter(modest)).refuses(2, "not authorized", "sink.disposable")
        wrong = run(exporter(modest.replace("s3cr3t", "s3cr3t2")))
        wrong.refuses(2, "cannot connect to MongoDB", "Authentication failed")
        assert "s3cr3t" not in wrong.errors and root.shop.list_collection_names() == ["old"]
        assert root.shop.old.count_documents({}) == 1
        verified(run(job_exporter(modest, {"disposable": True})))
        assert root.shop.old.count_documents({}) == 0 < root.shop.records.count_documents({})
        assert set(root.list_database_names()) <= THEIRS

"""`waggle backup` on stores in folders: what is listed, and what `verify` finds in damaged ones.

A snapshot and a journal of a real broker are looked for where journals_suite.py does.
"""

import glob
import gzip
import json
import os
import shlex
import shutil
import time
import zlib
from collections.abc import Callable
from compression import zstd
from pathlib import Path
from unittest import SkipTest

import cases
import commands
import fake_s3
import pytest
from wire_suite import DATA, RECORD, Bench, crc32c

CUT = 30  # where the checkpoint is in all journals here
SNAPSHOT = "12-1-11-10"


def manifest(number: int, partition: int, node: int = 0, **fields: object) -> dict[str, object]:
    whole: dict[str, object] = {
        "id": {"nodeId": node, "partitionId": partition, "checkpointId": number},
        "descriptor": {
            "snapshotId": SNAPSHOT,
            "checkpointPosition": CUT,
            "numberOfPartitions": 2,
            "brokerVersion": "8.6.30",
        },
        "snapshot": {"files": []},
        "segments": {"files": []},
        "statusCode": "COMPLETED",
        "createdAt": "2026-02-03T04:05:06.5Z",
        "modifiedAt": "2026-02-03T04:05:07Z",
    }
    return {**whole, **fields}


def put(path: str, content: bytes) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "wb") as file:
        file.write(content)


def write_manifest(bench: Bench, fields: dict[str, object], tail: str = "") -> str:
    ids = fields["id"]
    assert isinstance(ids, dict)
    place = f"{ids['partitionId']}/{ids['checkpointId']}/{ids['nodeId']}"
    put(bench.path(f"store/manifests/{place}/manifest.json"), (json.dumps(fields) + tail).encode())
    return bench.path(f"store/contents/{place}")


def copy_in(folder: str, kind: str, files: list[str]) -> dict[str, object]:
    for file in files:
        os.makedirs(f"{folder}/{kind}", exist_ok=True)
        shutil.copyfile(file, f"{folder}/{kind}/{os.path.basename(file)}")
    return {"files": [{"name": os.path.basename(file)} for file in files]}


def make_journal(bench: Bench, first: int = 13, **fields: object) -> list[str]:
    """Segments with entries from index `first` on, one record each; position = index."""
    entries = [
        {"index": i, "term": 1, "entries": [dict(RECORD, position=i)]} for i in range(first, 61)
    ]
    create = dict(
        RECORD, position=CUT, recordType="COMMAND", intent="CREATE", sourceRecordPosition=-1
    )
    entries[CUT - first] = {"index": CUT, "term": 1, "entries": [create]}
    target = bench.path("journal")
    shutil.rmtree(target, ignore_errors=True)
    bench.run(
        "journal",
        "import",
        bench.write("dump", json.dumps(entries).encode()),
        target,
        "--segment-bytes",
        "4096",
    )
    return sorted(glob.glob(f"{target}/*.log"), key=lambda name: int(name.split("-")[-1][:-4]))


def make_snapshot(bench: Bench, followup: int = 20) -> list[str]:
    positions = {
        "version": 1,
        "processedPosition": 11,
        "exportedPosition": 10,
        "lastFollowupEventPosition": followup,
    }
    contents = {
        "000001.sst": b"x" * 5000,
        "CURRENT": b"",
        "zeebe.metadata": json.dumps(positions).encode(),
    }
    sums = "; a comment\n" + "".join(
        f"{name}   {crc32c(text):x}\n" for name, text in contents.items()
    )
    contents[f"{SNAPSHOT}.checksum"] = sums.encode()
    for name, text in contents.items():
        put(bench.path(f"snapshot/{name}"), text)
    return [bench.path(f"snapshot/{name}") for name in contents]


def make_backup(bench: Bench, number: int, **fields: object) -> str:
    """A whole backup of two partitions; the folder with the files of the first."""
    files = {"segments": make_journal(bench), "snapshot": make_snapshot(bench)}
    folders = []
    for partition in (1, 2):
        folder = write_manifest(bench, manifest(number, partition))
        sets = {kind: copy_in(folder, kind, names) for kind, names in files.items()}
        # Zeebe's store writes over the longer manifest of before.
        write_manifest(bench, {**manifest(number, partition), **sets, **fields}, '"}')
        folders.append(folder)
    return folders[0]


def backup(bench: Bench, *arguments: str, expect: int = 0) -> tuple[str, str]:
    out, err = bench.run("backup", *arguments, "--store", bench.path("store"), expect=expect)
    return out.decode(), err


@pytest.mark.details
def test_lists_states(bench: Bench) -> None:
    os.mkdir(bench.path("store"))
    assert backup(bench, "list")[0] == "no backups\n"
    assert json.loads(backup(bench, "list", "--format", "json")[0]) == []
    assert "no completed" not in backup(bench, "verify", expect=4)[0]
    for partition in (1, 2):
        write_manifest(bench, manifest(7, partition))
        write_manifest(bench, manifest(10, partition, statusCode="IN_PROGRESS"))
    write_manifest(bench, manifest(9, 1))
    write_manifest(bench, manifest(9, 2, statusCode="FAILED", failureReason="no\x1b[2J space"))
    write_manifest(bench, manifest(8, 1))
    write_manifest(bench, manifest(10, 2, node=1))  # the better copy counts
    states = json.loads(backup(bench, "list", "--format", "json")[0])
    assert [(each["backupId"], each["state"]) for each in states] == [
        (7, "COMPLETED"),
        (8, "INCOMPLETE"),
        (9, "FAILED"),
        (10, "IN_PROGRESS"),
    ]
    assert states[0]["details"][1] == {
        "partitionId": 2,
        "state": "COMPLETED",
        "createdAt": "2026-02-03T04:05:06.5Z",
        "snapshotId": SNAPSHOT,
        "lastUpdatedAt": "2026-02-03T04:05:07Z",
        "checkpointPosition": CUT,
        "brokerVersion": "8.6.30",
        "brokerId": 0,
    }
    assert states[1]["details"][1] == {"partitionId": 2, "state": "DOES_NOT_EXIST"}
    assert states[2]["failureReason"] == "partition 2: no\x1b[2J space"
    assert "failureReason" not in states[0]
    assert states[3]["details"][1]["brokerId"] == 1
    lines = backup(bench, "list")[0].splitlines()
    assert [line.split()[:3] for line in lines[1:]] == [
        ["7", "COMPLETED", "2"],
        ["8", "INCOMPLETE", "1"],
        ["9", "FAILED", "1"],
        ["10", "IN_PROGRESS", "1"],
    ]
    for number, status in ((7, 0), (8, 1), (9, 1), (10, 1), (11, 4)):
        backup(bench, "status", str(number), expect=status)
        backup(bench, "status", str(number), "--format", "json", expect=status)
    text = backup(bench, "status", "9", expect=1)[0]
    assert "partition 2: FAILED" in text and "space" in text and "\x1b" not in text
    backup(bench, "verify", "8", expect=1)


def test_refuses_what_makes_no_sense(bench: Bench) -> None:
    os.mkdir(bench.path("store"))
    for arguments in (
        [],
        ["status"],
        ["list", "7"],
        ["status", "0"],
        ["status", "x"],
        ["verify", "1", "2"],
        ["chew"],
        ["list", "--format", "xml"],
    ):
        backup(bench, *arguments, expect=2)
    bench.run("backup", "list", "--store", "/nonexistent", expect=2)
    folder = write_manifest(bench, manifest(7, 1))
    write_manifest(bench, manifest(7, 2))
    put(folder.replace("contents", "manifests") + "/manifest.json", b"{}")
    out, err = backup(bench, "list", expect=1)
    assert "7 " in out and "manifests/1/7/0/manifest.json" in err


def test_the_verdict_names_backups_that_were_not_verified(bench: Bench) -> None:
    make_backup(bench, 7)
    assert backup(bench, "verify")[0].endswith(" 0 findings\n")
    write_manifest(bench, manifest(5, 1, statusCode="FAILED", failureReason="no space"))
    assert backup(bench, "verify")[0].endswith("; not verified: backup 5 is FAILED\n")
    write_manifest(bench, manifest(9, 1, statusCode="FAILED", failureReason="no space"))
    assert backup(bench, "verify", expect=1)[0].endswith(
        ": backup 9 (the newest) is FAILED, and 1 older backup is not completed\n"
    )
    listed = json.loads(backup(bench, "verify", "--format", "json", expect=1)[0])["notVerified"]
    assert listed == [{"backupId": number, "state": "FAILED"} for number in (5, 9)]
    assert backup(bench, "verify", "7")[0].endswith(" 0 findings\n")
    assert backup(bench, "verify", "9", expect=1)[0].endswith(": backup 9 is FAILED\n")
    put(bench.path("store/manifests/1/9/0/manifest.json"), b"{}")
    assert backup(bench, "verify", expect=1)[0].endswith("; a manifest is unreadable\n")


def test_verifies_a_sound_backup(bench: Bench) -> None:
    make_backup(bench, 7)
    write_manifest(bench, manifest(8, 1, statusCode="IN_PROGRESS"))
    assert "backup 8 has not completed in time" in backup(bench, "verify", expect=4)[1]
    now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    write_manifest(bench, manifest(8, 1, statusCode="IN_PROGRESS", modifiedAt=now))
    out, err = backup(bench, "verify")
    assert out.startswith("1 completed backup, 2 partition copies") and out.endswith(
        " 0 findings; not verified: backup 8 (the newest) is INCOMPLETE\n"
    ), out
    assert "backup 8 is INCOMPLETE" in err
    assert json.loads(backup(bench, "verify", "7", "--format", "json")[0])["findings"] == []
    # What stands behind the checkpoint may be half written.
    folder = bench.path("store/contents/1/7/0/segments")
    last = max(os.listdir(folder), key=lambda name: int(name.split("-")[-1][:-4]))
    with open(f"{folder}/{last}", "r+b") as file:
        file.seek(300)
        file.write(b"\xff" * 50)
    backup(bench, "verify", "7")


PACKERS: dict[str, Callable[[bytes], bytes]] = {
    "zstd": zstd.compress,
    "GZ": gzip.compress,
    "deflate": zlib.compress,
}


def make_bucket(bench: Bench, algorithm: str = "") -> None:
    """The same backup as S3 has it, its files compressed where an algorithm is named."""
    make_backup(bench, 7)
    for partition in (1, 2):
        place = f"{partition}/7/0"
        with open(bench.path(f"store/manifests/{place}/manifest.json")) as file:
            was = json.loads(file.read()[:-2])
        now = {
            "statusCode": "completed",
            "id": was["id"],
            "descriptor": was["descriptor"],
            "createdAt": 1700000000.25,
            "modifiedAt": 1700000001,
        }
        for kind, name in (("snapshot", "snapshotFiles"), ("segments", "segmentFiles")):
            entry = {"compressionAlgorithm": algorithm} if algorithm else {}
            now[name] = {"files": {each["name"]: entry for each in was[kind]["files"]}}
        os.makedirs(bench.path(f"bucket/{partition}/7"))
        os.rename(bench.path(f"store/contents/{place}"), bench.path(f"bucket/{place}"))
        put(bench.path(f"bucket/{place}/manifest.json"), json.dumps(now).encode())
        for path in glob.glob(bench.path(f"bucket/{place}/s*/*")) if algorithm in PACKERS else []:
            with open(path, "rb") as file:
                packed = PACKERS[algorithm](file.read())
            put(path, packed)


def test_verifies_a_copy_of_a_bucket(bench: Bench) -> None:
    make_bucket(bench)
    out, _ = bench.run("backup", "verify", "7", "--store", bench.path("bucket"))
    assert b"2 partition copies" in out


def with_s3(
    bench: Bench, environment: dict[str, str], *arguments: str, expect: int = 0
) -> tuple[str, str]:
    """Nothing of the caller's environment that speaks of stores or keys."""
    clean = {
        name: value for name, value in os.environ.items() if not name.startswith(("AWS_", "ZEEBE_"))
    }
    done = commands.waggle("backup", *arguments, code=expect, env=clean | environment)
    assert fake_s3.SECRET not in done.stdout + done.stderr
    return done.stdout, done.stderr


def test_reads_a_bucket(bench: Bench) -> None:
    make_bucket(bench)
    server = fake_s3.FakeS3(bench.path("bucket"))
    assert "2 partition copies" in with_s3(bench, server.environment(), "verify")[0]
    os.makedirs(bench.path("outer/some"))
    os.rename(bench.path("bucket"), bench.path("outer/some/base"))
    server.folder = bench.path("outer")
    assert "no backups" in with_s3(bench, server.environment(), "list")[0]
    config = bench.write(
        "application.yaml",
        f"""
zeebe.broker.data.backup:
  store: s3
  s3: {{bucket-name: {fake_s3.BUCKET}, endpoint: "{server.url}/", basePath: some/base}}
""".encode(),
    )
    aws = {
        "AWS_REGION": fake_s3.REGION,
        "AWS_ACCESS_KEY_ID": fake_s3.KEY,
        "AWS_SECRET_ACCESS_KEY": fake_s3.SECRET,
    }
    assert "COMPLETED" in with_s3(bench, aws, "status", "7", "--config", config)[0]
    assert "token" not in server.signed_headers
    aws["AWS_SESSION_TOKEN"] = "some-token"
    assert "COMPLETED" in with_s3(bench, aws, "status", "7", "--config", config)[0]
    assert server.signed_headers.endswith(";x-amz-security-token")
    # The bucket stands before a host that has a name.
    named = server.environment(
        S3_ENDPOINT=server.url.replace("127.0.0.1", "localhost"), S3_BASEPATH="some/base"
    )
    assert "COMPLETED" in with_s3(bench, named, "status", "7")[0]
    assert "/some/base/1/7/0/manifest.json" in server.requests
    named["ZEEBE_BROKER_DATA_BACKUP_S3_FORCEPATHSTYLEACCESS"] = "true"
    assert "COMPLETED" in with_s3(bench, named, "status", "7")[0]
    assert f"/{fake_s3.BUCKET}/some/base/1/7/0/manifest.json" in server.requests
    assert (
        "secretKey" in with_s3(bench, {"AWS_REGION": "x"}, "list", "--config", config, expect=2)[1]
    )
    assert "no backup store" in with_s3(bench, {}, "list", expect=2)[1]


@pytest.mark.parametrize("keeps_manifests", [False, True])
def test_a_backup_that_is_deleted_while_it_is_read(bench: Bench, keeps_manifests: bool) -> None:
    """Files that go while their manifests stay are damage."""
    make_bucket(bench)
    shutil.copytree(bench.path("bucket"), bench.path("whole"))

    def delete(path: str) -> None:
        reads_a_segment = "/segments/" in path.partition("?")[0]
        for file in Path(bench.path("bucket")).rglob("*") if reads_a_segment else []:
            if file.is_file() and not (keeps_manifests and file.name == "manifest.json"):
                file.unlink(missing_ok=True)

    server = fake_s3.FakeS3(bench.path("bucket"))
    server.on_request = delete
    words = ("verify", "7", "--format", "json")
    out, err = with_s3(bench, server.environment(), *words, expect=1 if keeps_manifests else 4)
    result = json.loads(out)
    assert bool(result["findings"]) == keeps_manifests != ("deleted while it was read" in err)
    assert result["notVerified"] == [{"backupId": 7, "state": "DELETED"}] * (not keeps_manifests)
    if not keeps_manifests:
        shutil.copytree(bench.path("whole"), bench.path("bucket"), dirs_exist_ok=True)
        out, _ = with_s3(bench, server.environment(), "verify", expect=4)
        assert "not verified: backup 7 (the newest) is DELETED" in out, out


def test_says_why_a_bucket_cannot_be_read(bench: Bench) -> None:
    make_bucket(bench)
    server = fake_s3.FakeS3(bench.path("bucket"))
    for name, value, words in (
        ("S3_SECRETKEY", "another", "SignatureDoesNotMatch"),
        ("S3_REGION", "another", "SignatureDoesNotMatch"),
        ("S3_BUCKETNAME", "another", "NoSuchBucket"),
    ):
        assert words in with_s3(bench, server.environment(**{name: value}), "list", expect=2)[1]
    # Busy, silent or broken servers are asked again; a redirect is not followed.
    server.faults = [(503, b"", {}), "drop", (500, b"<html>", {})]
    assert "COMPLETED" in with_s3(bench, server.environment(), "list")[0]
    elsewhere = fake_s3.FakeS3(bench.path("bucket"))
    server.faults = [(307, b"", {"Location": elsewhere.url + "/backups?list-type=2&prefix="})]
    assert "another location" in with_s3(bench, server.environment(), "list", expect=2)[1]
    assert elsewhere.requests == []
    server.faults = [(200, b"<html><body>Welcome</body></html>", {})]
    assert "not a valid object listing" in with_s3(bench, server.environment(), "list", expect=2)[1]


def damage(path: str, offset: int) -> None:
    with open(path, "r+b") as file:
        file.seek(offset)
        byte = file.read(1)
        file.seek(offset)
        file.write(bytes([byte[0] ^ 1]))


@pytest.mark.slow
def test_finds_what_is_damaged(bench: Bench) -> None:
    def findings(words: str) -> None:
        found = json.loads(backup(bench, "verify", "7", "--format", "json", expect=1)[0])[
            "findings"
        ]
        assert any(words in each["what"] for each in found), (words, found)
        assert all(each["partitionId"] == 1 for each in found), found
        assert words in backup(bench, "verify", "7", expect=1)[0]
        shutil.rmtree(bench.path("store"))

    folder = make_backup(bench, 7)
    segments = sorted(
        os.listdir(f"{folder}/segments"), key=lambda name: int(name.split("-")[-1][:-4])
    )
    assert len(segments) > 2
    damage(f"{folder}/segments/{segments[0]}", 300)
    findings("offset ")
    for name in segments[:2]:
        os.remove(make_backup(bench, 7) + f"/segments/{name}")
        findings("missing in the store")
    damage(make_backup(bench, 7) + "/snapshot/000001.sst", 4000)
    findings("its checksum is ")
    os.remove(make_backup(bench, 7) + "/snapshot/CURRENT")
    findings("missing in the store")

    def change(words: str, **fields: object) -> None:
        make_backup(bench, 7)
        path = bench.path("store/manifests/1/7/0/manifest.json")
        with open(path) as file:
            now = json.loads(file.read()[:-2])
        now.update(
            {
                name: {**now[name], **new} if isinstance(new, dict) else new
                for name, new in fields.items()
            }
        )
        put(path, json.dumps(now).encode())
        findings(words)

    change(
        "no entry of the journal begins at the checkpoint", descriptor={"checkpointPosition": 200}
    )
    change("state from after the checkpoint", descriptor={"checkpointPosition": 15})
    change("the snapshot ends at 5", descriptor={"snapshotId": "5-1-4-4"})
    change("not a snapshot ID", descriptor={"snapshotId": "5-1"})
    change(
        "is not in the manifest",
        snapshot={
            "files": [
                {"name": name} for name in ("000001.sst", "zeebe.metadata", f"{SNAPSHOT}.checksum")
            ]
        },
    )
    change("checksums are missing", snapshot={"files": [{"name": "CURRENT"}]})
    change("contains no journal", segments={"files": []})
    change("not a valid segment name", segments={"files": [{"name": "CURRENT"}]})


def test_reads_a_large_backup_with_little_memory(bench: Bench) -> None:
    """Segments as large as Zeebe's, mostly zeros."""
    folder = make_backup(bench, 7)
    for file in [*glob.glob(f"{folder}/segments/*.log"), f"{folder}/snapshot/000001.sst"]:
        if file.endswith(".log"):
            os.truncate(file, 128 << 20)
    verify = [bench.binary, "backup", "verify", "7", "--store", bench.path("store")]
    keep_nothing_freed = {"ASAN_OPTIONS": "quarantine_size_mb=1:detect_leaks=0"}
    commands.must(*shlex.split(commands.WITH_PEAK), *verify, variables=keep_nothing_freed)
    assert int(Path("peak-kib").read_text()) < 65536


def test_reads_what_a_real_broker_wrote(bench: Bench) -> None:
    real = os.path.join(DATA, "zeebe-real", "v8.8")
    found = sorted(glob.glob(f"{real}/snapshots/*.checksum"))
    if not found:
        raise SkipTest(cases.missing_data("zeebe-real"))
    name = os.path.basename(found[0])[: -len(".checksum")]
    files = [
        file for file in glob.glob(f"{real}/snapshots/{name}/*") if os.path.isfile(file)
    ] + found
    journal = bench.path("journal/raft-partition-partition-1-1.log")
    with gzip.open(f"{real}/raft-partition-partition-1-1.log.gz") as packed:
        put(journal, packed.read())
    records = bench.records("journal", "dump", bench.path("journal"))
    entries = {
        record["index"]: record["position"] for record in reversed(records)
    }  # the lowest of each
    cut = min(position for position in entries.values() if position > 90)
    descriptor = {
        "snapshotId": name,
        "checkpointPosition": cut,
        "numberOfPartitions": 1,
        "brokerVersion": "8.8.0",
        "checkpointTimestamp": "2026-02-03T04:05:06Z",
        "checkpointType": "MANUAL_BACKUP",
    }
    folder = write_manifest(bench, manifest(7, 1))
    write_manifest(
        bench,
        manifest(
            7,
            1,
            descriptor=descriptor,
            snapshot=copy_in(folder, "snapshot", files),
            segments=copy_in(folder, "segments", [journal]),
        ),
    )
    backup(bench, "verify", "7")
    damage(f"{folder}/snapshot/000009.sst", 100)
    assert "000009.sst: its checksum is" in backup(bench, "verify", "7", expect=1)[0]


@pytest.mark.slow
def test_reads_compressed_files(bench: Bench) -> None:
    """Last, as the memory that this takes here would count as that of later commands."""

    def verify(expect: int = 0) -> tuple[int, str]:
        arguments = ("backup", "verify", "7", "--format", "json", "--store", bench.path("bucket"))
        answer = json.loads(bench.run(*arguments, expect=expect)[0])
        return answer["bytes"], " ".join(each["what"] for each in answer["findings"])

    make_bucket(bench)
    whole = verify()[0]
    for algorithm, packer in PACKERS.items():
        shutil.rmtree(bench.path("bucket"))
        make_bucket(bench, algorithm)
        assert verify() == (whole, "")
        # Larger than one request, packed and unpacked; behind the checkpoint anything may stand.
        segments = glob.glob(bench.path("bucket/1/7/0/segments/*"))
        last = max(segments, key=lambda name: int(name.split("-")[-1][:-4]))
        content = os.urandom(9 << 20) + bytes(2 << 20)
        put(last, packer(content))
        assert verify() == (whole - 4096 + len(content), "")
        for damaged in (packer(content)[:-1], packer(content) + b"x", content):
            put(last, damaged)
            assert "is compressed, and damaged" in verify(expect=1)[1]
    shutil.rmtree(bench.path("bucket"))
    make_bucket(bench, "lz4-framed")
    assert "compressed with lz4-framed, which is not supported" in verify(expect=1)[1]

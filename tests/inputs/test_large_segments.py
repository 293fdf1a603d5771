"""Segments and stores of any size are read with little memory and linear work."""

import json
import os
import shutil
import struct
from pathlib import Path

import built
import commands
import memory_cap
import pytest

SEGMENT = Path("journal/raft-1.log")
RECORDS, CAP_MIB = 50, 128
DESCRIPTOR_BYTES, CHECKSUM_AT, LENGTH_AT, DATA_AT = 57, 9, 17, 21


def make_journal(segment_bytes, file_bytes=None, records=RECORDS, text="x"):
    """One segment, whose unused part is a hole."""
    record = {
        "partitionId": 1,
        "key": -1,
        "sourceRecordPosition": -1,
        "timestamp": 1_700_000_000_000,
        "recordType": "COMMAND",
        "valueType": "JOB",
        "intent": "COMPLETE",
        "brokerVersion": "8.6.30",
        "value": {"type": text},
    }
    entries = (
        {"index": i, "term": 1, "entries": [record | {"position": i}]}
        for i in range(1, records + 1)
    )
    Path("log.ndjson").write_text("".join(json.dumps(each) + "\n" for each in entries))
    commands.waggle("journal", "import", "log.ndjson", "journal", "--segment-bytes", segment_bytes)
    os.truncate(SEGMENT, file_bytes or segment_bytes)


def add_backup(number, copy=shutil.copy):
    """A completed backup of the journal in the file system store `store`."""
    manifests = Path(f"store/manifests/1/{number}/0")
    segments = Path(f"store/contents/1/{number}/0/segments")
    manifests.mkdir(parents=True)
    segments.mkdir(parents=True)
    copy(SEGMENT, segments / SEGMENT.name)
    manifest = {
        "id": {"nodeId": 0, "partitionId": 1, "checkpointId": number},
        "statusCode": "COMPLETED",
        "descriptor": {"checkpointPosition": 3, "numberOfPartitions": 1, "brokerVersion": "8.6.30"},
        "snapshot": {"files": []},
        "segments": {"files": [{"name": SEGMENT.name}]},
        "createdAt": "2026-02-03T04:05:06Z",
        "modifiedAt": "2026-02-03T04:05:07Z",
    }
    (manifests / "manifest.json").write_text(json.dumps(manifest))


def configure_restore():
    backup = {"store": "FILESYSTEM", "filesystem": {"basePath": str(Path("store").resolve())}}
    data = {"directory": str(Path("data").resolve()), "backup": backup}
    Path("application.yaml").write_text(json.dumps({"zeebe": {"broker": {"data": data}}}))
    return "restore", "--backupId=1", "--config", "application.yaml"


def checksum_with_zeros(checksum, count):
    """The CRC-32C after that many more zero bytes, each of which multiplies the state by x^8."""

    def product(left, right):
        result = 0
        for bit in reversed(range(32)):
            result ^= right if left >> bit & 1 else 0
            right = right >> 1 ^ (0x82F63B78 if right & 1 else 0)
        return result

    state, factor = checksum ^ 0xFFFFFFFF, 1 << 23
    for bit in range(count.bit_length()):
        state = product(state, factor) if count >> bit & 1 else state
        factor = product(factor, factor)
    return state ^ 0xFFFFFFFF


def capped(*words, code=0):
    return commands.waggle(*words, code=code, preexec_fn=memory_cap.of(CAP_MIB))


@pytest.mark.slow
@pytest.mark.parametrize("file_bytes", [1 << 30, 3 << 30])
def test_a_large_segment_is_read_with_little_memory(file_bytes):
    make_journal(1 << 30, file_bytes)
    assert f"{RECORDS} records, 0 findings" in capped("journal", "verify", "journal").stdout
    assert len(capped("journal", "dump", "journal").stdout.splitlines()) == RECORDS
    assert f"{RECORDS} records" in capped("audit", SEGMENT, code=(0, 4)).stdout


@pytest.mark.slow
def test_more_entries_than_the_memory_holds_are_read():
    make_journal(1 << 30, records=200, text="x" * 700_000)
    assert "200 records, 0 findings" in capped("journal", "verify", "journal").stdout
    assert "200 records" in capped("audit", SEGMENT, code=(0, 4)).stdout


def test_a_damaged_length_is_a_finding_and_needs_no_memory():
    make_journal(1 << 30)
    with SEGMENT.open("r+b") as segment:
        segment.seek(DESCRIPTOR_BYTES + LENGTH_AT)
        segment.write(struct.pack("<I", 300 << 20))
    said = capped("journal", "verify", "journal", code=1).stdout
    assert f":{DESCRIPTOR_BYTES + 9}: the checksum here does not match" in said


@pytest.mark.parametrize(
    "command", ["journal verify", "journal dump", "audit", "backup", "restore"]
)
def test_an_entry_above_the_limit_gets_no_verdict(command):
    """The entry is extended over the zeros behind it, and keeps a right checksum."""
    make_journal(130 << 20, records=1)
    length = (128 << 20) + 1 - DATA_AT
    with SEGMENT.open("r+b") as segment:
        segment.seek(DESCRIPTOR_BYTES + CHECKSUM_AT)
        checksum, before = struct.unpack("<QI", segment.read(12))
        segment.seek(DESCRIPTOR_BYTES + CHECKSUM_AT)
        segment.write(struct.pack("<QI", checksum_with_zeros(checksum, length - before), length))
    add_backup(1, copy=os.link)
    words = {
        "audit": ["audit", SEGMENT],
        "backup": ["backup", "verify", "--store", "store"],
        "restore": configure_restore(),
    }.get(command, [*command.split(), "journal"])
    done = capped(*words, code=1 if command == "restore" else 2)
    assert "an entry is larger than 128 MiB" in done.stderr and "damaged" not in done.stderr
    assert done.stdout == "" and not list(Path("data").rglob("*.log"))


def test_a_prepared_segment_is_blank_to_its_end():
    make_journal(1 << 20)
    with open("journal/raft-2.log", "wb") as prepared:
        prepared.truncate(300 << 20)
    assert "0 findings" in capped("journal", "verify", "journal").stdout
    with open("journal/raft-2.log", "ab") as prepared:
        prepared.write(b"\1")
    assert "no segment descriptor" in capped("journal", "verify", "journal", code=1).stdout


@pytest.mark.parametrize("command", ["verify", "dump"])
def test_an_unread_segment_gets_no_verdict(waggle, command):
    make_journal(1 << 20)
    Path("journal/raft-2.log").mkdir()
    done = waggle("journal", command, "journal", code=2)
    assert "raft-2.log: Is a directory" in done.stderr
    assert "recovery" not in done.stdout and "findings" not in done.stdout


@pytest.mark.slow
def test_a_backup_of_a_large_segment_is_verified_and_restored_with_little_memory():
    make_journal(256 << 20)
    add_backup(1, copy=os.link)
    capped("backup", "verify", "--store", "store")
    capped(*configure_restore())
    assert len(list(Path("data").rglob("*.log"))) == 1


@pytest.mark.slow
def test_the_work_for_backups_is_linear():
    if memory_cap.is_sanitized():
        pytest.skip("platform: Valgrind cannot run a sanitized build")
    # Valgrind 3.19 cannot read clang's debug information.
    commands.must("objcopy", "--strip-debug", built.WAGGLE, "stripped")
    make_journal(8192, records=5)

    def system_calls(numbers):
        for number in numbers:
            add_backup(number)
        tool = ["valgrind", "--tool=none", "--trace-syscalls=yes", "./stripped"]
        done = commands.execute(*tool, "backup", "verify", "--store", "store", code=0)
        return done.stderr.count("SYSCALL[")

    few, many = system_calls(range(1, 31)), system_calls(range(31, 301))
    assert 5 * few < many < 10 * few

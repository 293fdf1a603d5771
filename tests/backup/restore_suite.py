"""`waggle restore` on real directories: what is in place afterwards, what each failure says and
leaves behind, and that a restore which is killed can always be run again.
"""

import glob
import json
import os
import random
import shutil
import signal
import subprocess
import time
from pathlib import Path

import cases
import fake_s3
import pytest
from backup_suite import CUT, PACKERS, SNAPSHOT, make_backup, make_bucket, put
from wire_suite import Bench

KILLS = 200 if cases.CAMPAIGN else 20  # and more, until one has come in the middle
STAGE = "restore-unfinished"


def command(bench: Bench, number: int, **cluster: object) -> list[str]:
    """The command for a broker of a cluster with two partitions, but for what `cluster` says."""
    settings = {
        "nodeId": 0,
        "clusterSize": 2,
        "partitionsCount": 2,
        "replicationFactor": 2,
        **cluster,
    }
    store = {"store": "FILESYSTEM", "filesystem": {"basePath": bench.path("store")}}
    broker = {"cluster": settings, "data": {"directory": bench.path("data"), "backup": store}}
    config = bench.write("application.yaml", json.dumps({"zeebe": {"broker": broker}}).encode())
    return ["restore", f"--backupId={number}", "--config", config]


def files(bench: Bench) -> list[str]:
    return sorted(
        os.path.relpath(path, bench.path("data"))
        for path in glob.glob(f"{bench.path('data')}/**", recursive=True)
        if os.path.isfile(path)
    )


def check_restored(bench: Bench, partitions: tuple[int, ...] = (1, 2)) -> None:
    assert not os.path.exists(bench.path(f"data/{STAGE}"))
    check_partitions(bench, partitions)


def check_partitions(bench: Bench, partitions: tuple[int, ...] = (1, 2)) -> None:
    folders = sorted(os.listdir(bench.path("data/raft-partition/partitions")))
    assert folders == [str(p) for p in partitions], folders
    for partition in partitions:
        folder = bench.path(f"data/raft-partition/partitions/{partition}")
        assert os.path.exists(f"{folder}/snapshots/{SNAPSHOT}.checksum")
        assert os.path.exists(f"{folder}/snapshots/{SNAPSHOT}/zeebe.metadata")
        last = bench.records("journal", "dump", folder)[-1]
        assert last["position"] == CUT, last


def test_restores_each_brokers_partitions(bench):
    make_backup(bench, 7)
    out = bench.run(*command(bench, 7))[0].decode()
    assert out == "Successfully restored broker from backup 7\n", out
    check_restored(bench)
    shutil.rmtree(bench.path("data"))
    bench.run(*command(bench, 7, nodeId=1, replicationFactor=1))
    check_restored(bench, (2,))
    shutil.rmtree(bench.path("data"))  # a smaller cluster than the one that was backed up
    bench.run(*command(bench, 7, clusterSize=1, replicationFactor=1))
    check_restored(bench)


def test_restores_compressed_files_from_a_bucket(bench):
    """As a broker saves them on S3 that is told to compress."""
    for algorithm in PACKERS:
        make_bucket(bench, algorithm)
        server = fake_s3.FakeS3(bench.path("bucket"))
        arguments = command(bench, 7)
        bench.environment = server.environment()
        assert bench.run(*arguments)[0] == b"Successfully restored broker from backup 7\n"
        check_restored(bench)
        bench.environment = {}
        shutil.rmtree(bench.path("data"))
        shutil.rmtree(bench.path("bucket"))


def test_goes_on_where_there_was_one(bench):
    """A folder that a file system made is no content; anything else is, and stays as it is."""
    make_backup(bench, 7)
    os.makedirs(bench.path("data/lost+found"))
    bench.run(*command(bench, 7))
    before = {name: os.stat(bench.path(f"data/{name}")).st_mtime_ns for name in files(bench)}
    err = bench.run(*command(bench, 7), expect=1)[1]
    assert "the data directory is not empty" in err, err
    assert before == {
        name: os.stat(bench.path(f"data/{name}")).st_mtime_ns for name in files(bench)
    }
    shutil.rmtree(bench.path("data"))
    os.makedirs(bench.path("data/raft-partition"))
    assert "not empty" in bench.run(*command(bench, 7), expect=1)[1]


def test_failures_leave_nothing_behind(bench):
    segment = sorted(glob.glob(f"{make_backup(bench, 7)}/segments/*"))[0]
    wrong: list[tuple[int, dict[str, object], int, str]] = [
        (8, {}, 1, "there is no backup 8 of partition 1"),
        (7, {"partitionsCount": 3}, 1, "the backup has 2 partitions, the configuration 3"),
        (7, {"nodeId": 2}, 2, "nodeId must be a number from 0 to 1, not 2"),
    ]
    for number, cluster, expect, text in wrong:
        err = bench.run(*command(bench, number, **cluster), expect=expect)[1]
        assert text in err, err
        assert files(bench) == [], files(bench)
    assert "positive integer" in bench.run("restore", "--backupId=x", expect=2)[1]
    assert "--backupId=ID" in bench.run("restore", expect=2)[1]
    with open(segment, "r+b") as file:
        whole = file.read()
        file.seek(200)
        file.write(b"\xff" * 20)
    err = bench.run(*command(bench, 7), expect=1)[1]
    assert "partition 1: the log cannot be read up to the checkpoint" in err, err
    assert files(bench) == []
    put(segment, whole)
    bench.run(*command(bench, 7))
    check_restored(bench)


def test_takes_another_copy_whichever_file_is_damaged(bench):
    """Each file of broker 0's copy in turn is missing, empty, truncated or changed."""
    first = make_backup(bench, 7)
    shutil.copytree(first, bench.path("store/contents/1/7/1"))
    with open(bench.path("store/manifests/1/7/0/manifest.json"), "rb") as file:
        manifest = file.read().replace(b'"nodeId": 0', b'"nodeId": 1')
    put(bench.path("store/manifests/1/7/1/manifest.json"), manifest)
    arguments = command(bench, 7, replicationFactor=1)

    def restored():
        shutil.rmtree(bench.path("data"), ignore_errors=True)
        bench.run(*arguments)
        return {name: Path(bench.path(f"data/{name}")).read_bytes() for name in files(bench)}

    expected = restored()
    assert any(name.endswith(".log") for name in expected), expected
    for path in sorted(Path(first).glob("*/*")):
        whole = path.read_bytes()
        for damaged in (b"", whole[:30], whole[:300], whole[:20] + b"\xff" * 9 + whole[29:]):
            path.write_bytes(damaged)
            assert restored() == expected, (path, len(damaged))
        path.unlink()
        assert restored() == expected, path
        path.write_bytes(whole)


@pytest.mark.slow
def test_a_killed_restore_can_be_run_again(bench):
    """SIGKILL at random moments: what is there is whole, nothing, or marked as unfinished."""
    make_backup(bench, 7)
    arguments = [bench.binary, *command(bench, 7)]
    began = time.monotonic()
    bench.run(*arguments[1:])
    longest = time.monotonic() - began
    draw = random.Random(7)
    unfinished = kills = 0
    while kills < KILLS or (not unfinished and kills < 2000):
        kills += 1
        shutil.rmtree(bench.path("data"))
        with subprocess.Popen(
            arguments, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        ) as restore:
            time.sleep(draw.uniform(0, longest))
            restore.send_signal(signal.SIGKILL)
        if os.path.exists(bench.path("data/raft-partition")):  # what a broker would start from
            check_partitions(bench)
        unfinished += os.path.exists(bench.path(f"data/{STAGE}"))
        if files(bench) and not os.path.exists(bench.path(f"data/{STAGE}")):
            continue
        bench.run(*arguments[1:])
    check_restored(bench)
    print(f"        {kills} kills, {unfinished} of them in the middle")
    assert unfinished > 0

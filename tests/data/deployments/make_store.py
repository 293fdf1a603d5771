"""Writes a file system store with a completed backup 7, of three records and no snapshot.

usage: make_store.py WAGGLE FOLDER PARTITIONS"""

import json
import pathlib
import subprocess
import sys
import tempfile

waggle, store, partitions = sys.argv[1], pathlib.Path(sys.argv[2]), int(sys.argv[3])
for partition in range(1, partitions + 1):
    entries = [
        {
            "index": i,
            "term": 1,
            "entries": [
                {
                    "partitionId": partition,
                    "position": i,
                    "sourceRecordPosition": -1,
                    "key": -1,
                    "timestamp": 1780000000000,
                    "recordType": "COMMAND",
                    "valueType": "CHECKPOINT",
                    "intent": "CREATE",
                    "brokerVersion": "8.6.0",
                    "value": {"checkpointId": 4 + i, "checkpointPosition": -1},
                }
            ],
        }
        for i in (1, 2, 3)
    ]
    name = f"raft-partition-partition-{partition}-1.log"
    segments, manifests = (
        store / f"contents/{partition}/7/0/segments",
        store / f"manifests/{partition}/7/0",
    )
    segments.mkdir(parents=True)
    manifests.mkdir(parents=True)
    with tempfile.TemporaryDirectory() as scratch:
        pathlib.Path(scratch, "dump").write_text(json.dumps(entries))
        subprocess.run(
            [
                waggle,
                "journal",
                "import",
                f"{scratch}/dump",
                f"{scratch}/j",
                "--segment-bytes",
                "4096",
            ],
            check=True,
            stdout=subprocess.DEVNULL,
        )
        (segments / name).write_bytes(next(pathlib.Path(scratch, "j").glob("*.log")).read_bytes())
    (manifests / "manifest.json").write_text(
        json.dumps(
            {
                "id": {"nodeId": 0, "partitionId": partition, "checkpointId": 7},
                "descriptor": {
                    "checkpointPosition": 3,
                    "numberOfPartitions": partitions,
                    "brokerVersion": "8.6.0",
                },
                "snapshot": {"files": []},
                "segments": {"files": [{"name": name}]},
                "statusCode": "COMPLETED",
                "createdAt": "2026-06-01T00:00:00Z",
                "modifiedAt": "2026-06-01T00:00:01Z",
            }
        )
    )

"""Base class for tests of `waggle backup` and `waggle restore`: an empty working directory, and
backups in every layout."""

import json
import shutil
import tempfile
import unittest
from pathlib import Path

import built
import fake_s3
from commands import waggle, write
from wire_suite import RECORD

WAGGLE = str(built.WAGGLE)
LAYOUTS = {  # folder of the manifests, folder of the files, whether the manifest is that of S3
    "filesystem": ("manifests", "contents", False),
    "flat": ("", "", True),
    "split": ("manifests", "contents", True),
}


class StoreTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        record = dict(RECORD, position=1, recordType="COMMAND", intent="CREATE")
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "dump").write_text(
                json.dumps([{"index": 1, "term": 1, "entries": [record]}])
            )
            waggle("journal", "import", "dump", "j", "--segment-bytes", 4096, cwd=folder)
            cls.segment = next(Path(folder, "j").glob("*.log")).read_bytes()

    def setUp(self):
        self.folder = Path.cwd()

    def remove(self, *names):
        for name in names:
            shutil.rmtree(self.folder / name, ignore_errors=True)

    def tree(self):
        return {path: path.is_file() and path.read_bytes() for path in self.folder.rglob("*")}

    def back_up(self, number=7, layout="filesystem", node=0, partitions=(1, 2, 3), **changes):
        """Writes one broker's copies into `store`. `changes` are `status`, `group` (the beginning
        of a segment's name), `contents` (the folder of the files) or fields of the descriptor."""
        manifests, contents, s3 = LAYOUTS[layout]
        status = changes.pop("status", "completed")
        group = changes.pop("group", "raft-partition")
        contents = changes.pop("contents", contents)
        descriptor = {"checkpointPosition": 1, "numberOfPartitions": 3, "brokerVersion": "8.6.0"}
        for partition in partitions:
            name, place = f"{group}-partition-{partition}-1.log", f"{partition}/{number}/{node}"
            manifest = {
                "id": {"nodeId": node, "partitionId": partition, "checkpointId": number},
                "descriptor": {**descriptor, **changes},
                "statusCode": status if s3 else status.upper(),
            }
            if s3:
                manifest.update(snapshotFiles={"files": {}}, segmentFiles={"files": {name: {}}})
            else:
                manifest.update(snapshot={"files": []}, segments={"files": [{"name": name}]})
            time = 1700000000 if s3 else "2026-06-01T00:00:00Z"
            manifest.update(createdAt=time, modifiedAt=time)
            write(Path("store", manifests, place, "manifest.json"), json.dumps(manifest))
            write(Path("store", contents, place, "segments", name), self.segment)

    def serve(self, tls=None):
        """A loopback S3 whose bucket is the folder `store`."""
        server = fake_s3.FakeS3(str(self.folder / "store"), tls)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def waggle(self, *arguments, expect=0, preexec_fn=None, **variables):
        """The output of a command that has no variables but those given."""
        done = waggle(*arguments, code=expect, env=variables, preexec_fn=preexec_fn)
        output = done.stdout + done.stderr
        self.assertNotIn(fake_s3.SECRET, output)
        self.assertNotIn(fake_s3.KEY, output)
        return output

    def restored(self, root="data/raft-partition"):
        return sorted(int(path.name) for path in self.folder.glob(f"{root}/partitions/*"))

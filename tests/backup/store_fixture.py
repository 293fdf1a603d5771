"""Base class for tests of `waggle backup` and `waggle restore`: an empty working directory, and
backups in every layout."""

import json
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import built
import fake_s3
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
            command = [WAGGLE, "journal", "import", "dump", "j", "--segment-bytes", "4096"]
            subprocess.run(command, cwd=folder, check=True, capture_output=True)
            cls.segment = next(Path(folder, "j").glob("*.log")).read_bytes()

    def setUp(self):
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(shutil.rmtree, self.folder)

    def write(self, name, content):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content if isinstance(content, bytes) else content.encode())
        return path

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
            self.write(Path("store", manifests, place, "manifest.json"), json.dumps(manifest))
            self.write(Path("store", contents, place, "segments", name), self.segment)

    def serve(self, tls=None):
        """A loopback S3 whose bucket is the folder `store`."""
        server = fake_s3.FakeS3(str(self.folder / "store"), tls)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server

    def waggle(self, *arguments, expect=0, preexec_fn=None, **variables):
        """The output of a command that has no variables but those given."""
        done = subprocess.run(
            [WAGGLE, *arguments],
            cwd=self.folder,
            env=variables,
            preexec_fn=preexec_fn,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=100,
            check=False,
        )
        self.assertEqual(done.returncode, expect, done.stdout)
        self.assertNotIn(fake_s3.SECRET, done.stdout)
        self.assertNotIn(fake_s3.KEY, done.stdout)
        return done.stdout

    def restored(self, root="data/raft-partition"):
        return sorted(int(path.name) for path in self.folder.glob(f"{root}/partitions/*"))

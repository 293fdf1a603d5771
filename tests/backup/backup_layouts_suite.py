"""`waggle backup` and `waggle restore` with the layouts and manifests of 8.6 to 8.10, with damaged
copies, and with stores or scratch space that fail."""

import json
import random
import resource
import shutil
import ssl
import unittest

import pytest
from commands import execute, must, write
from store_fixture import LAYOUTS, WAGGLE, StoreTest
from wire_suite import RECORD, crc32c

CLUSTER = {"ZEEBE_BROKER_CLUSTER_PARTITIONSCOUNT": "3"}
FOLDER = {
    "ZEEBE_BROKER_DATA_BACKUP_STORE": "FILESYSTEM",
    "ZEEBE_BROKER_DATA_BACKUP_FILESYSTEM_BASEPATH": "store",
}
OF_8_9 = {
    "brokerVersion": "8.9.0",
    "firstLogPosition": 1,
    "checkpointTimestamp": 1780000000.5,
    "checkpointType": "SCHEDULED_BACKUP",
}


def small_files():
    resource.setrlimit(resource.RLIMIT_FSIZE, (1000, 1000))


class BackupTest(StoreTest):
    def restore(self, number=7, store=FOLDER, **options):
        self.remove("data")
        return self.waggle("restore", f"--backupId={number}", **store, **CLUSTER, **options)

    def states(self, store=FOLDER):
        listed = json.loads(self.waggle("backup", "list", "--format", "json", **store))
        return {each["backupId"]: each["state"] for each in listed}

    def assert_nothing_restored(self, words, expect=1, **options):
        self.remove("data")
        before = self.tree()
        self.assertIn(words, self.restore(expect=expect, **options))
        self.assertEqual(self.tree(), before)


class LayoutTest(BackupTest):
    @pytest.mark.slow
    def test_both_layouts_in_a_bucket_and_in_its_copy(self):
        self.back_up(7, "flat")
        self.back_up(8, "split", **OF_8_9)
        self.back_up(9, "split", contents="", brokerVersion="8.8.3")
        self.back_up(10, "split", brokerVersion="8.8.9")
        self.back_up(11, "filesystem", **{**OF_8_9, "checkpointTimestamp": "2026-06-01T00:00:00Z"})
        write("store/metadata/1/metadata.json", "{}")
        write("store/manifests/2/metadata.json", "{}")
        for store in (self.serve().environment(), FOLDER):
            self.assertEqual(self.states(store), dict.fromkeys(range(7, 12), "COMPLETED"))
            self.assertIn("5 completed backups, 15 ", self.waggle("backup", "verify", **store))
            for number in range(7, 12):
                self.restore(number, store)
                self.assertEqual(self.restored(), [1, 2, 3])
        self.assertIn("5 completed", self.waggle("backup", "verify", "--store", "store"))

    def test_the_version_decides_where_the_files_are(self):
        self.back_up(7, "flat", brokerVersion="8.10.0")
        self.back_up(7, "split", brokerVersion="8.10.0")
        write("store/1/7/0/segments/raft-partition-partition-1-1.log", "stale")
        self.assertIn("3 partition copies", self.waggle("backup", "verify", **FOLDER))

    def test_the_data_directory_of_8_10(self):
        self.back_up(group="default", brokerVersion="8.10.0")
        self.restore()
        self.assertEqual([path.name for path in (self.folder / "data").iterdir()], ["default"])
        self.assertEqual(self.restored("data/default"), [1, 2, 3])
        self.assertTrue(
            (self.folder / "data/default/partitions/2/default-partition-2-1.log").exists()
        )
        (self.folder / "data/restore-unfinished").mkdir()  # as after a kill at the last moment
        self.waggle("restore", "--backupId=7", **FOLDER, **CLUSTER)
        self.assertEqual([path.name for path in (self.folder / "data").iterdir()], ["default"])

    def test_other_segment_names_are_rejected(self):
        self.back_up(group="teama")
        self.assert_nothing_restored("physical tenant", expect=2)
        self.back_up(group="default")
        self.back_up(partitions=[2])
        self.assert_nothing_restored("mixes the segment names", expect=2)

    def test_deleted_backups(self):
        for layout in LAYOUTS:
            with self.subTest(layout):
                self.remove("store")
                self.back_up(7, layout)
                self.back_up(7, layout, partitions=[2], status="deleted")
                self.back_up(8, layout)
                self.assertEqual(self.states(), {7: "DELETED", 8: "COMPLETED"})
                status = self.waggle("backup", "status", "7", expect=1, **FOLDER)
                self.assertIn("partition 2: DELETED", status)
                self.assertIn("1 completed", self.waggle("backup", "verify", **FOLDER))
                self.waggle("backup", "verify", "7", expect=1, **FOLDER)
                self.assert_nothing_restored("DELETED")

    @pytest.mark.slow
    def test_an_unknown_layout_is_an_error(self):
        stores = (self.serve().environment(), FOLDER)
        for name in (
            "v3/manifests/1/7/0/manifest.json",
            "manifests/default/1/7/0/manifest.json",
            "backups/7/partition-1/index.json",
            "7.tar",
        ):
            self.remove("store")
            write(f"store/{name}", "{}")
            for store in stores:
                with self.subTest(name=name, store=store):
                    for command in (["list"], ["status", "7"], ["verify"]):
                        self.assertIn(name, self.waggle("backup", *command, expect=2, **store))
                    self.assert_nothing_restored("unknown layout", expect=2, store=store)

    def test_an_unknown_layout_beside_a_known_one(self):
        self.back_up()
        write("store/notes/todo.txt", "")
        self.assertEqual(self.states(), {7: "COMPLETED"})
        self.waggle("backup", "status", "8", expect=4, **FOLDER)
        write("store/manifests/default/1/8/0/manifest.json", "{}")
        self.waggle("backup", "verify", expect=2, **FOLDER)
        self.assertIn("warning", self.waggle("backup", "verify", "7", **FOLDER))

    def test_backups_behind_a_link_are_not_absent(self):
        for name in ("manifests", "manifests/2", "manifests/2/7/0/manifest.json"):
            with self.subTest(name):
                self.remove("store")
                self.back_up()
                path = self.folder / "store" / name
                path.symlink_to(path.rename(self.folder / f"moved-{path.name}"))
                self.assertIn(name, self.waggle("backup", "list", expect=2, **FOLDER))

    def test_what_deletion_leaves_is_no_unknown_layout(self):
        self.back_up()
        self.remove("store/manifests")
        write("store/metadata/1/metadata.json", "{}")
        write("store/.keep", "")
        self.assertEqual(self.waggle("backup", "list", **FOLDER), "no backups\n")

    def test_another_base_path_is_pointed_out(self):
        write("store/prod/1/7/0/manifest.json", "{}")
        output = self.waggle("backup", "list", **FOLDER)
        self.assertIn("prod/1/7/0", output)
        self.assertIn("no backups at this base path", output)
        self.assert_nothing_restored("check the base path")

    @pytest.mark.details
    def test_an_unreadable_manifest_is_not_an_absent_backup(self):
        self.back_up(unheardOf=1)
        output = self.waggle("backup", "status", "7", expect=1, **FOLDER)
        self.assertNotIn("there is no backup", output)


class DamageTest(BackupTest):
    def damage(self, kind, partition, node):
        place = f"{partition}/7/{node}"
        segment = f"store/contents/{place}/segments/raft-partition-partition-{partition}-1.log"
        if kind == "missing":
            (self.folder / segment).unlink()
        elif kind == "manifest":
            write(f"store/manifests/{place}/manifest.json", "{")
        elif kind == "snapshot":
            self.back_up(node=node, partitions=[partition], snapshotId="1-1-0-0")
        elif kind == "checkpoint":
            self.back_up(node=node, partitions=[partition], checkpointPosition=5)
        else:
            write(segment, self.segment[:100] + b"\xff" * 20 + self.segment[120:])

    def test_a_sound_copy_is_used_if_there_is_one(self):
        kinds = ["missing", "manifest", "snapshot", "checkpoint", "bytes"]
        self.back_up()
        self.restore()
        expected = {path: content for path, content in self.tree().items() if "data" in path.parts}
        for seed in range(10):
            draw = random.Random(seed)
            for node in range(3):
                self.back_up(node=node)
            for partition in (1, 2, 3):
                sound = draw.randrange(1, 3)
                for node in {0, 1, 2} - {sound}:
                    self.damage(draw.choice(kinds), partition, node)
            with self.subTest(seed=seed):
                self.assertIn("damaged copy", self.restore())
                found = {path: each for path, each in self.tree().items() if "data" in path.parts}
                self.assertEqual(found, expected)

    def test_nothing_is_left_if_all_copies_are_damaged(self):
        for node in (0, 1):
            self.back_up(node=node)
            self.damage("bytes", 3, node)
        self.assert_nothing_restored("partition 3: the log cannot be read")

    def add_snapshot(self, node, name="0-1-0-0", followup=0, unlisted=()):
        """To that broker's copy of partition 2, with correct checksums."""
        self.back_up(node=node, partitions=[2], snapshotId=name)
        positions = {"processedPosition": 0, "lastFollowupEventPosition": followup}
        files = {"zeebe.metadata": json.dumps(positions).encode(), "CURRENT": b"%d" % node}
        listed = [f"{each} {crc32c(files[each]):x}\n" for each in files if each not in unlisted]
        files[f"{name}.checksum"] = "".join(listed)
        for each, content in files.items():
            write(f"store/contents/2/7/{node}/snapshot/{each}", content)
        path = self.folder / f"store/manifests/2/7/{node}/manifest.json"
        snapshot = {"files": [{"name": each} for each in files]}
        path.write_text(json.dumps({**json.loads(path.read_text()), "snapshot": snapshot}))

    def test_a_copy_that_verify_rejects_is_not_restored(self):
        for words, damage in (
            ("not older than the checkpoint", {"name": "1-1-5-0"}),
            ("state from after the checkpoint", {"followup": 5}),
            ("no checksum for it", {"unlisted": ["CURRENT"]}),
        ):
            with self.subTest(words):
                self.remove("store")
                self.back_up()
                self.add_snapshot(0, **damage)
                self.assertIn(words, self.waggle("backup", "verify", expect=1, **FOLDER))
                self.assert_nothing_restored(words)
                self.add_snapshot(1)
                self.assertIn("skipping the damaged copy of broker 0", self.restore())
                restored = self.folder.glob("data/**/CURRENT")
                self.assertEqual([path.read_text() for path in restored], ["1"])

    def test_verify_rejects_a_checkpoint_after_which_the_log_cannot_be_cut(self):
        records = [dict(RECORD, position=i, recordType="COMMAND", intent="CREATE") for i in (1, 2)]
        write("dump", json.dumps([{"index": 1, "term": 1, "entries": records}]))
        self.waggle("journal", "import", "dump", "j", "--segment-bytes", "4096")
        self.segment = next(self.folder.glob("j/*.log")).read_bytes()
        self.back_up()
        self.assert_nothing_restored("does not contain the checkpoint")
        self.assertIn("later records", self.waggle("backup", "verify", expect=1, **FOLDER))

    def test_a_snapshot_id_is_no_path(self):
        self.back_up(snapshotId="../../../../../../store/x")
        self.assert_nothing_restored("too long or invalid")

    def test_a_full_data_directory(self):
        self.back_up()
        self.assert_nothing_restored("cannot write", preexec_fn=small_files)

    def test_a_full_tmpdir_is_not_damage(self):
        self.back_up()
        for form in ("human", "json"):
            command = ["backup", "verify", "--format", form]
            output = self.waggle(*command, expect=2, preexec_fn=small_files, **FOLDER)
            self.assertRegex(output, r"\Awaggle: verification stopped: .*TMPDIR.*\n\Z")

    def test_a_tmpfs_that_fills_up_while_a_file_is_fetched(self):
        mount = ["unshare", "-rm", "sh", "-c", 'mount -t tmpfs -o size=64k none "$0" && exec "$@"']
        mount.append(str(self.folder / "tmp"))
        (self.folder / "tmp").mkdir()
        if not shutil.which("unshare"):
            self.skipTest("tool: unshare is missing")
        if execute(*mount, "true").returncode != 0:
            self.skipTest("platform: user namespaces are not permitted")
        self.back_up()
        self.add_snapshot(0)
        write("store/contents/2/7/0/snapshot/CURRENT", b"x" * (1 << 20))
        command = [*mount, "env", "TMPDIR=tmp", WAGGLE, "backup", "verify", "--store", "store"]
        for damaged in (False, True):
            if damaged:
                self.damage("missing", 1, 0)
            done = execute(*command)
            self.assertRegex(done.stderr, "verification stopped: .*TMPDIR")
            self.assertEqual(done.returncode, 1 if damaged else 2)
            self.assertEqual("is missing" in done.stdout, damaged)


class S3Test(BackupTest):
    def setUp(self):
        super().setUp()
        self.back_up(7, "flat")
        self.server = self.serve()
        self.store = self.server.environment()

    def with_token(self, token):
        store = dict(self.store, AWS_SESSION_TOKEN=token)
        store["AWS_ACCESS_KEY_ID"] = store.pop("ZEEBE_BROKER_DATA_BACKUP_S3_ACCESSKEY")
        store["AWS_SECRET_ACCESS_KEY"] = store.pop("ZEEBE_BROKER_DATA_BACKUP_S3_SECRETKEY")
        return store

    def test_a_denied_request_is_not_damage(self):
        self.server.denied = "2/7/0/segments"
        output = self.waggle("backup", "verify", expect=2, **self.store)
        self.assertRegex(output, r"\Awaggle: verification stopped: .*AccessDenied.*\n\Z")
        self.assert_nothing_restored("AccessDenied", store=self.store)
        self.remove("store/1/7/0/segments")  # damage that was found first still counts
        self.assertIn("is missing", self.waggle("backup", "verify", expect=1, **self.store))

    def test_the_404_of_a_gateway_is_not_damage(self):
        for part in "segments", "manifest.json":
            strays = [(404, b"<html>Not Found</html>")]

            def stray_once(path, part=part, strays=strays):
                if part in path and strays:
                    self.server.faults.append(strays.pop())

            self.server.on_request = stray_once
            self.assertIn("3 partition copies", self.waggle("backup", "verify", **self.store))
            self.assertEqual(strays, [])

    def test_a_denied_manifest_after_an_unreadable_one(self):
        write("store/1/7/0/manifest.json", "{")
        self.server.denied = "3/7/0/manifest"
        self.assertIn("AccessDenied", self.waggle("backup", "list", expect=2, **self.store))

    def test_empty_pages(self):
        self.server.empty_pages = 2
        self.assertEqual(self.states(self.store), {7: "COMPLETED"})
        page = "<IsTruncated>true</IsTruncated><NextContinuationToken>a</NextContinuationToken>"
        self.server.faults = [(200, f"<ListBucketResult>{page}</ListBucketResult>".encode())] * 2
        self.assertIn(
            "not a valid object listing", self.waggle("backup", "list", expect=2, **self.store)
        )

    def test_long_session_tokens(self):
        for size in (2100, 20000):
            self.assertEqual(self.states(self.with_token("t" * size)), {7: "COMPLETED"})
            self.assertIn("x-amz-security-token", self.server.signed_headers)

    @pytest.mark.details
    def test_a_token_that_the_server_quotes_is_hidden(self):
        token = random.Random(1).randbytes(500).hex()
        error = f"<Error><Code>InvalidToken</Code><Message>{token}</Message></Error>"
        self.server.faults = [(403, error.encode())]
        output = self.waggle("backup", "list", expect=2, **self.with_token(token))
        self.assertIn("InvalidToken", output)
        self.assertNotIn(token[:8], output)

    @pytest.mark.slow
    @unittest.skipUnless(shutil.which("openssl"), "tool: openssl is missing")
    def test_a_private_ca(self):
        command = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out ca"
        names = ["-subj", "/CN=test", "-addext", "subjectAltName=IP:127.0.0.1"]
        must("openssl", *command.split(), *names)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.folder / "ca", self.folder / "key")
        store = self.serve(tls).environment()
        self.assertIn("certificate", self.waggle("backup", "list", expect=2, **store))
        for name in ("AWS_CA_BUNDLE", "CURL_CA_BUNDLE", "SSL_CERT_FILE"):
            self.assertEqual(self.states({**store, name: "ca"}), {7: "COMPLETED"})

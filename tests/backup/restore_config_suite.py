"""Every setting that could change the node, the partitions, the directory or the store is honoured
by `waggle restore` and `waggle backup`, or rejected with exit code 2."""

import json
import random

from commands import write
from store_fixture import StoreTest

# Three brokers with one partition each: node 2 has partition 3.
BASE = """zeebe.broker:
  cluster: { clusterSize: 3, partitionsCount: 3, replicationFactor: 1 }
  data.backup: { store: FILESYSTEM, filesystem.basePath: store }
"""
NODE = "zeebe.broker.cluster.nodeId: "
FOR_PROD = f"---\nspring.config.activate.on-profile: prod\n{NODE}2\n"
PARTITIONING = "zeebe.broker.experimental.partitioning: "


def fixed(*nodes, scheme="FIXED"):
    """The nodes of partition 1, 2 and so on."""
    entries = [
        {"partitionId": i + 1, "nodes": [{"nodeId": node} for node in each]}
        for i, each in enumerate(nodes)
    ]
    return json.dumps({"scheme": scheme, "fixed": entries})


class ConfigTest(StoreTest):
    def setUp(self):
        super().setUp()
        self.back_up()

    def restore(self, config, *arguments, base=BASE, **options):
        self.remove("data", "volume")
        write("application.yaml", base + config)
        command = ["restore", "--backupId=7", "--config", "application.yaml", *arguments]
        return self.waggle(*command, **options)

    def assert_rejected(self, words, config, *arguments, **options):
        self.remove("data")
        write("application.yaml", options.get("base", BASE) + config)
        before = self.tree()
        self.assertIn(words, self.restore(config, *arguments, expect=2, **options))
        self.assertEqual(self.tree(), before)

    def test_every_way_to_name_the_node(self):
        write("node.yaml", NODE + "2")
        write("more/application.yaml", NODE + "2")
        write("application-east.yaml", NODE + "2")
        kubernetes = {"KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": "1"}
        platform = "---\nspring.config.activate.on-cloud-platform: kubernetes\n"
        for config, variables in (
            (FOR_PROD, {"SPRING_PROFILES_ACTIVE": "broker,prod"}),
            (FOR_PROD, {"JAVA_OPTS": "-Dspring.profiles.active=prod"}),
            ("spring.profiles.include: prod\n" + FOR_PROD, {}),
            ("spring.profiles.group.live: [prod]\n" + FOR_PROD, {"SPRING_PROFILES_ACTIVE": "live"}),
            ("", {"SPRING_PROFILES_ACTIVE": "east"}),
            (f"{platform}{NODE}2", kubernetes),
            (f"{NODE}2\n{platform}{NODE}1", {}),
            ("site.node: 2\n" + NODE + "${site.node}", {}),
            (NODE + "${A:${B:2}}", {}),
            (NODE + "${${WHICH}_INDEX}", {"WHICH": "POD", "POD_INDEX": "2"}),
            ("x: &x { nodeId: 2 }\nzeebe.broker.cluster: { <<: *x }", {}),
            ("camunda.cluster.node-id: 2", {}),
            ("camunda.cluster: { node-id: 2, node-id-provider.type: fixed }", {}),
            ("camunda.cluster.node-id: 2", {"ZEEBE_BROKER_CLUSTER_NODEID": "1"}),
            (NODE + "1", {"CAMUNDA_CLUSTER_NODEID": "2"}),
            (NODE + "1", {"CAMUNDA_CLUSTER_NODE_ID": "2"}),
            (NODE + "1\nspring.config.import: node.yaml", {}),
            (NODE + "1", {"SPRING_CONFIG_IMPORT": "optional:file:node.yaml"}),
            (NODE + "1", {"SPRING_CONFIG_ADDITIONAL_LOCATION": "file:more/"}),
            (NODE + "1", {"SPRING_CONFIG_LOCATION": "application.yaml,node.yaml"}),
            (NODE + "1", {"JAVA_TOOL_OPTIONS": "-Xmx1g -Dzeebe.broker.cluster.nodeId=2"}),
            (NODE + "1", {"SPRING_APPLICATION_JSON": '{"camunda":{"cluster":{"node-id":2}}}'}),
        ):
            with self.subTest(config=config, variables=variables):
                self.restore(config, **variables)
                self.assertEqual(self.restored(), [3])

    def test_encodings(self):
        text = (BASE + "camunda.cluster.node-id: 2\n").replace("\n", "\r\n")
        for encoding in ("utf-8-sig", "utf-16"):
            self.restore(text.encode(encoding), base=b"")
            self.assertEqual(self.restored(), [3])

    def test_new_keys_alone(self):
        config = """camunda:
  cluster: { node-id: "${NODE_ID:1}", size: "3", partition-count: "3", replication-factor: "2" }
  data.primary-storage:
    directory: volume
    backup: { store: FILESYSTEM, filesystem: { base-path: store } }
"""
        self.restore(config, base="")
        self.assertEqual(self.restored("volume/raft-partition"), [1, 2])
        self.assertFalse((self.folder / "data").exists())

    def test_new_variables_alone(self):
        for dash, backup in (("", "PRIMARYSTORAGE_BACKUP"), ("_", "PRIMARY_STORAGE_BACKUP")):
            for prefix in (backup, "BACKUP"):
                variables = {
                    "CAMUNDA_CLUSTER_SIZE": "3",
                    f"CAMUNDA_CLUSTER_NODE{dash}ID": "2",
                    f"CAMUNDA_CLUSTER_PARTITION{dash}COUNT": "3",
                    f"CAMUNDA_CLUSTER_REPLICATION{dash}FACTOR": "2",
                    f"CAMUNDA_DATA_PRIMARY{dash}STORAGE_DIRECTORY": "volume",
                    f"CAMUNDA_DATA_{prefix}_STORE": "filesystem",
                    f"CAMUNDA_DATA_{prefix}_FILESYSTEM_BASE{dash}PATH": "store",
                }
                self.remove("volume")
                self.waggle("restore", "--backupId=7", **variables)
                self.assertEqual(self.restored("volume/raft-partition"), [2, 3])

    def test_fixed_partitioning_with_seeded_assignments(self):
        for seed in range(12):
            draw = random.Random(seed)
            replicas, node = draw.randint(1, 2), draw.randrange(3)
            nodes = [draw.sample(range(3), replicas) for _ in range(3)]
            key = draw.choice([PARTITIONING, "camunda.cluster.partitioning: "])
            cluster = f"camunda.cluster: {{ node-id: {node}, replication-factor: {replicas} }}\n"
            with self.subTest(seed=seed):
                self.restore(cluster + key + fixed(*nodes))
                self.assertEqual(self.restored(), [p + 1 for p in range(3) if node in nodes[p]])

    def test_a_list_comes_from_one_source(self):
        prefix = "ZEEBE_BROKER_EXPERIMENTAL_PARTITIONING_FIXED"
        variables = {f"{prefix}_{i}_PARTITIONID": str(3 - i) for i in range(3)}
        variables.update({f"{prefix}_{i}_NODES_0_NODE_ID": str(i) for i in range(3)})
        config = PARTITIONING + fixed([0], [1], [2])
        self.restore(config, **variables)
        self.assertEqual(self.restored(), [3])
        self.assert_rejected("needs", config, **{f"{prefix}_0_NODES_0_NODEID": "1"})

    def test_a_broker_without_partitions(self):
        self.assertIn("Nothing to restore", self.restore(PARTITIONING + fixed([1], [1], [2])))
        self.assertFalse((self.folder / "data").exists())

    def test_rejected_settings(self):
        write("node.properties", "zeebe.broker.cluster.nodeId=2")
        write("node.yaml", NODE + "2")
        write("application-west.properties", "zeebe.broker.cluster.nodeId=2")
        for words, config, variables in (
            ("${POD_INDEX} is not set", NODE + "${POD_INDEX}", {}),
            ("${ROOT} is not set", "zeebe.broker.data.directory: ${ROOT}volume", {}),
            ("not empty", NODE + "${POD_INDEX:}", {}),
            ("not empty", NODE + "2", {"ZEEBE_BROKER_CLUSTER_NODEID": ""}),
            ("is empty", "", {"CAMUNDA_DATA_PRIMARYSTORAGE_DIRECTORY": ""}),
            ("not zeebe-2", "", {"CAMUNDA_CLUSTER_NODEID": "zeebe-2"}),
            ("single value", NODE + "[2]", {}),
            ("circular", "a: ${a}\n" + NODE + "${a}", {}),
            ("not ZONE_AWARE", "camunda.cluster.partitioning.scheme: ZONE_AWARE", {}),
            ("does not list partition 3", PARTITIONING + fixed([0], [1]), {}),
            ("does not list partition 1", PARTITIONING + fixed(), {}),
            ("replication factor", PARTITIONING + fixed([0, 1], [1], [2]), {}),
            ("from 0 to 2, not 3", PARTITIONING + fixed([3], [1], [2]), {}),
            ("node ID providers", "camunda.cluster.node-id-provider.type: s3", {}),
            ("node ID providers", "", {"CAMUNDA_CLUSTER_NODEIDPROVIDER_FIXED_NODEID": "2"}),
            ("physical tenants", "camunda.physical-tenants.a.cluster.partition-count: 3", {}),
            ("zoned clusters", "", {"CAMUNDA_CLUSTER_ZONE": "a"}),
            ("cannot import", "spring.config.import: absent.yaml", {}),
            ("only YAML", "spring.config.import: node.properties", {}),
            ("`configtree:` is not read", "spring.config.import: optional:configtree:x/", {}),
            ("application-west.properties", "", {"SPRING_PROFILES_ACTIVE": "west"}),
            ("does not name application.yaml", "", {"SPRING_CONFIG_LOCATION": "node.yaml"}),
            ("spring.config.name", "", {"SPRING_CONFIG_NAME": "node"}),
            ("on-profile", FOR_PROD.replace("prod", "prod & eu"), {}),
            ("rejects `spring.profiles`", f"---\nspring.profiles: prod\n{NODE}2", {}),
            ("spring.profiles.default", "spring.profiles.default: prod\n" + FOR_PROD, {}),
            ("profile `default`", FOR_PROD.replace("prod", "default"), {}),
            ("`broker` is", FOR_PROD.replace("prod", "broker"), {"SPRING_PROFILES_ACTIVE": "a"}),
            ("cannot be resolved", "spring.profiles.active: ${STAGE}\n" + FOR_PROD, {}),
            ("file of JVM options", "", {"JDK_JAVA_OPTIONS": "@options"}),
            ("SPRING_APPLICATION_JSON", "", {"SPRING_APPLICATION_JSON": "{"}),
            ("not GCS", "camunda.data.backup.store: GCS", {}),
            ("not azure", "", {"CAMUNDA_DATA_PRIMARYSTORAGE_BACKUP_STORE": "azure"}),
        ):
            with self.subTest(config=config, variables=variables):
                self.assert_rejected(words, config, **variables)

    def test_a_file_for_the_broker_profile(self):
        write("application-broker.yaml", NODE + "2")
        self.restore("")
        self.assertEqual(self.restored(), [3])
        self.assert_rejected("application-broker.yaml", "", SPRING_PROFILES_ACTIVE="restore")

    def test_unknown_keys_that_could_change_the_placement_are_rejected(self):
        for key in (
            "camunda.cluster.partitions-count",
            "camunda.cluster.partitioning.zone-aware.zones[0].name",
            "camunda.cluster.partitioning.fixed[0].nodes[0].zone",
            "camunda.cluster.availabilityZone",
            "zeebe.broker.cluster.partitionCount",
            "zeebe.broker.cluster.nodeIndex",
        ):
            with self.subTest(key):
                self.assert_rejected(key, f"{key}: 2")
        for name in ("CAMUNDA_CLUSTER_NODE_ID_OFFSET", "ZEEBE_BROKER_CLUSTER_ZONE"):
            with self.subTest(name):
                self.assert_rejected(name, "", **{name: "2"})

    def test_other_unknown_keys_are_ignored(self):
        config = "camunda.cluster: { node-id: 2, name: node-a, partitioning: {}, raft.x: 1 }\n"
        self.restore(config + "camunda.data.node-name: a", CAMUNDA_CLUSTER_GATEWAYID="zone")
        self.assertEqual(self.restored(), [3])

    def test_other_kinds_of_file_are_rejected(self):
        self.assert_rejected("Helm values", "zeebe: { clusterSize: 3 }", base="")
        self.assert_rejected("Compose", "services: { zeebe: { image: x } }", base="")
        self.assert_rejected(".properties", "zeebe.broker.cluster.nodeId=2", base="")

    def test_several_backups_are_rejected(self):
        for arguments in (["--backupId=7,8"], ["--backupId=8"], ["--from=x"], ["--to", "x"]):
            with self.subTest(arguments):
                self.assert_rejected("several backups", "", *arguments)

    def test_a_point_in_time_is_rejected_by_name(self):
        for option in "--from", "--to":
            words = f"{option}: restoring from several backups or to a point in time"
            self.assert_rejected(words, "", option + "=2026-01-10T14:00:00Z")

    def test_the_store_is_never_written_to(self):
        (self.folder / "link").symlink_to("store/contents")
        for directory in ("store/data", "store", "link/data", "."):
            with self.subTest(directory):
                config = f"zeebe.broker.data.directory: {directory}"
                self.assert_rejected("the backup store", config)

    def test_a_linked_stage_is_not_emptied(self):
        write("application.yaml", BASE)
        (self.folder / "data").mkdir()
        (self.folder / "data/restore-unfinished").symlink_to("../store")
        before = self.tree()
        self.waggle("restore", "--backupId=7", "--config", "application.yaml", expect=1)
        self.assertEqual(self.tree(), before)

    def test_values_are_printed_with_their_sources(self):
        config = NODE + "1\n---\ncamunda.data.primary-storage.directory: ${ROOT:volume}"
        variables = {**self.serve().environment(), "CAMUNDA_CLUSTER_NODEID": "2"}
        for arguments in ([], ["--dry-run"]):
            output = self.restore(config, *arguments, **variables)
            for pattern in (
                r"node ID: +2 \(variable CAMUNDA_CLUSTER_NODEID; overrides \S+nodeId in app",
                r"cluster size: +3 \(\S+clusterSize in application.yaml, document 1\)",
                r"partitioning: +ROUND_ROBIN \(default\)",
                r"partitions: +3 ",
                rf"data directory: +{self.folder}/volume .*document 2, the default of \${{ROOT}}",
                r"secret key: +\(hidden\) \(variable \w+_SECRETKEY\)",
            ):
                self.assertRegex(output, pattern)

    def test_a_dry_run_writes_nothing_and_fails_like_a_restore(self):
        write("application.yaml", BASE)
        write("full/file", "")
        before = self.tree()
        self.assertNotIn("Successfully", self.restore("", "--dry-run"))
        for words, variables in (
            ("the backup has 3 partitions", {"CAMUNDA_CLUSTER_PARTITIONCOUNT": "4"}),
            ("not empty", {"ZEEBE_BROKER_DATA_DIRECTORY": "full"}),
            ("No such file", {"ZEEBE_BROKER_DATA_DIRECTORY": "absent/data"}),
            ("there is no backup 7", {"CAMUNDA_DATA_BACKUP_FILESYSTEM_BASEPATH": "store/empty"}),
        ):
            (self.folder / "store/empty").mkdir()
            self.assertIn(words, self.restore("", "--dry-run", expect=1, **variables))
            self.remove("store/empty")
        self.assertEqual(self.tree(), before)

    def test_backup_uses_the_same_reader(self):
        path = "zeebe.broker.data.backup.filesystem.basePath: "
        (self.folder / "empty").mkdir()
        head = BASE.replace("basePath: store", "basePath: empty") + NODE + "${POD_INDEX}\n---\n"
        command = ["backup", "status", "7", "--config", "application.yaml"]
        for config in (
            f"spring.config.activate.on-profile: prod\n{path}store",
            "my.root: store\n" + path + "${my.root}",
            path + "${A:${B:store}}",
            "camunda.data.backup.filesystem.base-path: store",
        ):
            with self.subTest(config):
                write("application.yaml", head + config)
                self.assertIn("COMPLETED", self.waggle(*command, SPRING_PROFILES_ACTIVE="prod"))
        write("application.yaml", head + path + "${UNSET}store")
        self.assertIn("${UNSET} is not set", self.waggle(*command, expect=2))

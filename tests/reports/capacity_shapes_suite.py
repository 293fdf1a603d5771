"""`waggle capacity` is within 10 % of the exact run on differently shaped clusters.

Disks are small, so that the exact runs are cheap. Export rates are low enough for catching up to
take much longer than the 10 s between two attempts to export."""

import pytest
from capacity_case import CapacityCase

pytestmark = [pytest.mark.slow, pytest.mark.details]


class Shapes(CapacityCase):
    @pytest.mark.campaign  # another shape; CI has test_unreplicated_partitions_on_uneven_brokers
    def test_three_brokers_with_production_costs(self):
        self.assert_within_a_tenth(
            "cluster: { partitions: 3, logSegmentSize: 8MiB, disk: { size: 900MiB } }\n"
            "workload: [{ process: one-task, rate: 60/s, variables: 1KiB, until: 1h }]\n"
            "exporters: [{ id: mine, type: recorder, args: { bulk: { size: 1000 } } }]\n",
            "14m",
        )

    @pytest.mark.campaign  # another shape; CI has test_unreplicated_partitions_on_uneven_brokers
    def test_one_broker_whose_partitions_share_threads(self):
        self.assert_within_a_tenth(
            "cluster: { brokers: 1, replicationFactor: 1, partitions: 4, snapshotPeriod: 2m,\n"
            "           logSegmentSize: 512KiB, disk: { size: 50MiB }, exportRate: 150/s }\n"
            "workload: [{ process: one-task, rate: 5/s, until: 1h }]\n"
            "exporters: [{ id: a, type: recorder }, { id: b, type: elasticsearch }]\n",
            "15m",
        )

    @pytest.mark.campaign  # another shape; CI has test_unreplicated_partitions_on_uneven_brokers
    def test_six_brokers_with_large_payloads(self):
        self.assert_within_a_tenth(
            "cluster: { brokers: 6, partitions: 6, snapshotPeriod: 3m, logSegmentSize: 1MiB,\n"
            "           disk: { size: 200MiB }, exportRate: 80/s }\n"
            "workload: [{ process: one-task, rate: 3/s, variables: 24KiB, until: 1h }]\n"
            "exporters: [{ id: es, type: elasticsearch, args: { bulk: { size: 200 } } }]\n",
            "25m",
        )

    @pytest.mark.campaign  # another shape; CI has test_unreplicated_partitions_on_uneven_brokers
    def test_uneven_replicas_and_a_long_snapshot_period(self):
        self.assert_within_a_tenth(
            "cluster: { brokers: 4, partitions: 5, replicationFactor: 3, snapshotPeriod: 5m,\n"
            '           version: "8.8", logSegmentSize: 512KiB, disk: { size: 140MiB },\n'
            "           exportRate: 120/s }\n"
            "workload: [{ process: one-task, rate: 3/s, variables: 4KiB, until: 1h }]\n"
            "exporters: [{ id: es, type: elasticsearch }]\n",
            "45m",
        )

    @pytest.mark.costly
    def test_uneven_replicas_under_backpressure(self):
        self.assert_within_a_tenth(
            "cluster: { brokers: 5, partitions: 3, snapshotPeriod: 3m, exportRate: 100/s,\n"
            "           logSegmentSize: 256KiB, disk: { size: 50MiB },\n"
            "           flowControl: { request: { enabled: true } } }\n"
            "workload: [{ process: one-task, rate: 2/s, variables: 1KiB, until: 1h }]\n"
            "exporters: [{ id: mine, type: recorder, args: { bulk: { size: 100 } } }]\n",
            "35m",
        )

    @pytest.mark.costly
    def test_unreplicated_partitions_on_uneven_brokers(self):
        self.assert_within_a_tenth(
            "cluster: { brokers: 2, partitions: 3, replicationFactor: 1, snapshotPeriod: 3m,\n"
            "           logSegmentSize: 256KiB, disk: { size: 24MiB }, exportRate: 100/s }\n"
            "workload: [{ process: one-task, rate: 3/s, until: 1h }]\n"
            "exporters: [{ id: mine, type: recorder, args: { bulk: { size: 100 } } }]\n",
            "30m",
        )

    @pytest.mark.campaign  # another shape; CI has test_unreplicated_partitions_on_uneven_brokers
    def test_five_brokers_and_a_snapshot_period_of_four_minutes(self):
        self.assert_within_a_tenth(
            "cluster: { brokers: 5, partitions: 5, replicationFactor: 2, snapshotPeriod: 4m,\n"
            "           logSegmentSize: 256KiB, disk: { size: 60MiB }, exportRate: 160/s }\n"
            "workload: [{ process: one-task, rate: 4/s, failures: 10%, until: 1h }]\n"
            "exporters: [{ id: mine, type: recorder, args: { bulk: { size: 100 } } }]\n",
            "45m",
        )

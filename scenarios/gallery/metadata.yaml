# Question: Does 64 KiB of metadata with each acknowledgement harm the broker?
#
# It is stored with the position, goes into snapshots and to the followers every 15 s.
apiVersion: waggle/v1alpha1
name: gallery-metadata
question: Does 64 KiB of metadata with each acknowledgement harm the broker?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: metadata, bytes: 64KiB } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, exporter: good, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 200 }

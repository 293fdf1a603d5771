# Question: where does an exporter start if it is enabled while another one is failing?
#
# The partition stands still behind a record that `fails` does not take, and then its leader dies. In Zeebe 8.6 `late` was
# opened at once, its row says where it began, and the next leader goes on there. As documented it waits until the record
# is done; the next leader finds no row and begins with the first record that there is, some of which `late` has had.
apiVersion: waggle/v1alpha1
name: enabled-gets-record-under-way
question: Where does an exporter start if it is enabled while another one is failing?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, snapshotPeriod: 5m, quirks: [enabled-gets-record-under-way] }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 1m }
exporters:
  - { id: fails, type: recorder }
  - { id: late, type: recorder }
faults:
  - { at: 20s, fault: exporter.error, exporter: fails, for: 60s }
  - { at: 60s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
steps:
  - { at: 3s, do: disableExporter, exporter: late }
  - { at: 30s, do: enableExporter, exporter: late }
expect:
  - { that: reached, event: exporter.export, exporter: late, min: 1000 }
  - { that: duplicates.ratio, exporter: late, max: 0%, because: "it goes on where it was enabled" }
seeds: { demo: 1, ci: 5, nightly: 50 }

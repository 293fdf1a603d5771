# Question: do all invariants hold when faults and requests arrive between two steps of a role change?
#
# These gaps usually last microseconds. Delay points stretch them, and the nemesis and the operator wait for that.
apiVersion: waggle/v1alpha1
name: nemesis-delay-points
question: Do all invariants hold when faults and requests arrive between two steps of a role change?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, logSegmentSize: 64KiB, distributionInterval: 2s, backup: { store: simulated } }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 100s }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 50, delay: 1 } } }
steps:
  - { at: 10s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 20s, waitFor: thread.stalled, do: pauseExporting }
  - { at: 30s, waitFor: thread.stalled, do: resumeExporting }
  - { at: 40s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 50s, waitFor: thread.stalled, do: takeBackup, backup: 1 }
  - { at: 60s, waitFor: thread.stalled, do: takeSnapshot }
  - { at: 70s, waitFor: thread.stalled, do: pauseProcessing }
  - { at: 80s, waitFor: thread.stalled, do: resumeProcessing }
nemesis:
  from: 2s
  until: 100s
  every: { mean: 8s }
  delayPoints: [start, close, roleChange, install, snapshot, management, backup]
  after: [thread.stalled]
  weights:
    broker.kill: 2
    broker.stop: 2
    cluster.rebalance: 4
    network.partition: 2
    exporting.pause: 1
    processing.pause: 1
    exporter.disable: 1
tolerate:
  - { untested: failed-step, reason: each step waits for a stalled thread and then rarely gets every response }
verify: brief
seeds: { demo: 2, ci: 50, nightly: 5000 }

# A restore ignores the comments in a snapshot's checksum file, but a broker rejects a file whose comments differ.
apiVersion: waggle/v1alpha1
name: restore-of-a-corrupt-checksum-file
question: Can the brokers start after every successful restore from a store that corrupts what is read?
verify: brief
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, replicationFactor: 1, logSegmentSize: 64KiB, backup: { store: simulated } }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 10s }]
exporters: [{ id: records, type: recorder }]
steps:
  - { at: 15s, do: takeSnapshot }
  - { at: 16s, do: takeBackup, backup: 1 }
  - { at: 70s, do: restoreBackup, backup: 1 }
  - { at: 80s, do: restoreBackup, backup: 1 }
  - { at: 90s, do: restoreBackup, backup: 1 }
  - { at: 100s, do: restoreBackup, backup: 1 }
faults:
  - { at: 65s, for: 40s, fault: store.damage, when: read, probability: 30% }
tolerate:
  - { untested: failed-step, reason: a restore that reads a corrupt file must fail }
seeds: { demo: 1, ci: 20, nightly: 100 }

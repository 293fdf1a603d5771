apiVersion: waggle/v1alpha1
name: nemesis-restore-new-partitions
question: Are backups from before, during and after the addition of partitions restored or rejected correctly?
cluster: { preset: small, costs: fast, version: "8.8", partitions: 2, backup: { store: simulated } }
anyMoment: off
processes:
  - { id: order, steps: [{ task: check }, { message: paid, key: order }] }
workload: [{ process: order, rate: 2/s, until: 2m, redeploy: 9s, trickle: 4s }]
exporters: [{ id: archive, type: recorder }]
steps:
  - { at: 10s, do: takeBackup, backup: 1 }
  - { at: 15s, do: request, request: PATCH /cluster, body: '{"brokers":{"add":[3]},"partitions":{"count":4}}' }
  - { at: 19s, do: takeBackup, backup: 2 }
  - { at: 45s, do: takeBackup, backup: 3 }
  - { at: 55s, do: restoreBackup, backup: 3 }
  - { at: 70s, do: request, request: PATCH /cluster, body: '{"partitions":{"count":5}}' }
  - { at: 90s, do: restoreBackup, backup: 2 }
  - { at: 100s, do: restoreBackup, backup: 1 }
nemesis:
  from: 14s
  until: 2m
  every: { mean: 10s }
  weights: { broker.kill: 3, broker.powerLoss: 2, broker.pause: 1, broker.wipe: 1, network.partition: 2 }
tolerate:
  - { untested: failed-step, step: 3, reason: most seeds reject this backup while partitions are being added }
  - { untested: failed-step, step: 7, reason: it restores the backup of step 3 }
verify: brief
seeds: { demo: 5, ci: 5, nightly: 1000 }

# Without costs, each backup reserves the log at the very moment at which `disk-leaks` looks.
apiVersion: waggle/v1alpha1
name: backups-at-each-look
question: Are the short reservations of frequent backups told apart?
cluster: { preset: small, version: generic,
  brokers: 1, partitions: 1, replicationFactor: 1, costs: none, backup: { store: simulated, every: 5s } }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 70s }]
exporters: [{ id: recorder, type: recorder }]
verify: brief

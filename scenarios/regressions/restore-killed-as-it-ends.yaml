apiVersion: waggle/v1alpha1
name: restore-killed-as-it-ends
question: Does a restore count as done if its process is killed after it has removed its marker?
# The third call fetches the only segment. The syncs that follow it take longer than the delay.
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 1
  replicationFactor: 1
  disk: { sync: 50ms }
  backup: { store: simulated, latency: 20ms }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 20s }]
exporters: [{ id: records, type: recorder }]
faults:
  - { after: { event: backup.restoring, nth: 3, delay: 100ms }, fault: broker.kill, for: 1s }
steps:
  - { at: 5s, do: takeBackup, backup: 1 }
  - { at: 10s, do: restoreBackup, backup: 1 }
expect:
  - { that: answer, step: 2, status: 200 }
seeds: { demo: 1, ci: 2, nightly: 20 }

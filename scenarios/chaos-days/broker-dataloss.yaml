# zbchaos dataloss delete and recover, for each broker in turn
apiVersion: waggle/v1alpha1
name: broker-dataloss
question: Does the cluster recover when the brokers lose their volumes one after another?
cluster: { preset: small, costs: fast, version: "8.8", partitions: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 2m }]
exporters: [{ id: archive, type: recorder }]
faults:
  - { at: 10s, fault: broker.wipe, target: { broker: 0 }, for: 15s }
  - { at: 50s, fault: broker.wipe, target: { broker: 1 }, for: 15s }
  - { at: 90s, fault: broker.wipe, target: { broker: 2 }, for: 15s }
expect:
  - { that: figure, name: timeWithoutLeader, max: 30s }
  - { that: figure, name: processingRecovery, max: 30s }
  - { that: figure, name: exportingRecovery, max: 15s }
verify: brief
seeds: { demo: 2, ci: 10, nightly: 200 }

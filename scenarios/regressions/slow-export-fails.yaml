apiVersion: waggle/v1alpha1
name: slow-export-fails
question: Is a retry on time if the failed export call itself took several seconds?
cluster: { preset: small, costs: fast, version: generic, brokers: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 6/m, until: 20s }]
exporters:
  - { id: slow, type: faulty, args: { mode: slow, delay: 5s, mendAfter: 1m, bulk: { size: 1 } } }
faults:
  - { at: 1s, for: 60s, fault: sink.down }
seeds: { demo: 1, ci: 2, nightly: 20 }

# Does the determinism check notice an exporter whose behaviour differs between two runs of one seed?
apiVersion: waggle/v1alpha1
name: nondeterministic-on-purpose
cluster: { preset: small, costs: fast, version: generic, brokers: 1, partitions: 1, replicationFactor: 1 }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 10s }
exporters:
  - { id: odd, type: faulty, args: { mode: nondeterministic } }

# As little as a run can do: start, elect, converge.
apiVersion: waggle/v1alpha1
name: bench-start
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
exporters:
  - { id: prompt, type: recorder }
duration: 1s
tolerate: [{ untested: idle-exporter, reason: the benchmark has no load }]

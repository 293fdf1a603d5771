# Question: is an exporter that forks reported, without the simulator being duplicated?
#
# The child comes back into the host, which ends it there.
apiVersion: waggle/v1alpha1
name: gallery-forks
question: Is an exporter that forks reported, without the simulator being duplicated?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: forks, nth: 100 } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: plugin-contract, exporter: bad, blame: plugin, because: "fork() is not allowed" }
seeds: { demo: 1, ci: 2, nightly: 20 }

# Question: is exporter code that never returns stopped, and distinguished from a slow machine?
#
# Virtual time stands still; after --run-timeout of real time the worker is ended.
apiVersion: waggle/v1alpha1
name: gallery-blocks
question: Is exporter code that never returns stopped, and distinguished from a slow machine?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: blocks, nth: 100 } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: plugin-hang, exporter: bad, blame: plugin, because: "it waits for a signal that never comes" }
seeds: { demo: 1, ci: 1, nightly: 1 }

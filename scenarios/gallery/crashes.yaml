# Question: is a crash in export reported with the exporter, the call and the record?
#
# The worker process dies, the simulator does not.
apiVersion: waggle/v1alpha1
name: gallery-crashes
question: Is a crash in export reported with the exporter, the call and the record?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: crashes, nth: 100 } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: plugin-crash, exporter: bad, blame: plugin, because: "it calls abort()" }
seeds: { demo: 1, ci: 2, nightly: 20 }

# Question: is an exporter that acknowledges only in close detected?
#
# It works in every test that stops the broker, and fills the disk in production.
apiVersion: waggle/v1alpha1
name: gallery-acks-in-close
question: Is an exporter that acknowledges only in close detected?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: acks-in-close } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: liveness, exporter: bad, blame: plugin, because: "nothing closes it" }
seeds: { demo: 1, ci: 5, nightly: 200 }

# Question: is metadata of two megabytes rejected and reported?
#
# The acknowledgement is refused as a whole. This exporter does not look at the answer.
apiVersion: waggle/v1alpha1
name: gallery-metadata-too-large
question: Is metadata of two megabytes rejected and reported?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: metadata, bytes: 2MiB, nth: 20, times: 1 } }
  - { id: good, type: recorder }
expect:
  - { that: violation, invariant: plugin-contract, exporter: bad, blame: plugin, because: "at most one megabyte is taken" }
  - { that: violation, invariant: liveness, exporter: bad, blame: plugin, because: "the refused acknowledgement is not given again" }
seeds: { demo: 1, ci: 5, nightly: 200 }

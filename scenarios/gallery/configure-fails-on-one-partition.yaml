# Question: is the other partition unaffected when configure fails on one?
#
# A broken per-partition setup. The director of partition 1 starts anew after 2, 4, 8, 10 s, on leader
# and followers, until configure works; no record is lost meanwhile.
apiVersion: waggle/v1alpha1
name: gallery-configure-fails-on-one-partition
question: Is the other partition unaffected when configure fails on one?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: fails, in: configure, partitions: [1], mendAfter: 30s } }
  - { id: good, type: recorder }
expect:
  - { that: duplicates.ratio, exporter: good, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 200 }

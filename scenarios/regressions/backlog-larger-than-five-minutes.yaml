# Question: does the run wait for a backlog as long as it keeps shrinking?
#
# The load is three times what the slow exporter takes. It needs more than five minutes behind the load
# to catch up, and catches up: nobody is to blame.
apiVersion: waggle/v1alpha1
name: backlog-larger-than-five-minutes
question: Does the run wait for a backlog as long as it keeps shrinking?
cluster: { preset: small, costs: fast, version: generic, brokers: 1, partitions: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 8m }]
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 1 } }, sink: { latency: 40ms } }
expect:
  - { that: duplicates.ratio, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 50 }

# Question: is the backlog delivered in order after a minute of failing export calls?
#
# The sink rejects everything for a minute. The last back-off is ten seconds, so it is over at 80 s.
apiVersion: waggle/v1alpha1
name: gallery-export-fails-for-a-while
question: Is the backlog delivered in order after a minute of failing export calls?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: fails, from: 10s, mendAfter: 70s } }
  - { id: good, type: recorder }
expect:
  - { that: reached, event: exporter.error, min: 5 }
  - { that: duplicates.ratio, exporter: good, max: 0% }
seeds: { demo: 1, ci: 5, nightly: 200 }

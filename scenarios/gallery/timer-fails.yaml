# Question: does a failing timer stop the exporter director, and does the director restart?
#
# In Zeebe an exception in a scheduled task fails the whole director. It starts anew after a back-off,
# with fresh instances.
apiVersion: waggle/v1alpha1
name: gallery-timer-fails
question: Does a failing timer stop the exporter director, and does the director restart?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: fails, in: timer, nth: 3, delay: 5s, mendAfter: 35s } }
  - { id: good, type: recorder }
expect:
  - { that: logBytes, per: replica, at: end, max: 4MiB }
seeds: { demo: 1, ci: 5, nightly: 200 }

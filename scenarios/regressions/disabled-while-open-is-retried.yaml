# Question: does disabling an exporter that cannot open let the others export?
#
# No record is exported until all exporters are open, so disabling one must also end the attempts to open it.
apiVersion: waggle/v1alpha1
name: disabled-while-open-is-retried
question: Does disabling an exporter that cannot open let the others export?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 2/s, until: 1m }
exporters:
  - { id: stays, type: recorder }
  - { id: lost, type: faulty, args: { mode: fails, in: open, from: 10s } }
faults:
  - { at: 15s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
steps:
  - { at: 35s, do: disableExporter, exporter: lost }
expect: [{ that: reached, event: director.restarted, min: 2 }]
seeds: { demo: 1, ci: 2, nightly: 50 }

# The removed exporter is deleted, and later returns to the configuration of broker 0 only. The
# followers then hold the log for it again, at a position before their latest snapshot.
apiVersion: waggle/v1alpha1
name: deleted-exporter-holds-the-log-again
question: May a follower skip a snapshot because of an exporter that it lacks, but holds the log for?
verify: brief
duration: 3m
cluster: { preset: small, costs: fast, version: "8.8", distributionInterval: 1s }
anyMoment: off
workload: [{ process: one-task, rate: 6/m, until: 3m }]
exporters:
  - { id: returns, type: recorder }
  - { id: stays, type: recorder }
steps:
  - { at: 20s, do: deleteExporter, exporter: returns }
faults:
  - { at: 5s, fault: exporter.unconfigure, exporter: returns, for: 25s }
  - { at: 6s, fault: broker.kill, target: { broker: 0 }, for: 1s }
  - { at: 8s, fault: broker.kill, target: { broker: 1 }, for: 1s }
  - { at: 10s, fault: broker.kill, target: { broker: 2 }, for: 1s }
  - { at: 100s, fault: broker.kill, target: { broker: 0 }, for: 1s }
  - { at: 100s, fault: sink.slow, exporter: returns, latency: 1s, for: 1m }
seeds: { demo: 1, ci: 2, nightly: 10 }

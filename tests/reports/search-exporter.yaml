# An exporter that acknowledges before its sink has stored, beside an honest one whose sink goes down.
apiVersion: waggle/v1alpha1
name: search-exporter
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 6/s, until: 3m }]
exporters:
  - { id: archive, type: recorder, args: { bulk: { size: 100, delay: 1 } } }
  - { id: search, type: faulty, args: { mode: acks-early, from: 70s, mendAfter: 110s, bulk: { size: 5000, delay: 12 } } }
faults:
  - { at: 40s, fault: broker.kill, target: { leaderOf: 1 }, for: 20s }
  - { at: 91s, fault: broker.kill, target: { leaderOf: 1 }, for: 15s }
  - { at: 130s, fault: sink.down, exporter: archive, for: 30s }

# Processing is paused over the restart, so the new leader's first write comes long after its exporter has started.
apiVersion: waggle/v1alpha1
name: throttling-after-a-restart
question: Does a new leader write at the full rate if the log is long but its exporters are up to date?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 1
  replicationFactor: 1
  flowControl:
    write: { enabled: true, limit: 1000, throttling: { enabled: true, acceptableBacklog: 1000, minimumLimit: 5 } }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 90s }]
exporters: [{ id: recorder, type: recorder }]
steps:
  - { at: 40s, do: pauseProcessing }
  - { at: 70s, do: resumeProcessing }
faults: [{ at: 42s, fault: broker.stop, target: { broker: 0 }, for: 1s }]
seeds: { demo: 1, ci: 3, nightly: 100 }

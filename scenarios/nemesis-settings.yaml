# Question: do all invariants hold with unusual settings and operator actions, under faults of any strength?
apiVersion: waggle/v1alpha1
name: nemesis-settings
question: Do all invariants hold with unusual settings and operator actions, under faults of any strength?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 2
  replicationFactor: 3
  network: { latency: 1ms, loss: 1%, duplicate: 1%, reorder: 2% }
  flowControl:
    request:
      algorithm: aimd
      useWindowed: false
      aimd: { requestTimeout: 300ms, initialLimit: 30, minLimit: 2, maxLimit: 100, backoffRatio: 80% }
    append: { enabled: true, fixed: { limit: 64 } }
    write:
      enabled: true
      limit: 400
      rampUp: 10s
      throttling: { enabled: true, acceptableBacklog: 2000, minimumLimit: 50, resolution: 5s }
anyMoment: off
processes:
  - id: order
    steps: [{ timer: wait, after: 900ms }, { task: pack, retries: 2 }]
workload:
  - { process: order, rate: 3/s, until: 3m, poison: 3%, failures: 3%, retryBackoff: 2s, trickle: 1500ms,
      workers: { count: 2, slow: 2%, crash: 1%, restartAfter: 3s } }
  - { process: one-task, burst: { size: 60, every: 20s }, from: 10s, until: 3m, retries: 3 }
exporters:
  - { id: bulky, type: recorder, args: { bulk: { size: 100, delay: 1 } }, sink: { latency: 5ms } }
  - { id: moved, type: recorder }
  - { id: fails, type: faulty, args: { mode: fails, in: export, nth: 20, times: 0, chance: 3, partitions: [1],
      from: 2s, filter: { recordTypes: [COMMAND, COMMAND_REJECTION] } } }
steps:
  - { at: 20s, do: disableExporter, exporter: moved }
  - { at: 40s, do: takeSnapshot, target: { leaderOf: 1 }, partition: 1 }
  - { at: 55s, do: enableExporter, exporter: moved, initializeFrom: bulky }
  - { at: 70s, do: pauseProcessing, target: { followerOf: 2 } }
  - { at: 75s, do: resumeProcessing }
  - { at: 80s, do: pauseExporting }
  - { at: 90s, do: resumeExporting }
  - { at: 100s, do: rebalance }
  - { at: 110s, do: partitionStatus, target: random }
  - { at: 120s, do: exporterStatus }
  - { at: 130s, do: prepareUpgrade, target: { broker: 1 } }
  - { at: 140s, do: resumeProcessing }
  - { at: 140s, do: resumeExporting }
nemesis:
  from: 5s
  until: 3m
  every: { mean: 8s }
  strength: wide
  weights: { all: 1, broker.duplicate: 1, network.messageLoss: 1, broker.powerLossAtWork: 1 }
seeds: { demo: 12, ci: 50, nightly: 5000 }

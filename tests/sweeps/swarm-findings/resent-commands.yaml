# Flow control lets two resent commands pass every 30 s, so one partition always awaits a flush.
apiVersion: waggle/v1alpha1
writtenFor: 0.11.0
name: swarm-shrunk
cluster: { preset: small, partitions: 3, version: "8.10", logSegmentSize: 256KiB, snapshotChunkSize: 1MiB, snapshotPeriod: 70s, disk: { size: 16MiB, sync: 0s, writePerKiB: 20us }, backup: { store: simulated, bandwidth: 32KiB, answers: documented, every: 15s, keep: 1s }, flowControl: { append: { fixed: { limit: 2 } } }, costs: fast, deployments: distributed }
processes: [{ bpmn: resent-commands.bpmn, process: model, answers: [{ for: model, variables: { origin: swarm } }, { for: e53, weight: 3 }, { for: e53, error: FRAUD }, { for: alarm, never: true }] }]
workload: [{ process: model, burst: { size: 4, every: 26s }, timeout: 2s, until: 51s, failures: 20%, cancels: 5%, migrations: 100%, mistakes: 100%, errors: 5%, workers: { count: 4, crash: 5% }, messages: { ttl: 1s, early: 100% }, redeploy: 10s, deleteAfter: 1s }]
exporters:
  - { id: sampler-1, type: sampler, args: { every: 2 } }
  - { id: ndjson-2, type: ndjson, args: { bulk: { size: 10, delay: "1s" }, filter: { valueTypes: [PROCESS_INSTANCE, VARIABLE] } } }
  - { id: faulty-3, type: faulty, sink: { latency: { base: 0s } }, args: { mode: acks-late, delay: "2s", bulk: { size: 50, delay: "20s", memoryLimit: "1MiB" } } }
faults:
  - { fault: network.reorder, at: 11.589615966s, for: 23.591754824s, probability: 4.454%, delay: 4.250346155s }
  - { fault: network.reorder, at: 15.444104202s, for: 20.913344792s, probability: 27.5935%, delay: 4.666980285s }
  - { fault: disk.syncError, at: 22.402412702s, target: { broker: 1 }, for: 25.65717072s, probability: 26.3016% }
  - { fault: network.reorder, at: 47.348844458s, for: 21.811791968s, probability: 35.4553%, delay: 1.383893107s }
  - { fault: broker.powerLossAtWork, at: 51.532312734s, target: { broker: 2 }, for: 28.816715344s }
  - { fault: network.clog, at: 52.239712162s, target: { broker: 0 }, direction: firstToSecond, for: 25.374360824s }
tolerate:
  - { invariant: expectation, blame: configuration, reasonId: records-lost, max: 20, reason: "the drawn sinks and operations may lose records by design" }
  - { invariant: liveness, blame: configuration, reasonId: disks-full, max: 20, reason: "the disks may be too small for the load" }
  - { invariant: export-at-least-once, blame: configuration, reasonId: disks-full, max: 20, reason: "the disks may be too small for the load" }
maxWork: 10000000
heal: coreFirst
verify: brief
minimalLoad: true
duration: 1m
anyMoment: off
steps:
  - { at: 1ms, do: rebalance }
  - { at: 4.705s, do: softPauseExporting }
  - { at: 6.797s, do: pauseProcessing }
  - { at: 8.293s, do: rebalance }
  - { at: 8.76s, do: resumeProcessing, target: { broker: 2 } }
  - { at: 12.701s, do: partitionStatus }
  - { at: 13.968s, do: takeBackup, backup: 65535 }
  - { at: 16.282s, do: resumeExporting }
  - { at: 17.08s, do: deleteBackup, backup: 65536 }
  - { at: 17.28s, do: rebalance }
  - { at: 17.461s, do: backupStatus, backup: 65535 }
  - { at: 19.696s, do: partitionStatus }
  - { at: 23.791s, do: backupStatus, backup: 65535 }
  - { at: 24.471s, do: resumeExporting, target: { broker: 0 } }
  - { at: 27.59s, do: exporterStatus }
  - { at: 31.274s, do: deleteBackup, backup: 65535 }
  - { at: 31.474s, do: pauseExporting }
  - { at: 34.041s, do: deleteBackup, backup: 65535 }
  - { at: 36.656s, do: takeBackup, backup: 65536 }
  - { at: 36.686s, do: pauseExporting }
  - { at: 36.886s, do: exporterStatus }
  - { at: 41.282s, do: partitionStatus }
  - { at: 42.52s, do: backupStatus, backup: 65536 }
  - { at: 43.815s, do: takeBackup, backup: 65537 }
  - { at: 44.703s, do: listBackups }
  - { at: 44.733s, do: partitionStatus }
  - { at: 46.456s, do: partitionStatus }
  - { at: 46.702s, do: backupStatus, backup: 65537 }
  - { at: 46.732s, do: partitionStatus }
  - { at: 49.358s, do: resumeProcessing }

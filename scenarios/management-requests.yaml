# Question: how does the management API respond, in a healthy cluster and with a broker down?
#
# A step without a target calls a gateway, which sends nothing unless every partition has its leader
# and all its followers. A step with a target calls that broker. The responses are in results.json
# and in the timeline.
apiVersion: waggle/v1alpha1
name: management-requests
question: How does the management API respond, in a healthy cluster and with a broker down?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 5m }
exporters:
  - { id: steady, type: recorder }
  - { id: moved, type: recorder }
  - { id: named, type: ndjson }
faults:
  - { at: 2m, fault: broker.kill, target: { broker: 0 }, for: 20s }
steps:
  - { at: 10s, do: softPauseExporting }                                           # 1
  - { at: 20s, do: partitionStatus }                                              # 2
  - { at: 30s, do: resumeExporting }                                              # 3
  - { at: 40s, do: disableExporter, exporter: moved }                             # 4
  - { at: 60s, do: exporterStatus }                                               # 5
  - { at: 70s, do: enableExporter, exporter: steady }                             # 6, already enabled
  - { at: 75s, do: enableExporter, exporter: moved, initializeFrom: named }       # 7, source of another type
  - { at: 80s, do: enableExporter, exporter: moved, initializeFrom: steady }      # 8
  - { at: 90s, do: prepareUpgrade, target: { broker: 1 } }                        # 9
  - { at: 95s, do: resumeProcessing, target: { broker: 1 } }                      # 10
  - { at: 96s, do: resumeExporting, target: { broker: 1 } }                       # 11
  - { at: 125s, do: pauseExporting }                                              # 12, broker 0 is down
  - { at: 126s, do: takeSnapshot, target: { broker: 0 } }                         # 13
  - { at: 127s, do: exporterStatus }                                              # 14
  - { at: 128s, do: disableExporter, exporter: named }                            # 15, retried until it is up
  - { at: 3m, do: rebalance }                                                     # 16
  - { at: 200s, do: partitionStatus }                                             # 17
expect:
  - { that: answer, step: 1, status: 204, min: 1, max: 1 }
  - { that: answer, step: 2, status: 200, json: { '*.exporterPhase': SOFT_PAUSED }, min: 3, max: 3, because: every replica was asked }
  - { that: answer, step: 3, status: 204 }
  - { that: answer, step: 4, status: 202, json: { plannedChanges.0.operation: PARTITION_DISABLE_EXPORTER }, min: 1, max: 1 }
  - { that: answer, step: 4, status: 502, max: 0, because: the first change waits until broker 0 has heard the others }
  - { that: answer, step: 5, status: 200, json: { 1: { exporterId: moved, status: DISABLED } } }
  - { that: answer, step: 6, status: 400, body: enabled already }
  - { that: answer, step: 7, status: 400, body: of another type }
  - { that: answer, step: 8, status: 202, json: { plannedChanges.0.operation: PARTITION_ENABLE_EXPORTER } }
  - { that: answer, step: 9, status: 200, json: { '*': { streamProcessorPhase: PAUSED, exporterPhase: PAUSED } } }
  - { that: answer, step: 10, status: 200, json: { '*.exporterPhase': PAUSED }, because: only processing goes on }
  - { that: answer, step: 11, status: 200, json: { '*.exporterPhase': EXPORTING } }
  - { that: answer, step: 12, status: 500, body: topology is incomplete }
  - { that: answer, step: 13, status: 0, because: nobody is there to answer }
  - { that: answer, step: 14, status: 502 }
  - { that: answer, step: 15, status: 502, min: 5 }
  - { that: answer, step: 15, status: 202, min: 1, max: 1 }
  - { that: answer, step: 16, status: 200 }
  - { that: answer, step: 17, status: 200, json: { '*.exporterPhase': EXPORTING }, min: 3, max: 3, because: nothing was paused by the call that failed }
  - { that: reached, event: exporting.paused, min: 1 }
seeds: { demo: 2, ci: 20, nightly: 200 }

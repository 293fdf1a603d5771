# Each fault that only a search engine can have: faults_fire.py wants their effects.
apiVersion: waggle/v1alpha1
name: all-faults-search
cluster: { preset: small, costs: fast, version: generic, brokers: 1, partitions: 1, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 50s, trickle: 4s }]
exporters: [{ id: records, type: elasticsearch, args: { bulk: { delay: 1 } } }, { id: webapps, type: camunda }]
faults:
  - { at: 0s, for: 1s, fault: service.templateRefused }
  - { at: 0s, for: 8s, fault: service.notAcknowledged }
  - { at: 0s, for: 10s, fault: service.noAutoCreate }
  - { at: 12s, for: 4s, fault: service.itemBusy, probability: 50% }
  - { at: 17s, for: 4s, fault: service.itemError, probability: 50% }
  - { at: 22s, for: 4s, fault: service.documentMissing, probability: 100% }
  - { at: 27s, for: 4s, fault: service.versionConflict, probability: 100% }
  - { at: 32s, for: 4s, fault: service.lateRefresh }
  - { at: 36s, for: 3s, fault: service.partialFailure, probability: 50% }
  - { at: 36s, for: 3s, fault: service.unevenRefresh }
  - { at: 40s, fault: service.rollover }
  - { at: 45s, fault: service.templateLoss }
  - { at: 50s, fault: service.expire }
expect:
  - { that: violation, invariant: operator-view, blame: sink, because: an index was deleted }

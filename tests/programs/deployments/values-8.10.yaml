global:
  opensearch: { enabled: true }
  multiregion: { regions: 1 }
optimize: { enabled: true }
orchestration:
  image: { tag: 8.10 }
  clusterSize: "3"
  partitionCount: "2"
  pvcSize: 1.2Ti
  index: { prefix: eu, replicas: 2 }
  history:
    rolloverInterval: 1M
    rolloverBatchSize: 50
    retention: { enabled: true, minimumAge: 90d, usageMetricsMinimumAge: 730d }
  data:
    snapshotPeriod: PT10M
    secondaryStorage:
      opensearch: { auth: { secret: { inlineSecret: sesame-inline } } }
  env:
    - { name: CAMUNDA_DATA_SECONDARYSTORAGE_OPENSEARCH_BULK_SIZE, value: "{{ .Values.bulk }}" }
    - { name: CAMUNDA_DATA_EXPORTERS_OPENSEARCH_ARGS_BULK_MEMORYLIMIT, value: 4MB }
    - { name: ZEEBE_BROKER_CLUSTER_PARTITIONSCOUNT, value: "9" }
    - name: ZEEBE_BROKER_EXPORTERS_OPENSEARCH_ARGS_AUTHENTICATION_PASSWORD
      valueFrom: { secretKeyRef: { name: search, key: password } }
  extraConfiguration:
    - file: limits.yaml
      content: |
        camunda.processing.flow-control.write:
          enabled: true
          limit: 4000
          throttle: { enabled: true, resolution: PT30S }
    - file: draft.yaml
      springImport: false
      content: "camunda.cluster.size: 7"
bulk: 250

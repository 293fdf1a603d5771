---
apiVersion: v1
kind: Secret
metadata: { name: search }
stringData: { password: sesame-secret }
---
# Source: a template that rendered nothing
---
apiVersion: v1
kind: ConfigMap
metadata: { name: gateway-settings }
data:
  application.yaml: "zeebe.broker.cluster.partitionsCount: 9"
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: zeebe-gateway }
spec:
  template:
    spec:
      containers: [{ name: gateway, image: "camunda/zeebe:8.7.4" }]
      volumes: [{ name: config, configMap: { name: gateway-settings } }]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: broker-settings
  labels: { team: shop, team: shop }
data:
  start.sh: exec broker
  broker.yaml: |
    spring.config.import: optional:file:/usr/local/zeebe/config/disk.yaml
    zeebe:
      broker:
        cluster: { nodeId: "${NODE:}", partitionsCount: "2", replicationFactor: "3" }
        exporters:
          east:
            className: io.camunda.zeebe.exporter.ElasticsearchExporter
            args: { url: "https://zeebe:sesame-url@east.invalid", bulk: { size: 10, delay: 2 } }
          west:
            className: io.camunda.zeebe.exporter.ElasticsearchExporter
            args: { url: "https://west.invalid", index: { create-template: false } }
  disk.yaml: |
    zeebe.broker.data: { logSegmentSize: 64MB, diskUsageCommandWatermark: 0.75 }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: tuning }
data: { BULK: "30", period: 15m }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: zeebe }
spec:
  replicas: 3
  template:
    spec:
      containers:
        - { name: sidecar, image: busybox }
        - name: zeebe
          image: registry.invalid:5000/camunda/zeebe:8.7.4@sha256:00
          envFrom: [{ configMapRef: { name: tuning } }]
          env:
            - { name: ZEEBE_BROKER_EXPORTERS_EAST_ARGS_BULK_SIZE, value: "$(BULK)0" }
            - name: ZEEBE_BROKER_DATA_SNAPSHOTPERIOD
              valueFrom: { configMapKeyRef: { name: tuning, key: period } }
          volumeMounts:
            - name: config
              subPath: broker.yaml
              mountPath: /usr/local/zeebe/config/application.yaml
      volumes: [{ name: config, configMap: { name: broker-settings } }]
  volumeClaimTemplates:
    - { metadata: { name: logs }, spec: { resources: { requests: { storage: 1Gi } } } }
    - { metadata: { name: data }, spec: { resources: { requests: { storage: 16Gi } } } }

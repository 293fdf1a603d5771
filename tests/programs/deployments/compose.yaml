x-cluster: &cluster
  CAMUNDA_CLUSTER_SIZE: 2
  CAMUNDA_CLUSTER_PARTITION_COUNT: ${PARTITIONS:-2}
  CAMUNDA_CLUSTER_REPLICATIONFACTOR: 1
x-broker: &broker
  image: camunda/camunda:${RELEASE:-8.8.5}
  configs: [{ source: settings, target: /usr/local/camunda/config/application.yaml }]
services:
  prepare: { image: "camunda/camunda:8.8.5", entrypoint: [chown, "1001", /data] }
  first:
    <<: *broker
    environment:
      <<: *cluster
      CAMUNDA_CLUSTER_REPLICATIONFACTOR: 2
      ZEEBE_BROKER_EXPORTERS_CAMUNDAEXPORTER_ARGS_BULK_SIZE: 20
      SEARCH_PASSWORD: sesame-compose
      DELAY: 3s
  second: { <<: *broker, environment: *cluster }
  search: { image: elasticsearch, environment: [discovery.type=single-node] }
configs:
  settings:
    content: |
      camunda.data.secondary-storage:
        type: elasticsearch
        elasticsearch: { url: "http://search.invalid", password: "$${SEARCH_PASSWORD}" }
      zeebe.broker.exporters:
        CamundaExporter:
          className: io.camunda.exporter.CamundaExporter
          args:
            createSchema: false
            bulk: { delay: "$${DELAY:1s}" }
            index: { shouldWaitForImporters: false }
        kafka:
          className: example.Kafka
          jarPath: /exporters/kafka.jar
          args: { login: "user zeebe with $${SEARCH_PASSWORD}" }

# Helm values of a small cluster with Elasticsearch, for `waggle capacity`.
global:
  image: { tag: 8.7.5 }
zeebe:
  clusterSize: "3"
  partitionCount: "3"
  replicationFactor: "3"
  pvcSize: 32Gi

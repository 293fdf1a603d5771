global:
  image: { tag: 8.6.12 }
  elasticsearch: { prefix: shop, auth: { username: zeebe, password: sesame-values } }
zeebe:
  clusterSize: "4"
  partitionCount: 2
  pvcSize: 48Gi
  resources: { limits: { memory: 4Gi } }
  retention: { enabled: true, minimumAge: 7d }
operate: { enabled: false }

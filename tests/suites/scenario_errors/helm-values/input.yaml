zeebe:
  clusterSize: "3"

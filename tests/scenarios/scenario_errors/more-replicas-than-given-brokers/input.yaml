apiVersion: waggle/v1alpha1
name: more-replicas-than-given-brokers
cluster: { brokers: 3, replicationFactor: 5 }
workload: [{ process: one-task, rate: 10/s, until: 1m }]
exporters: [{ id: e, type: recorder }]

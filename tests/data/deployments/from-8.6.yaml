apiVersion: waggle/v1alpha1
name: from-8.6
workload: [{ process: one-task, rate: 5/s, until: 10s }]
exportersFrom: application-8.6.yaml
exporters: [{ id: elasticsearch, type: elasticsearch }]

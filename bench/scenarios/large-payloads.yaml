# One hour at 150 instances/s with payloads of 32 KiB: about 19 million records and 60 GB of documents.
apiVersion: waggle/v1alpha1
name: bench-large-payloads
cluster: { costs: fast, version: generic, preset: zeebe, partitions: 3, disk: { size: 32GiB } }
anyMoment: off
workload: [{ process: one-task, rate: 150/s, variables: 32KiB, until: 1h }]
exporters: [{ id: es, type: elasticsearch }]

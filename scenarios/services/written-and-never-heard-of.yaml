# Question: Can a sink hold duplicates although no record was exported twice?
#
# Yes. The sink stores a bulk and its answer is lost, so the exporter has to send it again. No
# broker fails, and the cluster counts no duplicate.
apiVersion: waggle/v1alpha1
name: written-and-never-heard-of
question: Can a sink hold duplicates although no record was exported twice?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 2/s, until: 30s }]
services: [{ id: events, type: topic }]
exporters: [{ id: bulk, type: recorder, sink: { service: events }, args: { bulk: { size: 10 } } }]
faults:
  - after: { event: http.served, nth: 20 }
    fault: service.answerLoss
    probability: 100%
    for: 5ms
expect:
  - { that: duplicates.ratio, max: 0% }
  - { that: service, service: events, figure: storedTwice, min: 1, max: 10 }
  - { that: records, figure: storedTwice, min: 1, max: 10 }
seeds: { demo: 1, ci: 10, nightly: 500 }

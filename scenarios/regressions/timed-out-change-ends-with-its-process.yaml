# A forced removal times out at the paused broker 1, and is lost when that broker is killed. It must
# block other changes neither while the broker is down nor after its restart.
apiVersion: waggle/v1alpha1
name: timed-out-change-ends-with-its-process
question: Are changes accepted again once a request that has timed out is lost with its broker's process?
verify: brief
cluster: { preset: small, costs: fast, version: generic, brokers: 4, partitions: 1, replicationFactor: 4 }
anyMoment: off
exporters: [{ id: recorder, type: recorder }]
workload: [{ process: one-task, rate: 2/s, until: 50s }]
steps:
  - { at: 5s, do: request, request: "POST /cluster/brokers?force=true", body: '[1,3]' }
  - { at: 25s, do: disableExporter, exporter: recorder }
  - { at: 45s, do: enableExporter, exporter: recorder }
faults:
  - { at: 4s, fault: broker.pause, target: { broker: 1 }, for: 22s }
  - { at: 23s, fault: broker.kill, target: { broker: 1 }, for: 5s }
expect:
  - { that: answer, step: 1, status: 502 }
  - { that: answer, step: 2, status: 202 }
  - { that: answer, step: 3, status: 202 }
seeds: { demo: 1, ci: 2, nightly: 10 }

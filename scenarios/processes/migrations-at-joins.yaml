# Instances are migrated while one path waits at a joining gateway, or while completed activities can be compensated.
apiVersion: waggle/v1alpha1
name: migrations-at-joins
question: Do waiting paths and compensation subscriptions move with their instance, also over a failover?
cluster: { preset: small, costs: fast, version: "8.8" }
anyMoment: off
processes: [{ bpmn: loan.bpmn }, { bpmn: trip.bpmn }]
workload:
  - { process: loan, rate: 4/s, until: 20s, migrations: 100%, failures: 25% }
  - { process: trip, rate: 4/s, until: 20s, migrations: 100%, failures: 25% }
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 12s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
expect:
  - { that: coverage, name: EVENT.PROCESS_INSTANCE.SEQUENCE_FLOW_DELETED }
  - { that: coverage, name: EVENT.COMPENSATION_SUBSCRIPTION.MIGRATED }
seeds: { demo: 1, ci: 3, nightly: 200 }

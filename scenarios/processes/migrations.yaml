# Running instances move to a copy of their process with other IDs, and later to a revised process that has another
# timer and one more task. Clients also repeat, skip, add and terminate elements, and some of their commands are invalid.
apiVersion: waggle/v1alpha1
name: migrations
question: Do migrated and modified instances stay consistent and finish, also over a failover?
cluster: { preset: small, costs: fast, version: "8.8", partitions: 2 }
anyMoment: off
processes:
  - { bpmn: permit.bpmn, process: permit }
  - { bpmn: permit.bpmn, process: revised-permit }
  - { bpmn: permit.bpmn, process: site-visit }
workload:
  - { process: permit, rate: 4/s, until: 15s, trickle: 4s, migrations: 80%, modifications: 60%, failures: 25%, mistakes: 10% }
  - { process: permit, rate: 3/s, from: 15s, until: 22s, migrations: 80%, migrateTo: revised-permit, modifications: 30% }
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 12s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
expect:
  - { that: coverage, name: EVENT.PROCESS_INSTANCE_MIGRATION.MIGRATED }
  - { that: coverage, name: EVENT.PROCESS_INSTANCE_MODIFICATION.MODIFIED }
  - { that: coverage, name: EVENT.PROCESS_INSTANCE.ANCESTOR_MIGRATED }
  - { that: coverage, name: EVENT.JOB.MIGRATED }
  - { that: coverage, name: EVENT.VARIABLE.MIGRATED }
  - { that: coverage, name: EVENT.TIMER.MIGRATED }
  - { that: coverage, name: EVENT.MESSAGE_SUBSCRIPTION.MIGRATED }
seeds: { demo: 1, ci: 3, nightly: 200 }

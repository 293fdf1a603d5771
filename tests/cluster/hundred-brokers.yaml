# Does a cluster of a hundred brokers load, run and come to rest?
apiVersion: waggle/v1alpha1
name: hundred-brokers
cluster: { preset: small, costs: fast, version: generic, brokers: 100, partitions: 40, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 40s }
exporters:
  - { id: first, type: recorder }
faults:
  - { at: 5s, fault: broker.kill, target: { broker: 99 }, for: 5s }
  - { at: 10s, fault: network.partition, between: [[0, 64, 99], [1, 63, 65]], for: 10s }
  - { at: 25s, fault: network.clog, target: { broker: 70 }, direction: firstToSecond, for: 2s }
tolerate:
  - { untested: idle-fault, reason: the faults test high broker numbers; those brokers have no replica }

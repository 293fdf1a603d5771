# Question: does a replica count as intact if its broker's disk was damaged before it joined?
#
# Broker 2 cannot leave until its failed replica is wiped. That is safe only if three of the four members hold the log,
# and one of them is broker 4, whose disk was damaged while it had no replica.
apiVersion: waggle/v1alpha1
name: damaged-broker-joins
question: Does a replica count as intact if its broker's disk was damaged before it joined?
cluster: { partitions: 2 }
faults:
  - { at: 1s, fault: disk.misdirectedWrite, target: { broker: 2 }, for: 10s, budget: keep, writes: 59 }
  - { at: 3s, fault: disk.misdirectedWrite, target: { broker: 4 }, for: 10s, budget: keep }
steps:
  - { at: 2s, do: request, request: "POST /cluster/brokers?replicationFactor=3", body: "[0,1,3,4]" }
expect:
  - { that: answer, step: 1, status: 202 }
verify: brief
seeds: { demo: 3, ci: 10, nightly: 100 }

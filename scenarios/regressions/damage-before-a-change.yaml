# Question: does the fault budget allow for the members that a partition will have?
#
# Broker 4 has no replica when its disk is to be damaged. It later joins the partition in which broker 2 has a damaged
# replica, and two of four members are no majority. The later faults must therefore do no damage.
apiVersion: waggle/v1alpha1
name: damage-before-a-change
question: Does the fault budget allow for the members that a partition will have?
cluster: { preset: small, costs: fast, version: generic, partitions: 2 }
anyMoment: off
faults:
  - { at: 1s, fault: disk.misdirectedWrite, target: { broker: 2 }, for: 10s, budget: keep, writes: 59 }
  - { at: 3s, fault: disk.misdirectedWrite, target: { broker: 4 }, for: 10s, budget: keep }
  - { at: 14s, fault: disk.bitRot, target: { broker: 4 }, for: 1s, budget: keep, process: running }
steps:
  - { at: 2s, do: request, request: "POST /cluster/brokers?replicationFactor=3", body: "[0,1,3,4]" }
expect:
  - { that: answer, step: 1, status: 202 }
tolerate:
  - { untested: idle-fault, fault: 3, reason: the fault budget must spare this broker }
verify: brief
seeds: { demo: 3, ci: 10, nightly: 100 }

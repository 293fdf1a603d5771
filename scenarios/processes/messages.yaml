# Question: do messages reach the instances that wait for them, on whichever partition, when nothing fails?
#
# A message and the instance that wants it are on the same partition by chance only: one in three.
# Some messages come before their instance waits, some come twice, some instances share a key.
apiVersion: waggle/v1alpha1
name: messages
question: Do messages reach the instances that wait for them, on whichever partition, when nothing fails?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 3, replicationFactor: 3 }
anyMoment: off
processes:
  - id: order
    steps:
      - { task: charge, type: payment }
      - { message: paid, key: order }
      - parallel: dispatch
        branches:
          - [{ message: packed, key: order }]
          - [{ task: bill, type: payment }, { message: received, key: order }]
  - id: ticket
    steps: [{ message: answered, key: ticket }]
workload:
  - { process: order, rate: 2/s, until: 2m, messages: { ttl: 40s, early: 30% } }
  - { process: ticket, rate: 3/s, until: 2m, messages: { shared: 20%, repeats: 20% } }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
seeds: { demo: 2, ci: 20, nightly: 1000 }

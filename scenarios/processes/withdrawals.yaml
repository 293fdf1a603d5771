# Question: do interrupting and non-interrupting message boundary events work across partitions when nothing fails?
#
# An order may be withdrawn while it is packed, and asked about while it waits for its payment: once, or
# several times. The messages that nobody waits for any more go unheard.
apiVersion: waggle/v1alpha1
name: withdrawals
question: Do interrupting and non-interrupting message boundary events work across partitions when nothing fails?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 3, replicationFactor: 3 }
anyMoment: off
processes:
  - id: order
    steps:
      - subprocess: fulfil
        steps: [{ task: pack }, { timer: cool-off, after: 3s }, { task: ship, type: mail }]
        boundary:
          - { message: withdrawn, key: order, steps: [{ task: refund, type: payment }] }
          - { message: asked, key: order, interrupting: false, steps: [{ task: answer, type: mail }] }
      - task: inspect
        forEach: items
        item: each
        output: findings
        result: finding
      - user: rate
        forEach: items
        output: ratings
        result: rating
        sequential: true
        boundary:
          - { message: enough, key: order }
          - { message: helped, key: order, interrupting: false, steps: [{ task: thank }] }
          - { timer: late, after: 6s }
workload:
  - { process: order, rate: 1/s, until: 2m, failures: 2%, cancels: 3%, messages: { ttl: 20s, early: 30%, shared: 10% } }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
seeds: { demo: 2, ci: 20, nightly: 1000 }

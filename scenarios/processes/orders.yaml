# Question: do processes with timers, splits and several tasks run as they should when nothing fails?
apiVersion: waggle/v1alpha1
name: orders
question: Do processes with timers, splits and several tasks run as they should when nothing fails?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
processes:
  - id: order
    steps:
      - { task: charge, type: payment }
      - choose: size
        variable: parcels
        cases:
          - { equals: 1, steps: [{ task: envelope }] }
          - { equals: 2, steps: [{ timer: consolidate, after: 2s }, { task: crate, retries: 5 }] }
        otherwise: [{ task: pallet }]
      - parallel: dispatch
        branches:
          - [{ task: pack }, { timer: cool-off, after: 5s }]
          - [{ task: bill, type: payment }]
  - id: reminder
    steps: [{ timer: wait, after: 1500ms }, { task: remind, type: mail }]
workload:
  - { process: order, rate: 3/s, until: 2m, failures: 2%, retryBackoff: 4s }
  - { process: reminder, rate: 2/s, until: 2m, variables: 1KiB }
  - { process: one-task, rate: 2/s, until: 2m }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
seeds: { demo: 2, ci: 20, nightly: 1000 }

# Question: do instances that are cancelled, interrupted, repeated and broken end as they should over failovers?
apiVersion: waggle/v1alpha1
name: claims-over-failovers
question: Do instances that are cancelled, interrupted, repeated and broken end as they should over failovers?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
processes:
  - id: claim
    steps:
      - task: register
        boundary:
          - { timer: remind, after: 300ms, interrupting: false, steps: [{ task: nudge, type: mail }] }
      - subprocess: assess
        steps:
          - task: photo
            type: inspect
            forEach: photos
            item: photo
            boundary: [{ timer: dark, after: 100ms, steps: [] }]
          - { user: approve }
        boundary:
          - { timer: overdue, after: 4s, steps: [{ task: escalate, type: mail }] }
          - { error: fraud, code: FRAUD, steps: [{ task: police, type: mail, retries: 1 }] }
          - { error: other, steps: [] }
      - parallel: settle
        branches:
          - [{ task: pay, type: bank, boundary: [{ error: refused, code: REFUSED, steps: [{ timer: wait, after: 1s }] }] }]
          - - subprocess: letter
              forEach: recipients
              sequential: true
              boundary: [{ timer: enough, after: 1500ms, steps: [{ task: apologize, type: mail }] }]
              steps: [{ task: write, type: mail }, { timer: post, after: 200ms }]
  - id: watch
    steps: [{ timer: look, after: 900ms }, { user: confirm, boundary: [{ timer: late, after: 2s }] }]
workload:
  - { process: claim, rate: 2/s, until: 2m, cancels: 4%, errors: 4%, failures: 2%, poison: 2% }
  - { process: watch, rate: 2/s, until: 2m, variables: 32KiB }
  - { process: one-task, rate: 1/s, until: 2m }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
faults:
  - { at: 20s, fault: broker.kill, target: { leaderOf: 1 }, for: 10s }
  - { at: 50s, fault: broker.kill, target: { leaderOf: 2 }, for: 10s }
  - { at: 80s, fault: broker.powerLoss, target: { leaderOf: 1 }, for: 8s }
seeds: { demo: 2, ci: 20, nightly: 1000 }

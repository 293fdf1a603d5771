# Question: do messages expire, and are lost commands between partitions repeated, after processing was paused?
#
# The restart at the end would repair a scheduled task that had stopped, so the calm period before it must show that.
apiVersion: waggle/v1alpha1
name: calm-after-a-pause
question: Do messages expire, and are lost commands between partitions repeated, after processing was paused?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 2, replicationFactor: 3, deployments: distributed }
anyMoment: off
processes:
  - id: ticket
    steps: [{ message: answered, key: ticket }]
workload:
  - { process: ticket, rate: 1/s, until: 5m, redeploy: 10s, cancels: 30%, messages: { ttl: 10s } }
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 5s, fault: network.messageLoss, messages: commands, for: 50s }
  - { at: 50s, fault: processing.pause, for: 25s }
  - { at: 290s, fault: cluster.powerLoss, for: 5s }
seeds: { demo: 1, ci: 5, nightly: 200 }

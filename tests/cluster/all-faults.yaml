# Does every fault of the table happen, and have its effect?
apiVersion: waggle/v1alpha1
name: all-faults
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 2, replicationFactor: 3 }
anyMoment: off
workload:
  - { process: one-task, rate: 20/s, until: 4m, failures: 3% }
exporters:
  - { id: first, type: recorder }
  - { id: second, type: recorder, args: { bulk: { size: 50, delay: 1 } } }
faults:
  - { at: 5s, fault: network.latency, latency: 5ms, for: 10s }
  - { at: 10s, fault: broker.kill, target: { leaderOf: 1 }, for: 5s }
  - { at: 25s, fault: broker.stop, target: { followerOf: 1 }, for: 5s }
  - { at: 40s, fault: disk.tornWrites, probability: 100%, target: all, for: 100s }
  - { at: 45s, fault: broker.powerLoss, target: { leaderOf: 2 }, for: 5s }
  - { at: 60s, fault: cluster.powerLoss, for: 5s }
  - { at: 80s, fault: network.partition, target: { leaderOf: 1 }, for: 15s }
  - { at: 105s, fault: network.loss, probability: 10%, for: 10s }
  - { at: 120s, fault: network.duplicate, probability: 20%, for: 10s }
  - { at: 135s, fault: network.reorder, probability: 20%, delay: 20ms, for: 10s }
  - { at: 150s, fault: exporter.error, exporter: first, for: 10s }
  - { at: 165s, fault: sink.down, exporter: second, for: 10s }
  - { at: 180s, fault: sink.slow, exporter: first, latency: 50ms, for: 10s }
  - { at: 100s, fault: cluster.rebalance }
  - { at: 95s, fault: network.messageLoss, messages: exporterState, for: 30s }
  - { at: 100s, fault: broker.powerLossAtWork, target: { broker: 2 }, job: snapshot, for: 62s }
  - { at: 40s, fault: exporter.unconfigure, exporter: second, for: 15s }
  - { at: 185s, fault: exporter.disable, exporter: first, for: 10s }
  - { at: 200s, fault: cluster.powerLoss, for: 5s }
  - { at: 215s, fault: exporting.pause, for: 5s }
  - { at: 222s, fault: exporting.softPause, for: 5s }
  - { at: 229s, fault: processing.pause, for: 3s }
  - { at: 190s, fault: processing.error, target: all, for: 5s }
  - { at: 190s, fault: client.unknownKeys, target: { broker: 0 }, for: 5s }
  - { at: 207s, fault: disk.callError, target: { broker: 1 }, probability: 50%, for: 3s }
  - { at: 211s, fault: broker.crashAtCall, target: { broker: 1 }, probability: 100%, for: 1s }
  - { at: 239s, fault: broker.threadStall, target: { leaderOf: 1 }, thread: processor, for: 8s }
  - { at: 233s, fault: broker.lateNotes, target: all, delay: 20ms, for: 5s }

apiVersion: waggle/v1alpha1
name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]
faults:
  - { at: 1m, fault: network.loss, probability: 150% }
  - { at: 1m, fault: network.loss, latency: 5ms }
  - { at: 1m, fault: network.messageLoss, messages: everything }
  - { at: 1m, fault: broker.powerLossAtWork, target: all, job: 3 }
  - { after: { event: role.leader, delay: -1s }, fault: broker.kill }
  - { after: { event: role.leader, wait: 1s }, fault: broker.kill }

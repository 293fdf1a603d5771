# ack-soundness (blame: plugin) at 0.015s: exporter e on broker 0 acknowledged position 1 while record 1 was not durable in its sink
# Shrunk from lossy, seed 1, which had 0 faults.
# waggle replay shrunk.yaml --seed 1
apiVersion: waggle/v1alpha1
name: lossy-shrunk
cluster: { brokers: 1, replicationFactor: 1 }
workload: [{ process: one-task, rate: 6/m, until: 1s }]
exporters: [{ id: e, type: faulty, args: { mode: acks-early } }]
verify: brief

# Question: does an instance finish if a modification terminates its compensation throw event?
#
# The modification races with the event's listener. A handler that is already running completes
# without its subscription, and one whose activation is still in the log does not start.
apiVersion: waggle/v1alpha1
name: terminated-compensation
question: Does an instance finish if a modification terminates its compensation throw event?
verify: brief
cluster: { preset: small, costs: fast, version: generic,
  brokers: 1, partitions: 1, replicationFactor: 1, maxCommandsInBatch: 1, network: { latency: { base: 1ms, jitter: 40ms } } }
anyMoment: off
processes: [{ bpmn: terminated-compensation.bpmn, process: booking }]
workload: [{ process: booking, rate: 40/s, until: 10s, modifications: 100% }]
seeds: { demo: 1, ci: 2, nightly: 10 }

# Question: does an invalid return value from close prevent other exporters from closing?
#
# A graceful stop closes all exporters, in order.
apiVersion: waggle/v1alpha1
name: gallery-garbage-in-close
question: Does an invalid return value from close prevent other exporters from closing?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 1, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 40s }]
exporters:
  - { id: bad, type: faulty, args: { mode: garbage, in: close } }
  - { id: good, type: recorder }
faults:
  - { at: 20s, fault: broker.stop, target: { leaderOf: 1 }, for: 10s }
expect:
  - { that: violation, invariant: plugin-contract, exporter: bad, blame: plugin, because: "42 is no result" }
seeds: { demo: 1, ci: 5, nightly: 200 }

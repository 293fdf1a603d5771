# Question: May a disabled exporter keep its position while its director waits for a thread?
#
# Five directors share two threads, and each `open` blocks one for 30 s. A director that has failed
# removes the position only when it restarts. `configuration-fidelity` reported that as a violation.
apiVersion: waggle/v1alpha1
name: disabled-while-director-waits
question: May a disabled exporter keep its position while its director waits for a thread?
cluster: { preset: small, costs: fast, version: "8.9", brokers: 1, partitions: 5, replicationFactor: 1 }
anyMoment: off
workload: [{ process: one-task, rate: 3/s, until: 2m }]
exporters: [{ id: rdbms, type: rdbms }]
steps:
  - { at: 70s, do: disableExporter, exporter: rdbms }
  - { at: 85s, do: takeSnapshot }
  - { at: 115s, do: takeSnapshot }
faults:
  - { after: { event: http.answered, nth: 10 }, fault: broker.kill, for: 1s }
  - { after: { event: http.answered, nth: 10 }, fault: service.blackHole, for: 2m }
expect: [{ that: reached, event: http.unanswered, min: 4 }]
verify: brief
seeds: { demo: 1, ci: 5, nightly: 100 }

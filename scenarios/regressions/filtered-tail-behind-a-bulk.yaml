# Question: is an exporter checked only against the records it accepts when the last records are filtered out?
#
# Records that a filter refuses move a position only when nothing is in flight: behind a bulk that is not
# flushed yet they never do, and nobody may wait for that.
apiVersion: waggle/v1alpha1
name: filtered-tail-behind-a-bulk
question: Is an exporter checked only against the records it accepts when the last records are filtered out?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 1/s, until: 1m }]
exporters:
  - { id: commands, type: recorder, args: { bulk: { size: 100, delay: 30 }, filter: { recordTypes: [COMMAND] } } }
expect:
  - { that: reached, event: exporter.flush, min: 5 }
seeds: { demo: 1, ci: 20, nightly: 500 }

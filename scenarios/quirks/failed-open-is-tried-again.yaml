# Question: what happens to the other exporters while one exporter's failing open is retried?
#
# Zeebe 8.6 opens the same instance again, with growing waits up to 10 s, and keeps its director: the failure
# passes by itself, where any other one ends exporting for good (director-stays-down). As documented the
# director fails too, and starts again with new instances. Either way nobody gets a record before.
apiVersion: waggle/v1alpha1
name: failed-open-is-tried-again
question: What happens to the other exporters while one exporter's failing open is retried?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [director-stays-down, failed-open-is-tried-again] }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 2m }
exporters:
  - { id: late, type: faulty, args: { mode: open-fails, mendAfter: 40s } }
  - { id: healthy, type: recorder }
expect:
  - { that: reached, event: director.restarted, max: 1, because: the director does not fail }
seeds: { demo: 1, ci: 5, nightly: 50 }

# Question: does an exporter get back the metadata that it stored during a soft pause?
#
# It acknowledges with metadata, then without. As documented the metadata stays; Zeebe 8.6 drops it and
# stores the newer position with the metadata from before the pause.
apiVersion: waggle/v1alpha1
name: remembered-metadata-forgotten
question: Does an exporter get back the metadata that it stored during a soft pause?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [remembered-metadata-forgotten] }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 1m }
exporters:
  - { id: counts, type: faulty, args: { mode: metadata, bytes: 16 } }
steps:
  - { at: 10s, do: softPauseExporting }
  - { at: 40s, do: resumeExporting }
expect:
  - { that: reached, event: exporting.paused, min: 1 }

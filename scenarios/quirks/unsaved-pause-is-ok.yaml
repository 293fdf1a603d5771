# Question: is exporting really paused when the API reports success?
#
# The disk refuses the write of the pause file. Zeebe 8.6 answers the request with success all the same
# and does not pause the running director; the pause comes into force with the next role.
apiVersion: waggle/v1alpha1
name: unsaved-pause-is-ok
question: Is exporting really paused when the API reports success?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [unsaved-pause-is-ok] }
anyMoment: off
duration: 70s
workload:
  - { process: one-task, rate: 10/s, until: 10s }
  - { process: one-task, rate: 10/s, from: 31s, until: 50s }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 29990ms, fault: disk.writeError, target: { leaderOf: 1 }, probability: 100%, for: 20ms }
steps:
  - { at: 30s, do: pauseExporting, target: { leaderOf: 1 } }
  - { at: 60s, do: resumeExporting }
expect:
  - { that: violation, invariant: pause-fidelity, because: "a pause that was not stored is answered OK" }

# Question: what does a script that checks only the HTTP status see when it pauses exporting while a broker is down?
#
# As documented: 500, nothing is paused. Zeebe 8.6 answers 200 and says in the body that it meant 500: the
# script goes on as if exporting stood still, for instance with its backup of a sink.
apiVersion: waggle/v1alpha1
name: exporting-always-answers-ok
question: What does a script that checks only the HTTP status see when it pauses exporting while a broker is down?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [exporting-always-answers-ok] }
anyMoment: off
workload:
  - { process: one-task, rate: 10/s, until: 2m }
exporters:
  - { id: recorder, type: recorder }
faults:
  - { at: 20s, fault: broker.kill, target: { broker: 1 }, for: 30s }
steps:
  - { at: 30s, do: pauseExporting }
  - { at: 35s, do: partitionStatus, target: { leaderOf: 1 } }
  - { at: 80s, do: softPauseExporting }
  - { at: 90s, do: resumeExporting }
expect:
  - { that: answer, step: 1, status: 200, json: { status: 500 }, because: the status is in the body }
  - { that: answer, step: 1, status: 500, max: 0 }
  - { that: answer, step: 2, status: 200, json: { '*.exporterPhase': EXPORTING }, because: nothing was paused }
  - { that: answer, step: 3, status: 200, json: { body: null, status: 204, contentType: null } }
  - { that: answer, step: 4, status: 200, json: { status: 204 } }
seeds: { demo: 1, ci: 5, nightly: 50 }

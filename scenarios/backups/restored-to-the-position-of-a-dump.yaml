# Question: which backup matches sinks that are restored from a dump, and do they miss any record afterwards?
#
# The sinks are dumped while exporting is softly paused. The backup that is taken meanwhile fits: its snapshots are not
# ahead of the sinks, its checkpoints not behind them. Two more are taken before all is lost.
apiVersion: waggle/v1alpha1
name: restored-to-the-position-of-a-dump
question: Which backup matches sinks that are restored from a dump, and do they miss any record afterwards?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 2
  replicationFactor: 3
  snapshotPeriod: 1m
  backup: { store: simulated, every: 40s }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 6m }
exporters:
  - { id: fast, type: recorder, args: { bulk: { size: 10, delay: 1 } } }
  - { id: bulky, type: recorder, args: { bulk: { size: 200, delay: 5 } } }
steps:
  - { at: 30s, do: restoreBackup, sinks: dump }             # 1, there is no dump
  - { at: 140s, do: softPauseExporting }                    # 2
  - { at: 150s, do: dumpSinks }                             # 3
  - { at: 155s, do: restoreBackup, sinks: dump }            # 4, every checkpoint lies before the dump
  - { at: 165s, do: resumeExporting }                       # 5, backup 4 was taken meanwhile
  - { at: 275s, do: restoreBackup, sinks: dump }            # 6
expect:
  - { that: answer, step: 1, status: 500, body: there is no dump }
  - { that: answer, step: 3, status: 200 }
  - { that: answer, step: 4, status: 500, body: does not fit the dump }
  - { that: answer, step: 6, status: 200, body: Successfully restored }
seeds: { demo: 2, ci: 20, nightly: 200 }

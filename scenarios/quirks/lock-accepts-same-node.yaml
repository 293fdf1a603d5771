# Question: what if brokers are restarted while their old processes still run, and the directory lock allows it?
#
# All machines stand still for ten seconds. A scheduler takes the brokers for dead and starts new ones on the same
# volumes, and then the old processes wake up. Zeebe's lock file names the node, so whoever has that id may use the
# directory (scenarios/old-process-still-runs.yaml: what a real lock does). The new processes have elected a leader
# meanwhile; the old one finishes the job that it was at and writes its next entry where it thinks the log ends,
# over entries that others have committed. (Syncs are slow, so that every seed finds it at such a job.)
apiVersion: waggle/v1alpha1
name: lock-accepts-same-node
question: What if brokers are restarted while their old processes still run, and the directory lock allows it?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [lock-accepts-same-node] }
anyMoment: off
workload:
  - { process: one-task, rate: 60/s, until: 160s }
faults:
  - { at: 5s, fault: disk.slow, target: all, latency: 10ms, operations: sync, for: 150s }
  - { at: 10s, fault: broker.pause, target: all, for: 10s }
  - { at: 12s, fault: broker.duplicate, target: all, oldHears: answers, for: 15s }
  - { at: 40s, fault: broker.pause, target: all, for: 10s }
  - { at: 42s, fault: broker.duplicate, target: all, oldHears: answers, for: 15s }
  - { at: 70s, fault: broker.pause, target: all, for: 10s }
  - { at: 72s, fault: broker.duplicate, target: all, oldHears: answers, for: 15s }
  - { at: 100s, fault: broker.pause, target: all, for: 10s }
  - { at: 102s, fault: broker.duplicate, target: all, oldHears: answers, for: 15s }
  - { at: 130s, fault: broker.pause, target: all, for: 10s }
  - { at: 132s, fault: broker.duplicate, target: all, oldHears: answers, for: 15s }
expect:
  - { that: violation, invariant: log-matching, because: "the old leader appends where its own log ended, and so cuts off what the new process has written" }
  - { that: violation, invariant: committed-stable, because: "that was committed" }
  - { that: violation, invariant: committed-durable, because: "and no majority of the disks holds it any more" }
  - { that: violation, invariant: leader-append-only, because: "to the node it looks as if a leader removed entries of its log" }
  - { that: violation, invariant: client-model, because: "clients were told of commands that are lost" }
tolerate:
  - { invariant: single-vote, blame: engine, max: 20, reason: "two processes, one vote file" }
  - { invariant: giving-up, blame: engine, max: 20, reason: "what the other process has written looks like corruption, and the disk did nothing" }
  - { invariant: snapshot, blame: engine, max: 20, reason: "and one folder of snapshots" }
  - { invariant: commit-monotone, blame: engine, max: 20, reason: "what one process committed the other does not have" }
  - { invariant: durable-log, blame: engine, max: 20, reason: "the log on the disk is not the one that was committed" }
  - { invariant: replay-equal, blame: engine, max: 20, reason: "replicas apply different records" }
  - { invariant: positions, blame: engine, max: 20, reason: "positions are given twice" }
  - { invariant: keys, blame: engine, max: 20, reason: "keys are given twice" }
  - { invariant: once, blame: engine, max: 20, reason: "a command of which the commit was lost is processed again" }
  - { invariant: retention, blame: engine, max: 20, reason: "a replica that stops cuts nothing" }
  - { invariant: liveness, blame: engine, max: 3, reason: "a replica may be beyond repair" }
seeds: { demo: 1, ci: 8, nightly: 8 }

# Question: how does a follower handle messages that are older than the snapshot it has since received?
#
# Half of what goes to and from broker 2 is 15 s late or more. So it is sent snapshots, and then gets entries and
# pieces of snapshots that these have replaced long ago: nothing may be lost or begin anew because of them.
apiVersion: waggle/v1alpha1
name: snapshot-overtakes-entries
question: How does a follower handle messages that are older than the snapshot it has since received?
cluster: { preset: small, costs: fast, version: generic, brokers: 3, partitions: 3, replicationFactor: 3 }
anyMoment: off
workload: [{ process: one-task, rate: 5/s, until: 4m }]
exporters: [{ id: recorder, type: recorder }]
faults:
  - { at: 5s, fault: network.reorder, target: { broker: 2 }, probability: 50%, delay: 15s, for: 4m }
expect:
  - { that: reached, event: snapshot.received }
seeds: { demo: 2, ci: 20, nightly: 1000 }

# Question: does a broker start with an exporter whose close needs resources that its open creates?
#
# Since a patch of Zeebe 8.6 close also reaches instances that were configured and never opened: the one that is
# made to try the configuration, and those of followers. An exporter that shuts its client down without looking
# whether there is one then keeps every broker from starting. As documented nobody would notice.
apiVersion: waggle/v1alpha1
name: unopened-exporters-are-closed
question: Does a broker start with an exporter whose close needs resources that its open creates?
cluster: { preset: small, costs: fast, version: generic,
  brokers: 3, partitions: 1, replicationFactor: 3, quirks: [unopened-exporters-are-closed] }
anyMoment: off
workload:
  - { process: one-task, rate: 5/s, until: 30s }
exporters:
  - { id: hasty, type: faulty, args: { mode: crashes, in: close } }
expect:
  - { that: violation, invariant: plugin-crash, exporter: hasty, blame: plugin, because: "it was never opened" }
seeds: { demo: 1, ci: 2, nightly: 20 }

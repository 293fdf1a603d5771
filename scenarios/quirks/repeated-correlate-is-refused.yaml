# Question: which instance gets a message when the response to its correlation is lost?
#
# The instance's partition has forgotten its subscription when the message is offered a second time. As
# documented it answers again; Zeebe 8.6 refuses, and the message goes to another instance of the same
# process that waits with the same correlation key.
apiVersion: waggle/v1alpha1
name: repeated-correlate-is-refused
question: Which instance gets a message when the response to its correlation is lost?
cluster:
  preset: small
  costs: fast
  version: generic
  brokers: 3
  partitions: 3
  replicationFactor: 3
  network: { loss: 3% }
  quirks: [repeated-correlate-is-refused]
anyMoment: off
processes:
  - id: ticket
    steps: [{ message: answered, key: ticket }]
workload:
  - { process: ticket, rate: 5/s, until: 2m, messages: { ttl: 2m, early: 0%, shared: 60% } }
exporters:
  - { id: recorder, type: recorder, args: { bulk: { size: 20, delay: 1 } } }
expect:
  - { that: violation, invariant: message-correlation, because: "the message goes to a second instance" }

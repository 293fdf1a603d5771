# Expired messages are removed once a minute, so most are still stored when their subscription opens.
apiVersion: waggle/v1alpha1
name: messages-past-their-deadline
question: Does a subscription ignore a buffered message whose deadline has passed?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
processes: [{ id: order, steps: [{ timer: pause, after: 3s }, { message: paid, key: order }] }]
workload: [{ process: order, rate: 1/s, until: 10s, messages: { ttl: 1s, early: 100% } }]
exporters: [{ id: recorder, type: recorder }]
seeds: { demo: 1, ci: 3, nightly: 100 }

apiVersion: waggle/v1alpha1
name: timers-of-banned-instances
question: Does a partition come to rest although banned instances have timers that are due?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
processes: [{ id: reminder, steps: [{ timer: pause, after: 2s }, { task: remind }] }]
workload: [{ process: reminder, rate: 1/s, until: 10s, poison: 30% }]
exporters: [{ id: recorder, type: recorder, args: { filter: { recordTypes: [COMMAND], valueTypes: [TIMER] } } }]
expect: [{ that: reached, event: exporter.export, max: 400 }]
seeds: { demo: 1, ci: 3, nightly: 100 }

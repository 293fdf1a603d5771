apiVersion: waggle/v1alpha1
name: trivial-program
question: How many records a second go to a program and back, one at a time?
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
workload: [{ process: one-task, rate: 50/s, until: 1m }]
exporters: [{ id: trivial, type: stdio, command: [python3, trivial.py] }]

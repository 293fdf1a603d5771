apiVersion: waggle/v1alpha1
name: topic
cluster: { preset: small, costs: fast, version: generic }
anyMoment: off
duration: 1s
services: [{ id: topic, type: topic }]
exporters:
  - { id: mine, className: "example.OrderTest$Reversing", classPath: [classes], sink: { service: topic } }

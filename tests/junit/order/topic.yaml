apiVersion: waggle/v1alpha1
name: topic
duration: 1s
services: [{ id: topic, type: topic }]
exporters:
  - { id: mine, className: "example.OrderTest$Reversing", classPath: [classes], sink: { service: topic } }

apiVersion: waggle/v1alpha1
name: child
extends: base.yaml
exporters: [{ id: mine, type: recorder }]
expect: [{ that: figure, name: lost, max: 0 }]

apiVersion: waggle/v1alpha1
name: x
processes: [{ id: p, bpmn: p.bpmn, steps: [] }]

apiVersion: waggle/v1alpha1
name: x
processes: [{ bpmn: p.bpmn }]

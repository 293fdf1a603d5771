apiVersion: waggle/v1alpha1
name: process-bpmn-broken-and-used
processes: [{ bpmn: p.bpmn }]
workload: [{ process: p, rate: 10/s, until: 1m }]
exporters: [{ id: e, type: recorder }]

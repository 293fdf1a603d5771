name: x
workload: [{ process: one-task, rate: 20/s, until: 1m }]

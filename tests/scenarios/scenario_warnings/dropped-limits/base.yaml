workload: [{ process: one-task, rate: 1/s, until: 5s }]
expect: [{ that: figure, name: timeWithoutLeader, max: 10s }]

apiVersion: waggle/v1alpha1
name: x
"a\e[31mred\x07": 1
question: "\u009b31m"
workload: [{ process: "\e[2J", rate: 1/s, until: 1m }]

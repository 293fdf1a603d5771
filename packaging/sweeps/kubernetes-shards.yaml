# A sweep as an indexed job (Kubernetes 1.29 or later). When it has ended, complete or failed, apply
# kubernetes-merge.yaml. Yours to fill in: an image with waggle and scenarios/ in its working
# directory, and an empty ReadWriteMany volume.
apiVersion: batch/v1
kind: Job
metadata:
  name: waggle-shards
spec:
  completionMode: Indexed
  completions: 4 # and the same in auto/4
  parallelism: 4
  backoffLimitPerIndex: 3 # a pod that was evicted resumes
  podFailurePolicy:
    rules:
      - action: FailIndex # a verdict would only come again
        onExitCodes: { operator: In, values: [1, 2, 3, 4, 5] }
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: waggle
          image: registry.example.com/waggle-with-scenarios
          command: [waggle, run, scenarios/, --profile, nightly, --shard, auto/4, --resume]
          args: [-j, "2", --out, "/results/shards/$(JOB_COMPLETION_INDEX)"]
          resources:
            requests: { cpu: "2", memory: 2Gi }
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: waggle-results }

# A sweep as an indexed job (Kubernetes 1.29 or later). When it has ended, complete or failed, apply
# kubernetes-merge.yaml. You provide an empty ReadWriteMany volume, and an image that adds your
# scenarios to the one built from Waggle's packaging/Containerfile:
#   FROM registry.example.com/waggle
#   COPY scenarios/ /work/scenarios/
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
      - action: FailIndex # a retry would give the same result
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

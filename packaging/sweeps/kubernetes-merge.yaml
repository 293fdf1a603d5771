# Merges the results of kubernetes-shards.yaml. Its log is the report, and it fails if a run failed.
apiVersion: batch/v1
kind: Job
metadata:
  name: waggle-merge
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: waggle
          image: registry.example.com/waggle-with-scenarios
          command: [waggle, merge, /results/shards]
          args: [--out, /results/merged, --reporter, junit=/results/junit.xml]
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: waggle-results }

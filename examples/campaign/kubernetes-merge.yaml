# Merges the campaign's results into /results/all. View them with: kubectl logs job/harness-merge
apiVersion: batch/v1
kind: Job
metadata:
  name: harness-merge
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: harness
          image: registry.example.com/harness
          command: [sh, -c, 'exec harness merge /results/shards/* --store /results/all']
          volumeMounts:
            - { name: results, mountPath: /results }
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: harness-results }

# A pod that mounts the results for an hour, so that kubectl can copy them. docs/guides/nightly-search.md has the commands.
apiVersion: v1
kind: Pod
metadata:
  name: harness-results
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 1
  securityContext: { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 }
  containers:
    - name: harness
      image: registry.example.com/harness
      command: [sleep, '3600']
      volumeMounts:
        - { name: results, mountPath: /results }
  volumes:
    - name: results
      persistentVolumeClaim: { claimName: harness-results }

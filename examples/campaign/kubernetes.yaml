# Searches for an hour in each of 100 shards, 50 at a time, which takes 400 CPU hours. Change --seed for new seeds.
# Build the image from the Dockerfile in this folder.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: harness-results
spec:
  accessModes: [ReadWriteMany] # all pods write to it: NFS, EFS, Filestore, Azure Files, CephFS
  resources:
    requests:
      storage: 10Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: harness-campaign
spec:
  completionMode: Indexed
  completions: 100
  parallelism: 50
  backoffLimitPerIndex: 3
  podFailurePolicy:
    rules:
      # The first matching rule applies. This one comes first because an evicted harness also exits with 2.
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget, status: 'True' }]
      # A failed or inconclusive shard has a result, so it is not retried. The other shards continue.
      - action: FailIndex
        onExitCodes: { containerName: harness, operator: In, values: [1, 2] }
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: harness
          image: registry.example.com/harness
          command: [sh, -c]
          # The index starts at 0, and shards at 1.
          args:
            - >-
              exec harness explore --system raft --nemesis all --for 1h --seed 1
              --shard $((JOB_COMPLETION_INDEX + 1))/100 --keep-going --store /results/shards/$JOB_COMPLETION_INDEX
          resources:
            requests: { cpu: '4', memory: 4Gi }
            limits: { cpu: '4', memory: 4Gi }
          volumeMounts:
            - { name: results, mountPath: /results }
      volumes:
        - name: results
          persistentVolumeClaim: { claimName: harness-results }

# Searches a store every night in ten shards, merges their results, and keeps them for 14 days. Put in the name of your
# image and your flags, and run: kubectl apply -f kubernetes.yaml
# docs/guides/nightly-search.md explains the settings.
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
kind: CronJob
metadata:
  name: harness
spec:
  schedule: '0 1 * * *'
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      completionMode: Indexed
      # Change these two together with SHARDS below.
      completions: 10
      parallelism: 10
      backoffLimitPerIndex: 3
      activeDeadlineSeconds: 21600
      podFailurePolicy:
        rules:
          # An eviction does not count against the retries of a shard.
          - action: Ignore
            onPodConditions: [{ type: DisruptionTarget, status: 'True' }]
          # A retry would not change a verdict or an error of harness. The other shards continue.
          - action: FailIndex
            onExitCodes: { containerName: harness, operator: In, values: [1, 2, 254, 255] }
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            fsGroup: 1000
            fsGroupChangePolicy: OnRootMismatch
            # The default profiles forbid user namespaces, mounts, and turning off address randomization.
            seccompProfile: { type: Unconfined }
            appArmorProfile: { type: Unconfined }
          containers:
            - name: harness
              image: registry.example.com/harness
              workingDir: /project
              env:
                - { name: FLAGS, value: --compose compose.yaml --client ./client.mjs --for 1h --jobs 2 }
                - { name: SHARDS, value: '10' }
                - { name: MERGE_WAIT_SECONDS, value: '7200' }
                - { name: KEEP_DAYS, value: '14' }
                - { name: HARNESS_EXPORT, value: store.tar }
                - { name: XDG_CACHE_HOME, value: /tmp/cache }
                - name: JOB_NAME
                  valueFrom: { fieldRef: { fieldPath: "metadata.labels['batch.kubernetes.io/job-name']" } }
                - name: JOB_UID
                  valueFrom: { fieldRef: { fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']" } }
              command: [sh, -euc]
              args:
                - |
                  night=/results/nights/$JOB_NAME-${JOB_UID%%-*}
                  shard=$((JOB_COMPLETION_INDEX + 1))
                  if [ "$shard" = 1 ] && [ -d /results/nights ]; then
                    find /results/nights -mindepth 1 -maxdepth 1 -mtime "+$KEEP_DAYS" -exec rm -rf {} +
                  fi
                  mkdir -p "$night/done"
                  [ "$shard" != 1 ] || ln -sfn "${night#/results/}" /results/latest
                  # Only the first pod can create this link, so a pod that starts after midnight gets the same seed.
                  ln -s "$(date -u +%Y%m%d)000000" "$night/seed" 2>/dev/null || true

                  # After SIGTERM, harness exits like a finished shard. Exit with 143 instead, so that the shard is retried.
                  trap 'kill $! 2>/dev/null || true; wait; exit 143' TERM
                  harness explore $FLAGS --seed "$(readlink "$night/seed")" --shard "$shard/$SHARDS" --resume \
                    --keep-going --keep-data never --failures failures --store "$night/shards/$shard" &
                  code=0
                  wait $! || code=$?
                  case $code in
                    0 | 1 | 2) code=0 ;; # merge gives the verdict
                    254 | 255) ;;        # merge reports the shard as missing
                    *) exit "$code" ;;   # harness was killed, and the next pod resumes the shard
                  esac
                  touch "$night/done/$shard"
                  [ "$shard" = 1 ] || exit "$code"

                  # The first shard waits for the others, and merges them. If one is missing, the result is no pass.
                  for _ in $(seq "$MERGE_WAIT_SECONDS"); do
                    [ "$(ls "$night/done" | wc -l)" -lt "$SHARDS" ] || break
                    sleep 1
                  done
                  harness merge "$night"/shards/* --store "$night/store" --past-results /results/history \
                    >"$night/summary.txt" 2>&1 || code=$?
                  cat "$night/summary.txt"
                  exit "$code"
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
              resources:
                requests: { cpu: '2', memory: 4Gi }
                limits: { cpu: '2', memory: 4Gi }
              volumeMounts:
                - { name: results, mountPath: /results }
                - { name: tmp, mountPath: /tmp }
          volumes:
            - name: results
              persistentVolumeClaim: { claimName: harness-results }
            # The simulation mounts each image as an overlay, which the container's own file system cannot hold.
            - { name: tmp, emptyDir: {} }

#!/bin/sh
# Faults for a StatefulSet in Kubernetes. See docs/running-clusters.md. Needs drop-packets.sh in the same folder.
#
# A NetworkPolicy may leave established connections open, and even a forced deletion sends SIGTERM first. So the faults
# are injected from a sidecar. Add this to the pod template, and keep the data on a persistent volume:
#
#   shareProcessNamespace: true
#   containers:
#     - name: faults
#       image: nicolaka/netshoot
#       command: [sleep, infinity]
#       securityContext: { runAsUser: 0, runAsNonRoot: false, capabilities: { add: [NET_ADMIN, NET_RAW, KILL] } }
set -eu

# The name of the store's program, as pidof finds it.
program=mykv

# Maps each address in --nodes to its pod. This version handles in-cluster addresses such as kv-0.kv:8080.
pod() { echo "${1%%[.:]*}"; }

[ "$1" = list ] && echo kill partition && exit

fail() { echo "$*" >&2 && exit 1; }
get() { kubectl get pod "$1" --ignore-not-found --output "jsonpath=$2"; }
drop_packets() { kubectl exec -i "$node" -c faults -- sh -s "$@" <"$(dirname "$0")/drop-packets.sh"; }

action="$1 $2"
node=$(pod "$3")
shift 3
case $action in
  'begin kill')
    kubectl exec "$node" -c faults -- sh -ec "
      pids=\$(pidof $program) || { echo no process $program is visible; exit 1; }
      kill -KILL \$pids
      for _ in 1 2 3 4; do kill -0 \$pids 2>/dev/null || { echo process \$pids is gone; exit; }; sleep 1; done
      echo process \$pids survived; exit 1"
    # The kubelet would wait longer after each crash (CrashLoopBackOff). A new pod starts without that delay.
    # The new pod may start before the fault ends.
    kubectl delete pod "$node" --grace-period=1 --wait=false
    ;;
  'end kill')
    # The deleted pod may still be listed as ready, but it has a deletion time.
    deadline=$(($(date +%s) + 13))
    until [ "$(get "$node" '{.metadata.deletionTimestamp}{.status.conditions[?(@.type=="Ready")].status}')" = True ]; do
      [ "$(date +%s)" -lt $deadline ] || fail "$node is not ready"
      sleep 1
    done
    ;;
  'begin partition')
    on_host=$(get "$node" '{.spec.hostNetwork}')
    [ "$on_host" != true ] || fail "$node uses hostNetwork, so the rules would cut off its whole machine"
    addresses=
    for peer; do
      found=$(get "$(pod "$peer")" '{.status.podIPs[*].ip}')
      addresses="$addresses ${found:?$peer has no address}"
    done
    # shellcheck disable=SC2086 # One argument for each address.
    drop_packets $addresses
    ;;
  'end partition')
    # A new pod has no rules.
    phase=$(get "$node" '{.status.phase}')
    [ "$phase" != Running ] || drop_packets
    ;;
esac

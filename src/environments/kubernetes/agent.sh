#!/usr/bin/env bash
# The fault agent. It runs in a privileged pod that sees the processes of its machine, and acts only on the pods and
# containers whose ids it is given. It never enters the machine's own network namespace to change a rule.
#
#   agent.sh watch    is the pod's main process. When the heartbeats from harness stop, it undoes the faults, in case
#                     `serve` has died. It exits if the heartbeats do not resume.
#   agent.sh serve    reads lines of `ID COMMAND ARGUMENT...`, and answers each with `ID STATUS BASE64`.
#
# The status 3 means that the pod or container has no process. Each active fault is recorded as a file in /state, a
# folder that survives a restart of this container.
set -u
export TZ=UTC LC_ALL=C
state=/state cgroups=/machine/cgroup
gone=3
# Timeouts, in seconds:
#   max_silence      how long faults last without a heartbeat
#   rule_lifetime    how long the kernel keeps applying rules that are not renewed
#   expiry           how long this pod waits for the next heartbeat before it exits
#   first_expiry     how long this pod waits for the first heartbeat
max_silence=10 rule_lifetime=20 expiry=30 first_expiry=300

now() { printf '%(%s)T' -1; }

# pids_matching PATTERN: prints the pids of the processes whose cgroup matches. It skips conmon, CRI-O's container
# monitor, which is part of the runtime and not of the pod.
pids_matching() {
  local file status zombie=$'\nState:\tZ.*\nThreads:\t1\n'
  for file in $(grep -lsE "$1" /proc/[0-9]*/cgroup); do
    # With cgroup v2, a zombie still shows its cgroup.
    status=
    read -r -d '' status 2>/dev/null <"${file%cgroup}status"
    [[ -z $status || $status =~ $zombie ]] && continue
    grep -qs conmon "$file" || echo "${file//[^0-9]/}"
  done
}

# The systemd driver writes a pod's uid with underscores.
pod_pids() { [[ $1 =~ ^[0-9a-f-]{36}$ ]] && pids_matching "pod${1//-/[-_]}"; }
# Prints a pattern that matches a container's cgroup. The id must be at the end of the cgroup's name, because it also
# occurs in the middle of the names of systemd's mount units.
container_pattern() { [[ $1 =~ ^[0-9a-f]{32,}$ ]] && echo "[/:-]$1(\\.scope)?(/|$)"; }
container_pids() { local pattern && pattern=$(container_pattern "$1") && pids_matching "$pattern"; }

# in_pod UID COMMAND...: runs a function or program in the pod's network namespace.
in_pod() {
  local pid network
  for pid in $(pod_pids "$1"); do
    # The descriptor keeps referring to this namespace, even if the process exits and its pid is reused.
    { exec {network}<"/proc/$pid/ns/net"; } 2>/dev/null || continue
    [ "/proc/self/fd/$network" -ef /proc/1/ns/net ] && continue
    nsenter --net="/proc/self/fd/$network" bash -c '"$@"' - "${@:2}"
    return
  done
  return $gone
}

# Prints the pod's iptables program. Some kernels lack nftables.
find_iptables() { if "$1" -w -nL INPUT >/dev/null 2>&1 || ! hash "$1-legacy" 2>/dev/null; then echo "$1"; else echo "$1-legacy"; fi; }

# load_rules PROGRAM UNTIL RULES: replaces the rules in one transaction. The kernel ignores them after UNTIL.
load_rules() {
  local program hook
  program=$(find_iptables "$1")
  {
    printf '%s\n' '*filter' ':HARNESS - [0:0]' ':HARNESS-CUT - [0:0]' "-A HARNESS -m time --datestop $2 -j HARNESS-CUT" "$3"
    for hook in INPUT OUTPUT; do "$program" -w -C $hook -j HARNESS 2>/dev/null || echo "-I $hook -j HARNESS"; done
    echo COMMIT
  } | "$program-restore" -w --noflush
}

remove_rules() {
  local program hook
  for program in iptables ip6tables; do
    program=$(find_iptables $program)
    "$program" -w -nL HARNESS >/dev/null 2>&1 || continue
    for hook in INPUT OUTPUT; do while "$program" -w -D $hook -j HARNESS 2>/dev/null; do :; done; done
    printf '%s\n' '*filter' '-F HARNESS' '-F HARNESS-CUT' '-X HARNESS' '-X HARNESS-CUT' COMMIT |
      "$program-restore" -w --noflush || return
  done
}

# try_connect HOST PORT: prints `open` if packets get through. A refused connection counts as open too.
try_connect() {
  local error
  error=$(timeout 1 bash -c 'exec 3<>"/dev/tcp/$1/$2"' - "$1" "$2" 2>&1) || [[ $error == *refused* ]] && echo open
  return 0
}
export -f find_iptables load_rules remove_rules try_connect

# Prints the path of the cgroup through which a container can be frozen. Works with cgroup v1 and v2.
freezer_of() {
  local root=$cgroups pattern
  [ -d $cgroups/freezer ] && root=$cgroups/freezer/
  pattern=$(container_pattern "$1") || return
  find $root -type d -name "*$1*" ! -name '*conmon*' 2>/dev/null | grep -m 1 -E "$pattern"
}

# set_frozen CGROUP FROZEN|THAWED 1|0
set_frozen() { if [ -e "$1/freezer.state" ]; then echo "$2" >"$1/freezer.state"; else echo "$3" >"$1/cgroup.freeze"; fi; }

# The commands. Each takes the uid of a pod or the id of a container.

do_block() {
  local rules until
  rules=$(base64 -d <<<"$2")
  printf -v until '%(%Y-%m-%dT%H:%M:%S)T' $(($(now) + rule_lifetime))
  touch "$state/blocked/$1"
  in_pod "$1" load_rules iptables "$until" "$rules" || return
  [[ $rules != *' -6 '* ]] || in_pod "$1" load_rules ip6tables "$until" "$rules"
}

# Removes a pod's rules. If the pod has no process, its file in /state is kept so that the removal is tried again,
# because with CRI-O the rules outlive the pod's processes.
do_unblock() { in_pod "$1" remove_rules && rm -f "$state/blocked/$1"; }

do_freeze() {
  local group frozen
  group=$(freezer_of "$1") || return $gone
  touch "$state/frozen/$1"
  for _ in $(seq 50); do
    # With cgroup v1, a process that is in a system call may not freeze at the first attempt.
    set_frozen "$group" FROZEN 1 || [ ! -d "$group" ] || return
    frozen=$(do_frozen "$1") || return
    [ -n "$frozen" ] && return
    sleep 0.1
  done
  echo 'the processes did not freeze within 5 s'
  return 1
}

do_frozen() {
  local group
  group=$(freezer_of "$1") || return $gone
  # The kernel also reports an empty cgroup as frozen.
  [ -n "$(container_pids "$1")" ] || return $gone
  if grep -qsxE 'FROZEN|frozen 1' "$group/freezer.state" "$group/cgroup.events"; then echo frozen; fi
}

do_thaw() {
  local group
  if group=$(freezer_of "$1"); then set_frozen "$group" THAWED 0 || [ ! -d "$group" ] || return; fi
  rm -f "$state/frozen/$1"
}

# Kills the container's processes, and prints how many there were.
do_kill() {
  local pids
  mapfile -t pids < <(container_pids "$1")
  [ ${#pids[@]} -gt 0 ] || return $gone
  kill -KILL "${pids[@]}" 2>/dev/null
  for _ in $(seq 100); do
    [ -n "$(container_pids "$1")" ] || { echo ${#pids[@]} && return; }
    sleep 0.1
  done
  echo 'the processes survived SIGKILL for 10 s'
  return 1
}

do_probe() { in_pod "$1" try_connect "$2" "$3"; }
do_counters() { in_pod "$1" ss -Htin state established; }
do_sockets() { in_pod "$1" sh -c 'cat /proc/self/net/tcp*'; }

do_processes() {
  local pid
  for pid in $(container_pids "$1"); do { tr '\0\n' '  ' <"/proc/$pid/cmdline" && echo; } 2>/dev/null; done
  return 0
}

# Prints the cgroups of the process that listens on a port.
do_listener() {
  [[ $(in_pod "$1" ss -Hltnp "sport = :$2") =~ pid=([0-9]+) ]] && cat "/proc/${BASH_REMATCH[1]}/cgroup"
  return 0
}

# Prints the size and the path of each regular file that the container has opened for writing.
do_written() {
  local pid link
  for pid in $(container_pids "$1"); do
    # A link in /proc/PID/fd has write permission if its descriptor is open for writing.
    for link in $(find "/proc/$pid/fd" -type l -perm -200 2>/dev/null); do
      if [ -f "$link" ]; then echo "$(stat -Lc %s "$link") $(readlink "$link")"; fi
    done
  done
}

# Checks that iptables works, by adding and deleting rules that have no effect in the agent's own pod. On failure,
# prints the name of the missing component, followed by the error.
do_firewall() {
  local program error
  program=$(find_iptables iptables)
  try_rule() { error=$("$program" -w -A INPUT "$@" 2>&1 && "$program" -w -D INPUT "$@" 2>&1); }
  if try_rule; then
    try_rule -m time || echo "xt_time $error"
  elif [[ $error =~ nft|nf_tables ]] && ! hash iptables-legacy 2>/dev/null; then
    echo "iptables-legacy $error"
  else
    echo "iptables $error"
  fi
}

do_addresses() { nsenter --net=/proc/1/ns/net ip -o address; }
do_resolver() { cat /etc/resolv.conf; }
do_api() { echo "$KUBERNETES_SERVICE_HOST $KUBERNETES_SERVICE_PORT"; }

undo_all() {
  local file
  for file in "$state"/frozen/*; do [ -e "$file" ] && (do_thaw "${file##*/}"); done
  for file in "$state"/blocked/*; do [ -e "$file" ] && (do_unblock "${file##*/}"); done
}

answer() {
  local output status=0
  output=$("do_$2" "${@:3}" 2>&1) || status=$?
  { flock 9 && echo "$1 $status $(printf %s "$output" | base64 | tr -d '\n')"; } 9>$state/output
}

serve() {
  local words
  # An earlier `serve` may still be running after it has lost its connection. Wait for its lock, so that it has undone
  # its faults before this session starts.
  exec 8>$state/session
  flock 8
  trap 'wait; undo_all' EXIT
  trap exit HUP PIPE TERM
  undo_all
  while read -r -t $max_silence -a words; do
    touch $state/heartbeat
    if [ ${#words[@]} -eq 0 ]; then flock $state/output echo; else answer "${words[@]}" </dev/null & fi
  done
}

watch() {
  local last limit=$first_expiry
  last=$(now)
  trap 'undo_all; exit 0' TERM
  undo_all
  while [ $(($(now) - last)) -le $limit ]; do
    sleep 1 &
    wait $!
    [ -e $state/heartbeat ] && last=$(stat -c %Y $state/heartbeat) limit=$expiry
    [ $(($(now) - last)) -le $((max_silence + 2)) ] || undo_all
  done
  exit 0
}

mkdir -p $state/blocked $state/frozen
"$1"

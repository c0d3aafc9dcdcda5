#!/bin/sh
# drop-packets.sh [ADDRESS...]: drops all packets from these IP addresses, and confirms that open connections to them
# receive no more data. Without addresses, it heals the partition. The other scripts in this folder run it in a node's
# network namespace. Needs iptables, ip, ss and ping.
set -eu

# Set this to no if some nodes of your store never talk to each other, for example two replicas of one primary.
expect_traffic=yes

fail() { echo "$*" >&2 && exit 1; }

# Machines may share addresses, such as that of docker0. A node must still reach itself.
own=$(ip -o address | awk '{ sub("/.*", "", $4); printf " %s", $4 }')
peers='' filter='' v4='' v6=''
for address; do
  case "$own $peers " in *" $address "*) continue ;; esac
  peers="$peers $address"
  filter="${filter:+$filter or }dst [$address]"
  case $address in *:*) v6="$v6 $address" ;; *) v4="$v4 $address" ;; esac
done
[ $# -eq 0 ] || [ -n "$peers" ] || fail "the peers have no other addresses than this node: $*"

# Replaces the rules in one step. The jump goes first, ahead of any rule that accepts established connections.
set_rules() {
  [ -n "$2" ] || "$1" -w -S harness >/dev/null 2>&1 || return 0
  {
    printf '*filter\n:harness - [0:0]\n'
    if "$1" -w -C INPUT -j harness 2>/dev/null; then echo '-D INPUT -j harness'; fi
    for address in $2; do echo "-A harness -s $address -j DROP"; done
    printf '%s\n' '-I INPUT -j harness' COMMIT
  } | "$1-restore" -w --noflush
}
set_rules iptables "$v4"
set_rules ip6tables "$v6"
[ -n "$peers" ] || exit 0

# Prints a line for each TCP socket to a peer: both ends, and the number of segments that it has received.
sockets() {
  list=$(ss -HOtani "$filter")
  echo "$list" | awk 'NF { n = 0; for (i = 6; i <= NF; i++) if (sub(/^segs_in:/, "", $i)) n = $i; print $4, $5, n }'
}
before=$(sockets)
sleep 1
dropped=$(for tool in ${v4:+iptables} ${v6:+ip6tables}; do $tool -w -nvxL harness; done | awk '{ n += $1 } END { print n }')
ping -c 1 127.0.0.1 >/dev/null
replies=$({ for address in $peers; do ping -n -c 1 -W 1 "$address" 2>&1 & done; wait; } | grep 'bytes from' || true)
after=$(sockets)

receiving=$(echo "$after" | grep -vxF "${before:-none}" | awk '$3 > 0 { print $2, "to", $1; exit }')
[ -z "$receiving" ] || fail "packets still arrive on the connection from $receiving"
[ -z "$replies" ] || fail "peers still answer pings: $replies"
[ -n "$before$after" ] || [ "$dropped" -gt 0 ] || [ $expect_traffic = no ] ||
  fail "no connection or packet from$peers was seen. Do the nodes talk through a proxy or NAT? If they do not talk at all, set expect_traffic=no in drop-packets.sh."
echo "no packets arrive from$peers (sockets: $(echo "$before" | grep -c .), dropped packets: $dropped)"

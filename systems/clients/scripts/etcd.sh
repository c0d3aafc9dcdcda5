# Member N listens on PORT + N for clients, and on PORT + 100 + N for its peers.
ETCD=${ETCD:-etcd} error='"code":'
programs="$ETCD curl"
# These variables could send a member to other data, or curl to a proxy.
# shellcheck disable=SC2046
unset $(env | sed -n 's/^\(ETCD_[A-Z0-9_]*\)=.*/\1/p') http_proxy HTTP_PROXY all_proxy ALL_PROXY
url() { echo "http://127.0.0.1:$((PORT + ${1#n} + ${2:-0}))"; }
post() { printf %s "$3" | curl -q -s -m "$WAIT" "$(url "$1")/v3/$2" -d @-; echo; }
revision() { echo $(($(post "$1" kv/range '{"key":"AA=="}' | sed 's/.*"revision":"\([0-9]*\)".*/\1/') + $2)); }
launch() {
  cluster=$(for member in $nodes; do echo "$member=$(url "$member" 100)"; done | paste -s -d , -)
  exec "$ETCD" --name "$1" --data-dir "$dir/$1" --initial-cluster "$cluster" $flags \
    --listen-client-urls "$(url "$1")" --advertise-client-urls "$(url "$1")" \
    --listen-peer-urls "$(url "$1" 100)" --initial-advertise-peer-urls "$(url "$1" 100)"
}
# curl exits with 7 if the connection is refused.
is_listening() { curl -q -s -m 3 "$(url "$1")" >/dev/null; [ $? != 7 ]; }
# A linearizable read returns once the member has applied every committed request.
is_ready() { post "$1" kv/range '{"key":"AA=="}' | grep -q '"revision"'; }
names() { post "$1" "auth/$2/list" '{}' | sed -n 's/.*\[\(.*\)\].*/\1/p' | tr '",' '  '; }
# Keys and values are in Base64.
data() {
  is_ready "$1" || return
  {
    post "$1" kv/range '{"key":"AA==","range_end":"AA==","serializable":true}'
    for id in $(post "$1" lease/leases '{}' | grep -o '"ID": *"[^"]*"' | cut -d '"' -f 4 | sort); do
      echo "lease $id: $(post "$1" lease/timetolive "{\"ID\":\"$id\"}" | grep -o '"grantedTTL": *"[^"]*"')"
    done
    for name in $(names "$1" user); do echo "user $name: $(post "$1" auth/user/get "{\"name\":\"$name\"}")"; done
    for name in $(names "$1" role); do echo "role $name: $(post "$1" auth/role/get "{\"role\":\"$name\"}")"; done
  } | sed -E 's/"(cluster_id|member_id|raft_term)": *"[0-9]*",? *//g'
}

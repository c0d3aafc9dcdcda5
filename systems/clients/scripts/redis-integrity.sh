check_integrity() {
  for node in $nodes; do
    count=$(ask "$node" INFO stats | tr -d '\r' | sed -n 's/^unexpected_error_replies://p')
    [ -n "$count" ] || undecided "$node does not report unexpected_error_replies."
    [ "$count" = 0 ] || found "$node could not run a command from its primary or its append-only file."
  done
}

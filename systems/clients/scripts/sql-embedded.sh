output=$dir/$first.log
# The engine's shell is the node. It closes the database at the end of its input, and exits with 1 after any error.
before_start() { open_pipe; printf '%s\n' "$opening" >&4; }
send_signal() { if [ "$1" = TERM ]; then exec 4>&-; else kill "-$1" "$2"; fi; }
clean_exits='0 1'
is_listening() { false; }
connect() { session=$(cat "$dir/$first.pid") || undecided 'the database is closed.'; : >>"$output"; }
ask() { connect; exchange "$2"; }
is_ready() {
  if [ -s "$dir/db" ]; then ask "$1" 'SELECT count(*) FROM sqlite_master;'; else ask "$1" 'SELECT 1;'; fi ||
    { check_running; report_exit "$1" 'cannot read its database'; }
}
has_caught_up() { :; }

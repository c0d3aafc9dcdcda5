# The exit code comes from $verdict, so that a shell error cannot look like a reproduced bug.
export LC_ALL=C
dir=$(mktemp -d) && dir=$(cd "$dir" && pwd -P) || exit 125
exec 3>&1
verdict=125 on_exit=undecided doubt=
trap 'clean_up; echo "The logs are in $dir." >&3; exit $verdict' EXIT
trap exit HUP INT PIPE QUIT TERM
clean_up() { for pid in $(cat "$dir"/*.pid); do send_signal KILL "$pid" && wait "$pid"; done; } 2>/dev/null
found() { printf 'The bug shows: %s\n' "$1" >&3; verdict=1; exit; }
undecided() { printf 'This script cannot tell whether the bug shows: %s\n' "$1" >&2; exit; }
# A store may replace the next four. before_start runs in the script's own shell, unlike launch. excuse_difference gets
# two dump files that differ, and may call undecided. clean_exits lists the exit statuses of a normal shutdown.
send_signal() { kill "-$1" "$2"; }
before_start() { :; }
excuse_difference() { :; }
clean_exits='0 143'

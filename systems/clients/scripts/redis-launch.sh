launch() {
  mkdir -p "$dir/$1"
  [ -e "$dir/$1/conf" ] || printf "bind 127.0.0.1\nappendonly yes\nrepl-diskless-sync-delay 0\n$settings" >"$dir/$1/conf"
  exec "$SERVER" "$dir/$1/conf" --port "$(port "$1")" --dir "$dir/$1"
}

answered() {
  "$@"
  case $? in 0) ;; 124) check_running; found "a command had no reply after $WAIT s." ;; *) doubt='a command could not be sent.' ;; esac
}

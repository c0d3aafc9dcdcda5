#!/bin/sh
# Stands in for sysctl, because the machine shares the host's kernel. A setting is written to a file in /run/sysctl.
# Only the settings that a real runner is known to have are accepted.
set -eu
mkdir -p /run/sysctl
for setting; do
  case ${setting%%=*} in
    kernel.apparmor_restrict_unprivileged_userns | fs.inotify.max_user_instances | fs.inotify.max_user_watches)
      echo "${setting#*=}" >"/run/sysctl/${setting%%=*}"
      ;;
    *) echo "The stand-in for sysctl does not know $setting." >&2 && exit 1 ;;
  esac
done

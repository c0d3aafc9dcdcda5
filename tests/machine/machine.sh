#!/usr/bin/env bash
# Runs a machine like those of harness's users: Debian unstable with a recent Docker on cgroup v2, Node 26, a mirror of
# the image registry, a mirror of Debian's packages, and the ordinary account "user" in the group "docker". The machine
# has its own namespaces and cgroup, reaches nothing outside, and changes no setting of the host.
#
#   machine.sh build                   installs the machine, and creates the images of its registry
#   machine.sh up classic|containerd   starts the machine, with that image store
#   machine.sh clone                   clones the last commit into ~user/harness, and installs it in ~user/project
#   machine.sh user COMMAND            runs a shell command as the user, in the user's home folder
#   machine.sh root COMMAND            runs a shell command as root
#   machine.sh online COMMAND          like `user`, but on the host's network, so that npm can download packages
#   machine.sh down                    stops the machine and keeps its files, also if `up` failed or never ran
#
# The variable MACHINE names the folder for the machine's files, which take about 10 GB. Needs root, a mount of
# cgroup v2, debootstrap, dpkg-dev and micromamba.
#
# The machine shares the host's kernel. It therefore lacks the cgroup controllers that the host has bound to v1.
set -euo pipefail

usage() {
  echo 'Usage: machine.sh build | up classic|containerd | clone | user|root|online COMMAND | down' >&2
  exit 2
}

MACHINE=$(realpath --canonicalize-missing "${MACHINE:?Set it to a folder for the files of the machine.}")
export MACHINE
self=$(realpath "$0")
here=$(dirname "$self")
root=$MACHINE/root
cgroups=$(findmnt --first-only --noheadings --types cgroup2 --output TARGET) || {
  echo 'The machine needs a mount of cgroup v2.' >&2
  exit 1
}
cgroup=$cgroups/harness-machine-$(cksum <<<"$MACHINE" | cut -d ' ' -f 1)
clean_environment=(env -i HOME=/root LANG=C.UTF-8 PATH=/opt/node/bin:/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin)
as_user=(setpriv --reuid=user --regid=user --init-groups env HOME=/home/user USER=user)

# Prints the host's process ID of the machine's first process. If the machine has died, the stored ID of its parent may
# have been reused, so the process must also be in the machine's cgroup.
find_init() { pgrep --parent "$(cat "$MACHINE/pid")" | grep -xF -f "$cgroup/init/cgroup.procs"; }

build() {
  local packages=(docker.io docker-cli docker-buildx docker-compose docker-registry iptables iproute2 iputils-ping)
  packages+=(busybox-static ca-certificates procps git gcc libc6-dev golang-go python3 libfaketime etcd-server redis-server)
  [ -x "$root/usr/bin/apt-get" ] || debootstrap --variant=minbase sid "$root"
  # This keeps the packages from starting their services.
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
  unshare --mount --pid --fork --mount-proc="$root/proc" chroot "$root" "${clean_environment[@]}" DEBIAN_FRONTEND=noninteractive sh -ec "
    apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io ${packages[*]}
    id user || useradd --create-home --shell /bin/bash --groups docker user"
  echo '127.0.0.1 localhost machine' >"$root/etc/hosts"
  [ -e "$root/opt/node" ] ||
    micromamba create --quiet --yes --always-copy --prefix "$root/opt/node" --override-channels --channel conda-forge nodejs=26
  "$here/images.sh" "$MACHINE/images" "$root/srv"
}

up() {
  [ "$1" = classic ] || [ "$1" = containerd ] || usage
  mkdir "$cgroup"
  (
    echo "$BASHPID" >"$cgroup/cgroup.procs"
    exec setsid unshare --mount --net --cgroup --uts --ipc --pid --fork --kill-child "$self" boot "$1"
  ) >"$MACHINE/$1.log" 2>&1 </dev/null &
  echo $! >"$MACHINE/pid"
  for _ in $(seq 180); do
    sleep 1
    "$self" root 'docker info' >/dev/null 2>&1 || continue
    cp "$here/push-images.js" "$root/srv/push-images.mjs"
    "$self" root 'node /srv/push-images.mjs /srv/images'
    return
  done
  tail "$MACHINE/$1.log" >&2
  exit 1
}

# Runs as the first process in the new namespaces.
boot() {
  mount --bind "$root" "$root"
  cd "$root"
  mount -t proc proc proc
  mount -t sysfs sys sys
  mount -t cgroup2 none sys/fs/cgroup
  mount -t tmpfs -o mode=755 run run
  mount -t tmpfs -o mode=755 dev dev
  mkdir -p dev/pts dev/shm old
  mount -t tmpfs shm dev/shm
  mount -t devpts -o newinstance,ptmxmode=666 pts dev/pts
  cp -a /dev/{null,zero,full,random,urandom,tty,stdin,stdout,stderr} dev
  ln -s pts/ptmx dev/ptmx
  ln -s /proc/self/fd dev/fd
  pivot_root . old
  hash -r
  exec "${clean_environment[@]}" bash -ec "$(declare -f serve); serve $1"
}

# Runs the machine's services until it gets SIGTERM.
serve() {
  umount --lazy /old
  mount --make-rshared /
  hostname machine
  ip link set lo up
  # A cgroup that has processes cannot pass controllers on to its children.
  mkdir /sys/fs/cgroup/init
  echo 1 >/sys/fs/cgroup/init/cgroup.procs
  echo '{ version: 0.1, storage: { filesystem: { rootdirectory: /srv/registry } }, http: { addr: "127.0.0.1:5000" } }' >/run/registry.yml
  docker-registry serve /run/registry.yml >/var/log/registry.log 2>&1 &
  busybox httpd -p 8099 -h /srv/packages
  echo "{ \"features\": { \"containerd-snapshotter\": $([ "$1" = containerd ] && echo true || echo false) } }" >/run/daemon.json
  # Nothing listens on the proxy's port, so the pull of an image that the mirror lacks fails at once.
  HTTP_PROXY=http://127.0.0.1:9 HTTPS_PROXY=http://127.0.0.1:9 NO_PROXY=127.0.0.1 \
    dockerd --config-file /run/daemon.json --data-root "/var/lib/docker-$1" --bip 172.17.0.1/16 --registry-mirror http://127.0.0.1:5000 &
  engine=$!
  trap 'kill "$engine"; wait "$engine"; exit' TERM
  wait
}

# The project is set up as docs/guides/your-own-store.md and docs/guides/services.md say.
clone() {
  rm -rf "$root"/home/user/{harness,project}
  git clone --quiet --no-local "$here/../.." "$root/home/user/harness"
  "$self" root 'chown -R user: ~user/harness'
  exec "$self" online 'set -e
    mkdir -p project/vendor
    cd harness && npm ci && npm pack --silent --pack-destination ../project/vendor
    cd ../project && npm init -y && npm install ./vendor/*.tgz ioredis pg
    cp -r node_modules/harness-ts/examples/compose/* .
    npm install --prefix tickets/api'
}

# enter COMMAND...: replaces this script with a command inside the machine.
enter() {
  local init
  init=$(find_init)
  echo $$ >"$cgroup/init/cgroup.procs"
  exec nsenter --target "$init" --mount --net --cgroup --uts --ipc --pid "${clean_environment[@]}" "$@"
}

online() {
  local init
  init=$(find_init)
  cp "${NODE_EXTRA_CA_CERTS:-/etc/ssl/certs/ca-certificates.crt}" "$root/etc/ssl/host.crt"
  exec nsenter --target "$init" --mount --pid "${clean_environment[@]}" NODE_EXTRA_CA_CERTS=/etc/ssl/host.crt \
    "npm_config_registry=$(npm config get registry)" "${as_user[@]}" bash -c "cd; $1"
}

down() {
  local init
  [ -d "$cgroup" ] || return 0
  if init=$(find_init) && kill "$init"; then timeout 60 tail --pid="$init" -f /dev/null || true; fi
  echo 1 >"$cgroup/cgroup.kill"
  for _ in $(seq 30); do
    grep -q 'populated 0' "$cgroup/cgroup.events" && break
    sleep 1
  done
  find "$cgroup" -depth -type d -exec rmdir {} +
  rm "$MACHINE/pid"
}

case ${1-}:$# in
  build:1 | clone:1 | down:1 | up:2 | boot:2 | online:2) "$@" ;;
  user:2) enter "${as_user[@]}" bash -c "cd; $2" ;;
  root:2) enter bash -c "cd; $2" ;;
  *) usage ;;
esac

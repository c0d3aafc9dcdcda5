#!/usr/bin/env bash
# Runs machines that resemble GitHub's hosted runner ubuntu-24.04. Each job gets its own copy of the files that build.sh
# installs, and ../machine.sh starts that copy. A machine reaches the package sources of npm, Debian and conda-forge,
# and nothing else outside.
#
#   runner.sh build                 installs the files that the machines are copied from, and actionlint
#   runner.sh up NAME               starts the machine of that name, and creates it first if it does not exist
#   runner.sh step NAME COMMAND     runs a shell command as a step would run, as the user "runner"
#   runner.sh root NAME COMMAND     runs a shell command as root
#   runner.sh dind NAME             prepares the machine for a GitLab job with Docker-in-Docker
#   runner.sh gitlab NAME COMMAND   runs a shell command as such a job would run
#   runner.sh down [NAME]           stops the machine, or all machines, and keeps their files
#
# The variable HARNESS_TEST_RUNNER names the folder for all files, which take about 10 GB. Needs socat, and everything
# that ../machine.sh needs.
set -euo pipefail

usage() {
  echo 'Usage: runner.sh build | up|dind NAME | step|root|gitlab NAME COMMAND | down [NAME]' >&2
  exit 2
}

folder=$(realpath --canonicalize-missing "${HARNESS_TEST_RUNNER:?Set it to a folder for the files of the machines.}")
here=$(dirname "$(realpath "$0")")
machine=$here/../machine.sh
export MACHINE=$folder/${2-base}
root=$MACHINE/root

# Prints the host's process ID of the machine's first process.
find_init() { pgrep --parent "$(cat "$MACHINE/pid")"; }

# A real runner starts without a cache. Here, downloading the same packages for every job would take most of the time.
fill_npm_cache() {
  local partial=$folder/npm.partial
  rm -rf "$partial"
  git clone --quiet --depth=1 "file://$here/../../.." "$partial/checkout"
  npm ci --silent --ignore-scripts --prefix "$partial/checkout" --cache "$partial"
  rm -rf "$partial/checkout"
  chown -R 1001:1001 "$partial"
  mv "$partial" "$folder/npm"
}

build() {
  "$here/build.sh" "$MACHINE"
  [ -x "$folder/lint/bin/actionlint" ] ||
    micromamba create --quiet --yes --prefix "$folder/lint" --override-channels --channel conda-forge actionlint shellcheck
  [ -d "$folder/npm" ] || fill_npm_cache
  # The first start fills the registry, so that each copy starts with the images.
  trap '"$machine" down' EXIT
  "$machine" up classic
}

# Copies the machine. Packages replace files instead of editing them, so /usr, /opt and /srv can be hard links.
create() {
  local path
  mkdir -p "$root"
  for path in "$folder"/base/root/*; do
    case ${path##*/} in
      usr | opt | srv) cp --archive --link "$path" "$root" ;;
      *) cp --archive "$path" "$root" ;;
    esac
  done
  for path in "$root"/{root,home/runner}/.npm; do
    install -d -o 1001 -g 1001 "$path" "$path/_cacache"
    cp --archive --link "$folder/npm/_cacache/content-v2" "$path/_cacache"
    cp --archive "$folder/npm/_cacache/index-v5" "$path/_cacache"
  done
}

# Prints "HOST PORT" for each package source.
list_sources() {
  {
    npm config get registry
    cut -d ' ' -f 2 "$root/etc/apt/sources.list"
    micromamba config list --all --json | node -p 'JSON.parse(fs.readFileSync(0, "utf8")).channel_alias'
  } | node -e 'for (const { hostname, port, protocol } of fs.readFileSync(0, "utf8").trim().split("\n").map((url) => new URL(url)))
    console.log(hostname, port || (protocol === "https:" ? "443" : "80"))'
}

# relay NETWORK LISTENER TARGET: runs socat in that network namespace. It is in the machine's process namespace, so it
# ends with the machine.
relay() {
  setsid nsenter --target "$(find_init)" --pid --net="$1" socat -t 600 "$2,fork,backlog=128" "$3" </dev/null >>"$MACHINE/relays.log" 2>&1 &
}

# connect_sources NETWORK: gives each package source a loopback address in that network namespace. Connections to that
# address are relayed through a Unix socket to the host's network. Unlike a proxy, this needs no variable, which sudo
# would drop.
connect_sources() {
  local host port index=0 sockets
  sockets=$(mktemp -d "$MACHINE/XXX")
  sed -i '/^127\.0\.9\./d' "$root/etc/hosts"
  while read -r host port; do
    index=$((index + 1))
    echo "127.0.9.$index $host" >>"$root/etc/hosts"
    relay /proc/self/ns/net "UNIX-LISTEN:$sockets/$index" "TCP:$host:$port"
    relay "$1" "TCP-LISTEN:$port,bind=127.0.9.$index,reuseaddr" "UNIX-CONNECT:$sockets/$index,retry=10"
  done < <(list_sources)
}

up() {
  [ -d "$root" ] || create
  "$machine" up classic
  connect_sources "/proc/$(find_init)/ns/net"
}

# Runs inside the machine. The limits and the ignored SIGPIPE are those of a real runner's steps.
start_step() {
  local variables=() restrict=()
  mapfile -t variables < <(grep -v '^#' /etc/environment)
  ulimit -s 16384
  ulimit -n 65536 2>/dev/null || ulimit -n hard
  # Ubuntu restricts user namespaces until a step allows them. A chroot imitates that, because a process in one cannot create them.
  grep -qsx 0 /run/sysctl/kernel.apparmor_restrict_unprivileged_userns ||
    restrict=(unshare --mount --propagation slave sh -ec 'mount --rbind / /mnt; exec chroot /mnt "$@"' sh)
  exec "${restrict[@]}" setpriv --reuid=runner --regid=runner --init-groups \
    env -i --ignore-signal=PIPE --chdir=/home/runner "${variables[@]}" HOME=/home/runner USER=runner LOGNAME=runner bash -c "$1"
}

# Runs inside the machine. A GitLab job has a network of its own, from which it reaches the engine as "docker", but not
# the engine's containers. Its image has no Docker client.
prepare_dind() {
  apt-get purge -qq docker-cli docker-buildx docker-compose >/dev/null
  ip netns add job
  ip link add dind type veth peer name eth0 netns job
  ip address add 192.168.99.1/24 dev dind && ip link set dind up
  ip -netns job address add 192.168.99.2/24 dev eth0 && ip -netns job link set eth0 up && ip -netns job link set lo up
  echo '192.168.99.1 docker' >>/etc/hosts
  # The engine and its client share one certificate, which is also their authority.
  mkdir -p /certs/client && cd /certs/client
  openssl req -quiet -x509 -newkey rsa:2048 -noenc -subj /CN=docker -addext subjectAltName=DNS:docker -keyout key.pem -out cert.pem
  cp cert.pem ca.pem
  # socat cannot resume a TLS session of a client with a certificate, so Node relays the engine's socket.
  setsid --fork node -e '
    const [key, cert, allowHalfOpen] = [fs.readFileSync("key.pem"), fs.readFileSync("cert.pem"), true];
    tls.createServer({ key, cert, ca: cert, requestCert: true, allowHalfOpen }, (client) => {
      stream.pipeline(client, net.connect({ path: "/run/docker.sock", allowHalfOpen }), client, () => {});
    }).listen(2376, "192.168.99.1");' </dev/null >/var/log/dind.log 2>&1
}

dind() {
  "$machine" root "set -e; $(declare -f prepare_dind); prepare_dind"
  connect_sources "/proc/$(find_init)/root/run/netns/job"
}

down() {
  local pid
  for pid in "$folder"/${1-*}/pid; do
    [ ! -e "$pid" ] || MACHINE=$(dirname "$pid") "$machine" down
  done
}

case ${1-}:$# in
  build:1 | up:2 | dind:2 | down:1 | down:2) "$@" ;;
  root:3) exec "$machine" root "$3" ;;
  step:3) exec "$machine" root "$(declare -f start_step); start_step ${3@Q}" ;;
  gitlab:3)
    script="mount --bind /dev/null /run/docker.sock; $3"
    exec "$machine" root "ip netns exec job bash -ec ${script@Q}"
    ;;
  *) usage ;;
esac

# shellcheck shell=bash
# Installs the programs that the tests of .ci/run need, unless the machine has them. If an installation fails, the tests
# that need it fail too, and the others still run.

# Programs from conda-forge stay in this folder, so that they are installed only once. Root's home folder would not do,
# because some servers run as another user.
cache=${HARNESS_CI_CACHE:-$([ -w /var/cache ] && echo /var/cache || echo "$HOME/.cache")/harness-ci}
# The process ID of the Docker engine, if this script started it.
engine=

# install_once NAME INSTALLER ARGUMENTS...: runs `INSTALLER $cache/NAME ARGUMENTS...`, unless that has succeeded before.
install_once() {
  local folder=$cache/$1
  [ -e "$folder/installed" ] || { rm -rf "$folder" && "$2" "$folder" "${@:3}" && touch "$folder/installed"; }
}

from_conda() { micromamba create --quiet --yes --override-channels --channel conda-forge --prefix "$@"; }

has() { type "$@" >/dev/null 2>&1; }

install_tools() {
  # These are the tools that go into images, the stores under test, and the programs that those need.
  local wanted=(iptables iproute2 iputils-ping libfaketime)
  wanted+=(etcd-server redis-server redis-sentinel nats-server postgresql zookeeper default-jre-headless)
  wanted+=(mariadb-server galera-4 rsync pgbouncer openssl python3 sqlite3)
  wanted+=(golang-github-hashicorp-raft-dev golang-github-hashicorp-raft-boltdb-dev)
  wanted+=(shellcheck)
  # Minimal systems lack ps and mkfs.ext4.
  wanted+=(procps e2fsprogs)
  has go || wanted+=(golang-go)
  has cc || wanted+=(gcc libc6-dev)
  has gdb || wanted+=(gdb)
  .ci/install-packages "${wanted[@]}"
  # A version manager's python3 is a script that starts dozens of processes. In a simulation, that takes longer than most
  # runs, so the tests use the system's interpreter.
  mkdir -p "$cache/python" && ln -sf /usr/bin/python3 "$cache/python/" && PATH=$cache/python:$PATH
  has chromium || .ci/install-packages chromium
  # The browser tests are faster in Debian's headless shell. Ubuntu has no such package.
  dpkg --status chromium-common >/dev/null 2>&1 && .ci/install-packages chromium-headless-shell
  install_docker
}

# Starts an engine unless one answers, and installs Compose.
install_docker() {
  engine_answers || start_engine || echo 'No Docker engine could be started, so the tests in containers will fail.'
  # Debian 12 has only version 1 of Compose.
  docker compose version >/dev/null 2>&1 || docker-compose version --short 2>/dev/null | grep -qv '^1\.' ||
    { install_once compose from_conda 'docker-compose>=2' && PATH=$cache/compose/bin:$PATH; }
}

# Installs the servers and tools that only the extended tests use.
install_servers() {
  # Without a registry, the image of the control container starts from a new Debian system.
  .ci/install-packages debootstrap
  has mongod || install_once mongodb .ci/install-mongodb
  has minio rabbitmq-server epmd kvrocks garage || install_once servers from_conda minio-server rabbitmq-server kvrocks garage
  PATH=$PATH:$cache/mongodb/bin:$cache/servers/bin
}

# Finds the engine with the compiled code of harness. The tests need Docker, because Podman's messages differ.
engine_answers() {
  node -e "import('./dist/src/environments/container-engine/engine.js')
    .then(({ probeEngine }) => probeEngine()).then(({ facts }) => process.exit(facts?.product === 'Docker' ? 0 : 1))"
}

start_engine() {
  .ci/install-packages docker.io || return
  # The configured engine did not respond, so use the one started here.
  export DOCKER_HOST=unix:///var/run/docker.sock
  dockerd >"$logs/dockerd.log" 2>&1 &
  engine=$!
  for _ in $(seq 60); do
    engine_answers && return
    kill -0 "$engine" 2>/dev/null || break
    sleep 1
  done
  tail -n 20 "$logs/dockerd.log"
  return 1
}

#!/usr/bin/env bash
# Installs the files of a machine that resembles GitHub's hosted runner ubuntu-24.04. runner.sh calls this script.
#
#   build.sh FOLDER
#
# The versions and settings follow images/ubuntu/ in https://github.com/actions/runner-images, as of August 2026. The
# machine has only those of the runner's programs that harness uses, so a job has to install the same packages here as
# there. README.md lists the differences.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
root=$1/root
tools=/opt/hostedtoolcache

# Runs inside the new root folder.
install_packages() {
  # Ubuntu 24.04 has the same major versions of these servers as Debian 12, so install them from there.
  sed -n '1s/ trixie / bookworm /p' /etc/apt/sources.list >/etc/apt/sources.list.d/bookworm.list
  printf 'Package: %s\nPin: release n=bookworm\nPin-Priority: %s\n\n' \
    'src:etcd src:redis src:mariadb src:galera-4' 990 '*' 100 >/etc/apt/preferences.d/bookworm
  echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/unsafe-io
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin /usr/sbin/policy-rc.d
  apt-get update -qq
  apt-get install -y -qq --no-install-recommends docker.io docker-cli docker-buildx docker-compose iptables \
    gcc-13 libc6-dev make clang-tidy-18 golang-1.24-go python3 chromium postgresql-17 \
    ca-certificates curl git iproute2 iputils-ping netbase openssl procps rsync sudo xz-utils
  # A real runner lacks these, but machine.sh needs them to serve its mirrors.
  apt-get install -y -qq --no-install-recommends busybox-static docker-registry
  apt-get clean
  rm /usr/sbin/policy-rc.d
}

# Runs inside the new root folder.
configure() {
  id runner || useradd --create-home --uid 1001 --shell /bin/bash --groups docker runner
  install -d -o runner -g runner -m 750 /home/runner
  echo 'runner ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/runner
  # Ubuntu's sudo resets the environment and the PATH as Debian's does, but then reads /etc/environment.
  grep -q pam_env /etc/pam.d/sudo || echo 'session required pam_env.so readenv=1 user_readenv=0' >>/etc/pam.d/sudo
  printf '[safe]\n\tdirectory = *\n' >/etc/gitconfig
  echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/90assumeyes
  printf '127.0.0.1 localhost machine\n::1 localhost ip6-localhost ip6-loopback\n' >/etc/hosts
  # Only the names in /etc/hosts resolve.
  sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf
  : >/etc/resolv.conf

  printf '#!/bin/sh\nexec gcc-13 -specs=/etc/ubuntu.specs "$@"\n' | install /dev/stdin /usr/bin/gcc
  ln -sf gcc /usr/bin/cc
  ln -sf clang-tidy-18 /usr/bin/clang-tidy
  ln -sf /usr/lib/go-1.24/bin/* /usr/bin
  ln -sf /opt/hostedtoolcache/node/26/bin/{node,npm,npx} /usr/local/bin
  dpkg-divert --local --rename /usr/sbin/sysctl
}

# inside FUNCTION
inside() {
  unshare --mount --pid --fork --mount-proc="$root/proc" chroot "$root" \
    env -i PATH=/usr/sbin:/usr/bin LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive bash -ec "$(declare -f "$1"); $1"
}

[ -x "$root/usr/bin/apt-get" ] || debootstrap --variant=minbase trixie "$root"
[ -x "$root/usr/bin/docker-registry" ] || inside install_packages
[ -e "$root$tools/node/26" ] ||
  micromamba create --quiet --yes --always-copy --prefix "$root$tools/node/26" --override-channels --channel conda-forge nodejs=26
# The official builds of Node lack this program, and conda-forge's works only in the folder in which it was installed.
rm -f "$root$tools"/node/*/bin/openssl
inside configure
# The package sources may have certificates that only the host trusts.
cp "${NODE_EXTRA_CA_CERTS:-/etc/ssl/certs/ca-certificates.crt}" "$root/etc/ssl/host.crt"
cat "$root/etc/ssl/certs/ca-certificates.crt" >>"$root/etc/ssl/host.crt"
# npm ignores its global settings under --prefix, and the user's settings if a test changes HOME, so both are written.
printf 'registry=%s\ncafile=/etc/ssl/host.crt\n' "$(npm config get registry)" |
  tee "$root$tools"/node/26/etc/npmrc "$root"/{root,home/runner}/.npmrc >/dev/null
echo 'ssl_verify: /etc/ssl/host.crt' | install -D -m 644 /dev/stdin "$root/etc/conda/.condarc"
cp "$here/environment" "$here/ubuntu.specs" "$root/etc"
install "$here/sysctl.sh" "$root/usr/sbin/sysctl"
[ -e "$root/srv/images/postgres.tar.gz" ] || "$here/../images.sh" "$1/images" "$root/srv"

#!/usr/bin/env bash
# Builds the images of the Kubernetes tests from this machine's programs, without Docker or an image registry.
#
#   images.sh FOLDER [PACKAGE.tgz...]
#
# Writes FOLDER/NAME.tar for each image localhost/NAME:test:
#
#   pause     the sandbox of a pod
#   tools     bash, and the programs that inject and confirm faults
#   no-rules  the same without iptables
#   node      Node
#   etcd      etcd and etcdctl
#   harness   Node, a C compiler and the given npm packages, installed globally; built only if there are packages
#
# All but pause also have sh and coreutils. Needs Debian or Ubuntu. Programs are looked up in $TOOLS/bin, if TOOLS is
# set, and on the PATH.
set -euo pipefail

if [ $# -lt 1 ]; then
  echo 'Usage: images.sh FOLDER [PACKAGE.tgz...]' >&2
  exit 2
fi
# Pods that do not run as root must be able to read the files.
umask 022
here=$(dirname "$(realpath "$0")")
output=$1
packages=()
for package in "${@:2}"; do packages+=("$(realpath --canonicalize-existing "$package")"); done
PATH=$PATH:/usr/sbin

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# copy_libraries LAYER FILE...: copies the shared libraries that the files need, except those in the layer "base".
copy_libraries() {
  local layer=$1 library path
  shift
  # ldd fails for a static program, which needs no libraries.
  { ldd "$@" 2>/dev/null || true; } | awk '/^\t/ && $(NF - 1) ~ /^\// { print $(NF - 1) }' | sort -u |
    while read -r library; do
      # /lib is a link to /usr/lib, which a folder of that name in a later layer would replace.
      path=$(realpath "$(dirname "$library")")/$(basename "$library")
      [ -e "$work/base$path" ] || install -D "$library" "$work/$layer$path"
    done
}

# copy_programs LAYER FOLDER NAME...: copies programs into a folder of the layer, and the libraries that they need.
copy_programs() {
  local layer=$1 folder=$2 name path paths=()
  shift 2
  for name; do
    if ! path=$(PATH=${TOOLS:+$TOOLS/bin:}$PATH type -P "$name"); then
      echo "$name is not installed. Run .ci/install-kubernetes, and set TOOLS to its folder." >&2
      exit 1
    fi
    install -D "$path" "$work/$layer$folder/$name"
    paths+=("$path")
  done
  copy_libraries "$layer" "${paths[@]}"
}

# pack NAME LAYER...
pack() {
  local name=$1
  shift
  "$here/image.sh" "$name" "$output/$name.tar" '[]' "${@/#/$work/}"
}

build_pause() {
  mkdir "$work/pause"
  cc -static -Os "$here/pause.c" -o "$work/pause/pause"
  "$here/image.sh" pause "$output/pause.tar" '["/pause"]' "$work/pause"
}

build_base() {
  local root=$work/base folder coreutils
  for folder in bin sbin lib lib64; do
    mkdir -p "$root/usr/$folder"
    ln -s "usr/$folder" "$root/$folder"
  done
  mkdir "$root"/{etc,root,run,var}
  mkdir -m 1777 "$root/tmp"
  ln -s ../run "$root/var/run"
  printf '%s\n' root:x:0:0::/root:/bin/sh nobody:x:65534:65534::/:/bin/false >"$root/etc/passwd"
  printf '%s\n' root:x:0: nogroup:x:65534: >"$root/etc/group"
  echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
  mapfile -t coreutils < <(dpkg --listfiles coreutils | sed -n 's|.*/s\?bin/||p')
  copy_programs base /usr/bin sh "${coreutils[@]}"
}

build_tools() {
  local root=$work/tools command backend extensions
  copy_programs tools /usr/bin bash grep sed awk find xargs nsenter setsid flock ip ss tc ping socat openssl
  pack no-rules base tools
  copy_programs tools /usr/sbin xtables-nft-multi xtables-legacy-multi
  for command in iptables ip6tables; do
    for backend in nft legacy; do
      ln -s "xtables-$backend-multi" "$root/usr/sbin/$command-$backend"
      ln -s "xtables-$backend-multi" "$root/usr/sbin/$command-$backend-save"
      ln -s "xtables-$backend-multi" "$root/usr/sbin/$command-$backend-restore"
    done
  done
  # As on Debian, the names without a back end use nft.
  for command in ip{,6}tables{,-save,-restore}; do ln -s xtables-nft-multi "$root/usr/sbin/$command"; done
  # iptables loads its matches and targets at run time, so ldd does not list them.
  extensions=/usr/lib/$(cc -print-multiarch)/xtables
  cp --archive --parents "$extensions" "$root"
  copy_libraries tools "$extensions"/*.so
  cp --dereference --parents /etc/protocols /etc/ssl/openssl.cnf /usr/lib/ssl/openssl.cnf "$root"
  pack tools base tools
}

# Copies the files of gcc's Debian packages. harness compiles its supervisor with them.
build_compiler() {
  local root=$work/compiler version target programs
  version=$(cc -dumpversion) target=$(cc -dumpmachine | tr _ -)
  mkdir "$root"
  # Newer systems have the programs in packages that are named after the target, which older ones lack.
  { dpkg --listfiles {gcc,cpp}-"$version"{,-"$target"} libgcc-"$version"-dev libc6-dev linux-libc-dev libc6 libgcc-s1 \
    2>/dev/null || true; } | sed 's|^/lib|/usr/lib|' | grep -E '^/usr/(include|lib)' | grep -vE '/(gconv|lto1)' |
    tar --create --no-recursion --files-from - 2>/dev/null | tar --extract --directory "$root"
  copy_programs compiler /usr/bin cc as ld find tar
  mapfile -t programs < <(find "$root" -name cc1 -o -name collect2)
  copy_libraries compiler "${programs[@]}"
}

build_harness() {
  local addons
  build_compiler
  npm install --loglevel=error --global --prefix "$work/harness/usr/local" "${packages[@]}"
  mapfile -t addons < <(find "$work/harness" -name '*.node')
  copy_libraries harness "${addons[@]}"
  pack harness base node compiler harness
}

mkdir -p "$output"
build_pause
build_base
build_tools
copy_programs node /usr/local/bin node
pack node base node
copy_programs etcd /usr/local/bin etcd etcdctl
pack etcd base etcd
if [ "${#packages[@]}" -gt 0 ]; then build_harness; fi

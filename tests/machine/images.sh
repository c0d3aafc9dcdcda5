#!/usr/bin/env bash
# Creates the layers of the images in the machine's registry, and a mirror of the Debian packages that harness installs
# in images. machine.sh calls this script, and push-images.js later combines the layers.
#
#   images.sh WORK OUT
#
# WORK is a folder for intermediate files. The layers are written to OUT/images, and the packages to OUT/packages.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
mkdir -p "$1" "$2"/{images,packages}
out=$(realpath "$2")
cd "$1"

# download FOLDER PACKAGE...: downloads the packages, and those of their dependencies that the base layer lacks.
download() {
  mkdir -p "$1"
  chroot debian apt-get install --download-only -y -qq --no-install-recommends "${@:2}"
  mv debian/var/cache/apt/archives/*.deb "$1"
}

# extract LAYER PACKAGE...
extract() {
  download "$1.packages" "${@:2}"
  # In the base layer, these folders are links into /usr. A folder of the same name in a later layer would hide the link.
  for name in bin sbin lib; do mkdir -p "$1/usr/$name" && ln -sfn "usr/$name" "$1/$name"; done
  for package in "$1.packages"/*.deb; do dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C "$1"; done
}

# pack LAYER [TAR_OPTION...]: adds the layer's entry point, if it has one, and compresses the layer.
pack() {
  [ ! -e "$here/entrypoints/$1.sh" ] || install -D "$here/entrypoints/$1.sh" "$1/usr/local/bin/docker-entrypoint.sh"
  tar --directory "$1" --numeric-owner --exclude={./usr/share/doc,./usr/share/locale} "${@:2}" --create . | gzip -1 >"$out/images/$1.tar.gz"
}

[ -x debian/usr/bin/apt-get ] || debootstrap --variant=minbase bookworm debian
chroot debian sh -ec 'apt-get clean && apt-get update -qq
  id node || useradd --create-home --uid 1000 node
  id redis || useradd --system --uid 999 redis
  id postgres || useradd --system --uid 998 postgres
  mkdir -p /opt/emptied && touch /opt/emptied/file /etc/deleted'
download "$out/packages" libfaketime iptables iproute2 gcc libc6-dev python3 gdb-minimal tini redis-server
(cd "$out/packages" && dpkg-scanpackages . >Packages)

# This layer points apt to the mirror. Its whiteouts delete a file of the base layer, and the contents of a folder.
mkdir -p mirror/etc/apt mirror/opt/emptied
touch mirror/etc/.wh.deleted mirror/opt/emptied/.wh..wh..opq
echo 'deb [trusted=yes] http://172.17.0.1:8099 ./' >mirror/etc/apt/sources.list

[ -d node/opt/node ] ||
  micromamba create --quiet --yes --always-copy --prefix "$PWD/node/opt/node" --override-channels --channel conda-forge nodejs=26
mkdir -p node/usr/local/bin
ln -sf /opt/node/bin/{node,npm} node/usr/local/bin

extract etcd etcd-server
extract redis redis-server
install -d -o 999 -g 999 redis/data
extract postgres postgresql-15
install -d -o 998 -g 998 -m 1777 postgres/var/lib/postgresql/data postgres/run/postgresql

pack debian --exclude={'./var/lib/apt/lists/*_*','./var/cache/apt/*.bin','./dev/*'}
pack mirror
pack node --exclude={./opt/node/include,./opt/node/share,'*.a'}
pack etcd
pack redis
# Only the JIT compiler needs these large libraries, and no test has a query that is compiled.
pack postgres --exclude={'libLLVM*','libz3*',bitcode}

# Links Node and libfaketime at the paths that harness expects, wherever their packages installed them.
set -eu
node=$(command -v node) || { echo "The base image does not contain Node. Use one that does, such as node:26-bookworm-slim." >&2; exit 1; }
[ "$node" = /usr/local/bin/node ] || ln -sf "$node" /usr/local/bin/node
node --input-type=module -e '
if (Number.parseInt(process.versions.node, 10) < 26) throw new Error(`The base image has Node ${process.version}. Use one with Node 26 or newer.`);'
mkdir -p /harness/lib /data
ln -sf "$(ls /usr/lib/*/faketime/libfaketimeMT.so.1 | head -n 1)" /harness/lib/libfaketimeMT.so.1
LD_PRELOAD=/harness/lib/libfaketimeMT.so.1 node --version

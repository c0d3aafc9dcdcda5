# Runs every tool during the image build, to detect missing libraries. Checking kernel support requires NET_ADMIN,
# which a build lacks, so harness doctor does that.
set -eu
tc -V
for kind in -nft -legacy ''; do
  if command -v "iptables$kind-restore" >/dev/null; then
    "iptables$kind-restore" --version
    found=yes
  fi
done
[ "${found:-no}" = yes ] || { echo 'iptables is not installed.' >&2; exit 1; }

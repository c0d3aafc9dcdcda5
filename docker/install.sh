# install.sh PACKAGE...: installs the packages that are missing.
set -eu
missing=
for package in "$@"; do
  dpkg -s "$package" >/dev/null 2>&1 || missing="$missing $package"
done
[ -n "$missing" ] || exit 0
command -v apt-get >/dev/null || { echo "The base image is not based on Debian and lacks$missing." >&2; exit 1; }
# Use short timeouts, so that harness moves on to another base quickly if the mirror is unreachable.
limits='-o Acquire::http::Timeout=10 -o Acquire::https::Timeout=10 -o Acquire::Retries=1'
apt-get $limits -o APT::Update::Error-Mode=any update -q
DEBIAN_FRONTEND=noninteractive apt-get $limits install -q -y --no-install-recommends $missing
rm -rf /var/lib/apt/lists/*

#!/bin/sh
# Builds Dockerfile.harness. The image omits whatever the project's .dockerignore files exclude, except for the files
# that the search needs. If it needs more of them, such as a module that your client imports, name those after the image.
#   sh build-image.sh IMAGE [FILE...]
set -eu
image=${1:?Name the image, as in: sh build-image.sh registry.example.com/harness}
shift

folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
cp Dockerfile.harness "$folder/Dockerfile"

# BuildKit reads this file instead of .dockerignore. The last line that matches a path decides.
{
  [ ! -f .dockerignore ] || awk 1 .dockerignore
  # A service that is built from a subfolder has exclusions of its own. Its exceptions are left out, because they could
  # bring back a file that the project excludes.
  find . -name node_modules -prune -o -path './*/.dockerignore' -print | while IFS= read -r file; do
    awk '{ sub(/^[ \t]+/, "") } /^[^#!\r]/ { print substr(FILENAME, 3, length(FILENAME) - 15) $0 }' "$file"
  done
  printf '%s\n' '**/.env' .git node_modules store
  printf '!%s\n' store.tar compose.yaml client.mjs 'harness.config.*' 'failures/*.json' 'failures/*/script.json' \
    package.json package-lock.json 'vendor/harness-ts-*.tgz' "$@"
} >"$folder/Dockerfile.dockerignore"

DOCKER_BUILDKIT=1 docker build --file "$folder/Dockerfile" --tag "$image" .

# Builds and checks both packages from a version tag, and uploads their tarballs. A maintainer then publishes those
# tarballs; see CONTRIBUTING.md.
name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  packages:
    name: build the packages
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Compare the tag with the versions
        run: |
          for manifest in package.json knossos-ts/package.json; do
            version=$(node -p "require('./$manifest').version")
            if [ "$GITHUB_REF_NAME" != "v$version" ]; then
              echo "::error::The tag is $GITHUB_REF_NAME, but $manifest has the version $version."
              exit 1
            fi
          done
      # Ubuntu restricts user namespaces by default. Without them, the supervisor's tests are skipped.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm ci
      - run: npm run check
      - run: npm test
      - run: npm pack --workspace knossos-ts --include-workspace-root
      - run: .ci/lint-packages ./*.tgz
      - run: .ci/installed "$PWD"/harness-ts-*.tgz guides
      # npm refuses a prerelease version without a --tag.
      - run: for tarball in ./*.tgz; do npm publish --dry-run --tag next "$tarball"; done
      - uses: actions/upload-artifact@v7
        with:
          name: packages
          path: '*.tgz'
          if-no-files-found: error

# Tests your store every night, and replays its known failures for each pull request. The results appear on the page of
# the workflow run. Copy this file to .github/workflows/harness.yml in the repository of your store.
# The jobs build the Compose file or Dockerfile that harness.config.mjs names; "npx harness init" drafts that file.
name: harness

on:
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  # List the faults that your store supports. The nightly job fails if one of them cannot be injected.
  FAULTS: partition,kill,pause
  # The length of the search in simulation, and of each run in containers.
  SEARCH_TIME: 10m
  TIME_LIMIT: 30s
  # The name of the uploaded artifact. The job summary uses it to point to each report.
  HARNESS_ARTIFACT: harness-runs

jobs:
  replay:
    if: github.event_name == 'pull_request'
    # This runner has Docker and Compose. ubuntu-latest would change its kernel and packages with each release.
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # The simulation needs user namespaces.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm ci
      # "npx harness keep" creates the folder. Until then, there is nothing to replay.
      - name: Replay the known failures
        run: |
          if [ -n "$(find failures -name '*.json' 2>/dev/null)" ]; then
            npx --no -- harness replay failures --keep-data never
          fi
      # Exclude symlinks, which would be uploaded as copies, and the nodes' data folders, which may contain secrets.
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: ${{ env.HARNESS_ARTIFACT }}
          path: |
            store
            !store/latest
            !store/*/latest
            !store/**/nodes/*/data
          retention-days: 7

  nightly:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm ci
        id: install
      # Restore the results of earlier nights for comparison.
      - uses: actions/cache/restore@v6
        with:
          path: harness-history
          key: harness-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: harness-
      # Without --seed, each night searches new seeds.
      - name: Search in simulation
        run: >-
          npx --no -- harness explore --nemesis "$FAULTS" --for "$SEARCH_TIME"
          --keep-data never --failures failures --past-results harness-history
      # The next two steps also run after a failed test, so that one bug does not hide another.
      - name: Test each fault in containers
        if: ${{ !cancelled() && steps.install.outcome == 'success' }}
        run: >-
          npx --no -- harness matrix --env docker --nemesis "$FAULTS" --fail-on-skip --time-limit "$TIME_LIMIT"
          --keep-data never --failures failures --past-results harness-history
      - name: Replay the known failures
        if: ${{ !cancelled() && steps.install.outcome == 'success' }}
        run: |
          if [ -n "$(find failures -name '*.json' 2>/dev/null)" ]; then
            npx --no -- harness replay failures --keep-data never --past-results harness-history
          fi
      - uses: actions/cache/save@v6
        if: always()
        with:
          path: harness-history
          key: harness-${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ env.HARNESS_ARTIFACT }}
          path: |
            store
            !store/latest
            !store/*/latest
            !store/**/nodes/*/data
          retention-days: 30

# Builds and tests your store every night, and shows the results on the page of the workflow run.
# Copy this file to .github/workflows/harness.yml in the repository of your store.
# The job builds the Compose file or Dockerfile that harness.config.mjs names; "npx harness init" drafts that file.
name: harness

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

env:
  # The name of the uploaded artifact. The job summary uses it to point to each report.
  HARNESS_ARTIFACT: harness-runs

jobs:
  nightly:
    # This runner has Docker and Compose. ubuntu-latest would change its kernel and packages with each release.
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - run: npm ci
      # Restore the results of earlier nights for comparison.
      - uses: actions/cache/restore@v6
        with:
          path: harness-history
          key: harness-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: harness-
      # List the faults that your store supports. The job fails if one of them cannot be injected.
      # Remove --keep-data to upload the data files of failed runs too, which can take hundreds of MB each.
      - run: >-
          npx harness matrix --env docker --nemesis partition,kill,pause --fail-on-skip
          --time-limit 30 --keep-data never --past-results harness-history
      - uses: actions/cache/save@v6
        if: always()
        with:
          path: harness-history
          key: harness-${{ github.run_id }}-${{ github.run_attempt }}
      # Exclude symlinks, which would be uploaded as copies.
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ env.HARNESS_ARTIFACT }}
          path: |
            store
            !store/latest
            !store/*/latest
          retention-days: 30
